package baton.controller.apply.job;

import baton.controller.apply.accounting.StepEnds;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.RequeueOption;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.crash.UnsavedLaunches;
import baton.controller.apply.health.Draining;
import baton.controller.apply.health.NodeFault;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.OverTimeLimit;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.HashSet;
import java.util.Set;

/** What is heard of a job's end: from its script, its client, or its nodes. */
public final class Completion {
  /** Signal number that the low byte of a wait status shows for a job out of memory. */
  private static final int OUT_OF_MEMORY_SIGNAL = 253;

  private Completion() {}

  public static Reply batchScriptCompleted(Change change, BatchScriptCompleted command) {
    if (!change.access(command.caller()).may(Permission.ACT_FOR_NODES)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    Job job = change.job(command.jobId());
    if (job == null && !UnsavedWork.mayBeUnsavedTask(change.facts(), command.jobId())) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    // no registration shows a script that has told its end
    UnsavedWork.found(change, command.jobId(), job);
    job = change.job(command.jobId());
    if (job == null) {
      return new Reply.Accepted(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    job = UnsavedLaunches.withHost(change, job, command.node());
    if (job.batchHost() != null && !job.batchHost().equals(command.node())) {
      // A node that was given up on answers late; the job runs elsewhere now.
      return Reply.ACCEPTED;
    }
    boolean waits = JobLifecycle.isPending(job) && !JobLifecycle.isCompleting(job);
    if (!waits && !isOfEarlierRun(change, job)) {
      StepEnds.batchEnded(change, job, command.waitStatus(), command.usage());
      job = change.job(job.id());
    }
    boolean requeue = false;
    if (NodeFault.drains(change, command.slurmReturnCode())) {
      Draining.drain(change, command.node(), "batch job complete failure");
      if (change.follows(JobRule.SCRIPTS_COMPLETE_HOWEVER_THEY_END)) {
        change.count(JobState.FAILED);
      }
      requeue = command.waitStatus() != 0 && job.request().requeue();
    }
    if (isOfEarlierRun(change, job)) {
      // The node's fault counts, but this run has not begun and goes on.
      return Reply.ACCEPTED;
    }
    Reply reply = complete(change, job, command.caller().uid(), requeue, command.waitStatus());
    noteEnd(change, change.job(job.id()));
    return reply;
  }

  private static boolean isOfEarlierRun(Change change, Job job) {
    return LaunchLifecycle.isAnEarlierRuns(
            job, change.follows(JobRule.IMPORTED_LAUNCHES_MAY_BE_SENT))
        || FailedLaunch.isUnsent(change, job);
  }

  /** Else its end would be told again, without usage, after a handback or if its node is lost. */
  private static void noteEnd(Change change, Job job) {
    if (LaunchLifecycle.awaitsEnd(job)
        && change.follows(AccountingRule.ENDS_OF_SCRIPTS_ARE_NOTED)) {
      change.put(job.toBuilder().launchState(LaunchState.ENDED));
    }
  }

  public static Reply allocationCompleted(Change change, JobAllocationCompleted command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!change.access(command.caller()).may(Permission.END_ALLOCATION, job)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    Reply reply = complete(change, job, command.caller().uid(), false, command.waitStatus());
    // Components follow only a leader that ends now. slurmctld may have ended one in any way.
    boolean isOutlived = JobLifecycle.isFinished(job) && mayBeOutlived(change.state(), job);
    if (isOutlived || leavesComponentsRunning(change, change.job(job.id()))) {
      for (Job component : HetGroups.components(change.state(), job)) {
        complete(change, component, command.caller().uid(), false, command.waitStatus());
      }
    }
    return reply;
  }

  /** True for a leader whose time is up, but whose other components run on. */
  public static boolean leavesComponentsRunning(Change change, Job leader) {
    return mayBeOutlived(change.state(), leader) && leader.state() == JobState.TIMEOUT;
  }

  /**
   * True for a leader whose salloc or srun can go on working in the other components. A script
   * cannot, because it ends with the leader.
   */
  public static boolean mayBeOutlived(ClusterState state, Job leader) {
    return HetGroups.isLeader(leader)
        && !leader.request().batch()
        && HetJobRule.ALLOCATED_COMPONENTS_HAVE_THEIR_OWN_TIME.holdsIn(state);
  }

  public static Reply epilogCompleted(Change change, EpilogCompleted command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.ACCEPTED;
    }
    boolean awaited = JobLifecycle.isCompleting(job) && !job.allocation().isEmpty();
    if (!awaited || command.node() == null) {
      return Reply.ACCEPTED;
    }
    if (command.returnCode() != 0) {
      Draining.drain(change, command.node(), "Epilog error");
      if (ExpeditedRequeue.followsExit(job)
          && RequeueOption.allows(change, job)
          && change.follows(JobRule.REQUEUES_MAY_BE_EXPEDITED)) {
        change.put(ExpeditedRequeue.begun(job).toBuilder());
        job = change.job(job.id());
      }
    }
    Set<NodeName> nodes = new HashSet<>(command.moreNodes());
    nodes.add(command.node());
    JobEnd.cleanedUp(change, job, nodes);
    return Reply.ACCEPTED;
  }

  /** A wait status came for a job: what the job becomes. */
  public static Reply complete(Change change, Job job, Uid uid, boolean requeue, long waitStatus) {
    if (JobLifecycle.isFinished(job)) {
      // A job that was cancelled or timed out learns its script's status only now.
      if (job.exitCode() == 0 && waitStatus != 0 && waitStatus != NoVal.NO_VAL) {
        change.put(job.toBuilder().exitCode(waitStatus).launchState(LaunchState.ENDED));
        shareWithComponents(change, job, waitStatus);
      }
      return new Reply.Accepted(SlurmError.ESLURM_ALREADY_DONE);
    }
    if (JobLifecycle.isCompleting(job)
        && (job.launchState() == LaunchState.SENDING || LaunchLifecycle.hasStartedAfterAll(job))) {
      // The fenced attempt did run: from here on this is a requeue, if the job allows one.
      Job.Builder ran = job.toBuilder().launchState(LaunchState.ENDED);
      change.put(
          RequeueOption.allows(change, job)
              ? ran
              : Transitions.bring(change, ran, JobState.NODE_FAIL));
      return Reply.ACCEPTED;
    }
    if (JobLifecycle.isPending(job) && !job.request().batch()) {
      // whoever waited for this allocation waits no longer; it never had a start
      change.put(
          Transitions.bring(change, job.toBuilder(), JobState.CANCELLED)
              .requesterUid(uid)
              .startTime(job.startTime())
              .endTime(change.now()));
      return Reply.ACCEPTED;
    }
    if (JobLifecycle.isCompleting(job) || JobLifecycle.isPending(job)) {
      return Reply.ACCEPTED;
    }
    if (requeue && job.request().batch()) {
      Requeueing.afterScriptFault(change, job);
      return Reply.ACCEPTED;
    }
    if (Preempting.coversExit(change, job)) {
      Preempting.exited(change, job);
      return Reply.ACCEPTED;
    }
    Job.Builder next = job.toBuilder();
    JobState state = verdict(change, job, uid, waitStatus, next);
    JobEnd.end(change, next.build(), state, EffectKind.TERMINATE_JOB);
    return Reply.ACCEPTED;
  }

  private static void shareWithComponents(Change change, Job leader, long waitStatus) {
    if (!change.follows(HetJobRule.COMPONENTS_SHARE_A_LATE_STATUS)) {
      return;
    }
    for (Job component : HetGroups.components(change.state(), leader)) {
      if (JobLifecycle.isFinished(component) && component.exitCode() == 0) {
        change.put(component.toBuilder().exitCode(waitStatus));
      }
    }
  }

  private static JobState verdict(
      Change change, Job job, Uid uid, long waitStatus, Job.Builder next) {
    next.launchState(LaunchState.ENDED);
    if (waitStatus == NoVal.NO_VAL) {
      next.requesterUid(uid);
      return JobState.CANCELLED;
    }
    next.exitCode(waitStatus);
    long signal = waitStatus & 0x7f;
    if ((waitStatus & 0xff) == OUT_OF_MEMORY_SIGNAL) {
      next.reason(JobReason.OUT_OF_MEMORY).stateDescription(null);
      return JobState.OUT_OF_MEMORY;
    }
    if (signal == 0 && ((waitStatus >> 8) & 0xff) != 0) {
      next.reason(JobReason.NON_ZERO_EXIT_CODE).stateDescription(null);
      return JobState.FAILED;
    }
    if (signal != 0) {
      next.reason(JobReason.LAUNCH_FAILURE);
      return JobState.FAILED;
    }
    long overrunSeconds = OverTimeLimit.seconds(change.config(), change.partition(job.partition()));
    if (job.endTime() != null && job.endTime().plusSeconds(overrunSeconds).isBefore(change.now())) {
      next.reason(JobReason.TIME_LIMIT).stateDescription(null);
      return JobState.TIMEOUT;
    }
    return JobState.COMPLETE;
  }
}
