package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.command.Preemption;
import baton.controller.command.Victim;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.preemption.PreemptType;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.setting.PreemptSettings;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.PreemptableJobs.Candidate;
import baton.controller.scheduler.VictimSearch.Room;
import baton.controller.scheduler.select.Clearance;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
  private final Map<RequestShape, BitSet> promising = new HashMap<>();
  private final Map<Rank, BackfillSchedule> outlooks = new HashMap<>();
  private long searchesLeft;

  /** Null until a preemptor has to wait. */
  private PreemptableJobs running;

  /** Jobs of one rank may preempt the same jobs. */
  private record Rank(int tier, QosId qos, long priority, String reservation, JobId expands) {}

  private record Demand(
      RequestShape shape, Rank rank, AssociationId association, QosId qos, String licenses) {}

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
    return searchesLeft > 0 && policy.isPreemptor(entry.job(), entry.partition());
  }

  /** True if preemption may remove this obstacle. */
  boolean mayLift(JobReason limit) {
    return limit == JobReason.LICENSES && PreemptSettings.RECLAIM_LICENSES.in(snapshot.config());
  }

  boolean hasClaim(Job job) {
    return !claims.isEmpty() && claims.containsKey(job.id());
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
    Demand demand =
        new Demand(
            RequestShape.of(entry.asked(), partition),
            rank(job, partition),
            job.associationId(),
            job.qosId(),
            job.request().licenses());
    if ((limit != null && !mayLift(limit)) || failed.contains(demand)) {
      return false;
    }
    VictimSearch search = search(entry.asked(), partition, closed);
    Room room = search.among(victimsFor(job, partition));
    if (room == null || limits.refusal(job, partition, room.allocation()) != null) {
      if (closed.isEmpty() && !awaitsNextWave(job)) {
        failed.add(demand);
      }
      return false;
    }
    limits.claimed(job, partition, room.allocation(), room.licenses());
    propose(
        List.of(keep(job, partition, room.allocation())),
        room.victims(),
        search.leavingLicenseHolders());
    return true;
  }

  /** Claims room for all components of a heterogeneous job, or for none. */
  boolean claimTogether(HetPlacement placement, List<Job> components) {
    if (searchesLeft <= 0
        || components.stream()
            .noneMatch(
                job ->
                    placement.partitionsOf(job).stream()
                        .anyMatch(partition -> policy.isPreemptor(job, partition)))) {
      return false;
    }
    Map<JobId, Room> rooms = new LinkedHashMap<>();
    List<HetPlacement.ComponentStart> places =
        placement.places(
            components,
            (job, partition) -> {
              Room room = search(job, partition, new BitSet()).among(victimsFor(job, partition));
              rooms.put(job.id(), room);
              return room == null ? null : room.allocation();
            });
    if (places.isEmpty() || limits.startedTogether(HetBackfill.asStarts(places)) != null) {
      return false;
    }
    List<JobStart> starts = new ArrayList<>();
    places.forEach(place -> starts.add(keep(place.job(), place.partition(), place.allocation())));
    propose(
        starts,
        rooms.values().stream().flatMap(room -> room.victims().stream()).distinct().toList(),
        List.of());
    return true;
  }

  private VictimSearch search(Job job, Partition partition, BitSet closed) {
    searchesLeft--;
    RequestShape shape = RequestShape.of(job, partition);
    // within a plan, a node gains room only by losing a victim
    BitSet nodes =
        closed.isEmpty()
            ? promising.computeIfAbsent(shape, unused -> Clearance.nodesWithRoom(pool))
            : Clearance.nodesWithRoom(pool);
    nodes.or(running().vacatedNodes());
    NodePool open = pool.during(now, now.plus(shape.time())).without(closed);
    return new VictimSearch(snapshot, open, running(), limits, job, partition, nodes);
  }

  private boolean awaitsNextWave(Job job) {
    return policy.nextWave(job).isAfter(now);
  }

  private Stream<Candidate> victimsFor(Job job, Partition partition) {
    running().retryAt(policy.nextWave(job));
    return awaitsNextWave(job) ? Stream.empty() : rankedBelow(job, partition);
  }

  private Stream<Candidate> rankedBelow(Job job, Partition partition) {
    return running().remaining().filter(one -> policy.prevails(job, partition, one.job));
  }

  private JobStart keep(Job job, Partition partition, Allocation allocation) {
    schedule.started(job, partition, allocation);
    arrays.claim(job);
    claims.merge(job.id(), 1, Integer::sum);
    return JobStart.builder()
        .jobId(job.id())
        .version(job.version())
        .partition(partition.name())
        .allocation(allocation)
        .knownRivalStarts(snapshot.facts().startedAtOnce())
        .qos(JobQos.chosen(job))
        .reservation(MagneticReservations.of(job.request()))
        .build();
  }

  private void propose(List<JobStart> starts, List<Candidate> victims, List<Job> licenseHolders) {
    if (victims.isEmpty()) {
      return;
    }
    victims.forEach(running::leave);
    proposed.add(
        Preemption.builder()
            .starts(starts)
            .victims(victims.stream().map(PlannedPreemptions::runOf).toList())
            .licenseHolders(licenseHolders.stream().map(Job::id).toList())
            .build());
  }

  private static Victim runOf(Candidate victim) {
    return Victim.builder().jobId(victim.job.id()).restartCount(victim.job.restartCount()).build();
  }

  /**
   * The backfill schedule without the jobs that this one may preempt; empty if there are too many.
   */
  Optional<BackfillSchedule> outlook(JobQueue.Entry entry) {
    Rank rank = rank(entry.job(), entry.partition());
    if (!outlooks.containsKey(rank) && outlooks.size() < MAX_OUTLOOKS) {
      Set<JobId> below =
          rankedBelow(entry.job(), entry.partition())
              .flatMap(one -> one.components.stream())
              .map(Job::id)
              .collect(Collectors.toSet());
      outlooks.put(rank, schedule.withoutJobs(id -> below.contains(id) || running.isLeaving(id)));
    }
    return Optional.ofNullable(outlooks.get(rank));
  }

  private Rank rank(Job job, Partition partition) {
    boolean byQos = policy.type() == PreemptType.QOS;
    boolean byPriority =
        policy.has(PreemptFlag.PRIORITY, partition, job.qosId())
            || policy.has(PreemptFlag.WITHIN, partition, job.qosId());
    return new Rank(
        byQos ? 0 : partition.priorityTier(),
        byQos ? job.qosId() : QosId.NONE,
        byPriority ? job.priority() : 0,
        job.request().reservation(),
        job.expands());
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
