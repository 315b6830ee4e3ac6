package baton.controller.scheduler.select;

import baton.controller.command.NodeReplacement;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.Resources;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.preemption.CoreSharing;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.scheduler.profile.AvailabilitySearch;
import baton.controller.scheduler.profile.NodeDemand;
import baton.controller.scheduler.profile.ResourceProfile;
import baton.controller.scheduler.profile.Slots;
import baton.controller.scheduler.profile.TotalDemand;
import baton.controller.scheduler.select.GroupSearches.Scope;
import baton.controller.scheduler.select.Occupation.Kind;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * What is held on each node during a span of time, while one plan is made: what running jobs hold
 * until their time limit, and what the plan has given out or set aside. Lives within one planning;
 * not for sharing between threads.
 */
public final class NodePool {
  private final PlannedNodes nodes;
  private final Instant from;
  private final Instant until;

  /** Who runs at this moment is taken to hold what it holds; at or before {@code from}. */
  private final Instant heldAt;

  /** Nodes that are for others whatever is free there, by their places. */
  private final BitSet closed;

  /** Null if the job may overlap nothing. */
  private final Overlap overlap;

  private final AbsentJobs absent;

  /** The only cores that a job may get, by node; null for any. */
  private final Map<NodeName, BitString> room;

  /** The pool as it is at {@code now}. */
  public NodePool(ClusterState snapshot, Instant now) {
    this(
        new PlannedNodes(snapshot, now, false),
        now,
        Instant.MAX,
        now,
        new BitSet(),
        AbsentJobs.NONE);
  }

  /**
   * The pool of {@code --test-only}, for which select/linear sees all nodes at once, and no node
   * belongs to a user or an MCS label.
   */
  public static NodePool forEstimate(ClusterState snapshot, Instant now) {
    NodePool pool = new NodePool(snapshot, now);
    pool.nodes.linearSets.merge();
    pool.nodes.ignoreOwners();
    return pool.during(now, now);
  }

  /** The pool for a reservation's cores, in which no node belongs to a user or an MCS label. */
  public static NodePool forReservation(ClusterState snapshot, Instant now) {
    NodePool pool = new NodePool(snapshot, now);
    pool.nodes.ignoreOwners();
    return pool;
  }

  /** A pool in which down and drained nodes count too. No job may start by it. */
  public static NodePool allInService(ClusterState snapshot, Instant now) {
    NodePool pool = new NodePool(snapshot, now);
    pool.nodes.ignoreStates();
    return pool;
  }

  /** A pool that examines every node at every time. Tests hold the shortcuts against it. */
  public static NodePool exhaustive(ClusterState snapshot, Instant now) {
    return new NodePool(
        new PlannedNodes(snapshot, now, true),
        now,
        Instant.MAX,
        now,
        new BitSet(),
        AbsentJobs.NONE);
  }

  public boolean isExhaustive() {
    return nodes.exhaustive;
  }

  private NodePool(
      PlannedNodes nodes,
      Instant from,
      Instant until,
      Instant heldAt,
      BitSet closed,
      AbsentJobs absent) {
    this.absent = absent;
    this.nodes = nodes;
    this.from = from;
    this.until = until;
    this.heldAt = heldAt;
    this.closed = closed;
    this.overlap = null;
    this.room = null;
  }

  private NodePool(NodePool pool, Overlap overlap, Map<NodeName, BitString> room) {
    this.nodes = pool.nodes;
    this.from = pool.from;
    this.until = pool.until;
    this.heldAt = pool.heldAt;
    this.closed = pool.closed;
    this.absent = pool.absent;
    this.overlap = overlap;
    this.room = room;
  }

  /** The same pool for one job that may get allocated cores. */
  NodePool overlapping(Overlap allowed) {
    return new NodePool(this, allowed, room);
  }

  /** Null if the job may overlap nothing. */
  Overlap.Key overlapKey() {
    return overlap == null ? null : overlap.key();
  }

  /** The same pool without the places that begin later. */
  NodePool atThisMoment() {
    return during(from, from).overlapping(overlap);
  }

  /** The same with the cores that a job can get by suspending others; empty without GANG. */
  public Optional<NodePool> withSuspension(Job job, Partition partition) {
    return OverlapSearch.upToOwnTier(this, job, partition);
  }

