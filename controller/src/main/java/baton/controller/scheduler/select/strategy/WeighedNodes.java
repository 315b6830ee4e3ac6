package baton.controller.scheduler.select.strategy;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.Behaviour;

/**
 * Nodes with the weight by which a selection ranks them. A node that must boot first comes after
 * all that are up. Lives within one planning.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_scheduler.c.
 */
public final class WeighedNodes {
  private static final long POWERING_UP = 2 * NodeOffer.WEIGHT_CLASS;
  private static final long POWERED_DOWN = 4 * NodeOffer.WEIGHT_CLASS;

  private final Node[] nodes;
  private final Node[] weighed;
  private final boolean keepsWeights;
  private final boolean avoidsBootingNodes;

  /**
   * @param nodes by their places in the cluster
   */
  public WeighedNodes(ClusterConfig config, Node[] nodes) {
    this.nodes = nodes;
    this.weighed = new Node[nodes.length];
    this.keepsWeights = Behaviour.POWERED_DOWN_NODES_KEEP_WEIGHTS.in(EmulatedRelease.of(config));
    this.avoidsBootingNodes = Behaviour.BOOTING_NODES_ARE_AVOIDED.in(EmulatedRelease.of(config));
  }

  public Node at(int place) {
    if (weighed[place] == null) {
      Node node = nodes[place];
      long weight = weightOf(node);
      weighed[place] = weight == node.weight() ? node : node.toBuilder().weight(weight).build();
    }
    return weighed[place];
  }

  /**
   * Whether the node is ranked by its boot and its weight alone, inside a job's FLEX reservation or
   * outside it.
   */
  public boolean ignoresReservation(int place) {
    return keepsWeights && at(place).weight() >= POWERING_UP;
  }

  private long weightOf(Node node) {
    if (NodeLifecycle.has(node, NodeFlag.POWERED_DOWN)) {
      return POWERED_DOWN + (keepsWeights ? node.weight() : 0);
    }
    boolean isAvoided = avoidsBootingNodes && NodeLifecycle.has(node, NodeFlag.POWERING_UP);
    return (isAvoided ? POWERING_UP : 0) + node.weight();
  }
}
