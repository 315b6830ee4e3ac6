package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;

final class DefaultCpuBindTest {
  private static final long SOCKETS = 0x8;
  private static final long NONE = 0x20;

  @Test
  void aClusterMayTurnBindingOff() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> config.parameters(Fixture.parameters("TaskPluginParam=None")));
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(NONE, StepAnswers.defaultCpuBind(cluster.state(), cluster.job(id)));
  }

  @Test
  void tasksBindAsThePartitionSaysWhereTheirNodesDoNot() {
    Fixture cluster = Fixture.withNodes(1);
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    Job job = cluster.job(id);
    assertEquals(0, StepAnswers.defaultCpuBind(cluster.state(), job));
    Partition bound =
        cluster.state().partitions().require(job.partition()).toBuilder().cpuBind(SOCKETS).build();
    assertEquals(SOCKETS, StepAnswers.defaultCpuBind(cluster.state().with(bound), job));
  }
}
