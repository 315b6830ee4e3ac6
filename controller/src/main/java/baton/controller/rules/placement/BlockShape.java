package baton.controller.rules.placement;

import baton.controller.model.topology.BlockLayout;
import java.util.BitSet;

/**
 * How a number of nodes must lie in a block topology: within one block of the smallest size that
 * holds them, and there in as few parts as possible. A part is a block of the next smaller size.
 *
 * @param span base blocks in a block; all of them if no size is large enough
 * @param partSpan base blocks in a part
 * @param maxParts how many parts the nodes may touch
 */
record BlockShape(int span, int partSpan, int maxParts) {
  static BlockShape of(BlockLayout layout, long nodes) {
    int bases = baseBlocks(layout, nodes);
    int span = layout.blocks().size();
    int partSpan = 1;
    for (int size : layout.spans()) {
      if (size >= bases) {
        span = size;
        break;
      }
      partSpan = size;
    }
    return new BlockShape(span, partSpan, (bases + partSpan - 1) / partSpan);
  }

  /** How many base blocks so many nodes fill. */
  static int baseBlocks(BlockLayout layout, long nodes) {
    return (int) ((nodes + layout.baseSize() - 1) / layout.baseSize());
  }

  /** False if the nodes need every part of the block anyway. */
  boolean limitsParts() {
    return span != partSpan * maxParts;
  }

  /** True if these base blocks are in too many parts. */
  boolean isExceededBy(BitSet bases) {
    return bases.cardinality() > maxParts
        && bases.stream().map(base -> base / partSpan).distinct().count() > maxParts;
  }
}
