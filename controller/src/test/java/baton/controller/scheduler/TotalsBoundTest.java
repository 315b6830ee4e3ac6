package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.ShareMode;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.function.UnaryOperator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * The search for a job's totals skips no moment at which the job has a place. Plans of small
 * clusters seldom use that search, so {@link SchedulerShortcutsTest} would miss its faults.
 */
final class TotalsBoundTest {
  private static final int ROUNDS = 5;

  @Property(tries = 300, seed = "1")
  void noPlaceIsSkipped(@ForAll long seed, @ForAll RandomSite site) {
    RandomCluster cluster = new RandomCluster(seed, site::configure);
    Random random = new Random(seed);
    cluster.letOwnersSubmit();
    cluster.addOptions(request -> withMoreOptions(request, random));
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      cluster.fixture().schedule();
    }
    ClusterState state = cluster.fixture().state();
    for (Job job : state.pendingJobs()) {
      for (Partition partition : JobQueue.byTier(state, job)) {
        assertNoPlaceIsSkipped(state, cluster.fixture().now(), job, partition);
      }
    }
  }

  private static void assertNoPlaceIsSkipped(
      ClusterState state, Instant now, Job job, Partition partition) {
    NodePool exhaustive = NodePool.exhaustive(state, now);
    Duration time = RequestShape.time(job, partition);
    UnaryOperator<Instant> totals =
        new NodePool(state, now).whenTotalsFit(job, partition, now, time);
    Instant bound = now;
    for (Instant end : exhaustive.ends().tailSet(now, false)) {
      bound = end.isBefore(bound) ? bound : totals.apply(end);
      if (end.isBefore(bound)) {
        assertNull(
            NodeSelector.find(exhaustive.during(end, end.plus(time)), job, partition),
            job::toString);
      }
    }
  }

  private static JobRequest.Builder withMoreOptions(JobRequest.Builder request, Random random) {
    boolean hasGpus = request.tresPerJob() != null || request.tresPerNode() != null;
    if (request.taskCount() != NoVal.NO_VAL && request.tasksPerNode() == 0) {
      int factor = 1 + random.nextInt(3);
      request.taskCount(request.taskCount() * factor).minCpus(request.minCpus() * factor);
    }
    return switch (random.nextInt(8)) {
      case 0 -> request.threadsPerCore(1);
      case 1 -> request.tasksPerCore(1);
      case 2 -> request.minCpusPerNode(2 + random.nextInt(2));
      case 3 -> request.overcommit(true);
      case 4, 5 -> hasGpus ? request.cpusPerTres("gres/gpu:" + (1 + random.nextInt(2))) : request;
      case 6 -> request.shareMode(ShareMode.FOR_USER);
      default -> withLargerTasks(request);
    };
  }

  /** Tasks of three CPUs fill no node of these clusters. */
  private static JobRequest.Builder withLargerTasks(JobRequest.Builder request) {
    return request.taskCount() == NoVal.NO_VAL
        ? request
        : request.cpusPerTask(3).minCpus(3 * request.taskCount());
  }
}
