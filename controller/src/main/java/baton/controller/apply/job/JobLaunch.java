package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.crash.UnsavedLaunches;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.notice.ClientNotices;
import baton.controller.apply.notice.ControllerScripts;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DeferredLaunch;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** What a started job's nodes are owed to get it going, and when. */
public final class JobLaunch {

  /** What slurmctld did not send may be as old as its end. */
  private static final Duration LAST_ORDERS = Duration.ofSeconds(30);

  private JobLaunch() {}

  /** Launches a job if nothing of what it waited for is missing; its time begins now. */
  public static void configured(Change change, Job job) {
    boolean prologRuns =
        change.effectsOf(job.id()).stream()
            .anyMatch(effect -> effect.kind() == EffectKind.RUN_PROLOG);
    if (prologRuns || !NodePowerUp.areUp(change, job) || UnsavedLaunches.awaitsHost(change, job)) {
      return;
    }
    if (JobFlag.POWER_UP_NODE.isIn(job.stateFlags())
        || change.follows(JobRule.TIME_WAITS_FOR_NODES)) {
      change.put(withTimeFromNow(change, job));
    }
    launch(change, change.job(job.id()));
  }

  /** A job whose wait is over. A boot also resets its start time. */
  static Job.Builder withTimeFromNow(Change change, Job job) {
    boolean booted = JobFlag.POWER_UP_NODE.isIn(job.stateFlags());
    Job.Builder next = job.toBuilder();
    if (booted && job.suspendTime() != null && change.follows(JobRule.BOOTS_ARE_NO_RUN_TIME)) {
      next.suspendTime(change.now()).beforeSuspendSeconds(0);
    }
    return next.stateFlags(job.stateFlags() & ~JobFlag.POWER_UP_NODE.bit())
        .startTime(booted ? change.now() : job.startTime())
        .clientSeen(seenAnew(change, job))
        .endTime(endFromNow(change, job));
  }

  /** A client that no ping reaches could not show itself by a step until now. */
  private static Instant seenAnew(Change change, Job job) {
    return job.clientSeen() != null && change.follows(JobRule.ALLOCATIONS_IN_USE_ARE_NOT_INACTIVE)
        ? change.now()
        : job.clientSeen();
  }

  /** Its time limit counts from now on. */
  static Instant endFromNow(Change change, Job job) {
    if (job.preemptTime() != null) {
      return job.endTime();
    }
    long minutes = job.timeLimitMinutes();
    return RunLimit.endAfter(change.now(), minutes == NoVal.NO_VAL ? NoVal.INFINITE : minutes);
  }

  /**
   * Whether another controller may have ended before it sent the script: with
   * PrologFlags=DeferBatch it is sent when all prologs have ended.
   */
  public static boolean mayAwaitPrologs(Change change, Job job) {
    return DeferredLaunch.isHeld(change.config(), job) && job.launchState() == LaunchState.ACCEPTED;
  }

  /**
   * A slurmctld that ends takes PrologSlurmctld for over, and has nobody left who would send what
   * comes next. One that died may have heard of a prolog's end, which no node reports twice. A node
   * that has been told already reports the end at once, even while its prolog still runs, and runs
   * no second one.
   */
  public static void repeatPrologs(Change change, Job job) {
    if (!JobLifecycle.isRunningOrGangSuspended(job)
        || job.reason() != JobReason.PROLOG
        || job.prologNodes().isEmpty()) {
      return;
    }
    if (change.facts().unsavedAt() != null
        && change.follows(ClusterRule.PROLOGS_ARE_ASKED_FOR_AFTER_A_DEATH)) {
      // a node that was never told would refuse an old credential, and be drained
      change.put(change.job(job.id()).toBuilder().launchTime(launchTime(change)));
    } else if (!mayBeDropped(change, job)) {
      return;
    } else if (job.hasStepManager() && !job.request().batch()) {
      return; // its client would go on at once, and find no step manager yet
    }
    change.put(change.job(job.id()).toBuilder().prologRepeated(true));
    change.owe(owed(job, EffectKind.LAUNCH_PROLOG, job.prologNodes()));
  }

