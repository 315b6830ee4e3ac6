package baton.controller.apply.submission;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.job.Completion;
import baton.controller.apply.job.JobEnd;
import baton.controller.apply.job.JobLaunch;
import baton.controller.apply.job.NextRun;
import baton.controller.apply.job.Requeueing;
import baton.controller.apply.job.Resizing;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.limit.SubmitLimits;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Heterogeneous jobs: several jobs, the components, that are submitted, started and ended together.
 * The first is the leader: its id names the whole, its script is the one that runs.
 */
public final class HetJobs {
  private HetJobs() {}

  /** Only slurmctld's backfill scheduler starts them. */
  public static boolean areSupported(ClusterConfig config) {
    return config.schedulerType().endsWith("backfill");
  }

  public static Reply submit(Change change, SubmitHetJob command, Submitter submitter) {
    if (command.components().isEmpty()) {
      return Reply.rejected(SlurmError.SLURM_ERROR);
    }
    if (!areSupported(change.config())) {
      return Reply.rejected(SlurmError.ESLURM_NOT_SUPPORTED);
    }
    List<JobId> ids = new ArrayList<>();
    SlurmError note = null;
    for (SubmitJob component : command.components()) {
      if (component.request().arrayIndexes() != null) {
        return Reply.rejected(SlurmError.ESLURM_INVALID_ARRAY);
      }
      Reply reply = submitter.submit(change, component);
      if (reply instanceof Reply.JobFailed failed) {
        return new Reply.Rejected(failed.error(), failed.text());
      }
      if (!(reply instanceof Reply.JobAccepted accepted)) {
        return reply;
      }
      ids.add(accepted.jobId());
      note = accepted.note(); // slurmctld tells that of the last component
    }
    List<Job> components = ids.stream().map(change::job).toList();
    if (exceedLimits(change, components)) {
      // slurmctld names the limit only if one component exceeds it alone
      return Reply.rejected(SlurmError.ESLURM_ACCOUNTING_POLICY);
    }
    JobId leader = ids.get(0);
    String all = HostList.of(ids.stream().map(JobId::toString).toList()).ranged();
    String set = all.startsWith("[") ? all.substring(1, all.length() - 1) : all;
    boolean batch = change.job(leader).request().batch();
    for (int i = 0; i < ids.size(); i++) {
      Job job = change.job(ids.get(i));
      change.put(
          job.toBuilder()
              .request(job.request().toBuilder().batch(batch).build())
              .hetJobId(leader)
              .hetOffset(i)
              .hetJobIds(set));
    }
    return new Reply.JobAccepted(leader, note);
  }

  private static boolean exceedLimits(Change change, List<Job> components) {
    boolean mustFit =
        change.follows(AccountingRule.COMPONENTS_MUST_FIT_LIMITS)
            && Behaviour.COMPONENTS_MUST_FIT_LIMITS.in(EmulatedRelease.of(change.config()));
    return mustFit
        ? SubmitLimits.neverRunTogether(change.state(), components, change.now())
        : SubmitLimits.refusalOfAll(change.state(), components, change.now()) != null;
  }

  /**
   * What happened to a leader happens to its components.
   *
   * @param followed leaders for which this was done, or tried, in this command; gets those of now
   * @return true if there was one more
   */
  public static boolean update(Change change, Set<JobId> followed) {
    int known = followed.size();
    for (JobId id : List.copyOf(change.changedJobs())) {
      Job before = change.jobBefore(id);
      if (before == null) {
        continue;
      }
      if (HetGroups.isComponent(before) && JobLifecycle.isConfiguring(before)) {
        ready(change, before.hetJobId(), id);
      }
      Job leader = change.job(id);
      if (leader == null || !id.equals(leader.hetJobId())) {
        continue;
      }
      if (JobLifecycle.isSuspended(before)) {
        // the component that its script waited for may have ended during the suspension
        JobLaunch.catchUp(change, leader);
      }
      boolean ended = JobLifecycle.isFinished(leader) && !JobLifecycle.isFinished(before);
      boolean requeued = JobLifecycle.isPending(leader) && !JobLifecycle.isPending(before);
      if ((ended || requeued) && followed.add(id)) {
        followAll(change, leader);
      }
    }
    return followed.size() > known;
  }

  /** A component has got its nodes, or has ended before it did. */
  private static void ready(Change change, JobId leaderId, JobId id) {
    Job now = change.job(id);
    if (now != null
        && JobLifecycle.isFinished(now)
        && now.launchTime() != null
        && change.follows(HetJobRule.SCRIPTS_AWAIT_ALL_COMPONENTS)) {
      // An import gives each started job this time. Limits would charge the others for the wait.
      change.put(now.toBuilder().launchTime(null));
    }
    Job leader = change.job(leaderId);
    if (leader != null && (now == null || !JobLifecycle.isConfiguring(now))) {
      JobLaunch.componentReady(change, leader);
    }
  }

