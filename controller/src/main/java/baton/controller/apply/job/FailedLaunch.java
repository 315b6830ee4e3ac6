package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.RequeueOption;
import baton.controller.command.RequeueJob;
import baton.controller.model.EffectKind;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.UnseenScript;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.time.Instant;

/**
 * A node took a batch job and could not start its script, mostly as the prolog failed. The job is
 * held, since it would fail on the next node too, and each is drained.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/job_mgr.c, _job_requeue_op.
 */
public final class FailedLaunch {
  static final String HELD = "launch failed requeued held";
  static final String HELD_WITHOUT_ENVIRONMENT = "user env retrieval failed requeued held";
  static final String HELD_AT_LIMIT = "launch failure limit exceeded requeued held";

  private FailedLaunch() {}

  /** True if it is a node that asks for the requeue, as it has given the launch up. */
  static boolean isMeant(RequeueJob command) {
    return JobFlag.LAUNCH_FAILED.isIn(command.flags()) && command.caller().operator();
  }

  /**
   * True for a launch of the slurmctld before, which its node has not shown yet. The node gives it
   * up if that slurmctld ended before the answer, and nothing is wrong with the job.
   */
  static boolean wasSlurmctlds(Change change, Job job) {
    return job.unseen() && change.follows(JobRule.UNANSWERED_LAUNCHES_ARE_OVER);
  }

  /** True if the job is queued again although it may not be requeued otherwise. */
  static boolean isForced(Change change) {
    return change.follows(JobRule.FAILED_LAUNCHES_HOLD_JOBS)
        && PrologFlag.FORCE_REQUEUE_ON_FAIL.isIn(change.config().prologFlags());
  }

  /**
   * Holds a job that goes back into the queue; with nohold_on_prolog_fail only when that happens
   * too often, or its user's environment cannot be had.
   */
  static void hold(Change change, Job.Builder next, boolean withoutEnvironment) {
    boolean runsAgain = SchedulerParameters.NOHOLD_ON_PROLOG_FAIL.in(change.config());
    if (runsAgain
        && change.follows(LaunchRule.STARTING_RUNS_OUTLIVE_LATE_REPORTS)
        && Behaviour.NODES_DECIDE_ON_HOLDS.in(EmulatedRelease.of(change.config()))) {
      return; // that slurmctld sees a plain requeue, and counts nothing
    }
    Job job = next.build();
    int failures = job.batchFailures() + 1;
    if (failures >= change.config().maxBatchRequeue()) {
      next.batchFailures(0)
          .stateFlags(job.stateFlags() | JobFlag.REQUEUE_HOLD.bit())
          .priority(0)
          .reason(JobReason.MAX_REQUEUE)
          .stateDescription(HELD_AT_LIMIT);
      return;
    }
    next.batchFailures(failures);
    if (withoutEnvironment || !runsAgain) {
      next.priority(0)
          .reason(JobReason.HELD_BY_USER)
          .stateDescription(withoutEnvironment ? HELD_WITHOUT_ENVIRONMENT : HELD);
    }
  }

  /** A node asks to requeue a restarted job. It is obeyed at once only if it names this run. */
  static Reply reported(Change change, Job job, RequeueJob command) {
    // slurmd names the leader of a heterogeneous job, but with its own component's SLUID
    boolean namesThisRun =
        !command.sluid().isNone()
            && HetGroups.of(change.state(), job).stream()
                .anyMatch(one -> one.sluid().equals(command.sluid()));
    // before its answer, slurmd also asks this for a duplicate, or if the sender has gone
    boolean isUnanswered = job.launchState() == LaunchState.SENDING || wasSlurmctlds(change, job);
    if (!namesThisRun || isUnanswered || !mayFail(change, job)) {
      return noted(change, job);
    }
    giveUp(change, job, JobFlag.NO_ENVIRONMENT.isIn(command.flags()));
    return Reply.ACCEPTED;
  }

  /**
   * A node says that a job could not be started which was started before: it may mean the earlier
   * start, and this one must not die of it. What the node has of the job will tell.
   */
  static Reply noted(Change change, Job job) {
    // without PrologFlags=Alloc, no node knows of a run before its script is sent
    boolean isLate = isUnsent(change, job) && !JobLaunch.hasPrologAtAllocation(change);
    if (mayFail(change, job) && !isLate) {
      change.put(job.toBuilder().launchGivenUpTime(change.now()));
    }
    return Reply.ACCEPTED;
  }

