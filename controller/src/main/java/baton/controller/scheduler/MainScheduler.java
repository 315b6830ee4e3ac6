package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.collection.OrderedTable;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.CycleContext.Held;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.CompleteWait;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.PendingReport;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The first pass of a cycle. It starts jobs in the order of the queue, and a job that lacks
 * resources blocks its partition for the jobs behind it.
 */
final class MainScheduler {
  /** Tasks of one array that start at a time: the others are the next round's. */
  private static final int MOST_STARTS_OF_ARRAY = 2_000;

  private final ClusterConfig config;
  private final Instant now;
  private final NodePool pool;
  private final BackfillSchedule schedule;
  private final PartitionFilter partitionFilter;
  private final LimitsAndLicenses limits;
  private final ArrayRun arrays;
  private final PlannedStarts starts;
  private final PlannedPreemptions preemptions;
  private final PendingReport pendingReport;
  private final PendingReasons reasons;
  private final HetBackfill hetTurns;
  private final Map<Held, JobReason> heldBack;
  private final PendingJobs waiting;
  private final OrderedTable<ReservationName, Reservation> reservations;
  private final BlockedPartitions blocked;
  private final Set<PartitionName> paused;
  private final boolean backfill;
  private final boolean preferringHoldsNobodyUp;
  private final Map<RequestShape, NodeSelector.Selected> failed = new HashMap<>();
  private final Map<RequestShape, JobReason> impossible = new HashMap<>();

  /** Jobs at a limit on nodes that wait for nodes which count already. */
  private final Set<Held> awaitingCounted = new HashSet<>();

  private final List<JobQueue.Entry> open = new ArrayList<>();
  private final Set<JobId> inFront = new HashSet<>();
  private int tried;

  MainScheduler(CycleContext cycle, PendingJobs waiting) {
    this.config = cycle.config;
    this.now = cycle.now;
    this.pool = cycle.pool;
    this.schedule = cycle.schedule;
    this.partitionFilter = cycle.partitionFilter;
    this.limits = cycle.limits;
    this.arrays = cycle.arrays;
    this.starts = cycle.starts;
    this.preemptions = cycle.preemptions;
    this.pendingReport = cycle.pendingReport;
    this.reasons = cycle.reasons;
    this.hetTurns = cycle.hetTurns;
    this.heldBack = cycle.heldBack;
    this.waiting = waiting;
    this.reservations = cycle.snapshot.reservations();
    this.blocked = new BlockedPartitions(cycle.snapshot);
    this.backfill = SlotPolicy.hasBackfill(config);
    // Backfill alone would start the same jobs, so sched_interval=-1 matters only without it.
    this.paused =
        !backfill && SchedulerParameters.MAIN_SCHEDULER_DISABLED.in(config)
            ? cycle.snapshot.partitions().values().stream()
                .map(Partition::name)
                .collect(Collectors.toSet())
            : CompleteWait.pausedPartitions(cycle.snapshot, now);
    // without what it prefers the job is looked at right after this
    this.preferringHoldsNobodyUp =
        Behaviour.PREFERENCES_HOLD_NOBODY_UP.in(EmulatedRelease.of(config));
  }

  /** Turns that found no room, in order. Backfill gives each another chance. */
  List<JobQueue.Entry> open() {
    return Collections.unmodifiableList(open);
  }

  Set<JobId> jobsInFront() {
    return Collections.unmodifiableSet(inFront);
  }

  /** How many times it has searched for nodes. */
  int tried() {
    return tried;
  }

  /** True if CompleteWait keeps jobs from starting in some partition. */
  boolean isPaused() {
    return !paused.isEmpty();
  }

  /** False if the turn could only yield a reason. */
  boolean affectsStarts(JobQueue.Entry entry) {
    return !isBehindOthers(entry) || PreemptionPolicy.awaitsRoomWithLicenses(entry.job());
  }

