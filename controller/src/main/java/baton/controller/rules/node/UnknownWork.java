package baton.controller.rules.node;

import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;

/**
 * Nodes that run a job which the state lacks, after a restore or the death of a slurmctld: it is
 * left to its end, and the node gets no other. An administrator resumes it then.
 */
public final class UnknownWork {
  private static final String RUNS = "runs job ";

  private UnknownWork() {}

  /** Why such a node is drained, for people. */
  public static String reason(ClusterFacts facts, JobId id) {
    return RUNS
        + id
        + (facts.unsavedAt() == null
            ? ", which is not in the restored backup"
            : ", which slurmctld had not saved when it died");
  }

  /** Whether a node is drained for that. */
  public static boolean isOn(Node node) {
    return NodeLifecycle.has(node, NodeFlag.DRAIN)
        && node.reason() != null
        && node.reason().startsWith(RUNS);
  }

  /** The same, unless its last registration shows that the job has ended. */
  public static boolean mayRunOn(Node node) {
    return isOn(node)
        && node.registration().stream().anyMatch(last -> !last.runningSteps().isEmpty());
  }

  /** Whether a node has any job, known or not. */
  public static boolean isBusy(ClusterState state, NodeName name) {
    return !state.holdingsOn(name).isEmpty()
        || state.nodes().get(name).filter(UnknownWork::mayRunOn).isPresent();
  }
}