  /** The same with only the nodes and cores of an allocation. */
  public NodePool within(Allocation allocation) {
    BitSet others = nodes.placesOf(allocation);
    others.flip(0, nodes.count());
    others.or(closed);
    Map<NodeName, BitString> cores = new HashMap<>();
    allocation
        .nodes()
        .forEach(share -> cores.put(share.node(), NodeResources.heldBy(share).cores()));
    return new NodePool(without(others), overlap, cores);
  }

  boolean isConfined() {
    return room != null;
  }

  /** The cores of a node that {@link #within} has closed. */
  Resources outsideRoom(int place) {
    BitString cores = nodes.offeredBy(place).cores().andNot(room.get(nodes.at(place).name()));
    int cpus = cores.cardinality() * NodeCapacity.cpusOfCore(nodes.at(place).definition());
    return new Resources(cores, cpus, 0, Gres.NONE);
  }

  /** What may keep a job from a node's resources. */
  List<Occupation> obstaclesOn(int place) {
    List<Occupation> all = nodes.occupationsOf(place);
    return overlap == null ? all : overlap.obstacles(all.stream().filter(this::concerns).toList());
  }

  /** The same pool, for a job that runs from {@code start} until {@code end}. */
  public NodePool during(Instant start, Instant end) {
    return new NodePool(nodes, start, end, start, closed, absent);
  }

  /** The same, but what runs now is taken to hold its cores and memory until then. */
  public NodePool besidesWhatRuns(Instant start, Instant end) {
    return new NodePool(nodes, start, end, nodes.now(), closed, absent);
  }

  /** The same without some nodes, by their places. */
  public NodePool without(BitSet places) {
    return new NodePool(new NodePool(nodes, from, until, heldAt, places, absent), overlap, room);
  }

  /** The same with a later end. */
  NodePool longerBy(Duration time) {
    return until.equals(Instant.MAX)
        ? this
        : new NodePool(nodes, from, until.plus(time), heldAt, closed, absent);
  }

  /** True for a slot. An idle pool stands for a start instead. */
  boolean beginsLater() {
    return from.isAfter(nodes.now()) && !isIdle();
  }

  boolean beginsBefore(Instant moment) {
    return from.isBefore(moment);
  }

  /** The same as if some running jobs had ended. */
  public NodePool withoutJobs(Predicate<JobId> jobs) {
    return new NodePool(
        new NodePool(nodes, from, until, heldAt, closed, new AbsentJobs(jobs)), overlap, room);
  }

  /** The same without the nodes on which a job would take the rooms of these preemptors. */
  public NodePool withoutClearedRooms(Job job, Partition partition, List<Job> preemptors) {
    return alsoWithout(nodes.clearedRooms.closedTo(job, partition, preemptors));
  }

  /** As {@link #without}, but the nodes that are closed already stay so. */
  public NodePool alsoWithout(BitSet places) {
    BitSet all = (BitSet) places.clone();
    all.or(closed);
    return without(all);
  }

  /** The same without the jobs that preemptors wait for. */
  NodePool withoutLeavingJobs() {
    ClusterState state = nodes.snapshot();
    Instant now = nodes.now();
    PreemptionPolicy policy = PreemptionPolicy.of(state);
    return withoutJobs(id ->
        state
            .jobs()
            .get(id)
            .filter(job -> policy.isLeaving(job, now))
            .filter(job -> PreemptionPolicy.awaitedUntil(job, now).isAfter(now))
            .isPresent());
  }

  private PlannedNodes.Outlook outlook(JobRequest request, Partition partition, NodeDemand need) {
    boolean shares =
        nodes.rules.wholeNodes()
            ? LinearFit.jobsPerNode(request, partition) > 1
            : NodeOffers.sharesCores(this, request, partition);
    boolean borrows = CoreSharing.crossesPartitions(nodes.snapshot(), request, partition);
    int rows = borrows ? CoreSharing.rows(nodes.snapshot(), partition) : Gang.rows(partition);
    return new PlannedNodes.Outlook(
        entersReservations(request),
        absent,
        shares ? rows : 1,
        need.kind(),
        borrows ? partition.name() : null);
  }

  private static boolean entersReservations(JobRequest request) {
    return request.reservation() != null || KillFlag.RESERVATION.isIn(request.warnFlags());
  }

  /** A pool of the same nodes that nobody uses. */
  public NodePool idle() {
    return new NodePool(
        nodes, Instant.MAX, Instant.MAX, Instant.MAX, new BitSet(), AbsentJobs.NONE);
  }

