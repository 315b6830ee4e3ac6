package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.command.NodeDescription;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.Behaviour;
import java.util.function.Consumer;

/**
 * Sets the texts that describe a node, such as Extra and InstanceId. Null leaves a value, and an
 * empty text clears it.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/slurmctld/node_mgr.c, src/slurmd/slurmd/slurmd.c.
 */
final class NodeDescriptions {
  private NodeDescriptions() {}

  /**
   * Takes what a starting slurmd says. Unlike in an update, Extra need not be valid JSON.
   *
   * @param before the node before this registration
   * @param said null if slurmd sent none of the values
   */
  static void register(
      Change change, Node before, NodeRegistration host, NodeDescription said, Node.Builder next) {
    if (said != null
        && (!Behaviour.ONLY_BOOTS_DESCRIBE_NODES.in(EmulatedRelease.of(change.config()))
            || hasBootedWithoutResume(before, host))) {
      set(next, said.extra(), said.instanceId(), said.instanceType());
    }
  }

  /** A node that is powering up keeps what its ResumeProgram has set. */
  private static boolean hasBootedWithoutResume(Node before, NodeRegistration host) {
    return Registration.followsBoot(before, host)
        && !NodeLifecycle.has(before, NodeFlag.POWERING_UP);
  }

  static void set(Node.Builder next, String extra, String instanceId, String instanceType) {
    set(extra, next::extra);
    set(instanceId, next::instanceId);
    set(instanceType, next::instanceType);
  }

  static void set(String text, Consumer<String> field) {
    if (text != null) {
      field.accept(text.isEmpty() ? null : text);
    }
  }
}
