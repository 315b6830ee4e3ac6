package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A whole-node job to which MaxMemPerCPU gives more CPUs than the partition's first node has. */
final class WholeNodeMemoryTest {
  private final Fixture cluster = Fixture.withNodes(2);

  WholeNodeMemoryTest() {
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    NodeDefinition small =
        nodes.get(0).toBuilder().cpus(1).sockets(1).coresPerSocket(1).threadsPerCore(1).build();
    cluster.configure(config ->
        config.maxMemoryMiB(10).maxMemoryPerCpu(true).nodes(List.of(small, nodes.get(1))));
  }

  @Test
  void startsOnALargerNode() {
    JobId id = cluster.accepted(exclusive(20));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(cluster.state().config().nodes().get(1).name(), cluster.job(id).batchHost());
  }

  @Test
  void isRefusedIfNoNodeHasTheCpus() {
    Reply reply = cluster.submit(exclusive(900).build());
    assertEquals(
        "CPU count per node can not be satisfied",
        assertInstanceOf(Reply.JobFailed.class, reply).text());
  }

  private static JobRequest.Builder exclusive(long memoryMiB) {
    return Fixture.batch().shareMode(0).memoryMiB(memoryMiB);
  }

  @ParameterizedTest
  @CsvSource({"24.05, RUNNING", "24.11, PENDING"})
  void from2411TheLargestNodeCountsAgainstMaxMemPerNode(String release, JobState state) {
    cluster.configure(config -> config.release(release).maxMemoryPerCpu(false));
    JobId id = cluster.accepted(exclusive(10).memoryPerCpu(true));
    cluster.schedule();
    assertEquals(state, cluster.job(id).state());
  }
}
