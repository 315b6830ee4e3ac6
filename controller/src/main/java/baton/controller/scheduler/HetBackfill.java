package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.CycleContext.Held;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.PendingReport;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The turns of heterogeneous jobs. All components start at one moment, each in a partition of its
 * own choice, and backfill keeps places for them at one moment too. Lives within one planning.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/sched/backfill/backfill.c.
 */
final class HetBackfill {
  private final Instant now;
  private final HetPlacement run;
  private final BackfillSchedule schedule;
  private final BackfillLimits places;
  private final LimitsAndLicenses limits;
  private final PlannedStarts starts;
  private final PendingReport pendingReport;
  private final PendingReasons reasons;
  private final PartitionFilter partitionFilter;
  private final UnplaceableJobs unplaceable;

  private final Set<JobId> hadTurn = new HashSet<>();

  /** Leaders of the jobs that block nobody, because idle nodes would not help them. */
  private final Set<JobId> futile = new HashSet<>();

  /** What the first turn found, by leader, until the second one. */
  private final Map<JobId, HetPlacement.Attempt> open = new HashMap<>();

  /**
   * Components that exceed a limit together. Later jobs like them are spared the search for nodes.
   */
  private final Map<List<Demand>, Exceeded> heldTogether = new HashMap<>();

  /** A limit, and the offset of the component that exceeds it. */
  private record Exceeded(JobReason limit, long offset) {}

  private record Demand(Held alike, List<PartitionName> partitions) {
    static Demand of(Job job, Partition partition) {
      return new Demand(Held.of(job, partition), job.request().partitions());
    }
  }

  HetBackfill(CycleContext cycle) {
    this.now = cycle.now;
    this.run = new HetPlacement(cycle.snapshot, now, cycle.partitionFilter);
    this.schedule = cycle.schedule;
    this.places = cycle.places;
    this.limits = cycle.limits;
    this.starts = cycle.starts;
    this.pendingReport = cycle.pendingReport;
    this.reasons = cycle.reasons;
    this.partitionFilter = cycle.partitionFilter;
    this.unplaceable = cycle.unplaceable;
  }

  /** True if the job's first turn has found that it must block nobody. */
  boolean isFutile(Job component) {
    return futile.contains(component.hetJobId());
  }

  /**
   * Starts all components if no job in front waits for their nodes. The job has its turn with the
   * component that ranks highest: later jobs in that one's partition would starve it otherwise.
   *
   * @return true if the job is due a turn in backfill
   */
  boolean first(
      Job component,
      BlockedPartitions blocked,
      PlannedPreemptions preemptions,
      PendingJobs waiting,
      boolean backfill) {
    if (hadTurn.contains(component.hetJobId()) || run.leavesTurnToOthers(component)) {
      return false;
    }
    hadTurn.add(component.hetJobId());
    HetPlacement.Attempt examined = run.examine(component);
    if (backfill && mustReclaimLicenses(examined, preemptions)) {
      boolean isInFront =
          blocked.named().isEmpty() && examined.open().stream().noneMatch(blocked::overlaps);
      if (isInFront && preemptions.claimTogether(run, examined.components())) {
        tell(examined);
        return false;
      }
      leaveToBackfill(examined.because(JobReason.LICENSES), blocked);
      return true;
    }
    if (examined.open().isEmpty() || hasHeldComponent(examined)) {
      waiting.tellInTurn(component, () -> tellObstacles(examined));
      return false;
    }
    Exceeded known = heldTogether.isEmpty() ? null : heldTogether.get(demands(examined));
    if (known != null) {
      waiting.tellInTurn(component, () -> tell(examined.components(), known, false));
      return false;
    }
    // slurmctld starts such a job only in backfill, and so never in the way of a slot
    HetPlacement.Attempt answer =
        blocked.hasUnguardedSlots()
            ? examined.because(JobReason.PRIORITY)
            : run.find(
                examined,
                blocked::overlaps,
                (job, where) -> schedule.findNow(job, where, blocked.named()));
    if (!answer.places().isEmpty()) {
      start(answer.places());
      return false;
    }
    // the checks are costly, and pointless if the job would block nothing new
    if (!blocked.covers(answer)) {
      List<HetPlacement.ComponentStart> likely = onIdleNodes(answer.components());
      JobReason limit = limits.refusalTogether(asStarts(likely));
      if (limit != null) {
        heldTogether.put(demands(answer), exceeded(likely, limit));
        answer = answer.because(limit);
      } else if (likely.isEmpty() && waitsInVain(answer, backfill)) {
        futile.add(component.hetJobId());
      } else if (limits.blocksPartition(component)) {
        blocked.block(answer);
      }
    }
    if (backfill) {
      leaveToBackfill(answer, blocked);
      return true;
    }
    tell(answer);
    return false;
  }

