package baton.controller.apply.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.OriginalSize;
import baton.controller.model.Partition;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.scheduler.queue.RequestShape;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** MaxMemPerCPU always starts from the original request. The values are slurmctld 24.11's. */
final class AddedCpusTest {
  private final Fixture cluster = Fixture.withNodes(3);

  AddedCpusTest() {
    cluster.configure(config -> config.release("24.11").maxMemoryMiB(50).maxMemoryPerCpu(true));
  }

  private JobId submit(long memoryMiB, boolean perCpu) {
    return cluster.accepted(Fixture.batch().memoryMiB(memoryMiB).memoryPerCpu(perCpu));
  }

  private void assertCpus(JobId id, int total, int perTask, int perNode) {
    JobRequest request = cluster.job(id).request();
    assertEquals(
        List.of(total, perTask, perNode),
        List.of(
            (int) request.minCpus(), NodeCapacity.cpusPerTask(request), request.minCpusPerNode()));
  }

  @Test
  void newTasksKeepTheirMemory() {
    JobId job = submit(100, true);
    cluster.update(job, JobChanges.builder().taskCount(4));
    assertCpus(job, 8, 2, 1);
  }

  @Test
  void newTasksShareTheMemoryOfANode() {
    JobId job = submit(160, false);
    cluster.update(job, JobChanges.builder().taskCount(4));
    assertCpus(job, 4, 1, 4);
  }

  @Test
  void newMemoryDoesNotMultiplyTheAddedCpus() {
    JobId job = submit(160, false);
    cluster.update(job, JobChanges.builder().memoryMiB(60).memoryPerCpu(true));
    assertCpus(job, 1, 2, 2);
  }

  @Test
  void aJobBeyondItsPartitionsLimitsKeepsThem() {
    JobId job = submit(100, true);
    cluster.update(job, JobChanges.builder().minNodes(9));
    assertEquals(2, cluster.job(job).request().cpusPerTask());
  }

  @Test
  void originalSizesWithOneHashCodeAreDifferentShapes() {
    Job job = cluster.job(submit(100, true));
    OriginalSize size = job.request().originalSize();
    OriginalSize twin = size.toBuilder().memoryMiB(size.memoryMiB() << 32).build();
    assertEquals(size.hashCode(), twin.hashCode());
    Job other =
        job.toBuilder().request(job.request().toBuilder().originalSize(twin).build()).build();
    Partition partition = cluster.state().partitions().require(job.partition());
    assertNotEquals(RequestShape.of(job, partition), RequestShape.of(other, partition));
  }

  @Test
  void aRemovedLimitTakesThemBack() {
    JobId job = submit(100, true);
    cluster.configure(config -> config.maxMemoryMiB(0));
    cluster.schedule();
    assertCpus(job, 1, 1, 1);
    assertEquals(100, cluster.job(job).request().memoryMiB());
  }
}
