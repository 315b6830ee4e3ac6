package baton.controller.apply.update;

import static baton.controller.apply.update.JobFields.or;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;

/** A job's update: its time limit, its end and its deadline. */
final class NewTimes {
  private static final long YEAR_MINUTES = 365L * 24 * 60;

  /** Nobody means a longer limit. */
  private static final long OVERFLOWED_MINUTES = NoVal.INFINITE / 2;

  private NewTimes() {}

  static SlurmError change(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    SlurmError refusal = timeLimit(change, caller, job, wanted, next, request);
    return refusal != null ? refusal : ends(change, caller, job, wanted, next, request);
  }

  private static SlurmError timeLimit(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    long asked = wanted.timeLimitMinutes();
    if (asked != NoVal.NO_VAL && job.preemptTime() != null) {
      return SlurmError.ESLURM_JOB_FINISHED;
    }
    if (asked != NoVal.NO_VAL && asked != job.timeLimitMinutes()) {
      Job there = change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE) ? next.build() : job;
      Partition partition = change.partition(there.partition());
      boolean within =
          JobLifecycle.isPending(job) && partition != null && partition.maxTimeMinutes() >= asked;
      if (!caller.may(Permission.FAVOUR_JOBS) && oldLimit(change, job, asked) <= asked && !within) {
        return SlurmError.ESLURM_ACCESS_DENIED;
      }
      long least =
          change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)
              ? or(wanted.timeMinMinutes(), request.timeMinMinutes())
              : Math.max(request.timeMinMinutes(), or(wanted.timeMinMinutes(), 0));
      if (asked < least) {
        return SlurmError.ESLURM_INVALID_TIME_MIN_LIMIT;
      }
      next.timeLimitMinutes(asked);
      request.timeLimitMinutes(asked);
      if (!JobLifecycle.isPending(job)) {
        next.endTime(newEnd(change, job, asked));
      }
    }
    if (wanted.timeMinMinutes() != NoVal.NO_VAL && JobLifecycle.isPending(job)) {
      if (wanted.timeMinMinutes() > next.build().timeLimitMinutes()) {
        return SlurmError.ESLURM_INVALID_TIME_MIN_LIMIT;
      }
      request.timeMinMinutes(wanted.timeMinMinutes());
    }
    return null;
  }

  /** The end moves with the limit, so that time spent suspended stays counted. */
  private static Instant newEnd(Change change, Job job, long minutes) {
    long before =
        job.timeLimitMinutes() == NoVal.INFINITE ? YEAR_MINUTES : oldLimit(change, job, minutes);
    Instant end =
        minutes == NoVal.INFINITE
            ? change.now().plusSeconds(YEAR_MINUTES * 60)
            : job.endTime().plusSeconds((minutes - before) * 60);
    return end.isBefore(change.now()) ? change.now() : end;
  }

  /**
   * The limit with which a new one is compared. slurmctld applies a new EndTime to the number that
   * means UNLIMITED, so a job from a takeover may have 8,000 years that say nothing about its end.
   */
  private static long oldLimit(Change change, Job job, long asked) {
    long stored = job.timeLimitMinutes();
    boolean isMisleading =
        stored > OVERFLOWED_MINUTES
            && stored < NoVal.NO_VAL
            && asked <= OVERFLOWED_MINUTES
            && JobLifecycle.isActive(job)
            && change.follows(JobUpdateRule.OVERFLOWED_LIMITS_END_NO_JOBS);
    return isMisleading
        ? Math.min(stored, Duration.between(job.startTime(), job.endTime()).toMinutes())
        : stored;
  }

  private static SlurmError ends(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    if (wanted.endTime() != null) {
      if (!JobLifecycle.isRunning(job) || job.preemptTime() != null) {
        return SlurmError.ESLURM_JOB_NOT_RUNNING;
      }
      if (wanted.endTime().isBefore(change.now())) {
        return SlurmError.ESLURM_INVALID_TIME_VALUE;
      }
      if (!caller.may(Permission.FAVOUR_JOBS) && !job.endTime().isAfter(wanted.endTime())) {
        return SlurmError.ESLURM_ACCESS_DENIED;
      }
      long seconds = wanted.endTime().getEpochSecond() - job.endTime().getEpochSecond();
      next.endTime(wanted.endTime());
      boolean isLimited = job.timeLimitMinutes() != NoVal.INFINITE;
      if (isLimited || change.follows(JobUpdateRule.END_TIMES_LIMIT_UNLIMITED_JOBS)) {
        long before =
            isLimited
                ? job.timeLimitMinutes()
                : Duration.between(job.startTime(), job.endTime()).toMinutes();
        long minutes = Math.max(0, before + (seconds + 30) / 60);
        next.timeLimitMinutes(minutes);
        if (minutes > 0 && change.follows(JobRule.SETTINGS_BY_HAND_SURVIVE_REQUEUES)) {
          request.timeLimitMinutes(minutes);
        }
      }
    }
    if (wanted.deadline() != null && !JobLifecycle.isRunning(job)) {
      if (wanted.deadline().isBefore(change.now())) {
        return SlurmError.ESLURM_INVALID_TIME_VALUE;
      }
      if (!caller.may(Permission.FAVOUR_JOBS)) {
        return SlurmError.ESLURM_ACCESS_DENIED;
      }
      request.deadline(wanted.deadline());
    }
    return null;
  }
}
