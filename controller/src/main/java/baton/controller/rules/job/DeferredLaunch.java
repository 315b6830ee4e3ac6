package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.flag.PrologFlag;

/** PrologFlags=DeferBatch: a script is sent when the prologs on all nodes of its job have ended. */
public final class DeferredLaunch {

  private DeferredLaunch() {}

  /** With NoHold no node reports its prolog, and slurmctld defers nothing. */
  public static boolean isOn(ClusterConfig config) {
    return PrologFlag.DEFER_BATCH.isIn(config.prologFlags())
        && !PrologFlag.NO_HOLD.isIn(config.prologFlags());
  }

  /** Whether a job's script is not to be sent yet. */
  public static boolean waits(ClusterConfig config, Job job) {
    return isOn(config) && !job.prologNodes().isEmpty();
  }

  /** Whether it waits since a takeover: slurmctld may have dropped the order for its prolog. */
  public static boolean waitsSinceTakeover(ClusterConfig config, Job job) {
    return waits(config, job) && LaunchLifecycle.isOwedSinceImport(job);
  }

  /** Whether slurmctld has not sent a job's script, as it last knew of prologs that run. */
  public static boolean isHeld(ClusterConfig config, Job job) {
    return PrologFlag.DEFER_BATCH.isIn(config.prologFlags())
        && JobLifecycle.isRunningOrGangSuspended(job)
        && job.reason() == JobReason.PROLOG
        && job.batchHost() != null;
  }
}
