package baton.controller.scheduler.profile;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Finds when the best nodes together may have a job's totals, such as its CPUs. The result is a
 * lower bound. The search costs a pass over the nodes, and then examines a node only when it
 * changes. It serves one job, moves only forward, and is void once the profile changes.
 */
public final class TotalSearch {
  private static final int NO_NODE = -1;
  private static final int BEFORE_ALL = -1;

  private final NodeProfile[] profiles;
  private final Slots slots;
  private final TotalDemand demand;
  private final int length;
  private final List<Sum> sums;

  /** For each slot, a linked list of the nodes to examine again there. */
  private final int[] firstDue;

  private final int[] nextDue;
  private int slot;

  /** What each node contributes to one total if the job starts in the current slot. */
  private final class Sum {
    private final TotalDemand.Total total;
    private final long[] amounts = new long[profiles.length];
    private final NavigableMap<Long, Integer> nodesByAmount =
        new TreeMap<>(Collections.reverseOrder());

    Sum(TotalDemand.Total total) {
      this.total = total;
    }

    void update(int node, int until) {
      long amount = profiles[node].least(slot, until, demand.each(), total.measure());
      if (amount != amounts[node]) {
        nodesByAmount.computeIfPresent(amounts[node], (any, old) -> old == 1 ? null : old - 1);
        if (amount > 0) {
          nodesByAmount.merge(amount, 1, Integer::sum);
        }
        amounts[node] = amount;
      }
    }

    boolean isMet() {
      long missing = total.amount();
      long nodesLeft = demand.mostNodes();
      for (Map.Entry<Long, Integer> alike : nodesByAmount.entrySet()) {
        long nodes = Math.min(nodesLeft, alike.getValue());
        // a division, because the product of large counts of a GRES could overflow
        if (nodes > (missing - 1) / alike.getKey()) {
          return true;
        }
        missing -= nodes * alike.getKey();
        nodesLeft -= nodes;
      }
      return false;
    }
  }

  TotalSearch(
      NodeProfile[] profiles,
      Slots slots,
      BitSet region,
      TotalDemand demand,
      IntFunction<Instant> notBefore,
      Duration time) {
    this.profiles = profiles;
    this.slots = slots;
    this.demand = demand;
    this.length = Math.max(1, slots.within(time));
    this.sums = demand.totals().stream().map(Sum::new).toList();
    this.firstDue = new int[slots.count()];
    this.nextDue = new int[profiles.length];
    this.slot = BEFORE_ALL;
    Arrays.fill(firstDue, NO_NODE);
    region.stream().forEach(node -> examineAt(slots.at(notBefore.apply(node)), node));
  }

  /** This moment, or the beginning of the first later slot in which the totals may be met. */
  public Instant next(Instant from) {
    int first = slots.at(from);
    while (slot < first) {
      advance();
    }
    boolean hasChanged = true;
    while (slot < slots.count() && !(hasChanged && sums.stream().allMatch(Sum::isMet))) {
      hasChanged = advance();
    }
    return slot == first ? from : slots.begin(slot);
  }

  /** Returns whether any node may have changed. */
  private boolean advance() {
    slot++;
    int first = slot < slots.count() ? firstDue[slot] : NO_NODE;
    int node = first;
    while (node != NO_NODE) {
      int next = nextDue[node];
      examine(node);
      node = next;
    }
    return first != NO_NODE;
  }

  private void examine(int node) {
    int until = slot + length;
    for (Sum sum : sums) {
      sum.update(node, until);
    }
    examineAt(profiles[node].nextChange(slot, length), node);
  }

  private void examineAt(int due, int node) {
    if (due < slots.count()) {
      nextDue[node] = firstDue[due];
      firstDue[due] = node;
    }
  }
}
