package baton.controller.apply.node;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.Effects;
import baton.controller.apply.change.HetJobRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.RequeueOption;
import baton.controller.apply.job.JobEnd;
import baton.controller.apply.job.Requeueing;
import baton.controller.apply.job.Resizing;
import baton.controller.apply.notice.ClientNotices;
import baton.controller.apply.notice.MailOfV1;
import baton.controller.apply.step.StepSignals;
import baton.controller.apply.submission.HetJobs;
import baton.controller.model.EffectKind;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** What the failure of a node means for the jobs there. */
public final class NodeFailure {
  private static final String TASK = "removing a failed node from job";

  private NodeFailure() {}

  /** A component of a heterogeneous job goes back into the queue with its leader alone. */
  static boolean mayRequeue(Change change, Job job) {
    return HetGroups.hasScript(job) && RequeueOption.allows(change, job);
  }

  /** A job whose node does not boot has not begun, so a site may overrule its --no-requeue. */
  private static boolean mustRequeue(Change change, Job job, NodeName name) {
    Node node = change.node(name);
    Behaviour requeues =
        NodeLifecycle.has(node, NodeFlag.POWERING_UP)
            ? Behaviour.INTERRUPTED_RESUMES_MAY_REQUEUE
            : Behaviour.FAILED_RESUMES_MAY_REQUEUE;
    return change.follows(NodeRule.FAILED_RESUMES_MAY_REQUEUE)
        && JobLifecycle.isConfiguring(job)
        && NodeLifecycle.isOff(node)
        && requeues.in(EmulatedRelease.of(change.config()))
        && SchedulerParameters.REQUEUE_ON_RESUME_FAILURE.in(change.config());
  }

  /** A job that runs loses a node that it cannot do without. */
  private static void fail(Change change, Job job, NodeName name, boolean again) {
    // a script that was missed before is not the cause
    Job.Builder failed = job.toBuilder().failedNode(name).missedTime(null);
    if (again) {
      MailOfV1.failed(change, failed.build(), JobState.NODE_FAIL);
      boolean expedites =
          ExpeditedRequeue.isAskedBy(job.request())
              && change.follows(JobRule.REQUEUES_MAY_BE_EXPEDITED);
      Requeueing.afterNodeFault(
          change, expedites ? ExpeditedRequeue.begun(failed.build()) : failed.build());
    } else {
      failed.reason(JobReason.FAIL_DOWN_NODE).stateDescription(null);
      if (change.follows(AccountingRule.SLURMDBD_IS_TOLD)
          && Behaviour.FAILED_NODES_ARE_EXIT_CODES.in(EmulatedRelease.of(change.config()))) {
        failed.exitCode(1);
      }
      JobEnd.end(change, failed.build(), JobState.NODE_FAIL, EffectKind.TERMINATE_JOB);
    }
  }

  /**
   * A heterogeneous job fails as a whole: its script cannot do without a component, and slurmctld,
   * if it gets the cluster back, would queue the leader again beside the one that runs.
   *
   * @param again whether a job may be queued again
   */
  private static void failWhole(Change change, Job job, NodeName name, Predicate<Job> again) {
    Job leader =
        change.follows(HetJobRule.COMPONENTS_FAIL_TOGETHER) && HetGroups.isComponent(job)
            ? change.job(job.hetJobId())
            : null;
    if (leader == null || !JobLifecycle.isActive(leader)) {
      fail(change, job, name, again.test(job));
      return;
    }
    fail(change, leader, name, again.test(leader));
    HetJobs.again(change, leader);
    if (Resizing.survivesOtherComponents(change, change.job(job.id()))) {
      fail(change, change.job(job.id()), name, false); // the node is its own
    }
  }

  /** True for a component whose leader goes on without it. It could never start again alone. */
  static boolean failsAlone(Change change, Job job) {
    Job leader = HetGroups.isFollower(job) ? change.job(job.hetJobId()) : null;
    return leader != null && Resizing.survivesOtherComponents(change, leader);
  }

  /**
   * Nodes that slurm.conf does not name any more, and that nobody waits for. A job whose script one
   * of them ran ends as a node failure and is not queued again, as nobody can tell any more whether
   * it still runs there.
   */
  public static void gone(Change change, List<NodeName> names) {
    EffectsByNode effects = new EffectsByNode(change, names);
    names.forEach(name -> gone(change, name, effects));
  }

  private static void gone(Change change, NodeName name, EffectsByNode effects) {
    boolean all =
        change.eachUntilDone(
            TASK, change.holdingsOn(name), Holding::jobId, held -> takeGone(change, held, name));
    if (!all) {
      return; // it stays as long as a job has it
    }
    effects.to(name).forEach(effect -> Effects.answeredBy(change, effect, name));
    change.removeNode(name);
  }

  private static void takeGone(Change change, Holding holding, NodeName name) {
    Job job = change.job(holding.jobId());
    if (!JobLifecycle.isCompleting(job) && !Requeueing.holdIfScriptMayHaveRun(change, job, name)) {
      failWhole(change, job, name, any -> canEndScriptOf(change, any));
    }
    JobEnd.cleanedUp(change, change.job(job.id()), name);
  }