  /** True while a restarted job's script is not sent, so that no node can speak of it. */
  static boolean isUnsent(Change change, Job job) {
    if (!change.follows(LaunchRule.STARTING_RUNS_OUTLIVE_LATE_REPORTS)) {
      return false;
    }
    // a backup, or the last save of a dead slurmctld, may predate the launch
    boolean isKnown = !job.restored() && change.facts().unsavedAt() == null;
    return LaunchLifecycle.isAnEarlierRuns(job, true)
        || (job.restartCount() > 0
            && JobLifecycle.isActive(job)
            && LaunchLifecycle.isHeldBack(job)
            && isKnown);
  }

  /** A suspension stops no launch or prolog that is under way. */
  static boolean mayFail(Change change, Job job) {
    return change.follows(LaunchRule.STARTING_RUNS_OUTLIVE_LATE_REPORTS)
        ? JobLifecycle.isActive(job)
        : JobLifecycle.isRunningOrGangSuspended(job);
  }

  /** True if the node that said so registers without the job. */
  public static boolean isConfirmed(Change change, Job job, NodeRegistration said, Instant seen) {
    return isNoted(change, job, said.node())
        && (isTold(said)
            || (!seen.isBefore(job.launchGivenUpTime()) && !mayStartYet(change, job, seen)));
  }

  /**
   * The same for a batch host that lists other steps of the job, but no script. Only its status
   * counts, because with RunInJob the extern step is there for as long as its prolog runs.
   */
  public static boolean isConfirmedBesideSteps(Change change, Job job, NodeRegistration said) {
    return change.follows(LaunchRule.RESTARTS_FAIL_LIKE_FIRST_RUNS)
        && isNoted(change, job, said.node())
        && isRecent(change, job)
        && isTold(said);
  }

  /**
   * Whether a note outlasts a registration that lists the job: its confirmation may be on its way.
   */
  public static boolean staysNoted(Change change, Job job, boolean listsScript) {
    return change.follows(LaunchRule.RESTARTS_FAIL_LIKE_FIRST_RUNS)
        && (listsScript ? mayBeOfAnotherNode(change, job) : isRecent(change, job));
  }

  private static boolean isRecent(Change change, Job job) {
    Instant noted = job.launchGivenUpTime();
    return noted != null
        && change.now().isBefore(noted.plusSeconds(change.config().messageTimeoutSeconds()));
  }

  private static boolean mayBeOfAnotherNode(Change change, Job leader) {
    return isRecent(change, leader)
        && (HetGroups.isComponent(leader) || Holding.heldBy(leader).size() > 1);
  }

  /**
   * Gives a run up if a node other than its batch host confirms a note. The script may be running,
   * and the failed prolog may be an earlier run's. So this run must be waiting for a prolog there.
   *
   * @param job any component, of which the node lists nothing
   */
  public static void giveUpIfPrologFailed(Change change, Job job, NodeRegistration said) {
    if (said.status() != SlurmError.ESLURMD_PROLOG_FAILED.number()
        || !change.follows(LaunchRule.RESTARTS_FAIL_LIKE_FIRST_RUNS)) {
      return;
    }
    Job leader = HetGroups.withOthers(change.state(), job).getFirst();
    if (mayFail(change, leader)
        && JobLifecycle.isActive(job)
        && !said.node().equals(leader.batchHost())
        && mayBeOfAnotherNode(change, leader)
        && mayAwaitProlog(change, job, said.node())) {
      giveUp(change, leader, false);
    }
  }

  /** The prologs that no node reports: those under NoHold, and those that a step starts. */
  private static boolean mayAwaitProlog(Change change, Job job, NodeName node) {
    if (JobLaunch.hasPrologAtAllocation(change)) {
      Instant ordered = Instants.later(job.startTime(), job.launchTime());
      return JobLaunch.isNotHeld(change)
          && change.now().isBefore(ordered.plus(UnseenScript.preparation(change.config())));
    }
    return change.stepsOf(job.id()).stream()
        .flatMap(step -> step.shares().stream())
        .anyMatch(share -> share.node().equals(node));
  }

  /** True if the node must be asked again, because the script has had too little time. */
  public static boolean isOpen(Change change, Job job, NodeName node, Instant seen) {
    return isNoted(change, job, node)
        && job.launchState() == LaunchState.ACCEPTED
        && mayStartYet(change, job, seen);
  }

