package baton.importer.roundtrip;

import baton.controller.model.ClusterState;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.job.JobLifecycle;
import java.util.List;

/** What a migration may lose. */
final class Unsaved {
  private Unsaved() {}

  static ClusterState removedFrom(ClusterState state) {
    ClusterState next = state;
    for (Job job : state.jobs().values()) {
      next = next.with(removedFrom(state, job));
    }
    return next;
  }

  private static Job removedFrom(ClusterState state, Job job) {
    // slurmctld's files have no place for these
    Job.Builder next =
        job.toBuilder()
            .expectedNodes(null)
            .switchWaitStart(null)
            .hadEarlierTrial(false)
            .clearedRooms(List.of())
            .triedPartitions(List.of());
    if (JobLifecycle.isPending(job) && job.allocation().isEmpty()) {
      next.partition(job.request().partitions().get(0));
    }
    if (job.allocation().isEmpty()) {
      // The export omits most of these sizes on purpose: slurmctld would show them as the range.
      next.trialNodes(0).lastRunNodes(0);
    }
    if (GangRole.isWaiting(job) && job.priority() == 0) {
      next.gangRole(GangRole.NONE); // it is saved like a job that an operator has suspended
    }
    if (Gang.isSuspendedManually(state, job)) {
      next.priority(0); // the only mark of a manual suspension
    }
    return next.build();
  }
}