  private void leaveToBackfill(HetPlacement.Attempt answer, BlockedPartitions blocked) {
    open.put(answer.components().get(0).hetJobId(), answer);
    if (answer.components().stream().anyMatch(PreemptionPolicy::awaitsRoomWithLicenses)) {
      // It renews its claim in backfill. Before that, any partition could take its licenses.
      blocked.blockEverything();
    }
  }

  /** True if the components together lack licenses, and may preempt for them. */
  private boolean mustReclaimLicenses(HetPlacement.Attempt answer, PlannedPreemptions preemptions) {
    List<Job> components = answer.components();
    return preemptions.mayLift(JobReason.LICENSES)
        && !answer.open().isEmpty()
        && components.stream().anyMatch(job -> job.request().licenses() != null)
        && preemptions.considers(run, components)
        && components.stream()
            .map(this::limitOf)
            .filter(Objects::nonNull)
            .allMatch(preemptions::mayLift)
        && limits.refusalTogether(asStarts(onIdleNodes(components))) == JobReason.LICENSES;
  }

  private boolean hasHeldComponent(HetPlacement.Attempt answer) {
    return answer.components().stream().anyMatch(job -> limitOf(job) != null);
  }

  /** The limit or license that holds a component in all its partitions; null for none. */
  private JobReason limitOf(Job component) {
    JobReason limit = null;
    for (Partition partition : run.partitionsOf(component)) {
      limit = limits.refusal(component, partition);
      if (limit == null) {
        break;
      }
    }
    return limit;
  }

  /**
   * For a job without places on idle nodes. If its components only fail together, backfill starts
   * the jobs behind it. It may also fit when nodes return, as they do after powering down.
   */
  private boolean waitsInVain(HetPlacement.Attempt answer, boolean backfill) {
    return (!backfill && answer.open().stream().noneMatch(partitionFilter::hasUnavailableNodes))
        || answer.components().stream()
            .anyMatch(job -> unplaceable.fitsNone(job, run.partitionsOf(job)));
  }

  /** slurmctld counts components by priority, and blames the first that exceeds a limit. */
  private Exceeded exceeded(List<HetPlacement.ComponentStart> found, JobReason limit) {
    List<StartLimits.Start> order = new ArrayList<>(asStarts(found));
    order.sort(Comparator.comparingLong(one -> -run.priority(one.job())));
    int count = 1;
    while (count < order.size() && limits.refusalTogether(order.subList(0, count)) != limit) {
      count++;
    }
    return new Exceeded(limit, order.get(count - 1).job().hetOffset());
  }

  /**
   * @param hasPlaces true if they exceed the limit on places in sight, and not just on idle nodes
   */
  private void tell(List<Job> components, Exceeded exceeded, boolean hasPlaces) {
    for (Job job : components) {
      if (run.awaitsReservation(job)) {
        tellObstacle(job, components, false);
        continue;
      }
      boolean isCause =
          job.hetOffset() == exceeded.offset() || exceeded.limit() == JobReason.LICENSES;
      JobReason limit = isCause ? exceeded.limit() : limitOfPlace(job);
      boolean shows = limit != null && (hasPlaces || !isOutOfSight(job, components, limit));
      pendingReport.put(job, shows ? limit : JobReason.RESOURCES, null);
    }
  }

  /**
   * The limit that a component's own place exceeds; null for none. slurmctld's backfill checks that
   * for each component, whatever holds the others. The last partition that has a place decides.
   */
  private JobReason limitOfPlace(Job component) {
    if (!AccountingSettings.enforcesLimits(run.config())
        || !SchedulerParameters.hasBackfill(run.config())) {
      return null;
    }
    List<Partition> partitions = run.partitionsOf(component);
    for (int i = partitions.size() - 1; i >= 0; i--) {
      Partition partition = partitions.get(i);
      Optional<Allocation> place = reasons.placeAlone(component, partition);
      if (place.isPresent()) {
        return place
            .map(nodes -> limits.refusal(component, partition, nodes))
            .filter(StartLimits::isOnTres)
            .orElse(null);
      }
    }
    return null;
  }

