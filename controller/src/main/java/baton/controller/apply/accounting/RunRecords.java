package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.JobTransition;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.PartitionName;
import baton.controller.model.job.Sluid;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.message.MessageType;
import baton.protocol.type.Behaviour;
import baton.protocol.type.ClusterNumber;
import baton.protocol.type.JobId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Opens, updates and closes slurmdbd's record of each run of a job, during one command. */
final class RunRecords {
  private final Change change;
  private final Set<JobId> told = new HashSet<>();

  /** The partitions of new jobs that have several, before they were sorted. */
  private final Map<JobId, List<PartitionName>> askedOrders = new HashMap<>();

  RunRecords(Change change) {
    this.change = change;
  }

  void tellAnew(Job job) {
    if (!JobLifecycle.isFinished(job) && job.databaseIndex() == 0) {
      start(job);
    }
  }

  void imported(Job job) {
    boolean lacksSteps =
        change.follows(AccountingRule.IMPORTED_JOBS_GET_THEIR_STEPS)
            && StepStarts.areOwed(job)
            && !StepStarts.awaitBoot(change, job);
    // a job's record comes before those of its steps
    if (isMissed(job) || (lacksSteps && job.databaseIndex() == 0)) {
      start(job);
    }
    if (lacksSteps) {
      StepStarts.withJob(change, job);
    }
    if (mayBeOpen(job)) {
      DbdQueue.tell(
          change, MessageType.DBD_JOB_COMPLETE, JobRecords.completeAgain(change.state(), job));
    }
  }

  /**
   * True if it has no record, and {@link DbdRecords#update} makes none. slurmctld tells of a
   * resized job at once.
   */
  private boolean isMissed(Job job) {
    return job.databaseIndex() == 0
        && job.resizeTime() == null
        && (JobLifecycle.isFinished(job) || (!isOver(job) && !isNew(job)));
  }

  /**
   * True if its end may have been lost with the queue of a slurmctld that died. Who cancelled a job
   * is not saved, and a second end would wipe that from its record for good.
   */
  private boolean mayBeOpen(Job job) {
    return change.follows(AccountingRule.ENDS_ARE_TOLD_AFTER_A_DEATH)
        && change.facts().unsavedAt() != null
        && JobLifecycle.isFinished(job)
        && (job.state() != JobState.CANCELLED || job.databaseIndex() == 0);
  }

  void became(JobTransition transition) {
    Job from = transition.from();
    Job to = latest(change, transition.to());
    if (from == null && to.request().partitions().size() > 1 && keepsAskedOrder()) {
      askedOrders.put(to.id(), transition.to().request().partitions());
    }
    if (transition.requeues() && JobLifecycle.isFinished(from)) {
      requeuedAfterEnd(from, transition.to());
      return;
    }
    if ((from != null && isOver(from)) || BackedUpRuns.isKnownBetter(change.facts(), to)) {
      return;
    }
    if (transition.starts()) {
      started(to);
    } else if (transition.ends()) {
      if (isNew(to)) {
        start(to);
      }
      ended(from, to, transition.outcome());
    } else if (transition.requeues()) {
      ended(from, run(change, from, to, transition.outcome()), transition.outcome());
    } else if (from != null && isStopped(from) != isStopped(to)) {
      suspendedOrResumed(transition, to);
    }
  }

  /**
   * The same command may launch the job. Its steps must begin while it runs, because slurmdbd
   * treats a step's first DBD_JOB_SUSPEND as a suspension.
   */
  private void suspendedOrResumed(JobTransition transition, Job job) {
    if (isStopped(job) && isLaunched(change.jobBefore(job.id()), transition.from())) {
      started(transition.from());
    }
    DbdQueue.tell(change, MessageType.DBD_JOB_SUSPEND, JobRecords.suspend(change.state(), job));
    told.add(job.id());
    if (!isStopped(job) && isLaunched(transition.to(), job)) {
      started(job);
    }
  }

  private boolean isLaunched(Job before, Job job) {
    return beginsWithLaunch() && StepStarts.areLaunched(before, job);
  }

