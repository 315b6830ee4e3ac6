package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.query.AllocationAnswers;
import baton.controller.rules.step.TasksPerNode;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A script and salloc are told how many tasks each node is for: mpirun starts so many. */
class TasksPerNodeTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void configure() {
    List<NodeName> names = List.of(NodeName.of("n1"), NodeName.of("n2"));
    List<NodeDefinition> nodes = names.stream().map(TasksPerNodeTest::defined).toList();
    cluster.configure(config -> config.nodes(nodes));
    for (NodeName name : names) {
      cluster.register(
          name,
          told -> told.cpus(16).sockets(2).coresPerSocket(4).threadsPerCore(2).realMemoryMiB(4000));
    }
  }

  private static NodeDefinition defined(NodeName name) {
    return NodeDefinition.builder()
        .name(name)
        .cpus(16)
        .sockets(2)
        .coresPerSocket(4)
        .threadsPerCore(2)
        .realMemoryMiB(4000)
        .build();
  }

  private static JobRequest.Builder twoNodes() {
    return Fixture.batch().minNodes(2).maxNodes(2).minCpus(2);
  }

  private Job running(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }

  private void assertTold(String tasks, JobRequest.Builder request) {
    Job job = running(request);
    List<String> expected = List.of("SLURM_TASKS_PER_NODE=" + tasks);
    assertEquals(
        expected,
        BatchEnvironment.of(cluster.state(), job, List.of(), Release.NEWEST).stream()
            .filter(variable -> variable.startsWith("SLURM_TASKS_PER_NODE="))
            .toList());
    assertEquals(
        expected,
        AllocationAnswers.granted(cluster.state(), job, Release.NEWEST, null).environment());
  }

  @Test
  void withoutANumberAsManyAsFit() {
    assertTold("16(x2)", twoNodes().shareMode(0));
  }

  @Test
  void threadsThatWereNotAskedForRunNone() {
    assertTold("4(x2)", twoNodes().shareMode(0).threadsPerCore(1).cpusPerTask(2).minCpus(4));
  }

  @Test
  void aNumberForEachNodeHolds() {
    assertTold("3(x2)", twoNodes().shareMode(0).tasksPerNode(3).minCpus(6));
  }

  @Test
  void overcommittedTasksAreAllCounted() {
    assertTold("10(x2)", twoNodes().overcommit(true).taskCount(20));
  }

  @Test
  void packedTasksFillTheFirstNode() {
    long packed = TaskDistribution.BLOCK | TaskDistribution.PACK_NODES;
    assertTold("9,1", twoNodes().shareMode(0).taskCount(10).minCpus(10).taskDistribution(packed));
  }

  @Test
  void aComponentWithoutANumberHasAsManyAsFit() {
    Job job = running(twoNodes().shareMode(0));
    assertComponentHas("16(x2)", job, Release.V24_11);
    assertComponentHas("16(x2)", job, Release.V26_05);
  }

  @Test
  void aComponentsDistributionCountsFrom2605() {
    long packed = TaskDistribution.BLOCK | TaskDistribution.PACK_NODES;
    Job job = running(twoNodes().shareMode(0).taskCount(10).minCpus(10).taskDistribution(packed));
    assertComponentHas("5(x2)", job, Release.V24_11);
    assertComponentHas("9,1", job, Release.V26_05);
  }

  @Test
  void aComponentsTasksFillItsNodesIn2205() {
    Job job = running(twoNodes().taskCount(2).tasksPerNode(4));
    cluster.configure(config -> config.release("22.05"));
    assertComponentHas("4(x2)", job, Release.V22_05);
    cluster.configure(config -> config.release("24.11"));
    assertComponentHas("1(x2)", job, Release.V24_11);
  }

  private void assertComponentHas(String tasks, Job job, Release release) {
    assertEquals(
        List.of("SLURM_TASKS_PER_NODE_HET_GROUP_" + job.hetOffset() + "=" + tasks),
        HetEnvironment.of(cluster.state(), List.of(job), release).stream()
            .filter(variable -> variable.startsWith("SLURM_TASKS_PER_NODE_HET"))
            .toList());
  }

  @Test
  void billionsAreNotDealtOneByOne() {
    Job job = running(twoNodes());
    JobRequest many = job.request().toBuilder().overcommit(true).taskCount(4_000_000_001L).build();
    assertEquals(
        "2000000001,2000000000",
        TasksPerNode.of(cluster.state(), many, job.allocation().get(0).nodes()));
  }
}
