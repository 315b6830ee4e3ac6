package baton.controller.scheduler.select;

import baton.controller.command.NodeReplacement;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.type.Behaviour;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds other nodes for reservations that have some which they cannot offer: those that are down,
 * and with REPLACE those that jobs use. Who has counted its nodes does not mind which it has. Lives
 * within one planning.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c, _resv_node_replace() and
 * _validate_node_choice().
 */
final class FreshNodes {
  private static final long FIXED =
      ReservationFlag.NAMED_NODES.bit() | ReservationFlag.STATIC.bit();

  private final PlannedNodes nodes;

  FreshNodes(PlannedNodes nodes) {
    this.nodes = nodes;
  }

  /**
   * Replaces what can be replaced; the plan goes on with these nodes.
   *
   * @return null if there is nothing to replace, or nothing to replace it with
   */
  NodeReplacement replace(Reservation one) {
    if (!isReplaced(one)) {
      return null;
    }
    Instant start = Reservations.span(one, nodes.now()).start();
    // before that it does not matter who uses them
    boolean idle = Reservations.has(one, ReservationFlag.REPLACE) && !start.isAfter(nodes.now());
    List<NodeName> lost = new ArrayList<>();
    for (NodeName name : one.nodes()) {
      int place = nodes.placeOf(name);
      if (!isInOrder(place) || (idle && isUsedAt(place, nodes.now()))) {
        lost.add(name);
      }
    }
    List<NodeName> coming = lost.isEmpty() ? lost : free(one, lost.size(), start, idle);
    if (coming.isEmpty()) {
      return null;
    }
    List<NodeName> leaving = lost.subList(lost.size() - coming.size(), lost.size());
    Set<NodeName> now = new HashSet<>(one.nodes());
    leaving.forEach(now::remove);
    now.addAll(coming);
    nodes.replace(one.toBuilder().nodes(List.copyOf(now)).build());
    return NodeReplacement.builder()
        .reservationId(one.id())
        .leaving(leaving)
        .coming(coming)
        .build();
  }

  /** Whether its nodes are replaced at all. */
  private boolean isReplaced(Reservation one) {
    ClusterState state = nodes.snapshot();
    boolean maintained =
        Reservations.has(one, ReservationFlag.MAINTENANCE)
            && Behaviour.MAINTAINED_NODES_ARE_NOT_REPLACED.in(EmulatedRelease.of(state.config()));
    return state.facts().format().atLeast(Format.V5)
        && !maintained
        && !Reservations.hasAny(one, FIXED)
        && Reservations.hasWholeNodes(one)
        && Reservations.span(one, nodes.now()).end().isAfter(nodes.now());
  }

  private List<NodeName> free(Reservation one, int count, Instant start, boolean idle) {
    Partition partition = partition(one);
    if (partition == null) {
      return List.of();
    }
    ReservedNodes unreserved = ReservedNodes.besides(nodes.snapshot(), one, nodes.now());
    ReservedNodes others = ReservedNodes.withShared(nodes.snapshot(), one, nodes.now());
    Constraints features = Constraints.of(one.features());
    Set<NodeName> own = new HashSet<>(one.nodes());
    boolean ignores = Reservations.has(one, ReservationFlag.IGNORE_JOBS) && !idle;
    List<NodeName> found = new ArrayList<>();
    List<NodeName> members = new ArrayList<>(partition.members());
    if (ReservedNodes.goByWeight(nodes.snapshot().config(), one)) {
      members.sort(Comparator.comparingLong(this::weightOf));
    }
    members.sort(Comparator.comparing(name -> !unreserved.isOpen(name)));
    for (NodeName name : members) {
      int place = nodes.placeOf(name);
      boolean free =
          !own.contains(name)
              && isInOrder(place)
              && others.isOpen(name)
              && (ignores || !isUsedAt(place, start))
              && (features.isNone() || features.accepts(nodes.featuresOf(nodes.at(place))));
      if (free) {
        found.add(name);
      }
      if (found.size() == count) {
        break;
      }
    }
    return found;
  }

  private long weightOf(NodeName name) {
    return nodes.snapshot().nodes().get(name).map(Node::weight).orElse(0L);
  }

  private Partition partition(Reservation one) {
    return one.partition() == null
        ? null
        : nodes.snapshot().partitions().get(one.partition()).orElse(null);
  }

  private boolean isInOrder(int place) {
    return place >= 0 && nodes.at(place) != null && nodes.isAvailable(place);
  }

  /** True if somebody who runs now, or is about to start, is still there then. */
  private boolean isUsedAt(int place, Instant moment) {
    return nodes.isFenced(place)
        || nodes.occupationsOf(place).stream()
            .anyMatch(one -> !one.from().isAfter(nodes.now()) && one.until().isAfter(moment));
  }
}
