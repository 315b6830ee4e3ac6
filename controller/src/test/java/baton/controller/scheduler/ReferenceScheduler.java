package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.fault.Failures;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SchedulerParameters;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.select.ReferencePool;
import baton.controller.scheduler.select.ReferenceSelection;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which waiting jobs start now, where, and why the others wait. A pure function of a
 * snapshot and the time; any thread may call it.
 *
 * <p>Goals, in order: give out no core and no memory twice; start jobs in the order of partition
 * tier, priority and id; let a job pass those before it only where, by all time limits, that delays
 * none of them (SchedulerType=sched/backfill).
 */
public final class ReferenceScheduler {
  /** bf_max_job_array_resv's default: tasks of one array that get a place of their own. */
  private static final int MOST_OF_ARRAY = 20;

  /** What slurmctld says where a partition has too few nodes in order that are not for others. */
  private static final String NODES_NOT_LEFT =
      "Nodes required for job are DOWN, DRAINED or reserved for jobs in higher priority partitions";

  private ReferenceScheduler() {}

  /**
   * Plans one round.
   *
   * @param budget asked before each job; when it is used up the plan says so
   */
  public static Plan plan(ClusterState snapshot, Instant now, Budget budget) {
    return new Round(snapshot, now).run(budget);
  }

  /** One planning: what was given out so far, and which partitions have a job waiting in front. */
  private static final class Round {
    private final ClusterState snapshot;
    private final Instant now;
    private final ReferencePool pool;
    private final ReferenceTimetable timetable;
    private final boolean backfill;
    private final ReferencePlaces places;
    private final PartitionFilter partitionFilter;
    private final BlockedPartitions blocked;
    private final HetPlacement het;
    private final Map<JobId, HetPlacement.Attempt> answers = new HashMap<>();
    private final Map<RequestShape, ReferenceSelection.Answer> failed = new HashMap<>();
    private final ArrayRun arrays;
    private final List<JobStart> starts = new ArrayList<>();
    private final Set<JobId> started = new HashSet<>();
    private final PendingReport pendingReport = new PendingReport();
    private final Map<JobId, PendingJob> waiting = new LinkedHashMap<>();
    private final boolean preferringHoldsNobodyUp;
    private int tried;

    Round(ClusterState snapshot, Instant now) {
      this.snapshot = snapshot;
      this.now = now;
      this.pool = new ReferencePool(snapshot, now);
      SchedulerParameters parameters = SchedulerParameters.of(snapshot.config());
      this.timetable = new ReferenceTimetable(snapshot, pool, now, parameters.backfillWindow());
      this.places = new ReferencePlaces(parameters, timetable);
      this.partitionFilter = new PartitionFilter(snapshot, now);
      this.het = new HetPlacement(snapshot, now, partitionFilter);
      this.blocked = new BlockedPartitions(snapshot);
      this.arrays = new ArrayRun(snapshot);
      this.backfill = snapshot.config().schedulerType().endsWith("backfill");
      // without what it prefers the job is looked at right after this
      this.preferringHoldsNobodyUp =
          Behaviour.PREFERENCES_HOLD_NOBODY_UP.in(EmulatedRelease.of(snapshot.config()));
    }

    Plan run(Budget budget) {
      int examined = 0;
      boolean complete = true;
      List<JobQueue.Entry> behind = new ArrayList<>();
      for (JobQueue.Entry entry :
          JobQueue.of(snapshot, snapshot.jobs().values(), now, new Failures())) {
        if (!budget.allowsAnother()) {
          complete = false;
          break;
        }
        examined++;
        Job job = entry.job();
        if (HetGroups.isComponent(job)) {
          if (!answers.containsKey(job.hetJobId()) && considerTogether(job)) {
            behind.add(entry);
          }
          continue;
        }
        if (StartDeadline.isMissed(job, now) || started.contains(job.id())) {
          continue;
        }
        JobReason notYet = Eligibility.reason(job, now);
        if (notYet != null) {
          // what was said about a hold stays
          pendingReport.put(job, notYet, notYet == job.reason() ? job.stateDescription() : null);
        } else {
          complete = consider(entry, budget);
          behind.add(entry);
        }
      }
      boolean inTime = backfill && complete;
      for (JobQueue.Entry entry : behind) {
        PendingJob job = inTime ? waiting.get(entry.job().id()) : null;
        if (inTime && HetGroups.isComponent(entry.job())) {
          settleTogether(answers.get(entry.job().hetJobId()));
        } else if (job != null && job.isOpenAt(entry)) {
          inTime = budget.allowsAnother();
          if (inTime) {
            settle(job, entry);
          }
        }
      }
      waiting.values().forEach(this::tell);
      int looks = tried + timetable.tried();
      return new Plan(
          List.of(),
          starts,
          pendingReport.take(Integer.MAX_VALUE),
          examined,
          looks,
          complete,
          places.started(),
          null,
          List.of());
    }

