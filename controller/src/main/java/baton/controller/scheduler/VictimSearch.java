package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.resource.Licenses;
import baton.controller.model.topology.UnitIndex;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.setting.PreemptSettings;
import baton.controller.scheduler.PreemptableJobs.Candidate;
import baton.controller.scheduler.select.Clearance;
import baton.controller.scheduler.select.NodePool;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the victims for one pending job.
 *
 * <p>A pass finds the shortest prefix of the candidates that makes room. Its last job was certainly
 * needed, so the next pass tries that one first, and may spare others. The victims are the jobs of
 * the last prefix that hold a chosen node, an exclusive block or a lacking license.
 *
 * <p>Source of the behaviour: 22.05 select/cons_common, 24.11-26.05 select/cons_tres, job_test.c;
 * 22.05-26.05 select/linear.
 */
final class VictimSearch {
  private static final int MAX_REORDER_COUNT = 16;

  private final ClusterState snapshot;
  private final NodePool pool;
  private final PreemptableJobs running;
  private final LimitsAndLicenses limits;
  private final Job job;
  private final Partition partition;
  private final Set<String> lacking;
  private final BitSet promising;

  /** How many nodes of each candidate the job could use after that candidate's last removal. */
  private final Map<Candidate, Integer> usableNodes = new HashMap<>();

  /**
   * What the job gets once the victims, and the jobs that are leaving anyway, have gone.
   *
   * @param licenseHolders those of the latter that hold a license which the job lacks
   */
  record Room(
      Allocation allocation, Licenses licenses, List<Candidate> victims, List<Job> licenseHolders) {
    Stream<Job> victimJobs() {
      return victims.stream().flatMap(one -> one.components.stream());
    }
  }

  /**
   * @param promising includes all nodes that offer the job something without new victims; the
   *     search clears the others
   */
  VictimSearch(
      ClusterState snapshot,
      NodePool pool,
      PreemptableJobs running,
      LimitsAndLicenses limits,
      Job job,
      Partition partition,
      BitSet promising) {
    this.snapshot = snapshot;
    this.pool = pool;
    this.running = running;
    this.limits = limits;
    this.job = job;
    this.partition = partition;
    this.promising = promising;
    this.lacking = limits.reclaimableLicenses(job, partition);
  }

  /** Null if the job does not fit even without all of these. */
  Room among(Stream<Candidate> candidates) {
    Room room = shortestPrefix(candidates.iterator());
    if (room == null) {
      return null;
    }
    // cons_tres reorders once more than it is told to
    int passes = SelectPlugin.isLinear(snapshot.config()) ? 1 : reorderCount() + 1;
    for (int pass = 0; pass < passes && room.victims().size() > 1; pass++) {
      room = Objects.requireNonNullElse(shortestPrefix(reordered(room).iterator()), room);
    }
    BitSet chosen = placesOf(room.allocation());
    List<Candidate> needed =
        room.victims().stream()
            .filter(
                one -> one.countIn(chosen) > 0 || holdsLacking(one) || contestsBlock(one, chosen))
            .toList();
    // a selection can depend on nodes that it does not choose
    boolean suffices =
        needed.size() == room.victims().size() || shortestPrefix(needed.iterator()) != null;
    return suffices
        ? new Room(room.allocation(), room.licenses(), needed, room.licenseHolders())
        : null;
  }

  /** True if a candidate is in a block with a chosen node, and either job wants it for itself. */
  private boolean contestsBlock(Candidate candidate, BitSet chosen) {
    if (!ExclusiveBlocks.arePossible(snapshot)) {
      return false;
    }
    UnitIndex own = ExclusiveBlocks.of(snapshot, job.request(), partition);
    return candidate.components.stream()
        .flatMap(one -> Holding.heldBy(one).stream())
        .anyMatch(held ->
            sharesBlock(own, held, chosen)
                || sharesBlock(ExclusiveBlocks.of(snapshot, held), held, chosen));
  }

  private boolean sharesBlock(UnitIndex blocks, Holding held, BitSet nodes) {
    return blocks != null
        && Arrays.stream(blocks.unitsOf(snapshot.order().indexOf(held.node())))
            .anyMatch(block -> blocks.nodesOf(block).intersects(nodes));
  }

