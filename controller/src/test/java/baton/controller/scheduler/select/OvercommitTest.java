package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The CPUs of a job with --overcommit under CR_CPU. */
class OvercommitTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @ParameterizedTest
  @CsvSource({"2, 2, 4, 2", "1, 2, 4, 1", "2, 1, 4, 1", "2, 2, 1, 1"})
  void severalSocketsBringASecondThread(int threads, int sockets, int tasks, int cpus) {
    assertEquals(cpus, cpus(threads, Fixture.batch().socketsPerNode(sockets).taskCount(tasks)));
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 1", "2, 4, 2", "2, 1, 1"})
  void aMinimumBringsNoSecondCore(int threads, int tasks, int cpus) {
    assertEquals(cpus, cpus(threads, Fixture.batch().minCpusPerNode(4).taskCount(tasks)));
  }

  private long cpus(int threads, JobRequest.Builder request) {
    NodeName name = NodeName.of("n1");
    NodeDefinition node =
        NodeDefinition.builder()
            .name(name)
            .cpus(8 * threads)
            .sockets(2)
            .coresPerSocket(4)
            .threadsPerCore(threads)
            .realMemoryMiB(4000)
            .build();
    cluster.configure(config -> config.nodes(List.of(node)).selectTypeParameters(0x11));
    cluster.register(
        name,
        told ->
            told.cpus(8 * threads)
                .sockets(2)
                .coresPerSocket(4)
                .threadsPerCore(threads)
                .realMemoryMiB(4000));
    JobId id = cluster.accepted(request.overcommit(true));
    cluster.schedule();
    return JobTres.held(cluster.state(), cluster.job(id)).tres().cpus();
  }
}
