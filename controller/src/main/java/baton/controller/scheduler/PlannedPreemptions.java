package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.command.Preemption;
import baton.controller.command.Victim;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Node;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.resource.Licenses;
import baton.controller.model.topology.UnitIndex;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeExclusivity.Tenant;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.preemption.CoreOverlap;
import baton.controller.rules.preemption.CoreOverlap.JobClass;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.preemption.PreemptionPolicy.Rank;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.CycleContext.Held;
import baton.controller.scheduler.PreemptableJobs.Candidate;
import baton.controller.scheduler.VictimSearch.Room;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.Clearance;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The preemptions that a plan proposes (ADR 0064). Lives within one planning.
 *
 * <p>A preemptor <em>claims</em> the room that its victims will leave: the rest of the plan treats
 * it as started. Later plans renew the claim without new victims, until the room is free.
 */
final class PlannedPreemptions {
  /**
   * Each outlook costs a profile of all nodes. Further ranks wait for their victims' time limits.
   */
  private static final int MAX_OUTLOOKS = 16;

  /** So does each renewal. An outdated outlook only leaves some free room to the next plan. */
  private static final int MAX_RENEWALS = 16;

  /** A lower bf_max_job_test must not starve the jobs at the front of their partitions. */
  private static final int MIN_SEARCHES = 100;

  private final ClusterState snapshot;
  private final Instant now;
  private final NodePool pool;
  private final BackfillSchedule schedule;
  private final LimitsAndLicenses limits;
  private final ArrayRun arrays;
  private final PreemptionPolicy policy;
  private final List<Preemption> proposed = new ArrayList<>();
  private final Map<JobId, Integer> claims = new HashMap<>();
  private final Set<Demand> failed = new HashSet<>();
  private final Map<Seeker, BitSet> promising = new HashMap<>();
  private final Map<Set<Reach>, Outlook> outlooks = new HashMap<>();
  private final Set<Set<Reach>> outdated = new HashSet<>();
  private int renewalsLeft = MAX_RENEWALS;
  private long searchesLeft;
  private boolean hasVictims;

  /** Null until a preemptor has to wait. */
  private PreemptableJobs running;

  private record Demand(Held alike, Rank rank) {}

  /**
   * Equal for jobs to which the same nodes offer something.
   *
   * @param overlaps null in a search for idle cores
   */
  private record Seeker(RequestShape shape, JobClass overlaps) {}

  /**
   * Equal for jobs that may take the nodes of the same victims, and must avoid the same nodes.
   *
   * @param blocks those that the jobs do not share; null if they do
   */
  private record Reach(Rank rank, Tenant tenant, UnitIndex blocks) {}

  private record Turn(Job job, Partition partition) {}

  /**
   * @param gone the jobs that it does not see. They are fixed, because it remembers its searches.
   * @param besideRooms for jobs that have cleared no room. Others may preempt jobs that these must
   *     spare, and a slot that moved into such a room would make its victims die in vain.
   */
  private record Outlook(Set<JobId> gone, BackfillSchedule whole, BackfillSchedule besideRooms) {}

  PlannedPreemptions(
      ClusterState snapshot,
      Instant now,
      NodePool pool,
      BackfillSchedule schedule,
      LimitsAndLicenses limits,
      ArrayRun arrays) {
    this.snapshot = snapshot;
    this.now = now;
    this.pool = pool;
    this.schedule = schedule;
    this.limits = limits;
    this.arrays = arrays;
    this.policy = PreemptionPolicy.of(snapshot);
    this.searchesLeft =
        Math.max(MIN_SEARCHES, SchedulerParameters.BF_MAX_JOB_TEST.in(snapshot.config()));
  }

  /** True if the job can preempt at all, and this plan may still search for victims. */
  boolean considers(JobQueue.Entry entry) {
    return searchesLeft > 0
        && policy.isPreemptor(entry.job(), entry.partition())
        && limits.mayClaim(entry.job(), entry.partition());
  }

  /** The same for a heterogeneous job. */
  boolean considers(HetPlacement placement, List<Job> components) {
    return searchesLeft > 0
        && components.stream()
            .anyMatch(job ->
                placement.partitionsOf(job).stream()
                    .anyMatch(partition -> policy.isPreemptor(job, partition)));
  }

  /** True if preemption may remove this obstacle. */
  boolean mayLift(JobReason limit) {
    return limit == JobReason.LICENSES && PreemptionPolicy.reclaimsLicenses(snapshot.config());
  }

