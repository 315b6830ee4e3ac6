package baton.controller.scheduler.reservation;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.resource.Resources;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.SystemCores;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Cores for a reservation up to 23.02: the first that are free, of one node after the other. */
final class CoresInOrder {
  private final ClusterState state;
  private final Reservation wanted;
  private final ReservedNodes reserved;

  CoresInOrder(ClusterState state, Reservation wanted, ReservedNodes reserved) {
    this.state = state;
    this.wanted = wanted;
    this.reserved = reserved;
  }

  /**
   * Cores of each node; none if there are too few.
   *
   * @param nodes how many nodes; 0 for any number
   * @param counts cores of each node; or one number for all of them together
   * @param first whether they must be a node's first ones
   */
  List<ReservedCores> find(List<NodeName> among, long nodes, Longs counts, boolean first) {
    boolean together = counts.size() == 1;
    long missing = Math.max(together ? nodes : 0, counts.stream().sum());
    if (missing == 0) {
      return List.of();
    }
    List<ReservedCores> found = new ArrayList<>();
    for (NodeName name : among) {
      if (nodes > 0 && found.size() == nodes) {
        break;
      }
      BitString free = free(name);
      long left = nodes - found.size();
      long least = !together ? counts.get(found.size()) : left > 0 ? missing / left : 1;
      long most = !together ? least : left > 0 ? (missing + left - 1) / left : missing;
      int take = (int) Math.min(most, free.cardinality());
      boolean enough = take >= Math.max(1, least) && !(first && free.cardinality(0, take) < take);
      if (enough) {
        found.add(NodeResources.reserved(name, Resources.ofCores(first(free, take))));
        missing -= take;
      }
      if (missing == 0) {
        return Collections.unmodifiableList(found);
      }
    }
    return List.of();
  }

  private static BitString first(BitString free, int count) {
    BitSet first = free.toBitSet();
    int end = first.nextSetBit(0);
    for (int i = 1; i < count; i++) {
      end = first.nextSetBit(end + 1);
    }
    first.clear(end + 1, free.size());
    return BitString.of(free.size(), first);
  }

  /** What the system does not keep, others have not reserved, and no job will still use. */
  private BitString free(NodeName name) {
    Node node = state.nodes().require(name);
    if (!NodeLifecycle.isAvailable(state, node) || !reserved.isOpen(name)) {
      return BitString.EMPTY;
    }
    BitString free =
        NodeResources.offeredBy(node).cores().andNot(reserved.closedPart(name).cores());
    free = free.andNot(SystemCores.of(state.config()).keptBy(node.definition()));
    return usedCores(name, any -> true).map(free::andNot).orElse(free);
  }

  /** True if jobs will still use the node. */
  boolean isUsed(NodeName name) {
    return state.holdingsOn(name).stream().anyMatch(this::lasts);
  }

  /** The cores that some of the jobs will still use, for each of these nodes that has some. */
  Map<NodeName, BitString> used(List<NodeName> among, Predicate<Holding> counts) {
    Map<NodeName, BitString> used = new HashMap<>();
    for (NodeName name : among) {
      usedCores(name, counts).ifPresent(cores -> used.put(name, cores));
    }
    return used;
  }

  /** Empty if no job will still use the node. */
  private Optional<BitString> usedCores(NodeName name, Predicate<Holding> counts) {
    return state.holdingsOn(name).stream()
        .filter(counts.and(this::lasts))
        .map(holding -> holding.held().cores())
        .reduce(BitString::or);
  }

  private boolean lasts(Holding holding) {
    Job job = state.jobs().get(holding.jobId()).orElse(null);
    return job != null && job.endTime() != null && !job.endTime().isBefore(wanted.start());
  }
}
