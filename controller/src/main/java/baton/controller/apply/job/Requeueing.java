package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.RequeueOption;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.crash.UnsavedLaunches;
import baton.controller.apply.notice.MailOfV1;
import baton.controller.command.RequeueJob;
import baton.controller.model.EffectKind;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Putting a batch job back into the queue. */
public final class Requeueing {
  static final String HELD = "job requeued in held state";
  private static final String SPECIAL_EXIT = "job requeued in special exit state";

  private Requeueing() {}

  public static Reply requeue(Change change, RequeueJob command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    boolean nodeFailed = FailedLaunch.isMeant(command);
    boolean heldByRule = change.follows(JobRule.FAILED_LAUNCHES_HOLD_JOBS) && nodeFailed;
    if (heldByRule && job.restartCount() > 0) {
      return FailedLaunch.reported(change, job, command);
    }
    SlurmError refusal = refusal(change, job, command);
    if (refusal == SlurmError.ESLURM_DISABLED && nodeFailed && isLastTask(change, job)) {
      // slurmd would cancel it next, by the id that also names its array
      Job cancelled = job.toBuilder().requesterUid(command.caller().uid()).build();
      JobEnd.end(change, cancelled, JobState.CANCELLED, EffectKind.TERMINATE_JOB);
      return new Reply.Accepted(refusal);
    }
    if (refusal != null) {
      return refusal == SlurmError.SLURM_SUCCESS ? Reply.ACCEPTED : Reply.rejected(refusal);
    }
    boolean holding = JobLifecycle.isActive(job);
    Job.Builder next = NextRun.again(change, job);
    if (isOfUnansweredLaunch(change, job, command)) {
      next.nothingLate(change.follows(JobRule.UNANSWERED_LAUNCHES_ARE_OVER));
    } else {
      heldIfAsked(next, command.flags());
      if (heldByRule && !JobFlag.REQUEUE_HOLD.isIn(command.flags())) {
        // slurmd of 22.05 decides by itself whether it is held
        FailedLaunch.hold(change, next, JobFlag.NO_ENVIRONMENT.isIn(command.flags()));
      }
    }
    if (holding) {
      JobEnd.end(change, next.build(), JobState.PENDING, EffectKind.TERMINATE_JOB);
    } else {
      afterEnd(change, job, next);
    }
    return Reply.ACCEPTED;
  }

  private static boolean isLastTask(Change change, Job job) {
    return JobArrays.isHead(job)
        && JobLifecycle.isActive(job)
        && change.follows(LaunchRule.LATE_KILLS_ARE_JUDGED_BY_THE_NAMED_JOB);
  }

  /** Whether it is held because its requeue asked for that, and not by {@code scontrol hold}. */
  public static boolean isHeldAsAsked(Job job) {
    return Stream.of(HELD, SPECIAL_EXIT, FailedLaunch.HELD, FailedLaunch.HELD_WITHOUT_ENVIRONMENT)
        .anyMatch(text -> text.equals(job.stateDescription()));
  }

  /** A component that has ended goes back into the queue with its leader. */
  public static void withLeader(Change change, Job component) {
    afterEnd(change, component, NextRun.again(change, component));
  }

  private static void afterEnd(Change change, Job ended, Job.Builder next) {
    Transitions.bring(change, next, JobState.PENDING);
    MailOfV1.ended(change, next.build());
    if (!JobLifecycle.isCompleting(ended)) {
      NextRun.makeNew(change, next);
    }
    change.put(next);
  }

  /**
   * slurmd gives a launch up when the controller that sent it is gone before its answer, and asks
   * to hold the job. Nothing is wrong with the job, nor with the node: it may run again. A prolog
   * at the allocation may fail before the answer too, but its node has reported that first.
   */
  private static boolean isOfUnansweredLaunch(Change change, Job job, RequeueJob command) {
    return FailedLaunch.isMeant(command)
        && !FailedLaunch.hasFailedProlog(change, job)
        && (job.launchState() == LaunchState.SENDING
            || (FailedLaunch.wasSlurmctlds(change, job) && isOfBatchHost(change, job)));
  }

  /**
   * The request does not say which node sent it. With PrologFlags=Alloc any node whose prolog fails
   * does, while the script may run on the first.
   */
  private static boolean isOfBatchHost(Change change, Job job) {
    return !JobLaunch.hasPrologAtAllocation(change)
        || (Holding.heldBy(job).size() == 1 && !HetGroups.isComponent(job));
  }

  /** A job whose node failed under it goes back into the queue once its nodes have cleaned up. */
  public static void afterNodeFault(Change change, Job job) {
    Job.Builder next = NextRun.counted(change, job);
    if (change.follows(JobRule.NODE_FAULTS_LEAVE_NO_EXIT_CODE)
        && Behaviour.FAILED_NODES_ARE_EXIT_CODES.in(EmulatedRelease.of(change.config()))) {
      // only the record of the lost run has one
      next.exitCode(0);
    }
    JobEnd.requeue(change, next.build(), JobState.NODE_FAIL);
  }

