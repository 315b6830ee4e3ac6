package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Format;
import baton.controller.model.GresGroup;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.rules.partition.ShownSharing;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobInfo;
import baton.protocol.type.BitString;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** select/linear with CR_Memory, on four nodes of 4 CPUs and 1000 MiB. */
final class LinearTest extends SelectionScene {
  LinearTest() {
    super(4);
  }

  @BeforeEach
  void configure() {
    cluster.configure(config ->
        config
            .selectType("select/linear")
            .selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit())
            .partitions(
                List.of(
                    partition("main").maxCpusPerNode(2).build(),
                    partition("yes").maxShare(3).build(),
                    partition("force").maxShare(0x8002).build())));
  }

  @Test
  void aPendingJobShowsItsSharingOnceItWasTried() {
    Job held = cluster.job(cluster.accepted(in("main").priorityAsked(0)));
    Job tried = cluster.job(cluster.accepted(in("main")));
    assertEquals("OK", ShownSharing.of(cluster.state(), held).sharedWord());
    assertEquals("NO", ShownSharing.of(cluster.state(), tried).sharedWord());
  }

  @Test
  void allCpusOfANodeCount() {
    assertEquals("n1,n2", nodesOf(in("main").taskCount(8).minCpus(8)));
  }

  @Test
  void theTightestRunComesFirst() {
    assertEquals("n3", nodesOf(in("main").requiredNodes("n3")));
    assertEquals("n4", nodesOf(in("main")));
  }

  @Test
  void aJobSharesWithOneOfItsSizeOnceNoNodeIsIdle() {
    assertEquals("n1", nodesOf(in("force")));
    assertEquals("n2,n3", nodesOf(in("force").minNodes(2).minCpus(2)));
    assertEquals("n4", nodesOf(in("force")));
    assertEquals("n2,n3", nodesOf(in("force").minNodes(2).minCpus(2).shareMode(ShareMode.ALONE)));
  }

  @Test
  void theNewJobsPartitionLimitsTheJobsOfAllPartitions() {
    assertEquals("n1", nodesOf(in("force").requiredNodes("n1")));
    assertEquals("n1", nodesOf(in("yes").requiredNodes("n1").shareMode(ShareMode.SHARED)));
    assertEquals("", nodesOf(in("force").requiredNodes("n1")));
  }

  @Test
  void beforeFormat5AJobSharesWithinItsPartition() {
    cluster = Fixture.withNodes(2, Format.V4);
    configure();
    assertEquals("n1", nodesOf(in("yes").shareMode(ShareMode.SHARED)));
    assertEquals("n2", nodesOf(in("force")));
    assertEquals("n2", nodesOf(in("force")));
  }

  @Test
  void aJobThatDidNotAskToShareKeepsItsNode() {
    assertEquals("n1", nodesOf(in("yes")));
    assertEquals("", nodesOf(in("force").requiredNodes("n1")));
  }

  @Test
  void memoryIsNotShared() {
    assertEquals("n1", nodesOf(in("force").memoryMiB(901)));
    assertEquals("", nodesOf(in("force").requiredNodes("n1")));
  }

  @Test
  void aJobWithoutMemoryForAllCpusShowsResourcesBesideADrainedNode() {
    cluster.setNode(NodeName.of("n4"), NodeFlag.DRAIN.bit());
    JobRequest.Builder large = in("main").memoryPerCpu(true).memoryMiB(600);
    JobId one = cluster.accepted(large);
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(one).reason());
    assertNull(cluster.job(one).stateDescription());
    assertEquals("n1", nodesOf(in("main")));
  }

  @ParameterizedTest
  @CsvSource({"n[1-4], NODE_NOT_AVAILABLE", "n[1-3], RESOURCES"})
  void aJobWithoutMemoryForAllCpusBlamesAReservationThatLeavesItNoNode(
      String reserved, JobReason reason) {
    cluster.createReservation(
        ReservationChanges.builder()
            .name("his")
            .users("root")
            .nodes(reserved)
            .start(cluster.now())
            .durationMinutes(60)
            .build());
    JobId one = cluster.accepted(in("main").memoryPerCpu(true).memoryMiB(600));
    cluster.schedule();
    assertEquals(reason, cluster.job(one).reason());
  }

  @Test
  void aJobWithWholeNodesShowsThatItHasNoneOfTheirGpus() {
    Job whole = started(in("main").minNodes(3).maxNodes(3).minCpus(3));
    Job sharing = started(in("force"));
    addGpus("n1", "a100");
    addGpus("n2", "t4");
    addGpus("n4", "t4");
    assertEquals("gpu:a100:0,gpu:t4:0,gpu:0", detail(whole).gresTotal());
    assertEquals(
        Arrays.asList("gpu:a100:0(IDX:)", "gpu:t4:0(IDX:)", null), detail(whole).gresDetail());
    assertEquals(List.of(), detail(sharing).gresDetail());
  }

  @Test
  void aShrunkJobShowsNoGpusThatItLacks() {
    Job whole = started(in("main").minNodes(2).maxNodes(2).minCpus(2));
    addGpus("n1", "a100");
    cluster.update(whole.id(), JobChanges.builder().minNodes(1));
    Job shrunk = cluster.job(whole.id());
    assertEquals(1, shrunk.allocation().get(0).nodes().size());
    assertNull(detail(shrunk).gresTotal());
  }

  private Job started(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }

  private void addGpus(String name, String type) {
    GresGroup group =
        GresGroup.builder().type(type).count(2).devices(BitString.ofIndices(2, 0, 1)).build();
    NodeGres gpus = NodeGres.builder().name("gpu").count(2).groups(List.of(group)).build();
    Node node = cluster.state().nodes().require(NodeName.of(name));
    cluster.show(state -> state.with(node.toBuilder().gres(List.of(gpus)).build()));
  }

  private JobInfo detail(Job job) {
    int showDetail = 2;
    return JobView.of(
        cluster.state(),
        job,
        new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, showDetail, cluster.now()));
  }

  @Test
  void gresPerJobAreRefused() {
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_UNSUPPORTED_GRES),
        cluster.submit(in("main").tresPerJob("gres:gpu:1").build()));
  }

  @Test
  void aTreeSkipsNodesThatAreTooSmall() {
    shrinkFirstNode();
    cluster.configure(
        config -> config.release("22.05").topologies(List.of(TestTopologies.islands(4, 4))));
    assertEquals("n2,n3", nodesOf(onTwoNodes(8)));
  }

  @Test
  void aJobThatWouldSpanSeparateTreesIsRefused() {
    cluster.configure(
        config -> config.release("22.05").topologies(List.of(TestTopologies.islands(4, 1))));
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(onTwoNodes(2).build()));
  }

  @Test
  void aSmallRequiredNodeCountsWithItsOwnCpus() {
    shrinkFirstNode();
    assertInstanceOf(
        Reply.JobFailed.class, cluster.submit(onTwoNodes(6).requiredNodes("n1").build()));
    assertEquals("n1,n4", nodesOf(onTwoNodes(5).requiredNodes("n1")));
  }

  private void shrinkFirstNode() {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(0, nodes.get(0).toBuilder().cpus(1).coresPerSocket(1).build());
    cluster.configure(config -> config.nodes(nodes));
  }

  private static JobRequest.Builder onTwoNodes(int tasks) {
    return in("main").minNodes(2).maxNodes(2).taskCount(tasks).minCpus(tasks);
  }

  @Test
  void givenTasksDoNotLimitARange() {
    assertEquals("n1,n2", nodesOf(in("main").maxNodes(2).taskCount(1)));
  }

  @Test
  void impliedTasksDoNotLimitARange() {
    assertEquals("n1,n2", nodesOf(in("main").maxNodes(2).tasksPerNode(1).taskCount(1)));
  }

  @ParameterizedTest
  @CsvSource({"24.11, n2", "26.05, n1"})
  void laterReleasesShareTheFirstKindOfNodeBeforeTheyTryTheNext(String release, String second) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(0, nodes.get(0).toBuilder().realMemoryMiB(900).build());
    cluster.configure(config -> config.release(release).nodes(nodes));
    assertEquals("n1", nodesOf(in("force")));
    assertEquals(second, nodesOf(in("force")));
  }

  @Test
  void aSlotIsChosenAmongAllKindsOfNodes() {
    shrinkFirstNode();
    JobRequest.Builder busy = in("main").requiredNodes("n[2-4]").minNodes(3).minCpus(3);
    assertEquals("n2,n3,n4", nodesOf(busy.timeLimitMinutes(10)));
    assertEquals("", nodesOf(onTwoNodes(2).requiredNodes("n2")));
    assertEquals("n1", nodesOf(in("main")));
  }
}
