package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.List;
import java.util.stream.IntStream;

/**
 * topology/block. Aligned runs of base blocks form the larger blocks.
 *
 * @param blocks the base blocks, in file order; never empty
 * @param baseSize the planning size of a base block in nodes; a block may hold more or fewer
 */
public record BlockLayout(
    TopologyDefinition definition, List<Block> blocks, int baseSize, UnitIndex index)
    implements Topology {
  public static final int MAX_LEVELS = 16;

  BlockLayout(TopologyDefinition definition, List<Block> blocks, int baseSize) {
    this(definition, blocks, baseSize, new UnitIndex(blocks.stream().map(Block::nodes).toList()));
  }

  /** One base block. */
  public record Block(String name, BitString nodes) {}

  @Override
  public List<BitString> leaves() {
    return blocks.stream().map(Block::nodes).toList();
  }

  @Override
  public UnitIndex exclusiveUnits() {
    return index;
  }

  /** The number of base blocks in each configured block size: ascending powers of two. */
  public List<Integer> spans() {
    return IntStream.range(0, MAX_LEVELS)
        .map(level -> 1 << level)
        .filter(span -> (definition.blockLevels() & span) != 0)
        .boxed()
        .toList();
  }
}
