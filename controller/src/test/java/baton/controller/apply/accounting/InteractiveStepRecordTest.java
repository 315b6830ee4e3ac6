package baton.controller.apply.accounting;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.CreateStep;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.StepFlag;
import baton.controller.rules.accounting.StepRecords;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import org.junit.jupiter.api.Test;

/** LaunchParameters=use_interactive_step, as sacct shows it. */
final class InteractiveStepRecordTest {
  @Test
  void itHasTheCpusOfItsJobOnItsNode() {
    Fixture cluster = Fixture.withNodes(2).accounted();
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).taskCount(8).minCpus(8));
    cluster.schedule();
    StepRequest shell =
        StepRequest.builder()
            .stepId(NoVal.NO_VAL)
            .userId(Fixture.ALICE.uid())
            .minNodes(1)
            .maxNodes(1)
            .taskCount(1)
            .taskDistribution(2)
            .flags(StepFlag.INTERACTIVE.bit())
            .build();
    cluster.apply(
        CreateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(job)
            .request(shell)
            .build());
    Step step = cluster.state().stepsOf(job).iterator().next();
    String tres = StepRecords.start(cluster.state(), cluster.job(job), step).allocatedTres();
    assertTrue(tres.startsWith("1=4,"), tres);
  }
}
