package baton.shadow.takeover;

import baton.controller.apply.reservation.NameList;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.node.PartitionLine;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.JobFlag;
import baton.controller.report.Samples;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.importer.state.StateFormats;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.shadow.takeover.danger.JobPartitions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Partitions that scontrol has made, and slurm.conf does not have, with what depends on them.
 *
 * @param names theirs
 * @param jobs ids of those in them that have not ended
 * @param reservations names of those of their nodes
 */
record HandMadePartitions(List<String> names, List<String> jobs, List<String> reservations) {
  private static final int MOST_NAMED = 10;

  /**
   * @param conf as slurmctld would read it now
   */
  static HandMadePartitions of(ClusterState state, SlurmConf conf) {
    Set<String> configured = configured(conf);
    Set<PartitionName> made =
        state.partitions().keys().stream()
            .filter(name -> !configured.contains(name.value()))
            .collect(Collectors.toSet());
    List<String> jobs =
        state.jobs().values().stream()
            .filter(job -> JobPartitions.of(job).anyMatch(made::contains))
            .map(job -> job.id().toString())
            .toList();
    List<String> reservations =
        state.reservations().values().stream()
            .filter(one -> partitionsOf(one).anyMatch(made::contains))
            .map(one -> one.name().value())
            .toList();
    return new HandMadePartitions(
        made.stream().map(PartitionName::value).sorted().toList(), jobs, reservations);
  }

  /** Those that these jobs name, where the cluster's partitions are not at hand. */
  static HandMadePartitions ofJobs(Collection<Job> all, SlurmConf conf) {
    Map<JobId, List<String>> named = new TreeMap<>();
    for (Job job : all) {
      named.put(job.id(), JobPartitions.of(job).map(PartitionName::value).toList());
    }
    return named(named, conf);
  }

  /** The same for the jobs that slurmctld has saved, as far as they can be read. */
  static HandMadePartitions ofSaved(Site site) {
    Map<JobId, List<String>> named = new TreeMap<>();
    StateDirectory.of(StateSource.of(site.state()), site.release())
        .scan(
            StateFormats.JOBS,
            job -> {
              if ((job.jobState() & JobFlag.BASE_STATE) <= JobState.SUSPENDED.value()) {
                named.put(job.jobId(), NameList.names(job.partition()));
              }
            });
    return named(named, site.conf());
  }

  private static HandMadePartitions named(Map<JobId, List<String>> named, SlurmConf conf) {
    Set<String> configured = configured(conf);
    Set<String> names = new TreeSet<>();
    List<String> jobs = new ArrayList<>();
    named.forEach((job, partitions) -> {
      List<String> made = partitions.stream().filter(name -> !configured.contains(name)).toList();
      if (!made.isEmpty()) {
        names.addAll(made);
        jobs.add(job.toString());
      }
    });
    return new HandMadePartitions(List.copyOf(names), jobs, List.of());
  }

  /** What the site's start of slurmctld would cost, and what to do; empty if it costs nothing. */
  Optional<String> lossAtStart(Migration move) throws InterruptedException {
    if (!areUsed() || areKeptBy(move.site().conf()) || move.slurmctld().keepsAll()) {
      return Optional.empty();
    }
    return Optional.of(
        "slurmctld would lose %s: slurm.conf does not have them. Add the partitions there%s"
            .formatted(
                this,
                move.site().canKeepAll()
                    ? ", or start slurmctld with " + StartCommand.advice()
                    : ""));
  }

  private static Set<String> configured(SlurmConf conf) {
    return conf.partitions().stream().map(PartitionLine::name).collect(Collectors.toSet());
  }

  private static Stream<PartitionName> partitionsOf(Reservation reservation) {
    return Stream.concat(
        Stream.ofNullable(reservation.partition()),
        NameList.names(reservation.allowedPartitions()).stream().map(PartitionName::of));
  }

  /** From 24.05 on slurm.conf can say that each start keeps them. */
  static boolean areKeptBy(SlurmConf conf) {
    String flags = conf.values().text("ReconfigFlags", conf.release());
    return Behaviour.STARTS_HEED_RECONFIG_FLAGS.in(conf.release())
        && flags != null
        && Arrays.stream(flags.split(",", -1)).anyMatch("KeepPartInfo"::equalsIgnoreCase);
  }

  /** Whether something would be lost with them. */
  boolean areUsed() {
    return !jobs.isEmpty() || !reservations.isEmpty();
  }

  /** Such as {@code partition byhand, with jobs 2, 3}. */
  @Override
  public String toString() {
    List<String> lost = new ArrayList<>();
    if (!jobs.isEmpty()) {
      lost.add(list("job", jobs));
    }
    if (!reservations.isEmpty()) {
      lost.add(list("reservation", reservations));
    }
    String partitions = list("partition", names);
    return lost.isEmpty() ? partitions : partitions + ", with " + String.join(" and ", lost);
  }

  /** Such as {@code jobs 2, 3}; of many, the first ones. */
  static String list(String what, List<String> all) {
    return (all.size() == 1 ? what + " " : what + "s ") + Samples.withCommas(all, MOST_NAMED);
  }
}