  /**
   * Repeats it on one node, with a new credential. A slurmd that knows the job runs no second one.
   */
  public static void repeatProlog(Change change, Job job, NodeName node) {
    change.put(job.toBuilder().launchTime(launchTime(change)));
    orderProlog(change, job, node);
  }

  /** Keeps the credential's time. A newer one would lift the revocation after a failed prolog. */
  public static void orderProlog(Change change, Job job, NodeName node) {
    change.owe(owed(job, EffectKind.LAUNCH_PROLOG, List.of(node)));
  }

  /** Whether a node has yet to answer an order for the job's prolog. */
  public static boolean owesProlog(Change change, Job job, NodeName node) {
    return change.effectsOf(job.id()).stream()
        .anyMatch(one -> one.kind() == EffectKind.LAUNCH_PROLOG && one.nodes().contains(node));
  }

  /**
   * Nor may the client of an allocation have been told that it has it, and it would wait for ever.
   * One that was told listens there no more.
   */
  public static void repeatGrant(Change change, Job job) {
    boolean isAlone = !HetGroups.isComponent(job) || HetGroups.isLeader(job);
    if (JobLifecycle.isRunningOrGangSuspended(job)
        && !job.request().batch()
        && isAlone
        && job.startTime() != null
        && job.startTime().plus(LAST_ORDERS).isAfter(change.now())) {
      ClientNotices.owe(
          change, job, EffectKind.GRANT_ALLOCATION, job.request().responsePort(), null);
    }
  }

  /**
   * A step manager is started with the node's prolog, which slurmctld may have dropped when it
   * ended PrologSlurmctld. The script has not run, and could make no step without one.
   */
  public static boolean mayLackStepManager(Change change, Job job) {
    return job.hasStepManager()
        && JobLifecycle.isRunningOrGangSuspended(job)
        && job.launchState() == LaunchState.OWED
        && mayBeDropped(change, job);
  }

  /** Whether slurmctld ordered its prolog so late that it may not have sent that. */
  private static boolean mayBeDropped(Change change, Job job) {
    return ControllerScripts.hasProlog(change)
        && job.launchTime().plus(LAST_ORDERS).isAfter(change.now());
  }

  /** slurmctld has ended in good order, and did not send the script. */
  public static void launchHeld(Change change, Job job) {
    change.put(job.toBuilder().launchTime(launchTime(change)));
    change.owe(owed(job, EffectKind.LAUNCH_BATCH, List.of(job.batchHost())));
  }

  /**
   * Its node is asked, as after a launch that a failed controller was about to send. If it is
   * there, it began after slurmctld had saved when the job's time is up.
   */
  public static void lookForScript(Change change, Job job) {
    change.put(
        job.toBuilder()
            .launchState(LaunchState.SENDING)
            .endTime(
                change.follows(JobRule.TIME_WAITS_FOR_NODES)
                    ? endFromNow(change, job)
                    : job.endTime()));
    change.owe(owed(job, EffectKind.LAUNCH_BATCH, List.of(job.batchHost())));
  }

  /** Owes a started job's nodes what gets it going; nothing else keeps it from running. */
  static void launch(Change change, Job job) {
    List<NodeName> nodes =
        job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList();
    boolean alone =
        !HetGroups.isComponent(job) || (HetGroups.isLeader(job) && othersAreReady(change, job));
    boolean batch = job.request().batch() && alone;
    boolean prolog = hasPrologAtAllocation(change);
    boolean mayHaveRun = batch && UnsavedLaunches.mayHaveRun(change, job);
    change.put(
        job.toBuilder()
            .stateFlags(job.stateFlags() & ~JobFlag.CONFIGURING.bit())
            .reason(
                prolog && !isNotHeld(change) ? JobReason.PROLOG : reasonWhileRunning(change, job))
            .prologNodes(prolog ? nodes : List.of())
            .launchState(batch ? LaunchState.OWED : LaunchState.NONE)
            .launchAnswerTime(
                batch && !mayHaveRun ? unanswered(change, job) : job.launchAnswerTime())
            .launchTime(launchTime(change))
            .launchDoubtTime(null)
            .nothingLate(false));
    if (prolog) {
      change.owe(owed(job, EffectKind.LAUNCH_PROLOG, nodes));
    }
    if (mayHaveRun) {
      lookForScript(change, change.job(job.id()).toBuilder().unseen(true).build());
    } else if (batch) {
      change.owe(owed(job, EffectKind.LAUNCH_BATCH, List.of(job.batchHost())));
    }
  }

