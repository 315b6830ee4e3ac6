package baton.controller.rules.topology;

import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.topology.Topology;

/**
 * Which topology applies. The state caches the result until the configuration or a node's unit
 * changes.
 */
public final class Topologies {
  private Topologies() {}

  /** The cluster's default topology. */
  public static Topology of(ClusterState state) {
    return state.groups().topologies().all().get(0);
  }

  /** The partition's topology, or the default if it names none that still exists. */
  public static Topology of(ClusterState state, Partition partition) {
    return state.groups().topologies().named(partition.topology()).orElseGet(() -> of(state));
  }
}
