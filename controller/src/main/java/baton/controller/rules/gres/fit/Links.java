package baton.controller.rules.gres.fit;

import baton.protocol.type.Longs;
import java.util.Arrays;
import java.util.BitSet;

/**
 * How well devices are linked with those that were picked. Up to 23.11 the best linked are
 * preferred by a few steps; from 24.05 on slurmctld goes through them by rising links, and so do
 * we.
 */
final class Links {
  private static final int MOST_STEPS = 4;

  private final Longs links;
  private final int size;
  private final boolean rising;
  private final BitSet free;
  private final long[] toPicked;

  /** The highest count, once they are made few: what is picked later does not change them. */
  private long steps = -1;

  Links(Longs links, int size, BitSet free, boolean rising) {
    this.links = links.size() == size * size ? links : Longs.EMPTY;
    this.size = size;
    this.free = free;
    this.rising = rising;
    this.toPicked = new long[size];
  }

  void picked(int device) {
    for (int other = 0; other < size && !links.isEmpty() && steps < 0; other++) {
      if (other != device && free.get(other)) {
        toPicked[other] += links.get(device * size + other);
      }
    }
  }

  /** Makes the counts few, and tells the highest. */
  long steps() {
    if (steps < 0) {
      long best = Arrays.stream(toPicked).max().orElse(0);
      long step = Math.max(1, (best + MOST_STEPS - 1) / MOST_STEPS);
      Arrays.setAll(toPicked, device -> toPicked[device] / step);
      steps = best / step;
    }
    return steps;
  }

  /** The device to take next; negative for none. */
  int next(BitSet among, BitSet open, BitSet taken, long least) {
    int best = -1;
    for (int i = among.nextSetBit(0); i >= 0; i = among.nextSetBit(i + 1)) {
      if (!open.get(i) || taken.get(i) || (!rising && toPicked[i] < least)) {
        continue;
      }
      if (best < 0 || (rising && toPicked[i] < toPicked[best])) {
        best = i;
      }
    }
    return best;
  }
}
