package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.command.JobWait;
import baton.controller.command.NodeReplacement;
import baton.controller.fault.Failures;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.collection.OrderedTable;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * One look at the whole queue, in as many parts as there is time for: what was given out so far,
 * and which partitions have a job waiting in front. Not for sharing between threads.
 */
final class SchedulingCycle implements Plan.Sequel {

  /** Tasks that start of an array that arrives during a plan. */
  private static final int MOST_OF_ARRAY = 20;

  /** Tasks of one array that start at a time: the others are the next round's. */
  private static final int MOST_STARTS_OF_ARRAY = 2_000;

  /** Jobs of which one part of a plan tells why they wait: every client waits for that command. */
  private static final int MOST_TOLD = 2_000;

  private final ClusterConfig config;
  private final Instant now;
  private final NodePool pool;
  private final OrderedTable<ReservationName, Reservation> reservations;

  /** Nodes that reservations get first; the first part of the plan has them. */
  private List<NodeReplacement> replacements;

  private final BackfillSchedule schedule;
  private final boolean backfill;
  private final BackfillLimits places;
  private final PartitionFilter partitionFilter;
  private final BlockedPartitions blocked;
  private final Set<PartitionName> paused;
  private final LimitsAndLicenses limits;
  private final Map<RequestShape, NodeSelector.Selected> failed = new HashMap<>();
  private final Map<Held, JobReason> heldBack = new HashMap<>();

  /** The same for the places that backfill has found. */
  private final Map<Held, JobReason> forbidden = new HashMap<>();

  /** Jobs at a limit on nodes that wait for nodes which count already. */
  private final Set<Held> awaitingCounted = new HashSet<>();

  private final Map<RequestShape, JobReason> impossible = new HashMap<>();

  private final ArrayRun arrays;
  private final PlannedStarts starts;
  private final PlannedPreemptions preemptions;
  private final PendingReport pendingReport = new PendingReport();
  private final PendingReasons reasons;

  /** Jobs that show their limit only if backfill has a place for them. */
  private final List<Limited> unconfirmed = new ArrayList<>();

  private final HetBackfill hetTurns;
  private final Map<JobId, PendingJob> waiting = new LinkedHashMap<>();
  private final boolean preferringHoldsNobodyUp;
  private final Iterator<JobQueue.Entry> queue;

  /** Turns that found no room, in order: each is given another chance once all had their turn. */
  private final List<JobQueue.Entry> open = new ArrayList<>();

  private final Set<JobId> inFront = new HashSet<>();
  private final Failures failures = new Failures();
  private int settled;
  private boolean isQuick;
  private boolean tellsReasons = true;
  private boolean isBackfillOver;
  private boolean isTold;
  private int tried;

  /** What a job's turn is for. */
  private enum Turn {
    /** To start at once, or to see why not. */
    FIRST,
    /** To find a place in the timetable. */
    AGAIN,
    /** To start on what is left: it came in after the others. */
    LATE
  }

  /** Jobs that limits keep from having what they would get: within a plan no more becomes free. */
  private record Held(RequestShape shape, AssociationId association, QosId qos) {
    static Held of(JobQueue.Entry entry) {
      Job job = entry.job();
      return new Held(
          RequestShape.of(entry.asked(), entry.partition()), job.associationId(), job.qosId());
    }
  }

  private record Limited(JobQueue.Entry entry, JobReason limit, PendingReasons.Shown otherwise) {}

  SchedulingCycle(ClusterState snapshot, Instant now) {
    this(snapshot, now, new NodePool(snapshot, now));
  }

