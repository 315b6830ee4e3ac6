package baton.shadow.takeover.danger;

import baton.controller.apply.crash.UnsavedLaunches;
import baton.controller.apply.health.Draining;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.report.Samples;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LostOutcomes;
import baton.controller.rules.job.UnseenScript;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.UnknownWork;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Work that may have started after a crashed slurmctld's last save, or after a backup, and that no
 * node has reported yet (ADR 0061). Baton spares it when a node shows it. slurmctld kills it.
 * Likewise scripts that may have ended during a long outage, and jobs that await a lost outcome.
 */
public final class UnreportedWork {
  private static final int MOST_NAMED = 10;

  private UnreportedWork() {}

  /** The jobs first, because their nodes are often the silent ones. */
  public static List<Danger> of(ClusterState state) {
    return Stream.of(
            ofScripts(state),
            ofCompletions(state),
            ofNodes(state),
            ofHeldJobs(state),
            ofDependents(state))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Whether a wait may settle some of it. Nodes that are down or off are not asked to register. */
  public static boolean isAwaited(ClusterState state) {
    return ofScripts(state).isPresent()
        || ofCompletions(state).isPresent()
        || state.nodes().values().stream().anyMatch(node -> isAwaited(state, node));
  }

  private static boolean isAwaited(ClusterState state, Node node) {
    return isUnheard(state, node) && isExpectedToAnswer(node);
  }

  private static Optional<Danger> ofScripts(ClusterState state) {
    List<String> jobs =
        state.jobs().values().stream()
            .filter(job -> !HetGroups.isFollower(job))
            .filter(job -> mayRunUnseen(state, job) || wouldBeLaunchedAgain(state, job))
            .map(job -> job.id().toString())
            .toList();
    return Danger.ifAny(
        jobs,
        "slurmctld may have launched the script just before it died, and could now kill it or run it again",
        "wait until the job's nodes have registered and it is no longer CONFIGURING, or cancel it");
  }

  /** Baton would hold these jobs within seconds if their scripts are gone (ADR 0002). */
  private static Optional<Danger> ofCompletions(ClusterState state) {
    List<String> jobs =
        state.jobs().values().stream()
            .filter(job -> job.completionDoubtTime() != null && JobLifecycle.isActive(job))
            .filter(job ->
                state.nodes().get(job.batchHost()).filter(Node::registrationOwed).isPresent())
            .map(job -> job.id().toString())
            .toList();
    return Danger.ifAny(
        jobs,
        "the script may have completed while its node was out of contact, and slurmctld could run it again",
        "wait until the job's node has registered, or cancel it");
  }

  /** Such a job is exported as pending. A registration proves nothing if a prolog may hide it. */
  private static boolean mayRunUnseen(ClusterState state, Job leader) {
    return UnsavedLaunches.mayBeLaunched(state.facts(), leader)
        && (UnsavedLaunches.hasUnregisteredHost(state, leader)
            || (leader.mayBeUnsent() && UnseenScript.mayHideBehindProlog(state.config())));
  }

  /**
   * slurmctld launches a heterogeneous job's script when its last component is ready. A slurmd that
   * already has the script then fails the job. Source: 24.11 src/slurmd/slurmd/req.c.
   */
  private static boolean wouldBeLaunchedAgain(ClusterState state, Job leader) {
    return state.facts().unsavedAt() != null
        && HetGroups.isLeader(leader)
        && JobLifecycle.isActive(leader)
        && (leader.launchState() == LaunchState.SENDING
            || leader.launchState() == LaunchState.ACCEPTED)
        && HetGroups.of(state, leader).stream()
            .anyMatch(one -> JobLifecycle.isActive(one) && JobLifecycle.isConfiguring(one));
  }

  private static Optional<Danger> ofNodes(ClusterState state) {
    List<String> nodes =
        state.nodes().values().stream()
            .filter(node -> isAwaited(state, node) || wentDownUnheard(state.facts(), node))
            .map(node -> node.name().toString())
            .toList();
    if (nodes.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Danger(
            List.of(),
            "%s not registered since %s: slurmctld would kill any job there that the state lacks"
                .formatted(
                    (nodes.size() == 1 ? "node %s has" : "nodes %s have")
                        .formatted(Samples.withCommas(nodes, MOST_NAMED)),
                    lastLoss(state.facts())),
            "start slurmd there, or set the node DOWN with a reason of your own if it runs nothing"));
  }

  /** A timeout only shows that slurmd is gone. Its jobs may still run. */
  private static boolean wentDownUnheard(ClusterFacts facts, Node node) {
    return isUnheardSinceCrash(facts, node)
        && NodeLifecycle.isDown(node)
        && !NodeLifecycle.isOff(node)
        && node.reason() != null
        && node.reason().contains(Draining.NOT_RESPONDING)
        && node.reasonTime() != null
        && !node.reasonTime().isBefore(facts.unsavedAt());
  }

  /**
   * slurmctld may have woken or resumed a node after its last save. Most such nodes never register,
   * so they count only while a job is held for a start that may have been there.
   */
  private static Optional<Danger> ofHeldJobs(ClusterState state) {
    List<NodeName> unheard =
        state.nodes().values().stream()
            .filter(node -> isUnheardSinceCrash(state.facts(), node) && isDownOrOff(node))
            .map(Node::name)
            .toList();
    if (unheard.isEmpty()) {
      return Optional.empty();
    }
    Set<PartitionName> exposed =
        state.partitions().values().stream()
            .map(Partition::name)
            .filter(partition -> unheard.stream().anyMatch(node -> state.has(partition, node)))
            .collect(Collectors.toSet());
    List<Job> jobs =
        state.jobs().values().stream()
            .filter(job -> JobLifecycle.isPending(job) && DoubtfulHolds.isForUnsavedStart(job))
            .filter(job -> JobPartitions.of(job).anyMatch(exposed::contains))
            .toList();
    Set<PartitionName> used = jobs.stream().flatMap(JobPartitions::of).collect(Collectors.toSet());
    List<String> nodes =
        unheard.stream()
            .filter(node -> used.stream().anyMatch(partition -> state.has(partition, node)))
            .map(NodeName::toString)
            .toList();
    return Danger.ifAny(
        jobs.stream().map(job -> job.id().toString()).toList(),
        "slurmctld may have started it before it died, and would kill it on a down or powered-down node that has not registered since (%s)"
            .formatted(Samples.withCommas(nodes, MOST_NAMED)),
        "cancel the job when its output shows that it has ended, or release it only if it has not run");
  }

  /** Baton leaves these jobs to a person. slurmctld takes a guessed outcome for the true one. */
  private static Optional<Danger> ofDependents(ClusterState state) {
    if (state.facts().restoredAt() == null) {
      return Optional.empty();
    }
    return Danger.ifAny(
        LostOutcomes.awaitedBy(state).stream().map(job -> job.id().toString()).toList(),
        "it depends on a restored job whose outcome is unknown, and slurmctld could start or cancel it on a guess",
        "wait until the other job has been released, reported by its node or has ended, or change the dependency");
  }

  /** A node may have registered between the two events. */
  private static String lastLoss(ClusterFacts facts) {
    return UnknownWork.wasRestoredLast(facts) ? "the restore" : "slurmctld died";
  }

  private static boolean isUnheard(ClusterState state, Node node) {
    return isUnheardSinceCrash(state.facts(), node)
        || UnknownWork.isUnheardSinceRestore(state.facts(), node);
  }

  private static boolean isUnheardSinceCrash(ClusterFacts facts, Node node) {
    Instant died = facts.unsavedAt();
    return died != null
        && node.registration().isEmpty()
        && (node.addedAt() == null || !node.addedAt().isAfter(died));
  }

  /** The others may never register, and must not prevent a handback for ever. */
  private static boolean isExpectedToAnswer(Node node) {
    return node.baseState() != NodeState.FUTURE
        && !isDownOrOff(node)
        && !NodeLifecycle.has(node, NodeFlag.EXTERNAL);
  }

  private static boolean isDownOrOff(Node node) {
    return NodeLifecycle.isDown(node)
        || NodeLifecycle.isOff(node)
        || NodeLifecycle.has(node, NodeFlag.POWERING_DOWN);
  }
}
