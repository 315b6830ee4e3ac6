package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresKind;
import baton.controller.model.resource.Resources;
import baton.controller.rules.LruCache;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.CpuFit;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.placement.PlacementPolicy;
import baton.controller.rules.preemption.CoreSharing;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodesCache;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.profile.NodeDemand;
import baton.controller.scheduler.profile.ResourceProfile;
import baton.controller.scheduler.profile.ResourceProfile.Region;
import baton.controller.scheduler.profile.Slots;
import baton.controller.scheduler.select.strategy.WeighedNodes;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The nodes while one plan is made, by their places in the cluster: who has what of them now and
 * later, which of them a job may have at all, and what is left over time. Lives within one
 * planning; not for sharing between threads.
 */
final class PlannedNodes {

  private static final int MAX_REGIONS = 4096;
  private static final String UNKNOWN_TYPE = "";
  private static final Comparator<Occupation> LONGEST_FIRST =
      Comparator.comparing(Occupation::until).reversed();

  private ClusterState snapshot;
  private ReservedNodesCache reserved;
  private ReservationBounds bounds;
  private final Instant now;
  private final NodeOrder order;
  private final Node[] nodes;
  private final Resources[] offered;
  private final List<List<Occupation>> occupations;
  private final BitSet available = new BitSet();
  private final BitSet fenced = new BitSet();
  private final Set<JobId> inEpilog = new HashSet<>();
  private final Set<PartitionName> withSharingJobs = new HashSet<>();
  private final BitSet withResumedJobs = new BitSet();
  private final BitSet full = new BitSet();
  private final int[] kinds;
  private int cpusOfCore = 1;
  private int mostCpus;
  private final Map<PartitionName, BitSet> members = new HashMap<>();
  private final LruCache<Texts, Region> regions = new LruCache<>(MAX_REGIONS);
  private final Map<NodeName, Set<String>> features = new HashMap<>();
  private final Set<GresKind> gresKinds = new HashSet<>();
  private final Map<GresKind, Long> largest = new HashMap<>();

  private final Map<Outlook, ResourceProfile> profiles = new LinkedHashMap<>();

  /**
   * Whom a profile serves: jobs that may use reserved nodes or not, and whom they may preempt.
   *
   * @param rows how many jobs may hold a core; the profile counts each core so many times
   * @param kind the generic resource that the profile counts; null for none
   * @param borrower the jobs' partition if they may get the cores of others; otherwise null
   */
  record Outlook(
      boolean reserved, AbsentJobs absent, int rows, GresKind kind, PartitionName borrower) {}

  final OfferCache offers;

  /** The same on an idle cluster, where no start changes them. */
  final OfferCache idleOffers;

  final GangRoom gangRoom = new GangRoom();
  private final NodeExclusivity exclusivity;
  private boolean ignoresOwners;
  final ClearedRooms clearedRooms = new ClearedRooms(this);
  final WeighedNodes weighed;
  final LinearNodeSets linearSets = new LinearNodeSets(this);

  /** Whether every node is examined for every job, without caches and the profile. */
  final boolean exhaustive;

  /** See {@link NodePool#examined}. */
  long examined;

  final Rules rules;
  final PlacementPolicy placement;
  final BlockClaims claims;
  final SharingSeparation separation;

  /**
   * What a request says of nodes by name or feature.
   *
   * @param choice the --nodelist, if the job may have no other nodes; otherwise null
   */
  private record Texts(
      PartitionName partition,
      String features,
      boolean mayReboot,
      String choice,
      String excluded) {}

  /** What nodes have in common that offer the same to everybody while nobody uses them. */
  private record Kind(
      int cpus,
      int sockets,
      int coresPerSocket,
      int threadsPerCore,
      long memoryMiB,
      long specMiB,
      long diskMiB,
      int restrictedCoresPerGpu,
      int coreSpecCount,
      String cpuSpecList,
      List<NodeGres> gres,
      boolean gresIsTold) {
    static Kind of(Node node) {
      NodeDefinition defined = node.definition();
      return new Kind(
          defined.cpus(),
          defined.sockets(),
          defined.coresPerSocket(),
          defined.threadsPerCore(),
          defined.realMemoryMiB(),
          defined.memorySpecLimitMiB(),
          defined.tmpDiskMiB(),
          defined.restrictedCoresPerGpu(),
          defined.coreSpecCount(),
          defined.cpuSpecList(),
          node.gres(),
          GresInventory.isTold(node));
    }
  }

