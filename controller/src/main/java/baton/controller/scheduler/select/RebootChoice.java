package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.collection.LargeSets;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Limits a job to as few nodes as possible that must reboot for its features. Such a node must be
 * vacant for the job's time and BootTime.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_scheduler.c.
 */
final class RebootChoice {
  private RebootChoice() {}

  /** The request without its --delay-boot, if that is over when the pool's span of time begins. */
  static JobRequest afterDelay(NodePool pool, Job job, JobRequest request) {
    if (request.delayBootSeconds() == 0) {
      return request;
    }
    Instant eligible = Objects.requireNonNullElse(job.eligibleTime(), pool.nodes().now());
    return pool.beginsBefore(eligible.plusSeconds(request.delayBootSeconds()))
        ? request
        : request.toBuilder().delayBootSeconds(0).build();
  }

  /**
   * Bisects the number of rebootable nodes that the job may use, lowest weights first.
   *
   * @param select finds the job's allocation in a pool, or returns null
   */
  static Allocation allocate(
      NodePool pool,
      JobRequest request,
      Partition partition,
      Function<NodePool, Allocation> select) {
    PlannedNodes nodes = pool.nodes();
    FeatureRequest features = FeatureRequest.of(nodes.snapshot().config(), request);
    BitSet unready = (BitSet) pool.closed().clone();
    List<Integer> rebootable = new ArrayList<>();
    for (int place : nodes.region(request, partition).nodes().stream().toArray()) {
      if (!unready.get(place) && features.needsReboot(nodes.at(place))) {
        unready.set(place);
        if ((request.reboot() || request.delayBootSeconds() == 0) && canReboot(pool, place)) {
          rebootable.add(place);
        }
      } else if (!unready.get(place) && outweighsReboot(pool, nodes.at(place))) {
        unready.set(place);
        rebootable.add(place);
      }
    }
    if (request.reboot()) {
      rebootable.forEach(unready::clear);
      return select.apply(pool.without(unready));
    }
    Set<String> required = LargeSets.copyOf(RequiredNodes.of(request).all().hosts());
    rebootable.sort(
        Comparator.comparing((Integer place) -> !required.contains(nodes.at(place).name().value()))
            .thenComparing(place -> outweighsReboot(pool, nodes.at(place)))
            .thenComparingLong(place -> nodes.at(place).weight()));
    Allocation best = select.apply(pool.without(unready));
    int tooFew = 0;
    int enough = rebootable.size();
    // The first attempt is with all, so a job that must wait costs two selections.
    for (int count = best == null ? enough : 0; count > tooFew; count = (tooFew + enough) / 2) {
      BitSet closed = (BitSet) unready.clone();
      rebootable.subList(0, count).forEach(closed::clear);
      Allocation found = select.apply(pool.without(closed));
      if (found == null) {
        tooFew = count;
      } else {
        enough = count;
        best = found;
      }
    }
    return best;
  }

  /** Tests whether a node must reboot before the request can use it. */
  static Predicate<NodeName> rebootedFor(ClusterState state, JobRequest request) {
    if (state.config().featureHelpers() == null && !request.reboot()) {
      return name -> false;
    }
    FeatureRequest features = FeatureRequest.of(state.config(), request);
    return name -> features.needsReboot(state.nodes().require(name));
  }

  private static boolean canReboot(NodePool pool, int place) {
    FeatureHelpers helpers = pool.nodes().snapshot().config().featureHelpers();
    long bootSeconds = helpers == null ? 0 : helpers.bootTimeSeconds();
    return ChangeableFeatures.canReboot(pool.nodes().at(place))
        && pool.longerBy(Duration.ofSeconds(bootSeconds)).isVacant(place);
  }

  /** NodeRebootWeight ranks a reboot only against a power-up. Nodes that are ready come first. */
  private static boolean outweighsReboot(NodePool pool, Node node) {
    FeatureHelpers helpers = pool.nodes().snapshot().config().featureHelpers();
    return helpers != null
        && node.weight() > helpers.rebootWeight()
        && NodeLifecycle.has(node, NodeFlag.POWERED_DOWN);
  }
}
