package baton.controller.apply.change;

import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.JobConsequence;
import baton.controller.rules.job.JobLifecycle;

/** Brings jobs from state to state. */
public final class Transitions {
  /** What only a job that runs can be. */
  public static final long OF_A_RUN =
      JobFlag.CONFIGURING.bit()
          | JobFlag.POWER_UP_NODE.bit()
          | JobFlag.STOPPED.bit()
          | JobFlag.SIGNALING.bit();

  private Transitions() {}

  /**
   * Brings a job to another state, with the times, flags and statistics that follow. What its nodes
   * are owed then is the caller's.
   *
   * @throws IllegalStateException if it cannot come there from where it is
   */
  public static Job.Builder bring(Change change, Job.Builder next, JobState to) {
    Job job = next.build();
    for (JobConsequence consequence : JobLifecycle.consequences(job, to)) {
      switch (consequence) {
        case STARTS -> next.startTime(change.now());
        case ENDS -> next.endTime(change.now());
        case ENDED_WHEN_SUSPENDED -> next.endTime(job.suspendTime());
        case STOPS_OR_GOES_ON -> next.suspendTime(change.now());
        case NODES_CLEAN_UP ->
            next.stateFlags((job.stateFlags() & ~OF_A_RUN) | JobFlag.COMPLETING.bit());
        case COUNTS -> change.count(counted(change, job, to));
      }
    }
    boolean endsWaiting =
        JobLifecycle.isPending(job) && to != JobState.PENDING && to != JobState.RUNNING;
    if (endsWaiting && change.follows(JobRule.ENDED_JOBS_ARE_NOT_HELD)) {
      next.stateFlags(
          job.stateFlags()
              & ~(JobFlag.SPECIAL_EXIT.bit()
                  | JobFlag.REQUEUE_HOLD.bit()
                  | JobFlag.RESERVATION_DELETED.bit()));
    }
    if (to != JobState.PENDING
        && ExpeditedRequeue.isUnderWay(job)
        && change.follows(JobRule.REQUEUES_MAY_BE_EXPEDITED)) {
      next.stateFlags(next.build().stateFlags() & ~JobFlag.EXPEDITING.bit());
    }
    return next.state(to);
  }

  /** As slurmctld counts, a script that came to its end is completed, however it ended. */
  private static JobState counted(Change change, Job job, JobState to) {
    boolean byItself =
        !JobLifecycle.isPending(job)
            && job.launchState() == LaunchState.ENDED
            && to != JobState.PENDING
            && to != JobState.NODE_FAIL
            && change.follows(JobRule.SCRIPTS_COMPLETE_HOWEVER_THEY_END);
    return byItself ? JobState.COMPLETE : to;
  }
}
