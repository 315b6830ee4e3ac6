package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.resource.Tres;
import baton.controller.rules.job.JobDefaults;
import baton.controller.rules.tres.Billing;
import baton.controller.rules.tres.ConfiguredTres;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresText;
import baton.protocol.message.JobDefault;
import baton.protocol.message.PartitionInfo;
import baton.protocol.message.PartitionInfoResponse;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Partitions as {@code sinfo} and {@code scontrol show partition} see them.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/partition_mgr.c.
 */
public final class PartitionAnswers {
  private static final long MAX_FLAGS_16 = 0xffff;

  private PartitionAnswers() {}

  /** All partitions that the asker may see, in the order of slurm.conf. */
  public static PartitionInfoResponse all(
      ClusterState state, Requester requester, Failures failures) {
    Visibility visibility = new Visibility(state, requester);
    List<PartitionInfo> shown = new ArrayList<>();
    for (Partition partition : inOrder(state)) {
      if (visibility.shows(partition)) {
        shown.add(shown(state, partition, requester, failures));
      }
    }
    return PartitionInfoResponse.builder()
        .recordCount(shown.size())
        .lastUpdate(requester.asOf().getEpochSecond())
        .partitions(shown)
        .build();
  }

  /** True if PrivateData withholds partitions from the asker. */
  public static boolean denied(ClusterState state, Requester requester) {
    return new Visibility(state, requester).partitionsDenied();
  }

  /** First those of slurm.conf, then those that were made since. */
  public static List<Partition> inOrder(ClusterState state) {
    Set<PartitionName> names = new LinkedHashSet<>();
    state.config().partitions().forEach(partition -> names.add(partition.name()));
    state.partitions().values().forEach(partition -> names.add(partition.name()));
    List<Partition> ordered = new ArrayList<>(names.size());
    for (PartitionName name : names) {
      state.partitions().get(name).ifPresent(ordered::add);
    }
    return ordered;
  }

  /** One whose record makes this throw is shown with its name and its state alone. */
  private static PartitionInfo shown(
      ClusterState state, Partition partition, Requester requester, Failures failures) {
    try {
      return of(state, partition, requester);
    } catch (RuntimeException | StackOverflowError cause) {
      failures.add("showing partition", partition.name(), partition, cause);
      return PartitionInfo.builder()
          .name(partition.name().value())
          .stateUp(partition.stateUp())
          .build();
    }
  }

  private static PartitionInfo of(ClusterState state, Partition partition, Requester requester) {
    int nodes = partition.members().size();
    Tres tres = ConfiguredTres.ofPartition(state, partition.name()).onNodes(nodes);
    OtherTres others = OtherTres.ofPartition(state, partition.name());
    long billing = (long) new Billing(tres, others).in(partition, state.config());
    PartitionInfo.Builder info =
        PartitionInfo.builder()
            .name(partition.name().value())
            .totalNodes(nodes)
            .totalCpus(state.totalsOf(partition.name()).tres().cpus())
            .nodes(partition.nodes())
            .nodeSets(nodeSets(partition, requester))
            .nodeBitmap(state.groups().partitions().require(partition.name()).places())
            .tres(TresText.of(tres, others, billing))
            .billingWeights(partition.billingWeights())
            .flags(
                Behaviour.PARTITION_FLAGS_HAVE_32_BITS.in(requester.release())
                    ? partition.flags()
                    : partition.flags() & MAX_FLAGS_16)
            .stateUp(partition.stateUp())
            .consumableResources(partition.crType())
            .cpuBind(partition.cpuBind())
            .jobDefaults(jobDefaults(partition));
    limits(partition, info);
    access(partition, info);
    return info.build();
  }

  private static List<JobDefault> jobDefaults(Partition partition) {
    if (partition.jobDefaults() == null) {
      return null;
    }
    return JobDefaults.parse(partition.jobDefaults()).orElse(List.of()).stream()
        .map(item -> JobDefault.builder().type(item.type()).value(item.value()).build())
        .toList();
  }

  /**
   * The nodes as typed, where they are more than a list of nodes; from 23.11 ALL counts as more.
   */
  private static String nodeSets(Partition partition, Requester requester) {
    String typed = partition.nodeSets();
    if (typed == null) {
      return null;
    }
    if (typed.equalsIgnoreCase("ALL")) {
      return Behaviour.ALL_NODES_ARE_A_SET.in(requester.release()) ? "ALL" : null;
    }
    if (typed.equals(partition.nodes())) {
      return null;
    }
    Set<NodeName> members = new HashSet<>(partition.members());
    try {
      for (String name : HostList.parse(typed)) {
        if (!members.contains(NodeName.of(name))) {
          return typed;
        }
      }
      return null;
    } catch (HostListException | IllegalArgumentException notAList) {
      return typed;
    }
  }

  private static void limits(Partition partition, PartitionInfo.Builder info) {
    info.graceTime(partition.graceTimeSeconds())
        .maxTime(partition.maxTimeMinutes())
        .defaultTime(partition.defaultTimeMinutes())
        .maxNodes(partition.maxNodes())
        .minNodes(partition.minNodes())
        .defaultMemoryPerCpu(memory(partition.defaultMemoryMiB(), partition.defaultMemoryPerCpu()))
        .maxMemoryPerCpu(memory(partition.maxMemoryMiB(), partition.maxMemoryPerCpu()))
        .maxCpusPerNode(partition.maxCpusPerNode())
        .maxCpusPerSocket(partition.maxCpusPerSocket())
        .maxShare(partition.maxShare())
        .overTimeLimit(partition.overTimeLimitMinutes())
        .preemptMode(partition.preemptMode())
        .priorityJobFactor(partition.priorityJobFactor())
        .priorityTier(partition.priorityTier())
        .resumeTimeout(partition.resumeTimeoutSeconds())
        .suspendTimeout(partition.suspendTimeoutSeconds())
        .suspendTime(partition.suspendTimeSeconds());
  }

  private static void access(Partition partition, PartitionInfo.Builder info) {
    info.allowAccounts(partition.allowAccounts())
        .allowGroups(partition.allowGroups())
        .allowAllocNodes(partition.allocNodes())
        .allowQos(partition.allowQos())
        .qos(partition.qos())
        .alternate(partition.alternate())
        .topologyName(partition.topology())
        .denyAccounts(partition.denyAccounts())
        .denyQos(partition.denyQos());
  }

  private static long memory(long mib, boolean perCpu) {
    return perCpu ? mib | MemoryFlag.PER_CPU : mib;
  }
}