    /** Starts all components of a heterogeneous job, or none; true if it waits for nodes. */
    private boolean considerTogether(Job component) {
      HetPlacement.Attempt answer = het.find(component, blocked::overlaps, this::find);
      answers.put(component.hetJobId(), answer);
      tried += answer.components().size();
      if (!answer.places().isEmpty()) {
        startTogether(answer.places());
        return false;
      }
      blocked.block(answer);
      boolean again = backfill && !answer.open().isEmpty();
      if (!again) {
        tellTogether(answer);
      }
      return again;
    }

    private void settleTogether(HetPlacement.Attempt answer) {
      BackfillSchedule.Together found = places.together(het, answer.components());
      if (found == null) {
        tellTogether(answer);
      } else if (found.start().equals(now)) {
        places.countStart();
        startTogether(found.places());
      } else {
        for (HetPlacement.ComponentStart one : found.places()) {
          timetable.keep(one.job(), one.partition(), one.allocation(), found.start());
          String nodes = PendingReport.nodes(one.allocation());
          pendingReport.put(one.job(), answer.reason(), null, found.start(), nodes, null);
        }
      }
    }

    private void startTogether(List<HetPlacement.ComponentStart> found) {
      for (HetPlacement.ComponentStart place : found) {
        timetable.started(place.job(), place.partition(), place.allocation());
        start(place.job(), place.partition(), place.allocation(), false);
      }
    }

    private void tellTogether(HetPlacement.Attempt answer) {
      for (Job job : answer.components()) {
        if (Eligibility.isWaiting(job) && answer.reason() != JobReason.NONE) {
          pendingReport.put(job, reasonOf(job, answer.reason()), null);
        }
      }
    }

    private Allocation find(Job job, Partition partition) {
      Instant end = now.plus(RequestShape.time(job, partition));
      return ReferenceSelection.find(
          pool.during(now, end).without(blocked.named()), job, partition);
    }

    /** A component that could start, were it not for another, waits for what that one holds up. */
    private JobReason reasonOf(Job component, JobReason ofAll) {
      boolean ready = Eligibility.reason(component, now) == null;
      boolean notYet = ofAll == JobReason.HELD_BY_USER || ofAll == JobReason.HELD_BY_ADMIN;
      return ready && notYet ? JobReason.RESOURCES : ofAll;
    }

    /** Starts a job, or as many tasks of an array as can be; false when the budget ends that. */
    private boolean consider(JobQueue.Entry entry, Budget budget) {
      Job job = entry.job();
      boolean more = true;
      while (more) {
        if (arrays.isFull(job)) {
          pendingReport.put(job, JobReason.ARRAY_TASK_LIMIT, null);
          return true;
        }
        more = startsNow(entry) && arrays.hasNext(job);
        if (more && !budget.allowsAnother()) {
          return false;
        }
      }
      return true;
    }