  SchedulingCycle(ClusterState snapshot, Instant now, NodePool pool) {
    this.config = snapshot.config();
    this.now = now;
    this.pool = pool;
    this.reservations = snapshot.reservations();
    this.replacements = pool.replaceNodes();
    this.schedule =
        new BackfillSchedule(
            snapshot, pool, now, SchedulerParameters.BF_WINDOW.in(snapshot.config()));
    this.places = new BackfillLimits(snapshot.config(), schedule);
    this.partitionFilter = new PartitionFilter(snapshot, now);
    this.blocked = new BlockedPartitions(snapshot);
    this.paused = CompleteWait.pausedPartitions(snapshot, now);
    this.isBackfillOver = !paused.isEmpty();
    this.limits = new LimitsAndLicenses(snapshot, pool, now);
    this.arrays = new ArrayRun(snapshot);
    this.starts = new PlannedStarts(snapshot, arrays, pool);
    this.preemptions = new PlannedPreemptions(snapshot, now, pool, schedule, limits, arrays);
    this.reasons = new PendingReasons(snapshot, now, pool, partitionFilter, schedule, limits);
    this.hetTurns =
        new HetBackfill(
            now,
            new HetPlacement(snapshot, now, partitionFilter),
            schedule,
            places,
            limits,
            starts,
            pendingReport);
    this.backfill = SlotPolicy.hasBackfill(config);
    // without what it prefers the job is looked at right after this
    this.preferringHoldsNobodyUp =
        Behaviour.PREFERENCES_HOLD_NOBODY_UP.in(EmulatedRelease.of(snapshot.config()));
    this.queue = JobQueue.of(snapshot, snapshot.pendingJobs(), now, failures).iterator();
  }

  /**
   * The starts alone. Places in the future matter only to jobs behind them that could start now, so
   * it ends when none of those is left.
   */
  List<JobStart> starts(Budget budget) {
    tellsReasons = false;
    while (queue.hasNext() && budget.allowsAnother()) {
      attempt(queue.next(), Turn.FIRST);
    }
    int end = queue.hasNext() || isBackfillOver ? 0 : open.size();
    while (settled < end && budget.allowsAnother()) {
      if (mayStartNow(open.get(end - 1))) {
        attempt(open.get(settled++), Turn.AGAIN);
      } else {
        end--;
      }
    }
    return starts.take();
  }

  /** The next part of a plan that has only the first turns. */
  Plan inOrder(Budget budget) {
    isQuick = true;
    tellsReasons = false;
    int examined = 0;
    while (queue.hasNext() && budget.allowsAnother()) {
      JobQueue.Entry entry = queue.next();
      if (!isBehindOthers(entry) || isPreemptorWithLicenses(entry.job())) {
        examined++;
        attempt(entry, Turn.FIRST);
      }
    }
    return new Plan(
        takeReplacements(),
        starts.take(),
        preemptions.take(),
        List.of(),
        examined,
        0,
        !queue.hasNext(),
        0,
        this,
        failures.take());
  }

  private boolean isBehindOthers(JobQueue.Entry entry) {
    return entry.partition() != null
        && blocked.has(entry.partition())
        && entry.job().request().reservation() == null
        && !HetGroups.isComponent(entry.job());
  }

  private List<NodeReplacement> takeReplacements() {
    List<NodeReplacement> taken = replacements;
    replacements = List.of();
    return taken;
  }

  private boolean mayStartNow(JobQueue.Entry entry) {
    try {
      return HetGroups.isComponent(entry.job())
          || schedule.mayHaveRoomNow(entry.asked(), entry.partition());
    } catch (RuntimeException | StackOverflowError cause) {
      return true; // its turn deals with the failure
    }
  }

  @Override
  public Plan goOn(Budget budget) {
    if (isQuick) {
      return inOrder(budget);
    }
    int lookedBefore = looks();
    int startedBefore = places.started();
    int examined = 0;
    boolean inTime = true;
    while (inTime && queue.hasNext()) {
      inTime = budget.allowsAnother();
      if (inTime) {
        examined++;
        attempt(queue.next(), Turn.FIRST);
      }
    }
    while (inTime && !isBackfillOver && settled < open.size()) {
      inTime = budget.allowsAnother();
      if (inTime) {
        attempt(open.get(settled++), Turn.AGAIN);
      }
    }
    if (inTime && !isTold) {
      unconfirmed.forEach(this::confirm);
      waiting.values().forEach(this::tell);
      hetTurns.tellRest();
      isTold = true;
    }
    List<JobWait> told = isTold ? pendingReport.take(MOST_TOLD) : List.of();
    boolean complete = isTold && pendingReport.isEmpty();
    int looked = looks() - lookedBefore;
    int passed = places.started() - startedBefore;
    return new Plan(
        takeReplacements(),
        starts.take(),
        preemptions.take(),
        told,
        examined,
        looked,
        complete,
        passed,
        this,
        failures.take());
  }