  boolean hasClaim(Job job) {
    return !claims.isEmpty() && claims.containsKey(job.id());
  }

  /** True if a job has a claim, and an array has one for each of its cleared rooms. */
  boolean hasAllClaims(Job job) {
    return hasClaim(job) && claims.get(job.id()) >= job.clearedRooms().size();
  }

  /**
   * Claims room for a job that has none, or for one more task of an array.
   *
   * @param closed nodes that it must leave to others
   * @return false if it claimed nothing
   */
  boolean claim(JobQueue.Entry entry, BitSet closed) {
    Job job = entry.job();
    Partition partition = entry.partition();
    if (!considers(entry)
        || arrays.isFull(job)
        || claims.getOrDefault(job.id(), 0) >= arrays.remaining(job)) {
      return false;
    }
    JobReason limit = limits.refusal(entry);
    Demand demand = new Demand(Held.of(entry), policy.rankOf(job, partition));
    if ((limit != null && !mayLift(limit)) || failed.contains(demand)) {
      return false;
    }
    Room room = room(entry.asked(), partition, closed, () -> victimsFor(job, partition));
    if (room == null || limits.refusal(job, partition, room.allocation()) != null) {
      if (closed.isEmpty() && !awaitsNextWave(job)) {
        failed.add(demand);
      }
      return false;
    }
    limits.claimed(job, partition, room.allocation(), room.licenses());
    propose(
        List.of(keep(job, partition, room.allocation(), entry.prefers())),
        room.victims(),
        room.licenseHolders());
    return true;
  }

  /** As {@link #claim}, for as many tasks of an array as find room. */
  boolean claimAll(JobQueue.Entry entry, BitSet closed) {
    boolean any = false;
    while (claim(entry, closed)) {
      any = true;
    }
    return any;
  }

  /** Claims room for all components of a heterogeneous job, or for none. */
  boolean claimTogether(HetPlacement placement, List<Job> components) {
    if (!considers(placement, components)) {
      return false;
    }
    Map<JobId, Room> rooms = new LinkedHashMap<>();
    List<HetPlacement.ComponentStart> places = List.of();
    if (!components.get(0).clearedRooms().isEmpty()) {
      // otherwise one component could take the room that another has cleared
      places = placeTogether(placement, components, rooms, false);
    }
    if (places.isEmpty()) {
      places = placeTogether(placement, components, rooms, true);
    }
    if (places.isEmpty()
        || !places.stream().allMatch(place -> limits.mayClaim(place.job(), place.partition()))) {
      return false;
    }
    JobReason refusal =
        mayLift(JobReason.LICENSES)
            ? limits.claimedTogether(HetBackfill.asStarts(places), licensesOf(rooms))
            : limits.startedTogether(HetBackfill.asStarts(places));
    if (refusal != null) {
      return false;
    }
    List<JobStart> starts = new ArrayList<>();
    places.forEach(
        place -> starts.add(keep(place.job(), place.partition(), place.allocation(), false)));
    propose(
        starts,
        rooms.values().stream().flatMap(room -> room.victims().stream()).distinct().toList(),
        rooms.values().stream()
            .flatMap(room -> room.licenseHolders().stream())
            .distinct()
            .toList());
    return true;
  }

  private static List<Licenses> licensesOf(Map<JobId, Room> rooms) {
    return rooms.values().stream().map(Room::licenses).toList();
  }

  /** A component first tries the victims of the others, which must go anyway. */
  private List<HetPlacement.ComponentStart> placeTogether(
      HetPlacement placement, List<Job> components, Map<JobId, Room> rooms, boolean withVictims) {
    return placement.places(
        components,
        (job, partition) -> {
          rooms.remove(job.id());
          Set<Candidate> chosen = new HashSet<>();
          rooms.values().forEach(room -> chosen.addAll(room.victims()));
          Supplier<Stream<Candidate>> candidates =
              () ->
                  victimsFor(job, partition)
                      .sorted(Comparator.comparing(one -> !chosen.contains(one)));
          Room room =
              limits.whileTaken(
                  licensesOf(rooms),
                  () ->
                      room(job, partition, new BitSet(), withVictims ? candidates : Stream::empty));
          if (room == null) {
            return null;
          }
          rooms.put(job.id(), room);
          return room.allocation();
        });
  }

