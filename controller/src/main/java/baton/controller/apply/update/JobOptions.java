package baton.controller.apply.update;

import baton.controller.apply.change.Change;
import baton.controller.command.JobChanges;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.tres.TresSyntax;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import java.time.Instant;

/**
 * A job's update: its accrue time, MCS label, tasks per socket and the options for its launch.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c.
 */
final class JobOptions {
  private JobOptions() {}

  static SlurmError change(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    if ((wanted.resetAccrueTime() || wanted.mcsLabel() != null) && !JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    // A job that does not accrue yet must not get past MaxJobsAccrue or its begin time this way.
    Instant since = wanted.resetAccrueTime() ? next.build().accrueTime() : null;
    if (since != null && since.isBefore(change.now())) {
      next.accrueTime(change.now());
    }
    if (wanted.mcsLabel() != null) {
      label(change.config(), wanted.mcsLabel(), request);
    }
    if (wanted.tasksPerSocket() != NoVal.NO_VAL16) {
      SlurmError refusal = JobPlacement.allowed(job, caller.may(Permission.FAVOUR_JOBS));
      if (refusal != null) {
        return refusal;
      }
      request.tasksPerSocket(wanted.tasksPerSocket());
    }
    return null;
  }

  /** The fields that slurmctld does not reach if the job's partition bars it. */
  static SlurmError last(
      Change change, Access caller, Job job, JobChanges wanted, Job.Builder next) {
    JobRequest.Builder request = next.request().toBuilder();
    SlurmError refusal = JobSettings.privileged(caller, job, wanted, request);
    if (refusal == null) {
      refusal = launch(change, job.request(), wanted, request);
    }
    JobPlacement.mail(wanted, request);
    next.request(request.build());
    return refusal;
  }

  /** Without an MCS plugin, slurmctld accepts a new label and keeps the old one. */
  private static void label(ClusterConfig config, String label, JobRequest.Builder request) {
    if (config.mcsPlugin() == null || config.mcsPlugin().equals("mcs/none")) {
      return;
    }
    request.mcsLabel(label.isEmpty() ? null : label);
  }

  /** These can also change while the job runs. */
  private static SlurmError launch(
      Change change, JobRequest before, JobChanges wanted, JobRequest.Builder request) {
    if (!TresSyntax.isBinding(wanted.tresBind(), EmulatedRelease.of(change.config()))
        || !TresSyntax.isFrequency(wanted.tresFrequency())) {
      return SlurmError.ESLURM_INVALID_TRES;
    }
    String network = "none".equals(wanted.network()) ? "" : wanted.network();
    request
        .network(JobSettings.orBefore(network, before.network()))
        .tresBind(JobSettings.orBefore(wanted.tresBind(), before.tresBind()))
        .tresFrequency(JobSettings.orBefore(wanted.tresFrequency(), before.tresFrequency()));
    return null;
  }
}