  /** True for a start after running jobs have ended. */
  boolean isLater() {
    return heldAt.isAfter(nodes.now()) && !isIdle();
  }

  boolean isIdle() {
    return from.equals(Instant.MAX);
  }

  /** What reservations leave to a job in this span of time; nothing is reserved in an idle pool. */
  public ReservedNodes reserved(Job job, Partition partition) {
    return isIdle() ? ReservedNodes.NONE : nodes.reserved().of(job, partition, from, until);
  }

  /** What reservations leave to a job of this length however long it waits. */
  public ReservedNodes reservedForGood(Job job, Partition partition, Duration time) {
    return nodes.reserved().forGood(job, partition, time);
  }

  /** The same, also without the reservations that repeat too often for it. */
  public ReservedNodes reservedInAnyGap(Job job, Partition partition, Duration time) {
    return nodes.reserved().inAnyGap(job, partition, time);
  }

  Instant until() {
    return until;
  }

  PlannedNodes nodes() {
    return nodes;
  }

  int selectParameters(Partition partition) {
    return SelectPlugin.parameters(nodes.snapshot().config(), partition);
  }

  /**
   * True if a node may still run what it was given up with. It is asked to end that, so this is
   * about the present alone.
   */
  boolean isFenced(int place) {
    return nodes.isFenced(place) && !heldAt.isAfter(nodes.now());
  }

  /** An Epilog may kill stray processes or drain its node, so no job starts there until it ends. */
  boolean runsEpilog(int place) {
    if (!nodes.hasEpilogs() || !beginsNow()) {
      return false;
    }
    return nodes.occupationsOf(place).stream()
        .anyMatch(one -> nodes.awaitsEpilog(one) && concerns(one));
  }

  /** True if what somebody has of a node is not free here. */
  boolean concerns(Occupation occupation) {
    return occupation.concerns(heldAt, from, until) && !absent.has(occupation);
  }

  /** Places of the nodes that a job may have, but for those that are certainly too full. */
  BitSet open(JobRequest request, Partition partition, NodeDemand need) {
    ResourceProfile.Region region = nodes.region(request, partition);
    boolean ignoresProfile = nodes.exhaustive || overlap != null;
    ResourceProfile ahead =
        isIdle() || ignoresProfile ? null : nodes.knownProfile(outlook(request, partition, need));
    BitSet open = region.nodes();
    if (ahead != null && ahead.slots().reach(from)) {
      Slots slots = ahead.slots();
      AvailabilitySearch search = ahead.outlook(region, need);
      BitSet blocks = GroupSearches.blocksWithRoom(nodes, ahead, request, partition, from, until);
      open =
          blocks == null
              ? search.free(slots.at(from), slots.from(until))
              : search.freeAmong(blocks, slots.at(from), slots.from(until));
    }
    BitSet rest = (BitSet) open.clone();
    rest.andNot(closed);
    if (heldAt.equals(nodes.now()) && !ignoresProfile && absent.isNone()) {
      rest.andNot(nodes.full());
    }
    if (!nodes.exhaustive && isNow() && followsGang()) {
      nodes.gangRoom.removeFull(rest, this, need);
    }
    nodes.examined += rest.cardinality();
    return rest;
  }

  /** How many nodes the selections of this planning have examined, repeats included. */
  public long examined() {
    return nodes.examined;
  }

  /** True if nobody has any part of a node in this span of time. */
  boolean isVacant(int place) {
    for (Occupation occupation : nodes.occupationsOf(place)) {
      if (concerns(occupation)) {
        return false;
      }
    }
    return !isFenced(place);
  }

  /**
   * True if a job has a whole node now, or any part of it if {@code anyPart}, or if a user's or an
   * MCS label's claim keeps the request off the node. Where preemption is enabled, slurmctld counts
   * no node as taken, even if its jobs cannot be preempted.
   */
  boolean isTakenNow(int place, boolean anyPart, JobRequest request, Partition partition) {
    if (PreemptionPolicy.of(nodes.snapshot()).isEnabled()) {
      return false;
    }
    Instant now = nodes.now();
    for (Occupation occupation : nodes.occupationsOf(place)) {
      if (occupation.concerns(now, now, now)
          && (anyPart
              || (occupation.holding().wholeNode() == 1 && !occupation.shares())
              || nodes.separates(occupation.holding(), request, partition))) {
        return true;
      }
    }
    return false;
  }