  /**
   * How the cluster's configuration, and the release that Baton stands in for, have nodes given.
   *
   * @param wholeNodes whether all jobs get whole nodes
   */
  record Rules(boolean wholeNodes, CpuFit cpus) {}

  PlannedNodes(ClusterState snapshot, Instant now, boolean exhaustive) {
    this.exhaustive = exhaustive;
    this.snapshot = snapshot;
    this.reserved = new ReservedNodesCache(snapshot, now);
    this.bounds = new ReservationBounds(snapshot);
    this.now = now;
    this.order = snapshot.order();
    this.nodes = new Node[order.size()];
    this.weighed = new WeighedNodes(snapshot.config(), nodes);
    this.offered = new Resources[nodes.length];
    this.occupations = new ArrayList<>(nodes.length);
    this.exclusivity = new NodeExclusivity(snapshot);
    this.offers = new OfferCache(nodes.length, exclusivity);
    this.idleOffers = new OfferCache(nodes.length, exclusivity);
    this.rules = new Rules(SelectPlugin.isLinear(snapshot.config()), CpuFit.of(snapshot.config()));
    this.separation = new SharingSeparation(snapshot);
    this.kinds = new int[nodes.length];
    Map<Kind, Integer> known = new HashMap<>();
    for (int i = 0; i < nodes.length; i++) {
      occupations.add(List.of());
    }
    for (Node node : snapshot.nodes().values()) {
      int place = order.indexOf(node.name());
      if (place >= 0) {
        nodes[place] = node;
        offered[place] = NodeResources.offeredBy(node);
        gresKinds.addAll(offered[place].gres().amounts().keySet());
        available.set(place, NodeLifecycle.isAvailable(snapshot, node));
        fenced.set(place, NodeLifecycle.isBarredByFence(snapshot, node));
        kinds[place] = known.computeIfAbsent(Kind.of(node), kind -> known.size());
        cpusOfCore = Math.max(cpusOfCore, NodeCapacity.cpusOfCore(node.definition()));
        mostCpus = Math.max(mostCpus, node.definition().cpus());
        occupations.set(place, occupations(node, offered[place]));
        occupations.get(place).forEach(one -> offers.taken(place, one, false));
        full.set(place, hasNoFreeCore(place));
      }
    }
    this.placement = new PlacementPolicy(snapshot);
    this.claims = new BlockClaims(this);
  }

  private boolean hasNoFreeCore(int place) {
    BitString free = offered[place].cores();
    for (Occupation occupation : occupations.get(place)) {
      free = occupation.shares() ? free : free.andNot(occupation.taken().cores());
    }
    return free.cardinality() == 0;
  }

  /** The nodes on which running jobs leave no core, by their places. Callers must not change it. */
  BitSet full() {
    return full;
  }

  /** The partitions in which an oversubscribing job has a place. Callers must not change it. */
  Set<PartitionName> withSharingJobs() {
    return withSharingJobs;
  }

  private List<Occupation> occupations(Node node, Resources all) {
    List<Holding> holdings = snapshot.holdingsOn(node.name());
    if (holdings.isEmpty()) {
      return List.of();
    }
    List<Occupation> found = new ArrayList<>(holdings.size());
    for (Holding holding : holdings) {
      Job job = snapshot.jobs().get(holding.jobId()).orElse(null);
      boolean shares =
          job != null && !job.allocation().isEmpty() && job.allocation().get(0).oversubscribed();
      Resources taken = taken(holding, job, node.definition());
      Gres devices = taken.gres().competingWith(Gres.NONE, all.gres());
      if (!devices.isNone() && !devices.fitsIn(all.gres())) {
        // OversubscriptionGuard drops every start on a node that lacks this job's devices
        taken = taken.withCores(all.cores());
        shares = false;
      }
      found.add(new Occupation(holding, taken, shares, Instant.MIN, endOf(job)));
      if (shares) {
        withSharingJobs.add(holding.partition());
      }
      if (job != null && job.suspendTime() != null && !holding.suspended()) {
        withResumedJobs.set(placeOf(node.name()));
      }
      if (job != null && snapshot.config().hasEpilog() && JobLifecycle.isCompleting(job)) {
        inEpilog.add(job.id());
      }
    }
    if (found.size() > 1 && !Gang.isOn(snapshot)) {
      // A profile counts a shared core for its first holders, so those must stay longest.
      found.sort(LONGEST_FIRST);
    }
    return Collections.unmodifiableList(found);
  }