  /** Room in which a later plan will start the job; null for none. */
  private Room room(
      Job job, Partition partition, BitSet closed, Supplier<Stream<Candidate>> candidates) {
    Room room = inTime(job, partition, closed, candidates);
    if (room != null && powersDown(room)) {
      BitSet marked = (BitSet) closed.clone();
      snapshot.nodes().values().stream()
          .filter(node -> NodeLifecycle.has(node, NodeFlag.POWER_DOWN))
          .forEach(node -> marked.set(snapshot.order().indexOf(node.name())));
      room = inTime(job, partition, marked, candidates);
    }
    if (room == null) {
      return null;
    }
    List<Job> gone =
        Stream.concat(running.leavingWithLicenses().stream(), room.victimJobs()).toList();
    return schedule.admitsWithout(gone, job, partition) ? room : null;
  }

  /** True if a chosen node that waits to power down would lose its last running job. */
  private boolean powersDown(Room room) {
    Set<JobId> victims = room.victimJobs().map(Job::id).collect(Collectors.toSet());
    return nodesOf(room.allocation())
        .filter(node -> NodeLifecycle.has(node, NodeFlag.POWER_DOWN))
        .anyMatch(node ->
            snapshot.holdingsOn(node.name()).stream()
                .map(Holding::jobId)
                .filter(id -> !victims.contains(id) && !running.isLeaving(id))
                .noneMatch(id -> JobLifecycle.isRunning(snapshot.jobs().require(id))));
  }

  /**
   * Room that no reservation closes before its victims' grace times end; null for none. If the
   * first choice is too late, it tries other nodes, and then victims that leave sooner.
   */
  private Room inTime(
      Job job, Partition partition, BitSet closed, Supplier<Stream<Candidate>> candidates) {
    Room first = search(job, partition, closed, candidates);
    if (first == null || isInTime(job, partition, first)) {
      return first;
    }
    Instant late = freeAt(job, first);
    ReservedNodes reserved = reservedAt(job, partition, late);
    BitSet avoided = (BitSet) closed.clone();
    partition.members().stream()
        .filter(node -> !reserved.isOpen(node) || !reserved.closedPart(node).isNothing())
        .mapToInt(snapshot.order()::indexOf)
        .filter(place -> place >= 0)
        .forEach(avoided::set);
    Room room = search(job, partition, avoided, candidates);
    if (room == null || !isInTime(job, partition, room)) {
      room =
          search(
              job,
              partition,
              closed,
              () ->
                  candidates
                      .get()
                      .filter(one -> goneAt(one.components.stream(), job).isBefore(late)));
    }
    return room != null && isInTime(job, partition, room) ? room : null;
  }

  private boolean isInTime(Job job, Partition partition, Room room) {
    return snapshot.reservations().isEmpty()
        || reservedAt(job, partition, freeAt(job, room)).allows(room.allocation().nodes());
  }

  private ReservedNodes reservedAt(Job job, Partition partition, Instant start) {
    return ReservedNodes.of(
        snapshot, job, partition, now, start, start.plus(RequestShape.time(job, partition)));
  }

  /** When the victims, and the jobs that are already leaving the room's cores, have ended. */
  private Instant freeAt(Job preemptor, Room room) {
    List<Job> awaited = new ArrayList<>(room.licenseHolders());
    onCoresOf(room).filter(other -> running.isLeaving(other.id())).forEach(awaited::add);
    return goneAt(Stream.concat(awaited.stream(), room.victimJobs()), preemptor);
  }

  private Instant goneAt(Stream<Job> victims, Job preemptor) {
    return victims
        .map(victim -> policy.graceEnd(victim, preemptor, now))
        .filter(now::isBefore)
        .max(Comparator.naturalOrder())
        .orElse(now);
  }

  /**
   * Under gang scheduling, victims need only free what the job cannot get by overlapping others,
   * such as memory and devices. It still prefers the idle cores that those victims leave.
   */
  private Room search(
      Job job, Partition partition, BitSet closed, Supplier<Stream<Candidate>> candidates) {
    searchesLeft--;
    RequestShape shape = RequestShape.of(job, partition);
    NodePool open = pool.during(now, now.plus(shape.time())).without(closed);
    NodePool wider = open.withSuspension(job, partition).orElse(null);
    Room shared = null;
    if (wider != null) {
      JobClass overlaps = CoreOverlap.of(snapshot, job, partition, now).orElseThrow().jobClass();
      BitSet nodes = promisingNodes(new Seeker(shape, overlaps), closed);
      shared =
          new VictimSearch(snapshot, wider, running, limits, job, partition, nodes)
              .among(candidates.get());
    }
    BitSet nodes = promisingNodes(new Seeker(shape, null), closed);
    boolean isCheap = shared != null && !endsOthers(shared, partition);
    Room idle =
        new VictimSearch(snapshot, open, running, limits, job, partition, nodes)
            .among(isCheap ? shared.victims().stream() : candidates.get());
    return idle == null ? shared : idle;
  }

