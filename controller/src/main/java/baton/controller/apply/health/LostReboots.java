package baton.controller.apply.health;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerActions;

/**
 * Orders to reboot that may not have reached their node.
 *
 * <p>A repeated order could reach a node that is back and runs jobs. So the dispatcher sends each
 * order once at most. If it may be lost, the node is asked to register, and gets a new order only
 * if it shows that it has not rebooted. An old boot time alone proves no loss: RebootProgram may
 * still be at work.
 */
public final class LostReboots {
  private LostReboots() {}

  /** True for the effects that must not be delivered twice. */
  public static boolean isSentOnce(ClusterState state, Effect effect) {
    return FeatureReboots.isOrder(effect)
        || (effect.kind() == EffectKind.REBOOT && NodeRule.REBOOTS_ARE_SENT_ONCE.holdsIn(state));
  }

  /** Notes that this order may be lost. */
  public static void doubt(Change change, Effect order, NodeName name) {
    Node node = change.node(name);
    if (node == null) {
      return;
    }
    Node.Builder next = node.toBuilder().registrationOwed(true);
    if (order.kind() == EffectKind.REBOOT && change.follows(NodeRule.REBOOTS_ARE_SENT_ONCE)) {
      next.rebootInDoubt(true);
      order.arguments().stream().findFirst().ifPresent(next::powerAction);
    }
    change.put(next.build());
  }

  /** The same for a program on the controller, which its leader kills or leaves behind. */
  public static void doubtProgram(Change change, Effect order) {
    Node node = isReboot(order) ? change.node(NodeName.of(order.arguments().get(0))) : null;
    if (node != null && change.follows(NodeRule.REBOOTS_ARE_SENT_ONCE) && awaitsBoot(node)) {
      Node.Builder next = node.toBuilder().rebootInDoubt(true);
      PowerActions.requested(order).ifPresent(next::powerAction);
      change.put(next.build());
    }
  }

  /** True if the effect reboots a node, for a job or for scontrol. */
  public static boolean isReboot(Effect effect) {
    return FeatureReboots.isOrder(effect) || PowerActions.isReboot(effect);
  }

  /** True if a node's order may be lost, and nobody has put the node into service since. */
  public static boolean isInDoubt(Node node) {
    return node.rebootInDoubt() && awaitsBoot(node);
  }

  /** True if no job can start on the node until it has booted. */
  public static boolean awaitsBoot(Node node) {
    return NodeLifecycle.has(node, NodeFlag.POWERING_UP)
        || (NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED) && NodeLifecycle.isDown(node));
  }

  /** True if the run of ResumeProgram that was to boot this node may be lost. */
  public static boolean mayHaveLostResume(ClusterState state, Node node) {
    return isInDoubt(node)
        && !NodeLifecycle.isDown(node)
        && !ChangeableFeatures.isRebooting(state, node);
  }

  /**
   * Such a node has been silent for ResumeTimeout. It may be off, and so cannot show the loss. An
   * earlier repeat could hit a node that boots. From now on only a later boot starts its job.
   */
  public static void resumeAgain(Change change, Node node) {
    FeatureReboots.repeat(change, node.toBuilder().powerTime(change.now()).build());
  }

  /** The node has registered with its old boot time. */
  public static void repeatIfInDoubt(Change change, Node node) {
    if (!isInDoubt(node)) {
      return;
    }
    if (NodeLifecycle.has(node, NodeFlag.POWERING_UP)) {
      FeatureReboots.repeat(change, node);
    } else {
      change.put(node.toBuilder().rebootInDoubt(false).powerAction(null).build());
      change.owe(
          PowerActions.reboot(change.state(), node.name(), node.powerAction(), null).repeat(true));
    }
  }
}
