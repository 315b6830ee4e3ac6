package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.tres.NodeBilling;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What jobs that wait, reservations and partitions make of nodes, by their places in the cluster.
 *
 * @param reservations which one holds a node now; the last of several
 */
record NodeMarks(
    BitSet planned,
    BitSet reserved,
    BitSet maintained,
    BitSet blocked,
    Map<Integer, String> reservations,
    NodeExclusivity exclusivity,
    NodeBilling billing,
    Optional<PowerSaving> saving) {

  static NodeMarks of(ClusterState state, Failures failures) {
    BitSet reserved = new BitSet();
    BitSet maintained = new BitSet();
    Map<Integer, String> names = new HashMap<>();
    failures.each(
        "showing the nodes of reservation",
        state.reservations().values(),
        Reservation::name,
        one -> {
          if (one.begun() || floats(one, state.facts().now())) {
            BitSet nodes = NodeLists.bits(state.order(), one.nodes()).toBitSet();
            reserved.or(nodes);
            nodes.stream().forEach(place -> names.put(place, one.name().value()));
            if (ReservationFlag.MAINTENANCE.isIn(one.flags())) {
              maintained.or(nodes);
            }
          }
        });
    return new NodeMarks(
        NodeMarks.planned(state, failures),
        reserved,
        maintained,
        ExclusiveBlocks.blocked(state),
        names,
        new NodeExclusivity(state),
        NodeBilling.in(state),
        PowerSaving.of(state));
  }

  /** It never begins, but slurmctld marks its nodes until the end that it was made with. */
  private static boolean floats(Reservation reservation, Instant now) {
    return ReservationFlag.FLOATING.isIn(reservation.flags()) && reservation.end().isAfter(now);
  }

  /** Seconds; INFINITE for a node that stays up. */
  long suspendTime(NodeName node) {
    return saving
        .flatMap(one -> one.idleTime(node))
        .map(Duration::toSeconds)
        .orElse(NoVal.INFINITE);
  }

  long flags(int place) {
    return (reserved.get(place) ? NodeFlag.RESERVED.bit() : 0)
        | (blocked.get(place) ? NodeFlag.BLOCKED.bit() : 0)
        | (maintained.get(place) ? NodeFlag.MAINTENANCE.bit() : 0);
  }

  /** Nodes on which jobs that wait are expected to start. */
  private static BitSet planned(ClusterState state, Failures failures) {
    BitSet planned = new BitSet(state.order().size());
    Set<String> seen = new HashSet<>();
    failures.each(
        "showing the planned nodes of job",
        state.index().subsets().planned().values(),
        Job::id,
        job -> {
          if (seen.add(job.expectedNodes())) {
            planned.or(NodeLists.bits(state.order(), job.expectedNodes()).toBitSet());
          }
        });
    return planned;
  }
}