  /** True if the gang scheduler would end further jobs in a room, and give them no grace time. */
  private boolean endsOthers(Room room, Partition partition) {
    Set<JobId> victims = room.victimJobs().map(Job::id).collect(Collectors.toSet());
    return onCoresOf(room)
        .filter(other -> !victims.contains(other.id()) && !running.isLeaving(other.id()))
        .filter(other -> partitionOf(other).priorityTier() < partition.priorityTier())
        .anyMatch(other -> policy.modeOf(other).endsRun());
  }

  private Stream<Job> onCoresOf(Room room) {
    return room.allocation().nodes().stream()
        .flatMap(share -> {
          BitSet cores = NodeResources.heldBy(share).cores().toBitSet();
          return snapshot.holdingsOn(share.node()).stream()
              .filter(held -> cores.intersects(held.taken().cores().toBitSet()));
        })
        .map(held -> snapshot.jobs().require(held.jobId()));
  }

  private Partition partitionOf(Job job) {
    return snapshot.partitions().get(job.partition()).orElse(Partition.DEFAULT);
  }

  /** Within a plan, a node gains room only by losing a victim, so searches share what they find. */
  private BitSet promisingNodes(Seeker seeker, BitSet closed) {
    BitSet nodes =
        closed.isEmpty() ? promising.computeIfAbsent(seeker, this::firstGuess) : firstGuess(seeker);
    nodes.or(running().vacatedNodes());
    return nodes;
  }

  private BitSet firstGuess(Seeker seeker) {
    if (seeker.overlaps() == null) {
      return Clearance.nodesWithRoom(pool);
    }
    BitSet all = new BitSet();
    all.set(0, snapshot.order().size());
    return all;
  }

  private boolean awaitsNextWave(Job job) {
    return policy.nextWave(job).isAfter(now);
  }

  private Stream<Candidate> victimsFor(Job job, Partition partition) {
    running().retryAt(policy.nextWave(job));
    return awaitsNextWave(job) || running.allowOnlySuspension(job, partition)
        ? Stream.empty()
        : rankedBelow(job, partition);
  }

  private Stream<Candidate> rankedBelow(Job job, Partition partition) {
    return running().remaining().filter(one -> policy.prevails(job, partition, one.job));
  }

  private JobStart keep(Job job, Partition partition, Allocation allocation, boolean prefers) {
    // a job beside it would prevent the reboot, and become the next victim
    boolean reboots = needsReboot(prefers ? JobQueue.preferring(job) : job, allocation);
    schedule.claimed(
        job, partition, reboots ? allocation.toBuilder().wholeNode(1).build() : allocation);
    arrays.claim(job);
    claims.merge(job.id(), 1, Integer::sum);
    return JobStart.builder()
        .jobId(job.id())
        .version(job.version())
        .partition(partition.name())
        .allocation(allocation)
        .preferred(prefers)
        .knownRivalStarts(snapshot.facts().startedAtOnce())
        .qos(JobQos.chosen(job))
        .reservation(MagneticReservations.of(job.request()))
        .build();
  }

  private boolean needsReboot(Job job, Allocation allocation) {
    FeatureRequest features = FeatureRequest.of(snapshot.config(), job.request());
    return features.mayReboot() && nodesOf(allocation).anyMatch(features::needsReboot);
  }

  private Stream<Node> nodesOf(Allocation allocation) {
    return allocation.nodes().stream().map(share -> snapshot.nodes().require(share.node()));
  }

  private void propose(List<JobStart> starts, List<Candidate> victims, List<Job> licenseHolders) {
    hasVictims |= !victims.isEmpty();
    // a job that fits into what other jobs' victims leave must keep to its room too
    if (victims.isEmpty() && (!hasVictims || starts.stream().allMatch(this::isStored))) {
      return;
    }
    victims.forEach(this::leave);
    proposed.add(
        Preemption.builder()
            .starts(starts)
            .victims(victims.stream().map(PlannedPreemptions::runOf).toList())
            .licenseHolders(licenseHolders.stream().map(Job::id).toList())
            .build());
  }