  /** Nodes that are first for others, by their places. */
  BitSet closed() {
    return closed;
  }

  boolean beginsNow() {
    return from.equals(nodes.now()) && heldAt.equals(from);
  }

  /** True for a job that would begin at this moment, beside all that run. */
  boolean isNow() {
    return beginsNow() && absent.isNone();
  }

  /** True if gang scheduling decides which cores a job may share, also once victims have gone. */
  boolean followsGang() {
    return beginsNow() && Gang.isOn(nodes.snapshot());
  }

  /** True if a node can be had at all: it is in order, and not for others. */
  boolean isOpen(int place) {
    return nodes.isAvailable(place) && !closed.get(place);
  }

  /** The places among these that are not {@linkplain #isOpen open}. */
  BitSet notOpen(BitSet places) {
    BitSet found = nodes.unavailable(places);
    found.or(closed);
    found.and(places);
    return found;
  }

  /**
   * The first moment, this or one of the changes after it, at which the job may find what it needs
   * for so long; null if there is none until the last one.
   */
  public Instant next(
      Job job,
      Partition partition,
      Instant first,
      Instant last,
      Duration time,
      NavigableSet<Instant> changes) {
    return search(job, partition, first, last, time, changes, Scope.LOCATIONS);
  }

  /** The same, if the job's features must have enough nodes too. It may cost a pass over them. */
  public Instant nextWithFeatures(
      Job job,
      Partition partition,
      Instant first,
      Instant last,
      Duration time,
      NavigableSet<Instant> changes) {
    return search(job, partition, first, last, time, changes, Scope.LOCATIONS_AND_FEATURES);
  }

  /** The same by amounts alone, for a job that stands for several which may lie apart. */
  public Instant nextAnywhere(
      Job job,
      Partition partition,
      Instant first,
      Instant last,
      Duration time,
      NavigableSet<Instant> changes) {
    return search(job, partition, first, last, time, changes, Scope.NONE);
  }

  /** A job's request with a partition's defaults, and its generic resources, read once. */
  private record Wanted(JobRequest request, GresRequest gres, Partition allowed) {}

  private Wanted wanted(Job job, Partition partition) {
    NodeSelector.Asked asked = NodeSelector.asked(this, job, partition);
    // the defaults add CPUs and memory, but change no count of devices
    GresRequest gres = GresRequest.of(asked.request());
    JobRequest request =
        GpuDefaults.in(nodes.snapshot().config(), partition, asked.request(), gres);
    return new Wanted(request, gres, asked.partition());
  }

  private Instant search(
      Job job,
      Partition partition,
      Instant first,
      Instant last,
      Duration time,
      NavigableSet<Instant> changes,
      Scope scope) {
    // the profile does not know which cores gang scheduling lets a job overlap now
    if (nodes.exhaustive || (first.equals(nodes.now()) && Gang.isOn(nodes.snapshot()))) {
      return first.isAfter(last) ? null : first;
    }
    Wanted wanted = wanted(job, partition);
    JobRequest request = wanted.request();
    GresRequest gres = wanted.gres();
    NodeDemand need = NodeDemands.forStart(nodes, request, gres, wanted.allowed());
    ResourceProfile ahead = nodes.profile(outlook(request, partition, need));
    ReservationBounds.Bounds bounds = nodes.bounds(request, partition);
    StartSearch.Demand demand =
        new StartSearch.Demand(
            need,
            NodeDemands.forTotal(nodes, request, gres, wanted.allowed(), need),
            () -> GroupSearches.of(nodes, ahead, request, partition, need, scope),
            time);
    Instant latest = last.isAfter(bounds.lastStart()) ? bounds.lastStart() : last;
    return new StartSearch(nodes, absent, ahead, bounds.region(), demand)
        .between(first, latest, changes);
  }

  /**
   * Maps each moment, in ascending order, to the first from it at which the nodes together may have
   * what the job needs. It costs a pass over the nodes, and holds only until the pool changes.
   */
  public UnaryOperator<Instant> whenTotalsFit(
      Job job, Partition partition, Instant first, Duration time) {
    if (nodes.exhaustive) {
      return UnaryOperator.identity();
    }
    Wanted wanted = wanted(job, partition);
    JobRequest request = wanted.request();
    TotalDemand demand = NodeDemands.together(nodes, request, wanted.gres(), wanted.allowed());
    ResourceProfile ahead = nodes.profile(outlook(request, partition, demand.each()));
    ResourceProfile.Region region = nodes.bounds(request, partition).region();
    NodePool then = during(first, first);
    return ahead.totals(region, demand, place -> then.openFrom(place, request, partition), time)
        ::next;
  }

