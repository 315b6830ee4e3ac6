package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.DeletePartition;
import baton.controller.command.EpilogCompleted;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.partition.TierOrder;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeletedPartitionTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final PartitionName A = PartitionName.of("a");
  private static final PartitionName B = PartitionName.of("b");
  private static final PartitionName C = PartitionName.of("c");

  private final Fixture cluster = Fixture.withNodes(1);
  private final JobId job = cluster.accepted(Fixture.batch());

  private Reply delete() {
    return delete(cluster.job(job).partition());
  }

  private Reply delete(PartitionName name) {
    return cluster
        .apply(
            DeletePartition.builder().time(cluster.now()).caller(Fixture.ROOT).name(name).build())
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

  /** Adds partitions to the default one, and submits a job to them. */
  private JobId submitTo(PartitionName... names) {
    List<Partition> all = new ArrayList<>(cluster.state().config().partitions());
    for (PartitionName name : names) {
      all.add(Partition.builder().name(name).members(List.of(N1)).build());
    }
    cluster.configure(config -> config.partitions(all));
    return cluster.accepted(Fixture.batch().partitions(List.of(names)));
  }

  @Test
  void aRunningJobKeepsOnlyThePartitionWhereItRuns() {
    JobId id = submitTo(A, B, C);
    cluster.schedule();
    assertEquals(Reply.rejected(SlurmError.ESLURM_PARTITION_IN_USE), delete(A));
    assertEquals(Reply.ACCEPTED, delete(B));
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(A, cluster.job(id).partition());
    assertEquals(List.of(A, C), cluster.job(id).request().partitions());
    assertEquals(List.of(A, C), TierOrder.tried(cluster.job(id)));
  }

  @Test
  void aPendingJobStartsInThePartitionThatIsLeft() {
    JobId id = submitTo(A, B);
    PartitionName current = cluster.job(id).partition();
    assertEquals(Reply.rejected(SlurmError.ESLURM_PARTITION_IN_USE), delete(current));
    assertEquals(Reply.ACCEPTED, delete(current.equals(A) ? B : A));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(List.of(current), cluster.job(id).request().partitions());
  }

  @Test
  void anEndedJobLosesItTooBecauseItMayBeRequeued() {
    JobId id = submitTo(A, B);
    cluster.schedule();
    cluster.end(id, 0);
    assertEquals(Reply.ACCEPTED, delete(B));
    assertEquals(List.of(A), cluster.job(id).request().partitions());
  }
}
