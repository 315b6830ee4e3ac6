package baton.controller.apply.job;

import baton.controller.apply.accounting.StepEnds;
import baton.controller.apply.accounting.SuspendRecords;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Effects;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.notice.ControllerScripts;
import baton.controller.apply.notice.MailOfV1;
import baton.controller.apply.step.StepSignals;
import baton.controller.apply.step.Steps;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.EndedRun;
import baton.controller.rules.node.NodeLifecycle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** How jobs end: the script's end, the epilogs, and the clean-up owed to the nodes. */
public final class JobEnd {

  private JobEnd() {}

  /**
   * Ends a job that holds an allocation: its nodes are owed the kill and the epilog.
   *
   * @param job as it stands, with whatever else is to change already changed
   * @param state what it becomes; PENDING for a requeue
   * @param kind how the nodes are told
   */
  public static void end(Change change, Job job, JobState state, EffectKind kind) {
    end(change, job, state, state, kind);
  }

  /**
   * Ends a job whose time is up.
   *
   * @param cause for the job's output; null if its own time limit has passed
   */
  public static void timeOut(Change change, Job job, String cause) {
    Job late = job.toBuilder().reason(JobReason.TIME_LIMIT).stateDescription(null).build();
    Effect.Builder kill =
        Effect.builder()
            .kind(EffectKind.KILL_TIME_LIMIT)
            .text(change.follows(JobRule.TIMEOUTS_NAME_THEIR_CAUSE) ? cause : null);
    end(change, late, JobState.TIMEOUT, JobState.TIMEOUT, kill);
  }

  /** Ends a run that failed as {@code outcome}; the job goes back into the queue. */
  static void requeue(Change change, Job job, JobState outcome) {
    end(change, job, JobState.PENDING, outcome, EffectKind.TERMINATE_JOB);
  }

  /** Ends a run that is recorded as {@code outcome}, whatever state the job comes to. */
  static void end(Change change, Job job, JobState state, JobState outcome, EffectKind kind) {
    end(change, job, state, outcome, Effect.builder().kind(kind));
  }

