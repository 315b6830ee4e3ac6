package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.command.Configure;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.machine.ConfSource;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.partition.MissingInUse;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Sites with an older release know that a mistyped NodeName line costs no job and no reservation:
 * they correct it, and start slurmctld again. Agents write no such line, and omit only machines
 * that were removed.
 *
 * <p>Source of the behaviour: 22.05 and 23.02 src/slurmctld/read_config.c.
 */
final class NodesToKeep {
  private NodesToKeep() {}

  /** Why a reconfiguration must not remove the nodes that its file lacks; null if it may. */
  static String objection(Change change, Configure command) {
    if (command.start()
        || !change.follows(NodeRule.RECONFIGURATIONS_MAY_KEEP_BUSY_NODES)
        || change.before().machines().settings().source() == ConfSource.GROUP
        || Behaviour.RECONFIGURATIONS_REMOVE_NODES.in(EmulatedRelease.of(command.config()))) {
      return null;
    }
    // an import removes saved nodes that no configuration of this cluster has had
    Set<NodeName> missing = new HashSet<>(change.before().order().names());
    DynamicNodes.of(change.config()).forEach(node -> missing.remove(node.name()));
    command.config().nodes().forEach(node -> missing.remove(node.name()));
    List<NodeName> busy =
        MissingInUse.of(change.before(), command.config()).nodes().stream()
            .filter(missing::contains)
            .toList();
    if (!busy.isEmpty()) {
      return "jobs run on nodes that it lacks (%s). Correct the file, or set those nodes DOWN first"
          .formatted(text(busy));
    }
    for (Reservation one : change.reservations().values()) {
      List<NodeName> lost = one.nodes().stream().filter(missing::contains).toList();
      if (!lost.isEmpty() && wouldLoseThem(change, one)) {
        return ("reservation %s has nodes that it lacks (%s). Correct the file, or update or delete"
                + " the reservation first")
            .formatted(one.name().value(), text(lost));
      }
    }
    return null;
  }

  /** One of all nodes or of a whole partition gets its nodes back with the corrected file. */
  private static boolean wouldLoseThem(Change change, Reservation one) {
    return !Reservations.isClosed(one, change.now())
        && !Reservations.hasAny(one, ReservationFlag.ALL_NODES, ReservationFlag.PARTITION_NODES);
  }

  private static String text(List<NodeName> nodes) {
    return HostList.of(nodes.stream().map(NodeName::value).toList()).sorted().ranged();
  }
}
