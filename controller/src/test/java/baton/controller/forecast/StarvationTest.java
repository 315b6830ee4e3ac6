package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.job.HetGroups;
import baton.controller.scheduler.RandomCluster;
import baton.controller.scheduler.RandomSite;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * A random queue runs until nothing more starts. No job may then wait without a cause. The test is
 * in this package because {@link IdealCluster} plays the nodes.
 */
final class StarvationTest {
  /** Faults are rare, so one would fail the build of an unrelated change. Vary it to search. */
  private static final String SEED = "1";

  private static final int ROUNDS = 4;

  @Property(tries = 500, seed = SEED)
  void noJobWaitsForOneThatNeverStarts(@ForAll long seed, @ForAll RandomSite site) {
    RandomCluster random = submitJobs(seed, site);
    random.hinder();
    QueueRun run = QueueRun.of(random.fixture());
    assertEquals(List.of(), run.starved());
  }

  @Property(tries = 500, seed = SEED)
  void noJobWaitsForResourcesOfAnIdleCluster(@ForAll long seed, @ForAll RandomSite site) {
    QueueRun run = QueueRun.of(submitJobs(seed, site).fixture());
    assertEquals(List.of(), run.pending(job -> awaitsIdleNodes(run, job)));
  }

  private static RandomCluster submitJobs(long seed, RandomSite site) {
    RandomCluster random = new RandomCluster(seed, site::configure);
    for (int round = 0; round < ROUNDS; round++) {
      random.liveOn();
      random.fixture().schedule();
    }
    return random;
  }

  /**
   * As in slurmctld, components that fit only one at a time also show this reason, and so do jobs
   * that select/linear accepts without the memory for them.
   */
  private static boolean awaitsIdleNodes(QueueRun run, Job job) {
    return job.reason() == JobReason.RESOURCES
        && run.state().reservations().isEmpty()
        && !HetGroups.isComponent(job)
        && !SelectPlugin.isLinear(run.state().config())
        && run.planAlone(job).waits().stream()
            .allMatch(told -> told.reason() == JobReason.RESOURCES);
  }
}
