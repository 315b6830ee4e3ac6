package baton.controller.rules.tres;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeTotals;
import baton.controller.model.PartitionName;
import baton.controller.model.resource.Tres;

/**
 * Nodes, CPUs and memory as accounting, priorities and relative limits count them. Cores that are
 * kept for the system do not count; before format 5 they did.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/controller.c, set_cluster_tres().
 */
public final class ConfiguredTres {
  private ConfiguredTres() {}

  public static Tres ofCluster(ClusterState state) {
    return counted(state, state.groups().all());
  }

  public static Tres ofPartition(ClusterState state, PartitionName partition) {
    return counted(state, state.totalsOf(partition));
  }

  public static Tres ofNode(ClusterState state, NodeDefinition node) {
    return counted(
        state, new Tres(1, node.cpus(), node.realMemoryMiB()), NodeResources.effectiveCpus(node));
  }

  private static Tres counted(ClusterState state, NodeTotals totals) {
    return counted(state, totals.tres(), totals.effectiveCpus());
  }

  private static Tres counted(ClusterState state, Tres all, long effectiveCpus) {
    return state.facts().format().atLeast(Format.V5)
        ? new Tres(all.nodes(), effectiveCpus, all.memoryMiB())
        : all;
  }
}
