package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.job.JobLaunch;
import baton.controller.apply.job.Resizing;
import baton.controller.apply.step.Steps;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;

/**
 * A node has rebooted under its jobs, and stays up: agents set ReturnToService=2, or the node has
 * taken a job since. Without a node failure, a job whose script runs elsewhere would fail or hang.
 */
final class UnannouncedReboot {
  private UnannouncedReboot() {}

  /** The boot time is computed from the uptime, so it also moves with the controller's clock. */
  static boolean isShownBy(Node before, NodeRegistration said) {
    return before.registration().stream()
        .anyMatch(last ->
            ReportedWork.isAfter(said.bootTime(), last.bootTime())
                && ReportedWork.isAfter(said.slurmdStartTime(), last.slurmdStartTime()));
  }

  /** Requeues or repairs the jobs that the reboot has harmed. */
  static void recoverJobs(Change change, NodeRegistration said) {
    ReportedWork.checkJobsOn(
        change,
        said.node(),
        job -> {
          if (JobLifecycle.isActive(job)
              && !ReportedWork.shows(said, job)
              && !isLaunchedSinceBoot(change, said, job)) {
            recover(change, job, said);
          }
        });
  }

  /** A job that would not be requeued is better off with a failed step than with a failed node. */
  private static void recover(Change change, Job job, NodeRegistration said) {
    boolean lostTasks =
        change.stepsOf(job.id()).stream()
            .anyMatch(step -> Steps.predatesBoot(step, said.node(), said.bootTime()));
    boolean lostProlog = lostProlog(change, job, said);
    boolean lostContainer = lostProlog && PrologFlag.CONTAIN.isIn(change.config().prologFlags());
    boolean lostScript = HetGroups.hasScript(job) && said.node().equals(job.batchHost());
    if ((lostTasks || lostContainer)
        && !Resizing.survives(change, job, said.node())
        && !NodeFailure.failsAlone(change, job)
        && HetGroups.withOthers(change.state(), job).stream()
            .anyMatch(one -> NodeFailure.mayRequeue(change, one))) {
      NodeFailure.take(change, job.id(), said.node());
      return;
    }
    if (JobLifecycle.isRunningOrGangSuspended(job)) {
      Steps.rebooted(change, job.id(), said.node(), said.bootTime());
    }
    if (lostProlog && !lostScript && job.launchState() != LaunchState.SENDING) {
      JobLaunch.repeatProlog(change, change.job(job.id()), said.node());
    }
  }

  /** If slurmd has not saved the job, its next step would wait for a prolog and drain the node. */
  private static boolean lostProlog(Change change, Job job, NodeRegistration said) {
    return PrologFlag.ALLOC.isIn(change.config().prologFlags())
        && !JobLifecycle.isConfiguring(job)
        && !job.restored()
        && ReportedWork.isAfter(said.bootTime(), job.startTime())
        && !JobLaunch.owesProlog(change, job, said.node());
  }

  /**
   * Whether a job has begun on the node since its boot. A failover may delay the registration that
   * tells of the boot. slurmctld then counts the launch as an answer, and sees no reboot.
   */
  static boolean tookJobSinceBoot(Change change, NodeRegistration said) {
    return change.follows(NodeRule.LATE_NEWS_OF_A_BOOT_ENDS_NO_JOB)
        && change.holdingsOn(said.node()).stream()
            .map(holding -> change.job(holding.jobId()))
            .anyMatch(job -> isLaunchedSinceBoot(change, said, job) || isNewAndShown(said, job));
  }

  /** The job itself may be older: its launch has then waited for the node. */
  private static boolean isLaunchedSinceBoot(Change change, NodeRegistration said, Job job) {
    return change.follows(NodeRule.LATE_NEWS_OF_A_BOOT_ENDS_NO_JOB)
        && ReportedWork.isLaunchedOn(job, said.node())
        && ReportedWork.isAfter(job.launchAnswerTime(), said.bootTime());
  }

  private static boolean isNewAndShown(NodeRegistration said, Job job) {
    return JobLifecycle.isActive(job)
        && ReportedWork.isAfter(job.startTime(), said.bootTime())
        && ReportedWork.shows(said, job);
  }
}
