package baton.controller.rules.step;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The CPUs that a job is told to have. */
class ReportedCpusTest {
  private static final int THREADS = 0x8000;

  @ParameterizedTest
  @CsvSource({"2, 1, 7", "2, 3, 5", "1, 1, 3"})
  void specializedThreadsAreLeftOutOnce(int threadsPerCore, int kept, int told) {
    assertTold(told, threadsPerCore, Fixture.batch().coreSpecialization(THREADS | kept));
  }

  @Test
  void oneTaskPerCoreLimitsOnlyAJobWithSpecializedCores() {
    assertTold(3, 2, Fixture.batch().tasksPerCore(1).coreSpecialization(1));
    assertTold(6, 2, Fixture.batch().coreSpecialization(1));
    assertTold(8, 2, Fixture.batch().tasksPerCore(1));
  }

  @Test
  void theCpusOfGpusMayBeAllThreadsOfSpecializedCores() {
    ClusterState state = Fixture.withNodes(1).state();
    NodeAllocation share =
        NodeAllocation.builder()
            .node(NodeName.of("n1"))
            .cores(BitString.full(3))
            .cpuCount(6)
            .build();
    JobRequest.Builder request = Fixture.batch().tasksPerCore(1).coreSpecialization(1);
    assertEquals(3, ReportedCpus.of(state, request.build(), share));
    assertEquals(6, ReportedCpus.of(state, request.tresPerJob("gres/gpu:1").build(), share));
  }

  private static void assertTold(int told, int threadsPerCore, JobRequest.Builder request) {
    Fixture cluster = Fixture.withNodes(1);
    NodeName name = NodeName.of("n1");
    int cpus = 4 * threadsPerCore;
    NodeDefinition node =
        NodeDefinition.builder()
            .name(name)
            .cpus(cpus)
            .coresPerSocket(4)
            .threadsPerCore(threadsPerCore)
            .realMemoryMiB(1000)
            .build();
    Parameter allowed = Parameter.builder().name("AllowSpecResourcesUsage").value("YES").build();
    cluster.configure(config -> config.nodes(List.of(node)).parameters(List.of(allowed)));
    cluster.register(name, host -> host.cpus(cpus).threadsPerCore(threadsPerCore));
    JobId id = cluster.accepted(request.shareMode(0));
    cluster.schedule();
    Job job = cluster.job(id);
    NodeAllocation share = job.allocation().get(0).nodes().get(0);
    assertEquals(told, ReportedCpus.of(cluster.state(), job.request(), share));
    assertEquals(
        String.valueOf(told), TasksPerNode.of(cluster.state(), job.request(), List.of(share)));
  }
}