    /** True if the job, or a task of it, was started. */
    private boolean startsNow(JobQueue.Entry entry) {
      Job job = entry.job();
      Partition partition = entry.partition();
      if (partitionFilter.of(job, partition) != null) {
        waitingFor(job);
        return false;
      }
      PendingJob known = null;
      boolean apart = job.request().reservation() != null;
      if (apart && Reservations.isTooSmall(snapshot.reservations(), job.request(), partition)) {
        return false; // slurmctld passes it over, and says nothing
      }
      if (apart ? blocked.hasReservationOf(job.request()) : blocked.has(partition)) {
        waitingFor(job).behindOthers(entry);
        return false;
      }
      boolean down = ReferenceSelection.misses(pool, entry.asked(), partition) != null;
      if (!apart && !down && job.request().minNodes() > blocked.nodesLeft(partition)) {
        known = waitingFor(job);
        known.refused(entry, JobReason.RESOURCES, NODES_NOT_LEFT);
      } else if (!apart && blocked.overlaps(partition)) {
        known = waitingFor(job);
        known.refused(entry, JobReason.RESOURCES, null);
      } else {
        ReferenceSelection.Answer answer = choose(entry.asked(), partition);
        if (answer.allocation() != null) {
          timetable.started(job, partition, answer.allocation());
          start(job, partition, answer.allocation(), entry.prefers());
          return true;
        }
        known = waitingFor(job);
        boolean never = partitionFilter.isImpossible(entry);
        known.refused(
            entry,
            never ? JobReason.BAD_CONSTRAINTS : answer.reason(),
            never ? null : answer.text());
        if (answer.reserved()) {
          known.reserved(entry);
        }
      }
      boolean looksAgain = entry.prefers() && preferringHoldsNobodyUp;
      if (known.reason() == JobReason.RESOURCES && !looksAgain) {
        blocked.block(job.request(), partition);
      }
      return false;
    }

    private PendingJob waitingFor(Job job) {
      return waiting.computeIfAbsent(job.id(), id -> partitionFilter.waiting(job));
    }

    /**
     * Gives a job that found nothing now a place in the timetable of one partition; of an array
     * several tasks get one, and the first that must wait tells for how long.
     */
    private void settle(PendingJob behind, JobQueue.Entry entry) {
      Job job = behind.job();
      boolean more = !started.contains(job.id());
      while (more && !arrays.isFull(job)) {
        BackfillSchedule.PlannedStart place = places.place(entry.asked(), entry.partition());
        if (place == null) {
          return;
        }
        if (place.start().equals(now)) {
          places.countStart();
          start(job, place.partition(), place.allocation(), entry.prefers());
          more = arrays.hasNext(job);
        } else {
          behind.reserve(place);
        }
        more = more && JobArrays.isUnsplit(job) && behind.reserved() < mostReserved(job);
      }
    }

    /**
     * Tells why a job waits, and for how long; without time for that, what was said before. Of one
     * that its partitions passed over in silence nothing is said.
     */
    private void tell(PendingJob behind) {
      Job job = behind.job();
      if (started.contains(job.id()) || behind.reason() == null) {
        return;
      }
      JobReason reason = behind.reason();
      reason = JobArrays.isPart(job) ? arrays.refused(job, reason) : reason;
      BackfillSchedule.PlannedStart later = behind.later();
      if (later == null && arrays.isFull(job)) {
        pendingReport.put(job, JobReason.ARRAY_TASK_LIMIT, null);
      } else {
        Instant start = later == null ? null : later.start();
        String nodes = later == null ? null : PendingReport.nodes(later.allocation());
        pendingReport.put(job, reason, behind.text(), start, nodes, behind.tried());
      }
    }

    /**
     * ReferencePlaces that are kept free for one array at most, and never more than its tasks need.
     */
    private int mostReserved(Job job) {
      int tasks = Math.min(MOST_OF_ARRAY, JobArrays.jobCount(job));
      return job.arrayThrottle() == 0 ? tasks : (int) Math.min(tasks, job.arrayThrottle());
    }

    private ReferenceSelection.Answer choose(Job job, Partition partition) {
      RequestShape shape = RequestShape.of(job, partition);
      ReferenceSelection.Answer known =
          job.request().requiredNodes() == null ? failed.get(shape) : null;
      if (known != null) {
        return known;
      }
      tried++;
      Instant end = now.plusSeconds(shape.time().toSeconds());
      ReferenceSelection.Answer answer =
          ReferenceSelection.choose(pool.during(now, end).without(blocked.named()), job, partition);
      if (answer.allocation() == null) {
        failed.put(shape, answer);
      }
      return answer;
    }

    private void start(Job job, Partition partition, Allocation allocation, boolean preferred) {
      starts.add(
          JobStart.builder()
              .jobId(job.id())
              .version(job.version())
              .partition(partition.name())
              .allocation(allocation)
              .arrayTaskId(arrays.start(job))
              .preferred(preferred)
              .build());
      if (!arrays.hasNext(job)) {
        started.add(job.id());
      }
    }
  }
}
