package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.model.JobState;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two nodes of four cores. A job of one core stays in its Epilog on n1. */
final class LongEpilogTest {
  private final TieredCluster site = new TieredCluster(2);
  private final Fixture cluster = site.cluster;

  private void beginEpilog() {
    cluster.configure(config -> config.hasEpilog(true));
    JobId id = site.planned(job("low", 1).requiredNodes("n1"));
    cluster.sendLaunch(id);
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .node(cluster.job(id).batchHost())
            .build());
  }

  @Test
  void aWideJobKeepsItsOtherNodes() {
    beginEpilog();
    JobId wide = site.planned(job("low", 6));
    assertEquals(JobState.PENDING, cluster.job(site.planned(job("low", 4))).state());
    site.passMinute();
    assertEquals(JobState.RUNNING, cluster.job(wide).state());
  }

  @Test
  void aPreemptorWaitsForTheNodeButNotForEver() {
    beginEpilog();
    JobId low = site.planned(job("low", 4));
    site.planned(job("high", 2));
    assertEquals(List.of(), site.victims());
    cluster.pass(1800);
    cluster.schedule();
    assertEquals(List.of(low), site.victims());
  }

  @Test
  void aStuckNodeLosesNoJobToAPreemptor() {
    site.planned(job("low", 3).requiredNodes("n1"));
    beginEpilog();
    JobId elsewhere = site.planned(job("low", 4));
    cluster.pass(1800);
    site.planned(job("high", 2));
    assertEquals(List.of(elsewhere), site.victims());
  }
}
