package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.flag.PriorityFlag;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The AccrueTime of jobs that cannot start yet, and their count in {@code show assoc_mgr}. */
final class ShownAccrueTimeTest {
  private static final long UNKNOWN = 0;

  private final Fixture cluster = new LimitedCluster().cluster;
  private final Instant begin = cluster.now().plusSeconds(600);

  @Test
  void underLimitsADeferredJobHasNoneUntilItsBeginTime() {
    JobId job = cluster.accepted(Fixture.batch().beginTime(begin));
    assertEquals(UNKNOWN, shown(job));
    assertEquals(0, accruingLike(job));
    cluster.pass(600);
    assertEquals(begin.getEpochSecond(), shown(job));
    assertEquals(1, accruingLike(job));
  }

  @Test
  void withoutLimitsAHeldJobShowsItsBeginTime() {
    cluster.configure(config -> config.accountingStorageEnforce(0));
    JobId deferred = cluster.accepted(Fixture.batch().priorityAsked(0).beginTime(begin));
    assertEquals(begin.getEpochSecond(), shown(deferred));
    assertEquals(UNKNOWN, shown(cluster.accepted(Fixture.batch().priorityAsked(0))));
  }

  @Test
  void underAccrueAlwaysEachJobShowsItsSubmitTimeAndNoneIsCounted() {
    int always = PriorityFlag.ACCRUE_ALWAYS.bit();
    cluster.configure(
        config -> config.priority(config.build().priority().toBuilder().flags(always).build()));
    JobId deferred = cluster.accepted(Fixture.batch().beginTime(begin));
    JobId held = cluster.accepted(Fixture.batch().priorityAsked(0));
    assertEquals(cluster.now().getEpochSecond(), shown(deferred));
    assertEquals(cluster.now().getEpochSecond(), shown(held));
    assertEquals(0, accruingLike(deferred));
  }

  private long shown(JobId job) {
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, cluster.now());
    return JobView.of(cluster.state(), cluster.job(job), root).accrueTime();
  }

  /** How many jobs of this one's association count as accruing. */
  private long accruingLike(JobId id) {
    ClusterState state = cluster.state();
    Job job = cluster.job(id);
    return JobCounts.of(state, cluster.now()).of(job.associationId()).accruing();
  }
}