  /** Starts the job, or notes why it waits. Turns must come in the order of the queue. */
  void consider(JobQueue.Entry entry) {
    Job job = entry.job();
    if (HetGroups.isComponent(job)) {
      // slurmctld starts these only in backfill, which CompleteWait pauses everywhere
      if (paused.isEmpty() && hetTurns.first(job, blocked, reasons, preemptions, backfill)) {
        inFront.add(job.id());
        open.add(entry);
      }
      return;
    }
    if (StartDeadline.isMissed(job, now) || starts.has(job) || preemptions.hasClaim(job)) {
      return;
    }
    JobReason notYet = Eligibility.reason(job, now);
    if (notYet != null) {
      // what was said about a hold stays
      pendingReport.put(job, notYet, notYet == job.reason() ? job.stateDescription() : null);
      return;
    }
    if (isBeforeItsReservation(job)) {
      awaitReservation(entry);
    } else if (!paused.contains(entry.name())) {
      startAsManyAsCanBe(entry);
    }
    PendingJob known = waiting.find(job);
    if (backfill && known != null && known.isOpenAt(entry)) {
      open.add(entry);
      if (PreemptionPolicy.awaitsRoomWithLicenses(job) && !preemptions.hasAllClaims(job)) {
        // It renews its claim in backfill. Before that, any partition could take its licenses.
        blocked.blockEverything();
      }
    }
  }

  private boolean isBehindOthers(JobQueue.Entry entry) {
    return entry.partition() != null
        && blocked.has(entry.partition())
        && entry.job().request().reservation() == null
        && !HetGroups.isComponent(entry.job());
  }

  private boolean isBeforeItsReservation(Job job) {
    return job.request().reservation() != null
        && !Reservations.haveBegun(reservations, job.request(), now)
        && !arrays.isFull(job);
  }

  /** Until its reservation begins, slurmctld checks neither a job's partition nor its limits. */
  private void awaitReservation(JobQueue.Entry entry) {
    PendingJob known = waiting.of(entry.job());
    known.refused(entry, JobReason.RESERVATION, null);
    if (partitionFilter.of(entry.job(), entry.partition()) == null) {
      known.reserved(entry);
    }
  }

  /** Starts a job, or as many tasks of an array as can be. */
  private void startAsManyAsCanBe(JobQueue.Entry entry) {
    Job job = entry.job();
    boolean more = true;
    for (int i = 0; more && i < MOST_STARTS_OF_ARRAY; i++) {
      if (arrays.isFull(job)) {
        pendingReport.put(job, JobReason.ARRAY_TASK_LIMIT, null);
        return;
      }
      JobReason limit = limits.refusal(entry);
      if (limit != null && !partitionFilter.hides(job, limit)) {
        if (preemptions.mayLift(limit) && reclaimsLicenses(entry)) {
          return;
        }
        waitForLimit(entry, limit);
        return;
      }
      more = startsNow(entry) && arrays.hasNext(job);
    }
  }

  /** True if it waits for victims now. Behind other jobs, it must try in its turn at backfill. */
  private boolean reclaimsLicenses(JobQueue.Entry entry) {
    if (partitionFilter.of(entry.job(), entry.partition()) != null
        || !preemptions.considers(entry)) {
      return false;
    }
    waiting.of(entry.job()).reserved(entry);
    boolean claims = !isBehindOthers(entry) && preemptions.claimAll(entry, blocked.awaited());
    if (claims) {
      waiting.of(entry.job()).refused(entry, JobReason.RESOURCES, null);
      inFront.add(entry.job().id());
    }
    return claims;
  }

  /** True if the job, or a task of it, was started. */
  private boolean startsNow(JobQueue.Entry entry) {
    Job job = entry.job();
    Partition partition = entry.partition();
    if (partitionFilter.of(job, partition) != null) {
      waiting.showDenied(entry);
      return false;
    }
    JobReason held = heldBack.isEmpty() ? null : heldBack.get(Held.of(entry));
    if (held != null) {
      waitForLimit(entry, held);
      return false;
    }
    boolean apart = job.request().reservation() != null;
    if (apart && exceedsReservation(entry)) {
      return false;
    }
    if (apart ? blocked.hasReservationOf(job.request()) : blocked.has(partition)) {
      waitForNodes(entry);
      return false;
    }
    if (awaitsMatchingExtra(entry)) {
      return false;
    }
    boolean down = NodeSelector.misses(pool, entry.asked(), partition);
    boolean tooFewNodes =
        !apart && !down && job.request().minNodes() > blocked.nodesLeft(partition);
    boolean holdsUp = true;
    if (tooFewNodes) {
      waitForNodes(entry);
    } else if (!apart && blocked.overlaps(partition)) {
      Allocation aside = besideBlocked(entry);
      if (aside != null) {
        return startsWith(entry, aside);
      }
      if (!backfill) {
        preemptions.claim(entry, blocked.awaited());
      }
      holdsUp = !partitionFilter.neverFits(entry.asked(), partition);
      if (!holdsUp && isImpossible(entry, JobReason.RESOURCES)) {
        showImpossible(entry);
      } else {
        waitForNodes(entry);
      }
    } else {
      NodeLimit reached = limits.nodeLimit(entry);
      if (reached != null && !awaitsCountedNodes(entry, reached)) {
        return startsWithin(entry, reached);
      }
      NodeSelector.Selected answer = choose(entry.asked(), partition);
      if (answer.allocation() != null) {
        return startsWith(entry, answer.allocation());
      }
      holdsUp = awaitsBusyNodes(entry, answer);
      if (answer.reserved() && !apart && !entry.prefers()) {
        blocked.blockNamed(job.request());
      }
    }
    boolean looksAgain = entry.prefers() && preferringHoldsNobodyUp;
    if (holdsUp && !looksAgain) {
      blocked.block(job.request(), partition, limits.blocksPartition(job));
      if (tooFewNodes) {
        blocked.block(partition); // slurmctld makes no exception for --nodelist here
      }
      inFront.add(job.id());
    }
    return false;
  }

