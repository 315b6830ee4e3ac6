package baton.controller.scheduler.profile;

import java.util.Arrays;

/** What is left of one node, slot after slot: a row of steps, each until the next one's begin. */
final class NodeProfile {
  private static final int FEW = 4;

  private final int allCores;
  private final long allMemoryMiB;
  private int size = 1;
  private int[] begin = new int[FEW];
  private int[] cores = new int[FEW];
  private long[] memoryMiB = new long[FEW];
  private long[] gres = new long[FEW];

  NodeProfile(int allCores, long allMemoryMiB, long allGres) {
    this.allCores = allCores;
    this.allMemoryMiB = allMemoryMiB;
    cores[0] = allCores;
    memoryMiB[0] = allMemoryMiB;
    gres[0] = allGres;
  }

  /** Takes a step and its slots. */
  @FunctionalInterface
  interface Step {
    void tell(int step, int from, int until);
  }

  /** Takes something away from one slot until another. */
  void take(int from, int until, int takenCores, long takenMiB, long takenGres) {
    int first = cut(from);
    int end = cut(until);
    for (int i = first; i < end; i++) {
      cores[i] -= takenCores;
      memoryMiB[i] -= takenMiB;
      gres[i] -= takenGres;
    }
  }

  /** Tells the steps within these slots, in order. */
  void tell(int from, int until, Step told) {
    for (int i = 0; i < size && begin[i] < until; i++) {
      int end = Math.min(endOf(i), until);
      if (end > from) {
        told.tell(i, Math.max(begin[i], from), end);
      }
    }
  }

  /** True if a step has what a job needs of each node. */
  boolean has(int step, NodeDemand need) {
    return cores[step] >= need.coresOf(allCores)
        && memoryMiB[step] >= need.memoryOf(allMemoryMiB)
        && gres[step] >= need.gres();
  }

  /** The last of the steps within these slots that have the fewest {@link #usableCores}. */
  int tightestStep(int from, int until, NodeDemand need) {
    int tightest = 0;
    for (int i = 1; i < size && begin[i] < until; i++) {
      if (begin[i] <= from || usableCores(i, need) <= usableCores(tightest, need)) {
        tightest = i;
      }
    }
    return tightest;
  }

  /** A step's cores, or 0 if it has less than a job needs of each node. */
  int usableCores(int step, NodeDemand need) {
    return has(step, need) ? cores[step] : 0;
  }

  /** The least that is left within these slots; 0 if one has less than a job needs of each node. */
  long least(int from, int until, NodeDemand need, TotalDemand.Measure measure) {
    long least = Long.MAX_VALUE;
    for (int i = stepAt(from); least > 0 && i < size && begin[i] < until; i++) {
      least = has(i, need) ? Math.min(least, measure.of(cores[i], memoryMiB[i], gres[i])) : 0;
    }
    return least;
  }

  /** True if all these slots have what a job needs of each node. */
  boolean hasThroughout(int from, int until, NodeDemand need) {
    return least(from, until, need, (anyCores, anyMiB, anyGres) -> 1) > 0;
  }

  /** The first later start at which a span of so many slots covers other steps. */
  int nextChange(int start, int length) {
    return Math.min(endOf(stepAt(start)), endOf(stepAt(start + length - 1)) - length + 1);
  }

  private int stepAt(int slot) {
    int found = Arrays.binarySearch(begin, 0, size, slot);
    return found >= 0 ? found : -found - 2;
  }

  int endOf(int step) {
    return step + 1 < size ? begin[step + 1] : Integer.MAX_VALUE;
  }

  /** The step that begins at this slot, which may be a new one. */
  private int cut(int slot) {
    int at = stepAt(slot) + 1;
    if (begin[at - 1] == slot) {
      return at - 1;
    }
    if (size == begin.length) {
      begin = Arrays.copyOf(begin, 2 * size);
      cores = Arrays.copyOf(cores, 2 * size);
      memoryMiB = Arrays.copyOf(memoryMiB, 2 * size);
      gres = Arrays.copyOf(gres, 2 * size);
    }
    System.arraycopy(begin, at, begin, at + 1, size - at);
    System.arraycopy(cores, at, cores, at + 1, size - at);
    System.arraycopy(memoryMiB, at, memoryMiB, at + 1, size - at);
    System.arraycopy(gres, at, gres, at + 1, size - at);
    begin[at] = slot;
    cores[at] = cores[at - 1];
    memoryMiB[at] = memoryMiB[at - 1];
    gres[at] = gres[at - 1];
    size++;
    return at;
  }
}