  /** A final state in sacct would tell workflow managers that the job will not run again. */
  private void requeuedAfterEnd(Job ended, Job next) {
    // only RequeueExit and scrontab requeue a job at the moment that its cleanup ends
    boolean automatic = JobLifecycle.isCompleting(ended) && !JobLifecycle.isCompleting(next);
    boolean kept =
        !automatic
            && Behaviour.MANUAL_REQUEUES_KEEP_ENDED_RECORDS.in(EmulatedRelease.of(change.config()));
    if (!kept
        && change.follows(AccountingRule.ENDED_RUNS_ARE_RECORDED_AS_REQUEUED)
        && !BackedUpRuns.isKnownBetter(change.facts(), ended)) {
      DbdQueue.tell(
          change,
          MessageType.DBD_JOB_COMPLETE,
          JobRecords.requeuedAfterEnd(change.state(), LastSize.of(change, ended)));
    }
  }

  /**
   * True once the record of a run is closed; one that is queued again has none until it is clean.
   */
  static boolean isOver(Job job) {
    return JobLifecycle.isFinished(job)
        || (JobLifecycle.isPending(job) && JobLifecycle.isCompleting(job));
  }

  /** What the same command still added to it, unless it is another run already. */
  static Job latest(Change change, Job then) {
    Job now = change.job(then.id());
    if (JobLifecycle.isRunning(then) && GangRole.isWaiting(now)) {
      now = now.toBuilder().state(JobState.RUNNING).build(); // the suspension has its own record
    }
    return now != null && now.state() == then.state() && now.submitTime().equals(then.submitTime())
        ? now
        : then;
  }

  /** A run that has ended as its record knows it, though the job may look new already. */
  static Job run(Change change, Job from, Job to, JobState outcome) {
    boolean byNode =
        outcome == JobState.NODE_FAIL
            && Behaviour.FAILED_NODES_ARE_EXIT_CODES.in(EmulatedRelease.of(change.config()));
    return from.toBuilder()
        .exitCode(byNode ? 1 : to.exitCode())
        .failedNode(to.failedNode())
        .endTime(to.endTime() == null ? change.now() : to.endTime())
        .build();
  }

  private static boolean isStopped(Job job) {
    return job.state() == JobState.SUSPENDED;
  }

  private void started(Job job) {
    start(job);
    if (!beginsWithLaunch() || !StepStarts.areOwed(job)) {
      StepStarts.withJob(change, job);
    }
  }

  private boolean beginsWithLaunch() {
    return change.follows(AccountingRule.RECORDS_BEGIN_WITH_THE_LAUNCH);
  }

  private void start(Job job) {
    if (BackedUpRuns.isKnownBetter(change.facts(), job)) {
      return;
    }
    // until slurmdbd has told the new record's number, the time of the change names it
    if (job.resizeTime() != null
        && job.databaseIndex() == 0
        && change.follows(AccountingRule.RESIZED_JOBS_HAVE_OTHER_RECORDS)) {
      startResized(job);
      return;
    }
    DbdQueue.tell(change, MessageType.DBD_JOB_START, JobRecords.start(change.state(), job));
    told.add(job.id());
  }

  /**
   * One that is stopped goes on for the moment of its end, or it would count as stopped for ever.
   */
  private void ended(Job from, Job job, JobState outcome) {
    boolean isClosed = change.follows(AccountingRule.PAUSES_END_WITH_THEIR_JOBS); // by Pauses
    if (from != null && isStopped(from) && !isClosed) {
      SuspendRecords.tell(change, job, JobState.CANCELLED, change.now());
    }
    Job run = LastSize.of(change, job);
    DbdQueue.tell(
        change, MessageType.DBD_JOB_COMPLETE, JobRecords.complete(change.state(), run, outcome));
    told.add(job.id());
  }

  void changed(JobId id) {
    Job job = change.job(id);
    Job before = change.jobBefore(id);
    if (job == null || isOver(job) || (told.contains(id) && !isNew(job))) {
      return;
    }
    if (before == null && job.databaseIndex() != 0) {
      return; // slurmctld has told of it
    }
    if (before != null && !Objects.equals(before.resizeTime(), job.resizeTime()) && !isNew(job)) {
      resized(before, job);
    } else if (isLaunched(before, job)) {
      started(job); // its start is later if its nodes had to boot
    } else if (isNew(job) || isOther(before, job)) {
      start(asAsked(job));
    }
  }

