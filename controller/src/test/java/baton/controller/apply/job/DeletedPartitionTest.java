package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.ApplyPlan;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.DeletePartition;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.JobStart;
import baton.controller.command.RequeueJob;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.partition.TierOrder;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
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

  @Test
  void aJobThatEndedThereIsRequeuedInThePartitionThatIsLeft() {
    JobId id = submitTo(A, B);
    cluster.schedule();
    cluster.end(id, 0);
    assertEquals(Reply.ACCEPTED, delete(A));
    RequeueJob.Builder requeue = RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    assertEquals(Reply.ACCEPTED, cluster.apply(requeue.jobId(id).build()).reply());
    assertEquals(List.of(B), cluster.job(id).request().partitions());
    cluster.pass(600);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(B, cluster.job(id).partition());
  }

  @Test
  void aJobThatCleansUpThereFreesItsNode() {
    JobId id = submitTo(A, B);
    cluster.schedule();
    cluster.sendLaunch(id);
    BatchScriptCompleted.Builder end = BatchScriptCompleted.builder().jobId(id).node(N1);
    cluster.apply(end.time(cluster.now()).caller(Fixture.ROOT).build());
    assertEquals(Reply.ACCEPTED, delete(A));
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
    cluster.end(job, 0);
    JobId whole = cluster.accepted(Fixture.batch().partitions(List.of(B)).memoryMiB(1000));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(whole).state());
  }

  @Test
  void aJobKeepsTheLastPartitionThatAReconfigurationHasLeftIt() {
    JobId id = submitTo(A, B);
    List<Partition> left = new ArrayList<>(cluster.state().config().partitions());
    left.removeIf(one -> one.name().equals(A));
    cluster.configure(config -> config.partitions(left));
    assertEquals(A, cluster.job(id).partition());
    assertEquals(Reply.rejected(SlurmError.ESLURM_PARTITION_IN_USE), delete(B));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(B, cluster.job(id).partition());
  }

  @Test
  void anOlderPlanDoesNotStartAJobInANewPartitionOfThatName() {
    JobId id = submitTo(A, B);
    Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
    ApplyPlan planned = plan.toCommand(cluster.now());
    List<JobStart> inB =
        planned.starts().stream()
            .filter(start -> start.jobId().equals(id))
            .map(start -> start.toBuilder().partition(B).build())
            .toList();
    assertEquals(1, inB.size());
    assertEquals(Reply.ACCEPTED, delete(B));
    cluster.configure(config -> config);
    assertTrue(cluster.state().partitions().contains(B));
    cluster.apply(planned.toBuilder().starts(inB).build());
    assertEquals(JobState.PENDING, cluster.job(id).state());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(List.of(A), cluster.job(id).request().partitions());
  }

  /**
   * A message for each job could fill the queue, which then drops the records of steps and ends.
   */
  @Test
  void slurmdbdGetsNoMessageForTheShorterLists() {
    cluster.accounted();
    submitTo(A, B, C);
    cluster.schedule();
    JobId pending = cluster.accepted(Fixture.batch().partitions(List.of(A, B, C)));
    DbdMessageId last = cluster.state().facts().lastDbdMessage();
    assertEquals(Reply.ACCEPTED, delete(B));
    assertEquals(last, cluster.state().facts().lastDbdMessage());
    assertEquals(Reply.ACCEPTED, cluster.update(pending, JobChanges.builder().partitions("a")));
    assertEquals(last.next(), cluster.state().facts().lastDbdMessage());
  }
}
