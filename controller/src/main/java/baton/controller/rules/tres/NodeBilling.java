package baton.controller.rules.tres;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGroups;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a whole node is billed: the highest price among its partitions that have TRESBillingWeights,
 * or else its CPUs.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/controller.c, set_cluster_tres().
 */
public final class NodeBilling {
  private record Price(PartitionName partition, double amount) {}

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
    if (weighted.isEmpty()) {
      return billed(node, 0);
    }
    Billing billing = billing(node);
    double highest = 0;
    for (Partition partition : weighted) {
      if (state.has(partition.name(), node.name())) {
        highest = Math.max(highest, billing.in(partition, state.config()));
      }
    }
    return billed(node, highest);
  }

  /** The sum over all nodes. Limits ask for it for each job, so it prices kinds and not nodes. */
  public long ofCluster() {
    if (weighted.isEmpty()) {
      return ConfiguredTres.ofCluster(state).cpus();
    }
    Map<PartitionName, BitSet> members = new HashMap<>();
    for (Partition one : weighted) {
      members.put(one.name(), state.groups().partitions().require(one.name()).places().toBitSet());
    }
    return state.groups().kinds().stream().mapToLong(kind -> ofAll(kind, members)).sum();
  }

  private long ofAll(NodeGroups.Kind kind, Map<PartitionName, BitSet> members) {
    int end = kind.first() + kind.places().size();
    BitSet unpriced = kind.places().toBitSet();
    long sum = 0;
    for (Price price : highestFirst(kind.sample())) {
      long before = unpriced.cardinality();
      unpriced.andNot(members.get(price.partition()).get(kind.first(), end));
      sum += (before - unpriced.cardinality()) * billed(kind.sample(), price.amount());
    }
    return sum + unpriced.cardinality() * billed(kind.sample(), 0);
  }

  private List<Price> highestFirst(NodeDefinition node) {
    Billing billing = billing(node);
    return weighted.stream()
        .map(one -> new Price(one.name(), Math.max(0, billing.in(one, state.config()))))
        .sorted(Comparator.comparingDouble(Price::amount).reversed())
        .toList();
  }

  /** As in slurmctld, a weight for nodes counts for jobs alone. */
  private Billing billing(NodeDefinition node) {
    return new Billing(
        ConfiguredTres.ofNode(state, node).onNodes(0),
        OtherTres.ofNodes(state.accounting(), List.of(node)));
  }

  private long billed(NodeDefinition node, double highest) {
    return highest == 0 ? ConfiguredTres.ofNode(state, node).cpus() : (long) highest;
  }
}
