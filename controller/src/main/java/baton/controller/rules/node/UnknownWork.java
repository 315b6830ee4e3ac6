package baton.controller.rules.node;

import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;

/**
 * Nodes that run a job which the state lacks, after a restore or the death of a slurmctld: it is
 * left to its end, and the node gets no other. An administrator resumes it then.
 */
public final class UnknownWork {
  private static final String RUNS = "runs job ";

  private static final Duration SEARCH_AFTER_RESTORE = Duration.ofHours(1);

  private UnknownWork() {}

  /** Why such a node is drained, for people. */
  public static String reason(ClusterFacts facts, JobId id) {
    if (wasRestoredLast(facts)) {
      // the backup may have the job as pending, as a task of an array, or on other nodes
      return RUNS + id + ", which has started here since the backup";
    }
    // formats before 5 store no time of the restore, and keep their text
    return RUNS
        + id
        + (facts.unsavedAt() == null
            ? ", which is not in the restored backup"
            : ", which slurmctld had not saved when it died");
  }

  /** Whether the cluster was restored, and has not been taken from a dead slurmctld since. */
  public static boolean wasRestoredLast(ClusterFacts facts) {
    return facts.restoredAt() != null
        && (facts.unsavedAt() == null || facts.restoredAt().isAfter(facts.unsavedAt()));
  }

  /**
   * The same for a node that may have kept another reason. The job comes first, because the
   * handback goes by that. An earlier reason of this kind is dropped: its job may have ended.
   */
  public static String reason(ClusterFacts facts, JobId id, Node node) {
    return node.reason() == null || isReasonOf(node)
        ? reason(facts, id)
        : reason(facts, id) + "; before that: " + node.reason();
  }

  /** Whether a node is drained for that. */
  public static boolean isOn(Node node) {
    return NodeLifecycle.has(node, NodeFlag.DRAIN) && isReasonOf(node);
  }

  /** In some releases, a node keeps that reason after it is resumed. */
  private static boolean isReasonOf(Node node) {
    return node.reason() != null && node.reason().startsWith(RUNS);
  }

  /** Whether its last registration shows such a job. A new reason hides it until the next one. */
  public static boolean mayRunOn(ClusterFacts facts, Node node) {
    boolean mayBeHidden =
        NodeLifecycle.has(node, NodeFlag.DRAIN)
            && node.registrationOwed()
            && !NodeLifecycle.isDown(node);
    return (isOn(node) || mayBeHidden)
        && node.registration().stream()
            .flatMap(last -> last.runningSteps().stream())
            .anyMatch(step -> step.jobId().value() <= facts.lastIdInDoubt());
  }

  /**
   * Whether a node's power state still comes from a backup that was restored within the last hour.
   */
  public static boolean mayBeUp(ClusterFacts facts, Node node, Instant now) {
    return isUnheardSinceRestore(facts, node)
        && now.isBefore(facts.restoredAt().plus(SEARCH_AFTER_RESTORE));
  }

  /** Whether the cluster was restored, and the node has not registered since. */
  public static boolean isUnheardSinceRestore(ClusterFacts facts, Node node) {
    Instant restored = facts.restoredAt();
    return restored != null
        && node.registrationOwed()
        && node.registration().stream()
            .noneMatch(last -> last.madeAt() != null && !last.madeAt().isBefore(restored));
  }

  /** Whether a node has any job, known or not. */
  public static boolean isBusy(ClusterState state, NodeName name) {
    return !state.holdingsOn(name).isEmpty()
        || state.nodes().get(name).filter(node -> mayRunOn(state.facts(), node)).isPresent();
  }
}
