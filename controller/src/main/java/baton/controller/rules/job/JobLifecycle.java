package baton.controller.rules.job;

import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Which state of a job may follow which, and what follows from that. A job that ended keeps
 * COMPLETING until its nodes have cleaned up, and one that was requeued is PENDING with COMPLETING
 * until then.
 *
 * <p>Two are recorded without this: a submission that is refused is FAILED and counts nowhere, and
 * a job that gives its nodes to another is COMPLETE at once.
 */
public final class JobLifecycle {
  private static final int CORE_DUMPED = 0x80;
  private static final int LAST_SIGNAL = 64;

  private static final Set<JobConsequence> NOTHING = Set.of();
  private static final Set<JobConsequence> COUNTED = all(JobConsequence.COUNTS);
  private static final Set<JobConsequence> STARTED =
      all(JobConsequence.STARTS, JobConsequence.COUNTS);
  private static final Set<JobConsequence> NEVER_RAN =
      all(JobConsequence.STARTS, JobConsequence.ENDS, JobConsequence.COUNTS);
  private static final Set<JobConsequence> STOPPED_OR_WENT_ON =
      all(JobConsequence.STOPS_OR_GOES_ON);
  private static final Set<JobConsequence> ENDED =
      all(JobConsequence.ENDS, JobConsequence.NODES_CLEAN_UP, JobConsequence.COUNTS);
  private static final Set<JobConsequence> ENDED_SUSPENDED =
      all(
          JobConsequence.ENDED_WHEN_SUSPENDED,
          JobConsequence.NODES_CLEAN_UP,
          JobConsequence.COUNTS);

  private JobLifecycle() {}

  private static Set<JobConsequence> all(JobConsequence... some) {
    return Collections.unmodifiableSet(EnumSet.copyOf(List.of(some)));
  }

  /**
   * What follows when a job comes to another state.
   *
   * @throws IllegalStateException if it cannot come there from where it is
   */
  public static Set<JobConsequence> consequences(Job job, JobState to) {
    if (job.state() == to) {
      return NOTHING;
    }
    Set<JobConsequence> found =
        switch (job.state()) {
          case PENDING -> isCompleting(job) ? ofRequeued(to) : ofPending(to);
          case RUNNING -> to == JobState.SUSPENDED ? STOPPED_OR_WENT_ON : ENDED;
          case SUSPENDED -> to == JobState.RUNNING ? STOPPED_OR_WENT_ON : ENDED_SUSPENDED;
          default -> to == JobState.PENDING ? NOTHING : null;
        };
    if (found == null) {
      throw new IllegalStateException(
          "job " + job.id() + " cannot go from " + job.state() + " to " + to);
    }
    return found;
  }

  private static Set<JobConsequence> ofPending(JobState to) {
    return switch (to) {
      case RUNNING -> STARTED;
      case SUSPENDED -> null;
      default -> NEVER_RAN;
    };
  }

  /** Nodes still clean up after its last run: it cannot start, and keeps the times of that run. */
  private static Set<JobConsequence> ofRequeued(JobState to) {
    return switch (to) {
      case RUNNING, SUSPENDED -> null;
      case DEADLINE -> NEVER_RAN;
      case NODE_FAIL -> NOTHING;
      default -> COUNTED;
    };
  }

  public static boolean isPending(Job job) {
    return job.state() == JobState.PENDING;
  }

  public static boolean isRunning(Job job) {
    return job.state() == JobState.RUNNING;
  }

  /** A launch goes on while gang scheduling suspends its job, as the credential would expire. */
  public static boolean isRunningOrGangSuspended(Job job) {
    return isRunning(job) || GangRole.isWaiting(job);
  }

  public static boolean isSuspended(Job job) {
    return job.state() == JobState.SUSPENDED;
  }

  /** True from the start of a run to its end: the job is running or suspended. */
  public static boolean isActive(Job job) {
    return isRunning(job) || isSuspended(job);
  }

  /** True once the job has ended, whether its nodes have cleaned up or not. */
  public static boolean isFinished(Job job) {
    return job.state().value() > JobState.SUSPENDED.value();
  }

  /**
   * True if a signal made the job fail. The state records that as a failed launch, as 22.05 does.
   * When a launch does fail, the node reports one of Slurm's error numbers instead of a wait
   * status.
   */
  public static boolean wasSignalled(Job job) {
    long signal = job.exitCode() & ~CORE_DUMPED;
    return job.state() == JobState.FAILED
        && job.reason() == JobReason.LAUNCH_FAILURE
        && signal > 0
        && signal <= LAST_SIGNAL;
  }

  /** True while nodes clean up after it. */
  public static boolean isCompleting(Job job) {
    return JobFlag.COMPLETING.isIn(job.stateFlags());
  }

  /** True once it has ended and every node has cleaned up. */
  public static boolean isCompleted(Job job) {
    return isFinished(job) && !isCompleting(job);
  }

  /** True while its nodes are being prepared. */
  public static boolean isConfiguring(Job job) {
    return JobFlag.CONFIGURING.isIn(job.stateFlags());
  }

  /**
   * The state and flags for clients. A job that is suspended while its nodes boot still awaits its
   * launch, but clients would print CONFIGURING and hide the suspension.
   */
  public static long shownState(Job job) {
    long hidden = isSuspended(job) ? JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit() : 0;
    return job.state().value() | (job.stateFlags() & ~hidden);
  }
}
