package baton.controller.rules.tres;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.resource.Tres;
import java.util.List;

/**
 * What a whole node is billed: the highest price among its partitions that have TRESBillingWeights,
 * or else its CPUs.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/controller.c, set_cluster_tres().
 */
public final class NodeBilling {
  private final ClusterState state;
  private final List<Partition> weighted;

  private NodeBilling(ClusterState state, List<Partition> weighted) {
    this.state = state;
    this.weighted = weighted;
  }

  public static NodeBilling in(ClusterState state) {
    return new NodeBilling(
        state,
        state.partitions().values().stream().filter(one -> one.billingWeights() != null).toList());
  }

  /** As if no partition had weights. */
  public static NodeBilling byCpus(ClusterState state) {
    return new NodeBilling(state, List.of());
  }

  public long of(NodeDefinition node) {
    Tres has = ConfiguredTres.ofNode(state, node);
    if (weighted.isEmpty()) {
      return has.cpus();
    }
    // as in slurmctld, a weight for nodes counts for jobs alone
    Billing billing =
        new Billing(has.onNodes(0), OtherTres.ofNodes(state.accounting(), List.of(node)));
    double highest = 0;
    for (Partition partition : weighted) {
      if (state.has(partition.name(), node.name())) {
        highest = Math.max(highest, billing.in(partition, state.config()));
      }
    }
    return highest == 0 ? has.cpus() : (long) highest;
  }

  /** The sum over all nodes. */
  public long ofCluster() {
    return state.config().nodes().stream().mapToLong(this::of).sum();
  }
}
