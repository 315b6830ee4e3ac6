package baton.controller.rules.placement;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.topology.BlockLayout;
import baton.controller.model.topology.RingLayout;
import baton.controller.model.topology.SwitchTree;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TorusLayout;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.topology.Topologies;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Set;

/** Decides by which method select/cons_tres chooses a job's nodes. */
public final class PlacementPolicy {
  /** In slurmctld's order of precedence. {@link #blocks} beats all but the first. */
  public enum Method {
    FIRST_FIT,
    SPREAD,
    BUSY_FIRST,
    LEAST_LOADED,
    SERIAL_AT_END,
    TREE,
    CONSECUTIVE
  }

  private final ClusterState state;
  private final Release release;
  private final boolean busyFirst;
  private final boolean serialAtEnd;
  private final boolean treeIsOptional;
  private final boolean dragonfly;

  public PlacementPolicy(ClusterState state) {
    this.state = state;
    this.release = EmulatedRelease.of(state.config());
    this.busyFirst = SchedulerParameters.BF_BUSY_NODES.in(state.config());
    this.serialAtEnd = SchedulerParameters.PACK_SERIAL_AT_END.in(state.config());
    this.treeIsOptional = Settings.TOPO_OPTIONAL.in(state.config());
    this.dragonfly = Settings.DRAGONFLY.in(state.config());
  }

  public Release release() {
    return release;
  }

  /**
   * The method for nodes that are in no block.
   *
   * @param isLater whether the job is to start after running jobs have ended
   */
  public Method method(JobRequest request, Partition partition, boolean isLater) {
    if (SelectPlugin.isLinear(state.config())) {
      return Method.CONSECUTIVE; // it knows none of the others, and has its own fit for a tree
    }
    if (isFirstFit(request, partition)) {
      return Method.FIRST_FIT;
    }
    if (RequestFlag.SPREAD.isIn(request.bitFlags())) {
      return Method.SPREAD;
    }
    if (busyFirst && isLater && !request.contiguous()) {
      return Method.BUSY_FIRST;
    }
    if (isLeastLoaded(partition)) {
      return Method.LEAST_LOADED;
    }
    if (goesToTheEnd(request, partition)) {
      return Method.SERIAL_AT_END;
    }
    boolean usesTree =
        Topologies.of(state, partition) instanceof SwitchTree
            && !request.contiguous()
            && (!treeIsOptional || request.nodeSwitches() > 0)
            && !isArbitrary(request, release);
    return usesTree ? Method.TREE : Method.CONSECUTIVE;
  }

  private boolean isLeastLoaded(Partition partition) {
    return PartitionFlag.LEAST_LOADED.isIn(partition.flags())
        || SelectTypeParameter.CR_LLN.isIn(state.config().selectTypeParameters());
  }

  private boolean goesToTheEnd(JobRequest request, Partition partition) {
    return serialAtEnd
        && request.minCpus() == 1
        && request.maxNodes() <= 1
        && partition.minNodes() <= 1;
  }

  /** As in 26.05.5. In 26.05.3, first fit also overrides LLN and pack_serial_at_end. */
  private boolean isFirstFit(JobRequest request, Partition partition) {
    boolean byTasks =
        request.maxNodes() == 0
            && request.taskCount() > 0
            && request.taskCount() <= Math.max(1, request.tasksPerNode())
            && Math.max(request.minNodes(), partition.minNodes()) <= 1;
    return Behaviour.SINGLE_NODES_ARE_FIRST_FIT.in(release)
        && !isLeastLoaded(partition)
        && !goesToTheEnd(request, partition)
        && (byTasks || request.maxNodes() == 1 || partition.maxNodes() == 1)
        && !(Topologies.of(state, partition) instanceof TorusLayout);
  }

  /** True if the job's method cannot follow the node list of its arbitrary distribution. */
  public boolean refusesList(JobRequest request, Partition partition) {
    Method method = method(request, partition, false);
    return isArbitrary(request, release)
        && !SelectPlugin.isLinear(state.config())
        && method != Method.CONSECUTIVE
        && method != Method.FIRST_FIT;
  }

  /** Also true if a block, ring or torus has one of the listed nodes. */
  public boolean refusesList(JobRequest request, Partition partition, Set<NodeName> listed) {
    return refusesList(request, partition)
        || (isArbitrary(request, release)
            && binding(request, partition, List.copyOf(listed)) instanceof SegmentPlacement);
  }

  static boolean isArbitrary(JobRequest request, Release release) {
    return Behaviour.TOPOLOGIES_PLACE_NO_ARBITRARY_JOBS.in(release)
        && !ArbitraryLayout.tasksByNode(request, release).isEmpty();
  }

  /** The placement that applies if any candidate is in a block, ring or torus; null for none. */
  public SegmentPlacement blocks(JobRequest request, Partition partition) {
    Topology topology = Topologies.of(state, partition);
    if (topology instanceof BlockLayout blocks && !isFirstFit(request, partition)) {
      return new BlockPlacement(blocks, release, request);
    }
    if (topology instanceof RingLayout rings && !isFirstFit(request, partition)) {
      return new RingPlacement(rings, release, request);
    }
    return topology instanceof TorusLayout toruses
        ? new TorusPlacement(toruses, release, request)
        : null;
  }

  /**
   * The placement for {@link Method#TREE}.
   *
   * @param maxLeaves the limit of {@code --switches}; 0 for none
   */
  public Placement tree(Partition partition, long maxLeaves) {
    SwitchTree tree = (SwitchTree) Topologies.of(state, partition);
    return new TreePlacement(tree, release, dragonfly, dragonfly && maxLeaves > 1 ? 0 : maxLeaves);
  }

  /** Whether select/linear keeps the job below one switch, if there is a tree. */
  public boolean linearFollowsTree(JobRequest request) {
    return Behaviour.LINEAR_FOLLOWS_SWITCHES.in(release)
        && (!treeIsOptional || request.nodeSwitches() > 0);
  }

  /** The placement that binds a request among these nodes, however long it waits; null for none. */
  public Placement binding(JobRequest request, Partition partition, List<NodeName> among) {
    if (SelectPlugin.isLinear(state.config())) {
      return Topologies.of(state, partition) instanceof SwitchTree && linearFollowsTree(request)
          ? tree(partition, 0)
          : null;
    }
    Placement blocks = blocks(request, partition);
    if (blocks != null
        && among.stream()
            .anyMatch(name -> blocks.units().unitsOf(state.order().indexOf(name)).length > 0)) {
      return blocks;
    }
    return method(request, partition, false) == Method.TREE ? tree(partition, 0) : null;
  }
}
