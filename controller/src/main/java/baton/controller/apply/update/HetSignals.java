package baton.controller.apply.update;

import static baton.controller.model.job.SignalNumbers.SIGKILL;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.job.Signalling;
import baton.controller.command.SignalJob;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.NoVal;

/**
 * A signal for the leader of a heterogeneous job is for all components.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, het_job_signal, kill_job_step.
 */
final class HetSignals {

  /**
   * Slurm's own signal that ends a step. From 26.05, the MPI plugins send it when a rank aborts.
   */
  private static final int SIG_TERM_KILL = 991;

  private HetSignals() {}

  /** Accepted if it reaches any component; otherwise the reply for the leader stands. */
  static Reply signal(Change change, SignalJob command) {
    boolean hadEnded = JobLifecycle.isFinished(change.job(command.jobId()));
    Reply reply = Signalling.signal(change, command);
    Job leader = change.job(command.jobId());
    if (!(JobLifecycle.isRunning(leader) || hadEnded) || Signalling.isForScript(command)) {
      return reply; // components follow a leader that ends now, and have no script
    }
    for (Job component : HetGroups.of(change.state(), leader)) {
      if (HetGroups.isFollower(component) && reaches(change, command, component)) {
        Reply own = Signalling.signal(change, command.toBuilder().jobId(component.id()).build());
        reply = own instanceof Reply.Accepted ? own : reply;
      }
    }
    return reply;
  }

  /** A step is killed in all components that have it, and gets other signals in one. */
  private static boolean reaches(Change change, SignalJob command, Job component) {
    return command.stepId() == NoVal.NO_VAL
        || ((command.signal() == SIGKILL || command.signal() == SIG_TERM_KILL)
            && change.stepsOf(component.id()).stream()
                .anyMatch(step -> step.stepId() == command.stepId()));
  }
}
