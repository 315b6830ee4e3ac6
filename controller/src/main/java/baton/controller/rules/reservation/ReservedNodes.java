package baton.controller.rules.reservation;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gang.Gang;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What reservations leave of a partition to one job, in a span of time: the nodes of its own one,
 * or those that are nobody's. Immutable once made.
 */
public final class ReservedNodes {
  /** Nothing is reserved. */
  public static final ReservedNodes NONE = new ReservedNodes(null, null);

  /** The job can use none of the reservations that it names. */
  static final ReservedNodes UNUSABLE = new ReservedNodes(JobReason.RESERVATION, null);

  /** What jobs are told that maintenance keeps from starting. */
  public static final String MAINTENANCE = "ReqNodeNotAvail, Reserved for maintenance";

  private final JobReason hindrance;
  private final String text;
  private final Set<NodeName> closed = new HashSet<>();
  private final Map<NodeName, Resources> closedParts = new HashMap<>();

  /** The nodes of the job's own reservation; null if it may have any. */
  private Set<NodeName> own;

  private ReservedNodes firstChoice;

  /** Kept because it costs a pass over the nodes; 0 until it is known. */
  private int hash;

  private ReservedNodes(JobReason hindrance, String text) {
    this.hindrance = hindrance;
    this.text = text;
  }

  /**
   * Looks through the reservations.
   *
   * @param now what floating reservations are seen from
   * @param from when the job would start
   * @param end when it would end by its limit
   */
  public static ReservedNodes of(
      ClusterState state, Job job, Partition partition, Instant now, Instant from, Instant end) {
    return between(state, job, partition, now, from, until(state, partition, from, end));
  }

  private static ReservedNodes between(
      ClusterState state, Job job, Partition partition, Instant now, Instant from, Instant until) {
    if (job.request().reservation() == null) {
      return state.reservations().isEmpty()
          ? NONE
          : outside(closedTo(state, job), partition, now, from, until);
    }
    return chosen(state, job, partition, from)
        .map(mine -> inside(state, mine, partition, obstacles(state, mine, now, from, until)))
        .orElse(UNUSABLE);
  }

  /** The same for the job's time limit, or MaxTime. A later DefaultTime does not count here. */
  public static ReservedNodes forTimeLimit(
      ClusterState state, Job job, Partition partition, Instant now, Instant from) {
    return of(state, job, partition, now, from, from.plus(timeLimit(job, partition)));
  }

  /** The same for an estimated start, for which slurmctld leaves no time for a reboot. */
  public static ReservedNodes forEstimate(
      ClusterState state, Job job, Partition partition, Instant now, Instant from) {
    Instant end = Gang.latestEnd(state, partition, from, from.plus(timeLimit(job, partition)));
    return between(state, job, partition, now, from, end);
  }

  /** The same for only those reservations whose end floats, so that waiting does not help. */
  public static ReservedNodes besidesFloating(
      ClusterState state, Job job, Partition partition, Instant now, Instant from) {
    return outside(
        floating(state, job), partition, now, from, from.plus(timeLimit(job, partition)));
  }

  /**
   * The end of the reservations that postpone a job without one: those of its whole partition or of
   * a node that it awaits. Other reservations only leave it fewer nodes.
   */
  public static Optional<Instant> postponement(
      ClusterState state, Job job, Partition partition, List<NodeName> awaited, Instant now) {
    if (job.request().reservation() != null) {
      return Optional.empty();
    }
    Instant until = until(state, partition, now, now.plus(timeLimit(job, partition)));
    return during(closedTo(state, job), now, now, until).stream()
        .filter(one -> takesAll(one, partition) || awaited.stream().anyMatch(one.nodes()::contains))
        .map(one -> Reservations.span(one, now).end())
        .max(Instant::compareTo);
  }

  /** True if reservations that last the whole span leave too few nodes for a job without one. */
  public static boolean leaveTooFew(
      ClusterState state, Job job, Partition partition, Instant now, Instant until) {
    if (job.request().reservation() != null) {
      return false;
    }
    List<Reservation> lasting =
        during(during(closedTo(state, job), now, now, now.plusSeconds(1)), now, until, Instant.MAX);
    long spare = partition.members().size() - Math.max(1, job.request().minNodes());
    // The sum is an upper bound. Under small reservations, it saves the pass over their nodes.
    return lasting.stream().mapToLong(one -> one.nodes().size()).sum() > spare
        && lasting.stream()
                .filter(Reservations::hasWholeNodes)
                .flatMap(one -> one.nodes().stream())
                .distinct()
                .filter(node -> state.has(partition.name(), node))
                .count()
            > spare;
  }

