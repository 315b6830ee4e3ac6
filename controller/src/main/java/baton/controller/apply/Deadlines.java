package baton.controller.apply;

import baton.controller.apply.accrue.AccrueTurns;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.gang.GangScheduling;
import baton.controller.apply.health.Draining;
import baton.controller.apply.job.Dependents;
import baton.controller.apply.job.JobEnd;
import baton.controller.apply.job.Preempting;
import baton.controller.apply.job.Priorities;
import baton.controller.apply.job.Requeueing;
import baton.controller.apply.job.SuspendRepeats;
import baton.controller.apply.node.NodePower;
import baton.controller.apply.node.NodeTransitions;
import baton.controller.apply.node.Reboots;
import baton.controller.apply.node.RestoredNodes;
import baton.controller.apply.node.Resuming;
import baton.controller.apply.notice.ClientNotices;
import baton.controller.apply.notice.Mail;
import baton.controller.apply.notice.MailOfV1;
import baton.controller.apply.notice.Triggers;
import baton.controller.apply.notice.WarningSignal;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.apply.step.Steps;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.StepKey;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.DeferredLaunch;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.OverTimeLimit;
import baton.controller.rules.job.UnseenScript;
import baton.controller.rules.limit.SpentLimits;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.protocol.type.Behaviour;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** What falls due as time passes: limits, warnings, deadlines, silent nodes, old records. */
public final class Deadlines {

  /** Wait status that slurmctld gives a job which could not start in time. */
  private static final long NEVER_RAN_WAIT_STATUS = 1;

  private Deadlines() {}

  /** What a bug keeps from being done is due still, and done with the next of these commands. */
  static Reply timePassed(Change change, TimePassed command) {
    part(change, "unfinished jobs", DeferredFollowUps::timePassed);
    part(change, "jobs", same -> jobs(change, command));
    if (!command.limitsHold()) {
      part(change, "TRES-minute limits", Deadlines::spentLimits);
    }
    if (!command.namesJobs()) {
      part(change, "steps", Deadlines::steps);
    }
    part(
        change,
        "reservations",
        same -> ReservationTimes.timePassed(change, command.listeningSince()));
    part(change, "triggers", Triggers::timePassed);
    part(change, "power saving", same -> NodePower.timePassed(change, command.listeningSince()));
    part(change, "nodes to reboot", same -> Reboots.timePassed(change, command.listeningSince()));
    if (!command.namesJobs()) {
      part(change, "dependencies", Dependents::timePassed);
    }
    part(change, "accrue limits", same -> AccrueTurns.timePassed(change, command));
    part(change, "priorities", Priorities::timePassed);
    part(change, "nodes", Deadlines::nodes);
    // Last, so that no job yields to one that this command ends.
    part(change, "gang scheduling", GangScheduling::timePassed);
    return Reply.ACCEPTED;
  }

  /** A part goes through its records one by one; what it cannot do without keeps no other back. */
  private static void part(Change change, String what, Consumer<Change> part) {
    change.attempt("processing the timers of", change, same -> what, part);
  }

  private static void jobs(Change change, TimePassed command) {
    List<Job> due = new ArrayList<>();
    change.each(
        "checking the timers of job",
        command.namesJobs()
            ? command.dueJobs().stream()
                .distinct()
                .map(change::job)
                .filter(Objects::nonNull)
                .toList()
            : change.jobs().values(),
        Job::id,
        job -> {
          if (isDue(change.state(), job, change.now())) {
            due.add(job);
          }
        });
    change.each("handling an expired timer of job", due, Job::id, job -> fallDue(change, job));
  }

  private static void spentLimits(Change change) {
    Optional<SpentLimits> limits = SpentLimits.of(change.state(), change.now());
    if (limits.isPresent()) {
      change.each(
          "checking the TRES-minute limits of job",
          change.state().index().subsets().timed().values(),
          Job::id,
          job -> {
            if (limits.get().areSpent(job, change.now())) {
              JobEnd.timeOut(change, job, limits.get().cause(job, change.now()));
            }
          });
    }
  }