  /** All components of a leader that has ended, or waits again, do as it did. */
  public static void again(Change change, Job component) {
    Job leader = change.job(component.hetJobId());
    if (leader != null && (JobLifecycle.isFinished(leader) || JobLifecycle.isPending(leader))) {
      followAll(change, leader);
    }
  }

  private static void followAll(Change change, Job leader) {
    if (Completion.leavesComponentsRunning(change, leader)) {
      return;
    }
    boolean sparesSome =
        leader.state() == JobState.NODE_FAIL && Completion.mayBeOutlived(change.state(), leader);
    change.eachUntilDone(
        "ending heterogeneous job component",
        HetGroups.components(change.state(), leader).stream()
            .filter(one -> !(sparesSome && Resizing.survivesOtherComponents(change, one)))
            .toList(),
        Job::id,
        component -> follow(change, leader, withHold(change, leader, component)));
  }

  /** A component that was held before keeps its own hold. A suspension is none. */
  private static Job withHold(Change change, Job leader, Job component) {
    long specialExit = leader.stateFlags() & JobFlag.SPECIAL_EXIT.bit();
    long atLimit = leader.reason() == JobReason.MAX_REQUEUE ? JobFlag.REQUEUE_HOLD.bit() : 0;
    long holdFlags = specialExit | atLimit;
    // RequeueExitHold leaves no description, and MaxBatchRequeue may leave none
    boolean isHeld = Requeueing.isHeldAsAsked(leader) || (holdFlags != 0 && leader.priority() == 0);
    if (!change.follows(HetJobRule.COMPONENTS_ARE_HELD_WITH_THEIR_LEADER)
        || !JobLifecycle.isPending(leader)) {
      return component;
    }
    // with the same count, a lost script brings all to MaxBatchRequeue at once
    Job.Builder next = component.toBuilder().batchFailures(leader.batchFailures());
    if (!isHeld) {
      return next.build();
    }
    next.stateFlags(component.stateFlags() | holdFlags);
    if (component.reason() != JobReason.HELD_BY_ADMIN) {
      next.priority(0).reason(leader.reason()).stateDescription(leader.stateDescription());
    }
    return next.build();
  }

  private static void follow(Change change, Job leader, Job component) {
    boolean inAnyState = change.follows(HetJobRule.COMPONENTS_FOLLOW_IN_ANY_STATE);
    if (JobLifecycle.isFinished(component)) {
      if (inAnyState && JobLifecycle.isPending(leader)) {
        Requeueing.withLeader(change, component);
      }
      return;
    }
    if (JobLifecycle.isCompleting(component) && !inAnyState) {
      return;
    }
    // the reason of a hold tells who may release it
    boolean staysHeld = inAnyState && component.priority() == 0 && JobLifecycle.isPending(leader);
    boolean neverRan =
        change.follows(HetJobRule.CANCELLED_COMPONENTS_KEEP_THEIR_REASON)
            && JobLifecycle.isPending(component)
            && leader.state() == JobState.CANCELLED;
    Job.Builder next =
        component.toBuilder()
            .exitCode(leader.exitCode())
            .reason(staysHeld || neverRan ? component.reason() : leader.reason())
            .requesterUid(leader.requesterUid());
    if (JobLifecycle.isPending(component)) {
      if (JobLifecycle.isFinished(leader)) {
        Transitions.bring(change, next, leader.state());
        // a leader that still cleans up has the start of its last run
        boolean isStale = inAnyState && JobLifecycle.isCompleting(leader);
        change.put(isStale ? next : next.startTime(leader.startTime()));
      }
      return;
    }
    boolean lostNode =
        inAnyState && leader.failedNode() != null && !LaunchLifecycle.hasLostScript(leader);
    if (lostNode) {
      next.failedNode(leader.failedNode());
    }
    if (JobLifecycle.isPending(leader)) {
      if (lostNode) {
        Requeueing.afterNodeFault(change, next.build());
        return;
      }
      next.warnSent(component.warnSent() && !inAnyState);
      next.restartCount(NextRun.nextCount(change, component));
    }
    JobEnd.end(change, next.build(), leader.state(), EffectKind.TERMINATE_JOB);
  }

  public static boolean isWhole(Change change, JobId id) {
    Job job = change.job(id);
    return job != null && HetGroups.isLeader(job);
  }

  /** Does something to the leader and then to each component; the last reply stands. */
  public static Reply all(Change change, JobId leader, Function<JobId, Reply> one) {
    Reply reply = one.apply(leader);
    for (Job component : HetGroups.components(change.state(), change.job(leader))) {
      reply = one.apply(component.id());
    }
    return reply;
  }
}
