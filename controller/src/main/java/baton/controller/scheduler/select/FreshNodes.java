package baton.controller.scheduler.select;

import baton.controller.command.NodeReplacement;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Resources;
import baton.controller.model.topology.Topology;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.node.SystemCores;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.reservation.trial.TrialNodes;
import baton.controller.rules.topology.Topologies;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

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

  /** With REPLACE, each job's start costs a trial, so that sees few more nodes than it takes. */
  private static final long MOST_SPARE_NODES = 64;

  private final PlannedNodes nodes;
  private final boolean followsPartitions;

  FreshNodes(PlannedNodes nodes) {
    this.nodes = nodes;
    this.followsPartitions =
        Behaviour.RESERVED_NODES_FOLLOW_THEIR_PARTITION.in(
            EmulatedRelease.of(nodes.snapshot().config()));
  }

  /**
   * Replaces nodes or cores where it can; the plan goes on with the new ones.
   *
   * @param coreSearch selects cores as for a new reservation; null leaves reserved cores alone
   * @return null if there is nothing to replace, or nothing to replace it with
   */
  NodeReplacement replace(
      Reservation one, BiFunction<ClusterState, Reservation, List<ReservedCores>> coreSearch) {
    if (!isReplaced(one)) {
      return null;
    }
    if (Reservations.hasWholeNodes(one)) {
      return replaceNodes(one);
    }
    return coreSearch == null ? null : moveCores(one, coreSearch);
  }

  private NodeReplacement replaceNodes(Reservation one) {
    Instant start = Reservations.span(one, nodes.now()).start();
    // before that it does not matter who uses them
    boolean idle = Reservations.has(one, ReservationFlag.REPLACE) && !start.isAfter(nodes.now());
    List<NodeName> lost = new ArrayList<>();
    for (NodeName name : one.nodes()) {
      int place = nodes.placeOf(name);
      if (!isInOrder(place)
          || hasLeftPartition(one, name)
          || (idle && isUsedAt(place, nodes.now()))) {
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

  /** Moves a reservation of cores away from a lost node. */
  private NodeReplacement moveCores(
      Reservation one, BiFunction<ClusterState, Reservation, List<ReservedCores>> search) {
    if (!hasCoresOfOneNode(one)) {
      return null;
    }
    ReservedCores lost = one.cores().get(0);
    if (isInOrder(nodes.placeOf(lost.node())) && !hasLeftPartition(one, lost.node())) {
      return null;
    }
    int count = NodeResources.heldBy(lost).cores().cardinality();
    Map<NodeName, BitString> free = nodesWithCores(one, count);
    if (free.isEmpty()) {
      return null; // Every plan comes here until cores are free, and a search would cost more.
    }
    // The search may fail for default memory, which the reservation does not hold.
    Map.Entry<NodeName, BitString> best =
        search.apply(nodes.snapshot(), one).stream()
            .filter(part -> free.containsKey(part.node()))
            .map(part ->
                Map.entry(
                    part.node(), NodeResources.heldBy(part).cores().and(free.get(part.node()))))
            .filter(part -> part.getValue().cardinality() >= count)
            .findFirst()
            .orElse(free.entrySet().iterator().next());
    int[] first = best.getValue().indices().limit(count).toArray();
    Resources taken = Resources.ofCores(BitString.ofIndices(best.getValue().size(), first));
    List<ReservedCores> cores = List.of(NodeResources.reserved(best.getKey(), taken));
    nodes.replace(one.toBuilder().nodes(List.of(best.getKey())).cores(cores).build());
    return NodeReplacement.builder()
        .reservationId(one.id())
        .leaving(one.nodes())
        .coming(List.of(best.getKey()))
        .cores(cores)
        .build();
  }

  /** The free cores of each candidate that has this many; the best node first. */
  private Map<NodeName, BitString> nodesWithCores(Reservation one, int count) {
    Instant start = Reservations.span(one, nodes.now()).start();
    ReservedNodes others = ReservedNodes.besides(nodes.snapshot(), one, nodes.now());
    Map<NodeName, BitString> found = new LinkedHashMap<>();
    for (NodeName name : candidates(one, others).toList()) {
      BitString free = freeCores(one, name, start).andNot(others.closedPart(name).cores());
      if (free.cardinality() >= count) {
        found.put(name, free);
      }
    }
    return found;
  }

  private BitString freeCores(Reservation one, NodeName name, Instant start) {
    int place = nodes.placeOf(name);
    BitString kept = SystemCores.of(nodes.snapshot().config()).keptBy(nodes.at(place).definition());
    BitString free = NodeResources.offeredBy(nodes.at(place)).cores().andNot(kept);
    if (Reservations.has(one, ReservationFlag.IGNORE_JOBS)) {
      return free;
    }
    for (Occupation occupation : nodes.occupationsOf(place)) {
      free = lasts(occupation, start) ? free.andNot(occupation.taken().cores()) : free;
    }
    return nodes.isFenced(place) ? BitString.EMPTY : free;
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
        && Reservations.span(one, nodes.now()).end().isAfter(nodes.now());
  }

  private boolean hasLeftPartition(Reservation one, NodeName name) {
    return followsPartitions
        && partition(one) != null
        && !nodes.snapshot().has(one.partition(), name);
  }

  private static boolean hasCoresOfOneNode(Reservation one) {
    return one.cores().size() == 1 && one.cores().get(0).gres().isEmpty();
  }

  private List<NodeName> free(Reservation one, int count, Instant start, boolean idle) {
    boolean ignores = Reservations.has(one, ReservationFlag.IGNORE_JOBS) && !idle;
    ReservedNodes others =
        Reservations.hasAny(one, ReservationFlag.OVERLAPPING)
            ? ReservedNodes.NONE
            : ReservedNodes.withShared(nodes.snapshot(), one, nodes.now());
    Predicate<NodeName> isUsed = name -> isUsedAt(nodes.placeOf(name), start);
    Stream<NodeName> open = candidates(one, others);
    List<NodeName> best =
        (ignores ? open.sorted(Comparator.comparing(isUsed::test)) : open.filter(isUsed.negate()))
            .limit(count + MOST_SPARE_NODES)
            .toList();
    if (best.size() <= count) {
      return best;
    }
    List<NodeName> tried = byTrial(one, count, best.stream().filter(isUsed.negate()));
    return tried.isEmpty() ? best.subList(0, count) : tried;
  }

  /** Among unused nodes that nobody has reserved; none if they are too few, or under a topology. */
  private List<NodeName> byTrial(Reservation one, int count, Stream<NodeName> unused) {
    ClusterState state = nodes.snapshot();
    if (!ReservedNodes.goByTrial(state.config(), one)
        || !(Topologies.of(state, partition(one)) instanceof Topology.Flat)) {
      return List.of();
    }
    ReservedNodes reserved = ReservedNodes.besides(state, one, nodes.now());
    return new TrialNodes(state, one, true).take(unused.filter(reserved::isOpen).toList(), count);
  }

  /** Other nodes that a reservation could have, whoever uses them; the best first. */
  private Stream<NodeName> candidates(Reservation one, ReservedNodes others) {
    Partition partition = partition(one);
    if (partition == null) {
      return Stream.empty();
    }
    ReservedNodes unreserved = ReservedNodes.besides(nodes.snapshot(), one, nodes.now());
    Constraints features = Constraints.of(one.features());
    Set<NodeName> own = new HashSet<>(one.nodes());
    List<NodeName> members = new ArrayList<>(partition.members());
    if (ReservedNodes.goByWeight(nodes.snapshot().config(), one)) {
      members.sort(Comparator.comparingLong(this::weightOf));
    }
    members.sort(Comparator.comparing(name -> !unreserved.isOpen(name)));
    return members.stream()
        .filter(name -> !own.contains(name) && isInOrder(nodes.placeOf(name)))
        .filter(others::isOpen)
        .filter(name ->
            features.isNone() || features.accepts(nodes.featuresOf(nodes.at(nodes.placeOf(name)))));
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
        || nodes.occupationsOf(place).stream().anyMatch(one -> lasts(one, moment));
  }

  private boolean lasts(Occupation one, Instant moment) {
    return !one.from().isAfter(nodes.now()) && one.until().isAfter(moment);
  }
}
