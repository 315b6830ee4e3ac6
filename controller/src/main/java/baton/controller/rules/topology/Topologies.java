package baton.controller.rules.topology;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.Partition;
import baton.controller.model.TopologyIndex;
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

  /** A node's {@code Topology=} as slurmctld shows and saves it; null for none. */
  public static String shown(Node node) {
    String location = TopologyIndex.locationOf(node);
    return location == null || location.isEmpty() ? null : location;
  }

  /** The partition's topology, or the default if it names none that still exists. */
  public static Topology of(ClusterState state, Partition partition) {
    if (partition.topology() == null) {
      return of(state);
    }
    return state.groups().topologies().named(partition.topology()).orElseGet(() -> of(state));
  }
}
