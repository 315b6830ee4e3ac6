package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.SelectPlugin;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** {@code --test-only} predicts no later start than the running jobs allow the scheduler. */
final class EstimateBoundTest {
  private static final int ROUNDS = 4;

  @Property(tries = 1000, seed = "1")
  void noEstimateIsLate(@ForAll long seed) {
    RandomCluster cluster = new RandomCluster(seed);
    Random random = new Random(seed);
    cluster.addOptions(request -> withGpus(plain(request), random));
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      cluster.fixture().schedule();
    }
    ClusterState state = cluster.fixture().state();
    // an estimate looks at reservations only once
    if (state.reservations().size() == 0) {
      state.pendingJobs().forEach(job -> assertNotLate(state, cluster.fixture().now(), job));
    }
  }

  private static void assertNotLate(ClusterState state, Instant now, Job job) {
    Partition partition = JobQueue.partition(state, job, job.partition());
    // an estimate counts memory that is not allocated, and ignores OverSubscribe=EXCLUSIVE
    if (partition.maxShare() == 0 || !SelectPlugin.allocatesMemory(state.config(), partition)) {
      return;
    }
    NodePool pool = NodePool.exhaustive(state, now);
    Optional<Instant> start =
        Stream.concat(Stream.of(now), pool.ends().tailSet(now, false).stream())
            .filter(time -> NodeSelector.find(pool.during(time, time), job, partition) != null)
            .findFirst();
    Instant estimate =
        WillRun.of(state, job, now).map(WillRun.Expectation::time).orElse(Instant.MAX);
    assertFalse(
        start.isPresent() && estimate.isAfter(start.get().plus(BackfillSchedule.BURST)),
        () -> start + ", but estimated " + estimate + ": " + job.request() + " in " + partition);
  }

  /** Leaves out what an estimate simplifies on purpose. */
  private static JobRequest.Builder plain(JobRequest.Builder request) {
    return request
        .partitions(request.partitions().subList(0, 1))
        .requiredNodes(null)
        .features(null)
        .prefer(null)
        .licenses(null);
  }

  private static JobRequest.Builder withGpus(JobRequest.Builder request, Random random) {
    if (request.tresPerNode() != null || request.tresPerTask() != null || random.nextBoolean()) {
      return request;
    }
    request.tresPerJob("gres/gpu:" + (request.minNodes() + random.nextInt(4)));
    return random.nextBoolean()
        ? request
        : request.tasksPerNode(1 + random.nextInt(2)).taskCount(NoVal.NO_VAL);
  }
}
