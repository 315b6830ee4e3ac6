package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.step.Steps;
import baton.controller.model.EffectKind;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.machine.ConfSource;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Set;

/**
 * A node has rebooted under its jobs. Agents set ReturnToService=2, under which that is no node
 * failure, so a job whose script runs on another node would fail or hang.
 */
final class UnannouncedReboot {
  private UnannouncedReboot() {}

  /** The boot time is computed from the uptime, so it also moves with the controller's clock. */
  static boolean isShownBy(Node before, NodeRegistration said) {
    return before.registration().stream()
        .anyMatch(
            last ->
                ReportedWork.isAfter(said.bootTime(), last.bootTime())
                    && ReportedWork.isAfter(said.slurmdStartTime(), last.slurmdStartTime()));
  }

  /** Where agents write slurm.conf, the jobs that the reboot has harmed lose the node. */
  static void failJobs(Change change, NodeRegistration said, Set<JobId> alive) {
    if (change.state().machines().settings().source() != ConfSource.GROUP) {
      return;
    }
    change.each(
        "checking a node's report of job",
        List.copyOf(change.holdingsOn(said.node())),
        Holding::jobId,
        holding -> {
          Job job = change.job(holding.jobId());
          if ((JobLifecycle.isRunning(job) || JobLifecycle.isSuspended(job))
              && !alive.contains(job.id())
              && (lostTasks(change, job, said) || lostProlog(change, job, said))) {
            NodeFailure.take(change, job.id(), said.node());
          }
        });
  }

  /** A job that cannot be requeued is better off with a failed step. */
  private static boolean lostTasks(Change change, Job job, NodeRegistration said) {
    return HetGroups.withOthers(change.state(), job).stream().anyMatch(NodeFailure::mayRequeue)
        && change.stepsOf(job.id()).stream()
            .anyMatch(step -> Steps.predatesBoot(step, said.node(), said.bootTime()));
  }

  /** With PrologFlags=Alloc, the job's next step would wait for a prolog, and drain the node. */
  private static boolean lostProlog(Change change, Job job, NodeRegistration said) {
    return PrologFlag.ALLOC.isIn(change.config().prologFlags())
        && !JobLifecycle.isConfiguring(job)
        && !job.restored()
        && ReportedWork.isAfter(said.bootTime(), job.launchTime())
        && change.effectsOf(job.id()).stream()
            .noneMatch(
                effect ->
                    effect.kind() == EffectKind.LAUNCH_PROLOG
                        && effect.nodes().contains(said.node()));
  }
}
