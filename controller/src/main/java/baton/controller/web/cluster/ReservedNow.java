package baton.controller.web.cluster;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.resource.Resources;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.BitString;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What reservations keep from other jobs at present. A node's RESERVED flag does not tell: it is
 * also set for a few cores, and for a floating reservation that always lies ahead.
 */
record ReservedNow(Set<NodeName> wholeNodes, Map<NodeName, Resources> parts) {
  static final ReservedNow NOTHING = new ReservedNow(Set.of(), Map.of());

  static ReservedNow of(ClusterState state) {
    Set<NodeName> wholeNodes = new HashSet<>();
    Map<NodeName, Resources> parts = new HashMap<>();
    for (Reservation one : state.reservations().values()) {
      if (one.begun() || Reservations.isActive(one, state.facts().now())) {
        if (Reservations.hasWholeNodes(one)) {
          wholeNodes.addAll(one.nodes());
        }
        for (ReservedCores part : one.cores()) {
          parts.merge(part.node(), NodeResources.heldBy(part), Resources::plus);
        }
      }
    }
    return new ReservedNow(wholeNodes, parts);
  }

  /** The CPUs of a node's reserved part that no job holds. */
  long idleCpus(Node node, List<Holding> holdings) {
    BitString cores = parts.getOrDefault(node.name(), Resources.NONE).cores();
    for (Holding holding : holdings) {
      cores = cores.andNot(holding.taken().cores());
    }
    return (long) cores.cardinality() * NodeCapacity.cpusOfCore(node.definition());
  }

  /** The same for GPUs. One with a shard in use is not idle. */
  long idleGpus(Node node, List<Holding> holdings) {
    Resources part = parts.getOrDefault(node.name(), Resources.NONE);
    long held =
        holdings.stream()
            .map(Holding::taken)
            .filter(part::overlaps)
            .mapToLong(inside -> NodeCensus.gpus(inside.gres()))
            .sum();
    long shared = NodeCensus.gpus(part.gres().barredBy(Holding.gresOf(holdings)));
    return Math.max(0, NodeCensus.gpus(part.gres()) - held - shared);
  }
}