  /** If an earlier trial has counted too many nodes, slurmctld leaves the job's reason as it is. */
  private boolean exceedsReservation(JobQueue.Entry entry) {
    Job job = entry.job();
    boolean tooSmall = partitionFilter.isReservationTooSmall(job, entry.partition());
    if ((tooSmall && job.trialNodes() > 0) || blocked.hasReservationOf(job.request())) {
      return tooSmall;
    }
    JobReason unfit = partitionFilter.unfitForReservation(entry);
    if (unfit != null) {
      waiting.of(job).refused(entry, unfit, null);
    }
    return tooSmall || unfit != null;
  }

  /** Records why the selection failed. True if the job can start once other jobs have ended. */
  private boolean awaitsBusyNodes(JobQueue.Entry entry, NodeSelector.Selected answer) {
    boolean never = isImpossible(entry, answer.reason());
    if (never) {
      showImpossible(entry);
    } else {
      waiting.show(entry, answer);
    }
    boolean lacksResources = !never && answer.reason() == JobReason.RESOURCES;
    if (lacksResources || answer.reserved()) {
      preemptions.claim(entry, blocked.named());
      waiting.of(entry.job()).reserved(entry);
    } else if (!never && namesAwaitedNodes(entry)) {
      waiting.of(entry.job()).reserved(entry);
    }
    // a job with several partitions also shows Resources in one that it never fits
    return lacksResources && !partitionFilter.neverFits(entry.asked(), entry.partition());
  }

  /** True if its --nodelist is unavailable only because jobs in front name the same nodes. */
  private boolean namesAwaitedNodes(JobQueue.Entry entry) {
    return NodeSelector.misses(pool.without(blocked.named()), entry.asked(), entry.partition())
        && !NodeSelector.misses(pool, entry.asked(), entry.partition());
  }

  /** Includes a job with several partitions if a reservation gets the blame in this one. */
  private boolean isImpossible(JobQueue.Entry entry, JobReason found) {
    return partitionFilter.isImpossible(entry, found)
        || (!entry.prefers()
            && partitionFilter.neverFits(entry.job(), entry.partition())
            && reasonOfImpossible(entry) == JobReason.RESERVATION);
  }

  private void showImpossible(JobQueue.Entry entry) {
    waiting.of(entry.job()).refused(entry, reasonOfImpossible(entry), null);
  }

  private JobReason reasonOfImpossible(JobQueue.Entry entry) {
    RequestShape shape = RequestShape.of(entry.asked(), entry.partition());
    return impossible.computeIfAbsent(shape, unused -> whyNever(entry));
  }

  /** True if too few nodes match its --extra. It is not held: their Extra may change any time. */
  private boolean awaitsMatchingExtra(JobQueue.Entry entry) {
    boolean awaits = partitionFilter.lacksMatchingExtra(entry);
    if (awaits) {
      waiting.of(entry.job()).refused(entry, JobReason.CONSTRAINTS, null);
    }
    return awaits;
  }

  /** It takes two searches, and stays true within a plan, in which no node becomes free. */
  private boolean awaitsCountedNodes(JobQueue.Entry entry, NodeLimit reached) {
    Held alike = Held.of(entry);
    boolean awaits =
        awaitingCounted.contains(alike)
            || NodeSelector.awaitsCountedNodes(
                fromNow(entry), entry.asked(), entry.partition(), reached);
    if (awaits) {
      awaitingCounted.add(alike);
    }
    return awaits;
  }

