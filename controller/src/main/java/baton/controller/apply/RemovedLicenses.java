package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.license.MissingLicenses;
import baton.protocol.type.Behaviour;
import java.util.List;

/**
 * Holds the pending jobs whose licenses a new configuration no longer has.
 *
 * <p>Source of the behaviour: 26.05 src/slurmctld/read_config.c.
 */
final class RemovedLicenses {
  private RemovedLicenses() {}

  /**
   * A job that lacked its licenses before is left alone. It was released, allow_zero_lic admitted
   * it, or slurmdbd has yet to report them.
   */
  static void holdJobs(Change change) {
    ClusterState before = change.before();
    ClusterState now = change.state();
    if (!change.follows(JobRule.REMOVED_LICENSES_HOLD_JOBS)
        || !Behaviour.REMOVED_LICENSES_HOLD_JOBS.in(EmulatedRelease.of(now.config()))
        || ClusterLicenses.configured(before).equals(ClusterLicenses.configured(now))) {
      return;
    }
    change.each(
        "checking the licenses of job",
        List.copyOf(now.index().subsets().pending().values()),
        Job::id,
        job -> {
          String licenses = job.request().licenses();
          if (!MissingLicenses.in(before, licenses) && MissingLicenses.in(now, licenses)) {
            Job.Builder next = job.toBuilder();
            MissingLicenses.renameOrHold(now, next);
            change.put(next);
          }
        });
  }
}
