package baton.controller.apply.job;

import static baton.controller.model.job.SignalNumbers.SIGCONT;
import static baton.controller.model.job.SignalNumbers.SIGKILL;
import static baton.controller.model.job.SignalNumbers.SIGSTOP;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Effects;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.notice.MailOfV1;
import baton.controller.apply.step.StepSignals;
import baton.controller.command.SignalJob;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import java.util.List;

/** scancel: ending jobs, and sending them other signals. */
public final class Signalling {

  private Signalling() {}

  public static Reply signal(Change change, SignalJob command) {
    if (command.stepId() != NoVal.NO_VAL) {
      return StepSignals.signal(change, command);
    }
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!change.access(command.caller()).may(Permission.MANAGE_JOB, job)) {
      return Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED);
    }
    if (JobLifecycle.isFinished(job)) {
      return Reply.rejected(SlurmError.ESLURM_ALREADY_DONE);
    }
    if (command.ofNode()
        && !change.follows(LaunchRule.LATE_KILLS_ARE_JUDGED_BY_THE_NAMED_JOB)
        && LateKills.mayBeOfEarlierStart(change, job)) {
      return Reply.rejected(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);
    }
    if (Cron.isOf(job)) {
      boolean said = KillFlag.CRON.isIn(command.flags());
      if (Cron.wantsExplicitCancel(change.config()) && !said) {
        return Reply.rejected(SlurmError.ESLURM_CANNOT_CANCEL_CRON_JOB);
      }
      job = CronJobs.disable(change, job);
    }
    if (HetGroups.isFollower(job) && JobLifecycle.isPending(job) && !isLeftOver(change, job)) {
      return Reply.rejected(SlurmError.ESLURM_NOT_WHOLE_HET_JOB);
    }
    boolean part = (command.flags() & (KillFlag.BATCH_ONLY.bit() | KillFlag.STEPS_ONLY.bit())) != 0;
    boolean hasParts = JobLifecycle.isRunning(job) && !awaitsLaunch(change, job);
    boolean whole = command.signal() == SIGKILL && !(part && hasParts);
    return whole ? cancel(change, command, job) : pass(change, command, job);
  }

  /** A kill of the script or the steps would find none, and the job would run all the same. */
  private static boolean awaitsLaunch(Change change, Job job) {
    boolean awaitsComponents = HetGroups.isLeader(job) && LaunchLifecycle.isHeldBack(job);
    return change.follows(LaunchRule.ANY_KILL_CANCELS_A_CONFIGURING_JOB)
        && (awaitsComponents
            ? LaunchLifecycle.awaitsNodes(change.state(), job)
            : JobLifecycle.isConfiguring(job));
  }

  /** True for a signal that the batch shell alone is to get. */
  public static boolean isForScript(SignalJob command) {
    return KillFlag.BATCH_ONLY.isIn(command.flags());
  }

  /** Earlier versions could leave a component waiting when its leader ended. */
  private static boolean isLeftOver(Change change, Job component) {
    Job leader = change.job(component.hetJobId());
    return change.follows(HetJobRule.COMPONENTS_FOLLOW_IN_ANY_STATE)
        && (leader == null || JobLifecycle.isFinished(leader));
  }

  /** Processes that were told to stop, or to go on, show in the job's state. */
  public static void passed(Change change, Effect effect) {
    Job job = change.job(effect.jobId());
    boolean tells =
        effect.stepId() == NoVal.NO_VAL
            && (effect.signal() == SIGSTOP || effect.signal() == SIGCONT);
    if (job == null || !tells || job.restartCount() != effect.restartCount()) {
      return;
    }
    long without = job.stateFlags() & ~(JobFlag.STOPPED.bit() | JobFlag.SIGNALING.bit());
    boolean stopped = effect.signal() == SIGSTOP && JobLifecycle.isRunning(job);
    change.put(job.toBuilder().stateFlags(stopped ? without | JobFlag.STOPPED.bit() : without));
  }

  private static Reply cancel(Change change, SignalJob command, Job job) {
    Job.Builder next = job.toBuilder().requesterUid(command.caller().uid());
    if (!JobLifecycle.isPending(job)) {
      // slurmd sets the flag if a SPANK plugin refuses the job at its launch
      boolean fails =
          KillFlag.FAIL_JOB.isIn(command.flags())
              && change.follows(LaunchRule.SPANK_PLUGINS_MAY_FAIL_JOBS);
      JobState state = fails ? JobState.FAILED : JobState.CANCELLED;
      JobEnd.end(change, next.build(), state, EffectKind.TERMINATE_JOB);
      return Reply.ACCEPTED;
    }
    change.put(Transitions.bring(change, next, JobState.CANCELLED));
    MailOfV1.ended(change, change.job(job.id()));
    return Reply.ACCEPTED;
  }

  private static Reply pass(Change change, SignalJob command, Job job) {
    if (!JobLifecycle.isRunning(job)) {
      return Reply.rejected(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);
    }
    boolean batchOnly = isForScript(command);
    if (batchOnly && !job.request().batch()) {
      return Reply.rejected(SlurmError.ESLURM_JOB_SCRIPT_MISSING);
    }
    List<NodeName> meant =
        batchOnly
            ? List.of(job.batchHost())
            : job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList();
    boolean flow = command.signal() == SIGSTOP || command.signal() == SIGCONT;
    if (flow && JobFlag.SIGNALING.isIn(job.stateFlags())) {
      return Reply.rejected(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);
    }
    Effect.Builder signal = Effect.builder().signal(command.signal()).flags(command.flags());
    if (Effects.oweSignal(change, job, meant, signal) && flow) {
      change.put(job.toBuilder().stateFlags(job.stateFlags() | JobFlag.SIGNALING.bit()));
    }
    return Reply.ACCEPTED;
  }
}
