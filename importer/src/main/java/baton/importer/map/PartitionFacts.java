package baton.importer.map;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.rules.node.HostListFunctions;
import baton.controller.rules.node.NodeSets;
import baton.protocol.message.JobDefault;
import baton.protocol.message.PartitionInfo;
import baton.protocol.state.SavedPartition;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Partitions: part_state has them as they were last, with what was changed by scontrol since
 * slurm.conf was read. What it does not have (default memory, TRES weights, ...) is slurm.conf's.
 */
public final class PartitionFacts {
  private static final String ALL = "ALL";
  private static final List<String> JOB_DEFAULTS = List.of("DefCpuPerGPU", "DefMemPerGPU");

  private static final FactTable<
          SavedPartition, SavedPartition.Builder, Partition, Partition.Builder>
      TABLE =
          new FactTable<SavedPartition, SavedPartition.Builder, Partition, Partition.Builder>()
              .add(
                  SavedPartition::cpuBind,
                  SavedPartition.Builder::cpuBind,
                  Partition::cpuBind,
                  Partition.Builder::cpuBind)
              .add(
                  SavedPartition::graceTime,
                  SavedPartition.Builder::graceTime,
                  Partition::graceTimeSeconds,
                  Partition.Builder::graceTimeSeconds)
              .add(
                  SavedPartition::maxTime,
                  SavedPartition.Builder::maxTime,
                  Partition::maxTimeMinutes,
                  Partition.Builder::maxTimeMinutes)
              .add(
                  SavedPartition::defaultTime,
                  SavedPartition.Builder::defaultTime,
                  Partition::defaultTimeMinutes,
                  Partition.Builder::defaultTimeMinutes)
              .add(
                  SavedPartition::maxCpusPerNode,
                  SavedPartition.Builder::maxCpusPerNode,
                  Partition::maxCpusPerNode,
                  Partition.Builder::maxCpusPerNode)
              .add(
                  SavedPartition::maxCpusPerSocket,
                  SavedPartition.Builder::maxCpusPerSocket,
                  Partition::maxCpusPerSocket,
                  Partition.Builder::maxCpusPerSocket)
              .add(
                  SavedPartition::maxNodes,
                  SavedPartition.Builder::maxNodes,
                  Partition::maxNodes,
                  Partition.Builder::maxNodes)
              .add(
                  SavedPartition::minNodes,
                  SavedPartition.Builder::minNodes,
                  Partition::minNodes,
                  Partition.Builder::minNodes)
              .add(
                  SavedPartition::flags,
                  SavedPartition.Builder::flags,
                  Partition::flags,
                  Partition.Builder::flags)
              .add(
                  SavedPartition::maxShare,
                  SavedPartition.Builder::maxShare,
                  Partition::maxShare,
                  Partition.Builder::maxShare)
              .add(
                  SavedPartition::overTimeLimit,
                  SavedPartition.Builder::overTimeLimit,
                  Partition::overTimeLimitMinutes,
                  Partition.Builder::overTimeLimitMinutes)
              .add(
                  SavedPartition::preemptMode,
                  SavedPartition.Builder::preemptMode,
                  Partition::preemptMode,
                  Partition.Builder::preemptMode)
              .add(
                  SavedPartition::priorityJobFactor,
                  SavedPartition.Builder::priorityJobFactor,
                  Partition::priorityJobFactor,
                  Partition.Builder::priorityJobFactor)
              .add(
                  SavedPartition::priorityTier,
                  SavedPartition.Builder::priorityTier,
                  Partition::priorityTier,
                  Partition.Builder::priorityTier)
              .add(
                  SavedPartition::state,
                  SavedPartition.Builder::state,
                  Partition::stateUp,
                  Partition.Builder::stateUp)
              .add(
                  SavedPartition::consumableResourceType,
                  SavedPartition.Builder::consumableResourceType,
                  Partition::crType,
                  Partition.Builder::crType)
              .add(
                  Conversion.TEXT,
                  SavedPartition::allowAccounts,
                  SavedPartition.Builder::allowAccounts,
                  Partition::allowAccounts,
                  Partition.Builder::allowAccounts)
              .add(
                  Conversion.TEXT,
                  SavedPartition::allowGroups,
                  SavedPartition.Builder::allowGroups,
                  Partition::allowGroups,
                  Partition.Builder::allowGroups)
              .add(
                  Conversion.TEXT,
                  SavedPartition::allowQos,
                  SavedPartition.Builder::allowQos,
                  Partition::allowQos,
                  Partition.Builder::allowQos)
              .add(
                  Conversion.TEXT,
                  SavedPartition::qos,
                  SavedPartition.Builder::qos,
                  Partition::qos,
                  Partition.Builder::qos)
              .add(
                  Conversion.TEXT,
                  SavedPartition::allowAllocNodes,
                  SavedPartition.Builder::allowAllocNodes,
                  Partition::allocNodes,
                  Partition.Builder::allocNodes)
              .add(
                  Conversion.TEXT,
                  SavedPartition::alternate,
                  SavedPartition.Builder::alternate,
                  Partition::alternate,
                  Partition.Builder::alternate)
              .add(
                  Conversion.TEXT,
                  SavedPartition::topologyName,
                  SavedPartition.Builder::topologyName,
                  Partition::topology,
                  Partition.Builder::topology)
              .add(
                  Conversion.TEXT,
                  SavedPartition::denyAccounts,
                  SavedPartition.Builder::denyAccounts,
                  Partition::denyAccounts,
                  Partition.Builder::denyAccounts)
              .add(
                  Conversion.TEXT,
                  SavedPartition::denyQos,
                  SavedPartition.Builder::denyQos,
                  Partition::denyQos,
                  Partition.Builder::denyQos);