  /** A bug has kept a job before from being taken nodes that had failed, or were gone. */
  public static void again(Change change, JobId id) {
    for (Holding holding : Holding.heldBy(change.job(id))) {
      Node node = change.node(holding.node());
      // what became of another node may have ended the job
      boolean holds =
          node != null
              && change.holdingsOn(node.name()).stream().anyMatch(held -> held.jobId().equals(id));
      if (holds && change.order().indexOf(node.name()) < 0) {
        gone(change, List.of(node.name()));
      } else if (holds && NodeLifecycle.isDown(node)) {
        take(change, id, node.name());
      }
    }
  }

  private static boolean canEndScriptOf(Change change, Job job) {
    return change.follows(ClusterRule.REMOVED_NODES_REQUEUE)
        && mayRequeue(change, job)
        && change.order().indexOf(job.batchHost()) >= 0;
  }

  /** What a node's failure means for each job that holds part of it. */
  static void failed(Change change, NodeName name) {
    change.eachUntilDone(
        TASK,
        change.holdingsOn(name),
        Holding::jobId,
        holding -> take(change, holding.jobId(), name));
  }

  /** The same for many nodes that are down already. */
  static void allFailed(Change change, List<NodeName> names) {
    Map<JobId, Set<NodeName>> lost = byJob(change, names);
    change.eachUntilDone(TASK, lost.keySet(), id -> id, id -> take(change, id, lost.get(id)));
  }

  /** The same for a node that somebody wants to be without jobs: all of them end, or none. */
  static void endJobsOn(Change change, NodeName name) {
    change.holdingsOn(name).forEach(holding -> take(change, holding.jobId(), name));
  }

  /** The same for many nodes. A job on thousands of them changes only a few times. */
  static void endJobsOn(Change change, List<NodeName> names) {
    byJob(change, names).forEach((id, lost) -> take(change, id, lost));
  }

  private static Map<JobId, Set<NodeName>> byJob(Change change, List<NodeName> names) {
    Map<JobId, Set<NodeName>> held = new LinkedHashMap<>();
    for (NodeName name : names) {
      for (Holding holding : change.holdingsOn(name)) {
        held.computeIfAbsent(holding.jobId(), id -> new LinkedHashSet<>()).add(name);
      }
    }
    return held;
  }

  /**
   * Resizes a --no-kill job once for all nodes that it can spare. Returns the others; the first of
   * them ends the job.
   */
  private static List<NodeName> shrink(Change change, Job job, Set<NodeName> names) {
    List<NodeName> lost = new ArrayList<>(names);
    if (JobLifecycle.isConfiguring(job) || !JobLifecycle.isActive(job)) {
      return lost;
    }
    lost.sort(Comparator.comparing(name -> Resizing.survives(change, job, name)));
    if (!Resizing.survives(change, job, lost.get(0))) {
      return lost;
    }
    int spare = Math.min(lost.size(), job.allocation().get(0).nodes().size() - 1);
    List<NodeName> gone = lost.subList(0, spare);
    StepSignals.nodesFailed(change, job, new LinkedHashSet<>(gone));
    gone.forEach(name -> ClientNotices.nodeFailed(change, job, name));
    Resizing.lost(change, job, gone);
    return lost.subList(spare, lost.size());
  }

  private static void take(Change change, JobId id, Set<NodeName> names) {
    Set<NodeName> givenUp = new LinkedHashSet<>(names);
    for (NodeName name : shrink(change, change.job(id), names)) {
      Job job = change.job(id);
      if (JobLifecycle.isCompleting(job)) {
        JobEnd.fence(
            change, job, job.completingNodes().stream().filter(givenUp::contains).toList());
        JobEnd.cleanedUp(change, job, givenUp);
        return;
      }
      // what became of another node or component may have ended the job
      if (change.holdingsOn(name).stream().anyMatch(held -> held.jobId().equals(id))) {
        take(change, id, name);
        if (!NodeLifecycle.isDown(change.node(name))) {
          givenUp.remove(name); // it is told to end the job, and can answer
        }
      }
    }
  }

  static void take(Change change, JobId id, NodeName name) {
    Job job = change.job(id);
    StepSignals.nodesFailed(change, job, Set.of(name));
    ClientNotices.nodeFailed(change, job, name);
    if (JobLifecycle.isCompleting(job)) {
      JobEnd.fence(change, job, List.of(name));
      JobEnd.cleanedUp(change, job, name);
    } else if (Resizing.survives(change, job, name) && !JobLifecycle.isConfiguring(job)) {
      Resizing.lost(change, job, List.of(name));
    } else if (failsAlone(change, job)) {
      fail(change, job, name, false);
    } else if (!Requeueing.holdIfLaunchIsUnanswered(change, job, name)) {
      boolean must = mustRequeue(change, job, name);
      failWhole(change, job, name, must ? HetGroups::hasScript : any -> mayRequeue(change, any));
    }
  }
}