  private static boolean isNoted(Change change, Job job, NodeName node) {
    return job.launchGivenUpTime() != null && mayFail(change, job) && node.equals(job.batchHost());
  }

  /**
   * Whether the script's absence proves nothing. A launch without an answer is left to the search
   * for its script, which holds no job.
   */
  private static boolean mayStartYet(Change change, Job job, Instant seen) {
    if (!change.follows(LaunchRule.STARTING_RUNS_OUTLIVE_LATE_REPORTS) || job.unseen()) {
      return false;
    }
    return job.launchState() != LaunchState.ACCEPTED
        || (job.launchAnswerTime() != null
            && seen.isBefore(
                job.launchAnswerTime().plus(UnseenScript.preparation(change.config()))));
  }

  /** slurmd registers with the fault right after it has asked for the requeue. */
  private static boolean isTold(NodeRegistration said) {
    return said.status() == SlurmError.ESLURMD_PROLOG_FAILED.number()
        || said.status() == SlurmError.ESLURMD_SETUP_ENVIRONMENT_ERROR.number();
  }

  /** What {@link #noted} was about is true. */
  public static void confirmed(Change change, Job job, NodeRegistration said) {
    // after slurmctld's death this run may have ended unheard, and the node mean an earlier one
    if (wasSlurmctlds(change, job) && change.facts().unsavedAt() == null) {
      JobEnd.end(
          change, NextRun.again(change, job).build(), JobState.PENDING, EffectKind.TERMINATE_JOB);
      return;
    }
    // the releases that send this status treat it like any other failure
    boolean withoutEnvironment =
        said.status() == SlurmError.ESLURMD_SETUP_ENVIRONMENT_ERROR.number()
            && !change.follows(LaunchRule.RESTARTS_FAIL_LIKE_FIRST_RUNS);
    giveUp(change, job, withoutEnvironment);
  }

  /**
   * A prolog of this run has failed. Its node asks for the requeue next, but for a restarted job
   * that is only {@link #noted}, and this report proves more than a registration.
   */
  static void prologFailed(Change change, Job job, NodeName node) {
    Job leader = HetGroups.withOthers(change.state(), job).get(0);
    if (change.follows(JobRule.ALL_PROLOGS_COUNT_IN_LATER_RUNS)
        && mayFail(change, leader)
        && leader.request().batch()
        && leader.restartCount() > 0
        && !node.equals(leader.batchHost())) {
      giveUp(change, leader, false);
    }
  }

  /**
   * A node has refused a restarted job's credential. A prolog that fails revokes it, even one of an
   * earlier run. The script has not run, so the job is queued again.
   */
  static void revoked(Change change, Job job) {
    if (job.launchGivenUpTime() != null) {
      giveUp(change, job, false);
      return;
    }
    Job next = Requeueing.withFailure(change, NextRun.again(change, job).build()).build();
    JobEnd.end(change, next, JobState.PENDING, EffectKind.TERMINATE_JOB);
  }

  /**
   * The same for a first run, which only its own prolog can have revoked. slurmctld fails the job,
   * and then obeys the node's request to requeue it. Baton requeues no ended job for a node.
   *
   * @return false if the job is to fail
   */
  static boolean requeueIfRevokedByProlog(Change change, Job job) {
    boolean requeues =
        change.follows(LaunchRule.EARLY_PROLOG_FAILURES_HOLD_JOBS)
            && JobLaunch.hasPrologAtAllocation(change)
            && (RequeueOption.allows(change, job) || isForced(change));
    if (requeues) {
      giveUp(change, job, false);
    }
    return requeues;
  }

  /** True if a node of any component has reported that this run's prolog has failed. */
  static boolean hasFailedProlog(Change change, Job job) {
    return HetGroups.withOthers(change.state(), job).stream()
        .anyMatch(one -> one.prologFailureTime() != null);
  }

  private static void giveUp(Change change, Job job, boolean withoutEnvironment) {
    if (!RequeueOption.allows(change, job) && !isForced(change)) {
      JobEnd.end(change, job, JobState.CANCELLED, EffectKind.TERMINATE_JOB);
      return;
    }
    Job.Builder next = NextRun.again(change, job);
    hold(change, next, withoutEnvironment);
    JobEnd.end(change, next.build(), JobState.PENDING, EffectKind.TERMINATE_JOB);
  }
}
