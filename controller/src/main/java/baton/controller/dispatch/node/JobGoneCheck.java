package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.Credentials;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Waits for a node's word that a job is not there any more: for a registration newer than the wait
 * that lists none of the job's steps. For the dispatcher's thread alone.
 */
final class JobGoneCheck {
  /** How soon to look again: a node that is well answers at once, and a job waits for that. */
  static final long LOOK_NANOS = Duration.ofMillis(100).toNanos();

  private static final long FIRST_ASK_NANOS = Duration.ofMillis(250).toNanos();
  private static final long LAST_ASK_NANOS = Duration.ofSeconds(2).toNanos();

  private final NodeName node;
  private final Predicate<RunningStep> there;
  private final Consumer<NodeName> askNode;
  private boolean asked;
  private NodeRegistration shown;
  private long askedNanos;
  private long askNanos;
  private long restNanos = FIRST_ASK_NANOS;

  private JobGoneCheck(NodeName node, Predicate<RunningStep> there, Consumer<NodeName> askNode) {
    this.node = node;
    this.there = there;
    this.askNode = askNode;
  }

  /** Of the job's batch script; a later run's other steps may be there already. */
  static JobGoneCheck ofScript(JobId jobId, NodeName node, Consumer<NodeName> askNode) {
    return new JobGoneCheck(
        node,
        step -> step.jobId().equals(jobId) && step.stepId() == Credentials.BATCH_STEP,
        askNode);
  }

  /** Of every step of the job. */
  static JobGoneCheck ofJob(JobId jobId, NodeName node, Consumer<NodeName> askNode) {
    return new JobGoneCheck(node, step -> step.jobId().equals(jobId), askNode);
  }

  static JobGoneCheck ofSteps(Set<RunningStep> steps, NodeName node, Consumer<NodeName> askNode) {
    return new JobGoneCheck(node, steps::contains, askNode);
  }

  /** What a node said last; null if it never registered. */
  static NodeRegistration lastWord(ClusterState state, NodeName name) {
    Node node = state.nodes().get(name).orElse(null);
    return node == null || node.registration().isEmpty() ? null : node.registration().get(0);
  }

  /** True once the node has said so since this was called first; asks it, ever more rarely. */
  boolean isTold(ClusterState state, long now) {
    NodeRegistration last = lastWord(state, node);
    if (!asked) {
      asked = true;
      askedNanos = now;
      shown = last;
    } else if (!Objects.equals(last, shown) && last.runningSteps().stream().noneMatch(there)) {
      return true;
    } else if (askNanos - now > 0) {
      return false;
    }
    askNanos = now + restNanos;
    restNanos = Math.min(2 * restNanos, LAST_ASK_NANOS);
    askNode.accept(node);
    return false;
  }

  /** Whether the node has said nothing at all for so long since it was first asked. */
  boolean isSilentFor(Duration time, ClusterState state, long now) {
    return asked
        && now - askedNanos >= time.toNanos()
        && Objects.equals(lastWord(state, node), shown);
  }
}
