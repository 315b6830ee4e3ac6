package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import baton.controller.command.RequeueJob;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.job.Sluid;
import baton.protocol.type.ClusterNumber;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** slurmd 26.05 names a job's cgroup by its SLUID: two of a node with the same would share it. */
final class SluidTest {
  private final Fixture cluster = Fixture.withNodes(2);

  private List<Sluid> all() {
    return cluster.state().jobs().values().stream().map(Job::sluid).toList();
  }

  @Test
  void noTwoJobsHaveTheSame() {
    cluster.accepted(Fixture.batch());
    cluster.accepted(Fixture.batch());
    cluster.accepted(Fixture.batch().arrayIndexes("0-5"));
    cluster.schedule();
    assertEquals(8, cluster.state().jobs().size());
    assertFalse(all().contains(Sluid.NONE));
    assertEquals(8, all().stream().distinct().count());
  }

  @Test
  void aJobThatIsStartedAgainHasAnotherOne() {
    JobId id = cluster.accepted(Fixture.batch());
    Sluid first = cluster.job(id).sluid();
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(first, cluster.job(id).sluid());
    cluster.pass(5);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    assertEquals(first, cluster.job(id).sluid(), "its first start comes to its end still");
    cluster.end(id, 15);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertNotEquals(first, cluster.job(id).sluid());
  }

  @Test
  void theClustersNumberStandsInFront() {
    JobId id = cluster.accepted(Fixture.batch());
    int number =
        ClusterNumber.of(
            cluster.state().config().clusterName(), cluster.state().facts().clusterNumber());
    assertEquals(number, cluster.job(id).sluid().value() >>> 52);
  }
}
