package baton.controller.apply.change;

import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;

/**
 * Whether --requeue, --no-requeue and JobRequeue let a job go back into the queue.
 *
 * <p>A script that its node has lost, or could not end, is not judged here. For that, slurmctld
 * asks only the leader, and requeues all components.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, _job_requeue_op and
 * job_complete.
 */
public final class RequeueOption {
  private RequeueOption() {}

  public static boolean allows(Change change, Job job) {
    return change.follows(HetJobRule.ANY_COMPONENT_FORBIDS_REQUEUES)
        ? HetGroups.mayRequeue(change.state(), job)
        : job.request().requeue();
  }
}
