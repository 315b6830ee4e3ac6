package baton.controller.apply.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.model.flag.RequestFlag;
import baton.protocol.type.JobId;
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
}