  /**
   * What others cannot have. A job that began while memory was not given out holds none, but uses
   * what it asked for all the same.
   */
  private Resources taken(Holding holding, Job job, NodeDefinition defined) {
    Resources taken = holding.taken();
    if (!allocatesMemory(
        snapshot.partitions().get(holding.partition()).orElse(Partition.DEFAULT))) {
      return taken.withMemory(0);
    }
    return taken.memoryMiB() > 0 || job == null || job.request().memoryMiB() == 0
        ? taken
        : taken.withMemory(
            NodeCapacity.memoryFor(
                job.request(), defined, holding.held().cpus(), holding.held().cores()));
  }

  /** When a running job is expected to have left its nodes; never before a moment from now. */
  private Instant endOf(Job job) {
    return ExpectedTimes.end(snapshot.config(), job, now);
  }

  boolean allocatesMemory(Partition partition) {
    return SelectPlugin.allocatesMemory(snapshot.config(), partition);
  }

  ClusterState snapshot() {
    return snapshot;
  }

  ReservedNodesCache reserved() {
    return reserved;
  }

  /** A reservation has other nodes from here on. */
  void replace(Reservation next) {
    snapshot = snapshot.with(next);
    reserved = new ReservedNodesCache(snapshot, now);
    bounds = new ReservationBounds(snapshot);
    profiles.keySet().removeIf(outlook -> !outlook.reserved());
  }

  Instant now() {
    return now;
  }

  /** The node at a place. */
  Node at(int place) {
    return nodes[place];
  }

  /** What jobs may have of a node while nobody uses it. */
  Resources offeredBy(int place) {
    return offered[place];
  }

  int placeOf(NodeName name) {
    return order.indexOf(name);
  }

  /** The places of an allocation's nodes that still exist. */
  BitSet placesOf(Allocation allocation) {
    BitSet places = new BitSet();
    allocation.nodes().stream()
        .mapToInt(share -> placeOf(share.node()))
        .filter(place -> place >= 0)
        .forEach(places::set);
    return places;
  }

  /** The same for a host list. */
  BitSet placesOf(HostList hosts) {
    BitSet places = new BitSet();
    hosts.hosts().stream()
        .mapToInt(host -> placeOf(NodeName.of(host)))
        .filter(place -> place >= 0)
        .forEach(places::set);
    return places;
  }

  List<Occupation> occupationsOf(int place) {
    return occupations.get(place);
  }

  Set<String> featuresOf(Node node) {
    return features.computeIfAbsent(node.name(), name -> NodeLifecycle.activeFeatures(node));
  }

  /** The partition's nodes that are there, by their places. */
  BitSet members(Partition partition) {
    return members.computeIfAbsent(
        partition.name(),
        name -> {
          BitSet found = new BitSet();
          for (NodeName member : partition.members()) {
            int place = order.indexOf(member);
            if (place >= 0 && nodes[place] != null) {
              found.set(place);
            }
          }
          return found;
        });
  }

  /** Takes all nodes for available. It must precede any selection. */
  void ignoreStates() {
    for (int place = 0; place < nodes.length; place++) {
      available.set(place, nodes[place] != null);
    }
  }

  boolean isAvailable(int place) {
    return available.get(place);
  }

  boolean areAvailable(BitSet places) {
    return unavailable(places).isEmpty();
  }

  BitSet unavailable(BitSet places) {
    BitSet missing = (BitSet) places.clone();
    missing.andNot(available);
    return missing;
  }

  /** True if a node may still run what it was given up with. */
  boolean isFenced(int place) {
    return fenced.get(place);
  }

  boolean hasEpilogs() {
    return !inEpilog.isEmpty();
  }

  /** True if the job has ended, and the node has yet to finish its Epilog. */
  boolean awaitsEpilog(Occupation occupation) {
    return inEpilog.contains(occupation.holding().jobId());
  }

  /** A number for nodes that are built alike. */
  int kindOf(int place) {
    return kinds[place];
  }

  /** The nodes that a job may have of a partition by what it says of them, whoever uses them. */
  Region region(JobRequest request, Partition partition) {
    boolean isChoice =
        request.requiredNodes() != null && !RequiredNodes.of(request).any().isEmpty();
    Texts texts =
        new Texts(
            partition.name(),
            request.features(),
            ChangeableFeatures.mayChange(snapshot.config(), request.userId()),
            isChoice ? request.requiredNodes() : null,
            request.excludedNodes());
    return regions.get(texts, () -> new Region(meant(request, partition)));
  }

