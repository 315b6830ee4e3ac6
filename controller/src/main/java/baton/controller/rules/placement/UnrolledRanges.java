package baton.controller.rules.placement;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.topology.BlockLayout;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.topology.Topologies;
import baton.protocol.type.Behaviour;

/** TopoMaxSizeUnroll: under topology/block, a node range becomes a list of every size in it. */
public final class UnrolledRanges {
  private UnrolledRanges() {}

  /** The request with that list, if it needs one; null if its range is too wide. */
  public static JobRequest of(ClusterState state, JobRequest request) {
    if (request.maxNodes() <= request.minNodes()
        || request.nodeCounts() != null
        || RequestFlag.IMPLICIT_MAX_NODES.isIn(request.bitFlags())
        || !(Topologies.of(state) instanceof BlockLayout)
        || !Behaviour.BLOCKS_UNROLL_NODE_RANGES.in(EmulatedRelease.of(state.config()))) {
      return request;
    }
    long most = Settings.TOPO_MAX_SIZE_UNROLL.in(state.config());
    if (most < 0) {
      return request;
    }
    return request.maxNodes() > NodeCounts.MOST || request.maxNodes() - request.minNodes() >= most
        ? null
        : request.toBuilder().nodeCounts(request.minNodes() + "-" + request.maxNodes()).build();
  }
}
