package baton.controller.scheduler.select;

import baton.controller.rules.Instants;
import baton.controller.scheduler.profile.AvailabilitySearch;
import baton.controller.scheduler.profile.GroupSearch;
import baton.controller.scheduler.profile.NodeDemand;
import baton.controller.scheduler.profile.ResourceProfile;
import baton.controller.scheduler.profile.Slots;
import baton.controller.scheduler.profile.TotalDemand;
import baton.controller.scheduler.profile.TotalSearch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Supplier;

/**
 * Finds the first moment at which enough nodes may have what a job needs of each. The cheap checks
 * come first: tables that many jobs share, then each node's exact amounts, then its jobs. An
 * instance serves one search.
 */
final class StartSearch {
  private final PlannedNodes nodes;
  private final AbsentJobs absent;
  private final ResourceProfile profile;
  private final ResourceProfile.Region region;
  private final Slots slots;
  private final Demand demand;
  private final NodeDemand need;
  private final AvailabilitySearch availability;

  /** Null until the tables have suggested a slot. */
  private List<GroupSearch> groups;

  /** Null until the tables, which round the need down, have suggested a slot in vain. */
  private TotalSearch exact;

  /**
   * What a job needs, and for how long.
   *
   * @param largest what some of its nodes must have beyond {@code each}
   * @param groups supplies none if the job's nodes may lie anywhere
   */
  record Demand(
      NodeDemand each,
      List<NodeDemand> largest,
      Supplier<List<GroupSearch>> groups,
      Duration time) {}

  StartSearch(
      PlannedNodes nodes,
      AbsentJobs absent,
      ResourceProfile profile,
      ResourceProfile.Region region,
      Demand demand) {
    this.nodes = nodes;
    this.absent = absent;
    this.profile = profile;
    this.region = region;
    this.slots = profile.slots();
    this.demand = demand;
    this.need = demand.each();
    this.availability = profile.outlook(region, need);
  }

  /** The first moment or one of the changes after it; null if there is none until the last. */
  Instant between(Instant first, Instant last, NavigableSet<Instant> changes) {
    int lastSlot = slots.at(last);
    Instant moment = first;
    while (moment != null && !moment.isAfter(last)) {
      int slot = slots.at(moment);
      int open = promisingSlot(slot, lastSlot);
      if (open > lastSlot) {
        return null;
      }
      Instant next = open == slot ? notBefore(moment, last) : slots.begin(open);
      if (next.equals(moment)) {
        return moment;
      }
      moment = changes.ceiling(next);
    }
    return null;
  }

  /** This slot if no table rules it out; otherwise a later one, before which there is no room. */
  private int promisingSlot(int slot, int last) {
    int length = slots.within(demand.time());
    int open = availability.next(slot, last, need.nodes(), length);
    for (int i = 0; i < demand.largest().size() && open == slot; i++) {
      NodeDemand some = demand.largest().get(i);
      open = profile.outlook(region, some).next(slot, last, some.nodes(), length);
    }
    if (open != slot) {
      return open;
    }
    groups = groups == null ? demand.groups().get() : groups;
    for (int i = 0; i < groups.size() && open == slot; i++) {
      open = groups.get(i).next(slot, last, length);
    }
    return open;
  }

  /** This moment if enough nodes may have room; otherwise a later one, before which they cannot. */
  private Instant notBefore(Instant moment, Instant last) {
    Instant end = moment.plus(demand.time());
    int slot = slots.at(moment);
    int until = slots.from(end);
    // where many nodes are idle, the first few decide
    if ((!groups.isEmpty() || moment.equals(nodes.now()))
        && moment.equals(
            earliest(availability.firstFree(slot, until, need.nodes()), moment, end))) {
      return moment;
    }
    Instant free = earliest(availability.free(slot, until), moment, end);
    Instant nextSlot = slots.begin(slot + 1);
    if (free != null) {
      return Instants.earlier(free, nextSlot);
    }
    if (nextSlot.isAfter(last)) {
      return nextSlot;
    }
    if (exact == null) {
      exact = profile.totals(region, TotalDemand.ofNodes(need), place -> nextSlot, demand.time());
    }
    return exact.next(nextSlot);
  }

  /** When enough of these nodes may be free, were no others to become so; null for never. */
  private Instant earliest(BitSet open, Instant from, Instant until) {
    List<Instant> later = new ArrayList<>();
    int firstSlot = slots.at(from);
    int endSlot = slots.from(until);
    int found = 0;
    for (int place = open.nextSetBit(0); place >= 0; place = open.nextSetBit(place + 1)) {
      if (!profile.hasRoom(place, firstSlot, endSlot, need)) {
        continue;
      }
      Instant free = nodes.earliest(place, need, from, until, absent);
      if (!free.isAfter(from)) {
        found++;
        if (found == need.nodes()) {
          return from;
        }
      } else {
        later.add(free);
      }
    }
    int missing = need.nodes() - found;
    if (later.size() < missing) {
      return null;
    }
    Collections.sort(later);
    return later.get(missing - 1);
  }
}