  private void tellLimit(List<HetPlacement.ComponentStart> found, JobReason limit) {
    tell(
        found.stream().map(HetPlacement.ComponentStart::job).toList(),
        exceeded(found, limit),
        true);
  }

  private List<HetPlacement.ComponentStart> onIdleNodes(List<Job> components) {
    return run.places(components, (job, where) -> limits.prospect(job, where).orElse(null));
  }

  private List<Demand> demands(HetPlacement.Attempt answer) {
    return answer.components().stream()
        .map(job -> Demand.of(job, run.partitionsOf(job).get(0)))
        .toList();
  }

  /** Reports the jobs that got no second turn. */
  void tellRest() {
    open.values().forEach(this::tell);
  }

  /** Starts all components in a gap of the timetable, or keeps the earliest places for them. */
  void again(Job component, PlannedPreemptions preemptions) {
    HetPlacement.Attempt answer = open.remove(component.hetJobId());
    boolean isAllowed = places.allows(component, run.partitionsOf(component).get(0));
    if (isAllowed && mustReclaimLicenses(answer, preemptions)) {
      boolean claims = preemptions.claimTogether(run, answer.components());
      tell(answer.because(claims ? JobReason.RESOURCES : JobReason.LICENSES));
      return;
    }
    if (hasHeldComponent(answer)) {
      tellObstacles(answer);
      return;
    }
    List<Job> components = answer.components();
    boolean preempts = isAllowed && preemptions.considers(run, components);
    boolean reserves = limits.mayReserve(component);
    BackfillSchedule.Together found =
        places.together(run, components, reserves && !preempts, schedule);
    // Places that depended on preemptable jobs would move into the room that others clear.
    Function<List<Job>, BackfillSchedule> outlook =
        jobs -> preempts ? preemptions.outlook(jobs, run::partitionsOf).orElse(schedule) : schedule;
    Function<Job, BackfillSchedule> views = job -> outlook.apply(List.of(job));
    if (found != null && !found.start().isAfter(now)) {
      if (start(found.places())) {
        places.countStart();
      }
    } else if (preempts && preemptions.claimTogether(run, components)) {
      tell(answer);
    } else if (!reserves) {
      tell(answer);
      if (!limits.blocksPartition(component)) {
        // a low age or priority only rules out slots that begin later
        reserveOneByOne(components, views, now);
      }
    } else if (preempts) {
      reserve(answer, places.together(run, components, true, outlook.apply(components)), views);
    } else {
      reserve(answer, found, views);
    }
  }

  private void reserve(
      HetPlacement.Attempt answer,
      BackfillSchedule.Together found,
      Function<Job, BackfillSchedule> views) {
    if (found == null) {
      tell(answer);
      reserveOneByOne(answer.components(), views, Instant.MAX);
    } else {
      keep(found, answer, views);
    }
  }

  /** Keeps later places, unless a limit forbids them. */
  private void keep(
      BackfillSchedule.Together found,
      HetPlacement.Attempt answer,
      Function<Job, BackfillSchedule> views) {
    JobReason limit = limits.refusalTogether(asStarts(found.places()));
    if (limit != null) {
      tellLimit(found.places(), limit);
      return;
    }
    Map<JobId, BackfillSchedule.PlannedStart> own =
        reserveOneByOne(answer.components(), views, found.start().minusNanos(1));
    for (HetPlacement.ComponentStart place : onOwnNodes(found, own, views)) {
      if (found.start().isAfter(now)) {
        tell(place.job(), answer.reason(), found.start(), PendingReport.nodes(place.allocation()));
      } else {
        tell(place.job(), answer.reason(), null, null); // it cannot preempt yet
      }
      schedule.keep(place.job(), place.partition(), place.allocation(), found.start());
    }
  }

  /**
   * Places for the same moment in which components stay on the nodes that they keep already, so
   * that none keeps two sets. If there are no such places, those that were found.
   */
  private List<HetPlacement.ComponentStart> onOwnNodes(
      BackfillSchedule.Together found,
      Map<JobId, BackfillSchedule.PlannedStart> own,
      Function<Job, BackfillSchedule> views) {
    if (own.isEmpty()) {
      return found.places();
    }
    List<HetPlacement.ComponentStart> staying =
        run.places(
            found.places().stream().map(HetPlacement.ComponentStart::job).toList(),
            (job, where) ->
                views.apply(job).findAfter(job, where, own.get(job.id()), found.start()));
    return staying.isEmpty() || limits.refusalTogether(asStarts(staying)) != null
        ? found.places()
        : staying;
  }

