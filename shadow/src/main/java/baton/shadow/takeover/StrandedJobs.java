package baton.shadow.takeover;

import baton.controller.conf.SlurmConf;
import baton.controller.model.ClusterState;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeGres;
import baton.controller.model.PartitionName;
import baton.controller.rules.gres.HeldDevices;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.node.HostListFunctions;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Release;
import baton.shadow.takeover.danger.Danger;
import baton.shadow.takeover.danger.DroppedRecords;
import baton.shadow.takeover.danger.ResumedNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Jobs that need something which was taken out of slurm.conf. Baton lets them run or wait on;
 * slurmctld ends them when it starts. Partitions that Baton still has are for {@link
 * HandMadePartitions}.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/read_config.c.
 */
public final class StrandedJobs {
  private static final int MOST_NAMED = 10;

  /** The nodes that slurmctld will have, each with its {@code Gres=} or null. */
  private final Map<String, String> nodes = new HashMap<>();

  private final Set<PartitionName> configured = new HashSet<>();
  private final ClusterState state;
  private final Release release;

  private StrandedJobs(ClusterState state, SlurmConf conf) {
    for (Node node : state.nodes().values()) {
      if (DynamicNodes.isDynamic(node.definition())) {
        nodes.put(node.name().value(), node.definition().gres());
      }
    }
    conf.nodes().forEach(node -> nodes.put(node.name(), node.line().gres()));
    conf.partitions().forEach(line -> configured.add(PartitionName.of(line.name())));
    this.state = state;
    this.release = conf.release();
  }

  /**
   * Refuses if there are any, with a line for each thing that is missing.
   *
   * @param conf as slurmctld would read it now
   */
  static void requireNone(ClusterState state, SlurmConf conf) throws MigrationRefused {
    Map<String, List<String>> jobsByLack = new StrandedJobs(state, conf).jobsByLack();
    if (!jobsByLack.isEmpty()) {
      throw new MigrationRefused(
          jobsByLack.entrySet().stream()
                  .limit(MOST_NAMED)
                  .map(one -> line(one.getValue(), one.getKey()))
                  .collect(Collectors.joining())
              + (jobsByLack.size() > MOST_NAMED ? "and more jobs, for other such reasons\n" : "")
              + "Put that back into slurm.conf, or let these jobs finish. You can also"
              + " cancel pending jobs, or change them with scontrol update");
    }
    List<Danger> dropped = DroppedRecords.of(state, conf);
    if (!dropped.isEmpty()) {
      throw new MigrationRefused(
          dropped.stream()
              .limit(MOST_NAMED)
              .map(one -> one.reason() + "; " + one.remedy())
              .collect(Collectors.joining("\n")));
    }
  }

  /**
   * What slurm.conf lacks, for an export, which refuses nothing: a handback would be refused for
   * each of these.
   *
   * @param conf as slurmctld would read it now
   */
  public static List<Danger> dangers(ClusterState state, SlurmConf conf) {
    List<Danger> all = new ArrayList<>();
    new StrandedJobs(state, conf)
        .jobsByLack()
        .forEach((lack, jobs) ->
            all.add(
                new Danger(
                    jobs,
                    "slurmctld would end them: slurm.conf does not have " + lack + " any more",
                    "put that back into slurm.conf")));
    HandMadePartitions made = HandMadePartitions.of(state, conf);
    if (!made.jobs().isEmpty() && !HandMadePartitions.areKeptBy(conf)) {
      all.add(
          new Danger(
              made.jobs(),
              "slurmctld would end them at any start without -R: slurm.conf does not have "
                  + HandMadePartitions.list("partition", made.names()),
              "add that to slurm.conf"));
    }
    ResumedNodes.of(state, conf).ifPresent(all::add);
    all.addAll(DroppedRecords.of(state, conf));
    return all;
  }

  private Map<String, List<String>> jobsByLack() {
    Map<String, List<String>> jobsByLack = new LinkedHashMap<>();
    for (Job job : state.jobs().values()) {
      if (!JobLifecycle.isFinished(job)) {
        lack(job)
            .map(lack -> jobsByLack.computeIfAbsent(lack, first -> new ArrayList<>()))
            .ifPresent(jobs -> jobs.add(job.id().toString()));
      }
    }
    return jobsByLack;
  }

  private static String line(List<String> jobs, String lack) {
    return "slurmctld would end %s: slurm.conf does not have %s any more\n"
        .formatted(HandMadePartitions.list("job", jobs), lack);
  }

  private Optional<String> lack(Job job) {
    return lostPartition(job).or(() -> lostShare(job)).or(() -> lostRequiredNode(job));
  }

  /** A job that waits goes back with those of its partitions that Baton has, if there are any. */
  private Optional<String> lostPartition(Job job) {
    List<PartitionName> needed =
        JobLifecycle.isPending(job) ? job.request().partitions() : List.of(job.partition());
    return needed.stream().anyMatch(state.partitions()::contains)
        ? Optional.empty()
        : needed.stream()
            .filter(name -> !configured.contains(name))
            .findFirst()
            .map(name -> "partition " + name);
  }

  private Optional<String> lostShare(Job job) {
    if (job.allocation().isEmpty()) {
      return Optional.empty();
    }
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      String node = share.node().value();
      if (!nodes.containsKey(node)) {
        return Optional.of("node " + node);
      }
      List<NodeGres> inUse = state.nodes().get(share.node()).map(Node::gres).orElse(List.of());
      for (HeldGres held : JobLifecycle.isPending(job) ? List.<HeldGres>of() : share.gres()) {
        if (!HeldDevices.areIn(nodes.get(node), held, inUse, release)) {
          return Optional.of("the same devices of gres/" + held.name() + " on node " + node);
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> lostRequiredNode(Job job) {
    String required = job.request().requiredNodes();
    if (HostListFunctions.areIn(required)) {
      return Optional.empty(); // such as feature{gpu}, which slurmctld resolves at each start
    }
    try {
      return (required == null ? HostList.empty() : HostList.parse(required))
          .hosts().stream()
              .filter(node -> !nodes.containsKey(node))
              .findFirst()
              .map("node "::concat);
    } catch (HostListException noList) {
      return Optional.empty(); // no change of slurm.conf would help
    }
  }
}
