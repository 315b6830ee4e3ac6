package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateNodes;
import baton.controller.model.DbdMessage;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.DbdRelay;
import baton.protocol.message.DbdStepComplete;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.message.JobStepInfoRequest;
import baton.protocol.message.JobStepInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.Reroute;
import baton.protocol.message.SelectedStep;
import baton.protocol.message.StepId;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A job that slurmctld launched with a step manager, and that runs on after a takeover. */
final class StepManagerTest {
  private static final long ROOT = 0;
  private static final long ALICE = 2001;
  private static final JobId JOB = JobId.of(1);
  private static final StepId ALL = StepId.builder().jobId(JOB).stepId(NoVal.NO_VAL).build();
  private static final Answer REROUTED =
      Answer.of(
          MessageType.RESPONSE_SLURM_REROUTE_MSG, Reroute.builder().stepManager("n1").build());

  private final RpcFixture controller = new RpcFixture();
  private final Instant now = controller.now();

  @BeforeEach
  void takeOver() {
    controller.apply(
        Configure.builder()
            .time(now)
            .config(
                RpcFixture.config().toBuilder()
                    .release(Release.V24_11.label())
                    .parameters(List.of(Fixture.SLURMDBD))
                    .build())
            .build());
    controller.apply(
        SubmitJob.builder()
            .time(now)
            .caller(Fixture.ALICE)
            .request(Fixture.batch().memoryMiB(1).build())
            .build());
    controller.apply(Scheduler.plan(controller.state(), now, Budget.unlimited()).toCommand(now));
    controller.put(controller.state().jobs().require(JOB).toBuilder().hasStepManager(true).build());
  }

  private Answer ask(MessageType type, Object body, long uid) {
    return controller.ask(Release.V24_11, type, body, uid);
  }

  /** Baton gave a new step the number of one that ran, and the node took them for one. */
  @Test
  void clientsAreSentToIt() {
    JobStepCreateRequest step =
        JobStepCreateRequest.builder().stepId(ALL).arrayTaskId(NoVal.NO_VAL).build();
    assertEquals(REROUTED, ask(MessageType.REQUEST_JOB_STEP_CREATE, step, ALICE));
    assertEquals(
        REROUTED, ask(MessageType.REQUEST_STEP_LAYOUT, ALL.toBuilder().stepId(0).build(), ALICE));
    SelectedStep whole = SelectedStep.builder().stepId(ALL).hetJobOffset(NoVal.NO_VAL).build();
    assertEquals(REROUTED, ask(MessageType.REQUEST_JOB_SBCAST_CRED, whole, ALICE));
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_NOT_SUPPORTED),
        controller.ask(Release.V23_11, MessageType.REQUEST_JOB_STEP_CREATE, step, ALICE));
  }

  @Test
  void whoAsksForItsStepsLearnsWhereTheyAre() {
    Answer answer =
        ask(
            MessageType.REQUEST_JOB_STEP_INFO,
            JobStepInfoRequest.builder().stepId(ALL).build(),
            ALICE);
    JobStepInfoResponse steps =
        assertInstanceOf(JobStepInfoResponse.class, answer.messages().get(0).body());
    assertEquals("n1", steps.stepManagerJobs().get(0).stepManager());
  }

  /** srun -K and MPI_Abort ask so; the other ranks hung until the time limit. */
  @Test
  void aStepThatOnlyItKnowsCanBeKilled() {
    controller.apply(
        SignalJob.builder().time(now).caller(Fixture.ALICE).jobId(JOB).stepId(3).signal(9).build());
    assertTrue(
        controller.state().effectsOf(JOB).stream()
            .anyMatch(owed -> owed.kind() == EffectKind.CLIENT_CANCEL_STEP && owed.stepId() == 3));
  }

  /** It tells each srun, which would wait for ever for the tasks of a node that has failed. */
  @Test
  void itHearsOfAFailedNodeAndOfTheEndOfItsJob() {
    controller.apply(
        UpdateNodes.builder()
            .time(now)
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("n1")))
            .state(NodeState.DOWN.value())
            .reason("lost")
            .build());
    assertEquals(
        List.of(EffectKind.CLIENT_NODE_FAIL, EffectKind.CLIENT_JOB_COMPLETE),
        controller.state().effects().values().stream()
            .map(Effect::kind)
            .filter(EffectKind::isToClient)
            .toList());
  }

  @Test
  void itsRecordsGoOnToSlurmdbd() {
    DbdStepComplete end =
        DbdStepComplete.builder().stepId(ALL.toBuilder().stepId(3).build()).exitCode(7).build();
    DbdRelay relay =
        DbdRelay.builder()
            .type(MessageType.DBD_STEP_COMPLETE.number(Release.V24_11))
            .stepComplete(end)
            .build();
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED),
        ask(MessageType.REQUEST_DBD_RELAY, relay, ALICE));
    DbdRelay other =
        relay.toBuilder().type(MessageType.DBD_JOB_COMPLETE.number(Release.V24_11)).build();
    assertEquals(
        Answer.returnCode(SlurmError.EINVAL), ask(MessageType.REQUEST_DBD_RELAY, other, ROOT));
    assertFalse(isQueued(end));
    assertEquals(Answer.success(), ask(MessageType.REQUEST_DBD_RELAY, relay, ROOT));
    assertTrue(isQueued(end));
  }

  private boolean isQueued(DbdStepComplete end) {
    return controller.state().dbdMessages().values().stream()
        .map(DbdMessage::message)
        .map(bytes -> PersistentMessage.decode(bytes, Release.V24_11).body())
        .anyMatch(body -> body instanceof DbdStepComplete one && one.exitCode() == end.exitCode());
  }
}
