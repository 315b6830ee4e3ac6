package baton.controller.dispatch.node;

import baton.controller.apply.change.JobRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.NodeName;
import baton.controller.model.machine.ControllerProcess;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.function.Consumer;

/** One launch that is owed, as {@link Launches} knows it. For the dispatcher's thread alone. */
final class Launch {
  /** Where this leader stands with it. */
  enum Stage {
    /** To be marked. */
    NEW,
    /** The mark is on its way into the log. */
    MARKING,
    /** Marked by this leader and certainly not sent yet. */
    READY,
    /** Sent, not answered. */
    UNDER_WAY,
    /** Nobody knows whether it arrived. */
    UNCERTAIN,
    /** Its node has rejected the credential: it is to be given up. */
    REJECTED,
    /** Answered: that is to be told to the log. */
    ANSWERED,
    /** What became of it is on its way into the log. */
    TOLD
  }

  /** As long as a launch that is refused is tried again. */
  private static final Duration WORD_WITHIN = Duration.ofSeconds(25);

  final EffectId effectId;
  final JobId jobId;
  final int restartCount;
  final NodeName node;

  /** Who has marked it; null if it is not marked, or in a format that does not say. */
  final ControllerProcess sender;

  Stage stage;
  long dueNanos;
  LaunchRecovery.Inquiry inquiry;
  int failures;
  int unmade;
  long answer;

  private final Consumer<NodeName> askNode;
  private JobGoneCheck earlier;
  private EarlierSteps earlierSteps;
  private long stepsSinceNanos;
  private boolean awaitsSteps;

  Launch(Effect effect, Consumer<NodeName> askNode, Stage stage) {
    this.effectId = effect.id();
    this.jobId = effect.jobId();
    this.restartCount = effect.restartCount();
    this.node = effect.nodes().get(0);
    this.sender = effect.sender();
    this.askNode = askNode;
    this.stage = stage;
  }

  /** Whether it is marked, and what becomes of it is about to be known. */
  boolean isOpen() {
    return stage == Stage.READY
        || stage == Stage.UNDER_WAY
        || stage == Stage.REJECTED
        || stage == Stage.ANSWERED
        || stage == Stage.TOLD;
  }

  /**
   * An earlier run may have left its slurmstepd there, which is still to say how that ended: nobody
   * could tell it from the end of this run once that may have been sent. So the node must have
   * said, since this run was given its nodes, that it is gone. The same holds for its steps.
   */
  boolean mayBeThereStill(ClusterState state, long now) {
    if (restartCount == 0) {
      return false;
    }
    if (earlier == null) {
      earlier = JobGoneCheck.ofScript(jobId, node, askNode);
    }
    if (!earlier.isTold(state, now)) {
      return true;
    }
    if (earlierSteps == null) {
      earlierSteps = new EarlierSteps(state, state.jobs().require(jobId), askNode);
      stepsSinceNanos = now;
    }
    awaitsSteps = !earlierSteps.areGone(state, now);
    return awaitsSteps;
  }

  /** Whether it has waited in vain for its node's word, while the job's time runs. */
  boolean isUnanswered(ClusterState state, long now) {
    return earlier != null
        && JobRule.UNMARKED_LAUNCHES_CAN_BE_GIVEN_UP.holdsIn(state)
        && (earlier.isSilentFor(WORD_WITHIN, state, now)
            || (awaitsSteps && now - stepsSinceNanos >= WORD_WITHIN.toNanos()));
  }
}