  private NodePool fromNow(JobQueue.Entry entry) {
    return pool.during(now, now.plus(RequestShape.time(entry.asked(), entry.partition())));
  }

  /** While a reservation is in its way, slurmctld does not hold a job that some node suits. */
  private JobReason whyNever(JobQueue.Entry entry) {
    boolean isSpared =
        !partitionFilter.suitsNoNode(entry.job(), entry.partition())
            && NodeSelector.meetsReservation(fromNow(entry), entry.job(), entry.partition());
    return isSpared ? JobReason.RESERVATION : JobReason.BAD_CONSTRAINTS;
  }

  /** The job is due a turn in backfill, whatever reason it shows. */
  private void waitForNodes(JobQueue.Entry entry) {
    waiting.show(entry, null);
    waiting.of(entry.job()).reserved(entry);
  }

  private void waitForLimit(JobQueue.Entry entry, JobReason limit) {
    stayInLine(entry, limit, waiting.showUnconfirmed(entry, limit));
  }

  /**
   * With assoc_limit_stop or bf_licenses, a held job keeps its turn as if it waited for nodes.
   *
   * @param otherwise what it shows instead of the limit; null for nothing
   */
  private void stayInLine(JobQueue.Entry entry, JobReason limit, PendingReasons.Shown otherwise) {
    Job job = entry.job();
    if (!SlotPolicy.allowsSlotDespite(config, limit)
        || partitionFilter.of(job, entry.partition()) != null) {
      return;
    }
    PendingReasons.Shown shown =
        otherwise == null ? new PendingReasons.Shown(limit, null) : otherwise;
    waiting.of(job).refused(entry, shown.reason(), shown.text());
    waiting.of(job).reserved(entry);
    if (isBehindOthers(entry)) {
      return;
    }
    if (limit == JobReason.LICENSES) {
      blocked.blockEverything();
      reasons.waits(entry);
      inFront.add(job.id());
    } else if (StartLimits.isOnTres(limit)) {
      blocked.block(job.request(), entry.partition(), limits.blocksPartition(job));
      reasons.waits(entry);
      inFront.add(job.id());
    }
  }

  /** What a job can have now of the nodes that no job in front waits for; null for nothing. */
  private Allocation besideBlocked(JobQueue.Entry entry) {
    BitSet closed = blocked.awaited();
    NodeLimit reached = limits.nodeLimit(entry);
    if (reached != null) {
      closed.or(reached.others());
    }
    return schedule.findNow(entry.asked(), entry.partition(), closed);
  }

  /** True if it has room on the nodes that count against a limit. It holds up nobody otherwise. */
  private boolean startsWithin(JobQueue.Entry entry, NodeLimit reached) {
    BitSet closed = reached.others();
    closed.or(blocked.named());
    Allocation allocation = schedule.findNow(entry.asked(), entry.partition(), closed);
    if (allocation == null) {
      heldBack.put(Held.of(entry), reached.reason());
      waiting.showLimit(entry.job(), reached.reason());
      stayInLine(entry, reached.reason(), null);
      return false;
    }
    return startsWith(entry, allocation);
  }

  /** True if limits let it have what it would get. */
  private boolean startsWith(JobQueue.Entry entry, Allocation allocation) {
    Job job = entry.job();
    Partition partition = entry.partition();
    JobReason limit = limits.refusal(job, partition, allocation);
    if (limit != null) {
      heldBack.put(Held.of(entry), limit);
      waiting.showLimit(job, limit);
      stayInLine(entry, limit, null);
      return false;
    }
    schedule.started(job, partition, allocation);
    starts.add(job, partition, allocation, entry.prefers());
    limits.started(job, partition, allocation);
    return true;
  }

  private NodeSelector.Selected choose(Job job, Partition partition) {
    RequestShape shape = RequestShape.of(job, partition);
    // nodes that are named may have become others' since
    NodeSelector.Selected known = job.request().requiredNodes() == null ? failed.get(shape) : null;
    if (known != null) {
      return known;
    }
    tried++;
    Instant end = now.plus(shape.time());
    NodePool open = pool.during(now, end).without(blocked.named());
    NodeSelector.Selected answer = NodeSelector.choose(open, job, partition);
    if (answer.allocation() == null) {
      failed.put(shape, answer);
    }
    return answer;
  }
}
