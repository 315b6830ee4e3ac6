package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.topology.UnitIndex;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/** The blocks that jobs have to themselves during one plan. See {@link ExclusiveBlocks}. */
final class BlockClaims {
  private final PlannedNodes nodes;
  private final Map<Claim, Occupation> claims = new LinkedHashMap<>();

  /** Tasks of an array have one id while they are planned, so the start is a part of the key. */
  private record Claim(JobId job, Instant from, BitSet block) {}

  BlockClaims(PlannedNodes nodes) {
    this.nodes = nodes;
    if (ExclusiveBlocks.arePossible(nodes.snapshot())) {
      for (int place = 0; place < nodes.count(); place++) {
        for (Occupation one : nodes.occupationsOf(place)) {
          add(ExclusiveBlocks.of(nodes.snapshot(), one.holding()), one);
        }
      }
    }
  }

  /**
   * @param blocks those that the job does not share; null if it does
   */
  void add(UnitIndex blocks, Occupation by) {
    if (blocks != null && !by.holding().suspended()) {
      for (int block : blocks.unitsOf(nodes.placeOf(by.holding().node()))) {
        claims.putIfAbsent(new Claim(by.holding().jobId(), by.from(), blocks.nodesOf(block)), by);
      }
    }
  }

  /** The pool's closed nodes, with the blocks that the job may not enter. */
  BitSet closed(NodePool pool, JobRequest request, Partition partition, ReservedNodes reserved) {
    UnitIndex own = ExclusiveBlocks.of(nodes.snapshot(), request, partition);
    if (own == null && claims.isEmpty()) {
      return pool.closed();
    }
    BitSet closed = (BitSet) pool.closed().clone();
    claims.forEach((claim, by) -> {
      if (pool.concerns(by)) {
        closed.or(claim.block());
      }
    });
    boolean avoidsReserved = request.reservation() == null && reserved.keepsSome();
    IntPredicate isTaken =
        place ->
            isUsed(pool, place)
                || (avoidsReserved
                    && !reserved.isOpen(nodes.snapshot().order().names().get(place)));
    for (int block = 0; own != null && block < own.size(); block++) {
      if (own.nodesOf(block).stream().anyMatch(isTaken)) {
        closed.or(own.nodesOf(block));
      }
    }
    return closed;
  }

  private boolean isUsed(NodePool pool, int place) {
    return nodes.occupationsOf(place).stream()
        .anyMatch(one -> pool.concerns(one) && !one.holding().suspended());
  }
}
