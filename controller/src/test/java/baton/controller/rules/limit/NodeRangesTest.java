package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.scheduler.queue.RequestShape;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A limit of one node, for jobs without --nodes. The second node is the heavier one. */
class NodeRangesTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private void limitToOneNode(String release) {
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    NodeDefinition heavy = nodes.get(1).toBuilder().weight(9).features("a").build();
    limited.configure(config -> config.release(release).nodes(List.of(nodes.get(0), heavy)));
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
  void aJobThatNoNodeHoldsWaitsForTheLimitAndBlocksNobody(String release) {
    limitToOneNode(release);
    assertEquals(JobReason.QOS_MAX_NODE_PER_JOB, cluster.job(scheduled(tasks(5))).reason());
    assertEquals(List.of("n1"), nodesOf(scheduled(tasks(1))));
  }

  @Test
  void overcommittedTasksAndCountedFeaturesGetNoHighestNumber() {
    limitToOneNode("26.05");
    Job job = cluster.job(cluster.accepted(tasks(3)));
    assertEquals(1, mostNodes(job, tasks(3)));
    assertEquals(0, mostNodes(job, tasks(3).overcommit(true).minCpus(1)));
    assertEquals(0, mostNodes(job, tasks(3).features("a*1")));
  }

  private long mostNodes(Job job, JobRequest.Builder request) {
    Job asking = job.toBuilder().request(request.build()).build();
    Partition partition = cluster.state().partitions().require(job.partition());
    return NodeRanges.within(cluster.state(), asking, partition).maxNodes();
  }

  @Test
  void aFailedSelectionSaysNothingAboutAJobOfAnotherAssociation() {
    Job job = cluster.job(cluster.accepted(tasks(2)));
    Job other = job.toBuilder().associationId(AssociationId.of(4)).build();
    Partition partition = cluster.state().partitions().require(job.partition());
    assertNotEquals(RequestShape.of(job, partition), RequestShape.of(other, partition));
  }
}
