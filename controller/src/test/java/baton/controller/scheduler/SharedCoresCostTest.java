package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shared cores must not cost a plan a pass over the nodes for each job. */
final class SharedCoresCostTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private TieredCluster site;
  private Fixture cluster;

  private void configure(int nodes) {
    site = new TieredCluster(nodes);
    cluster = site.cluster;
    site.change("low", partition -> partition.maxShare(OverSubscribeFlag.FORCE.bit() | 2));
    site.change("high", partition -> partition.maxShare(OverSubscribeFlag.FORCE.bit() | 2));
  }

  private static JobRequest.Builder request(String where, int cpus) {
    return job(where, cpus).memoryMiB(10);
  }

  private Partition partition(String name) {
    return cluster.state().partitions().require(PartitionName.of(name));
  }

  @ParameterizedTest
  @CsvSource({"low", "high"})
  void onlyTheFirstStartOnSharedCoresExaminesAllNodes(String where) {
    int nodes = 10;
    configure(nodes);
    site.planned(request("low", 4 * nodes));
    Job job = cluster.job(cluster.accepted(request(where, 4)));
    Instant end = cluster.now().plus(HOUR);
    NodePool pool = new NodePool(cluster.state(), cluster.now()).during(cluster.now(), end);
    NodeSelector.find(pool, job, partition(where));
    long examined = pool.examined();
    for (int i = 0; i < nodes; i++) {
      Allocation found = NodeSelector.find(pool, job, partition(where));
      assertNotNull(found);
      pool.promise(job, partition(where), found, cluster.now(), end);
    }
    assertEquals(examined, pool.examined());
  }

  @Test
  void aCoreIsTakenUntilItsLastJobEnds() {
    configure(1);
    site.change("low", partition -> partition.maxShare(1));
    site.planned(request("high", 4).timeLimitMinutes(60));
    assertNoTrialBeforeTheEndOf(request("high", 4).timeLimitMinutes(600));
  }

  @Test
  void aJobThatLendsNothingClosesAllRows() {
    configure(1);
    assertNoTrialBeforeTheEndOf(request("high", 4));
  }

  @Test
  void anUnpreemptablePartitionHasOneRowInOldReleases() {
    configure(1);
    cluster.configure(config -> config.release("22.05"));
    site.change("low", partition -> partition.preemptMode(PreemptMode.OFF.bit()));
    assertNoTrialBeforeTheEndOf(request("low", 4));
  }

  @ParameterizedTest
  @CsvSource({"1", "0x8002"})
  void claimedCoresStayTakenWhenTheVictimHasEnded(int maxShare) {
    configure(1);
    site.change("low", partition -> partition.maxShare(1));
    site.change("high", partition -> partition.maxShare(maxShare));
    site.planned(request("low", 4).timeLimitMinutes(10));
    Job preemptor = cluster.job(cluster.accepted(request("high", 4)));
    Job waiting = cluster.job(cluster.accepted(request("low", 4)));
    Instant now = cluster.now();
    Instant end = now.plus(HOUR);
    NodePool pool = new NodePool(cluster.state(), now);
    Allocation room = NodeSelector.find(pool.idle(), preemptor, partition("high"));
    pool.claim(preemptor, partition("high"), room, end);

    Instant first = pool.whenTotalsFit(waiting, partition("low"), now, HOUR).apply(now);

    // the profile rounds to its slots
    assertTrue(first.isAfter(end.minus(Duration.ofMinutes(5))), "suggested " + first);
  }

  /** Each time that the profile suggests in vain costs a selection. */
  private void assertNoTrialBeforeTheEndOf(JobRequest.Builder running) {
    Instant end = cluster.job(site.planned(running)).endTime();
    Job waiting = cluster.job(cluster.accepted(request("low", 4)));
    Instant now = cluster.now();
    NodePool pool = new NodePool(cluster.state(), now);
    Instant last = now.plus(Duration.ofDays(1));
    assertEquals(end, pool.next(waiting, partition("low"), now, last, HOUR, pool.ends()));
  }
}
