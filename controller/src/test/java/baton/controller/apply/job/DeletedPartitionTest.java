package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.DeletePartition;
import baton.controller.command.EpilogCompleted;
import baton.controller.model.NodeName;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;

final class DeletedPartitionTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(1);
  private final JobId job = cluster.accepted(Fixture.batch());

  private Reply delete() {
    return cluster
        .apply(
            DeletePartition.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .name(cluster.job(job).partition())
                .build())
        .reply();
  }

  @Test
  void aJobThatHasEndedDoesNotKeepItWhileItsNodeCleansUp() {
    cluster.schedule();
    assertEquals(Reply.rejected(SlurmError.ESLURM_PARTITION_IN_USE), delete());
    cluster.sendLaunch(job);
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job)
            .node(N1)
            .build());
    assertTrue(JobLifecycle.isCompleting(cluster.job(job)));
    assertEquals(Reply.ACCEPTED, delete());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(job).node(N1).build());
    assertTrue(JobLifecycle.isCompleted(cluster.job(job)));
  }
}
