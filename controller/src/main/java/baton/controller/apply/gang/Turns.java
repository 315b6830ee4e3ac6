package baton.controller.apply.gang;

import baton.controller.apply.change.Change;
import baton.controller.apply.job.Suspension;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;

/** Begins and ends a job's turns. */
final class Turns {
  private Turns() {}

  static void run(Change change, Job job, GangRole role) {
    if (GangRole.isWaiting(job)) {
      Suspension.resumeProcesses(change, job, job.toBuilder().gangRole(role));
    } else if (job.gangRole() != role) {
      change.put(job.toBuilder().gangRole(role));
    }
  }

  /** A CONFIGURING job has no processes yet. It joins again with its launch. */
  static void suspend(Change change, Job job) {
    if (!JobLifecycle.isConfiguring(job)) {
      Suspension.stopProcesses(change, job, job.toBuilder().gangRole(GangRole.WAITING));
    } else if (job.gangRole() != GangRole.NONE) {
      change.put(job.toBuilder().gangRole(GangRole.NONE));
    }
  }
}