  private static Duration timeLimit(Job job, Partition partition) {
    return Duration.ofMinutes(
        job.timeLimitMinutes() == NoVal.NO_VAL
            ? partition.maxTimeMinutes()
            : job.timeLimitMinutes());
  }

  /** Until when a job that runs from {@code from} to {@code end} needs its nodes unreserved. */
  static Instant until(ClusterState state, Partition partition, Instant from, Instant end) {
    return withBootTime(state.config(), Gang.latestEnd(state, partition, from, end));
  }

  /** With changeable features, a node must have time to reboot before its reservation begins. */
  private static Instant withBootTime(ClusterConfig config, Instant end) {
    return config.featureHelpers() == null || end.equals(Instant.MAX)
        ? end
        : end.plusSeconds(config.featureHelpers().bootTimeSeconds());
  }

  /** The first of the reservations that a job names in which it could start then. */
  public static Optional<Reservation> chosen(
      ClusterState state, Job job, Partition partition, Instant from) {
    return Reservations.namedBy(state.reservations(), job.request())
        .filter(mine -> isUsable(state, mine, job.request(), from))
        .filter(mine -> ReservationAccess.bar(state, mine, job, partition.name()) == null)
        .findFirst();
  }

  /** Its nodes can be had in its time alone, unless it is a flexible one. */
  private static boolean isUsable(
      ClusterState state, Reservation mine, JobRequest request, Instant from) {
    if (!ReservationAccess.isStillOpenTo(state, mine, request)) {
      return false;
    }
    boolean has = Reservations.has(mine, ReservationFlag.ANY_NODES) || !mine.nodes().isEmpty();
    return Reservations.has(mine, ReservationFlag.FLEXIBLE)
        || (has && !mine.start().isAfter(from) && !mine.end().isBefore(from));
  }

  static ReservedNodes inside(
      ClusterState state, Reservation mine, Partition partition, List<Reservation> obstacles) {
    if (binds(mine)) {
      return confinedBeside(state, mine, partition, obstacles);
    }
    ReservedNodes left = new ReservedNodes(null, null);
    obstacles.forEach(left::close);
    if (Reservations.has(mine, ReservationFlag.FLEXIBLE) && !mine.nodes().isEmpty()) {
      ReservedNodes its = confinedBeside(state, mine, partition, obstacles);
      left.firstChoice = its.hindrance == null ? its : null;
    }
    return left;
  }

  /** The reservation's own nodes. The job waits if the obstacles take all that count. */
  private static ReservedNodes confinedBeside(
      ClusterState state, Reservation mine, Partition partition, List<Reservation> obstacles) {
    ReservedNodes left = confinedTo(state, mine);
    obstacles.forEach(left::close);
    boolean countsPartition =
        state.facts().format().atLeast(Format.V5)
            && Behaviour.RESERVED_JOBS_COUNT_THEIR_PARTITION.in(EmulatedRelease.of(state.config()));
    List<NodeName> counted =
        countsPartition && !left.closed.isEmpty()
            ? mine.nodes().stream().filter(node -> state.has(partition.name(), node)).toList()
            : mine.nodes();
    return !counted.isEmpty() && left.closed.containsAll(counted)
        ? new ReservedNodes(JobReason.NODE_NOT_AVAILABLE, MAINTENANCE)
        : left;
  }

