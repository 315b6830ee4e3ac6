package baton.controller.rules.placement;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/**
 * The lightest candidates of a switch or block that meet a demand. Weight beats topology: the job
 * gets all of them but those of the last weight, and only among these does the topology choose.
 */
final class Shortlist<C extends Candidate> {
  private final Demand<C> demand;
  private final Supply<C> supply;
  private final int first;
  private final int end;
  private final BitSet scope;
  private final BitSet listed = new BitSet();
  private final BitSet lighter = new BitSet();
  private final int[] nodesByUnit;
  private int nodes;
  private long cpus;

  /** An empty list for the units from {@code first} up to, but without, {@code end}. */
  Shortlist(Demand<C> demand, Supply<C> supply, int first, int end) {
    this.demand = demand;
    this.supply = supply;
    this.first = first;
    this.end = end;
    this.scope = supply.units().nodesOf(first, end);
    this.nodesByUnit = new int[supply.units().size()];
  }

  /**
   * Lists group after group until the nodes suffice.
   *
   * @param forWanted whether to go on from the minimum of a node range to the wanted number
   * @return false if all groups are too little
   */
  boolean fill(Collection<Supply<C>.Group> groups, boolean forWanted) {
    for (Supply<C>.Group group : groups) {
      lighter.or(listed);
      if (group.places.intersects(scope)) {
        add(group);
        if ((!forWanted || nodes >= demand.missingNodes()) && suffices()) {
          return true;
        }
      }
    }
    return suffices();
  }

  private void add(Supply<C>.Group group) {
    listed.or(group.places);
    listed.and(scope);
    int[] added = group.nodes();
    for (int unit = 0; unit < added.length; unit++) {
      nodesByUnit[unit] += added[unit];
    }
    for (int unit = first; unit < end; unit++) {
      nodes += added[unit];
      cpus += group.cpus()[unit];
    }
  }

  private boolean suffices() {
    return cpus >= demand.missingCpus()
        && demand.enoughNodes(nodes)
        && demand.findsGres(() -> listed.stream().mapToObj(supply::at).toList());
  }

  /** Listed nodes by unit, taken or not. The caller may change the counts. */
  int[] nodesByUnit() {
    return nodesByUnit;
  }

  /** The places of the nodes that are lighter than the last weight. */
  List<Integer> lighter() {
    return lighter.isEmpty() ? List.of() : lighter.stream().boxed().toList();
  }

  /** The nodes of a unit that are still to be had. */
  List<C> leftIn(int unit) {
    return supply.units().nodesOf(unit).stream().filter(listed::get).mapToObj(supply::at).toList();
  }

  void takeLighter() {
    take(lighter, Integer.MAX_VALUE);
  }

  /** Takes a unit's nodes until the demand is done, and returns their number. */
  int takeFrom(int unit) {
    return take(supply.units().nodesOf(unit), Integer.MAX_VALUE);
  }

  /** False if the unit has no node left, or the demand is done. */
  boolean takeOneFrom(int unit) {
    return take(supply.units().nodesOf(unit), 1) > 0;
  }

  private int take(BitSet among, int most) {
    int count = 0;
    for (int at = among.nextSetBit(0);
        at >= 0 && count < most && !demand.isDone();
        at = among.nextSetBit(at + 1)) {
      if (listed.get(at)) {
        listed.clear(at);
        demand.take(supply.at(at));
        count++;
      }
    }
    return count;
  }
}
