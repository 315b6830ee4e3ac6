package baton.controller.rules.placement;

import baton.controller.model.topology.SwitchTree;
import baton.controller.model.topology.UnitIndex;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.Release;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * topology/tree: finds a top switch, lists its lightest nodes, and takes them leaf by leaf.
 *
 * <p>Source of the behaviour: 22.05 src/plugins/select/cons_tres, 24.11-26.05
 * src/plugins/topology/tree.
 *
 * @param dragonfly whether a job that exceeds one leaf spreads over all leaves
 * @param maxLeaves the limit of {@code --switches}; 0 for none
 */
record TreePlacement(SwitchTree tree, Release release, boolean dragonfly, long maxLeaves)
    implements Placement {
  private static final int NONE = -1;

  @Override
  public UnitIndex units() {
    return tree.index();
  }

  @Override
  public <C extends Candidate> Misfit place(Demand<C> demand, Supply<C> supply) {
    int mark = supply.mark();
    Misfit misfit = onAnyLeaves(demand, supply);
    if (dragonfly && demand.required().containsAll(demand.taken().keySet())) {
      return misfit; // slurmctld counts leaves only if it has to choose nodes
    }
    int wanted = Integer.MAX_VALUE;
    while (misfit == null && maxLeaves > 0 && usedLeaves(demand).length > maxLeaves) {
      wanted =
          (int) Math.min(Math.min(wanted, demand.taken().size()) - 1, maxLeaves * largestLeaf());
      if (!followsRanges() || wanted < demand.minNodes()) {
        return Misfit.TOO_MANY_SWITCHES;
      }
      supply.restore(mark);
      demand.restart(wanted);
      misfit = onAnyLeaves(demand, supply);
    }
    return misfit;
  }

  private boolean followsRanges() {
    return !dragonfly && Behaviour.TREES_FOLLOW_NODE_RANGES.in(release);
  }

  private int largestLeaf() {
    return tree.leaves().stream().mapToInt(BitString::cardinality).max().orElse(0);
  }

  private int[] usedLeaves(Demand<?> demand) {
    return units().unitsOf(demand.taken().keySet()).stream()
        .filter(unit -> level(unit) == 0)
        .toArray();
  }

  private int level(int unit) {
    return tree.links().level(unit);
  }

  private <C extends Candidate> Misfit onAnyLeaves(Demand<C> demand, Supply<C> supply) {
    if (!demand.required().isEmpty()) {
      int top = above(demand.required());
      if (top == NONE) {
        return Misfit.IMPOSSIBLE;
      }
      supply.takeRequired(demand);
      return demand.isDone() || takeBelow(top, demand, supply)
          ? Misfit.of(demand)
          : Misfit.SHORTAGE;
    }
    Misfit misfit = Misfit.NO_SWITCH;
    for (int top = top(demand, supply); top != NONE; top = top(demand, supply)) {
      if (takeBelow(top, demand, supply)) {
        return Misfit.of(demand);
      }
      // It lacks generic resources, which a separate tree may have.
      units().nodesOf(top).stream().forEach(supply::hide);
      misfit = Misfit.SHORTAGE;
    }
    return misfit;
  }

  /** The highest switch above all these nodes. */
  private int above(Set<Integer> nodes) {
    int top = NONE;
    for (int unit : units().unitsOf(Collections.min(nodes))) {
      if ((top == NONE || level(unit) > level(top))
          && nodes.stream().allMatch(units().nodesOf(unit)::get)) {
        top = unit;
      }
    }
    return top;
  }

  /** Of the switches that suffice, a later one wins unless it is lower or has heavier nodes. */
  private int top(Demand<?> demand, Supply<?> supply) {
    int[] nodes = supply.all().nodes();
    long[] cpus = supply.all().cpus();
    long[] weights = supply.lowestWeights();
    long missingCpus = demand.missingCpus();
    int top = NONE;
    for (int unit = 0; unit < nodes.length; unit++) {
      if (nodes[unit] == 0 || cpus[unit] < missingCpus || !demand.enoughNodes(nodes[unit])) {
        continue;
      }
      if (top == NONE
          || (dragonfly
              ? level(unit) > level(top)
              : level(unit) >= level(top) && weights[unit] <= weights[top])) {
        top = unit;
      }
    }
    return top;
  }

  /** Takes nothing, and returns false, if the switch has too little. */
  private <C extends Candidate> boolean takeBelow(int top, Demand<C> demand, Supply<C> supply) {
    Shortlist<C> list = new Shortlist<>(demand, supply, top, top + 1);
    if (!list.fill(supply.groups(), followsRanges())) {
      return false;
    }
    list.takeLighter();
    int[] leaves = tree.links().leavesBelow(top);
    if (dragonfly) {
      takeOneLeafOrAll(demand, list, leaves);
    } else {
      new NearestLeaves(tree, release, demand, list, supply.all().cpus()).takeFrom(leaves);
    }
    return true;
  }

  private <C extends Candidate> void takeOneLeafOrAll(
      Demand<C> demand, Shortlist<C> list, int[] leaves) {
    int[] used = usedLeaves(demand);
    int[] nodes = list.nodesByUnit();
    if (used.length <= 1) {
      int leaf =
          used.length == 1
              ? used[0]
              : Arrays.stream(leaves).reduce((a, b) -> nodes[b] > nodes[a] ? b : a).orElseThrow();
      List<C> left = list.leftIn(leaf);
      if (demand.enoughNodes(left.size())
          && left.stream().mapToLong(Candidate::cpus).sum() >= demand.missingCpus()
          && demand.findsGres(() -> left)) {
        list.takeFrom(leaf);
      }
    }
    boolean progress = true;
    while (progress && !demand.isDone()) {
      progress = false;
      for (int leaf : leaves) {
        progress |= nodes[leaf] > 0 && list.takeOneFrom(leaf);
      }
    }
  }
}
