package baton.controller.rules.placement;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/** Places one segment, or a job without segments, in one block. */
final class BlockSearch<C extends Candidate> {
  static final int NONE = -1;

  private final BlockShape shape;
  private final Demand<C> demand;
  private final Supply<C> supply;
  private final int baseCount;

  /** The base blocks that have given nodes. */
  private final BitSet used = new BitSet();

  BlockSearch(BlockShape shape, Demand<C> demand, Supply<C> supply) {
    this.shape = shape;
    this.demand = demand;
    this.supply = supply;
    this.baseCount = supply.units().size();
  }

  BitSet used() {
    return used;
  }

  /**
   * The block with the lightest node, then with the fewest nodes, then the last.
   *
   * @param allowed tests a block's first base block
   * @return its first base block, or {@link #NONE} if no block suffices
   */
  int bestBlock(IntPredicate allowed) {
    int[] nodes = supply.all().nodes();
    long[] cpus = supply.all().cpus();
    long[] weights = supply.lowestWeights();
    int best = NONE;
    int bestNodes = Integer.MAX_VALUE;
    long bestWeight = Long.MAX_VALUE;
    for (int first = 0; first < baseCount; first += shape.span()) {
      int ownNodes = 0;
      long ownCpus = 0;
      long weight = Long.MAX_VALUE;
      for (int base = first; base < end(first); base++) {
        ownNodes += nodes[base];
        ownCpus += cpus[base];
        weight = nodes[base] > 0 ? Math.min(weight, weights[base]) : weight;
      }
      if ((weight < bestWeight || (weight == bestWeight && ownNodes <= bestNodes))
          && ownNodes >= demand.missingNodes()
          && ownCpus >= demand.missingCpus()
          && allowed.test(first)
          && partsSuffice(nodes, first)
          && hasGres(first)) {
        best = first;
        bestNodes = ownNodes;
        bestWeight = weight;
      }
    }
    return best;
  }

  private int end(int first) {
    return Math.min(baseCount, first + shape.span());
  }

  private boolean hasGres(int first) {
    return demand.findsGres(() ->
        supply.units().nodesOf(first, end(first)).stream()
            .filter(supply.all().places::get)
            .mapToObj(supply::at)
            .toList());
  }

  /** True if the parts in use and the largest others, as many as are allowed, have the nodes. */
  private boolean partsSuffice(int[] nodes, int first) {
    if (!shape.limitsParts()) {
      return true;
    }
    List<Integer> others = new ArrayList<>();
    int partsLeft = shape.maxParts();
    int found = 0;
    for (int base = first; base < end(first); base += shape.partSpan()) {
      if (isPartUsed(base)) {
        partsLeft--;
        found += nodesOfPart(nodes, base);
      } else {
        others.add(nodesOfPart(nodes, base));
      }
    }
    others.sort(Comparator.reverseOrder());
    return partsLeft >= 0
        && others.stream().limit(partsLeft).reduce(found, Integer::sum) >= demand.missingNodes();
  }

  private int nodesOfPart(int[] nodes, int base) {
    int start = base - base % shape.partSpan();
    int sum = 0;
    for (int at = start; at < Math.min(baseCount, start + shape.partSpan()); at++) {
      sum += nodes[at];
    }
    return sum;
  }

  private boolean isPartUsed(int base) {
    int start = base - base % shape.partSpan();
    int next = used.nextSetBit(start);
    return next >= 0 && next < start + shape.partSpan();
  }

  /** Takes the required nodes, and the rest from their block; null on success. */
  Misfit takeAroundRequired() {
    used.or(supply.units().unitsOf(demand.required()));
    int first = Math.max(0, used.nextSetBit(0)) / shape.span() * shape.span();
    if (!demand.required().stream().allMatch(supply.units().nodesOf(first, end(first))::get)) {
      return Misfit.REQUIRED_NODES;
    }
    if (shape.limitsParts() && shape.isExceededBy(used)) {
      return Misfit.IMPOSSIBLE;
    }
    if (!shape.limitsParts()) {
      used.clear(); // slurmctld then does not prefer the neighbours of required nodes
    }
    supply.takeRequired(demand);
    return demand.isDone() ? Misfit.of(demand) : takeFrom(first);
  }

  /** Takes nodes from the block that begins with this base block; null on success. */
  Misfit takeFrom(int first) {
    Shortlist<C> list = shortlist(first);
    if (list == null) {
      return Misfit.SHORTAGE;
    }
    list.takeLighter();
    int[] nodes = list.nodesByUnit();
    for (int base = used.nextSetBit(0); base >= 0; base = used.nextSetBit(base + 1)) {
      list.takeFrom(base);
      nodes[base] = 0;
    }
    while (!demand.isDone()) {
      int base = bestBase(nodes, first);
      if (base == NONE) {
        break;
      }
      used.set(base);
      if (shape.limitsParts() && shape.isExceededBy(used)) {
        break;
      }
      list.takeFrom(base);
    }
    return demand.hasMinimum() ? null : Misfit.SHORTAGE;
  }

  /** Ignores weights if the lightest nodes are in too many parts, or the job might never start. */
  private Shortlist<C> shortlist(int first) {
    Shortlist<C> list = new Shortlist<>(demand, supply, first, end(first));
    if (!list.fill(supply.groups(), true)) {
      return null;
    }
    BitSet before = (BitSet) used.clone();
    used.or(supply.units().unitsOf(list.lighter()));
    if (partsSuffice(list.nodesByUnit(), first)) {
      return list;
    }
    used.and(before);
    Shortlist<C> all = new Shortlist<>(demand, supply, first, end(first));
    return all.fill(List.of(supply.all()), true) ? all : null;
  }

  /** A part in use comes first, then the part that fits best, then the base block that does. */
  private int bestBase(int[] nodes, int first) {
    Comparator<Integer> order = Comparator.comparingInt(base -> waste(nodes[base]));
    if (shape.limitsParts()) {
      order =
          Comparator.comparing((Integer base) -> !isPartUsed(base))
              .thenComparingInt(base -> waste(nodesOfPart(nodes, base)))
              .thenComparing(order);
    }
    int best = NONE;
    for (int base = first; base < end(first); base++) {
      if (nodes[base] > 0 && !used.get(base) && (best == NONE || order.compare(base, best) <= 0)) {
        best = base;
      }
    }
    return best;
  }

  /** Orders the counts that suffice from the smallest, and then the others from the largest. */
  private int waste(int nodes) {
    return nodes >= demand.missingNodes() ? nodes : Integer.MAX_VALUE - nodes;
  }
}
