package baton.controller.scheduler.profile;

/**
 * Slots before which nothing was found for so many nodes and so long a time: whoever needs as much
 * or more need not look there, as nodes only get fuller.
 */
final class EarliestStartCache {
  private final int longest;

  /**
   * For each power of two of nodes, the latest by length: each entry has that of some before it.
   */
  private final int[][] bounds = new int[Integer.SIZE][];

  /**
   * @param longest a longer time counts as this one
   */
  EarliestStartCache(int longest) {
    this.longest = longest;
  }

  /** Nothing is to be found before this slot. */
  int of(int nodes, int length) {
    int bound = 0;
    for (int i = 0; i <= below(nodes); i++) {
      int at = bounds[i] == null ? 0 : Math.min(length, longest);
      for (; at > 0; at -= Integer.lowestOneBit(at)) {
        bound = Math.max(bound, bounds[i][at]);
      }
    }
    return bound;
  }

  void note(int nodes, int length, int slot) {
    int row = below(2 * Math.max(1, nodes) - 1);
    if (bounds[row] == null) {
      bounds[row] = new int[longest + 1];
    }
    for (int at = Math.min(length, longest); at <= longest; at += Integer.lowestOneBit(at)) {
      bounds[row][at] = Math.max(bounds[row][at], slot);
    }
  }

  private static int below(int number) {
    return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(Math.max(1, number));
  }
}