  private static void steps(Change change) {
    change.each(
        "checking the timers of step",
        change.steps().values(),
        StepKey::of,
        step -> {
          Job job = change.job(step.jobId());
          if (job != null && Steps.isDue(change.state(), step, job, change.now())) {
            Steps.timeOut(change, step);
          }
        });
  }

  private static void nodes(Change change) {
    List<NodeName> silent = new ArrayList<>();
    List<Node> resumed = new ArrayList<>();
    change.each(
        "checking the timers of node",
        change.state().timedNodes(),
        Node::name,
        node -> {
          if (isResumed(node, change.now())) {
            resumed.add(node);
          } else if (isSilent(change.config(), node, change.now())
              && !(isWaking(node) && change.follows(NodeRule.WAKING_NODES_MAY_BE_SILENT))
              && !(isInvalid(node) && change.follows(NodeRule.INVALID_NODES_MAY_BE_SILENT))) {
            silent.add(node.name());
          }
        });
    silent.removeAll(RestoredNodes.markPoweredDown(change, silent));
    NodeTransitions.allDown(change, silent, Draining.NOT_RESPONDING);
    change.each("resuming node", resumed, Node::name, node -> Resuming.resumeNow(change, node));
  }

  /** True if something about this job is due at {@code now}; the leader asks before it speaks. */
  public static boolean isDue(ClusterState state, Job job, Instant now) {
    if (PreemptionPolicy.isInGraceTime(state, job)) {
      return Preempting.isDue(state, job, now) || SuspendRepeats.isDue(job, now);
    }
    ClusterConfig config = state.config();
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    return ((OverTimeLimit.hasPassed(config, partition, job, now)
                || WarningSignal.isDue(state, job, now))
            && !LaunchLifecycle.awaitsNodes(state, job))
        || isInactive(state, partition, job, now)
        || ClientNotices.isWarningDue(job, now)
        || SuspendRepeats.isDue(job, now)
        || Mail.isDue(job, now)
        || Preempting.isGraceOver(state, job, now)
        || MissedDeadline.isDue(state, job, now)
        || OldRecords.isForgettable(config, state.arrays(), job, now);
  }

  /** True if some job's dependency is fulfilled by time alone. */
  public static boolean isDependencyDue(ClusterState state, Instant now) {
    return Dependents.isDue(state, now);
  }

  private static boolean isResumed(Node node, Instant now) {
    return node.resumeAfter() != null && !node.resumeAfter().isAfter(now);
  }

  /** True if priorities, a time slice or triggers are due, or something was not finished. */
  public static boolean isDue(ClusterState state, Instant now) {
    return !state.facts().unfinished().isEmpty()
        || Priorities.areDue(state.config(), state.facts(), now)
        || GangScheduling.isSliceOver(state, now)
        || Triggers.areDue(state, now);
  }

  /** True if a silent node is due to be taken down at {@code now}, or another to be resumed. */
  public static boolean isDue(ClusterConfig config, Node node, Instant now) {
    return isResumed(node, now)
        || (isSilent(config, node, now) && !isWaking(node) && !isInvalid(node));
  }

  /** ResumeTimeout says how long it may take. It was last heard before it was powered down. */
  private static boolean isWaking(Node node) {
    return NodeLifecycle.has(node, NodeFlag.POWERING_UP);
  }

  /** Its slurmd may be stopped for the repair, and slurmctld lets its jobs run meanwhile. */
  private static boolean isInvalid(Node node) {
    return NodeLifecycle.has(node, NodeFlag.INVALID_REGISTRATION);
  }

  /**
   * A node that is asked every third of SlurmdTimeout has it all. When nobody asked for longer, as
   * there was no leader, it has half of it from the first question that it did not answer.
   */
  private static boolean isSilent(ClusterConfig config, Node node, Instant now) {
    return NodeLifecycle.has(node, NodeFlag.NO_RESPOND)
        && !node.rejecting()
        && !NodeLifecycle.isDown(node)
        && config.slurmdTimeoutSeconds() > 0
        && node.lastResponse() != null
        && !node.lastResponse().plusSeconds(config.slurmdTimeoutSeconds()).isAfter(now)
        && (node.silentSince() == null
            || !node.silentSince().plusSeconds(config.slurmdTimeoutSeconds() / 2).isAfter(now));
  }

