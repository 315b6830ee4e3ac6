package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.List;

/**
 * topology/ring. The last node of each ring is a neighbour of its first.
 *
 * @param rings the places of each ring's nodes, in ring order
 */
public record RingLayout(
    TopologyDefinition definition,
    List<List<Integer>> rings,
    List<BitString> leaves,
    UnitIndex index)
    implements Topology {
  public static final int MAX_SIZE = 16;

  @Override
  public UnitIndex exclusiveUnits() {
    return index;
  }

  /** Every run of so many neighbours in a ring, by its first position. */
  public List<int[]> runs(int ring, int length) {
    List<Integer> nodes = rings.get(ring);
    List<int[]> runs = new ArrayList<>();
    for (int start = 0; start < nodes.size() && length <= nodes.size(); start++) {
      int[] run = new int[length];
      for (int i = 0; i < length; i++) {
        run[i] = nodes.get((start + i) % nodes.size());
      }
      runs.add(run);
    }
    return runs;
  }
}
