package baton.importer.map;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.flag.DbdJobFlag;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.job.Sluid;
import baton.controller.query.JobTimes;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.type.NoVal;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/** Where a job stands. Allocations, arrays, dependencies and steps have classes of their own. */
final class JobFacts {

  /** JOB_UPDATE_DB. Releases whose indexes are SLUIDs use the bit for something else. */
  private static final long RECORD_IS_OUTDATED = 1L << 9;

  private static final int SUSPENDED = 2;

  private static final Set<Long> REASONS =
      Arrays.stream(JobReason.values()).map(JobReason::value).collect(Collectors.toSet());

  private static final FactTable<SavedJob, SavedJob.Builder, Job, Job.Builder> TABLE =
      new FactTable<SavedJob, SavedJob.Builder, Job, Job.Builder>()
          .add(
              Conversion.JOB,
              SavedJob::arrayJobId,
              SavedJob.Builder::arrayJobId,
              Job::arrayJobId,
              Job.Builder::arrayJobId)
          .add(
              SavedJob::arrayTaskId,
              SavedJob.Builder::arrayTaskId,
              Job::arrayTaskId,
              Job.Builder::arrayTaskId)
          .add(
              Conversion.TEXT,
              SavedJob::stateDescription,
              SavedJob.Builder::stateDescription,
              Job::stateDescription,
              Job.Builder::stateDescription)
          .add(SavedJob::priority, SavedJob.Builder::priority, Job::priority, Job.Builder::priority)
          .add(
              Conversion.FLAG,
              SavedJob::directSetPriority,
              SavedJob.Builder::directSetPriority,
              Job::prioritySetByAdmin,
              Job.Builder::prioritySetByAdmin)
          .add(
              Conversion.TIME,
              SavedJob::lastScheduleEvaluation,
              SavedJob.Builder::lastScheduleEvaluation,
              Job::lastScheduleTime,
              Job.Builder::lastScheduleTime)
          .add(
              Conversion.TIME,
              SavedJob::suspendTime,
              SavedJob.Builder::suspendTime,
              Job::suspendTime,
              Job.Builder::suspendTime)
          .add(
              Conversion.TIME,
              SavedJob::preemptTime,
              SavedJob.Builder::preemptTime,
              Job::preemptTime,
              Job.Builder::preemptTime)
          .add(
              SavedJob::preSuspendTime,
              SavedJob.Builder::preSuspendTime,
              Job::beforeSuspendSeconds,
              Job.Builder::beforeSuspendSeconds)
          .add(
              SavedJob::timeLimit,
              SavedJob.Builder::timeLimit,
              Job::timeLimitMinutes,
              Job.Builder::timeLimitMinutes)
          .add(
              SavedJob::restartCount,
              SavedJob.Builder::restartCount,
              Job::restartCount,
              Job.Builder::restartCount)
          .add(SavedJob::exitCode, SavedJob.Builder::exitCode, Job::exitCode, Job.Builder::exitCode)
          .add(
              SavedJob::derivedExitCode,
              SavedJob.Builder::derivedExitCode,
              Job::derivedExitCode,
              Job.Builder::derivedExitCode)
          .add(
              Conversion.NODE,
              SavedJob::batchHost,
              SavedJob.Builder::batchHost,
              Job::batchHost,
              Job.Builder::batchHost)
          .add(
              Conversion.NODE,
              SavedJob::failedNode,
              SavedJob.Builder::failedNode,
              Job::failedNode,
              Job.Builder::failedNode)
          .add(
              JobFacts::databaseIndex,
              SavedJob.Builder::databaseIndex,
              Job::databaseIndex,
              Job.Builder::databaseIndex)
          .add(
              SavedJob::nextStepId,
              SavedJob.Builder::nextStepId,
              Job::nextStepId,
              Job.Builder::nextStepId)
          .add(
              Conversion.JOB,
              SavedJob::hetJobId,
              SavedJob.Builder::hetJobId,
              Job::hetJobId,
              Job.Builder::hetJobId)
          .add(
              Conversion.NONE_IS_ZERO,
              SavedJob::hetJobOffset,
              SavedJob.Builder::hetJobOffset,
              Job::hetOffset,
              Job.Builder::hetOffset)
          .add(
              Conversion.TEXT,
              SavedJob::hetJobIdSet,
              SavedJob.Builder::hetJobIdSet,
              Job::hetJobIds,
              Job.Builder::hetJobIds)
          .add(
              Conversion.TIME,
              SavedJob::resizeTime,
              SavedJob.Builder::resizeTime,
              Job::resizeTime,
              Job.Builder::resizeTime)
          .add(
              SavedJob::jobState,
              SavedJob.Builder::jobState,
              // slurmctld would wait for the answer to a signal that it never sent
              job -> job.state().value() | (job.stateFlags() & ~JobFlag.SIGNALING.bit()),
              (job, state) -> job.state(state(state)).stateFlags(state & ~JobFlag.BASE_STATE))
          .add(
              saved -> KillFlag.WARN_SENT.isIn(saved.warnFlags()),
              (saved, sent) ->
                  saved.warnFlags(
                      sent
                          ? saved.warnFlags() | KillFlag.WARN_SENT.bit()
                          : saved.warnFlags() & ~KillFlag.WARN_SENT.bit()),
              Job::warnSent,
              Job.Builder::warnSent)
          .add(
              new Conversion<>(JobFacts::reason, JobReason::value),
              SavedJob::stateReason,
              SavedJob.Builder::stateReason,
              Job::reason,
              Job.Builder::reason)
          .add(
              new Conversion<>(JobFacts::reason, JobReason::value),
              SavedJob::stateReasonPreviouslyRecorded,
              SavedJob.Builder::stateReasonPreviouslyRecorded,
              Job::waitedFor,
              Job.Builder::waitedFor)
          .add(
              saved -> Math.max(0, saved.batchFlag() - 1),
              (saved, failures) -> saved.batchFlag(saved.batchFlag() == 0 ? 0 : failures + 1),
              Job::batchFailures,
              Job.Builder::batchFailures)
          .add(
              Conversion.NODES,
              SavedJob::nodesCompleting,
              SavedJob.Builder::nodesCompleting,
              Job::completingNodes,
              Job.Builder::completingNodes)
          .add(
              Conversion.NODES,
              SavedJob::nodesInProlog,
              SavedJob.Builder::nodesInProlog,
              Job::prologNodes,
              Job.Builder::prologNodes)
          // one fact, or clearing one of the two times would erase the other
          .add(
              Conversion.TIME,
              SavedJob::startTime,
              SavedJob.Builder::startTime,
              job ->
                  awaitsRun(job.state().value() | job.stateFlags())
                      ? job.expectedStart()
                      : job.startTime(),
              JobFacts::takeStart)
          .add(
              saved -> awaitsRun(saved.jobState()) ? null : Conversion.TIME.read(saved.endTime()),
              (saved, time) -> saved.endTime(Conversion.TIME.write(time)),
              Job::endTime,
              Job.Builder::endTime);