  /** The same within the reservations that the job names. */
  ReservationBounds.Bounds bounds(JobRequest request, Partition partition) {
    return bounds.of(request, region(request, partition));
  }

  private BitSet meant(JobRequest request, Partition partition) {
    BitSet found = (BitSet) members(partition).clone();
    found.and(available);
    found.andNot(placesOf(NodeSelector.hosts(request.excludedNodes())));
    HostList choice = RequiredNodes.of(request).any();
    if (!choice.isEmpty()) {
      found.and(placesOf(choice));
    }
    Constraints wanted = Constraints.of(request.features());
    FeatureRequest changed = FeatureRequest.of(snapshot.config(), request);
    if (wanted.isNone()) {
      return found;
    }
    for (int place = found.nextSetBit(0); place >= 0; place = found.nextSetBit(place + 1)) {
      found.set(
          place,
          wanted.accepts(featuresOf(nodes[place]))
              || (changed.mayReboot() && changed.accepts(nodes[place])));
    }
    return found;
  }

  /** The most CPUs that a core has anywhere. */
  int cpusOfCore() {
    return cpusOfCore;
  }

  /** The most CPUs that any node has. */
  int mostCpus() {
    return mostCpus;
  }

  /** Each counted kind costs a profile, and users can invent types, so those share one. */
  GresKind countedAs(GresKind asked) {
    return asked.type() == null || gresKinds.contains(asked)
        ? asked
        : new GresKind(asked.name(), UNKNOWN_TYPE);
  }

  /** The most that any node has of a generic resource. */
  long mostOf(GresKind kind) {
    return largest.computeIfAbsent(
        kind,
        any ->
            Arrays.stream(offered)
                .filter(Objects::nonNull)
                .mapToLong(all -> gresIn(all, kind))
                .max()
                .orElse(0));
  }

  /** An upper bound: devices without a type in slurm.conf may have any in gres.conf. */
  private static long gresIn(Resources some, GresKind kind) {
    return kind == null ? 0 : some.gres().count(held -> kind.includes(held) || held.includes(kind));
  }

  int count() {
    return nodes.length;
  }

  /** The same as {@link #profile}, but null if nobody has looked ahead yet. */
  ResourceProfile knownProfile(Outlook outlook) {
    return profiles.get(outlook);
  }

  /** What is left over time, to those who have a reservation or to those who have none. */
  ResourceProfile profile(Outlook outlook) {
    return profiles.computeIfAbsent(outlook, this::newProfile);
  }

  private ResourceProfile newProfile(Outlook outlook) {
    ResourceProfile profile = profileOfJobs(outlook);
    if (!outlook.reserved()) {
      for (Reservation reservation : snapshot.reservations().values()) {
        if (Reservations.hasWholeNodes(reservation)) {
          Reservations.Span span = Reservations.span(reservation, now);
          reservation.nodes().forEach(name -> close(profile, outlook.rows(), name, span));
        }
      }
    }
    return profile;
  }

  private void close(ResourceProfile profile, int rows, NodeName name, Reservations.Span span) {
    int place = order.indexOf(name);
    if (place >= 0 && nodes[place] != null) {
      Resources all = offered[place];
      profile.take(place, span.start(), span.end(), rows * all.cores().size(), all.memoryMiB(), 0);
    }
  }

  private ResourceProfile profileOfJobs(Outlook outlook) {
    Duration window = SchedulerParameters.BF_WINDOW.in(snapshot.config());
    ResourceProfile profile = new ResourceProfile(Slots.of(now, window), nodes.length);
    for (int place = 0; place < nodes.length; place++) {
      if (nodes[place] != null) {
        Resources whole = offered[place];
        profile.add(
            place,
            outlook.rows() * whole.cores().size(),
            whole.memoryMiB(),
            gresIn(whole, outlook.kind()));
        List<Occupation> all = occupations.get(place);
        for (int index = 0; index < all.size(); index++) {
          if (!outlook.absent().has(all.get(index))) {
            take(profile, outlook, place, index);
          }
        }
      }
    }
    return profile;
  }