  /** One whose controller's prolog failed goes back too; that is no failure of its run. */
  public static void afterFailedProlog(Change change, Job job) {
    JobEnd.requeue(change, NextRun.counted(change, job).build(), JobState.PENDING);
  }

  /** The same for a script that was lost or could not end; held when that happens too often. */
  static void afterScriptFault(Change change, Job job) {
    afterNodeFault(change, withLostRun(change, job, job).build());
    failComponents(
        change,
        job,
        one ->
            afterNodeFault(change, withLostRun(change, one, job).exitCode(job.exitCode()).build()));
  }

  /** A leader whose node has not failed would take its components along as in a plain requeue. */
  static void failComponents(Change change, Job job, Consumer<Job> fail) {
    if (HetGroups.isLeader(job) && change.follows(HetJobRule.COMPONENTS_FAIL_TOGETHER)) {
      change.each(
          "requeueing heterogeneous job component",
          HetGroups.components(change.state(), job).stream()
              .filter(JobLifecycle::isActive)
              .toList(),
          Job::id,
          fail);
    }
  }

  /**
   * As {@link #withFailure}, but cloud nodes may vanish any number of times under a sound job.
   *
   * @param leader the job that has the script. All components count alike, or one would be held
   *     alone.
   */
  static Job.Builder withLostRun(Change change, Job job, Job leader) {
    Node first = change.node(leader.allocation().get(0).nodes().get(0).node());
    boolean isInCloud =
        first != null
            && NodeLifecycle.has(first, NodeFlag.CLOUD)
            && change.follows(LaunchRule.CLOUD_FAULTS_HOLD_NO_JOBS);
    return isInCloud ? job.toBuilder() : withFailure(change, job);
  }

  /** Counts a run against MaxBatchRequeue, and holds the job at that limit. */
  static Job.Builder withFailure(Change change, Job job) {
    int failures = job.batchFailures() + 1;
    boolean tooOften = failures >= change.config().maxBatchRequeue();
    Job.Builder next = job.toBuilder().batchFailures(tooOften ? 0 : failures);
    if (tooOften) {
      boolean isDescribed =
          change.follows(LaunchRule.REQUEUE_LIMITS_ARE_DESCRIBED)
              && Behaviour.REQUEUE_LIMITS_ARE_DESCRIBED.in(EmulatedRelease.of(change.config()));
      next.stateFlags(job.stateFlags() | JobFlag.REQUEUE_HOLD.bit())
          .priority(0)
          .reason(JobReason.MAX_REQUEUE)
          .stateDescription(isDescribed ? FailedLaunch.HELD_AT_LIMIT : null);
    }
    return next;
  }

  /**
   * A batch script that its node does not know any more: requeued, held, or ended as a node
   * failure.
   */
  public static void lost(Change change, Job missed) {
    Job job = withFailedNode(change, missed);
    if (UnsavedWork.runsAgain(change, job)) {
      if (job.completionDoubtTime() != null) {
        holdInDoubt(change, job, DoubtfulHolds.UNREPORTED);
      } else {
        afterScriptFault(change, job.toBuilder().exitCode(1).build());
      }
    } else if (!UnsavedWork.holdIfUnsent(change, job)) {
      Job failed = job.toBuilder().exitCode(1).launchState(LaunchState.ENDED).build();
      JobEnd.end(change, failed, JobState.NODE_FAIL, EffectKind.TERMINATE_JOB);
    }
  }

  /**
   * Ends a run and holds the job, so that its user decides whether it runs again.
   *
   * @param doubt one of {@link DoubtfulHolds}
   */
  static void holdInDoubt(Change change, Job job, String doubt) {
    Job.Builder held =
        NextRun.again(change, job)
            .priority(0)
            .reason(JobReason.HELD_BY_USER)
            .stateDescription(doubt)
            .accrueTime(null);
    JobEnd.requeue(change, held.build(), JobState.NODE_FAIL);
    // the leader's hold keeps them all waiting
    failComponents(
        change,
        job,
        one -> JobEnd.requeue(change, NextRun.again(change, one).build(), JobState.NODE_FAIL));
  }

