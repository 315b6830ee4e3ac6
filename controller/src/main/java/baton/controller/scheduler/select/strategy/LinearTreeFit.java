package baton.controller.scheduler.select.strategy;

import baton.controller.model.topology.SwitchTree;
import baton.controller.rules.placement.SwitchWait;
import baton.protocol.type.BitString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The choice of select/linear under topology/tree: the lowest and smallest switch that suffices,
 * and below it the leaves with the fewest free CPUs.
 *
 * @param dragonfly whether the job is spread evenly over those leaves
 */
public record LinearTreeFit(SwitchTree tree, boolean dragonfly) implements SelectionStrategy {
  /** The candidates below one switch that the job has not taken. */
  private static final class Branch {
    private final int number;
    private final int level;
    private final Deque<NodeOffer> free = new ArrayDeque<>();
    private long cpus;
    private int taken;

    private Branch(int number, int level) {
      this.number = number;
      this.level = level;
    }
  }

  @Override
  public boolean select(Tally tally, List<NodeOffer> offers) {
    tally.takeRequired(offers);
    List<Branch> branches = branches(tally, offers);
    Branch top =
        branches.stream()
            .filter(one ->
                one.taken == tally.required().size()
                    && one.cpus >= tally.missingCpus()
                    && tally.enoughNodes(one.free.size()))
            .min(
                Comparator.<Branch>comparingInt(one -> one.level)
                    .thenComparingInt(one -> one.free.size()))
            .orElse(null);
    if (top == null) {
      return false;
    }
    BitString below = tree.switches().get(top.number).nodes();
    List<Branch> leaves =
        branches.stream()
            .filter(one -> one.level == 0 && !one.free.isEmpty())
            .filter(one -> one.free.stream().allMatch(offer -> below.get(offer.index())))
            .toList();
    long limit = SwitchWait.limit(tally.request());
    if (dragonfly) {
      spread(tally, leaves);
      return tally.hasMinimum() && (limit != 1 || top.level == 0);
    }
    int added = pack(tally, leaves);
    return tally.hasMinimum() && (limit == 0 || added <= limit);
  }

  private List<Branch> branches(Tally tally, List<NodeOffer> offers) {
    NodeOffer[] byPlace = new NodeOffer[offers.getLast().index() + 1];
    offers.forEach(offer -> byPlace[offer.index()] = offer);
    List<Branch> branches = new ArrayList<>();
    for (SwitchTree.Switch one : tree.switches()) {
      Branch branch = new Branch(branches.size(), one.level());
      BitSet places = one.nodes().toBitSet();
      for (int i = places.nextSetBit(0);
          i >= 0 && i < byPlace.length;
          i = places.nextSetBit(i + 1)) {
        if (byPlace[i] == null) {
          continue;
        }
        if (tally.isRequired(byPlace[i])) {
          branch.taken++;
        } else {
          branch.free.add(byPlace[i]);
          branch.cpus += byPlace[i].cpus();
        }
      }
      branches.add(branch);
    }
    return branches;
  }

  /** Returns how many leaves the job needed besides those of its required nodes. */
  private static int pack(Tally tally, List<Branch> leaves) {
    int added = 0;
    for (Branch leaf :
        leaves.stream()
            .sorted(Comparator.comparingLong(one -> one.taken > 0 ? 0 : one.cpus))
            .toList()) {
      if (tally.isDone()) {
        break;
      }
      tally.takeInOrder(leaf.free);
      added += leaf.taken == 0 ? 1 : 0;
    }
    return added;
  }

  private static void spread(Tally tally, List<Branch> leaves) {
    PriorityQueue<Branch> turns =
        new PriorityQueue<>(
            Comparator.<Branch>comparingInt(one -> one.taken)
                .thenComparingLong(one -> one.cpus)
                .thenComparingInt(one -> one.number));
    turns.addAll(leaves);
    while (!tally.isDone() && !turns.isEmpty()) {
      Branch leaf = turns.remove();
      NodeOffer next = leaf.free.remove();
      tally.takeInOrder(List.of(next));
      leaf.cpus -= next.cpus();
      leaf.taken++;
      if (!leaf.free.isEmpty()) {
        turns.add(leaf);
      }
    }
  }
}
