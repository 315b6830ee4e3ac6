package baton.controller.rpc.node;

import baton.controller.apply.node.FutureNodes;
import baton.controller.apply.node.Registration;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.type.Behaviour;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * slurmd's --extra, --instance-id and --instance-type. Only its first registration has them, and
 * they count as in scontrol update: null leaves a value, and an empty text clears it. Without the
 * options, slurmd clears the instance and leaves Extra.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/slurmctld/node_mgr.c, src/slurmd/slurmd/slurmd.c.
 */
final class NodeDescription {
  private NodeDescription() {}

  /**
   * The update that a registration calls for; empty if it would change nothing, as is usual.
   *
   * @param before the state before the registration
   * @param after the state after it, where a dynamic node exists
   */
  static Optional<UpdateNodes.Builder> update(
      ClusterState before, ClusterState after, NodeRegistrationStatus said, NodeRegistration host) {
    return FutureNodes.claimedBy(after, host)
        .filter(node -> isNews(said, node) && counts(before, node, host))
        .map(
            node ->
                UpdateNodes.builder()
                    .nodes(List.of(node.name()))
                    .extra(said.extra())
                    .instanceId(said.instanceId())
                    .instanceType(said.instanceType()));
  }

  private static boolean isNews(NodeRegistrationStatus said, Node node) {
    return differs(said.extra(), node.extra())
        || differs(said.instanceId(), node.instanceId())
        || differs(said.instanceType(), node.instanceType());
  }

  private static boolean differs(String said, String known) {
    return said != null && !said.equals(Objects.requireNonNullElse(known, ""));
  }

  private static boolean counts(ClusterState before, Node node, NodeRegistration host) {
    boolean hasBooted =
        before
            .nodes()
            .get(node.name())
            .map(was -> Registration.followsBoot(was, host))
            .orElse(true);
    return before.facts().format().atLeast(Format.V5)
        && (hasBooted
            || !Behaviour.ONLY_BOOTS_DESCRIBE_NODES.in(EmulatedRelease.of(before.config())));
  }
}
