package baton.controller.apply.reservation.nodes;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NamedNodes;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.ReservationChanges;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Which nodes a reservation gets: those that are named, or as many as are asked for. */
public final class ReservationNodes {
  private static final Pattern COMMA_OUTSIDE_BRACKETS = Pattern.compile(",(?![\\d,-]*+\\])");

  private ReservationNodes() {}

  /**
   * A reservation's nodes after a change: those that are named, or its own with those added that
   * have + in front, and without those that have -. Null if the text names nodes wrongly.
   */
  public static List<NodeName> changed(Change change, Reservation reservation, String text) {
    if (!hasSign(text) || !change.follows(ReservationRule.RESERVED_NODES_ARE_ADDED_AND_REMOVED)) {
      return named(change, reservation, text);
    }
    Set<NodeName> nodes = new HashSet<>(reservation.nodes());
    for (String item : COMMA_OUTSIDE_BRACKETS.split(text, -1)) {
      List<NodeName> meant = hasSign(item) ? listed(change, item.substring(1)) : null;
      if (meant == null || meant.isEmpty()) {
        return null;
      }
      if (item.startsWith("+")) {
        nodes.addAll(meant);
      } else {
        meant.forEach(nodes::remove);
      }
    }
    return ordered(change, nodes);
  }

  /** True for what scontrol makes of {@code Nodes+=} and {@code Nodes-=}. */
  public static boolean hasSign(String text) {
    return text.startsWith("+") || text.startsWith("-");
  }

  /** Nodes that were named; null if there is none of that name. */
  public static List<NodeName> named(Change change, Reservation reservation, String text) {
    if (text.equalsIgnoreCase("ALL")) {
      Partition partition = change.partition(reservation.partition());
      boolean ofPartition = Reservations.has(reservation, ReservationFlag.PARTITION_NODES);
      return ofPartition && partition != null ? partition.members() : change.order().names();
    }
    return listed(change, text);
  }

  private static List<NodeName> listed(Change change, String text) {
    Set<NodeName> nodes = new HashSet<>();
    HostList hosts = NamedNodes.hosts(text);
    if (hosts == null) {
      return null;
    }
    for (String host : hosts.hosts()) {
      if (change.node(NodeName.of(host)) == null) {
        return null;
      }
      nodes.add(NodeName.of(host));
    }
    return ordered(change, nodes);
  }

  /**
   * Changes how many nodes a reservation has: idle ones go first, and those that nobody uses come
   * first.
   *
   * @param byCores whether further nodes are compared by their free cores, and not as whole nodes
   * @return null if there are not enough
   */
  public static List<NodeName> resized(
      Change change, Reservation reservation, long count, boolean byCores) {
    List<NodeName> nodes = new ArrayList<>(reservation.nodes());
    if (nodes.size() > count) {
      List<NodeName> idle =
          nodes.stream().filter(name -> change.holdingsOn(name).isEmpty()).toList();
      nodes.removeAll(
          new HashSet<>(idle.subList(0, (int) Math.min(idle.size(), nodes.size() - count))));
      return nodes.size() > count ? List.copyOf(nodes.subList(0, (int) count)) : nodes;
    }
    long missing = count - nodes.size();
    List<NodeName> taken = new CountedNodes(change, reservation).take(missing, byCores);
    nodes.addAll(taken);
    return missing > 0 && taken.isEmpty() ? null : ordered(change, new HashSet<>(nodes));
  }

  /** Why {@link #resized} found too few nodes. */
  public static SlurmError shortage(Change change, Reservation wanted, long count) {
    return new CountedNodes(change, wanted).lacksFeatures(count - wanted.nodes().size())
        ? SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE
        : SlurmError.ESLURM_NODES_BUSY;
  }

  public static List<NodeName> ordered(Change change, Set<NodeName> nodes) {
    return nodes.stream().sorted(Comparator.comparingInt(change.order()::indexOf)).toList();
  }

  /** What scontrol gives for a number that was not. */
  public static boolean isGiven(long number) {
    return number != NoVal.NO_VAL && number != 0;
  }

  /** True if the change is about its nodes. */
  public static boolean isChanged(ReservationChanges wanted) {
    return wanted.nodes() != null || isGiven(wanted.nodeCount());
  }
}
