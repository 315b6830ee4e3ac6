package baton.controller.rules.placement;

import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.topology.BlockLayout;
import baton.controller.model.topology.UnitIndex;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * topology/block: places a job, or each of its segments, in one block. A job with a node range gets
 * its minimum.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/plugins/topology/block.
 */
record BlockPlacement(BlockLayout layout, Release release, JobRequest request)
    implements SegmentPlacement {
  @Override
  public UnitIndex units() {
    return layout.index();
  }

  @Override
  public List<int[]> groups(int segmentSize) {
    int span = BlockShape.of(layout, segmentSize).span();
    int count = units().size();
    return IntStream.iterate(0, first -> first < count, first -> first + span)
        .mapToObj(first -> units().nodesOf(first, Math.min(count, first + span)).stream().toArray())
        .toList();
  }

  @Override
  public <C extends Candidate> Misfit place(Demand<C> demand, Supply<C> supply) {
    int nodes = demand.minNodes();
    demand.restart(nodes);
    if (PlacementPolicy.isArbitrary(request, release)) {
      return Misfit.UNSUPPORTED;
    }
    int asked = request.segmentSize();
    boolean isIgnored =
        asked == 0 || (asked > nodes && Behaviour.OVERSIZED_SEGMENTS_ARE_IGNORED.in(release));
    int size = isIgnored ? nodes : asked;
    boolean isFlexible = Behaviour.SEGMENTS_ARE_FLEXIBLE.in(release);
    if (nodes % size != 0
        || (asked > layout.baseSize() && !isFlexible)
        || !SegmentPlacement.dividesGres(request, nodes / size, release)) {
      return Misfit.IMPOSSIBLE;
    }
    if (demand.required().stream().anyMatch(node -> units().unitsOf(node).length == 0)) {
      return Behaviour.TOPOLOGIES_EXPLAIN_WAITS.in(release)
          ? Misfit.REQUIRED_NODES
          : Misfit.IMPOSSIBLE;
    }
    if (size == nodes) {
      return inOneBlock(demand, supply);
    }
    if (!demand.required().isEmpty()) {
      if (!isFlexible || demand.required().size() != nodes) {
        return Misfit.IMPOSSIBLE;
      }
      BitSet others = (BitSet) supply.all().places.clone();
      demand.required().forEach(others::clear);
      others.stream().forEach(supply::hide);
    }
    return RequestFlag.CONSOLIDATE_SEGMENTS.isIn(request.bitFlags())
        ? consolidated(demand, supply, size)
        : inSegments(demand, supply, size, first -> true);
  }

  private <C extends Candidate> Misfit inOneBlock(Demand<C> demand, Supply<C> supply) {
    BlockSearch<C> search =
        new BlockSearch<>(BlockShape.of(layout, demand.minNodes()), demand, supply);
    if (!demand.required().isEmpty()) {
      return search.takeAroundRequired();
    }
    int block = search.bestBlock(first -> true);
    return block == BlockSearch.NONE ? Misfit.NO_BLOCK : search.takeFrom(block);
  }

  private <C extends Candidate> Misfit inSegments(
      Demand<C> demand, Supply<C> supply, int size, IntPredicate allowed) {
    BlockShape shape = BlockShape.of(layout, size);
    int count = demand.minNodes() / size;
    for (int number = 0; number < count; number++) {
      demand.beginSegment(number, count);
      BlockSearch<C> search = new BlockSearch<>(shape, demand, supply);
      int block = search.bestBlock(allowed);
      Misfit misfit =
          block == BlockSearch.NONE ? Misfit.NO_BLOCK_FOR_SEGMENT : search.takeFrom(block);
      if (misfit != null) {
        return misfit;
      }
      search.used().stream()
          .flatMap(base -> units().nodesOf(base).stream())
          .filter(node -> spreads() || demand.taken().containsKey(node))
          .forEach(supply::hide);
    }
    return null;
  }

  /** All segments go into the enclosing block in which the first one fits best. */
  private <C extends Candidate> Misfit consolidated(Demand<C> demand, Supply<C> supply, int size) {
    int nodes = demand.minNodes();
    int count = nodes / size;
    long footprint =
        spreads() ? (long) count * BlockShape.baseBlocks(layout, size) * layout.baseSize() : nodes;
    int span = BlockShape.of(layout, footprint).span();
    BitSet tried = new BitSet();
    int mark = supply.mark();
    while (true) {
      demand.beginSegment(0, count);
      int block =
          new BlockSearch<>(BlockShape.of(layout, size), demand, supply)
              .bestBlock(first -> !tried.get(first / span));
      if (block == BlockSearch.NONE) {
        return Misfit.NO_BLOCK_FOR_SEGMENT;
      }
      if (inSegments(demand, supply, size, first -> first / span == block / span) == null) {
        return null;
      }
      tried.set(block / span);
      supply.restore(mark);
      demand.restart(nodes);
    }
  }

  private boolean spreads() {
    return RequestFlag.SPREAD_SEGMENTS.isIn(request.bitFlags());
  }
}
