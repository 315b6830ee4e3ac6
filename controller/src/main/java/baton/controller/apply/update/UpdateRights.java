package baton.controller.apply.update;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.JobRule;
import baton.controller.command.JobChanges;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;

/** Whether a caller may update a job at all. Each method returns null if he may. */
public final class UpdateRights {
  private UpdateRights() {}

  /** The checks that slurmctld makes before it calls JobSubmitPlugins. */
  public static SlurmError beforePlugins(
      ClusterState state, Access caller, Job job, JobChanges wanted) {
    if (Cron.isOf(job)) {
      return SlurmError.ESLURM_CANNOT_MODIFY_CRON_JOB;
    }
    if (Behaviour.STRANGERS_CHANGE_NOTHING.in(EmulatedRelease.of(state.config()))
        && isStranger(state, caller, job, wanted)) {
      return SlurmError.ESLURM_USER_ID_MISSING;
    }
    boolean isLocked =
        ExpeditedRequeue.isUnderWay(job)
            && !caller.may(Permission.FAVOUR_JOBS)
            && JobRule.REQUEUES_MAY_BE_EXPEDITED.holdsIn(state);
    if (isLocked || wanted.burstBuffer() != null) {
      return SlurmError.ESLURM_NOT_SUPPORTED;
    }
    if (JobLifecycle.isFinished(job)) {
      return SlurmError.ESLURM_JOB_FINISHED;
    }
    if (wanted.adminComment() != null && !caller.may(Permission.ADMINISTER_JOBS)) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    return null;
  }

  /** Every update must pass this check too: 22.05 refuses a stranger only here. */
  static SlurmError afterPlugins(ClusterState state, Access caller, Job job, JobChanges wanted) {
    return isStranger(state, caller, job, wanted) ? SlurmError.ESLURM_USER_ID_MISSING : null;
  }

  private static boolean isStranger(ClusterState state, Access caller, Job job, JobChanges wanted) {
    return !caller.may(Permission.MANAGE_JOB, job)
        || !mayMove(state, caller, job, wanted.account());
  }

  /** Who only coordinates a job's account moves it to accounts alone that he coordinates too. */
  private static boolean mayMove(ClusterState state, Access caller, Job job, String account) {
    return account == null
        || caller.may(Permission.MANAGE_JOB, job.request().userId())
        || caller.coordinates(account)
        || !AccountingRule.RIGHTS_STAND_IN_ONE_TABLE.holdsIn(state);
  }
}