  /** When the jobs have left that keep this one off a node for its user or its MCS label. */
  private Instant openFrom(int place, JobRequest request, Partition partition) {
    Instant open = from;
    for (Occupation other : nodes.occupationsOf(place)) {
      if (other.until().isAfter(open)
          && concerns(other)
          && nodes.separates(other.holding(), request, partition)) {
        open = other.until();
      }
    }
    return open;
  }

  /** When somebody who runs now is expected to have left. */
  public NavigableSet<Instant> ends() {
    NavigableSet<Instant> ends = new TreeSet<>();
    for (int place = 0; place < nodes.count(); place++) {
      for (Occupation occupation : nodes.occupationsOf(place)) {
        ends.add(occupation.until());
      }
    }
    return ends;
  }

  /**
   * Finds other nodes for all reservations that have some which they cannot offer.
   *
   * @param coreSearch selects other cores for a reservation that has only part of its node
   */
  public List<NodeReplacement> replaceNodes(
      BiFunction<ClusterState, Reservation, List<ReservedCores>> coreSearch) {
    List<NodeReplacement> found = new ArrayList<>();
    FreshNodes fresh = new FreshNodes(nodes);
    for (Reservation one : nodes.snapshot().reservations().values()) {
      Optional.ofNullable(fresh.replace(one, coreSearch)).ifPresent(found::add);
    }
    return found;
  }

  /** The same for the reservation of a job that was just given its place. That moves no cores. */
  public List<NodeReplacement> replaceNodes(JobRequest request) {
    List<NodeReplacement> found = new ArrayList<>();
    for (String name : Reservations.namesOf(request)) {
      Reservations.find(nodes.snapshot().reservations(), name)
          .filter(one -> Reservations.has(one, ReservationFlag.REPLACE))
          .map(one -> new FreshNodes(nodes).replace(one, null))
          .ifPresent(found::add);
    }
    return found;
  }

  /** Sets an allocation of this plan aside. */
  public void promise(
      Job job, Partition partition, Allocation allocation, Instant start, Instant end) {
    setAside(job, partition, allocation, start, end, Kind.RUN);
  }

  /** The same for a preemptor, which starts only when its victims have gone. */
  public void claim(Job job, Partition partition, Allocation allocation, Instant end) {
    setAside(job, partition, allocation, nodes.now(), end, Kind.CLAIM);
  }

  private void setAside(
      Job job, Partition partition, Allocation allocation, Instant start, Instant end, Kind kind) {
    Predicate<NodeName> reboots = RebootChoice.rebootedFor(nodes.snapshot(), job.request());
    for (NodeAllocation share : allocation.nodes()) {
      // Any other job on the node would put off the reboot, and a stream of them would for ever.
      boolean alone = reboots.test(share.node());
      Holding holding = holding(job, partition, share, alone ? 1 : allocation.wholeNode());
      boolean shares = !alone && allocation.oversubscribed();
      occupy(job, partition, new Occupation(holding, holding.taken(), shares, start, end, kind));
    }
  }

  /** Closes the nodes of a backfill slot to all other jobs, whatever part it needs (ADR 0069). */
  public void reserveNodes(
      Job job, Partition partition, Allocation allocation, Instant start, Instant end) {
    for (NodeAllocation share : allocation.nodes()) {
      Resources all = Resources.ofCores(nodes.offeredBy(nodes.placeOf(share.node())).cores());
      Holding holding = holding(job, partition, share, 1);
      occupy(job, partition, new Occupation(holding, all, false, start, end, Kind.SLOT));
    }
  }

  private static Holding holding(
      Job job, Partition partition, NodeAllocation share, int wholeNode) {
    return new Holding(
        job.id(),
        share.node(),
        partition.name(),
        job.request().userId(),
        job.request().mcsLabel(),
        NodeResources.heldBy(share),
        wholeNode,
        ShareMode.tenancy(job.request().shareMode()),
        false);
  }

  private void occupy(Job job, Partition partition, Occupation occupation) {
    nodes.occupy(occupation);
    nodes.claims.add(ExclusiveBlocks.of(nodes.snapshot(), job.request(), partition), occupation);
  }
}
