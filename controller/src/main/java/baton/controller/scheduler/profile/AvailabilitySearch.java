package baton.controller.scheduler.profile;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * When some nodes may have enough left, and which of them: where it says no, that is certain. It
 * counts a slot's nodes only when an older count, which can but be too high, does not decide.
 */
public final class AvailabilitySearch {
  private static final int NEVER_COUNTED = -1;

  private final long[] among;
  private final Shortage[] shortages;
  private final int[] counts;
  private final int[] countedAt;
  private final EarliestStartCache earliest;
  private Question asked;
  private BitSet free;

  /** What was asked, and how much had been taken until then. */
  private record Question(int from, int until, int additions) {}

  AvailabilitySearch(BitSet among, int slots, List<Shortage> shortages) {
    this.among = among.toLongArray();
    this.shortages = shortages.toArray(Shortage[]::new);
    this.counts = new int[slots];
    this.countedAt = new int[slots];
    this.earliest = new EarliestStartCache(slots);
    Arrays.fill(counts, among.cardinality());
    Arrays.fill(countedAt, NEVER_COUNTED);
  }

  /**
   * The first slot, from one on, after whose begin so many nodes may be free for a while.
   *
   * @param last the last one that will do
   * @param slots for how long
   * @return a later one than the last if there is none
   */
  public int next(int from, int last, int nodes, int slots) {
    int length = Math.max(1, slots);
    int bound = earliest.of(nodes, length);
    int start = promising(Math.max(from, bound), last, nodes, length);
    while (start <= last && !isFree(start, Math.min(start + length, counts.length), nodes)) {
      start = promising(start + 1, last, nodes, length);
    }
    if (from <= bound) {
      earliest.note(nodes, length, start);
    }
    return start;
  }

  /**
   * The same at a glance: some of the slots are looked at, further and further ahead, and each may
   * have other nodes that are free.
   */
  private int promising(int from, int last, int nodes, int length) {
    int start = from;
    int ahead = 0;
    while (start <= last && ahead < length && start + ahead < counts.length) {
      if (has(start + ahead, nodes)) {
        ahead = 2 * ahead + 1;
      } else {
        start += ahead + 1;
        ahead = 0;
      }
    }
    return start;
  }

  private boolean has(int slot, int nodes) {
    if (counts[slot] < nodes) {
      return false;
    }
    int changes = 0;
    for (Shortage shortage : shortages) {
      changes += shortage.changesOf(slot);
    }
    int since = changes - countedAt[slot];
    // each change may have taken one of them
    if (countedAt[slot] != NEVER_COUNTED && counts[slot] - since >= nodes) {
      return true;
    }
    if (since != 0) {
      countedAt[slot] = changes;
      int count = 0;
      for (int word = 0; word < among.length; word++) {
        count += Long.bitCount(open(slot, word));
      }
      counts[slot] = count;
    }
    return counts[slot] >= nodes;
  }

  private long open(int slot, int word) {
    long open = among[word];
    for (Shortage shortage : shortages) {
      open &= ~shortage.word(slot, word);
    }
    return open;
  }

  private boolean isShort(int node, int from, int until) {
    for (Shortage shortage : shortages) {
      if (shortage.isShort(node, from, until)) {
        return true;
      }
    }
    return false;
  }

  /** Of 64 nodes those that may have enough left in all of these slots. */
  private long free(int from, int until, int word) {
    long free = open(from, word);
    for (long left = free; left != 0; left &= left - 1) {
      int node = word * Long.SIZE + Long.numberOfTrailingZeros(left);
      if (isShort(node, from, until)) {
        free ^= Long.lowestOneBit(left);
      }
    }
    return free;
  }

  /** True if there are so many such nodes. */
  private boolean isFree(int from, int until, int nodes) {
    int found = 0;
    for (int word = 0; found < nodes && word < among.length; word++) {
      found += Long.bitCount(free(from, until, word));
    }
    return found >= nodes;
  }

  /** The nodes that may have enough left in all of these slots; not to be changed. */
  public BitSet free(int from, int until) {
    // for one job it is asked several times
    int additions = 0;
    for (Shortage shortage : shortages) {
      additions += shortage.additions();
    }
    Question question = new Question(from, until, additions);
    if (!question.equals(asked)) {
      long[] found = new long[among.length];
      for (int word = 0; word < found.length; word++) {
        found[word] = free(from, until, word);
      }
      asked = question;
      free = BitSet.valueOf(found);
    }
    return free;
  }

  /** The same among some nodes, without a look at most others. */
  public BitSet freeAmong(BitSet nodes, int from, int until) {
    long[] found = Arrays.copyOf(nodes.toLongArray(), among.length);
    for (int word = 0; word < found.length; word++) {
      if (found[word] != 0) {
        found[word] &= free(from, until, word);
      }
    }
    return BitSet.valueOf(found);
  }

  /** The first of those nodes: so many, and up to 63 more. */
  public BitSet firstFree(int from, int until, int nodes) {
    long[] found = new long[among.length];
    for (int word = 0, count = 0; count < nodes && word < found.length; word++) {
      found[word] = free(from, until, word);
      count += Long.bitCount(found[word]);
    }
    return BitSet.valueOf(found);
  }
}
