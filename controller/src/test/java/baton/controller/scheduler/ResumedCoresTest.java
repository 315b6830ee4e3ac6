package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.SuspendJob;
import baton.controller.model.JobState;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;

/** A resumed job has its cores back, even if another job has started on them. */
final class ResumedCoresTest {
  private final TieredCluster site = new TieredCluster(1);
  private final Fixture cluster = site.cluster;

  @Test
  void backfillCountsACoreOfTwoJobsOnce() {
    SuspendJob.Builder order = SuspendJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    JobId first = site.planned(job("low", 2).memoryMiB(10));
    cluster.apply(order.jobId(first).build());
    site.planned(job("low", 2).memoryMiB(10));
    cluster.apply(order.resume(true).build());
    site.planned(job("low", 4).memoryMiB(10));

    JobId small = site.planned(job("low", 2).memoryMiB(10).timeLimitMinutes(10));

    assertEquals(JobState.RUNNING, cluster.job(small).state());
  }
}
