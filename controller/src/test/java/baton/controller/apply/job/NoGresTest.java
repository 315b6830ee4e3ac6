package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.CreateStep;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.TaskDistribution;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code sbatch --gres=gpu:0} on a cluster without GPUs. */
final class NoGresTest {
  @ParameterizedTest
  @ValueSource(strings = {"gres:gpu:0", "gres:craynetwork:0", "gres:gpu:a100:0"})
  void itsStepsRun(String none) {
    Fixture cluster = Fixture.withNodes(1);
    JobId job = cluster.accepted(Fixture.batch().tresPerNode(none));
    cluster.schedule();
    StepRequest step =
        StepRequest.builder()
            .stepId(NoVal.NO_VAL)
            .userId(Fixture.ALICE.uid())
            .minNodes(1)
            .taskCount(1)
            .cpuCount(1)
            .taskDistribution(TaskDistribution.BLOCK)
            .build();
    CreateStep command =
        CreateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(job)
            .request(step)
            .protocolVersion(9728)
            .build();
    assertInstanceOf(Reply.StepCreated.class, cluster.apply(command).reply());
  }
}