  /** Doubles the step until the job fits, and then bisects. */
  private Room shortestPrefix(Iterator<Candidate> order) {
    Clearance clearance = new Clearance(pool, job, partition, running::isLeaving, promising);
    promising.and(clearance.usefulNodes());
    List<Candidate> removed = new ArrayList<>();
    while (!clearance.maySuffice()) {
      if (!removeMore(clearance, order, removed, 1)) {
        return null;
      }
    }
    int tooFew = removed.size() - 1;
    Room room = roomAfter(clearance, removed);
    for (int step = 1; room == null; step *= 2) {
      tooFew = removed.size();
      if (!removeMore(clearance, order, removed, step)) {
        return null;
      }
      room = roomAfter(clearance, removed);
    }
    while (room.victims().size() - tooFew > 1) {
      int middle = (tooFew + room.victims().size()) / 2;
      Room cheaper = roomAfter(clearance, removed.subList(0, middle));
      if (cheaper == null) {
        tooFew = middle;
      } else {
        room = cheaper;
      }
    }
    return room;
  }

  /** Removes up to {@code count} jobs that are in the way; false if there is none. */
  private boolean removeMore(
      Clearance clearance, Iterator<Candidate> order, List<Candidate> removed, int count) {
    int before = removed.size();
    while (removed.size() < before + count && order.hasNext()) {
      Candidate next = order.next();
      boolean hasLicense = holdsLacking(next);
      if (!hasLicense && !clearance.wantsAny(next.places)) {
        continue;
      }
      // the job of another user or label may lose its licenses, but its nodes stay closed
      boolean isShielded = running.isShielded(next, job, partition);
      if (hasLicense || !isShielded) {
        List<Job> leaving = isShielded ? List.of() : next.components;
        usableNodes.put(next, clearance.remove(leaving, next.places));
        removed.add(next);
      }
    }
    return removed.size() > before;
  }

  private Room roomAfter(Clearance clearance, List<Candidate> prefix) {
    List<Job> leaving = leavingLicenseHolders();
    List<Job> holders = new ArrayList<>(leaving);
    prefix.stream().filter(this::holdsLacking).forEach(one -> holders.addAll(one.components));
    Licenses licenses = limits.licensesAfter(holders, job, partition);
    Allocation allocation = licenses == null ? null : clearance.allocationAfter(prefix.size());
    return allocation == null ? null : new Room(allocation, licenses, List.copyOf(prefix), leaving);
  }

  /** The jobs that are leaving anyway, and hold a license that the job lacks. */
  private List<Job> leavingLicenseHolders() {
    return lacking.isEmpty()
        ? List.of()
        : running.leavingWithLicenses().stream().filter(this::holdsLacking).toList();
  }

  private boolean holdsLacking(Candidate candidate) {
    return !lacking.isEmpty() && candidate.components.stream().anyMatch(this::holdsLacking);
  }

  private boolean holdsLacking(Job holder) {
    return !Collections.disjoint(lacking, FreeLicenses.heldBy(holder).counts().keySet());
  }

  private List<Candidate> reordered(Room room) {
    List<Candidate> order = new ArrayList<>(room.victims());
    Collections.rotate(order, 1);
    ClusterConfig config = snapshot.config();
    List<Candidate> rest = order.subList(1, order.size());
    if (SelectPlugin.isLinear(config)) {
      rest.sort(Comparator.comparingInt(one -> -usableNodes.get(one)));
    } else if (!PreemptSettings.STRICT_ORDER.in(config)
        && !PreemptSettings.OLD_STRICT_ORDER.in(config)) {
      BitSet chosen = placesOf(room.allocation());
      rest.sort(Comparator.comparingInt(one -> -one.countIn(chosen)));
    }
    return order;
  }

  private int reorderCount() {
    return PreemptSettings.REORDER_COUNT
        .in(snapshot.config())
        .or(() -> PreemptSettings.OLD_REORDER_COUNT.in(snapshot.config()))
        .filter(count -> count >= 0)
        .map(count -> Math.min(count.intValue(), MAX_REORDER_COUNT))
        .orElse(1);
  }

  private BitSet placesOf(Allocation allocation) {
    BitSet places = new BitSet();
    allocation.nodes().forEach(share -> places.set(snapshot.order().indexOf(share.node())));
    return places;
  }
}
