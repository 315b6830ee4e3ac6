package baton.controller.rules.license;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;

/** What becomes of a pending job whose licenses the cluster no longer has. */
public final class MissingLicenses {
  private MissingLicenses() {}

  /** True if the cluster lacks some of these licenses, even when none is in use. */
  public static boolean in(ClusterState state, String licenses) {
    return licenses != null && ClusterLicenses.asked(state, licenses, true).isEmpty();
  }

  /** Holds such a job, unless slurmdbd has licenses of the same names under RemoteFuzzyMatch. */
  public static void renameOrHold(ClusterState state, Job.Builder next) {
    String asked = next.request().licenses();
    if (!in(state, asked)) {
      return;
    }
    String remote = ClusterLicenses.withServers(state, asked);
    if (!in(state, remote)) {
      next.request(next.request().toBuilder().licenses(remote).build());
    } else if (next.priority() != 0) {
      String text = "License request '" + asked + "' is no longer valid, holding job";
      next.priority(0).reason(JobReason.HELD_BY_ADMIN).stateDescription(text);
    }
  }
}