  /**
   * Holds a --no-requeue job that loses a node while its batch host has not confirmed the launch.
   * Ending it would lose a job that may never have run, and a requeue could run it twice (ADR
   * 0002). So with any job whose script a crashed slurmctld may have sent since it saved the job.
   *
   * @param job any component
   * @return false if it is no such job
   */
  public static boolean holdIfLaunchIsUnanswered(Change change, Job job, NodeName failed) {
    Job leader = HetGroups.isFollower(job) ? change.job(job.hetJobId()) : job;
    if (holdIfScriptMayHaveRun(change, job, failed)) {
      return true;
    }
    return change.follows(LaunchRule.UNANSWERED_LAUNCHES_OUTLIVE_THEIR_NODE)
        && leader != null
        && JobLifecycle.isActive(leader)
        && (leader.mayBeUnsent() || UnsavedWork.isUnconfirmed(change, leader))
        && !RequeueOption.allows(change, leader)
        && isSilent(change.node(leader.batchHost()))
        && UnsavedWork.holdIfUnsent(
            change, leader.toBuilder().mayBeUnsent(true).failedNode(failed).build());
  }

  /**
   * Holds a job that loses a node, if a crashed slurmctld may have sent its script since it saved
   * the job.
   *
   * @param job any component
   * @return false if it is no such job
   */
  public static boolean holdIfScriptMayHaveRun(Change change, Job job, NodeName failed) {
    Job leader = HetGroups.isFollower(job) ? change.job(job.hetJobId()) : job;
    return (UnsavedLaunches.mayHaveRun(change, job) || UnsavedLaunches.isLookedFor(change, leader))
        && UnsavedWork.holdIfUnsent(
            change, leader.toBuilder().unseen(true).failedNode(failed).build());
  }

  /** Nodes that have died together go down one by one, and the batch host may be the last. */
  private static boolean isSilent(Node host) {
    return host != null
        && (NodeLifecycle.isDown(host) || NodeLifecycle.has(host, NodeFlag.NO_RESPOND));
  }

  /** A restored job's loss is a guess, which must not overwrite its true end in slurmdbd. */
  private static Job withFailedNode(Change change, Job job) {
    boolean isNamed =
        change.follows(LaunchRule.LOST_SCRIPTS_NAME_THEIR_NODE)
            && Behaviour.LOST_SCRIPTS_NAME_THEIR_NODE.in(EmulatedRelease.of(change.config()))
            && !job.restored();
    return isNamed
        ? job.toBuilder().failedNode(job.batchHost()).missedTime(change.now()).build()
        : job;
  }

  /** SLURM_SUCCESS if there is nothing to do. */
  private static SlurmError refusal(Change change, Job job, RequeueJob command) {
    if (HetGroups.isFollower(job)
        && !FailedLaunch.isMeant(command)
        && change.follows(HetJobRule.COMPONENTS_FOLLOW_IN_ANY_STATE)) {
      return SlurmError.ESLURM_NOT_HET_JOB_LEADER;
    }
    Access caller = change.access(command.caller());
    if (!caller.may(Permission.MANAGE_JOB, job)) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    boolean onlyRunning = (command.flags() & JobFlag.BASE_STATE) == JobState.RUNNING.value();
    if (onlyRunning && !JobLifecycle.isActive(job)) {
      return SlurmError.SLURM_SUCCESS;
    }
    boolean ofNode = FailedLaunch.isMeant(command);
    if (ofNode && JobLifecycle.isFinished(job)) {
      // slurmctld would queue it again, though its user has cancelled it meanwhile
      return SlurmError.SLURM_SUCCESS;
    }
    if (change.partition(job.partition()) == null) {
      return SlurmError.ESLURM_DISABLED;
    }
    // its script never ran, so that this is no second run
    boolean neverRan =
        isOfUnansweredLaunch(change, job, command)
            && isOfBatchHost(change, job)
            && change.follows(JobRule.UNANSWERED_LAUNCHES_ARE_OVER);
    if (!RequeueOption.allows(change, job)
        && !neverRan
        && !(ofNode && FailedLaunch.isForced(change))) {
      return SlurmError.ESLURM_DISABLED;
    }
    if (!job.request().batch()) {
      return SlurmError.ESLURM_BATCH_ONLY;
    }
    if (JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_PENDING;
    }
    return null;
  }

  private static void heldIfAsked(Job.Builder next, long flags) {
    if (JobFlag.SPECIAL_EXIT.isIn(flags)) {
      next.stateFlags(next.build().stateFlags() | JobFlag.SPECIAL_EXIT.bit())
          .stateDescription(SPECIAL_EXIT);
    }
    if (JobFlag.REQUEUE_HOLD.isIn(flags)) {
      boolean launchFailed = JobFlag.LAUNCH_FAILED.isIn(flags);
      next.stateDescription(launchFailed ? FailedLaunch.HELD : HELD);
    }
    if ((flags & (JobFlag.SPECIAL_EXIT.bit() | JobFlag.REQUEUE_HOLD.bit())) != 0) {
      next.reason(JobReason.HELD_BY_USER).priority(0);
    }
  }
}
