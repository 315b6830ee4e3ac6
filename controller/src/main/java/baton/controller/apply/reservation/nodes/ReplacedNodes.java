package baton.controller.apply.reservation.nodes;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.NodeReplacement;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Nodes that a reservation gets for others which jobs use, or which are down: who may ask for that,
 * and the replacement itself.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
public final class ReplacedNodes {
  private static final long FIXED =
      ReservationFlag.STATIC.bit() | ReservationFlag.MAINTENANCE.bit();
  private static final String NOT_FIXED =
      "REPLACE and REPLACE_DOWN flags cannot be used with STATIC_ALLOC or MAINT flags";
  private static final String COUNTED =
      "REPLACE or REPLACE_DOWN flags should be used with the NodeCnt reservation option;"
          + " do not specify ";

  private ReplacedNodes() {}

  /** Why a reservation with these flags cannot be made; null if it can. */
  public static Reply refusalOfNew(Change change, ReservationChanges wanted, long flags) {
    if ((flags & ReservationFlag.REPLACING) == 0) {
      return null;
    }
    if (wanted.nodes() != null) {
      return refused(change, SlurmError.ESLURM_INVALID_NODE_NAME, COUNTED + "Nodes");
    }
    if (ReservationNodes.isGiven(wanted.coreCount())) {
      return refused(change, SlurmError.ESLURM_INVALID_CPU_COUNT, COUNTED + "CoreCnt");
    }
    return (flags & FIXED) != 0 && areFixed(change)
        ? refused(change, SlurmError.ESLURM_NOT_SUPPORTED, NOT_FIXED)
        : null;
  }

  /** Why a reservation cannot get these flags; null if it can. */
  public static Reply refusalOfFlags(Change change, Reservation before, long asked) {
    boolean counted =
        Reservations.hasWholeNodes(before)
            && !Reservations.has(before, ReservationFlag.NAMED_NODES);
    if ((asked & ReservationFlag.REPLACING) != 0 && !counted) {
      return refused(
          change,
          SlurmError.ESLURM_NOT_SUPPORTED,
          "Reservation can't be updated with REPLACE or REPLACE_DOWN flags;"
              + " they should be updated on a NodeCnt reservation");
    }
    long then = asked | (before.flags() & ~(asked >> 1));
    boolean isFixed = (then & FIXED) != 0 && (then & ReservationFlag.REPLACING) != 0;
    boolean isAsked = (asked & (FIXED | ReservationFlag.REPLACING)) != 0;
    return isAsked
            && isFixed
            && areFixed(change)
            && change.follows(ReservationRule.RESERVATIONS_ADAPT)
        ? refused(change, SlurmError.ESLURM_NOT_SUPPORTED, NOT_FIXED)
        : null;
  }

  /** Why nodes cannot be named; null if they can, or are not. */
  public static Reply refusalOfNodes(Change change, Reservation next, ReservationChanges wanted) {
    boolean named = wanted.nodes() != null && !wanted.nodes().isEmpty();
    boolean replaces = Reservations.hasAny(next, ReservationFlag.REPLACING);
    return named && replaces && change.follows(ReservationRule.RESERVATIONS_ADAPT)
        ? refused(
            change,
            SlurmError.ESLURM_NOT_SUPPORTED,
            "Reservation can't be updated with Nodes option;"
                + " it is incompatible with REPLACE[_DOWN]")
        : null;
  }

  private static boolean areFixed(Change change) {
    return Behaviour.MAINTAINED_NODES_ARE_NOT_REPLACED.in(EmulatedRelease.of(change.config()));
  }

  /** 22.05 does not say what is wrong. */
  private static Reply refused(Change change, SlurmError error, String text) {
    return new Reply.Rejected(error, areFixed(change) ? text : null);
  }

  /** Replaces nodes, unless the new ones are not free any more: then the leader looks again. */
  public static void replace(Change change, List<NodeReplacement> replacements) {
    change.each(
        "replacing nodes of reservation",
        replacements,
        NodeReplacement::reservationId,
        one -> replace(change, one));
  }

  private static void replace(Change change, NodeReplacement replacement) {
    for (Reservation one : change.reservations().values()) {
      if (one.id() == replacement.reservationId()) {
        // under REPLACE this runs for each start, so the nodes stay in their sorted list
        List<NodeName> nodes = new ArrayList<>(one.nodes());
        Set<NodeName> leaving = new HashSet<>(replacement.leaving());
        Set<NodeName> coming = new LinkedHashSet<>(replacement.coming());
        nodes.removeAll(leaving);
        boolean current =
            nodes.size() + leaving.size() == one.nodes().size()
                && Collections.disjoint(coming, one.nodes())
                && coming.stream().allMatch(name -> isAvailable(change, name))
                && count(one.cores()) == count(replacement.cores())
                && isFree(change, one, replacement);
        if (current) {
          nodes.addAll(coming);
          nodes.sort(Comparator.comparingInt(change.order()::indexOf));
          StoredReservations.put(
              change, one.toBuilder().nodes(nodes).cores(replacement.cores()).build());
        }
        return;
      }
    }
  }

  private static boolean isAvailable(Change change, NodeName name) {
    Node node = change.node(name);
    return node != null && NodeLifecycle.isAvailable(change.state(), node);
  }

  private static boolean isFree(Change change, Reservation one, NodeReplacement replacement) {
    if (replacement.cores().isEmpty()) {
      return replacement.coming().stream()
          .allMatch(name -> NodeConflicts.isFreeFor(change, one, name));
    }
    return ReservedNodes.besides(change.state(), one, change.now()).leaves(replacement.cores())
        && (Reservations.has(one, ReservationFlag.IGNORE_JOBS)
            || replacement.cores().stream().noneMatch(part -> isUsed(change, one, part)));
  }

  private static int count(List<ReservedCores> parts) {
    return parts.stream().mapToInt(part -> NodeResources.heldBy(part).cores().cardinality()).sum();
  }

  private static boolean isUsed(Change change, Reservation one, ReservedCores part) {
    return change.holdingsOn(part.node()).stream()
        .filter(holding -> holding.taken().cores().intersects(NodeResources.heldBy(part).cores()))
        .anyMatch(holding -> NodeConflicts.isInTheWay(change, one, holding));
  }
}
