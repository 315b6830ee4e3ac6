package baton.controller.scheduler;

import baton.controller.fault.Failures;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.PendingReasons.Stage;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.PendingReport;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** The jobs that one cycle leaves waiting, and the reason that each shows in the end. */
final class PendingJobs {
  private final PartitionFilter partitionFilter;
  private final ArrayRun arrays;
  private final PlannedStarts starts;
  private final PlannedPreemptions preemptions;
  private final PendingReport pendingReport;
  private final PendingReasons reasons;
  private final Failures failures;
  private final boolean backfill;
  private final Map<JobId, PendingJob> waiting = new LinkedHashMap<>();

  /** The turns of jobs that may show their limit only if backfill has a place for them. */
  private final Map<JobId, List<Limited>> unconfirmed = new LinkedHashMap<>();

  /** The limit of a job's previous partition, if it needed no confirmation. */
  private final Map<JobId, JobReason> certain = new HashMap<>();

  /** Reasons that depend on the room that the slots in front leave a job. */
  private final Queue<Deferred> deferred = new ArrayDeque<>();

  private PendingJob firstOfArray;
  private int openTurns;
  private boolean tellsReasons = true;

  /** A turn that ends at a limit. {@code otherwise} is null if it leaves no other reason. */
  private record Limited(
      JobQueue.Entry entry, Stage stage, JobReason limit, PendingReasons.Shown otherwise) {}

  /** What finds a job's reason, and how many turns in front of it backfill has to settle. */
  private record Deferred(Job job, Runnable tell, int inFront) {}

  PendingJobs(CycleContext cycle) {
    this.partitionFilter = cycle.partitionFilter;
    this.arrays = cycle.arrays;
    this.starts = cycle.starts;
    this.preemptions = cycle.preemptions;
    this.pendingReport = cycle.pendingReport;
    this.reasons = cycle.reasons;
    this.failures = cycle.failures;
    this.backfill = SchedulerParameters.hasBackfill(cycle.config);
  }

  /** Saves the searches that only find a reason, for a cycle that reports none. */
  void skipReasons() {
    tellsReasons = false;
  }

  /** Null if no turn has left the job waiting. */
  PendingJob find(Job job) {
    return waiting.get(job.id());
  }

  /** Notes that the job waits, with the reason of the partitions that deny it. */
  PendingJob of(Job job) {
    return waiting.computeIfAbsent(job.id(), id -> partitionFilter.waiting(job));
  }

  /** The turn of a job in a partition whose access lists exclude it. It keeps no place. */
  void showExcluded(PendingJob known, JobQueue.Entry entry, Stage stage) {
    known.excluded(entry);
    if (!tellsReasons) {
      return;
    }
    // with several partitions, the next turn needs this one's reason
    if (stage == Stage.BEHIND_OTHERS && !PendingJob.hasSeveralPartitions(entry.job())) {
      tellInTurn(entry.job(), () -> deny(known, entry, stage));
    } else {
      deny(known, entry, stage);
    }
  }

  /** Finds the reason of a job that keeps no place, once the jobs in front have their slots. */
  void tellInTurn(Job job, Runnable tell) {
    if (tellsReasons) {
      deferred.add(new Deferred(job, tell, openTurns));
    }
  }

  /** Notes how many turns the main scheduler has left to backfill so far. */
  void countOpenTurns(int turns) {
    openTurns = turns;
  }

  /** True if a job of {@link #tellInTurn} is next once backfill has settled so many turns. */
  boolean isDeferredNext(int settled) {
    return !deferred.isEmpty() && deferred.element().inFront() <= settled;
  }

  /** Finds that job's reason, before later jobs take the room that it has. */
  void tellNextDeferred() {
    Deferred next = deferred.remove();
    attempt(next.job(), next.tell());
  }

  private void deny(PendingJob known, JobQueue.Entry entry, Stage stage) {
    PendingReasons.Shown shown = reasons.ofDenied(entry, stage, known.reason(), backfill);
    if (shown != null) {
      known.denied(shown.reason(), shown.text());
    }
  }

  void show(JobQueue.Entry entry, Stage stage) {
    PendingReasons.Shown shown =
        tellsReasons ? reasons.of(entry, stage, null) : PendingReasons.RESOURCES;
    of(entry.job()).refused(entry, shown.reason(), shown.text());
  }

  /** Shows a limit that needs no confirmation. It replaces what earlier partitions have said. */
  void showLimit(JobQueue.Entry entry, JobReason limit) {
    if (tellLimit(entry, limit)) {
      unconfirmed.remove(entry.job().id());
      certain.put(entry.job().id(), limit);
    }
  }

  /** True if the turn counts as a try of one of several partitions, which must queue the job. */
  private boolean tellLimit(JobQueue.Entry entry, JobReason limit) {
    Job job = entry.job();
    boolean counts =
        PendingJob.hasSeveralPartitions(job) && partitionFilter.isQueuedIn(job, entry.partition());
    pendingReport.put(job, limit, null, null, null, counts ? entry.name() : null);
    PendingJob known = waiting.get(job.id());
    if (known != null && known.reason() == JobReason.RESERVATION) {
      known.denied(null, null); // from its turn in a MAGNETIC reservation that has not begun
    }
    return counts;
  }