  /** The other reservations that keep their nodes from the jobs of this one, in that span. */
  static List<Reservation> obstacles(
      ClusterState state, Reservation mine, Instant now, Instant from, Instant until) {
    boolean overlaps = Reservations.has(mine, ReservationFlag.OVERLAP);
    boolean avoidsCores =
        Reservations.has(mine, ReservationFlag.FLEXIBLE)
            && state.facts().format().atLeast(Format.V5)
            && Behaviour.FLEX_JOBS_AVOID_RESERVED_CORES.in(EmulatedRelease.of(state.config()));
    Set<NodeName> shared = overlapsOnlyItsNodes(state, mine) ? new HashSet<>(mine.nodes()) : null;
    List<Reservation> met = new ArrayList<>();
    for (Reservation other : state.reservations().values()) {
      boolean overlapped = overlaps && !Reservations.has(other, ReservationFlag.MAINTENANCE);
      boolean gives =
          other.id() == mine.id()
              || Reservations.has(mine, ReservationFlag.MAINTENANCE)
              || (overlapped && (shared == null || shared.containsAll(other.nodes())))
              || !(avoidsCores || Reservations.hasWholeNodes(other));
      if (!gives && Reservations.span(other, now).overlaps(from, until)) {
        met.add(overlapped ? without(other, shared) : other);
      }
    }
    return met;
  }

  /** A reservation without nodes opens all others, because OVERLAP would mean nothing else. */
  private static boolean overlapsOnlyItsNodes(ClusterState state, Reservation mine) {
    return Reservations.has(mine, ReservationFlag.OVERLAP)
        && Reservations.has(mine, ReservationFlag.FLEXIBLE)
        && !mine.nodes().isEmpty()
        && state.facts().format().atLeast(Format.V5)
        && Behaviour.FLEX_JOBS_OVERLAP_ONLY_THEIR_NODES.in(EmulatedRelease.of(state.config()));
  }

  /** Reserved cores stay closed, even on those nodes. */
  private static Reservation without(Reservation one, Set<NodeName> nodes) {
    return Reservations.hasWholeNodes(one)
        ? one.toBuilder()
            .nodes(one.nodes().stream().filter(node -> !nodes.contains(node)).toList())
            .build()
        : one;
  }

  /** What a reservation gives its jobs at best: in its time, and with no other in the way. */
  public static ReservedNodes within(ClusterState state, Reservation mine) {
    return binds(mine) ? confinedTo(state, mine) : NONE;
  }

  /** The same for the one reservation that confines a job. Any other job may have all nodes. */
  public static ReservedNodes withinOwn(ClusterState state, JobRequest request) {
    List<Reservation> own = confining(state, request);
    return own.size() == 1 ? within(state, own.get(0)) : NONE;
  }

  /** The reservations that a job names, if each keeps it to its nodes and time; otherwise none. */
  public static List<Reservation> confining(ClusterState state, JobRequest request) {
    List<Reservation> named = Reservations.namedBy(state.reservations(), request).toList();
    return named.stream().allMatch(ReservedNodes::binds) ? named : List.of();
  }

  private static boolean binds(Reservation mine) {
    return !Reservations.hasAny(mine, ReservationFlag.FLEXIBLE, ReservationFlag.ANY_NODES);
  }

  private static ReservedNodes confinedTo(ClusterState state, Reservation mine) {
    ReservedNodes left = new ReservedNodes(null, null);
    left.own = new HashSet<>(mine.nodes());
    for (ReservedCores part : mine.cores()) {
      left.closedParts.put(part.node(), besides(state, part));
    }
    return left;
  }

  /**
   * What of a node is not for those who have a part of it: other cores, and other devices of the
   * kinds that were reserved.
   */
  private static Resources besides(ClusterState state, ReservedCores part) {
    Resources open = NodeResources.heldBy(part);
    Resources whole =
        state
            .nodes()
            .get(part.node())
            .map(NodeResources::offeredBy)
            .orElse(Resources.ofCores(BitString.full(open.cores().size())));
    return Resources.ofCores(whole.cores().andNot(open.cores()))
        .withGres(whole.gres().besides(open.gres()));
  }

  static Collection<Reservation> closedTo(ClusterState state, Job job) {
    Collection<Reservation> all = state.reservations().values();
    return Borrowing.yieldsToReservations(state, job)
        ? all.stream().filter(one -> !Borrowing.mayBorrow(state, job, one)).toList()
        : all;
  }

  private static ReservedNodes outside(
      Collection<Reservation> all, Partition partition, Instant now, Instant from, Instant until) {
    return outside(during(all, now, from, until), partition);
  }

  private static List<Reservation> during(
      Collection<Reservation> all, Instant now, Instant from, Instant until) {
    return all.stream().filter(one -> holdsNodes(one, now, from, until)).toList();
  }

