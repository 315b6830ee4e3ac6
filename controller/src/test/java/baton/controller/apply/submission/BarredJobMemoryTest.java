package baton.controller.apply.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.model.flag.RequestFlag;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MaxMemPerCPU adds no CPUs to a new job that its partition keeps waiting. */
final class BarredJobMemoryTest {
  private static final int LIMIT_MIB = 10;

  private final Fixture cluster = Fixture.withNodes(3);
  private final NodeDefinition node = cluster.state().config().nodes().get(0);
  private final int tooManyCpus = node.cpus() + 1;

  private void configure(String release, UnaryOperator<Partition.Builder> edit) {
    Partition partition = cluster.state().config().partitions().get(0);
    cluster.configure(config ->
        config
            .release(release)
            .maxMemoryMiB(LIMIT_MIB)
            .maxMemoryPerCpu(true)
            .partitions(List.of(edit.apply(partition.toBuilder()).build())));
  }

  private static JobRequest.Builder withMemoryOf(int cpus) {
    return Fixture.batch()
        .memoryMiB((long) cpus * LIMIT_MIB)
        .bitFlags(RequestFlag.MEMORY_GIVEN.bit())
        .timeLimitMinutes(90);
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aJobBeyondMaxTimeIsQueuedAndHeldOnceItsTimeFits(String release) {
    configure(release, partition -> partition.maxTimeMinutes(60));
    JobId id = cluster.accepted(withMemoryOf(tooManyCpus));
    cluster.schedule();
    assertEquals(JobReason.PARTITION_TIME_LIMIT, cluster.job(id).reason());
    assertEquals(1, cluster.job(id).request().minCpusPerNode());

    configure(release, partition -> partition.maxTimeMinutes(120));
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
    assertEquals(tooManyCpus, cluster.job(id).request().minCpusPerNode());
    assertFalse(cluster.submit(withMemoryOf(tooManyCpus).build()) instanceof Reply.JobAccepted);
  }

  private JobId held(String release) {
    configure(release, partition -> partition.maxTimeMinutes(60));
    JobId id = cluster.accepted(withMemoryOf(tooManyCpus));
    cluster.update(id, JobChanges.builder().timeLimitMinutes(30));
    cluster.schedule();
    assertEquals(0, cluster.job(id).priority());
    assertEquals(tooManyCpus, cluster.job(id).request().minCpusPerNode());
    return id;
  }

  private void assertStartsWithOneCpu(JobId id) {
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(1, cluster.job(id).request().minCpusPerNode());
    assertEquals(1, cluster.job(id).request().minCpus());
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void aHeldJobLosesTheAddedCpusWithItsMemory(String release) {
    JobId id = held(release);
    cluster.update(id, JobChanges.builder().memoryMiB(LIMIT_MIB));
    assertStartsWithOneCpu(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void aHeldJobLosesTheAddedCpusWithTheLimit(String release) {
    JobId id = held(release);
    cluster.configure(config -> config.maxMemoryMiB(0).maxMemoryPerCpu(false));
    assertStartsWithOneCpu(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11"})
  void aDownPartitionQueuesTheJob(String release) {
    configure(release, partition -> partition.stateUp(PartitionStateFlag.SUBMIT.bit()));
    JobId id = cluster.accepted(withMemoryOf(tooManyCpus));
    assertEquals(JobReason.PARTITION_DOWN, cluster.job(id).reason());
  }

  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void theTrialCountsNodesForTheRequestedCpus(String release) {
    configure(release, partition -> partition.maxTimeMinutes(60));
    JobRequest.Builder request =
        withMemoryOf(2).memoryPerCpu(true).taskCount(node.cpus()).minCpus(node.cpus());
    assertEquals(1, cluster.job(cluster.accepted(request)).trialNodes());
  }
}