  private static final FactTable<SavedJobDetails, SavedJobDetails.Builder, Job, Job.Builder>
      DETAILS =
          new FactTable<SavedJobDetails, SavedJobDetails.Builder, Job, Job.Builder>()
              .add(
                  Conversion.TIME,
                  SavedJobDetails::submitTime,
                  SavedJobDetails.Builder::submitTime,
                  Job::submitTime,
                  Job.Builder::submitTime)
              .add(
                  Conversion.TIME,
                  SavedJobDetails::accrueTime,
                  SavedJobDetails.Builder::accrueTime,
                  Job::accrueTime,
                  Job.Builder::accrueTime)
              .add(
                  Conversion.TIME,
                  SavedJobDetails::beginTime,
                  SavedJobDetails.Builder::beginTime,
                  Job::eligibleTime,
                  Job.Builder::eligibleTime);

  private JobFacts() {}

  /**
   * None if slurmdbd is to be told of the job again. Before 24.11 slurmctld marks a job with
   * NO_VAL64 while it asks for the number, and with a flag while the record is out of date.
   */
  static long databaseIndex(SavedJob saved) {
    long index = saved.databaseIndex();
    boolean isOutdated =
        (saved.jobState() & RECORD_IS_OUTDATED) != 0 && Sluid.ofDatabaseIndex(index).isNone();
    return isOutdated || index == NoVal.NO_VAL64 || isUntold(saved) ? 0 : index;
  }

  /**
   * From 24.11 on a task that is split off its array has its number at once, and a record only when
   * it starts. The number is not lost: it is the job's SLUID. A requeue clears the flag too, while
   * the last run is still cleaned up.
   */
  private static boolean isUntold(SavedJob saved) {
    Sluid sluid = JobImport.sluid(saved);
    return !DbdJobFlag.START_RECEIVED.isIn(saved.databaseFlags())
        && awaitsRun(saved.jobState())
        && !sluid.isNone()
        && sluid.value() == saved.databaseIndex();
  }

