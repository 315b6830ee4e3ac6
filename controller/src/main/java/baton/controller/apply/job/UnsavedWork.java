package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.model.ClusterFacts;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.List;

/**
 * What a slurmctld that died had done after it saved its jobs last: seconds before, or minutes for
 * a job that its backfill scheduler had started. So a job may run that waits as far as the state
 * knows, or that it does not know at all, and one may have ended that runs here. None is to run
 * twice for that, and none to be killed.
 *
 * <p>Source: 22.05-26.05 src/slurmctld/state_save.c, backfill.c, and validate_jobs_on_node in
 * job_mgr.c, which kills them.
 */
public final class UnsavedWork {
  /** Nodes say within seconds what they run. Nothing that waited is started before. */
  private static final long SECONDS_TO_SPEAK = 15;

  /** More than slurmctld can have given out since. */
  private static final int IDS = 10_000;

  private UnsavedWork() {}

  /** The cluster is taken over from such a slurmctld. */
  public static void mayExist(Change change) {
    ClusterFacts facts = change.facts();
    long next = Math.min(facts.nextJobId().value() + IDS, NoVal.NO_VAL - 1);
    change.put(
        facts.toBuilder()
            .nextJobId(JobId.of(next))
            .lastIdInDoubt(next - 1)
            .unsavedAt(change.now())
            .arraysInDoubt(true));
    for (Job job : List.copyOf(change.jobs().values())) {
      if (job.launchState() == LaunchState.ACCEPTED && !JobLifecycle.isFinished(job)) {
        // the import has marked those that began last
        change.put(job.toBuilder().unseen(true).mayBeUnsent(job.unseen()));
      } else if (job.launchState() == LaunchState.SENDING
          && change.follows(ClusterRule.AWAITED_SCRIPTS_MAY_HAVE_RUN)) {
        change.put(job.toBuilder().unseen(true).mayBeUnsent(true));
      }
    }
    for (Job job : List.copyOf(change.jobs().values())) {
      if (mayHaveRestarted(change, job)) {
        change.put(job.toBuilder().restartInDoubt(true));
      }
    }
    awaitNodes(change);
  }

  /**
   * slurmctld saves nothing when a node answers that it has no cleanup to do. The end of a script
   * is saved within seconds, in which only a crontab's job can start again.
   */
  private static boolean mayHaveRestarted(Change change, Job job) {
    return change.follows(ClusterRule.UNSAVED_RESTARTS_ARE_SPARED)
        && (JobLifecycle.isCompleting(job)
            ? NextRun.mayFollow(change, job)
            : Cron.isOf(job) && job.unseen());
  }

  /** The cleanup of such a job waits for each node to register. No FUTURE node is asked to. */
  public static List<NodeName> toCleanUpAtOnce(Change change, Job job) {
    return job.completingNodes().stream()
        .filter(name -> !job.restartInDoubt() || isFuture(change.node(name)))
        .toList();
  }

  private static boolean isFuture(Node node) {
    return node != null && node.baseState() == NodeState.FUTURE;
  }

  /**
   * A node that was saved as cleaning up after such a job has registered. A kill names no run, so
   * the node gets one only if it shows nothing of the job. What it shows counts as a later run.
   */
  public static void resumeCleanup(Change change, Job job, NodeRegistration said) {
    NodeName node = said.node();
    if (!job.restartInDoubt()
        || !JobLifecycle.isCompleting(job)
        || change.effectsOf(job.id()).stream()
            .anyMatch(effect -> effect.kind().isKill() && effect.nodes().contains(node))) {
      return;
    }
    if (said.runningSteps().stream().anyMatch(step -> step.jobId().equals(job.id()))) {
      JobEnd.cleanedUp(change, job, node);
    } else {
      JobEnd.oweCleanup(change, job, List.of(node));
    }
  }

  /** Whether a node may have a later run of a job than the state knows. */
  static boolean mayRunAgainOn(Change change, Job job, NodeName node) {
    // a crontab's job is not held, so Baton may have started it elsewhere since the node showed it
    boolean wasSpared =
        Cron.isOf(job)
            && change.facts().unsavedAt() != null
            && UnknownWork.mayRunOn(change.facts(), change.node(node))
            && change.follows(ClusterRule.UNSAVED_RESTARTS_ARE_SPARED);
    return (job.restartInDoubt() || wasSpared)
        && change.holdingsOn(node).stream().noneMatch(held -> held.jobId().equals(job.id()));
  }

  /** {@code time}, or the end of the wait for nodes if that is later. */
  static Instant afterNodesSpoke(ClusterFacts facts, Job job, Instant time) {
    Instant since = job.restartInDoubt() ? job.submitTime() : facts.unsavedAt();
    Instant spoken = since == null ? time : since.plusSeconds(SECONDS_TO_SPEAK);
    return spoken.isAfter(time) ? spoken : time;
  }

  /**
   * Gives nodes the time to report, from now on. A job with a dependency waits too: slurmctld may
   * have saved the end of the other job, and not the start that followed.
   */
  public static void awaitNodes(Change change) {
    if (change.facts().unsavedAt() == null) {
      return;
    }
    Instant later = change.now().plusSeconds(SECONDS_TO_SPEAK);
    for (Job job : List.copyOf(change.jobs().values())) {
      Instant begin = job.request().beginTime();
      boolean mayStart = JobLifecycle.isPending(job) && job.priority() != 0;
      if (mayStart && (begin == null || begin.isBefore(later))) {
        change.put(job.toBuilder().request(job.request().toBuilder().beginTime(later).build()));
      }
    }
  }