  @Override
  public Set<JobId> jobsInFront() {
    return Collections.unmodifiableSet(inFront);
  }

  @Override
  public Instant nextPreemption() {
    return preemptions.nextChange();
  }

  @Override
  public void endBackfill() {
    if (!isTold) {
      isBackfillOver = true;
    }
  }

  private int looks() {
    return tried + schedule.tried();
  }

  @Override
  public Plan add(ClusterState current, Collection<JobId> arrived) {
    List<Job> jobs = arrived.stream().flatMap(id -> current.jobs().get(id).stream()).toList();
    // an earlier arrival that a limit or license holds has no place here, and would be overtaken
    boolean mayStart = backfill && !isBackfillOver && !SlotPolicy.plansHeldJobs(config);
    for (JobQueue.Entry entry : JobQueue.of(current, mayStart ? jobs : List.of(), now, failures)) {
      attempt(entry, Turn.LATE);
    }
    return new Plan(
        List.of(),
        starts.take(),
        preemptions.take(),
        List.of(),
        arrived.size(),
        0,
        true,
        0,
        this,
        failures.take());
  }

  private void startIfReady(JobQueue.Entry entry) {
    Job job = entry.job();
    boolean ready =
        !HetGroups.isComponent(job)
            && !preemptions.hasClaim(job)
            && !starts.has(job)
            && !StartDeadline.isMissed(job, now)
            && Eligibility.reason(job, now) == null
            && partitionFilter.of(job, entry.partition()) == null
            && limits.refusal(entry) == null;
    if (ready) {
      startAmongOthers(job, entry);
    }
  }

  /** A job's turn; where it throws, the job gets nothing in this plan, and no other is touched. */
  private void attempt(JobQueue.Entry entry, Turn turn) {
    int before = starts.count();
    try {
      switch (turn) {
        case FIRST -> consider(entry);
        case AGAIN -> settle(entry);
        case LATE -> startIfReady(entry);
      }
    } catch (RuntimeException | StackOverflowError cause) {
      starts.leaveOut(entry.job(), before);
      failures.add(JobQueue.TASK, entry.job().id(), entry.job(), cause);
    }
  }

  private void startAmongOthers(Job job, JobQueue.Entry entry) {
    boolean more = !arrays.isFull(job);
    for (int i = 0; more && i < MOST_OF_ARRAY; i++) {
      BackfillSchedule.PlannedStart place = place(entry, false);
      more = place != null;
      if (more) {
        starts.add(job, place.partition(), place.allocation(), entry.prefers());
        limits.started(job, place.partition(), place.allocation());
        more = arrays.hasNext(job) && !arrays.isFull(job) && limits.refusal(entry) == null;
      }
    }
  }

