package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.accounting.ClusterRecords;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.tres.NodeBilling;
import baton.protocol.message.MessageType;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Tells slurmdbd of nodes that are lost, and of those that come back. */
final class NodeRecords {
  private final Change change;
  private final Set<NodeName> told = new HashSet<>();
  private Set<NodeName> maintained;

  NodeRecords(Change change) {
    this.change = change;
  }

  void changed(NodeName name) {
    Node before = change.before().nodes().get(name).orElse(null);
    Node node = change.node(name);
    if (node == null) {
      return;
    }
    boolean wasOut = before != null && ClusterRecords.isOut(change.before(), before);
    boolean isOut = ClusterRecords.isOut(change.state(), node);
    boolean otherwise =
        wasOut
            && (before.baseState() != node.baseState()
                || !Objects.equals(before.reason(), node.reason()));
    boolean otherPower =
        before != null
            && isPoweredDown(before) != isPoweredDown(node)
            && change.follows(AccountingRule.POWERED_DOWN_NODES_HAVE_EVENTS);
    if (otherPower && isPoweredDown(node) && NodeLifecycle.has(before, NodeFlag.POWERING_DOWN)) {
      tellLost(node.toBuilder().reason("Powered down after SuspendTimeout").build());
    } else if (isOut && (!wasOut || otherwise || otherPower)) {
      tellLost(node);
    } else if (wasOut && !isOut) {
      DbdQueue.tell(change, MessageType.DBD_NODE_STATE, ClusterRecords.up(node, change.now()));
    }
  }

  private static boolean isPoweredDown(Node node) {
    return NodeLifecycle.has(node, NodeFlag.POWERED_DOWN);
  }

  void tellAnew(Node node) {
    if (ClusterRecords.isOut(change.state(), node)) {
      tellLost(node);
    }
  }

  /** Nodes that are out begin another event when a maintenance comes to cover them, or ends. */
  void reservationChanged(ReservationName name) {
    if (!change.follows(AccountingRule.LOST_NODES_TELL_OF_MAINTENANCE)) {
      return;
    }
    List<NodeName> before = maintainedBy(change.before().reservations().get(name).orElse(null));
    List<NodeName> now = maintainedBy(change.reservations().get(name).orElse(null));
    if (before.equals(now)) {
      return;
    }
    Set<NodeName> were = maintained(change.before());
    Stream.concat(before.stream(), now.stream())
        .distinct()
        .filter(node -> were.contains(node) != isMaintained(node) && !told.contains(node))
        .map(change::node)
        .filter(Objects::nonNull)
        .forEach(this::tellAnew);
  }

  private static List<NodeName> maintainedBy(Reservation one) {
    boolean holds =
        one != null && one.begun() && Reservations.has(one, ReservationFlag.MAINTENANCE);
    return holds ? one.nodes() : List.of();
  }

  private static Set<NodeName> maintained(ClusterState state) {
    Set<NodeName> nodes = new HashSet<>();
    state.reservations().values().forEach(one -> nodes.addAll(maintainedBy(one)));
    return nodes;
  }

  private boolean isMaintained(NodeName node) {
    if (maintained == null) {
      boolean tells = change.follows(AccountingRule.LOST_NODES_TELL_OF_MAINTENANCE);
      maintained = tells ? maintained(change.state()) : Set.of();
    }
    return maintained.contains(node);
  }

  private void tellLost(Node node) {
    told.add(node.name());
    Node shown =
        isMaintained(node.name())
            ? node.toBuilder().flags(node.flags() | NodeFlag.MAINTENANCE.bit()).build()
            : node;
    NodeBilling billing =
        change.follows(AccountingRule.LOST_NODES_ARE_BILLED_BY_WEIGHTS)
            ? NodeBilling.in(change.state())
            : NodeBilling.byCpus(change.state());
    DbdQueue.tell(
        change,
        MessageType.DBD_NODE_STATE,
        ClusterRecords.down(change.state(), shown, billing, change.now()));
  }
}
