package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.QosFlag;
import baton.controller.scheduler.ImmediateStart;
import baton.controller.scheduler.queue.RequestShape;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A limit of one node, for jobs that may take more. The second node is the heavier one. */
class NodeRangesTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private void limitToOneNode(String release) {
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    NodeDefinition light = nodes.get(0).toBuilder().features("b").build();
    NodeDefinition heavy = nodes.get(1).toBuilder().weight(9).features("a").build();
    limited.configure(config -> config.release(release).nodes(List.of(light, heavy)));
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("4=1")));
  }

  private static JobRequest.Builder tasks(int count) {
    return Fixture.batch().maxNodes(0).taskCount(count).minCpus(count);
  }

  private JobId scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private List<String> nodesOf(JobId id) {
    return cluster.job(id).allocation().stream()
        .flatMap(run -> run.nodes().stream())
        .map(share -> share.node().value())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aJobPassesOverAPartlyUsedNodeThatWouldTakeItBeyondItsLimit(String release) {
    limitToOneNode(release);
    assertEquals(List.of("n1"), nodesOf(scheduled(tasks(3))));
    assertEquals(List.of("n2"), nodesOf(scheduled(tasks(2))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aJobAwaitsRoomOnOneNodeIfOnlyTwoHaveEnough(String release) {
    limitToOneNode(release);
    scheduled(tasks(3));
    scheduled(tasks(3));
    assertEquals(JobReason.RESOURCES, cluster.job(scheduled(tasks(2))).reason());
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aJobThatALoweredLimitLeavesTooFewNodesWaitsForItAndBlocksNobody(String release) {
    limited.configure(config -> config.release(release));
    JobId wide = cluster.accepted(tasks(5));
    limitToOneNode(release);
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_NODE_PER_JOB, cluster.job(wide).reason());
    assertEquals(List.of("n1"), nodesOf(scheduled(tasks(1))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aNewJobThatNeedsMoreNodesThanItsLimitIsRefused(String release) {
    limitToOneNode(release);
    assertRefused(tasks(5));
    assertRefused(tasks(5).maxNodes(2));
    assertRefused(tasks(4).tasksPerNode(2));
    assertRefused(tasks(2).features("[a*1&b*1]"));
  }

  @Test
  void anImmediateJobThatNeedsMoreNodesThanItsLimitLacksNodes() {
    Job wide = cluster.job(cluster.accepted(tasks(5)));
    limitToOneNode("24.11");
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        ImmediateStart.of(cluster.state(), wide, cluster.now()).hindrance());
  }

  @Test
  void aJobThatAsksForMoreNodesThanItsLimitIsQueued() {
    limitToOneNode("24.11");
    JobId wide = scheduled(tasks(5).minNodes(2).maxNodes(2));
    assertEquals(JobReason.QOS_MAX_NODE_PER_JOB, cluster.job(wide).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "per job, QOS_MAX_NODE_PER_JOB",
    "per user, QOS_MAX_NODE_PER_USER",
    "own, ASSOC_MAX_NODE_PER_JOB",
    "group, ASSOC_GRP_NODE"
  })
  void anOperatorsNodeCountPassesNoLimitThatTheJobExceedsAlone(String kind, JobReason reason) {
    TresAmounts one = TresAmounts.of("4=1");
    switch (kind) {
      case "per job" -> limited.qos(qos -> qos.maxTresPerJob(one));
      case "per user" -> limited.qos(qos -> qos.maxTresPerUser(one));
      case "own" -> limited.alice(own -> own.maxTresPerJob(one));
      default -> limited.account(account -> account.groupTres(one));
    }
    assertEquals(reason, cluster.job(widenedByRoot()).reason());
  }

  @Test
  void anOperatorsNodeCountPassesALimitThatOthersHaveFilled() {
    limited.account(account -> account.groupTres(TresAmounts.of("4=1")));
    scheduled(tasks(4));
    JobId id = scheduled(tasks(1).maxNodes(2));
    assertEquals(JobReason.ASSOC_GRP_NODE, cluster.job(id).reason());
    resizeAsRoot(id, 1);
    assertEquals(List.of("n2"), nodesOf(id));
  }

  @Test
  void anOperatorsNodeCountPassesALimitThatSlurmctldOverlooks() {
    limited.qos(one -> one.maxTresPerUser(TresAmounts.of("4=2")));
    limited.alice(own -> own.maxTresPerJob(TresAmounts.of("4=1")));
    assertEquals(List.of("n1", "n2"), nodesOf(widenedByRoot()));
  }

  @Test
  void beforeFormat5AnOperatorsNodeCountPassesEveryLimit() {
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("4=1")));
    Job job = cluster.job(widenedByRoot());
    ClusterState state = cluster.state();
    state = state.with(state.facts().toBuilder().format(Format.V4).build());
    StartLimits limits = new StartLimits(state, cluster.now(), (any, where) -> Optional.empty());
    assertNull(limits.of(job, job.partition()));
  }

  @ParameterizedTest
  @CsvSource({"26.05, 1, n1", "26.05, 2, n2", "24.11, 1, n2"})
  void aLimitOfOneNodeGivesAJobOfOneCpuTheFirstThatFits(String release, int limit, String node) {
    limited.configure(config -> config.release(release));
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of("4=" + limit)));
    assertEquals(List.of("n2"), nodesOf(scheduled(tasks(3).requiredNodes("n2"))));
    assertEquals(List.of(node), nodesOf(scheduled(tasks(1).taskCount(0))));
  }

  private JobId widenedByRoot() {
    JobId id = cluster.accepted(tasks(2).maxNodes(1));
    resizeAsRoot(id, 2);
    return id;
  }

  private void resizeAsRoot(JobId id, int nodes) {
    JobChanges size = JobChanges.builder().minNodes(nodes).maxNodes(nodes).build();
    UpdateJob.Builder update = UpdateJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    cluster.apply(update.jobId(id).changes(size).build());
    cluster.schedule();
  }

  @Test
  void aJobThatAsksForMoreNodesThanItsLimitGetsNoTrial() {
    limited.alice(one -> one.groupTres(TresAmounts.of("4=0")));
    Job wide = cluster.job(scheduled(tasks(5)));
    assertEquals(JobReason.ASSOC_GRP_NODE, wide.reason());
    assertEquals(0, wide.trialNodes());
  }

  @Test
  void countedFeaturesMustFitMaxNodes() {
    limitToOneNode("24.11");
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("4=2")));
    cluster.accepted(tasks(2).features("[a*1&b*1]"));
    limited.partition(partition -> partition.maxNodes(1));
    assertRefused(tasks(2).features("[a*1&b*1]"));
  }

  @Test
  void aQosThatLiftsMaxNodesLeavesTheRangeWhole() {
    limited.partition(partition -> partition.maxNodes(1));
    limited.qos(one -> one.flags(QosFlag.PARTITION_MAX_NODES.bit()));
    assertEquals(List.of("n1", "n2"), nodesOf(scheduled(tasks(5).maxNodes(2))));
  }

  @Test
  void aQosThatLiftsMaxNodesAllowsTheNodesThatTasksImply() {
    limited.configure(config -> config.release("24.11"));
    limited.partition(partition -> partition.maxNodes(1));
    limited.qos(one -> one.flags(QosFlag.PARTITION_MAX_NODES.bit()));
    assertRefused(tasks(5));
    limited.configure(config -> config.release("26.05"));
    JobId first = scheduled(tasks(5));
    assertEquals(List.of("n1", "n2"), nodesOf(first));
    JobId second = scheduled(tasks(5));
    assertEquals(JobReason.RESOURCES, cluster.job(second).reason());
    assertNotEquals(0, cluster.job(second).priority());
  }

  @Test
  void aJobWaitsForAGroupLimitAboveAWiderOne() {
    limited.alice(one -> one.groupTres(TresAmounts.of("4=2")));
    limited.account(one -> one.groupTres(TresAmounts.of("4=1")));
    assertWaitsFor(JobReason.ASSOC_GRP_NODE);
    limited.alice(one -> one.groupTres(null));
    assertRefused(tasks(5));
  }

  @Test
  void aJobWaitsForItsAssociationsLimitUnderAQosLimitPerUser() {
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of("4=1")));
    assertRefused(tasks(5));
    limited.qos(one -> one.maxTresPerUser(TresAmounts.of("4=2")));
    assertWaitsFor(JobReason.ASSOC_MAX_NODE_PER_JOB);
  }

  private void assertWaitsFor(JobReason limit) {
    Job wide = cluster.job(cluster.accepted(tasks(5)));
    assertEquals(
        SlurmError.ESLURM_ACCOUNTING_POLICY,
        ImmediateStart.of(cluster.state(), wide, cluster.now()).hindrance());
    cluster.schedule();
    assertEquals(limit, cluster.job(wide.id()).reason());
  }

  private void assertRefused(JobRequest.Builder request) {
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, cluster.submit(request.build())).error());
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11"})
  void aJobWithACountedFeatureAwaitsRoomWithinItsLimit(String release) {
    limitToOneNode(release);
    assertEquals(List.of("n1"), nodesOf(scheduled(tasks(3))));
    JobId counted = scheduled(tasks(2).features("b*1"));
    assertEquals(JobReason.RESOURCES, cluster.job(counted).reason());
  }

  @Test
  void aFailedSelectionSaysNothingAboutAJobOfAnotherAssociation() {
    Job job = cluster.job(cluster.accepted(tasks(2)));
    Job other = job.toBuilder().associationId(AssociationId.of(4)).build();
    Partition partition = cluster.state().partitions().require(job.partition());
    assertNotEquals(RequestShape.of(job, partition), RequestShape.of(other, partition));
  }
}