  private static void timeOutOrAsk(Change change, Partition partition, Job job) {
    if (change.follows(ClusterRule.UNSENT_SCRIPTS_ARE_QUEUED_AGAIN)
        && UnseenScript.defersTimeLimit(change.state(), job)
        && !OverTimeLimit.hasPassed(
            change.config(), partition, job, change.now().minus(UnseenScript.ASKED_FOR))) {
      change.put(change.node(job.batchHost()).toBuilder().registrationOwed(true).build());
    } else if (change.follows(ClusterRule.UNSENT_SCRIPTS_ARE_QUEUED_AGAIN)
        && DeferredLaunch.waitsSinceTakeover(change.config(), job)) {
      Requeueing.afterFailedProlog(change, job);
    } else {
      JobEnd.timeOut(change, job, null);
    }
  }

  private static void fallDue(Change change, Job due) {
    if (PreemptionPolicy.isInGraceTime(change.state(), due)) {
      Job victim = change.job(due.id());
      if (Preempting.isDue(change.state(), victim, change.now())) {
        Preempting.endGrace(change, victim);
      } else {
        SuspendRepeats.repeatIfDue(change, victim);
      }
      return;
    }
    if (due.preemptTime() != null && JobLifecycle.isActive(due)) {
      // The timers below count from its end time, which may be too early.
      Preempting.spare(change, due);
    }
    Mail.timePassed(change, due);
    SuspendRepeats.repeatIfDue(change, change.job(due.id()));
    Job job = change.job(due.id());
    Partition partition = change.partition(job.partition());
    Instant now = change.now();
    boolean waits =
        change.follows(JobRule.TIME_WAITS_FOR_NODES)
            && LaunchLifecycle.awaitsNodes(change.state(), job);
    if (!waits && OverTimeLimit.hasPassed(change.config(), partition, job, now)) {
      timeOutOrAsk(change, partition, job);
    } else if (MissedDeadline.isDue(change.state(), job, now)) {
      change.put(
          Transitions.bring(change, job.toBuilder(), JobState.DEADLINE)
              .exitCode(NEVER_RAN_WAIT_STATUS)
              .reason(JobReason.DEADLINE));
      MailOfV1.ended(change, change.job(job.id()));
    } else if (OldRecords.isForgettable(change.config(), change.arrays(), job, now)) {
      OldRecords.forget(change, job);
    } else if (isInactive(change.state(), partition, job, now)) {
      Job silent = job.toBuilder().reason(JobReason.INACTIVE_LIMIT).stateDescription(null).build();
      JobEnd.end(change, silent, JobState.TIMEOUT, EffectKind.KILL_TIME_LIMIT);
    } else {
      if (ClientNotices.isWarningDue(job, now)) {
        ClientNotices.warn(change, job);
      }
      if (!waits && WarningSignal.isDue(change.state(), job, now)) {
        WarningSignal.beforeTimeLimit(change, change.job(job.id()));
      }
    }
  }

  private static boolean isInactive(ClusterState state, Partition partition, Job job, Instant now) {
    return state.config().inactiveLimitSeconds() != 0
        && JobLifecycle.isRunning(job)
        && !job.request().batch()
        && job.request().otherPort() != 0
        && job.clientSeen() != null
        && (partition == null || !PartitionFlag.ROOT_ONLY.isIn(partition.flags()))
        && !job.clientSeen().plusSeconds(longestSilenceSeconds(state)).isAfter(now)
        && !(LaunchLifecycle.awaitsNodes(state, job)
            && JobRule.ALLOCATIONS_IN_USE_ARE_NOT_INACTIVE.holdsIn(state));
  }

  /** InactiveLimit and a third, and a message's time. Pings are a third of the limit apart. */
  private static long longestSilenceSeconds(ClusterState state) {
    ClusterConfig config = state.config();
    boolean awaitsPing =
        JobRule.INACTIVITY_MAY_BEGIN_WITH_A_MISSED_PING.holdsIn(state)
            && Behaviour.INACTIVITY_BEGINS_WITH_A_MISSED_PING.in(EmulatedRelease.of(config));
    long thirds = awaitsPing ? 5 : 4;
    return config.inactiveLimitSeconds() * thirds / 3 + config.messageTimeoutSeconds() + 1;
  }
}
