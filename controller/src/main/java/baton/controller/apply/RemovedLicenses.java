package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.license.ClusterLicenses;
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
          if (exist(before, licenses) && !exist(now, licenses)) {
            renameOrHold(change, job);
          }
        });
  }

  /** Under RemoteFuzzyMatch, slurmdbd may have a license of the same name. */
  private static void renameOrHold(Change change, Job job) {
    String remote = ClusterLicenses.withServers(change.state(), job.request().licenses());
    if (exist(change.state(), remote)) {
      change.put(job.toBuilder().request(job.request().toBuilder().licenses(remote).build()));
    } else if (job.priority() != 0) {
      hold(change, job);
    }
  }

  private static boolean exist(ClusterState state, String licenses) {
    return licenses == null || ClusterLicenses.asked(state, licenses, true).isPresent();
  }

  private static void hold(Change change, Job job) {
    String text =
        "License request '" + job.request().licenses() + "' is no longer valid, holding job";
    change.put(job.toBuilder().priority(0).reason(JobReason.HELD_BY_ADMIN).stateDescription(text));
  }
}