  /** True if slurmctld records a new job before it sorts the job's partitions. */
  private boolean keepsAskedOrder() {
    return change.follows(AccountingRule.RECORDS_KEEP_THE_ASKED_ORDER)
        && Behaviour.NEW_JOBS_ARE_RECORDED_AT_ONCE.in(EmulatedRelease.of(change.config()));
  }

  private Job asAsked(Job job) {
    List<PartitionName> asked = askedOrders.get(job.id());
    return asked == null
        ? job
        : job.toBuilder().request(job.request().toBuilder().partitions(asked).build()).build();
  }

  /** Its record ends, and another one begins: what it had until now is not what it has from now. */
  private void resized(Job before, Job job) {
    SuspendRecords.endWithRecord(change, before);
    DbdQueue.tell(
        change,
        MessageType.DBD_JOB_COMPLETE,
        JobRecords.resized(change.state(), before, change.now()));
    if (isNumbered()) {
      int cluster = ClusterNumber.of(change.config().clusterName(), change.facts().clusterNumber());
      long last = JobRecords.index(change.before(), before);
      change.putRecordIndex(job, Sluid.ofResized(cluster, job.id(), change.now(), last).value());
    } else {
      change.putRecordIndex(job, 0);
    }
    if (change.follows(AccountingRule.RESIZED_JOBS_HAVE_OTHER_RECORDS)) {
      startResized(change.job(job.id()));
      SuspendRecords.goOn(change, change.job(job.id()));
    } else {
      start(change.job(job.id()));
    }
  }

  private boolean isNumbered() {
    return change.follows(AccountingRule.RESIZED_JOBS_HAVE_OTHER_RECORDS)
        && Behaviour.CONTROLLERS_NUMBER_RECORDS.in(EmulatedRelease.of(change.config()));
  }

  private void startResized(Job job) {
    DbdQueue.tell(change, MessageType.DBD_JOB_START, JobRecords.startResized(change.state(), job));
    told.add(job.id());
  }

  /** True if this run has no record yet. */
  private boolean isNew(Job job) {
    Job before = change.jobBefore(job.id());
    return before == null || !before.submitTime().equals(job.submitTime());
  }

  /** True if its record would say something else; its age alone is no reason. */
  private boolean isOther(Job before, Job job) {
    // a run stays booked under its reservation when that ends and leaves the job's list
    JobRequest asked =
        (job.runsIn() == null && !losesReservation(before)) || JobLifecycle.isPending(job)
            ? before.request()
            : before.request().toBuilder().reservation(job.request().reservation()).build();
    if (listsDeletedPartition(before)) {
      asked = asked.toBuilder().partitions(job.request().partitions()).build();
    }
    // a pending job's record names all its partitions, whichever was tried last
    boolean namesAll = JobLifecycle.isPending(job) && keepsAskedOrder();
    return !asked.equals(job.request())
        || !Objects.equals(before.eligibleTime(), job.eligibleTime())
        || !Objects.equals(before.arrayPendingTasks(), job.arrayPendingTasks())
        || (!Objects.equals(before.partition(), job.partition()) && !namesAll)
        || (before.hetJobId() != null && !before.hetJobId().equals(job.hetJobId()))
        || (before.priority() == 0) != (job.priority() == 0)
        || before.timeLimitMinutes() != job.timeLimitMinutes()
        || !before.associationId().equals(job.associationId())
        || !before.qosId().equals(job.qosId())
        || waitsForItsArray(before) != waitsForItsArray(job);
  }

  /** True if this command removes a reservation that the job names. */
  private boolean losesReservation(Job job) {
    return change.follows(ReservationRule.RECORDS_KEEP_AN_ENDED_RESERVATION)
        && Reservations.namedBy(change.before().reservations(), job.request())
            .anyMatch(
                one -> Reservations.find(change.reservations(), one.name().value()).isEmpty());
  }

  /**
   * True if this command deletes one of its partitions. slurmctld leaves the record as it is. A
   * message for each job could fill the queue, which would then drop those that matter.
   */
  private boolean listsDeletedPartition(Job job) {
    return change.follows(ClusterRule.DELETED_PARTITIONS_LEAVE_LISTS)
        && job.request().partitions().stream()
            .anyMatch(name ->
                change.partition(name) == null && change.before().partitions().contains(name));
  }

  private static boolean waitsForItsArray(Job job) {
    return job.reason() == JobReason.ARRAY_TASK_LIMIT;
  }
}
