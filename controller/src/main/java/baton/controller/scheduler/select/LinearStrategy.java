package baton.controller.scheduler.select;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.topology.SwitchTree;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.topology.Topologies;
import baton.controller.scheduler.select.strategy.ConsecutiveNodeCache;
import baton.controller.scheduler.select.strategy.LinearBestFit;
import baton.controller.scheduler.select.strategy.LinearTreeFit;
import baton.controller.scheduler.select.strategy.NodeOffer;
import baton.controller.scheduler.select.strategy.SelectionStrategy;
import baton.controller.scheduler.select.strategy.Tally;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * select/linear widens the candidates until a fit succeeds: set by set from the lowest weight, and
 * within those sets from idle nodes to the most shared ones. A slot is chosen among all sets at
 * once.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_scheduler.c,
 * src/plugins/select/linear.
 *
 * @param fit chooses among the candidates
 */
record LinearStrategy(NodePool pool, Partition partition, SelectionStrategy fit)
    implements SelectionStrategy {
  static LinearStrategy of(NodePool pool, JobRequest request, Partition partition) {
    ClusterConfig config = pool.nodes().snapshot().config();
    if (Topologies.of(pool.nodes().snapshot()) instanceof SwitchTree tree
        && pool.nodes().placement.linearFollowsTree(request)) {
      return new LinearStrategy(
          pool, partition, new LinearTreeFit(tree, Settings.DRAGONFLY.in(config)));
    }
    return new LinearStrategy(pool, partition, new LinearBestFit());
  }

  /** A tree's fit ignores node sizes, so an accepted job might never get its CPUs. */
  @Override
  public boolean retriesWithoutSmallNodes() {
    return fit instanceof LinearTreeFit;
  }

  @Override
  public boolean selectCached(Tally tally, ConsecutiveNodeCache offers) {
    return !shares(tally)
        && fit instanceof LinearBestFit bestFit
        && widen(
            tally,
            offers.offered(),
            open -> {
              tally.begin();
              return open.cardinality() >= tally.minNodes()
                  && bestFit.selectAmong(tally, offers, open);
            });
  }

  @Override
  public boolean select(Tally tally, List<NodeOffer> offers) {
    BitSet offered = new BitSet();
    offers.forEach(offer -> offered.set(offer.index()));
    return widen(
        tally,
        offered,
        open ->
            byLoad(
                tally,
                open.equals(offered)
                    ? offers
                    : offers.stream().filter(offer -> open.get(offer.index())).toList()));
  }

  /** Tries ever more of the offered nodes. True as soon as the job fits. */
  private boolean widen(Tally tally, BitSet offered, Predicate<BitSet> fits) {
    BitSet open = new BitSet();
    tally.required().forEach(open::set);
    for (BitSet step : steps(tally)) {
      if (step.intersects(offered)) {
        open.or(step);
        open.and(offered);
        if ((open.cardinality() >= tally.wantedNodes() || open.equals(offered))
            && fits.test(open)) {
          return true;
        }
      }
    }
    return false;
  }

  private List<BitSet> steps(Tally tally) {
    if (pool.beginsLater()) {
      return pool.nodes().linearSets.oneStep(); // slurmctld's backfill knows no sets or weights
    }
    // sharing, switches and preemption need a wide choice, so sets of one weight come together
    boolean wholeWeights =
        shares(tally)
            || Topologies.of(pool.nodes().snapshot()).leaves().size() > 1
            || pool.nodes().snapshot().config().preemptMode() != 0;
    boolean joins = Behaviour.LINEAR_JOINS_EQUAL_WEIGHTS.in(pool.nodes().placement.release());
    return pool.nodes().linearSets.steps(wholeWeights && joins);
  }

  private boolean shares(Tally tally) {
    return LinearFit.jobsPerNode(tally.request(), partition) > 1;
  }

  private boolean byLoad(Tally tally, List<NodeOffer> offers) {
    if (!shares(tally)) {
      return attempt(tally, offers);
    }
    for (int load :
        offers.stream()
            .mapToInt(offer -> jobsOn(offer.index()).size())
            .distinct()
            .sorted()
            .toArray()) {
      List<NodeOffer> light =
          offers.stream().filter(offer -> jobsOn(offer.index()).size() <= load).toList();
      if ((load > 0 && joinsJob(tally, light)) || attempt(tally, light)) {
        return true;
      }
    }
    return false;
  }

  /** Takes the nodes of the oldest job of the same size, so that only one job is slowed down. */
  private boolean joinsJob(Tally tally, List<NodeOffer> offers) {
    Map<JobId, List<NodeOffer>> byJob = new TreeMap<>();
    for (NodeOffer offer : offers) {
      jobsOn(offer.index())
          .forEach(job -> byJob.computeIfAbsent(job, any -> new ArrayList<>()).add(offer));
    }
    Map<JobId, Integer> sizes = new HashMap<>();
    for (int place = 0; place < pool.nodes().count(); place++) {
      jobsOn(place).forEach(job -> sizes.merge(job, 1, Integer::sum));
    }
    for (Map.Entry<JobId, List<NodeOffer>> job : byJob.entrySet()) {
      int size = sizes.get(job.getKey());
      if (size == tally.wantedNodes()
          && size == job.getValue().size()
          && attempt(tally, job.getValue())) {
        return true;
      }
    }
    return false;
  }

  private List<JobId> jobsOn(int place) {
    List<JobId> jobs = new ArrayList<>();
    for (Occupation occupation : pool.nodes().occupationsOf(place)) {
      if (pool.concerns(occupation)) {
        jobs.add(occupation.holding().jobId());
      }
    }
    return jobs;
  }

  private boolean attempt(Tally tally, List<NodeOffer> offers) {
    tally.begin();
    return offers.size() >= tally.minNodes()
        && offers.stream().filter(tally::isRequired).count() == tally.required().size()
        && fit.select(tally, offers);
  }
}