  private PartitionFacts() {}

  /**
   * The partition as it was last.
   *
   * @param configured as slurm.conf has it
   * @param among the cluster's nodes; those that it does not know are left out
   * @throws Unmappable if it names nodes wrongly
   */
  static Partition take(SavedPartition saved, Partition configured, Names among) {
    Partition.Builder partition = configured.toBuilder();
    TABLE.take(saved, partition);
    // slurm.conf's own words may name sets of nodes
    if (configured.nodeSets() == null || !configured.nodeSets().equals(saved.nodes())) {
      List<NodeName> members = among.members(saved.nodes());
      boolean isAll = ALL.equalsIgnoreCase(saved.nodes());
      boolean isList = !isAll && !among.namesSets(saved.nodes());
      // a list takes no later nodes, so it differs from a set that has the same ones now
      if (!isList || configured.nodeSets() != null || !members.equals(configured.members())) {
        partition
            .nodes(Conversion.TEXT.read(isList ? saved.nodes() : Conversion.ranged(members)))
            .nodeSets(isList ? null : isAll ? ALL : saved.nodes())
            .members(members);
      }
    }
    return partition.build();
  }

  /** A partition as slurm.conf has it; with the defaults if scontrol has made it. */
  public static Partition configured(ClusterConfig config, PartitionName name) {
    return config.partitions().stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .orElse(Partition.builder().name(name).build());
  }

  /** The cluster with what slurmctld does not save of its partitions, but told while it ran. */
  public static ClusterState withUnsaved(ClusterState state, List<PartitionInfo> told) {
    ClusterState next = state;
    for (PartitionInfo one : told) {
      Partition known =
          one.name() == null
              ? null
              : state.partitions().get(PartitionName.of(one.name())).orElse(null);
      next = known == null ? next : next.with(withUnsaved(known, one));
    }
    return next;
  }

  /** The partition with what slurmctld does not save, but told while it ran. */
  public static Partition withUnsaved(Partition partition, PartitionInfo told) {
    return partition.toBuilder()
        .defaultMemoryMiB(told.defaultMemoryPerCpu() & ~MemoryFlag.PER_CPU)
        .defaultMemoryPerCpu((told.defaultMemoryPerCpu() & MemoryFlag.PER_CPU) != 0)
        .maxMemoryMiB(told.maxMemoryPerCpu() & ~MemoryFlag.PER_CPU)
        .maxMemoryPerCpu((told.maxMemoryPerCpu() & MemoryFlag.PER_CPU) != 0)
        .billingWeights(Conversion.TEXT.read(told.billingWeights()))
        .jobDefaults(jobDefaults(told.jobDefaults()))
        .resumeTimeoutSeconds(told.resumeTimeout())
        .suspendTimeoutSeconds(told.suspendTimeout())
        .suspendTimeSeconds(told.suspendTime())
        .build();
  }