  /** A hold applies to the job's next run, and its reason decides who may release it. */
  private static JobReason reasonWhileRunning(Change change, Job job) {
    return job.priority() == 0
            && RestoredJobs.isHeldByHand(job)
            && change.follows(JobRule.HOLDS_OUTLAST_BOOTS)
        ? job.reason()
        : JobReason.NONE;
  }

  /**
   * Whether no other component waits for its nodes or for PrologSlurmctld. Suspended ones count,
   * because the leader is resumed first.
   */
  private static boolean othersAreReady(Change change, Job leader) {
    return !change.follows(HetJobRule.SCRIPTS_AWAIT_ALL_COMPONENTS)
        || HetGroups.of(change.state(), leader).stream()
            .filter(job -> !job.id().equals(leader.id()))
            .noneMatch(job -> JobLifecycle.isActive(job) && JobLifecycle.isConfiguring(job));
  }

  /**
   * A component has got its nodes. If it was the last, the time of all begins, suspended or not.
   * The script that has only waited for it is launched, or by {@link #catchUp} after a resume.
   */
  public static void componentReady(Change change, Job leader) {
    if (change.follows(HetJobRule.SCRIPTS_AWAIT_ALL_COMPONENTS)
        && JobLifecycle.isActive(leader)
        && !JobLifecycle.isConfiguring(leader)
        && othersAreReady(change, leader)
        && !UnsavedLaunches.awaitsHost(change, leader)) {
      for (Job job : HetGroups.of(change.state(), leader)) {
        if (JobLifecycle.isActive(job)) {
          change.put(
              job.toBuilder().endTime(endFromNow(change, job)).clientSeen(seenAnew(change, job)));
        }
      }
      if (JobLifecycle.isRunning(leader)) {
        launchHeldBack(change, leader.id());
      }
    }
  }

  /** The same after a takeover or a resume: time passes for a job whose script runs. */
  public static void catchUp(Change change, Job leader) {
    if (LaunchLifecycle.isHeldBack(leader) && JobLifecycle.isRunning(leader)) {
      componentReady(change, leader);
    }
  }

  /** An import has given the job a time of an answer, which is not that of Baton's own launch. */
  private static Instant unanswered(Change change, Job job) {
    return change.follows(JobRule.IMPORTED_LAUNCHES_MAY_BE_SENT) ? null : job.launchAnswerTime();
  }

  private static void launchHeldBack(Change change, JobId id) {
    Job leader = change.job(id);
    if (UnsavedLaunches.mayHaveRun(change, leader)) {
      lookForScript(change, leader.toBuilder().unseen(true).launchTime(launchTime(change)).build());
    } else if (LaunchLifecycle.isHeldBack(leader)) {
      change.put(
          leader.toBuilder()
              .launchState(LaunchState.OWED)
              .launchTime(launchTime(change))
              .launchAnswerTime(unanswered(change, leader)));
      change.owe(owed(leader, EffectKind.LAUNCH_BATCH, List.of(leader.batchHost())));
    }
  }

  /**
   * A plan may have taken seconds, in which the job's last run was ended on its node. slurmd
   * refuses a launch that is not younger than that.
   */
  private static Instant launchTime(Change change) {
    Instant last = change.before().facts().now();
    boolean isLater = last != null && last.isAfter(change.now());
    return isLater && change.follows(JobRule.LAUNCHES_ARE_YOUNGER_THAN_FENCES)
        ? last
        : change.now();
  }

  /** PrologFlags=Alloc, which Contain and others imply. */
  static boolean hasPrologAtAllocation(Change change) {
    return PrologFlag.ALLOC.isIn(change.config().prologFlags());
  }

  /** PrologFlags=NoHold: the client may go on while prologs run. */
  static boolean isNotHeld(Change change) {
    return PrologFlag.NO_HOLD.isIn(change.config().prologFlags());
  }

  private static Effect.Builder owed(Job job, EffectKind kind, List<NodeName> nodes) {
    return Effect.builder()
        .kind(kind)
        .jobId(job.id())
        .restartCount(job.restartCount())
        .nodes(nodes);
  }
}