  /** Enters a node's occupation in a profile. No core may count more often than it has rows. */
  private void take(ResourceProfile profile, Outlook outlook, int place, int index) {
    Occupation by = occupations.get(place).get(index);
    List<Occupation> earlier = occupations.get(place).subList(0, index);
    int cores = coresTaken(outlook, place, by, earlier);
    profile.take(
        place,
        by.from(),
        by.until(),
        cores,
        by.taken().memoryMiB(),
        gresTaken(place, index, outlook.kind()));
    // Its victims' cores count only once, but must not look free when the victims have ended.
    Occupation rest = by.isClaim() ? by.after(earlier) : null;
    int more = rest == null ? 0 : coresTaken(outlook, place, rest, earlier) - cores;
    if (more > 0) {
      profile.take(place, rest.from(), rest.until(), more, 0, 0);
    }
  }

  private int coresTaken(Outlook outlook, int place, Occupation by, List<Occupation> earlier) {
    int rows = outlook.rows();
    if (Gang.isOn(snapshot)) {
      return by.coresWithFreeRow(earlier, rows).cardinality();
    }
    Partition taker =
        outlook.borrower() == null
            ? null
            : snapshot.partitions().get(outlook.borrower()).orElse(null);
    boolean hasResumedJob = withResumedJobs.get(place);
    if (taker == null) {
      return by.rowsAddedTo(earlier, rows, hasResumedJob);
    }
    Predicate<Occupation> isLent =
        one -> one.shares() && CoreSharing.lends(snapshot, one.holding().partition(), taker);
    if (isLent.test(by)) {
      return 0;
    }
    List<Occupation> obstacles = earlier.stream().filter(isLent.negate()).toList();
    return by.shares()
        ? by.rowsTakenFrom(taker.name(), obstacles, rows)
        : by.rowsAddedTo(obstacles, rows, hasResumedJob);
  }

  /** No device may count twice, so an occupation that meets another on one counts nothing. */
  private long gresTaken(int place, int index, GresKind kind) {
    Occupation by = occupations.get(place).get(index);
    Gres held = by.taken().gres();
    if (kind == null || held.isNone()) {
      return 0;
    }
    for (Occupation other : occupations.get(place).subList(0, index)) {
      if (other.concerns(by.from(), by.from(), by.until()) && other.taken().gres().overlaps(held)) {
        return 0;
      }
    }
    return gresIn(offered[place], kind) - gresIn(offered[place].minus(by.taken()), kind);
  }

  /**
   * When a node may have what is needed, at this moment or later: who is there in this span of time
   * is in the way of all that begins before he leaves.
   */
  Instant earliest(int place, NodeDemand need, Instant from, Instant until, AbsentJobs absent) {
    Instant moment = from;
    while (true) {
      Resources free = offered[place];
      Instant next = null;
      for (Occupation occupation : occupations.get(place)) {
        if (occupation.until().isAfter(moment)
            && occupation.from().isBefore(until)
            && !absent.has(occupation)) {
          Resources taken = occupation.taken();
          free = free.minus(occupation.shares() ? taken.withoutCores() : taken);
          next = next == null || occupation.until().isBefore(next) ? occupation.until() : next;
        }
      }
      boolean enough =
          free.cores().cardinality() >= need.coresOf(offered[place].cores().cardinality())
              && free.memoryMiB() >= need.memoryOf(offered[place].memoryMiB())
              && gresIn(free, need.kind()) >= need.gres();
      if (next == null || enough) {
        return moment;
      }
      moment = next;
    }
  }

  /** Gives a job a place. */
  void occupy(Occupation occupation) {
    int place = order.indexOf(occupation.holding().node());
    List<Occupation> all = occupations.get(place);
    if (!(all instanceof ArrayList)) {
      all = new ArrayList<>(all);
      occupations.set(place, all);
    }
    all.add(occupation);
    if (occupation.shares()) {
      withSharingJobs.add(occupation.holding().partition());
    }
    if (!occupation.from().isAfter(now)) {
      gangRoom.taken(place);
    }
    offers.taken(place, occupation, occupation.from().isAfter(now));
    int index = all.size() - 1;
    profiles.forEach((outlook, profile) -> take(profile, outlook, place, index));
  }

  void ignoreOwners() {
    ignoresOwners = true;
  }

  /** True if a user's or an MCS label's claim keeps the request off the other job's node. */
  boolean separates(Holding other, JobRequest request, Partition partition) {
    return !ignoresOwners && exclusivity.separates(other, request, partition);
  }
}
