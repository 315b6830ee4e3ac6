package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.JobId;
import java.util.List;

/** Any node may have got a job since the backup, so its power and reboot orders are outdated. */
public final class RestoredNodes {
  private RestoredNodes() {}

  /** Cancels those orders, and restarts the nodes' timeouts. */
  public static void restored(Change change) {
    if (!change.follows(NodeRule.UNKNOWN_WORK_KEEPS_NODES_UP)) {
      return;
    }
    for (Effect effect : List.copyOf(change.effectsOf(JobId.of(0)))) {
      if (effect.kind() == EffectKind.REBOOT || effect.kind() == EffectKind.RUN_POWER_PROGRAM) {
        change.settle(effect.id());
      }
    }
    for (Node saved : List.copyOf(change.nodes().values())) {
      Reboots.cancel(change, saved);
      Node node = change.node(saved.name());
      // SuspendTime counts from lastBusy, which the next registration sets.
      Node.Builder next = node.toBuilder().lastBusy(null);
      if (NodeLifecycle.has(node, NodeFlag.POWER_DOWN)) {
        // The power-down would have ended the drain too.
        next.flags(node.flags() & ~(NodeFlag.POWER_DOWN.bit() | NodeFlag.DRAIN.bit()))
            .reason(NodeLifecycle.isDown(node) ? node.reason() : null);
      }
      change.put(next.powerTime(node.powerTime() == null ? null : change.now()).build());
    }
  }

  /** Restarts a node's timeout once more when the restored controller starts. */
  public static Node atStart(Change change, Node node) {
    return node.powerTime() != null && UnknownWork.mayBeUp(change.facts(), node, change.now())
        ? node.toBuilder().powerTime(change.now()).build()
        : node;
  }
}