  private static String jobDefaults(List<JobDefault> told) {
    String text =
        (told == null ? List.<JobDefault>of() : told)
            .stream()
                .filter(one -> one.type() > 0 && one.type() <= JOB_DEFAULTS.size())
                .map(one -> JOB_DEFAULTS.get(one.type() - 1) + "=" + one.value())
                .collect(Collectors.joining(","));
    return Conversion.TEXT.read(text);
  }

  /**
   * The record that slurmctld is to load.
   *
   * @param was as it was saved; the defaults for a partition that was not
   * @param began what {@link #take} made of that
   */
  static SavedPartition update(Partition now, SavedPartition was, Partition began, Names among) {
    SavedPartition.Builder saved = was.toBuilder().name(now.name().value());
    TABLE.update(now, was, saved);
    boolean hasOtherSets = !Objects.equals(now.nodeSets(), began.nodeSets());
    if (!among.areKnown(was.nodes())
        || !Objects.equals(now.members(), began.members())
        || hasOtherSets) {
      // a NodeSet keeps its name where it can: slurmctld adds nodes to it that register later
      String told = now.nodeSets() == null ? now.nodes() : now.nodeSets();
      boolean fits =
          among.areKnown(told) && Set.copyOf(among.members(told)).equals(Set.copyOf(now.members()));
      saved.nodes(fits ? told : Conversion.ranged(now.members()));
    }
    return saved.build();
  }

  /** No more than it needs, for one whose record cannot be written whole. */
  static SavedPartition bare(Partition now) {
    return SavedPartition.builder()
        .name(now.name().value())
        .nodes(Conversion.ranged(now.members()))
        .state(now.stateUp())
        .build();
  }

  /**
   * What the nodes of a saved partition mean. slurmctld saves them as they were typed, in
   * slurm.conf or for scontrol: names of nodes and of NodeSets, or ALL.
   *
   * <p>Source: 22.05-26.05 src/slurmctld/partition_mgr.c, read_config.c.
   */
  static final class Names {
    private final ClusterConfig config;
    private final NodeOrder order;
    private final Set<String> sets = new HashSet<>();

    Names(ClusterConfig config, NodeOrder order) {
      this.config = config;
      this.order = order;
      config.nodeSets().forEach(set -> sets.add(set.name()));
    }

    /**
     * The nodes that the cluster has of these, in its order.
     *
     * @throws Unmappable if the text is no list of names
     */
    List<NodeName> members(String typed) {
      if (ALL.equalsIgnoreCase(typed)) {
        return order.names();
      }
      if (HostListFunctions.areIn(typed)) {
        // it would pass for a node that is gone, and leave the partition's jobs without nodes
        throw new Unmappable(
            "names its nodes by a function that the topology cannot resolve, "
                + typed
                + ": list them instead");
      }
      return Conversion.nodes(typed).stream()
          .flatMap(name -> NodeSets.members(config, name.value()).orElse(List.of(name)).stream())
          .distinct()
          .filter(this::isNode)
          .sorted(Comparator.comparingInt(order::indexOf))
          .toList();
    }

    boolean namesSets(String typed) {
      return Conversion.nodes(typed).stream().anyMatch(this::isSet);
    }

    /** slurmctld does not start if a partition names something that slurm.conf has lost. */
    boolean areKnown(String typed) {
      return ALL.equalsIgnoreCase(typed)
          || Conversion.nodes(typed).stream().allMatch(name -> isNode(name) || isSet(name));
    }

    private boolean isSet(NodeName name) {
      return sets.contains(name.value());
    }

    private boolean isNode(NodeName name) {
      return order.indexOf(name) >= 0;
    }
  }
}
