package baton.controller.rules.job;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.RequestFlag;

/**
 * {@code --requeue=expedite}. A job whose node is to blame for its failure is EXPEDITING, and first
 * in the queue, until it starts again. An Epilog takes the blame by failing.
 *
 * <p>Source of the behaviour: 26.05 src/slurmctld/job_mgr.c.
 */
public final class ExpeditedRequeue {
  private ExpeditedRequeue() {}

  public static boolean isAskedBy(JobRequest request) {
    return RequestFlag.EXPEDITED_REQUEUE.isIn(request.bitFlags());
  }

  public static boolean isUnderWay(Job job) {
    return JobFlag.EXPEDITING.isIn(job.stateFlags());
  }

  /** Whether the job's exit code requeues it once its nodes have cleaned up. */
  public static boolean followsExit(Job job) {
    return isAskedBy(job.request())
        && job.request().batch()
        && job.request().requeue()
        && JobLifecycle.isFinished(job)
        && job.state() != JobState.CANCELLED
        && ((job.exitCode() >> 8) & 0xff) != 0;
  }

  public static Job begun(Job job) {
    return job.toBuilder().stateFlags(job.stateFlags() | JobFlag.EXPEDITING.bit()).build();
  }
}
