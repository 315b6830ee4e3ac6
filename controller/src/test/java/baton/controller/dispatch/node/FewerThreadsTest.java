package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.journal.JobText;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.query.AllocationAnswers;
import baton.controller.query.JobHoldings;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.Identity;
import baton.protocol.type.Ints;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Threads that come with a job's cores but were not asked for do not count as its CPUs. */
class FewerThreadsTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(1);

  /** On a node of four cores with four threads each. */
  private Job running(String parameters, int tasks, int threads) {
    NodeDefinition node =
        NodeDefinition.builder()
            .name(N1)
            .cpus(16)
            .coresPerSocket(4)
            .threadsPerCore(4)
            .realMemoryMiB(4000)
            .build();
    cluster.configure(
        config -> config.nodes(List.of(node)).selectTypeParameters(Integer.decode(parameters)));
    cluster.register(
        N1, told -> told.cpus(16).coresPerSocket(4).threadsPerCore(4).realMemoryMiB(4000));
    JobRequest.Builder request =
        Fixture.batch().taskCount(tasks).minCpus(tasks).threadsPerCore(threads).memoryPerCpu(true);
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }

  @ParameterizedTest
  @CsvSource({"0x14, 2, 1, 2", "0x14, 3, 2, 4", "0x14, 2, 65534, 4", "0x11, 2, 1, 2"})
  void aJobIsToldTheCpusThatItCanUse(String parameters, int tasks, int threads, int cpus) {
    Job job = running(parameters, tasks, threads);
    Ints told = Ints.copyOf(List.of(cpus));
    BatchJobLaunch launch =
        (BatchJobLaunch)
            NodeMessages.batchLaunch(
                    cluster.state(),
                    job,
                    Identity.builder().build(),
                    Release.V24_11,
                    new byte[0],
                    JobText.ofEnvironment(List.of("A=b")))
                .body();
    assertEquals(told, launch.cpusPerNode());
    assertEquals(
        told, AllocationAnswers.granted(cluster.state(), job, Release.V24_11, null).cpusPerNode());
    assertEquals(told, JobHoldings.of(cluster.state(), job, Release.V24_11).cpuArrayValues());
  }

  @ParameterizedTest
  @CsvSource({"0x11, 2, 1, 200", "0x11, 1, 1, 100", "0x14, 2, 1, 200", "0x14, 4, 2, 400"})
  void memoryComesWithEachOfThem(String parameters, int tasks, int threads, long memoryMiB) {
    Job job = running(parameters, tasks, threads);
    assertEquals(
        memoryMiB, NodeResources.heldBy(job.allocation().get(0).nodes().get(0)).memoryMiB());
  }

  @Test
  void theTotalOfItsResourcesIsWhatItAskedFor() {
    Job job = running("0x14", 3, 65534);
    assertEquals(3, JobHoldings.of(cluster.state(), job, Release.V24_11).cpuCount());
  }
}
