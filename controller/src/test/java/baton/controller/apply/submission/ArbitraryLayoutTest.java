package baton.controller.apply.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.TaskDistribution;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code --distribution=arbitrary}, on three nodes of four CPUs. */
final class ArbitraryLayoutTest {
  private final Fixture cluster = Fixture.withNodes(3);

  private void standInFor(String release) {
    cluster.configure(config -> config.release(release));
  }

  private static JobRequest.Builder job(String list, int nodes, int tasks) {
    return Fixture.batch()
        .taskDistribution(TaskDistribution.ARBITRARY)
        .requiredNodes(list)
        .minNodes(nodes)
        .taskCount(tasks);
  }

  @Test
  void theListIsKeptAndEachNodeGetsTheCpusForItsTasks() {
    standInFor("24.11");
    JobId id = cluster.accepted(job("n3,n1,n3,n3", 2, 4));
    assertEquals("n3,n1,n3,n3", cluster.job(id).request().requiredNodes());
    cluster.schedule();
    assertEquals(
        List.of("n1:1", "n3:3"),
        cluster.job(id).allocation().get(0).nodes().stream()
            .map(share -> share.node() + ":" + share.cpuCount())
            .toList());
  }

  @Test
  void moreTasksThanTheListNamesGetTheirCpus() {
    standInFor("24.11");
    JobId id = cluster.accepted(job("n1,n2", 2, 8));
    cluster.schedule();
    assertEquals(
        List.of(4, 4),
        cluster.job(id).allocation().get(0).nodes().stream()
            .map(NodeAllocation::cpuCount)
            .toList());
  }

  @Test
  void aListThatDoesNotFitIsRefused() {
    standInFor("26.05");
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_NODE_COUNT),
        cluster.submit(job("n1,n1,n2", 3, 3).build()));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_BAD_TASK_COUNT),
        cluster.submit(job("n1,n1,n2", 2, 4).build()));
    assertEquals(
        new Reply.JobFailed(JobId.of(1), SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, null),
        cluster.submit(job("n1,n1,n1,n1,n1,n2", 2, 6).build()));
  }

  @Test
  void aListThatDoesNotFitIsBlamedAfterPartitionsAndExclusions() {
    standInFor("26.05");
    assertEquals(
        SlurmError.ESLURM_INVALID_PARTITION_NAME,
        refusal(job("n2,n1,n2", 1, 1).partitions(List.of(PartitionName.of("none")))));
    assertEquals(
        SlurmError.ESLURM_INVALID_NODE_NAME, refusal(job("n2,n1,n2", 1, 1).excludedNodes("n9")));
    assertEquals(
        SlurmError.ESLURM_INVALID_NODE_COUNT, refusal(job("n2,n1,n2", 1, 1).dependency("x")));
  }

  /** slurmctld would not start on a state that holds such a job. */
  @Test
  void aListMustCoverThePartitionsMinNodes() {
    standInFor("26.05");
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(config -> config.partitions(List.of(main.toBuilder().minNodes(2).build())));
    assertEquals(SlurmError.ESLURM_INVALID_NODE_COUNT, refusal(job("n1,n1", 1, 2)));
  }

  private SlurmError refusal(JobRequest.Builder job) {
    return assertInstanceOf(Reply.Rejected.class, cluster.submit(job.build())).error();
  }

  @Test
  void aListThatExceedsThePartitionWaitsLikeAnyOtherJob() {
    standInFor("26.05");
    JobId id = cluster.accepted(job("n1,n1,n1,n2", 2, 4).cpusPerTask(4));
    cluster.schedule();
    assertEquals(JobReason.PARTITION_CONFIG, cluster.job(id).reason());
  }

  @Test
  void neitherTheListNorTheNumberOfNodesCanBeChanged() {
    standInFor("24.11");
    JobId id = cluster.accepted(job("n1,n2", 2, 2));
    Reply refused = Reply.rejected(SlurmError.ESLURM_NOT_SUPPORTED);
    assertEquals(refused, cluster.update(id, JobChanges.builder().requiredNodes("n1")));
    assertEquals(refused, cluster.update(id, JobChanges.builder().minNodes(3)));
    assertEquals("n1,n2", cluster.job(id).request().requiredNodes());
  }

  @Test
  void nodesThatAreTooSmallInAnyLayoutAreBlamed() {
    standInFor("26.05");
    Reply reply = cluster.submit(job("n2,n1,n2", 2, 3).tasksPerNode(5).build());
    assertEquals(
        "CPU count per node can not be satisfied",
        assertInstanceOf(Reply.JobFailed.class, reply).text());
  }

  @Test
  void spareCpusDoNotMoveTasks() {
    standInFor("24.11");
    JobId id = cluster.accepted(job("n2,n1,n2", 2, 3).minCpusPerNode(2));
    cluster.schedule();
    assertEquals(
        List.of(1, 2),
        cluster.job(id).allocation().get(0).nodes().stream()
            .map(NodeAllocation::taskCount)
            .toList());
  }

  @Test
  void aListCannotBeSpreadInTheNewestRelease() {
    standInFor("26.05");
    assertEquals(
        new Reply.JobFailed(JobId.of(1), SlurmError.ESLURM_NOT_SUPPORTED, null),
        cluster.submit(job("n2,n1,n2", 2, 3).bitFlags(RequestFlag.SPREAD.bit()).build()));
  }

  @Test
  void overcommittedTasksThatNameTheirCpusGetThem() {
    standInFor("24.11");
    JobId id =
        cluster.accepted(
            job("n2,n1,n2", 2, 3).overcommit(true).cpusPerTask(2).tresPerTask("cpu=2"));
    cluster.schedule();
    assertEquals(
        List.of(2, 4),
        cluster.job(id).allocation().get(0).nodes().stream()
            .map(NodeAllocation::cpuCount)
            .toList());
  }
}
