package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.CreateStep;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.TaskDistribution;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** srun repeats options of its job for its step, and not all of them make sense there. */
final class RepeatedOptionsTest {
  @Test
  void aChoiceOfNodesWasMadeForTheJob() {
    Fixture cluster = Fixture.withNodes(3);
    cluster.configure(config -> config.release("26.05"));
    JobId job = cluster.accepted(Fixture.batch().requiredNodes("n[1-3]").minNodes(1).maxNodes(1));
    cluster.schedule();
    assertInstanceOf(Reply.Rejected.class, step(cluster, job, "n[2-3]"));
    assertInstanceOf(Reply.StepCreated.class, step(cluster, job, "n[1-3]"));
  }

  private static Reply step(Fixture cluster, JobId job, String nodes) {
    StepRequest request =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(1)
            .maxNodes(1)
            .taskCount(1)
            .cpuCount(1)
            .taskDistribution(TaskDistribution.BLOCK)
            .nodes(nodes)
            .build();
    return cluster
        .apply(
            CreateStep.builder()
                .time(cluster.now())
                .caller(Fixture.ALICE)
                .jobId(job)
                .request(request)
                .build())
        .reply();
  }

  @ParameterizedTest
  @CsvSource({
    "gres/gpu:18446744073709551614,",
    "gres:gpu:18446744073709551614,",
    "gres/gpu:50, gres/gpu:50"
  })
  void memoryPerGpuMayBeUnset(String sent, String expected) {
    JobStepCreateRequest asked = JobStepCreateRequest.builder().memoryPerTres(sent).build();
    assertEquals(expected, StepDescriptions.request(asked, Fixture.ALICE.uid()).memoryPerTres());
  }
}