  static boolean holdsNodes(Reservation one, Instant now, Instant from, Instant until) {
    return !one.nodes().isEmpty() && Reservations.span(one, now).overlaps(from, until);
  }

  static ReservedNodes outside(List<Reservation> met, Partition partition) {
    ReservedNodes left = new ReservedNodes(null, null);
    for (Reservation one : met) {
      if (takesAll(one, partition)) {
        return new ReservedNodes(JobReason.NODE_NOT_AVAILABLE, MAINTENANCE);
      }
      left.close(one);
    }
    return left;
  }

  /**
   * True if a floating reservation of the whole partition leaves too little time for a job. Its end
   * moves too, so the job cannot start after it either.
   */
  public static boolean floatsInTheWay(
      ClusterState state, Job job, Partition partition, Instant now, Duration time) {
    return outside(floating(state, job), partition, now, now, now.plus(time)).hindrance != null;
  }

  /** The reservations whose end floats, and which keep out a job that names none. */
  private static List<Reservation> floating(ClusterState state, Job job) {
    if (job.request().reservation() != null) {
      return List.of();
    }
    return closedTo(state, job).stream().filter(ReservedNodes::endFloats).toList();
  }

  static boolean endFloats(Reservation one) {
    return Reservations.has(one, ReservationFlag.FLOATING)
        && one.durationMinutes() != 0
        && one.durationMinutes() != NoVal.NO_VAL;
  }

  /**
   * What is left to a job without a reservation however long it waits: reservations that repeat or
   * float keep their nodes if they leave no gap of this time.
   */
  public static ReservedNodes atBest(
      ClusterState state, Job job, Partition partition, Instant now, Duration time) {
    Instant until = until(state, partition, now, now.plus(time));
    Duration needed = Duration.between(now, until);
    List<Reservation> lasting =
        closedTo(state, job).stream().filter(one -> Reservations.leavesNoGap(one, needed)).toList();
    return outside(lasting, partition, now, now, until);
  }

  private void close(Reservation one) {
    if (Reservations.hasWholeNodes(one)) {
      closed.addAll(one.nodes());
    }
    for (ReservedCores part : one.cores()) {
      closedParts.merge(part.node(), NodeResources.heldBy(part), Resources::plus);
    }
  }

  /** What is left to a reservation that is to be made, however often it comes again. */
  public static ReservedNodes besides(ClusterState state, Reservation wanted, Instant now) {
    return besides(state, wanted, now, 0);
  }

  /** The same with the nodes of reservations that allow overlap: they are the second choice. */
  public static ReservedNodes withShared(ClusterState state, Reservation wanted, Instant now) {
    return besides(state, wanted, now, sharingFlags(state.config()));
  }

  /** Whether a reservation with a NodeCnt prefers nodes of low Weight. */
  public static boolean goByWeight(ClusterConfig config, Reservation wanted) {
    return goByTrial(config, wanted) && !SelectPlugin.isLinear(config);
  }

  /** Whether it gets the nodes of a trial job, and not simply the first ({@code TrialNodes}). */
  public static boolean goByTrial(ClusterConfig config, Reservation wanted) {
    Release release = EmulatedRelease.of(config);
    return Behaviour.RESERVATIONS_CHOOSE_AS_JOBS.in(release)
        && !(Reservations.has(wanted, ReservationFlag.IGNORE_JOBS)
            && Behaviour.IGNORE_JOBS_IGNORES_WEIGHTS.in(release));
  }

  /** The flags of reservations whose nodes are that second choice. */
  public static long sharingFlags(ClusterConfig config) {
    Release release = EmulatedRelease.of(config);
    if (Behaviour.COUNTED_NODES_AVOID_MAINTENANCE.in(release)) {
      return ReservationFlag.OVERLAP.bit();
    }
    return Behaviour.COUNTED_NODES_MAY_BE_SHARED.in(release) ? ReservationFlag.OVERLAPPING : 0;
  }

  private static ReservedNodes besides(
      ClusterState state, Reservation wanted, Instant now, long unlessFlags) {
    ReservedNodes left = new ReservedNodes(null, null);
    for (Reservation one : state.reservations().values()) {
      if (one.id() != wanted.id()
          && !Reservations.hasAny(one, unlessFlags)
          && ReservationOverlap.meet(state, one, wanted, now)) {
        left.close(one);
      }
    }
    return left;
  }

