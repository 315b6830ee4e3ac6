package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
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
    Random random = new Random(seed);
    assertNoPlaceIsSkipped(seed, site, request -> withMoreOptions(request, random));
  }

  @Property(tries = 600, seed = "1")
  void noPlaceIsSkippedForTasksWithGpus(@ForAll long seed) {
    Random random = new Random(seed);
    assertNoPlaceIsSkipped(seed, RandomSite.DEFAULT, request -> withGpuTasks(request, random));
  }

  private static void assertNoPlaceIsSkipped(
      long seed, RandomSite site, UnaryOperator<JobRequest.Builder> options) {
    RandomCluster cluster = new RandomCluster(seed, site::configure);
    cluster.letOwnersSubmit();
    cluster.addOptions(options);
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

  private static JobRequest.Builder withGpuTasks(JobRequest.Builder request, Random random) {
    if (request.tasksPerNode() > 0 || random.nextInt(3) == 0) {
      return request;
    }
    long tasks = request.minNodes() + random.nextInt(3);
    int each = 1 + random.nextInt(3);
    request.taskCount(tasks).cpusPerTask(each).minCpus(tasks * each);
    if (request.tresPerJob() == null && request.tresPerNode() == null) {
      request.tresPerTask("gres/gpu:1");
    }
    return switch (random.nextInt(8)) {
      case 0 -> request.threadsPerCore(1);
      case 1 -> request.minCpusPerNode(2 + random.nextInt(3));
      case 2 -> request.bitFlags(request.bitFlags() | RequestFlag.GRES_ENFORCE_BINDING.bit());
      default -> request;
    };
  }

  /** Tasks of three CPUs fill no node of these clusters. */
  private static JobRequest.Builder withLargerTasks(JobRequest.Builder request) {
    return request.taskCount() == NoVal.NO_VAL
        ? request
        : request.cpusPerTask(3).minCpus(3 * request.taskCount());
  }
}
