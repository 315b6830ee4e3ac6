package baton.controller.apply.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateNodes;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.tres.JobTres;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobInfo;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The TRES and node counts that clients show for pending, updated and requeued jobs. */
final class ShownCountsTest {
  private final Fixture cluster = Fixture.withNodes(3);

  private void emulate(String release) {
    cluster.configure(config -> config.release(release));
  }

  private JobInfo shown(JobId id) {
    Release release = EmulatedRelease.of(cluster.state().config());
    return JobView.of(
        cluster.state(),
        cluster.job(id),
        new Requester(Uid.ROOT, Gid.of(0), true, release, 0, cluster.now()));
  }

  private static JobRequest.Builder small() {
    return Fixture.batch().memoryMiB(100).memoryPerCpu(true);
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 'cpu=1,mem=100M,node=1,billing=1'",
    "24.11, 'cpu=3,mem=100M,node=1,billing=3'"
  })
  void moreTasksLeaveTheRequestedMemory(String release, String tres) {
    emulate(release);
    JobId job = cluster.accepted(small());
    cluster.update(job, JobChanges.builder().taskCount(3));
    assertEquals(tres, shown(job).tresRequested());
    assertEquals(300, JobTres.asked(cluster.state(), cluster.job(job)).tres().memoryMiB());
  }

  @Test
  void otherNodesChangeTheMemoryOnlyIfTheyAddCpus() {
    JobId job = cluster.accepted(small().memoryPerCpu(false));
    cluster.update(job, JobChanges.builder().minNodes(3));
    assertEquals("cpu=3,mem=300M,node=3,billing=3", shown(job).tresRequested());
    cluster.update(job, JobChanges.builder().minNodes(2));
    assertEquals("cpu=3,mem=300M,node=2,billing=3", shown(job).tresRequested());
  }

  @Test
  void anUpdateOfABarredJobSkipsItsTresAndMail() {
    cluster.configure(config -> config.maxMemoryMiB(200).maxMemoryPerCpu(false));
    JobId job = cluster.accepted(small());
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE),
        cluster.update(job, JobChanges.builder().memoryMiB(300).mailType(2)));
    assertEquals(300, shown(job).minMemory());
    assertEquals("cpu=1,mem=100M,node=1,billing=1", shown(job).tresRequested());
    assertEquals(0, shown(job).mailType());
  }

  @Test
  void aRangeShowsItsUsableNodesUntilTheTresChange() {
    JobId job = cluster.accepted(small().maxNodes(3).excludedNodes("n2"));
    assertEquals(2, shown(job).numNodes());
    cluster.update(job, JobChanges.builder().priority(0));
    assertEquals(2, shown(job).numNodes());
    cluster.update(job, JobChanges.builder().memoryMiB(50));
    assertEquals(1, shown(job).numNodes());
  }

  @Test
  void aJobRequeuedAfterItsEndShowsTheTresOfItsLastRun() {
    JobId job = cluster.accepted(small().requeue(true));
    cluster.schedule();
    String held = shown(job).tresAllocated();
    cluster.sendLaunch(job);
    cluster.end(job, 0);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(job).build());
    assertEquals(List.of(), cluster.job(job).allocation());
    assertEquals(held, shown(job).tresAllocated());
  }

  @Test
  void onlyAResizeByCountChangesTheRequestedTres() {
    emulate("24.11");
    JobId job = cluster.accepted(small().minNodes(3).minCpus(3));
    cluster.schedule();
    cluster.update(job, JobChanges.builder().requiredNodes("n[1-2]"));
    assertEquals("cpu=3,mem=300M,node=3,billing=3", shown(job).tresRequested());
    cluster.update(job, JobChanges.builder().minNodes(1));
    assertEquals(shown(job).tresAllocated(), shown(job).tresRequested());
  }

  @Test
  void aPendingJobShowsAsMuchOfItsRangeAsThePartitionHas() {
    assertEquals(3, nodesOf(small().maxNodes(4)));
    assertEquals(1, nodesOf(small().maxNodes(3).taskCount(1)));
    assertEquals(1, nodesOf(small().maxNodes(3).bitFlags(RequestFlag.USE_MIN_NODES.bit())));
  }

  @Test
  void aRangeShowsNoMoreNodesThanItsReservationHas() {
    ReservationChanges two =
        ReservationChanges.builder()
            .name("two")
            .users("alice")
            .nodes("n[2-3]")
            .start(cluster.now())
            .durationMinutes(60)
            .build();
    cluster.createReservation(two);
    assertEquals(2, nodesOf(small().userName("alice").reservation("two").maxNodes(3)));
  }

  @Test
  void aJobSubmittedOnHoldShowsItsRequestUntilItHeadsTheQueue() {
    cluster.accepted(small().minNodes(3).minCpus(3).shareMode(ShareMode.ALONE));
    JobId job = cluster.accepted(small().maxNodes(3).priorityAsked(0));
    cluster.update(job, JobChanges.builder().priority(NoVal.INFINITE));
    assertEquals(1, shown(job).numNodes());
    cluster.schedule();
    assertEquals(3, shown(job).numNodes());
  }

  @ParameterizedTest
  @CsvSource({"24.05, 1", "24.11, 2"})
  void from2411AJobBeyondItsPartitionsLimitsIsTried(String release, long nodes) {
    cluster.configure(config -> config.release(release).maxMemoryMiB(50).maxMemoryPerCpu(false));
    assertEquals(nodes, nodesOf(small().maxNodes(2)));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, false"})
  void onlyAJobOfOneNodeKeepsItsTresWhenAllItsNodesFail(int nodes, boolean keeps) {
    JobId job = cluster.accepted(small().minNodes(nodes).minCpus(nodes).requeue(true));
    cluster.schedule();
    cluster.sendLaunch(job);
    String held = shown(job).tresAllocated();
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("n1"), NodeName.of("n2"), NodeName.of("n3")))
            .state(NodeState.DOWN.value())
            .reason("power")
            .build());
    assertEquals(List.of(), cluster.job(job).allocation());
    assertEquals(keeps ? held : null, shown(job).tresAllocated());
  }

  @Test
  void theCleanupAfterARequeueClearsTheAllocatedTres() {
    JobId job = cluster.accepted(small().requeue(true));
    cluster.schedule();
    cluster.sendLaunch(job);
    NodeName node = cluster.job(job).batchHost();
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(job).build());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(job).node(node).build());
    assertNull(shown(job).tresAllocated());
    emulate("22.05");
    assertEquals(1, JobRecords.start(cluster.state(), cluster.job(job)).allocatedNodes());
  }

  @ParameterizedTest
  @CsvSource({"24.11, 0, 0, 2", "24.11, 1, 0, 1", "24.11, 0, 3, 2", "26.05, 0, 3, 1"})
  void anOperatorsRangeGivesTheMostNodesIfTheJobHadNoMaximum(
      String release, int maxNodes, int tasks, int given) {
    emulate(release);
    JobRequest.Builder request = small().maxNodes(maxNodes);
    JobId job = cluster.accepted(tasks == 0 ? request : request.taskCount(tasks).minCpus(tasks));
    JobChanges range = JobChanges.builder().minNodes(1).maxNodes(2).build();
    UpdateJob.Builder update = UpdateJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    cluster.apply(update.jobId(job).changes(range).build());
    cluster.schedule();
    assertEquals(given, cluster.job(job).allocation().get(0).nodes().size());
  }

  @Test
  void largerTasksAreCountedWithTheNextNodeCount() {
    JobId job = cluster.accepted(small().taskCount(2).minCpus(2));
    cluster.update(job, JobChanges.builder().cpusPerTask(2));
    assertEquals("cpu=2,mem=200M,node=1,billing=2", shown(job).tresRequested());
    cluster.update(job, JobChanges.builder().minNodes(1));
    assertEquals("cpu=4,mem=400M,node=1,billing=4", shown(job).tresRequested());
  }

  private long nodesOf(JobRequest.Builder request) {
    return shown(cluster.accepted(request)).numNodes();
  }

  @Test
  void aTrialPrefersANodeThatSuffices() {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(0, nodes.get(0).toBuilder().cpus(2).coresPerSocket(2).build());
    cluster.configure(config -> config.nodes(nodes));
    assertEquals(1, shown(cluster.accepted(small().taskCount(4).minCpus(4))).numNodes());
  }

  @Test
  void anUntriedJobCountsTheCoresOfTheNodeWithTheMostCores() {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(0, nodes.get(0).toBuilder().cpus(8).coresPerSocket(4).threadsPerCore(2).build());
    nodes.set(1, nodes.get(1).toBuilder().cpus(8).coresPerSocket(8).build());
    cluster.configure(config -> config.nodes(nodes));
    assertEquals(2, nodesOf(small().taskCount(9).minCpus(9).tasksPerCore(1).priorityAsked(0)));
  }

  @Test
  void aJobThatNoLongerFitsHasNoTrial() {
    cluster.accepted(small().minNodes(3).minCpus(3).shareMode(ShareMode.ALONE));
    JobId job = cluster.accepted(small().taskCount(5).minCpus(5));
    cluster.schedule();
    cluster.update(job, JobChanges.builder().memoryMiB(2000));
    assertEquals(2, shown(job).numNodes());
  }
}