  static void take(SavedJob saved, Job.Builder job) {
    if (saved.details() == null) {
      throw new Unmappable("has no job details");
    }
    TABLE.take(saved, job);
    DETAILS.take(saved.details(), job);
    job.id(saved.jobId()).launchState(launchState(saved));
    job.partition(
        RequestFacts.partitions(saved.partition()).stream()
            .findFirst()
            .orElseThrow(() -> new Unmappable("is in no partition")));
    if (!isPending(saved)) {
      Instant start = Conversion.TIME.read(saved.startTime());
      // slurmctld counts the time that it waited for PrologSlurmctld as suspended
      Instant launched =
          start == null ? null : Conversion.TIME.read(saved.startTime() + saved.totalSuspendTime());
      job.launchTime(Conversion.TIME.read(launchTime(saved))).launchAnswerTime(launched);
    }
  }

  /** Of a job that has started. Its suspended time is the wait for the launch and real pauses. */
  static long launchTime(SavedJob saved) {
    if (saved.stateReason() == JobReason.PROLOG.value() && saved.prologLaunchTime() != 0) {
      return saved.prologLaunchTime();
    }
    long state = saved.jobState() & JobFlag.BASE_STATE;
    if (saved.startTime() == 0 || (state != JobState.RUNNING.value() && state != SUSPENDED)) {
      return saved.startTime();
    }
    long paused = pausedSeconds(saved.startTime(), saved.suspendTime(), saved.preSuspendTime());
    return saved.startTime() + Math.max(0, saved.totalSuspendTime() - paused);
  }

  /** How long a job was suspended before its last suspension or resumption. */
  static long pausedSeconds(long start, long suspendTime, long ranSeconds) {
    return suspendTime == 0 ? 0 : Math.max(0, suspendTime - start - ranSeconds);
  }

  static void update(Job now, SavedJob was, SavedJob.Builder saved) {
    TABLE.update(now, was, saved);
  }

  /** slurmctld has one field for the begin time and the eligible time, and shows it as it is. */
  static void update(Job now, Instant time, SavedJobDetails was, SavedJobDetails.Builder saved) {
    Instant begin = now.eligibleTime() == null ? JobTimes.eligible(now, time) : null;
    DETAILS.update(begin == null ? now : now.toBuilder().eligibleTime(begin).build(), was, saved);
  }

  /**
   * A launch that slurmctld saved nothing of was sent: if it was not, its node will not show the
   * script, and the job is requeued as one that was lost. One that still waits for its nodes or for
   * PrologSlurmctld was not, nor the script of a heterogeneous job that waits for another
   * component.
   */
  private static LaunchState launchState(SavedJob saved) {
    // the script of a heterogeneous job runs in its leader
    boolean follows = saved.hetJobId().value() != 0 && !saved.hetJobId().equals(saved.jobId());
    boolean waits = JobFlag.CONFIGURING.isIn(saved.jobState());
    boolean held = saved.hetJobId().equals(saved.jobId()) && !hasBatchStep(saved);
    boolean launched = saved.batchFlag() != 0 && !follows && !isPending(saved) && !waits;
    if (held && !hasEnded(saved)) {
      return LaunchState.NONE;
    }
    if (!launched) {
      return LaunchState.NONE;
    }
    return (saved.jobState() & JobFlag.BASE_STATE) > SUSPENDED
        ? LaunchState.ENDED
        : LaunchState.ACCEPTED;
  }

  private static boolean hasBatchStep(SavedJob saved) {
    return saved.steps() != null
        && saved.steps().stream().anyMatch(step -> step.stepId() == StepId.BATCH.value());
  }

  static boolean hasEnded(SavedJob saved) {
    return (saved.jobState() & JobFlag.BASE_STATE) > SUSPENDED;
  }

  static boolean isPending(SavedJob saved) {
    return (saved.jobState() & JobFlag.BASE_STATE) == JobState.PENDING.value();
  }

  /** False for a requeued job that is still completing: its record describes the last run. */
  static boolean awaitsRun(long jobState) {
    return (jobState & JobFlag.BASE_STATE) == JobState.PENDING.value()
        && !JobFlag.COMPLETING.isIn(jobState);
  }

  /** The job has its state by now. */
  private static void takeStart(Job.Builder job, Instant time) {
    if (awaitsRun(job.state().value() | job.stateFlags())) {
      job.expectedStart(time);
    } else {
      job.startTime(time);
    }
  }

  private static JobState state(long value) {
    try {
      return JobState.of(value & JobFlag.BASE_STATE);
    } catch (IllegalArgumentException e) {
      throw new Unmappable("has unknown state " + (value & JobFlag.BASE_STATE));
    }
  }

  /** A limit that is not honoured yet is no reason to wait: the job is judged anew. */
  private static JobReason reason(long value) {
    return isKnownReason(value) ? JobReason.of(value) : JobReason.NONE;
  }

  static boolean isKnownReason(long value) {
    return REASONS.contains(value);
  }
}
