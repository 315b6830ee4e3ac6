package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.CreateStep;
import baton.controller.command.StepCompleted;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateStep;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.StepFlag;
import baton.controller.rules.accounting.StepRecords;
import baton.protocol.error.SlurmError;
import baton.protocol.message.DbdStepComplete;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.StepId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of steps when a node of theirs fails. */
final class LostStepNodesTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final int SRUN_PORT = 5000;
  private static final int ALLOC_AND_CONTAIN = 0x5;

  private final Fixture cluster = Fixture.withNodes(3).accounted();

  /** As {@code sbatch --no-kill}. */
  private JobId started(int nodes) {
    JobId id =
        cluster.accepted(
            Fixture.batch().minNodes(nodes).maxNodes(nodes).minCpus(nodes).killOnNodeFail(false));
    cluster.schedule();
    return id;
  }

  private Reply srun(JobId job, int nodes) {
    StepRequest request =
        StepRequest.builder()
            .stepId(NoVal.NO_VAL)
            .userId(Fixture.ALICE.uid())
            .minNodes(nodes)
            .maxNodes(nodes)
            .taskCount(nodes)
            .cpuCount(nodes)
            .taskDistribution(2)
            .flags(StepFlag.WHOLE.bit())
            .host("login")
            .port(SRUN_PORT)
            .srunPid(1)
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

  private void ends(JobId job, long step, int rank) {
    cluster.apply(
        StepCompleted.builder()
            .time(cluster.now())
            .jobId(job)
            .stepId(step)
            .hetComponent(NoVal.NO_VAL)
            .firstNode(rank)
            .lastNode(rank)
            .build());
  }

  private List<Long> recordedExitCodes(long step) {
    return cluster.state().dbdMessages().values().stream()
        .map(queued -> PersistentMessage.decode(queued.message(), Release.V22_05).body())
        .filter(DbdStepComplete.class::isInstance)
        .map(DbdStepComplete.class::cast)
        .filter(end -> end.stepId().stepId() == step)
        .map(DbdStepComplete::exitCode)
        .toList();
  }

  @Test
  void itsSrunIsTold() {
    JobId job = started(2);
    srun(job, 2);
    cluster.setNode(N2, NodeState.DOWN.value());
    List<Effect> told =
        cluster.state().effectsOf(job).stream()
            .filter(effect -> effect.kind() == EffectKind.CLIENT_NODE_FAIL)
            .toList();
    assertEquals(1, told.size());
    assertEquals(SRUN_PORT, told.get(0).port());
    assertEquals("n2", told.get(0).text());
  }

  @Test
  void aStepEndsWithItsLastNode() {
    JobId job = started(2);
    srun(job, 2);
    ends(job, 0, 0);
    cluster.setNode(N2, NodeState.DOWN.value());
    assertEquals(9, cluster.job(job).derivedExitCode());
    assertInstanceOf(Reply.StepCreated.class, srun(job, 1));
  }

  @Test
  void soDoesOneWhoseTimeIsUp() {
    JobId job = started(2);
    srun(job, 2);
    cluster.apply(
        UpdateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job)
            .timeLimitMinutes(1)
            .build());
    cluster.pass(60);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.TIMEOUT, cluster.state().stepsOf(job).iterator().next().state());
    ends(job, 0, 0);
    cluster.setNode(N2, NodeState.DOWN.value());
    assertInstanceOf(Reply.StepCreated.class, srun(job, 1));
  }

  @Test
  void aStepThatDiesWithItsNodeHasNoExitCode() {
    srun(started(1), 1);
    cluster.setNode(N1, NodeState.DOWN.value());
    assertEquals(List.of(NoVal.NO_VAL), recordedExitCodes(0));
  }

  @Test
  void theExternalStepEndsByTheRanksOfBefore() {
    cluster.configure(config -> config.prologFlags(ALLOC_AND_CONTAIN));
    JobId job = started(3);
    cluster.setNode(N2, NodeState.DOWN.value());
    ends(job, StepId.EXTERN.value(), 2);
    assertEquals(List.of(), recordedExitCodes(StepId.EXTERN.value()));
    ends(job, StepId.EXTERN.value(), 0);
    assertEquals(List.of(0L), recordedExitCodes(StepId.EXTERN.value()));
  }

  /** Its first report was committed, and the answer was lost. */
  @Test
  void anEndThatIsReportedTwiceIsRecordedOnce() {
    cluster.configure(config -> config.prologFlags(ALLOC_AND_CONTAIN));
    JobId job = started(1);
    ends(job, StepId.EXTERN.value(), 0);
    ends(job, StepId.EXTERN.value(), 0);
    assertEquals(List.of(0L), recordedExitCodes(StepId.EXTERN.value()));
  }

  @Test
  void soIsThatOfOneOfAStepsNodes() {
    JobId job = started(2);
    srun(job, 2);
    ends(job, 0, 0);
    List<Step> once = List.copyOf(cluster.state().stepsOf(job));
    cluster.pass(5);
    ends(job, 0, 0);
    assertEquals(once, List.copyOf(cluster.state().stepsOf(job)));
  }

  @ParameterizedTest
  @CsvSource({"25.11, false", "26.05, true"})
  void aLaterStepEndsInTheRecordThatItBeganIn(String release, boolean isFirstRecord) {
    cluster.configure(config -> config.release(release));
    JobId job = started(2);
    cluster.setNode(N2, NodeState.DOWN.value());
    srun(job, 1);
    Step step = cluster.state().stepsOf(job).iterator().next();
    DbdStepComplete end =
        StepRecords.complete(cluster.state(), cluster.job(job), step, cluster.now());
    assertEquals(isFirstRecord, cluster.job(job).sluid().value() == end.databaseIndex());
    assertEquals(
        end.databaseIndex(),
        StepRecords.start(cluster.state(), cluster.job(job), step).databaseIndex());
    assertEquals(end.databaseIndex(), end.stepId().sluid());
  }

  @Test
  void noStepBeginsBeforePrologSlurmctldHasEnded() {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    assertEquals(Reply.rejected(SlurmError.ESLURM_PROLOG_RUNNING), srun(started(1), 1));
  }
}
