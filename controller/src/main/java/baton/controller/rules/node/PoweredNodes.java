package baton.controller.rules.node;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.type.Behaviour;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Counts nodes against {@code SlurmctldParameters=max_powered_nodes}. Lives within one plan or
 * command.
 *
 * <p>Source of the behaviour: 24.05-26.05 src/slurmctld/node_scheduler.c, node_mgr.c.
 */
public final class PoweredNodes {
  private static final long UNLIMITED = -1;

  private final ClusterState state;
  private final long limit;
  private final Set<NodeName> woken = new HashSet<>();

  /** Counted only when a node is to be woken under a limit. */
  private OptionalLong powered = OptionalLong.empty();

  public PoweredNodes(ClusterState state) {
    this.state = state;
    this.limit =
        SlurmctldParameters.MAX_POWERED_NODES
            .in(state.config())
            .filter(given -> given >= 0 && isKnown(state))
            .map(Double::longValue)
            .orElse(UNLIMITED);
  }

  private static boolean isKnown(ClusterState state) {
    return state.facts().format().atLeast(Format.V5)
        && Behaviour.KNOWS_MAX_POWERED_NODES.in(EmulatedRelease.of(state.config()));
  }

  public boolean isLimited() {
    return limit != UNLIMITED;
  }

  /** Whether those of the nodes that are off may all be powered up. */
  public boolean hasRoomFor(List<NodeName> nodes) {
    return fits(nodes.stream());
  }

  /** The same for the nodes of jobs that start together. */
  public boolean admits(List<Allocation> allocations) {
    return limit == UNLIMITED
        || fits(
            allocations.stream().flatMap(one -> one.nodes().stream()).map(NodeAllocation::node));
  }

  private boolean fits(Stream<NodeName> nodes) {
    long more = limit == UNLIMITED ? 0 : nodes.filter(this::needsPower).distinct().count();
    if (more == 0) {
      return true;
    }
    if (powered.isEmpty()) {
      powered =
          OptionalLong.of(state.nodes().values().stream().filter(PoweredNodes::isPowered).count());
    }
    return powered.getAsLong() + woken.size() + more <= limit;
  }

  /** Counts the nodes that a planned start wakes. */
  public void add(Allocation allocation) {
    if (limit != UNLIMITED) {
      allocation.nodes().stream()
          .map(NodeAllocation::node)
          .filter(this::needsPower)
          .forEach(woken::add);
    }
  }

  private boolean needsPower(NodeName name) {
    return !woken.contains(name)
        && state.nodes().get(name).filter(node -> !isPowered(node)).isPresent();
  }

  private static boolean isPowered(Node node) {
    return node.baseState() != NodeState.FUTURE
        && (NodeLifecycle.has(node, NodeFlag.POWER_UP)
            || !NodeLifecycle.hasAny(node, NodeFlag.POWERED_DOWN, NodeFlag.POWERING_DOWN));
  }
}
