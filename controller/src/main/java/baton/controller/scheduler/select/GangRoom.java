package baton.controller.scheduler.select;

import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.resource.Resources;
import baton.controller.rules.preemption.CoreOverlap;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.scheduler.profile.NodeDemand;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rules out the nodes that are full now under gang scheduling. The resource profile cannot, because
 * it does not know which cores a job may overlap. Also knows whom select/linear may suspend. Lives
 * within one plan, where room only shrinks.
 */
final class GangRoom {
  /** Each takes 8 bytes for every node. */
  private static final int MOST_VIEWS = 128;

  /** Each takes some 250 bytes for every running job. */
  private static final int MOST_RANKINGS = 8;

  /** The key is null for selections that overlap nothing. */
  private final Map<Overlap.Key, View> views = new HashMap<>();

  private final Map<Overlap.Key, Ranking> rankings = new HashMap<>();

  /** A job that may be suspended, and its nodes in the partition by their places. */
  record Victim(Job job, Set<Integer> places) {}

  /** The victims of one class of jobs. A start may add some, by taking a node's last free row. */
  private record Ranking(BitSet current, TreeMap<Job, Victim> victims) {}

  private static final class View {
    final BitSet current = new BitSet();
    final BitSet full = new BitSet();
    final long[] freeMiB;

    View(int nodes) {
      freeMiB = new long[nodes];
    }
  }

  /** Notes that the plan starts a job on a node. */
  void taken(int place) {
    views.values().forEach(view -> view.current.clear(place));
    rankings.values().forEach(ranking -> ranking.current().clear(place));
  }

  /** Removes the nodes that have no core, or too little memory, for a job that starts now. */
  void removeFull(BitSet places, NodePool pool, NodeDemand need) {
    View view = viewOf(places, pool);
    places.andNot(view.full);
    for (int place = places.nextSetBit(0); place >= 0; place = places.nextSetBit(place + 1)) {
      if (view.freeMiB[place] < need.memoryOf(pool.nodes().offeredBy(place).memoryMiB())) {
        places.clear(place);
      }
    }
  }

  /**
   * The jobs that may be suspended on a partition's nodes, in the order of preemption. Leaves out
   * those whose nodes are all full anyway.
   *
   * @param pool lets the job overlap as much as it may
   */
  List<Victim> victims(NodePool pool, Partition partition, CoreOverlap overlap) {
    PlannedNodes nodes = pool.nodes();
    if (nodes.exhaustive || rankings.size() > MOST_RANKINGS) {
      rankings.clear();
    }
    PreemptionPolicy policy = PreemptionPolicy.of(nodes.snapshot());
    Ranking ranking =
        rankings.computeIfAbsent(
            pool.overlapKey(),
            key -> new Ranking(new BitSet(), new TreeMap<>(policy.victimOrder())));
    BitSet stale = (BitSet) nodes.members(partition).clone();
    stale.andNot(ranking.current());
    ranking.current().or(stale);
    NodePool present = pool.atThisMoment();
    for (int place = stale.nextSetBit(0); place >= 0; place = stale.nextSetBit(place + 1)) {
      List<Holding> holdings =
          nodes.occupationsOf(place).stream()
              .filter(one -> !one.isSlot() && present.concerns(one))
              .map(Occupation::holding)
              .toList();
      for (Job job : overlap.victims(holdings)) {
        ranking
            .victims()
            .computeIfAbsent(job, first -> new Victim(job, new HashSet<>()))
            .places()
            .add(place);
      }
    }
    BitSet full = nodes.exhaustive ? new BitSet() : viewOf(nodes.members(partition), pool).full;
    return ranking.victims().values().stream()
        .filter(victim -> !victim.places().stream().allMatch(full::get))
        .toList();
  }

  /** The pool's view, which is current for these nodes. */
  private View viewOf(BitSet places, NodePool pool) {
    if (views.size() > MOST_VIEWS) {
      views.clear();
    }
    PlannedNodes nodes = pool.nodes();
    View view = views.computeIfAbsent(pool.overlapKey(), key -> new View(nodes.count()));
    NodePool present = pool.atThisMoment();
    for (int place = places.nextSetBit(0); place >= 0; place = places.nextSetBit(place + 1)) {
      if (!view.full.get(place) && !view.current.get(place)) {
        Resources free = nodes.offeredBy(place);
        for (Occupation obstacle : present.obstaclesOn(place)) {
          free = present.concerns(obstacle) ? free.minus(obstacle.taken()) : free;
        }
        view.full.set(place, free.cores().cardinality() == 0);
        view.freeMiB[place] = Math.max(0, free.memoryMiB());
        view.current.set(place);
      }
    }
    return view;
  }
}
