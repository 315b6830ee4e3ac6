package baton.controller.rules.reservation.trial;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.resource.Resources;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.job.JobLifecycle;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The nodes among which select/linear places a reservation's trial job. It lets jobs end one by one
 * until enough nodes have room, whenever the reservation starts. Unlike a real job, the trial has
 * room beside one job that shares its node, and beside suspended jobs that leave it memory.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/plugins/select/linear.
 */
final class LinearRoom {
  private static final End NOW = new End(Instant.MIN, 0);
  private static final Comparator<End> ORDER =
      Comparator.comparing(End::time).thenComparingLong(End::jobId);

  private final ClusterState state;
  private final JobRequest trial;

  private record End(Instant time, long jobId) {}

  LinearRoom(ClusterState state, Partition partition) {
    this.state = state;
    this.trial = PartitionMemory.defaultOf(state, partition, TrialNodes.request(1));
  }

  /** The nodes that have room as soon as {@code count} have. There must be that many. */
  List<NodeName> soonest(List<NodeName> nodes, int count) {
    End last = nodes.stream().map(this::roomFrom).sorted(ORDER).toList().get(count - 1);
    return nodes.stream().filter(name -> ORDER.compare(roomFrom(name), last) <= 0).toList();
  }

  private End roomFrom(NodeName name) {
    List<Holding> jobs =
        state.holdingsOn(name).stream()
            .filter(holding -> JobLifecycle.isActive(job(holding)))
            .sorted(Comparator.comparing(this::end, ORDER.reversed()))
            .toList();
    NodeDefinition node = state.nodes().require(name).definition();
    Resources free = NodeResources.offeredBy(node);
    int running = 0;
    // From the latest end backwards: the first job that cannot stay decides.
    for (Holding holding : jobs) {
      free = free.minus(holding.held().withoutCores());
      boolean isInTheWay =
          !holding.suspended()
              && (++running > 1 || !job(holding).allocation().get(0).oversubscribed());
      if (isInTheWay || LinearFit.share(state.config(), trial, node, free) == null) {
        return end(holding);
      }
    }
    return NOW;
  }

  private End end(Holding holding) {
    Instant time = job(holding).endTime();
    return new End(time == null ? Instant.MAX : time, holding.jobId().value());
  }

  private Job job(Holding holding) {
    return state.jobs().require(holding.jobId());
  }
}
