package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.health.NodeReasons;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.TemporaryDrain;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;

/**
 * Brings a node back into service: {@code State=RESUME}, {@code UNDRAIN} and {@code IDLE}. Each
 * returns its refusal, or null.
 */
public final class Resuming {
  private static final long DRAIN_OR_FAIL = NodeFlag.DRAIN.bit() | NodeFlag.FAIL.bit();
  private static final long REBOOTING =
      NodeFlag.REBOOT_REQUESTED.bit() | NodeFlag.REBOOT_ISSUED.bit();

  private Resuming() {}

  /** ResumeAfter has come: a node that is still down or drained is resumed. */
  public static void resumeNow(Change change, Node node) {
    resume(change, node);
    Node now = change.node(node.name());
    change.put(now.toBuilder().resumeAfter(null).build());
  }

  static SlurmError resume(Change change, Node node) {
    if (NodeLifecycle.has(node, NodeFlag.POWERING_DOWN)
        && change.follows(NodeRule.POWERED_DOWN_NODES_RESUME)) {
      NodePower.isOff(change, node);
      resumed(change, change.node(node.name()));
      return null;
    }
    boolean resumable = isOut(node) || NodeLifecycle.hasAny(node, DRAIN_OR_FAIL | REBOOTING);
    if (!resumable || NodeLifecycle.has(node, NodeFlag.INVALID_REGISTRATION)) {
      return SlurmError.ESLURM_INVALID_NODE_STATE;
    }
    resumed(change, node);
    return null;
  }

  private static boolean isOut(Node node) {
    return NodeLifecycle.isDown(node) || node.baseState() == NodeState.FUTURE;
  }

  private static void resumed(Change change, Node node) {
    Reboots.withdraw(change, node);
    // A reboot for a job goes on, and keeps its timeout.
    long reboot = ChangeableFeatures.isRebooting(change.state(), node) ? 0 : REBOOTING;
    Node.Builder next = node.toBuilder().flags(node.flags() & ~(DRAIN_OR_FAIL | reboot));
    if (isOut(node) || NodeLifecycle.has(node, NodeFlag.DRAIN)) {
      next = asked(change, next);
    }
    next = NodeReasons.up(change, next).resumeAfter(null).nextState(NoVal.NO_VAL);
    if (isOut(node) || restartsIdleTime(change, node)) {
      NodeTransitions.bring(change, next, NodeState.IDLE);
    } else {
      change.put(next.build());
    }
  }

  static SlurmError undrain(Change change, Node node) {
    boolean endsFail =
        change.follows(NodeRule.UPDATES_FOLLOW_THE_SHOWN_STATE) && isIdle(change, node);
    long ended = endsFail ? DRAIN_OR_FAIL : NodeFlag.DRAIN.bit();
    // Scripts undrain whole ranges, which must not stop the nodes that are in service.
    // Nor must the end of a reload: a step that meets a silent node sleeps for minutes.
    Node undrained =
        TemporaryDrain.RELOAD.isReasonOf(node)
            ? node.toBuilder().flags(node.flags() & ~NodeFlag.DRAIN.bit()).build()
            : node;
    boolean serves =
        change.follows(NodeRule.UNDRAIN_KEEPS_NODES_IN_SERVICE)
            && NodeLifecycle.isAvailable(undrained);
    Node.Builder next =
        serves
            ? undrained.toBuilder().lastResponse(change.now()).registrationOwed(true)
            : asked(change, node.toBuilder().flags(node.flags() & ~ended));
    change.put((restartsIdleTime(change, node) ? next.lastBusy(change.now()) : next).build());
    return null;
  }

  /** Otherwise a node that was drained for long would be powered down at once. */
  private static boolean restartsIdleTime(Change change, Node node) {
    return change.follows(NodeRule.UPDATES_FOLLOW_THE_SHOWN_STATE)
        && isIdle(change, node)
        && !NodeLifecycle.has(node, NodeFlag.POWERED_DOWN);
  }

  private static boolean isIdle(Change change, Node node) {
    return node.baseState() == NodeState.IDLE && !isAllocated(change, node);
  }

  /** ALLOCATED is not stored. Suspended and completing jobs leave a node IDLE. */
  static boolean isAllocated(Change change, Node node) {
    return !isOut(node)
        && change.holdingsOn(node.name()).stream()
            .anyMatch(holding -> JobLifecycle.isRunning(change.job(holding.jobId())));
  }

  static SlurmError idle(Change change, Node node) {
    if (!NodeLifecycle.isDown(node) && node.baseState() != NodeState.IDLE) {
      return SlurmError.ESLURM_INVALID_NODE_STATE;
    }
    boolean awaitsReboot =
        NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED)
            && Behaviour.REBOOTING_NODES_REFUSE_IDLE.in(EmulatedRelease.of(change.config()));
    if (change.follows(NodeRule.UPDATES_FOLLOW_THE_SHOWN_STATE)
        && (awaitsReboot || isAllocated(change, node))) {
      return SlurmError.ESLURM_INVALID_NODE_STATE;
    }
    Reboots.withdraw(change, node);
    Node.Builder next = node.toBuilder().flags(unlessOff(change, node.flags() & ~DRAIN_OR_FAIL));
    NodeTransitions.bring(change, NodeReasons.up(change, next), NodeState.IDLE);
    return null;
  }

  /** It gets work again once it has registered. */
  private static Node.Builder asked(Change change, Node.Builder next) {
    return next.flags(unlessOff(change, next.flags() | NodeFlag.NO_RESPOND.bit()))
        .lastResponse(change.now())
        .registrationOwed(true);
  }

  /** A powered-down node answers only after a job has woken it, so no job may wait for that. */
  private static long unlessOff(Change change, long flags) {
    boolean off =
        (flags & NodePowerUp.OFF) != 0 && change.follows(NodeRule.POWERED_DOWN_NODES_RESUME);
    return off ? flags & ~NodeFlag.NO_RESPOND.bit() : flags;
  }
}