  private void consider(JobQueue.Entry entry) {
    Job job = entry.job();
    if (HetGroups.isComponent(job)) {
      // slurmctld starts these only in backfill, which CompleteWait pauses everywhere
      if (paused.isEmpty() && hetTurns.first(job, blocked, reasons, backfill)) {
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
    PendingJob known = waiting.get(job.id());
    if (backfill && known != null && known.isOpenAt(entry)) {
      open.add(entry);
      if (isPreemptorWithLicenses(job) && !preemptions.hasAllClaims(job)) {
        // It renews its claim in backfill. Before that, any partition could take its licenses.
        blocked.blockEverything();
      }
    }
  }

  private static boolean isPreemptorWithLicenses(Job job) {
    return PreemptionPolicy.awaitsRoom(job) && job.request().licenses() != null;
  }

  private boolean isBeforeItsReservation(Job job) {
    return job.request().reservation() != null
        && !Reservations.haveBegun(reservations, job.request(), now)
        && !arrays.isFull(job);
  }

  /** Until its reservation begins, slurmctld checks neither a job's partition nor its limits. */
  private void awaitReservation(JobQueue.Entry entry) {
    PendingJob known = waitingFor(entry.job());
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
    waitingFor(entry.job()).reserved(entry);
    boolean claims = !isBehindOthers(entry) && preemptions.claimAll(entry, blocked.awaited());
    if (claims) {
      waitingFor(entry.job()).refused(entry, JobReason.RESOURCES, null);
      inFront.add(entry.job().id());
    }
    return claims;
  }

  /** True if the job, or a task of it, was started. */
  private boolean startsNow(JobQueue.Entry entry) {
    Job job = entry.job();
    Partition partition = entry.partition();
    if (partitionFilter.of(job, partition) != null) {
      waitDenied(entry);
      return false;
    }
    JobReason held = heldBack.isEmpty() ? null : heldBack.get(Held.of(entry));
    if (held != null) {
      waitForLimit(entry, held);
      return false;
    }
    boolean apart = job.request().reservation() != null;
    if (apart && partitionFilter.isReservationTooSmall(job, partition)) {
      return false; // slurmctld passes it over, and says nothing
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

  /** Records why the selection failed. True if the job can start once other jobs have ended. */
  private boolean awaitsBusyNodes(JobQueue.Entry entry, NodeSelector.Selected answer) {
    boolean never = isImpossible(entry, answer.reason());
    if (never) {
      showImpossible(entry);
    } else {
      show(entry, answer);
    }
    boolean lacksResources = !never && answer.reason() == JobReason.RESOURCES;
    if (lacksResources || answer.reserved()) {
      preemptions.claim(entry, blocked.named());
      waitingFor(entry.job()).reserved(entry);
    } else if (!never && namesAwaitedNodes(entry)) {
      waitingFor(entry.job()).reserved(entry);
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
    waitingFor(entry.job()).refused(entry, reasonOfImpossible(entry), null);
  }

  private JobReason reasonOfImpossible(JobQueue.Entry entry) {
    RequestShape shape = RequestShape.of(entry.asked(), entry.partition());
    return impossible.computeIfAbsent(shape, unused -> whyNever(entry));
  }

  /** True if too few nodes match its --extra. It is not held: their Extra may change any time. */
  private boolean awaitsMatchingExtra(JobQueue.Entry entry) {
    boolean awaits = partitionFilter.lacksMatchingExtra(entry);
    if (awaits) {
      waitingFor(entry.job()).refused(entry, JobReason.CONSTRAINTS, null);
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

  /** The turn of a job in a partition that denies it. It keeps no place and holds up nobody. */
  private void waitDenied(JobQueue.Entry entry) {
    PendingJob known = waitingFor(entry.job());
    PendingReasons.Shown shown =
        tellsReasons ? reasons.ofDenied(entry, known.reason(), backfill) : null;
    if (shown != null) {
      known.denied(shown.reason(), shown.text());
    }
  }

  /** The job is due a turn in backfill, whatever reason it shows. */
  private void waitForNodes(JobQueue.Entry entry) {
    show(entry, null);
    waitingFor(entry.job()).reserved(entry);
  }

  private void show(JobQueue.Entry entry, NodeSelector.Selected found) {
    PendingReasons.Shown shown = tellsReasons ? reasons.of(entry, found) : PendingReasons.RESOURCES;
    waitingFor(entry.job()).refused(entry, shown.reason(), shown.text());
  }

  private void showLimit(Job job, JobReason limit) {
    pendingReport.put(job, limit, null);
    PendingJob known = waiting.get(job.id());
    if (known != null && known.reason() == JobReason.RESERVATION) {
      known.denied(null, null); // from its turn in a MAGNETIC reservation that has not begun
    }
  }

  private void waitForLimit(JobQueue.Entry entry, JobReason limit) {
    showLimit(entry.job(), limit);
    PendingReasons.Shown otherwise = tellsReasons ? reasons.insteadOf(entry, limit) : null;
    if (otherwise != null) {
      unconfirmed.add(new Limited(entry, limit, otherwise));
    }
    stayInLine(entry, limit, otherwise);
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
    waitingFor(job).refused(entry, shown.reason(), shown.text());
    waitingFor(job).reserved(entry);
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

  /** Without backfill, a job shows the limit that it has shown before. */
  private void confirm(Limited held) {
    Job job = held.entry().job();
    try {
      boolean shows =
          (backfill && !isBackfillOver)
              ? reasons.backfillFinds(held.entry(), held.limit())
              : job.reason() == held.limit();
      if (!shows && !starts.has(job)) {
        pendingReport.put(job, held.otherwise().reason(), held.otherwise().text());
      }
    } catch (RuntimeException | StackOverflowError cause) {
      failures.add(JobQueue.TASK, job.id(), job, cause);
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
      showLimit(entry.job(), reached.reason());
      stayInLine(entry, reached.reason(), null);
      return false;
    }
    return startsWith(entry, allocation);
  }

  /**
   * Keeps a place in the timetable; null for none. A place that limits forbid is left to others.
   *
   * @param later whether one will do that begins later; none does for a job at a limit on nodes
   */
  private BackfillSchedule.PlannedStart place(JobQueue.Entry entry, boolean later) {
    return keep(entry, () -> find(entry, later));
  }

  private BackfillSchedule.PlannedStart keep(
      JobQueue.Entry entry, Supplier<BackfillSchedule.PlannedStart> search) {
    JobReason limit = forbidden.isEmpty() ? null : forbidden.get(Held.of(entry));
    if (limit == null) {
      BackfillSchedule.PlannedStart place = search.get();
      if (place == null) {
        return null;
      }
      limit = limits.refusal(entry.job(), place.partition(), place.allocation());
      if (limit == null) {
        schedule.keep(entry.asked(), place.partition(), place.allocation(), place.start());
        return place;
      }
      forbidden.put(Held.of(entry), limit);
    }
    waitingFor(entry.job()).limited(limit);
    return null;
  }

  private BackfillSchedule.PlannedStart find(JobQueue.Entry entry, boolean later) {
    NodeLimit reached = limits.nodeLimit(entry);
    if (reached == null) {
      return later
          ? places.place(entry.asked(), entry.partition())
          : places.placeNow(entry.asked(), entry.partition());
    }
    Held alike = Held.of(entry);
    BackfillSchedule.PlannedStart place =
        heldBack.containsKey(alike)
            ? null
            : places.placeNow(entry.asked(), entry.partition(), reached.others());
    if (place == null) {
      heldBack.putIfAbsent(alike, reached.reason());
    }
    return place;
  }

  /** True if limits let it have what it would get. */
  private boolean startsWith(JobQueue.Entry entry, Allocation allocation) {
    Job job = entry.job();
    Partition partition = entry.partition();
    JobReason limit = limits.refusal(job, partition, allocation);
    if (limit != null) {
      heldBack.put(Held.of(entry), limit);
      showLimit(job, limit);
      stayInLine(entry, limit, null);
      return false;
    }
    schedule.started(job, partition, allocation);
    starts.add(job, partition, allocation, entry.prefers());
    limits.started(job, partition, allocation);
    return true;
  }

  private PendingJob waitingFor(Job job) {
    return waiting.computeIfAbsent(job.id(), id -> partitionFilter.waiting(job));
  }

  /**
   * Gives a job that found nothing now a place in the timetable of one partition; of an array
   * several tasks get one, and the first that must wait tells for how long.
   */
  private void settle(JobQueue.Entry entry) {
    Job job = entry.job();
    if (HetGroups.isComponent(job)) {
      hetTurns.again(job, preemptions);
      return;
    }
    PendingJob behind = waiting.get(job.id());
    boolean more = !starts.has(job);
    if (more
        && schedule.lacksLicenses(entry.asked(), entry.partition(), now)
        && Behaviour.BACKFILL_BLAMES_LICENSES.in(EmulatedRelease.of(config))) {
      behind.denied(JobReason.LICENSES, null);
    }
    boolean reserves = limits.mayReserve(job) && SlotPolicy.allowsSlot(config, entry, behind);
    boolean preempts = preemptions.considers(entry);
    while (more
        && !preemptions.hasClaim(job)
        && !arrays.isFull(job)
        && limits.refusal(entry) == null) {
      BackfillSchedule.PlannedStart place = place(entry, reserves && !preempts);
      if (place == null) {
        break;
      }
      if (place.start().equals(now)) {
        places.countStart();
        starts.add(job, place.partition(), place.allocation(), entry.prefers());
        limits.started(job, place.partition(), place.allocation());
        more = arrays.hasNext(job);
      } else {
        behind.reserve(place);
      }
      more =
          more
              && JobArrays.isUnsplit(job)
              && behind.reserved() < SlotPolicy.arraySlots(config, job);
    }
    if (preempts && !starts.has(job) && places.allows(job, entry.partition())) {
      settlePreemptor(entry, reserves);
    }
    if (more
        && reserves
        && !preemptions.hasClaim(job)
        && !arrays.isFull(job)
        && SlotPolicy.plansHeldJobs(config)) {
      keepSlotIfHeld(entry, behind);
    }
  }

  /** Gives a later place to a job that a limit or license holds. It never starts the job. */
  private void keepSlotIfHeld(JobQueue.Entry entry, PendingJob behind) {
    JobReason limit = limits.refusal(entry);
    if (limit == null) {
      Held alike = Held.of(entry);
      limit = forbidden.getOrDefault(alike, heldBack.get(alike));
    }
    if (limit == null
        || !SlotPolicy.allowsSlotDespite(config, limit)
        || !places.keepsLater(entry.job(), entry.partition())) {
      return;
    }
    BackfillSchedule.PlannedStart place = places.place(entry.asked(), entry.partition());
    // nodes that are only cleaning up count as free: that is when smaller jobs would slip in
    if (place != null
        && !place.start().isAfter(now.plusSeconds(1))
        && limit != JobReason.LICENSES) {
      behind.denied(limit, null);
      place = schedule.postpone(entry.asked(), entry.partition(), limit);
    }
    if (place != null && place.start().isAfter(now)) {
      schedule.keep(entry.asked(), place.partition(), place.allocation(), place.start());
      behind.reserve(place);
    }
  }

  /** Claims room now, or keeps the earliest place that preemption can clear later. */
  private void settlePreemptor(JobQueue.Entry entry, boolean reserves) {
    Job job = entry.job();
    Partition partition = entry.partition();
    Optional<BackfillSchedule> outlook = preemptions.outlook(entry);
    if (outlook.map(view -> view.mayHaveRoomNow(entry.asked(), partition)).orElse(true)) {
      preemptions.claimAll(entry, new BitSet());
    }
    PendingJob behind = waiting.get(job.id());
    boolean more =
        reserves
            && !preemptions.hasClaim(job)
            && !arrays.isFull(job)
            && limits.refusal(entry) == null
            && limits.nodeLimit(entry) == null;
    while (more) {
      BackfillSchedule.PlannedStart place =
          keep(entry, () -> places.place(entry.asked(), partition, outlook.orElse(schedule)));
      if (place == null || !place.start().isAfter(now)) {
        return;
      }
      behind.reserve(place);
      more = JobArrays.isUnsplit(job) && behind.reserved() < SlotPolicy.arraySlots(config, job);
    }
  }

  /**
   * Tells why a job waits, and for how long. Of one that its partitions passed over in silence
   * nothing is said.
   */
  private void tell(PendingJob behind) {
    try {
      tell(behind.job(), behind);
    } catch (RuntimeException | StackOverflowError cause) {
      failures.add(JobQueue.TASK, behind.job().id(), behind.job(), cause);
    }
  }

  private void tell(Job job, PendingJob behind) {
    if (starts.has(job) || behind.reason() == null) {
      return;
    }
    JobReason reason = behind.reason();
    reason = JobArrays.isPart(job) ? arrays.refused(job, reason) : reason;
    BackfillSchedule.PlannedStart later = behind.later();
    if (later == null && arrays.isFull(job) && !preemptions.hasClaim(job)) {
      pendingReport.put(job, JobReason.ARRAY_TASK_LIMIT, null);
    } else if (later == null && behind.limit() != null) {
      pendingReport.put(job, behind.limit(), null);
    } else {
      Instant start = later == null ? null : later.start();
      String nodes = later == null ? null : PendingReport.nodes(later.allocation());
      // a text would hide the reason that the job takes from its array
      String text = reason == behind.reason() ? behind.text() : null;
      pendingReport.put(job, reason, text, start, nodes, behind.tried());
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
    NodePool open = pool.during(now, end).without(blocked.named());
    NodeSelector.Selected answer = NodeSelector.choose(open, job, partition);
    if (answer.allocation() == null) {
      failed.put(shape, answer);
    }
    return answer;
  }
}