  /**
   * A node runs a job, or reports its end, that does not run as far as the state knows. If that
   * waits, slurmctld had started it, and it is held.
   *
   * @param job null if it is not known: it may be a task that left its array when it started, and
   *     nobody can tell which
   */
  public static void found(Change change, JobId id, Job job) {
    if (job != null) {
      holdIfBegun(change, job);
    } else if (mayBeUnsavedTask(change.facts(), id)) {
      change.put(change.facts().toBuilder().arraysInDoubt(false));
      for (Job one : List.copyOf(change.jobs().values())) {
        if (one.priority() != 0 && mayRunUnderAnotherId(change.facts(), one)) {
          holdIfBegun(change, one);
        }
      }
    }
  }

  /**
   * True for tasks that had no record of their own when slurmctld saved. Their dependency may have
   * been met since, and the import may have split some off.
   */
  private static boolean mayRunUnderAnotherId(ClusterFacts facts, Job job) {
    return JobArrays.isHead(job)
        || (JobArrays.isTask(job) && job.id().value() > facts.lastIdInDoubt());
  }

  /**
   * A node shows a held-back script, so no component waits any longer. Their time counts from now.
   */
  public static void launched(Change change, Job leader) {
    for (Job job : HetGroups.withOthers(change.state(), leader)) {
      if (JobLifecycle.isActive(job)) {
        Job.Builder next = JobLaunch.withTimeFromNow(change, job);
        change.put(next.stateFlags(next.stateFlags() & ~JobFlag.CONFIGURING.bit()));
      }
    }
    change.put(
        change.job(leader.id()).toBuilder()
            .launchState(LaunchState.ACCEPTED)
            .mayBeUnsent(false)
            .launchTime(change.now())
            .launchAnswerTime(change.now()));
  }

  /**
   * Holds a job that the import has queued again, as its node is down. Its script may have ended
   * before that, or slurmctld may have started it again elsewhere.
   *
   * @param saved the job before that
   */
  public static void holdIfRequeued(Change change, Job saved) {
    Job job = change.job(saved.id());
    boolean ran = JobLifecycle.isActive(saved);
    if (ran && job != null && JobLifecycle.isPending(job) && !Cron.isOf(job)) {
      RestoredJobs.hold(change, job, DoubtfulHolds.BEGUN);
    }
  }

  /** Whether arrays are still to be held for a job that is not known. */
  static boolean mayBeUnsavedTask(ClusterFacts facts, JobId id) {
    return facts.arraysInDoubt()
        && id.value() <= facts.lastIdInDoubt()
        && id.value() > facts.lastIdInDoubt() - IDS;
  }

  /**
   * Whether a node has only the external step of such a job left, and an administrator has resumed
   * it since it showed that job. The step never ends by itself, and would drain the node for good.
   *
   * @param before the node with its previous registration
   */
  public static boolean isLeftOver(Change change, Node before, NodeRegistration said, JobId id) {
    return change.facts().unsavedAt() != null
        && !NodeLifecycle.has(before, NodeFlag.DRAIN)
        && hasOnlyExternalStepLeft(before, said, id);
  }

  /** Whether a node has shown a job before, and now shows nothing of it but the external step. */
  public static boolean hasOnlyExternalStepLeft(Node before, NodeRegistration said, JobId id) {
    return before.registration().stream()
            .flatMap(last -> last.runningSteps().stream())
            .anyMatch(step -> step.jobId().equals(id))
        && said.runningSteps().stream()
            .filter(step -> step.jobId().equals(id))
            .allMatch(step -> step.stepId() == StepId.EXTERN.value());
  }

  private static void holdIfBegun(Change change, Job job) {
    Instant taken = change.facts().unsavedAt();
    // one that has run since the takeover was submitted anew
    boolean mayHaveBegun =
        job.restartInDoubt()
            || (taken != null && job.submitTime() != null && job.submitTime().isBefore(taken));
    boolean waits = mayHaveBegun && JobLifecycle.isPending(job) && !JobLifecycle.isCompleting(job);
    boolean willWait =
        job.restartInDoubt() && JobLifecycle.isCompleting(job) && NextRun.mayFollow(change, job);
    if (Cron.isOf(job) && waits) {
      // nobody could release it: it waits for its next time
      change.put(job.toBuilder().cronDue(true).stateDescription(DoubtfulHolds.BEGUN));
    } else if (!Cron.isOf(job) && (waits || willWait)) {
      RestoredJobs.hold(change, job, DoubtfulHolds.BEGUN);
    }
  }

  /** Whether the job would run again if its script were missing, because it looks unsent. */
  public static boolean isUnconfirmed(Change change, Job job) {
    return job.launchState() == LaunchState.SENDING
        || (job.unseen() && change.facts().unsavedAt() == null);
  }

  /**
   * Holds a job whose node does not know its script, if nobody can tell whether that has ended or
   * was never sent. Its user can tell by its output.
   *
   * @return false if there is no such doubt
   */
  static boolean holdIfUnsent(Change change, Job job) {
    boolean isOpen = job.unseen() || job.launchState() == LaunchState.SENDING;
    if (!isOpen || !job.mayBeUnsent() || Cron.isOf(job)) {
      return false;
    }
    Requeueing.holdInDoubt(
        change, job, job.unseen() ? DoubtfulHolds.UNSENT : DoubtfulHolds.INTERRUPTED);
    return true;
  }

  /**
   * Whether a script that its node does not know is to run again.
   *
   * <p>If its node has not shown it since the takeover, it depends on how slurmctld ended. One that
   * died may have heard of the script's end, and not have saved that. One that ended in good order
   * may not have sent it, which is certain enough only if slurmd has not restarted since.
   */
  static boolean runsAgain(Change change, Job job) {
    return job.unseen()
        ? change.facts().unsavedAt() == null && !job.mayBeUnsent()
        : job.request().requeue();
  }
}
