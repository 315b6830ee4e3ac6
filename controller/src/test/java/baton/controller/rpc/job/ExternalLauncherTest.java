package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.CreateStep;
import baton.controller.model.NodeResources;
import baton.controller.model.Step;
import baton.controller.model.flag.StepFlag;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** mpirun starts its daemons with srun, which asks for all tasks of the job by default. */
final class ExternalLauncherTest {
  private final Fixture cluster = Fixture.withNodes(2);
  private final JobId job =
      cluster.accepted(Fixture.batch().minNodes(2).minCpus(8).taskCount(8).memoryMiB(400));

  private Step create(long flags, long memoryMiB) {
    JobStepCreateRequest asked =
        JobStepCreateRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(2)
            .maxNodes(2)
            .taskCount(8)
            .cpuCount(8)
            .minMemoryPerNodeMib(memoryMiB)
            .taskDistribution(2)
            .relative(NoVal.NO_VAL16)
            .threadsPerCore(NoVal.NO_VAL16)
            .reservedPortCount(NoVal.NO_VAL16)
            .flags(flags)
            .build();
    Reply reply =
        cluster
            .apply(
                CreateStep.builder()
                    .time(cluster.now())
                    .caller(Fixture.ALICE)
                    .jobId(job)
                    .request(
                        StepDescriptions.request(asked, Fixture.ALICE.uid()).toBuilder()
                            .stepId(NoVal.NO_VAL)
                            .build())
                    .protocolVersion(9728)
                    .build())
            .reply();
    return assertInstanceOf(Reply.StepCreated.class, reply).step();
  }

  @Test
  void itHasOneTaskAndAllCoresOfEachNodeWhateverItAsksFor() {
    cluster.schedule();
    Step launcher = create(StepFlag.EXTERNAL_LAUNCHER.bit(), 9999);
    assertEquals(List.of(1, 1), launcher.shares().stream().map(s -> s.taskIds().size()).toList());
    assertEquals(8, NodeResources.heldBy(launcher).cpus());
  }

  @Test
  void itNeitherWaitsForOtherStepsNorKeepsThemWaiting() {
    cluster.schedule();
    create(StepFlag.EXTERNAL_LAUNCHER.bit(), 400);
    assertEquals(8, create(0, 400).taskCount());
    assertEquals(2, create(StepFlag.EXTERNAL_LAUNCHER.bit(), 400).taskCount());
  }
}