  /**
   * Like slurmctld, keeps each component's own earliest nodes, by rank, up to the first component
   * that has none by {@code last}. Unlike there, a job keeps nothing if it would not start even on
   * idle nodes, without those that are reserved for good.
   *
   * @param views the schedule without the jobs that a component may preempt
   * @return the places that it has kept
   */
  private Map<JobId, BackfillSchedule.PlannedStart> reserveOneByOne(
      List<Job> components, Function<Job, BackfillSchedule> views, Instant last) {
    Map<JobId, BackfillSchedule.PlannedStart> kept = new HashMap<>();
    // One that awaits its reservation is in no queue, so it cannot end the turns of the others.
    List<Job> ranked =
        run.ranked(components.stream().filter(job -> !run.awaitsReservation(job)).toList());
    if (ownPlace(ranked.get(0), views.apply(ranked.get(0)), now, last) == null) {
      return kept;
    }
    List<HetPlacement.ComponentStart> idle =
        run.places(components, (job, where) -> limits.prospectAtBest(job, where).orElse(null));
    if (idle.isEmpty() || limits.refusalTogether(asStarts(idle)) != null) {
      return kept;
    }
    Instant from = now;
    for (Job job : ranked) {
      BackfillSchedule.PlannedStart place = ownPlace(job, views.apply(job), from, last);
      if (place == null) {
        break;
      }
      schedule.reserveNodes(job, place);
      kept.put(job.id(), place);
      from = place.start();
    }
    return kept;
  }

  private BackfillSchedule.PlannedStart ownPlace(
      Job component, BackfillSchedule view, Instant from, Instant last) {
    for (Partition partition : run.partitionsOf(component)) {
      if (places.keepsLater(component, partition)) {
        BackfillSchedule.PlannedStart place = view.placeBetween(component, partition, from, last);
        if (place != null) {
          return place;
        }
      }
    }
    return null;
  }

  static List<StartLimits.Start> asStarts(List<HetPlacement.ComponentStart> places) {
    return places.stream()
        .map(one -> new StartLimits.Start(one.job(), one.partition(), one.allocation()))
        .toList();
  }

  /** False if limits do not let them start together. */
  private boolean start(List<HetPlacement.ComponentStart> found) {
    JobReason limit = limits.startedTogether(asStarts(found));
    if (limit != null) {
      tellLimit(found, limit);
      return false;
    }
    for (HetPlacement.ComponentStart place : found) {
      schedule.started(place.job(), place.partition(), place.allocation());
      starts.add(place.job(), place.partition(), place.allocation(), false);
    }
    return true;
  }

  private void tell(HetPlacement.Attempt answer) {
    Exceeded known = answer.reason().limit() == null ? null : heldTogether.get(demands(answer));
    if (known != null) {
      tell(answer.components(), known, false);
    } else {
      answer.components().forEach(job -> tell(job, answer.reason(), null, null));
    }
  }

  private void tell(Job component, JobReason ofAll, Instant start, String nodes) {
    if (run.awaitsReservation(component)) {
      tellObstacle(component, List.of(component), false);
      return;
    }
    PendingReasons.Shown shown = shown(component, ofAll);
    pendingReport.put(
        component, shown.reason(), shown.text(), start, nodes, run.triedLast(component));
  }

  /** Only a job at the front of its partitions is examined for other obstacles than its nodes. */
  private PendingReasons.Shown shown(Job component, JobReason ofAll) {
    if (ofAll != JobReason.RESOURCES && ofAll != JobReason.PRIORITY) {
      return new PendingReasons.Shown(ofAll, null);
    }
    // Only its submission gives a component Priority. After any other wait it shows Resources.
    boolean mayBeBehind =
        PendingReasons.isNew(component) || component.reason() == JobReason.PRIORITY;
    PendingReasons.Shown plain =
        mayBeBehind ? new PendingReasons.Shown(ofAll, null) : PendingReasons.RESOURCES;
    PendingReasons.Shown missed = leftFromEarlier(component);
    if (missed != null || ofAll == JobReason.PRIORITY) {
      return Objects.requireNonNullElse(missed, plain);
    }
    NodeSelector.Selected alone = schedule.chooseNow(component, lastPartition(component));
    if (alone.reason() == null || alone.reason() == JobReason.NODE_NOT_AVAILABLE) {
      return plain;
    }
    // A topology explains only a failed start, and slurmctld tries none for a waiting component.
    return alone.reason() == JobReason.RESOURCES
        ? PendingReasons.RESOURCES
        : new PendingReasons.Shown(alone.reason(), alone.text());
  }

