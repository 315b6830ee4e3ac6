package baton.controller.apply.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.flag.RequestFlag;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import org.junit.jupiter.api.Test;

/** {@code sbatch -n 2} as slurmctld 26.05 saves it, on three nodes of four CPUs. */
final class ImpliedNodeLimitTest {
  private final Fixture cluster = Fixture.withNodes(3);
  private final JobId job =
      cluster.accepted(
          Fixture.batch().taskCount(2).maxNodes(2).bitFlags(RequestFlag.IMPLICIT_MAX_NODES.bit()));

  private int nodesOnceStarted() {
    cluster.schedule();
    return cluster.job(job).allocation().get(0).nodes().size();
  }

  @Test
  void itGetsAsFewNodesAsWillDo() {
    assertEquals(1, nodesOnceStarted());
  }

  @Test
  void moreTasksMayHaveMoreNodes() {
    cluster.configure(config -> config.release("26.05"));
    cluster.update(job, JobChanges.builder().taskCount(12));
    assertEquals(3, nodesOnceStarted());
  }

  /** {@code sbatch -w n1,n2 -n 3 --ntasks-per-node=4}: the tasks alone would fill one node. */
  private JobId onTwoNamedNodes() {
    cluster.configure(config -> config.release("26.05"));
    return cluster.accepted(
        Fixture.batch()
            .requiredNodes("n[1-2]")
            .minNodes(2)
            .maxNodes(0)
            .minCpus(3)
            .taskCount(3)
            .tasksPerNode(4));
  }

  @Test
  void theShownRangeEndsNoLowerThanItStarts() {
    JobId named = onTwoNamedNodes();
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V26_05, 0, cluster.now());
    assertEquals(2, JobView.of(cluster.state(), cluster.job(named), root).maxNodes());
  }

  @Test
  void newTasksPerNodeCountForEachNamedNode() {
    JobId named = onTwoNamedNodes();
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(named)
            .changes(JobChanges.builder().tasksPerNode(3).build())
            .build());
    assertEquals(6, cluster.job(named).request().taskCount());
  }
}
