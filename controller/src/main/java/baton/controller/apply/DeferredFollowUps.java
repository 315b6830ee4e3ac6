package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.job.Dependents;
import baton.controller.apply.node.NodeFailure;
import baton.controller.apply.submission.HetJobs;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.protocol.type.JobId;
import java.util.List;

/**
 * Jobs that a bug has kept from what follows from a command ({@link Change#eachUntilDone}): one
 * that is still to end with its node or its leader, or to learn what became of the job that it
 * waits for. All of it is read from the state as it is by now.
 */
final class DeferredFollowUps {
  private DeferredFollowUps() {}

  static void timePassed(Change change) {
    List<JobId> jobs = change.facts().unfinished();
    if (jobs.isEmpty()) {
      return;
    }
    // whoever cannot be finished now is noted again
    change.put(change.facts().toBuilder().unfinished(List.of()));
    change.eachUntilDone("retrying deferred work for job", jobs, id -> id, id -> again(change, id));
  }

  private static void again(Change change, JobId id) {
    if (change.job(id) != null) {
      NodeFailure.again(change, id);
    }
    Job job = change.job(id);
    if (job != null && HetGroups.isComponent(job)) {
      HetJobs.again(change, job);
    }
    job = change.job(id);
    if (job != null) {
      Dependents.again(change, job);
    }
  }
}
