package baton.controller.apply;

import baton.controller.apply.accounting.RelativeQos;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.node.NodeFailure;
import baton.controller.apply.notice.Triggers;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.DeleteNodes;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.collection.LargeSets;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.access.Permission;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * {@code scontrol delete nodename=}: nodes that slurm.conf does not have, and that nobody uses. All
 * of them go, or none.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_mgr.c.
 */
final class DeletedNodes {
  private DeletedNodes() {}

  static Reply delete(Change change, DeleteNodes command) {
    if (!change.access(command.caller()).may(Permission.ADMINISTER_CLUSTER)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    Set<NodeName> reserved = new HashSet<>();
    for (Reservation one : change.reservations().values()) {
      if (Reservations.isActive(one, change.now())) {
        reserved.addAll(one.nodes());
      }
    }
    for (NodeName name : command.nodes()) {
      SlurmError refusal = refusal(change, name, reserved);
      if (refusal != null) {
        return new Reply.Rejected(refusal, "failed to delete nodes " + name);
      }
    }
    Set<NodeName> gone = LargeSets.copyOf(command.nodes());
    remember(change, gone);
    change.put(DynamicNodes.without(change.config(), gone));
    List.copyOf(change.partitions().values())
        .forEach(one -> ConfiguredPartitions.follow(change, one));
    NodeFailure.gone(change, gone.stream().sorted().toList());

    RelativeQos.nodesChanged(change);
    ReservationTimes.reconfigured(change);
    Triggers.nodesEdited(change);
    return Reply.ACCEPTED;
  }

  /** slurmctld would make them anew of what it had saved. */
  private static void remember(Change change, Set<NodeName> gone) {
    Set<NodeName> all = new TreeSet<>(change.facts().deletedNodes());
    gone.stream().filter(name -> !change.node(name).createdAtRuntime()).forEach(all::add);
    change.put(change.facts().toBuilder().deletedNodes(List.copyOf(all)));
  }

  /** Null if the node can go. */
  private static SlurmError refusal(Change change, NodeName name, Set<NodeName> reserved) {
    Node node = change.node(name);
    if (node == null) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    if (!NodeLifecycle.has(node, NodeFlag.DYNAMIC_NORM)) {
      return SlurmError.ESLURM_INVALID_NODE_STATE;
    }
    return reserved.contains(name) || !change.holdingsOn(name).isEmpty()
        ? SlurmError.ESLURM_NODES_BUSY
        : null;
  }
}
