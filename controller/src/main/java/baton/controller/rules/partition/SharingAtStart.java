package baton.controller.rules.partition;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.protocol.type.NoVal;

/** A job keeps the sharing mode of its start, even if its partition has changed since. */
public final class SharingAtStart {
  private SharingAtStart() {}

  /** The OverSubscribe of the job's last start. If that is unknown, its partition's present one. */
  public static int maxShare(ClusterState state, Job job) {
    return job.startMaxShare() == NoVal.NO_VAL16
        ? state.partitions().get(job.partition()).map(Partition::maxShare).orElse(1)
        : job.startMaxShare();
  }
}