  private void leave(Candidate victim) {
    running.leave(victim);
    outlooks.forEach((reaches, outlook) -> {
      if (!outlook.gone().contains(victim.job.id())) {
        outdated.add(reaches);
      }
    });
  }

  private boolean isStored(JobStart start) {
    return snapshot.jobs().require(start.jobId()).clearedRooms().contains(start.allocation());
  }

  private static Victim runOf(Candidate victim) {
    return Victim.builder().jobId(victim.job.id()).restartCount(victim.job.restartCount()).build();
  }

  /**
   * The backfill schedule without the jobs that this one may preempt; empty if there are too many.
   */
  Optional<BackfillSchedule> outlook(JobQueue.Entry entry) {
    return outlook(List.of(entry.job()), job -> List.of(entry.partition()));
  }

  /** The same without the jobs that each of these may preempt in each of its partitions. */
  Optional<BackfillSchedule> outlook(List<Job> jobs, Function<Job, List<Partition>> partitions) {
    Map<Reach, Turn> turns = new HashMap<>();
    for (Job job : jobs) {
      for (Partition partition : partitions.apply(job)) {
        turns.put(
            new Reach(
                policy.rankOf(job, partition),
                running().tenantOf(job, partition),
                ExclusiveBlocks.of(snapshot, job.request(), partition)),
            new Turn(job, partition));
      }
    }
    if (renewalsLeft > 0 && outdated.remove(turns.keySet())) {
      renewalsLeft--;
      outlooks.remove(turns.keySet());
    }
    if (!outlooks.containsKey(turns.keySet()) && outlooks.size() < MAX_OUTLOOKS) {
      outlooks.put(turns.keySet(), outlookOf(turns.values()));
    }
    boolean hasRoom = jobs.stream().anyMatch(job -> !job.clearedRooms().isEmpty());
    return Optional.ofNullable(outlooks.get(turns.keySet()))
        .map(outlook -> hasRoom ? outlook.whole() : outlook.besideRooms());
  }

  private Outlook outlookOf(Collection<Turn> turns) {
    Set<JobId> gone = new HashSet<>(running().leaving());
    boolean sparesSome = false;
    for (Candidate one : running().remaining().toList()) {
      if (turns.stream().allMatch(turn -> policy.prevails(turn.job(), turn.partition(), one.job))) {
        if (turns.stream()
            .anyMatch(turn -> running.isShielded(one, turn.job(), turn.partition()))) {
          sparesSome = true;
        } else {
          one.components.forEach(component -> gone.add(component.id()));
        }
      }
    }
    BackfillSchedule whole = schedule.withoutJobs(gone::contains);
    BackfillSchedule besideRooms = whole;
    List<Job> withRooms = preemptorsWithRooms();
    for (Turn turn : turns) {
      // the victims that it had to spare may have gone, so their preemptor stands for them
      List<Job> avoided =
          sparesSome
              ? withRooms
              : withRooms.stream().filter(other -> isOtherTenant(other, turn)).toList();
      besideRooms = besideRooms.withoutClearedRooms(turn.job(), turn.partition(), avoided);
    }
    return new Outlook(gone, whole, besideRooms);
  }

  /** A held job may never use its room, and a wide job that avoided it would get no slot. */
  private List<Job> preemptorsWithRooms() {
    List<Job> found = new ArrayList<>();
    for (Job job : snapshot.pendingJobs()) {
      if (!job.clearedRooms().isEmpty()
          && Eligibility.reason(snapshot.config(), job, now) == null) {
        found.add(job);
      }
    }
    return found;
  }

  private boolean isOtherTenant(Job other, Turn turn) {
    Partition theirs = partitionOf(other);
    return !running.tenantOf(other, theirs).equals(running.tenantOf(turn.job(), turn.partition()));
  }

  private PreemptableJobs running() {
    if (running == null) {
      running = new PreemptableJobs(snapshot, now);
    }
    return running;
  }

  /** When time alone may allow another preemption; {@link Instant#MAX} for never. */
  Instant nextChange() {
    return running == null ? Instant.MAX : running.nextChange();
  }

  /** Those since the last call. */
  List<Preemption> take() {
    List<Preemption> taken = List.copyOf(proposed);
    proposed.clear();
    return taken;
  }
}
