package baton.controller.rules.placement;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.topology.SwitchTree;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.UnitIndex;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.topology.Topologies;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * {@code --exclusive=topo} and ExclusiveTopo: a job shares its base blocks or rings with no other
 * job.
 */
public final class ExclusiveBlocks {
  /** {@code Allocation.wholeNode} of such a job, as slurmctld saves it. */
  public static final int WHOLE_TOPO = 8;

  private ExclusiveBlocks() {}

  /** False if the cluster has no blocks or rings. */
  public static boolean arePossible(ClusterState state) {
    return state.groups().topologies().all().stream().anyMatch(one -> one.exclusiveUnits() != null);
  }

  /** The blocks that such a job does not share; null if it shares them. */
  public static UnitIndex of(ClusterState state, JobRequest request, Partition partition) {
    boolean isExclusive =
        request.shareMode() == ShareMode.FOR_TOPOLOGY
            || PartitionFlag.EXCLUSIVE_TOPOLOGY.isIn(partition.flags());
    return isExclusive ? Topologies.of(state, partition).exclusiveUnits() : null;
  }

  /** The same for the job of a holding, while it runs or is suspended. */
  public static UnitIndex of(ClusterState state, Holding holding) {
    Job job = holder(state, holding);
    Partition partition = state.partitions().get(holding.partition()).orElse(null);
    return job == null || partition == null ? null : of(state, job.request(), partition);
  }

  private static Job holder(ClusterState state, Holding holding) {
    return state
        .jobs()
        .get(holding.jobId())
        .filter(job -> job.state() == JobState.RUNNING || job.state() == JobState.SUSPENDED)
        .orElse(null);
  }

  /** The places of the nodes that sinfo shows as blocked. */
  public static BitSet blocked(ClusterState state) {
    BitSet blocked = unusedInBlocks(state);
    if (Behaviour.EXCLUSIVE_LEAVES_SHOW_AS_BLOCKED.in(EmulatedRelease.of(state.config()))) {
      exclusiveInTrees(state).forEach(job -> blocked.or(restOfLeaves(state, job)));
    }
    return blocked;
  }

  /** Reads the holdings only of partitions with ExclusiveTopo, so that other trees cost nothing. */
  private static Stream<Job> exclusiveInTrees(ClusterState state) {
    Stream<Job> byPartition =
        state.partitions().values().stream()
            .filter(one -> PartitionFlag.EXCLUSIVE_TOPOLOGY.isIn(one.flags()))
            .filter(one -> Topologies.of(state, one) instanceof SwitchTree)
            .flatMap(one ->
                one.members().stream()
                    .flatMap(node -> state.holdingsOn(node).stream())
                    .filter(holding -> one.name().equals(holding.partition())))
            .map(holding -> holder(state, holding))
            .filter(Objects::nonNull);
    Set<JobId> seen = new HashSet<>();
    return Stream.concat(state.index().subsets().exclusiveTopo().values().stream(), byPartition)
        .filter(job -> seen.add(job.id()));
  }

  /** The other nodes of a job's leaf switches. Unlike those of a block, other jobs may use them. */
  private static BitSet restOfLeaves(ClusterState state, Job job) {
    BitSet rest = new BitSet();
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    if (partition != null && Topologies.of(state, partition) instanceof SwitchTree tree) {
      List<Integer> own =
          job.allocation().stream()
              .flatMap(allocation -> allocation.nodes().stream())
              .map(share -> state.order().indexOf(share.node()))
              .filter(place -> place >= 0)
              .toList();
      tree.index().unitsOf(own).stream()
          .filter(unit -> tree.switches().get(unit).level() == 0)
          .forEach(leaf -> rest.or(tree.index().nodesOf(leaf)));
      own.forEach(rest::clear);
    }
    return rest;
  }

  private static BitSet unusedInBlocks(ClusterState state) {
    BitSet blocked = new BitSet();
    if (!arePossible(state)) {
      return blocked;
    }
    BitSet used = new BitSet();
    for (int place = 0; place < state.order().size(); place++) {
      for (Holding holding : holdingsAt(state, place)) {
        UnitIndex blocks = of(state, holding);
        if (blocks != null) {
          used.set(place);
          Arrays.stream(blocks.unitsOf(place)).mapToObj(blocks::nodesOf).forEach(blocked::or);
        }
      }
    }
    blocked.andNot(used);
    return blocked;
  }

  /** Rechecks a planned start: another job may have started in its blocks since. */
  public static boolean allow(
      ClusterState state, JobRequest request, Partition partition, Allocation allocation) {
    for (Topology topology : state.groups().topologies().all()) {
      UnitIndex blocks = topology.exclusiveUnits();
      if (blocks != null) {
        boolean isExclusive = blocks.equals(of(state, request, partition));
        boolean collides =
            neighbours(state, blocks, allocation)
                .filter(other -> !other.suspended())
                .anyMatch(other ->
                    isExclusive ? holder(state, other) != null : blocks.equals(of(state, other)));
        if (collides) {
          return false;
        }
      }
    }
    return true;
  }

  /** The holdings in all blocks that an allocation touches. */
  public static Stream<Holding> neighbours(ClusterState state, Allocation allocation) {
    return state.groups().topologies().all().stream()
        .map(Topology::exclusiveUnits)
        .filter(Objects::nonNull)
        .flatMap(blocks -> neighbours(state, blocks, allocation));
  }

  private static Stream<Holding> neighbours(
      ClusterState state, UnitIndex blocks, Allocation allocation) {
    List<Integer> places =
        allocation.nodes().stream().map(share -> state.order().indexOf(share.node())).toList();
    return blocks.unitsOf(places).stream()
        .flatMap(block -> blocks.nodesOf(block).stream())
        .boxed()
        .flatMap(place -> holdingsAt(state, place).stream());
  }

  private static List<Holding> holdingsAt(ClusterState state, int place) {
    return state.holdingsOn(state.order().names().get(place));
  }
}