  /**
   * Shows a limit, and returns what shows instead unless backfill confirms it; null for nothing.
   */
  PendingReasons.Shown showUnconfirmed(JobQueue.Entry entry, Stage stage, JobReason limit) {
    JobReason earlier = certain.remove(entry.job().id());
    if (earlier != null && stage == Stage.BEHIND_OTHERS) {
      // this turn ends before slurmctld checks its limit, and Priority replaces no limit
      showLimit(entry, earlier);
      return new PendingReasons.Shown(earlier, null);
    }
    tellLimit(entry, limit);
    if (!tellsReasons) {
      return null;
    }
    PendingReasons.Shown otherwise =
        stage == Stage.BEHIND_OTHERS && hasMetLimit(entry.job())
            ? null
            : reasons.insteadOf(entry, stage, limit);
    PendingJob known = waiting.get(entry.job().id());
    if (known != null
        && known.reason() == JobReason.RESOURCES
        && otherwise != null
        && otherwise.reason() == JobReason.PRIORITY) {
      // or the Resources of an earlier partition would outlast this turn
      known.refused(entry, JobReason.PRIORITY, null);
    }
    if (otherwise != null || PendingJob.hasSeveralPartitions(entry.job())) {
      unconfirmed
          .computeIfAbsent(entry.job().id(), id -> new ArrayList<>(1))
          .add(new Limited(entry, stage, limit, otherwise));
    }
    return otherwise;
  }

  /** True if the job's previous turn has left its limit, which {@code Priority} never replaces. */
  private boolean hasMetLimit(Job job) {
    List<Limited> turns = unconfirmed.get(job.id());
    return turns != null && turns.getLast().otherwise() == null;
  }

  /** Writes the reason and expected start of each job to the report, after all turns. */
  void report(boolean isBackfillOver) {
    while (!deferred.isEmpty()) {
      tellNextDeferred();
    }
    for (List<Limited> turns : unconfirmed.values()) {
      attempt(turns.get(0).entry().job(), () -> confirm(turns, isBackfillOver));
    }
    for (PendingJob behind : waiting.values()) {
      attempt(behind.job(), () -> tell(behind.job(), behind));
    }
  }

  private void attempt(Job job, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | StackOverflowError cause) {
      failures.add(JobQueue.TASK, job.id(), job, cause);
    }
  }

  /** The last turn's other reason shows, unless any turn confirms the limit. */
  private void confirm(List<Limited> turns, boolean isBackfillOver) {
    Limited last = turns.getLast();
    Job job = last.entry().job();
    PendingReasons.Shown shown = last.otherwise();
    // a lack of nodes replaces any limit, and only backfill could name that again
    boolean isReplaced = !backfill && last.stage() == Stage.TOO_FEW_NODES;
    if (shown != null
        && !starts.has(job)
        && (isReplaced || turns.stream().noneMatch(turn -> isConfirmed(turn, isBackfillOver)))) {
      PartitionName tried = PendingJob.hasSeveralPartitions(job) ? last.entry().name() : null;
      pendingReport.put(job, shown.reason(), shown.text(), null, null, tried);
    }
  }

  /** Without backfill, a job shows the limit that it has shown before. */
  private boolean isConfirmed(Limited turn, boolean isBackfillOver) {
    return (backfill && !isBackfillOver)
        ? reasons.backfillFinds(turn.entry(), turn.limit())
        : turn.entry().job().reason() == turn.limit();
  }

  /**
   * Tells why a job waits, and for how long. Of one that its partitions passed over in silence
   * nothing is said.
   */
  private void tell(Job job, PendingJob behind) {
    if (starts.has(job) || behind.reason() == null) {
      return;
    }
    PendingJob source = JobArrays.isPart(job) ? firstOfArray(behind) : behind;
    JobReason reason = source.reason();
    BackfillSchedule.PlannedStart later = behind.later();
    if (later == null && arrays.isFull(job) && !preemptions.hasClaim(job)) {
      pendingReport.put(job, JobReason.ARRAY_TASK_LIMIT, null);
    } else if (later == null && behind.limit() != null) {
      pendingReport.put(job, behind.limit(), null, null, null, behind.tried());
    } else {
      Instant start = later == null ? null : later.start();
      String nodes = later == null ? null : PendingReport.nodes(later.allocation());
      pendingReport.put(job, reason, behind.textBehind(source), start, nodes, behind.tried());
    }
  }

  /** Records of an array take the reason of the first, unless another array stands between them. */
  private PendingJob firstOfArray(PendingJob record) {
    if (firstOfArray == null
        || !firstOfArray.job().arrayJobId().equals(record.job().arrayJobId())) {
      firstOfArray = record;
    }
    return firstOfArray;
  }
}