  private static void end(
      Change change, Job job, JobState state, JobState outcome, Effect.Builder kill) {
    List<NodeName> nodes = new ArrayList<>();
    List<NodeName> down = new ArrayList<>();
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      Node node = change.node(share.node());
      if (node != null && !NodeLifecycle.isOff(node)) {
        (NodeLifecycle.isDown(node) ? down : nodes).add(share.node());
      }
    }
    SuspendRecords.endWithRun(change, change.job(job.id()));
    settleLaunch(change, job);
    StepSignals.jobEnds(change, job);
    fence(change, job, down);
    change.put(
        Transitions.bring(change, job.toBuilder(), state)
            .completingNodes(nodes)
            .prologNodes(List.of())
            .build(),
        outcome);
    Job ending = change.job(job.id());
    MailOfV1.ended(change, ending);
    ControllerScripts.oweEpilog(change, ending);
    if (nodes.isEmpty()) {
      finish(change, ending);
      return;
    }
    change.owe(kill.jobId(job.id()).restartCount(job.restartCount()).nodes(nodes));
  }

  /**
   * slurmctld had ended it, and was stopped before all was cleaned up. It ends EpilogSlurmctld when
   * it is stopped itself, and runs it again at its next start.
   */
  public static void endedElsewhere(Change change, Job job) {
    if (!job.allocation().isEmpty()) {
      ControllerScripts.oweEpilog(change, job);
    }
    if (job.completingNodes().isEmpty()) {
      finish(change, job);
    }
  }

  /** Tells nodes again to clean up after a job that slurmctld had ended. */
  public static void oweCleanup(Change change, Job job, List<NodeName> nodes) {
    change.owe(
        Effect.builder()
            .kind(EffectKind.TERMINATE_JOB)
            .jobId(job.id())
            .restartCount(job.restartCount())
            .nodes(nodes));
  }

  /** Its EpilogSlurmctld has ended; the nodes may have cleaned up before. */
  public static void epilogRan(Change change, Job job) {
    if (JobLifecycle.isCompleting(job) && job.completingNodes().isEmpty()) {
      finish(change, job);
    }
  }

  /** One node has cleaned up after a job, or is gone for good. */
  public static void cleanedUp(Change change, Job job, NodeName node) {
    cleanedUp(change, job, Collections.singleton(node));
  }

  /** The same for any number of nodes, at the cost of one. */
  public static void cleanedUp(Change change, Job job, Set<NodeName> nodes) {
    Set<NodeName> done = new LinkedHashSet<>();
    List<NodeName> left = new ArrayList<>();
    job.completingNodes().forEach(node -> (nodes.contains(node) ? done : left).add(node));
    if (done.isEmpty()) {
      return;
    }
    change.put(job.toBuilder().completingNodes(left));
    for (Effect effect : change.effectsOf(job.id())) {
      boolean stays =
          effect.kind() == EffectKind.LAUNCH_BATCH
              || effect.kind() == EffectKind.ABORT_JOB
              || effect.kind().isToClient();
      if (!stays && effect.nodes().stream().anyMatch(done::contains)) {
        Effects.answeredBy(change, effect, done);
      }
    }
    done.forEach(node -> touchIdle(change, node));
    if (left.isEmpty()) {
      finish(change, change.job(job.id()));
    }
  }

  /** All nodes have cleaned up; the controller's own epilog may still run. */
  private static void finish(Change change, Job job) {
    boolean epilogRuns =
        change.effectsOf(job.id()).stream()
            .anyMatch(effect -> effect.kind() == EffectKind.RUN_EPILOG);
    if (epilogRuns) {
      return;
    }
    settleLaunch(change, job);
    StepEnds.givenUp(change, job);
    Steps.endAll(change, job);
    Job ended = change.job(job.id());
    Job.Builder done = ended.toBuilder().stateFlags(ended.stateFlags() & ~JobFlag.COMPLETING.bit());
    if (job.state() == JobState.PENDING) {
      NextRun.makeNew(change, done);
    } else if (NextRun.byExitCode(change, job, done) || CronJobs.again(change, job, done)) {
      CronJobs.dropDelay(change, done);
    }
    change.put(done);
  }

  /** A job has left the node. Triggers and power saving go by this. */
  static void touchIdle(Change change, NodeName name) {
    Node node = change.node(name);
    if (node != null) {
      change.put(node.toBuilder().lastBusy(change.now()).build());
    }
  }

  /**
   * Nobody waits for a node that is down, but what runs there must still be ended: the node may be
   * alive, and the job is about to run elsewhere.
   */
  public static void fence(Change change, Job job, List<NodeName> nodes) {
    if (!nodes.isEmpty()) {
      boolean isNamed = change.follows(JobRule.FENCES_NAME_THEIR_RUN);
      change.owe(
          Effect.builder()
              .kind(EffectKind.ABORT_JOB)
              .text(isNamed ? EndedRun.textOfFence(EndedRun.of(change.facts(), job)) : null)
              .jobId(job.id())
              .restartCount(job.restartCount())
              .nodes(nodes));
    }
  }

  /**
   * What is owed about a job's run is owed no longer; only a fence, its epilog, mail and what
   * clients are told outlive it.
   */
  static void settleLaunch(Change change, Job job) {
    for (Effect effect : change.effectsOf(job.id())) {
      boolean outlives =
          effect.kind() == EffectKind.ABORT_JOB
              || effect.kind() == EffectKind.RUN_EPILOG
              || effect.kind() == EffectKind.SEND_MAIL
              || (effect.kind().isToClient() && effect.kind() != EffectKind.GRANT_ALLOCATION);
      if (!outlives) {
        change.settle(effect.id());
      }
    }
  }
}
