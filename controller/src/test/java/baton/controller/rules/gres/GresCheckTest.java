package baton.controller.rules.gres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Parameter;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Release;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What jobs may ask for of generic resources, and what follows from it. */
class GresCheckTest {
  private static ClusterConfig config(Release release) {
    return ClusterConfig.builder()
        .release(release.toString())
        .parameters(List.of(Parameter.builder().name("GresTypes").value("shard,gpu,tape").build()))
        .build();
  }

  private static GresCheck.Checked check(
      Release release, UnaryOperator<JobRequest.Builder> request) {
    return GresCheck.of(
        config(release), request.apply(JobRequest.builder()).build(), Format.newest(), false);
  }

  @ParameterizedTest
  @CsvSource({
    "gres:gpu:2,",
    "gres:gpu,",
    "gres:gpu:a100:2,",
    "'gres:gpu:a100:2,gres:gpu:v100:1',",
    "'gres:gpu:1,gres:tape:3',",
    "gres:tape:2K,",
    "'gres:gpu:1,gres:gpu:a100:1',ESLURM_INVALID_GRES_TYPE",
    "'gres:gpu:1,gres:shard:1',ESLURM_INVALID_GRES",
    "gres:fpga:1,ESLURM_INVALID_GRES",
    "gres:fpga:0,",
    "gres:gpu:a:b:1,ESLURM_INVALID_TRES",
  })
  void perNode(String gres, SlurmError refusal) {
    assertEquals(refusal, check(Release.V22_05, job -> job.tresPerNode(gres)).refusal());
  }

  @Test
  void aWrongCountIsReportedBeforeMixedTypes() {
    UnaryOperator<JobRequest.Builder> withoutSockets =
        job -> job.tresPerNode("gres:gpu:a100:1").tresPerSocket("gres:gpu:1");
    assertEquals(SlurmError.ESLURM_INVALID_GRES, check(Release.V22_05, withoutSockets).refusal());
  }

  @Test
  void theWordsAreThoseOfTheRelease() {
    JobRequest old = check(Release.V22_05, job -> job.tresPerNode("gres/gpu=2")).request();
    assertEquals("gres:gpu:2", old.tresPerNode());
    JobRequest later = check(Release.V24_11, job -> job.tresPerNode("gres:gpu:2")).request();
    assertEquals("gres/gpu:2", later.tresPerNode());
  }

  @Test
  void countsAreMultiplesOfEachOther() {
    UnaryOperator<JobRequest.Builder> odd =
        job -> job.tresPerJob("gres:gpu:3").tresPerNode("gres:gpu:2");
    assertEquals(SlurmError.ESLURM_INVALID_GRES, check(Release.V22_05, odd).refusal());
    JobRequest even =
        check(Release.V22_05, job -> job.tresPerJob("gres:gpu:4").tresPerNode("gres:gpu:2"))
            .request();
    assertEquals(List.of(2L, 2L), List.of(even.minNodes(), even.maxNodes()));
  }

  @Test
  void tasksFollowFromGpus() {
    JobRequest perGpu =
        check(Release.V22_05, job -> job.tresPerJob("gres:gpu:2").tasksPerGpu(3)).request();
    assertEquals(6, perGpu.taskCount());
    JobRequest perTask =
        check(
                Release.V22_05,
                job -> job.tresPerJob("gres:gpu:4").tresPerTask("gres:gpu:2").cpusPerTres("gpu:3"))
            .request();
    assertEquals(List.of(2L, 6L), List.of(perTask.taskCount(), (long) perTask.cpusPerTask()));
  }

  @ParameterizedTest
  @CsvSource({
    "1, 2, 1, ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE",
    "2, 1, 1, ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE",
    "1, 2, 2,",
    "2, 2, 1,",
  })
  void nodesServeTheirTasks(int perNode, long tasks, long mostNodes, SlurmError refusal) {
    GresCheck.Checked checked =
        check(
            Release.V22_05,
            job ->
                job.tresPerTask("gres:gpu:1")
                    .tresPerNode("gres:gpu:" + perNode)
                    .taskCount(tasks)
                    .maxNodes(mostNodes));
    assertEquals(refusal, checked.refusal());
  }

  @Test
  void memoryForEachGpuNeedsGpus() {
    assertEquals(
        SlurmError.ESLURM_INVALID_GRES,
        check(Release.V22_05, job -> job.memoryPerTres("gpu:100")).refusal());
  }
}
