package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.CreateStep;
import baton.controller.model.Parameter;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.TaskDistribution;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code sbatch --gres=gpu:0} on a cluster without GPUs, and on one that knows them. */
final class NoGresTest {
  @ParameterizedTest
  @CsvSource({
    "gres:gpu:0, mic",
    "gres:craynetwork:0, mic",
    "gres:gpu:a100:0, mic",
    "gres:gpu:0, gpu"
  })
  void itsStepsRun(String none, String known) {
    Fixture cluster = Fixture.withNodes(1);
    Parameter types = Parameter.builder().name("GresTypes").value(known).build();
    cluster.configure(config -> config.release("24.11").parameters(List.of(types)));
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
