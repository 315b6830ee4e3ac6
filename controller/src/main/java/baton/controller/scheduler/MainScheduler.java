package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.attempt.NodeTrial;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.CycleContext.Held;
import baton.controller.scheduler.PendingReasons.Stage;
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

  private final ClusterState snapshot;
  private final ClusterConfig config;
  private final Instant now;
  private final NodePool pool;
  private final BackfillSchedule schedule;
  private final PartitionFilter partitionFilter;
  private final UnplaceableJobs unplaceable;
  private final LimitsAndLicenses limits;
  private final ArrayRun arrays;
  private final PlannedStarts starts;
  private final PlannedPreemptions preemptions;
  private final PendingReport pendingReport;
  private final PendingReasons reasons;
  private final HetBackfill hetTurns;
  private final Map<Held, JobReason> heldBack;
  private final PendingJobs waiting;
  private final BlockedPartitions blocked;
  private final Set<PartitionName> paused;
  private final boolean backfill;
  private final boolean preferringHoldsNobodyUp;
  private final Map<RequestShape, NodeSelector.Selected> failed = new HashMap<>();
  private final Map<RequestShape, JobReason> impossible = new HashMap<>();

  /** Jobs at a limit on nodes that wait for nodes which count already. */
  private final Set<Held> awaitingCounted = new HashSet<>();

  /** Jobs in {@link #heldBack} that limits might allow on the nodes that others await. */
  private final Set<Held> heldBesideOthers = new HashSet<>();

  private final List<JobQueue.Entry> open = new ArrayList<>();
  private final Set<JobId> inFront = new HashSet<>();
  private int tried;

  MainScheduler(CycleContext cycle, PendingJobs waiting) {
    this.snapshot = cycle.snapshot;
    this.config = cycle.config;
    this.now = cycle.now;
    this.pool = cycle.pool;
    this.schedule = cycle.schedule;
    this.partitionFilter = cycle.partitionFilter;
    this.unplaceable = cycle.unplaceable;
    this.limits = cycle.limits;
    this.arrays = cycle.arrays;
    this.starts = cycle.starts;
    this.preemptions = cycle.preemptions;
    this.pendingReport = cycle.pendingReport;
    this.reasons = cycle.reasons;
    this.hetTurns = cycle.hetTurns;
    this.heldBack = cycle.heldBack;
    this.waiting = waiting;
    this.blocked = cycle.blocked;
    this.backfill = SchedulerParameters.hasBackfill(config);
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
      if (paused.isEmpty() && hetTurns.first(job, blocked, preemptions, waiting, backfill)) {
        inFront.add(job.id());
        open.add(entry);
      }
      if (backfill && !starts.has(job) && hetTurns.isQueued(job)) {
        blockPartitionsOf(job);
      }
      return;
    }
    if (starts.has(job) || preemptions.hasClaim(job)) {
      return;
    }
    JobReason notYet = Eligibility.reason(config, job, now);
    if (notYet == JobReason.BEGIN_TIME && arrays.isFull(job)) {
      notYet = JobReason.ARRAY_TASK_LIMIT;
    }
    if (notYet != null) {
      // what was said about a hold stays
      pendingReport.put(job, notYet, notYet == job.reason() ? job.stateDescription() : null);
      return;
    }
    if (StartDeadline.isMissed(job, now)) {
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

  /** Neither limits nor access lists keep a component from leaving later jobs to backfill. */
  private void blockPartitionsOf(Job component) {
    if (hetTurns.isFutile(component)) {
      return;
    }
    for (Partition partition : JobQueue.byTier(snapshot, component)) {
      if (!blocked.has(partition) && partitionFilter.isQueuedIn(component, partition)) {
        blocked.block(partition);
      }
    }
  }

  private boolean isBehindOthers(JobQueue.Entry entry) {
    return entry.partition() != null
        && blocked.has(entry.partition())
        && entry.job().request().reservation() == null
        && !HetGroups.isComponent(entry.job());
  }

  /** A named reservation without nodes counts as one that has not begun. */
  private boolean isBeforeItsReservation(Job job) {
    if (job.request().reservation() == null || arrays.isFull(job)) {
      return false;
    }
    return MagneticReservations.of(job.request()) == null
        ? !Reservations.areUsable(snapshot.reservations(), job.request(), now)
        : !Reservations.haveBegun(snapshot.reservations(), job.request(), now);
  }

  /**
   * A job gets no slot before its reservation begins. A turn in a MAGNETIC one still reaches
   * slurmctld's selection, which leaves the reserved nodes to backfill.
   */
  private void awaitReservation(JobQueue.Entry entry) {
    Job job = entry.job();
    if (MagneticReservations.of(job.request()) == null) {
      // it is in no queue yet, so no partition counts as tried
      waiting.of(job).denied(JobReason.RESERVATION, null);
      return;
    }
    if (!partitionFilter.isQueuedIn(job, entry.partition())) {
      return; // a reservation draws in only queued jobs, so the partition's reason stays
    }
    waiting.of(job).refused(entry, JobReason.RESERVATION, null);
    if (!backfill || limits.refusal(entry) != null || limits.nodeLimit(entry) != null) {
      return;
    }
    Stage stage = enter(entry);
    if (stage == Stage.TOO_FEW_NODES) {
      waiting.show(entry, stage);
    } else if (stage == Stage.SELECTION && partitionFilter.of(job, entry.partition()) == null) {
      blocked.blockReservedNodes(job.request());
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
      waitForPartition(entry);
      return false;
    }
    JobReason held = heldBack.isEmpty() ? null : heldBack.get(Held.of(entry));
    if (held != null) {
      waitForLimit(entry, held);
      leaveAwaitedNodesToBackfill(entry);
      return false;
    }
    if (job.request().reservation() != null && exceedsReservation(entry)) {
      pendingReport.withdrawStart(job);
      return false;
    }
    Stage stage = enter(entry);
    if (stage == Stage.BEHIND_OTHERS || stage == Stage.TOO_FEW_NODES) {
      waiting.show(entry, stage);
      waiting.of(job).reserved(entry);
      return false;
    }
    if (awaitsMatchingExtra(entry)) {
      return false;
    }
    NodeLimit reached = limits.nodeLimit(entry);
    if (reached != null && !awaitsCountedNodes(entry, reached)) {
      return startsWithin(entry, reached);
    }
    NodeSelector.Selected answer = choose(entry.asked(), partition);
    if (answer.allocation() != null) {
      return startsWith(entry, answer.allocation());
    }
    if (isImpossible(entry, answer.reason())) {
      showImpossible(entry);
    } else {
      waitForNodes(entry, stage, answer);
    }
    return false;
  }

  /** A job that finds too few nodes left blocks its partition, whatever else holds it. */
  private Stage enter(JobQueue.Entry entry) {
    Stage stage = reasons.stage(entry);
    if (stage == Stage.TOO_FEW_NODES) {
      blocked.block(entry.partition());
      inFront.add(entry.job().id());
    }
    return stage;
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

  /**
   * After a failed selection. A job blocks its partition if it shows {@code Resources} or, with
   * assoc_limit_stop, a limit.
   */
  private void waitForNodes(JobQueue.Entry entry, Stage stage, NodeSelector.Selected answer) {
    Job job = entry.job();
    PendingReasons.Shown shown = reasons.of(entry, stage, answer);
    // a job with several partitions also shows Resources in one that it never fits
    boolean isFutile =
        shown.reason() == JobReason.RESOURCES
            && (partitionFilter.neverFits(entry.asked(), entry.partition())
                || unplaceable.has(entry));
    if (isFutile && !entry.prefers() && unplaceable.showsBadConstraints(job)) {
      shown = shownIfUnplaceable(answer);
    }
    waiting.of(job).refused(entry, shown.reason(), shown.text());
    // slurmctld checks limits after a failed selection too, with the CPUs of the last good one
    JobReason kept =
        shown.reason() != JobReason.RESOURCES && limits.stillHolds(entry) ? job.reason() : null;
    boolean awaitsRoom = answer.reason() == JobReason.RESOURCES || answer.reserved();
    if (awaitsRoom || reasons.namesAwaitedNodes(entry)) {
      waiting.of(job).reserved(entry);
    }
    if (awaitsRoom && !(backfill && isBesideOthers(entry))) {
      preemptions.claim(entry, blocked.awaited());
    }
    boolean blocks =
        shown.reason() == JobReason.RESOURCES
            && !isFutile
            && !(entry.prefers() && preferringHoldsNobodyUp);
    // slurmctld counts whole cores and nodes even while they are busy, and then blames the limit
    JobReason limit = blocks ? likelyLimit(entry) : limitOnMissingNodes(entry, shown);
    JobReason blamed = limit == null ? kept : limit;
    if (blamed != null) {
      waiting.of(job).refused(entry, blamed, null);
    }
    if (blamed == null ? blocks : SlotPolicy.allowsSlotDespite(config, blamed)) {
      block(entry);
    } else if (backfill) {
      keepNamedNodes(entry);
      if (awaitsRoom) {
        blocked.addUnguardedSlot();
      }
    } else if (limit == null
        && answer.reserved()
        && job.request().reservation() == null
        && !entry.prefers()) {
      blocked.blockNamedIfLeft(job.request());
    }
  }

  /**
   * Null for none. slurmctld counts the CPUs of its last trial. Under select/linear it makes one on
   * drained and reserved nodes, unless the job names such a node. sched/builtin and older releases
   * also try a job at the end of any reservation that postpones it.
   */
  private JobReason limitOnMissingNodes(JobQueue.Entry entry, PendingReasons.Shown shown) {
    JobRequest request = entry.job().request();
    if (shown.reason() != JobReason.NODE_NOT_AVAILABLE
        || !AccountingSettings.enforcesLimits(config)
        || request.reservation() != null
        || NodeSelector.misses(pool, entry.asked(), entry.partition())) {
      return null;
    }
    boolean isPostponed =
        ReservedNodes.MAINTENANCE.equals(shown.text())
            || (NodeCapacity.areWholeNodes(config, request, entry.partition())
                && reasons.namesReservedNode(entry));
    boolean isTriedNow =
        SelectPlugin.isLinear(config) && (!isPostponed || request.requiredNodes() == null);
    if (isTriedNow && limits.prospect(entry.asked(), entry.partition()).isEmpty()) {
      return limits.limitWithAllNodes(entry.asked(), entry.partition());
    }
    boolean isTriedLater =
        isPostponed
            && (SchedulerParameters.isBuiltin(config)
                || !Behaviour.NO_TRIALS_BEHIND_LONG_RESERVATIONS.in(EmulatedRelease.of(config)));
    return isTriedNow || isTriedLater ? likelyLimit(entry) : null;
  }

  /** While nodes are out of service, the selection might succeed with them. */
  private static PendingReasons.Shown shownIfUnplaceable(NodeSelector.Selected answer) {
    return answer.reason() == JobReason.NODE_NOT_AVAILABLE
        ? new PendingReasons.Shown(answer.reason(), answer.text())
        : new PendingReasons.Shown(JobReason.BAD_CONSTRAINTS, null);
  }

  /**
   * Null for none. A job that could start on other nodes must keep its turn, or it may starve.
   * Without backfill, no slot would keep such nodes for it.
   */
  private JobReason likelyLimit(JobQueue.Entry entry) {
    return limits
        .likelyLimit(entry, reasons.fromNow(entry), blocked.awaited())
        .filter(limit -> backfill ? !hasAllowedPlace(entry, limit) : limits.holdOnAnyNodes(entry))
        .orElse(null);
  }

  /** True if limits allow the job's earliest place. What the last plan told saves the search. */
  private boolean hasAllowedPlace(JobQueue.Entry entry, JobReason limit) {
    Job job = entry.job();
    if (job.expectedStart() != null && !SlotPolicy.allowsSlotDespite(config, limit)) {
      return true;
    }
    return job.reason() != limit
        && !limits.holdOnAnyNodes(entry)
        && reasons
            .placeAtAnyTime(entry.asked(), entry.partition())
            .filter(nodes -> limits.refusal(job, entry.partition(), nodes) == null)
            .isPresent();
  }

  /** True if a job of an overlapping partition waits in front. */
  private boolean isBesideOthers(JobQueue.Entry entry) {
    return entry.job().request().reservation() == null && blocked.overlaps(entry.partition());
  }

  private void block(JobQueue.Entry entry) {
    blocked.block(entry.job().request(), entry.partition(), limits.blocksPartition(entry.job()));
    inFront.add(entry.job().id());
  }

  /**
   * Whatever has failed its selection, a job keeps its --nodelist from later ones. Without backfill
   * they might idle for ever, so Baton departs from slurmctld there.
   */
  private void keepNamedNodes(JobQueue.Entry entry) {
    if (backfill) {
      blocked.blockNamedIfLeft(entry.job().request());
    }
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
    return impossible.computeIfAbsent(shape, _ -> whyNever(entry));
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
            || (NodeSelector.awaitsCountedNodes(
                    reasons.fromNow(entry), entry.asked(), entry.partition(), reached)
                && hasKnownNodes(entry));
    if (awaits) {
      awaitingCounted.add(alike);
    }
    return awaits;
  }

  /**
   * Whether slurmctld's main scheduler knows the busy nodes that a job will get. If not, it counts
   * them as new. select/linear records none, and backfill leaves only those beyond bf_window.
   */
  private boolean hasKnownNodes(JobQueue.Entry entry) {
    return RequiredNodes.namesAll(snapshot, entry.job().request())
        || preemptions.considers(entry)
        || (!SelectPlugin.isLinear(config)
            && (!backfill || reasons.surelyLacksPlace(entry.asked(), entry.partition())));
  }

  /**
   * While a reservation is in its way, slurmctld does not hold a job that some node suits. It
   * checks required nodes before that, and makes an exception for the errors of a topology.
   */
  private JobReason whyNever(JobQueue.Entry entry) {
    boolean isSpared =
        !partitionFilter.suitsNoNode(entry.job(), entry.partition())
            && !NodeTrial.namesWrongNode(snapshot, entry.job().request(), entry.partition())
            && NodeSelector.meetsReservation(reasons.fromNow(entry), entry.job(), entry.partition())
            && !partitionFilter.isRefusedByTopology(entry, reasons.fromNow(entry));
    return isSpared ? JobReason.RESERVATION : JobReason.BAD_CONSTRAINTS;
  }

  /**
   * slurmctld reads access lists only when it selects nodes. Other denials cost the job its turn.
   */
  private void waitForPartition(JobQueue.Entry entry) {
    PendingJob known = waiting.of(entry.job()); // also records any other denial
    if (partitionFilter.exclusion(entry.job(), entry.partition()) != null) {
      Stage stage = enter(entry);
      waiting.showExcluded(known, entry, stage);
      if (stage == Stage.SELECTION && backfill) {
        // the lists stop it before slurmctld notices that a named node is missing
        blocked.blockNamedEvenIfMissing(entry.job().request());
      }
    }
  }

  /** Limits on TRES and licenses also come late in a turn. */
  private void waitForLimit(JobQueue.Entry entry, JobReason limit) {
    boolean comesLate = limit == JobReason.LICENSES || StartLimits.isOnTres(limit);
    if (!comesLate || partitionFilter.of(entry.job(), entry.partition()) != null) {
      waiting.showLimit(entry, limit);
      stayInLine(entry, limit, null);
      return;
    }
    Stage stage = enter(entry);
    boolean selects =
        stage == Stage.SELECTION
            && (limit != JobReason.LICENSES
                || Behaviour.LICENSES_ARE_NO_DEPENDENCY.in(EmulatedRelease.of(config)));
    if (selects && partitionFilter.isHeldDespiteLimits(entry)) {
      showImpossible(entry);
      return;
    }
    stayInLine(entry, limit, waiting.showUnconfirmed(entry, stage, limit));
    if (selects) {
      keepNamedNodes(entry);
    }
  }

  /** A limit forbids what the selection has found, and so it does for all jobs like this one. */
  private void holdBack(JobQueue.Entry entry, JobReason limit) {
    heldBack.put(Held.of(entry), limit);
    waiting.showLimit(entry, limit);
    stayInLine(entry, limit, null);
    keepNamedNodes(entry);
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
      inFront.add(job.id());
    } else if (StartLimits.isOnTres(limit)) {
      block(entry);
    }
  }

  /** True if it has room on the nodes that count against a limit. It holds up nobody otherwise. */
  private boolean startsWithin(JobQueue.Entry entry, NodeLimit reached) {
    BitSet closed = reached.others();
    closed.or(blocked.awaited());
    Allocation allocation = schedule.findNow(entry.asked(), entry.partition(), closed);
    if (allocation != null) {
      return startsWith(entry, allocation);
    }
    BitSet counted = (BitSet) blocked.named().clone();
    counted.andNot(reached.others());
    if (isBesideOthers(entry) || !counted.isEmpty()) {
      // backfill may still find room on awaited nodes that count already
      waiting.of(entry.job()).refused(entry, reached.reason(), null);
      waiting.of(entry.job()).reserved(entry);
    } else {
      holdBack(entry, reached.reason());
    }
    return false;
  }

  /** True if limits let it have what it would get. */
  private boolean startsWith(JobQueue.Entry entry, Allocation allocation) {
    Job job = entry.job();
    Partition partition = entry.partition();
    JobReason limit = limits.refusal(job, partition, allocation);
    if (limit != null) {
      if (backfill && !blocked.awaited().isEmpty() && !limits.holdOnAnyNodes(entry)) {
        heldBesideOthers.add(Held.of(entry));
      }
      holdBack(entry, limit);
      leaveAwaitedNodesToBackfill(entry);
      return false;
    }
    schedule.started(job, partition, allocation);
    starts.add(job, partition, allocation, entry.prefers());
    limits.started(job, partition, allocation);
    return true;
  }

  /** The job in front may never start, so the nodes that it awaits must not be ruled out. */
  private void leaveAwaitedNodesToBackfill(JobQueue.Entry entry) {
    if (!heldBesideOthers.isEmpty() && heldBesideOthers.contains(Held.of(entry))) {
      waiting.of(entry.job()).reserved(entry);
    }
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
    NodePool open = pool.during(now, end).without(blocked.awaited());
    NodeSelector.Selected answer = NodeSelector.choose(open, job, partition);
    if (answer.allocation() == null) {
      failed.put(shape, answer);
    }
    return answer;
  }
}