  /** A reason that slurmctld's backfill finds on a queued component and keeps; null for none. */
  private PendingReasons.Shown leftFromEarlier(Job component) {
    PendingReasons.Shown left = run.leftByOtherPartition(component);
    if (left != null) {
      return left;
    }
    Job tried = run.askedAtSubmission(component);
    return reasons.missedAtSubmission(tried, run.triedAtSubmission(tried));
  }

  private Partition lastPartition(Job component) {
    List<Partition> partitions = run.partitionsOf(component);
    return partitions.getLast();
  }

  /** Reports a job that free nodes would not help. */
  private void tellObstacles(HetPlacement.Attempt answer) {
    if (answer.reason() == JobReason.NONE) {
      return;
    }
    boolean isSkipped = false;
    for (Job job :
        run.ranked(answer.components().stream().filter(Eligibility::isWaiting).toList())) {
      tellObstacle(job, answer.components(), isSkipped);
      isSkipped = isSkipped || endsTurns(job);
    }
  }

  /** True if nothing keeps the component out of the queue before its partitions and limits. */
  boolean isQueued(Job component) {
    return run.notYet(component) == null;
  }

  /** After a component at a limit on jobs or wall time, slurmctld's backfill skips the others. */
  private boolean endsTurns(Job component) {
    if (!SchedulerParameters.hasBackfill(run.config()) || !isQueued(component)) {
      return false;
    }
    JobReason limit =
        run.denial(component).isPresent() ? run.limitBeforeDenial(component) : limitOf(component);
    return limit != null
        && limit.limit() != null
        && !StartLimits.isOnTres(limit)
        && !SlotPolicy.allowsSlotDespite(run.config(), limit);
  }

  /**
   * slurmctld checks a component's TRES only at a place that backfill finds within bf_window, and
   * skips the components behind one that has none. A limit that it has found there may stay if the
   * place moves beyond the window.
   */
  private boolean isOutOfSight(Job component, List<Job> all, JobReason limit) {
    return StartLimits.followsSelection(limit)
        && limit != component.reason()
        && SchedulerParameters.hasBackfill(run.config())
        && (lacksPlace(component)
            || run.ranked(all).stream()
                .takeWhile(job -> !job.id().equals(component.id()))
                .anyMatch(job -> Eligibility.isWaiting(job) && isQueued(job) && lacksPlace(job)));
  }

  /** False if no partition admits the component. */
  private boolean lacksPlace(Job component) {
    List<Partition> partitions = run.partitionsOf(component);
    return !partitions.isEmpty()
        && partitions.stream().allMatch(where -> reasons.surelyLacksPlace(component, where));
  }

  /**
   * A component that only waits for another shows Resources, as with slurmctld.
   *
   * @param isSkipped whether it shows only a limit that its submission or an earlier turn has found
   */
  private void tellObstacle(Job job, List<Job> all, boolean isSkipped) {
    JobReason notYet = run.notYet(job);
    if (notYet != null) {
      boolean isHeld = job.priority() == 0 && notYet == job.reason();
      pendingReport.put(job, notYet, isHeld ? job.stateDescription() : null);
      return;
    }
    PendingJob denied = run.denial(job).orElse(null);
    JobReason limit = denied == null ? limitOf(job) : run.limitBeforeDenial(job);
    if (denied == null) {
      limit = limit == null ? limitOfPlace(job) : limit;
      limit = limit != null && isOutOfSight(job, all, limit) ? null : limit;
    }
    if (isSkipped
        && limit != null
        && limit.limit() != null
        && limit != job.reason()
        && !PendingReasons.isNew(job)) {
      limit = null;
    }
    if (denied != null && limit == null) {
      pendingReport.put(job, denied.reason(), denied.text());
      return;
    }
    PendingReasons.Shown missed = limit == null ? leftFromEarlier(job) : null;
    if (missed != null) {
      pendingReport.put(job, missed.reason(), missed.text());
    } else {
      pendingReport.put(job, Objects.requireNonNullElse(limit, JobReason.RESOURCES), null);
    }
  }
}