  private static boolean takesAll(Reservation one, Partition partition) {
    return Reservations.has(one, ReservationFlag.ALL_NODES)
        || (Reservations.has(one, ReservationFlag.PARTITION_NODES)
            && partition.name().equals(one.partition()))
        || (Reservations.has(one, ReservationFlag.MAINTENANCE)
            && new HashSet<>(one.nodes()).containsAll(partition.members()));
  }

  /** Why the job can have nothing then; null if it can. */
  public JobReason hindrance() {
    return hindrance;
  }

  /** Detail of the hindrance; null for none. */
  public String text() {
    return text;
  }

  /** The nodes of a FLEX reservation: its jobs take others only when these do not do. */
  public Optional<ReservedNodes> firstChoice() {
    return Optional.ofNullable(firstChoice);
  }

  /** True for a node outside the job's FLEX reservation. */
  public boolean isSecondChoice(NodeName node) {
    return firstChoice != null && !firstChoice.isOpen(node);
  }

  /** True if some nodes or cores are not for this job. */
  public boolean keepsSome() {
    return own != null || !closed.isEmpty() || !closedParts.isEmpty();
  }

  /** For a job without a reservation: the nodes that are reserved whole, or also in part. */
  public Set<NodeName> heldByOthers(boolean alsoInPart) {
    Set<NodeName> held = new HashSet<>(closed);
    if (alsoInPart) {
      held.addAll(closedParts.keySet());
    }
    return held;
  }

  /** True if the job may have each of its open nodes whole, and prefers none of them. */
  public boolean leavesEqualWholeNodes() {
    return firstChoice == null && closedParts.isEmpty();
  }

  /** True if the job may have the node, or a part of it. */
  public boolean isOpen(NodeName node) {
    return !closed.contains(node) && (own == null || own.contains(node));
  }

  /** What of an open node is not for this job. */
  public Resources closedPart(NodeName node) {
    return closedParts.getOrDefault(node, Resources.NONE);
  }

  /** The same as if nodes were reserved as a whole or not at all. */
  public ReservedNodes withoutParts() {
    ReservedNodes left = new ReservedNodes(hindrance, text);
    left.own = own;
    left.closed.addAll(closed);
    return left;
  }

  /** The same without the {@link #firstChoice} of a FLEX reservation. */
  public ReservedNodes withoutFirstChoice() {
    ReservedNodes left = withoutParts();
    left.closedParts.putAll(closedParts);
    return left;
  }

  /** The same for who does not mind whose cores there are beside his devices. */
  public ReservedNodes withoutCores() {
    ReservedNodes left = withoutParts();
    closedParts.forEach((node, part) -> left.closedParts.put(node, part.withoutCores()));
    return left;
  }

  /** The same without some more cores of each node. */
  public ReservedNodes alsoWithout(Map<NodeName, BitString> cores) {
    ReservedNodes left = withoutFirstChoice();
    cores.forEach(
        (node, more) -> left.closedParts.merge(node, Resources.ofCores(more), Resources::plus));
    return left;
  }

  private boolean isLeft(NodeName node, Resources wanted) {
    return isOpen(node) && !wanted.overlaps(closedPart(node));
  }

  /** True if all of this is left. */
  public boolean leaves(List<ReservedCores> parts) {
    return parts.stream().allMatch(part -> isLeft(part.node(), NodeResources.heldBy(part)));
  }

  /** True if the job may have all of this. */
  public boolean allows(List<NodeAllocation> shares) {
    if (hindrance != null) {
      return false;
    }
    return shares.stream().allMatch(share -> isLeft(share.node(), NodeResources.heldBy(share)));
  }

  @Override
  public boolean equals(Object other) {
    return other == this || (other instanceof ReservedNodes that && fields().equals(that.fields()));
  }

  @Override
  public int hashCode() {
    if (hash == 0) {
      hash = fields().hashCode();
    }
    return hash;
  }

  private List<Object> fields() {
    return Arrays.asList(hindrance, text, closed, closedParts, own, firstChoice);
  }
}
