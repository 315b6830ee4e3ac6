package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sockets of a job's tasks and GPUs. Each of a node's two sockets has 4 cores and 2 GPUs. */
final class TasksPerSocketTest {
  private static final long BOUND = RequestFlag.GRES_ENFORCE_BINDING.bit();

  @ParameterizedTest
  @CsvSource({
    "24.11, 2, true, '{0, 4}'",
    "24.11, 1, true, '{0, 4}'",
    "24.11, 1, false, '{0, 4}'",
    "26.05, 1, true, '{0, 4}'",
    "22.05, 2, true, '{0} {0}'",
    "22.05, 1, false, '{0, 4}'"
  })
  void gpusDoNotLiftTheLimit(String release, int nodes, boolean bound, String expected) {
    JobRequest.Builder request =
        twoTasks().tresPerJob(gpus(release, 2)).bitFlags(bound ? BOUND : 0);
    assertEquals(expected, coresOf(cluster(release, nodes), request));
  }

  @ParameterizedTest
  @CsvSource({"22.05", "24.11"})
  void oneBoundGpuServesOneSocket(String release) {
    JobRequest.Builder request = twoTasks().tresPerNode(gpus(release, 1)).bitFlags(BOUND);
    assertEquals("{0} {0}", coresOf(cluster(release, 2), request));
    Reply reply = cluster(release, 1).submit(request.build());
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, reply).error());
  }

  /** One socket has enough GPUs, but too few cores. */
  @ParameterizedTest
  @CsvSource({"24.11", "26.05"})
  void aBoundJobIsAcceptedIfItsTasksSpreadItsGpus(String release) {
    JobRequest.Builder request =
        Fixture.batch().taskCount(6).minCpus(6).tresPerJob(gpus(release, 2)).bitFlags(BOUND);
    assertEquals("{0, 1, 2, 4, 5, 6}", coresOf(cluster(release, 1), request));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 6", "26.05, 6", "24.11, 4", "24.11, 8", "24.11, 9", "22.05, 6"})
  void aWaitingBoundJobShowsTheNodesThatItGets(String release, int tasks) {
    Fixture cluster = cluster(release, 3);
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .taskCount(tasks)
                .minCpus(tasks)
                .tresPerJob(gpus(release, 2))
                .bitFlags(BOUND));
    long shown = cluster.job(id).trialNodes();

    cluster.schedule();

    assertEquals(cluster.job(id).allocation().getFirst().nodes().size(), shown);
  }

  /** Paired with CPUs, only the large node serves. Unpaired, the two have eight CPUs. */
  @Test
  void aBoundJobIsRefusedIfItsNodesWouldHaveToBindDifferently() {
    Fixture cluster = cluster("24.11", 2);
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    NodeDefinition small =
        nodes.getLast().toBuilder().cpus(4).coresPerSocket(2).gres("gpu:2").build();
    cluster.configure(config -> config.nodes(List.of(nodes.getFirst(), small)));
    GresLine.Builder one = GresLine.builder().name("gpu").count(1).flags(GresFlag.HAS_FILE.bit());
    List<GresLine> lines = Stream.of("0-1", "2-3").map(near -> one.cores(near).build()).toList();
    cluster.register(small.name(), told -> told.sockets(2).coresPerSocket(2).gres(lines));
    JobRequest.Builder request =
        Fixture.batch().minNodes(2).maxNodes(2).tresPerJob("gres/gpu:3").bitFlags(BOUND);
    assertInstanceOf(
        Reply.JobFailed.class, cluster.submit(request.taskCount(9).minCpus(9).build()));
    assertEquals("{0, 1, 2, 3} {0, 1, 2, 3}", coresOf(cluster, request.taskCount(8).minCpus(8)));
  }

  @Test
  void aJobStartsIfItsMemorySufficesForOneWholeSocket() {
    Fixture cluster = cluster("24.11", 1);
    int bySocket = SelectTypeParameter.CR_SOCKET.bit() | SelectTypeParameter.CR_MEMORY.bit();
    cluster.configure(config -> config.selectTypeParameters(bySocket));
    JobRequest.Builder request =
        twoTasks().tresPerJob("gres/gpu:1").memoryPerCpu(true).memoryMiB(200);
    assertEquals("{0, 1, 2, 3}", coresOf(cluster, request));
  }

  private static JobRequest.Builder twoTasks() {
    return Fixture.batch().taskCount(2).minCpus(2).tasksPerSocket(1);
  }

  private static String gpus(String release, int count) {
    return (release.equals("22.05") ? "gres:gpu:" : "gres/gpu:") + count;
  }

  private static String coresOf(Fixture cluster, JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id).allocation().getFirst().nodes().stream()
        .map(node -> node.cores().toBitSet().toString())
        .collect(Collectors.joining(" "));
  }

  private static Fixture cluster(String release, int nodeCount) {
    Fixture cluster = Fixture.withNodes(nodeCount);
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().cpus(8).sockets(2).gres("gpu:4").build())
            .toList();
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(config ->
        config
            .release(release)
            .selectTypeParameters(SelectTypeParameter.CR_CORE.bit())
            .nodes(nodes)
            .parameters(List.of(types)));
    GresLine.Builder pair = GresLine.builder().name("gpu").count(2).flags(GresFlag.HAS_FILE.bit());
    List<GresLine> lines = Stream.of("0-3", "4-7").map(near -> pair.cores(near).build()).toList();
    for (NodeName node : cluster.state().nodes().keys()) {
      cluster.register(node, told -> told.cpus(8).sockets(2).coresPerSocket(4).gres(lines));
    }
    return cluster;
  }
}
