package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.Caller;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Configure;
import baton.controller.command.LaunchesSending;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.CompleteBatchScript;
import baton.protocol.message.CompleteProlog;
import baton.protocol.message.EpilogComplete;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.message.StepComplete;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What slurmd and slurmstepd are answered, and who may speak as they do. */
class NodeReportsTest {
  private static final long ROOT = 0;
  private static final long SLURMD_USER = 990;
  private static final JobId JOB = JobId.of(7);

  private final RpcFixture controller = new RpcFixture();

  private Answer registration(long uid) {
    return controller.ask(
        Release.V24_11,
        MessageType.MESSAGE_NODE_REGISTRATION_STATUS,
        NodeRegistrationStatus.builder().nodeName("n1").cpus(3).build(),
        uid);
  }

  private Answer scriptEnded(long uid) {
    return controller.ask(
        Release.V24_11,
        MessageType.REQUEST_COMPLETE_BATCH_SCRIPT,
        CompleteBatchScript.builder().jobId(JOB).nodeName("n1").build(),
        uid);
  }

  private Answer prologEnded(long uid) {
    return controller.ask(
        Release.V24_11,
        MessageType.REQUEST_COMPLETE_PROLOG,
        CompleteProlog.builder().jobId(JOB).nodeName("n1").build(),
        uid);
  }

  private Answer epilogEnded(long uid) {
    return controller.ask(
        Release.V24_11,
        MessageType.MESSAGE_EPILOG_COMPLETE,
        EpilogComplete.builder().jobId(JOB).nodeName("n1").build(),
        uid);
  }

  private Answer stepEnded(long uid) {
    return controller.ask(
        Release.V24_11,
        MessageType.REQUEST_STEP_COMPLETE,
        StepComplete.builder().stepId(StepId.builder().jobId(JOB).stepId(0).build()).build(),
        uid);
  }

  private int cpusOfNode() {
    return controller
        .state()
        .nodes()
        .get(NodeName.of("n1"))
        .orElseThrow()
        .registration()
        .get(0)
        .cpus();
  }

  @Test
  void slurmdUserMayNotSpeakForNodes() {
    assertEquals(Answer.success(), registration(SLURMD_USER));
    assertEquals(4, cpusOfNode());
    assertEquals(Answer.none(), scriptEnded(SLURMD_USER));
    assertEquals(Answer.none(), prologEnded(SLURMD_USER));
    assertEquals(Answer.none(), epilogEnded(SLURMD_USER));
    assertEquals(Answer.returnCode(SlurmError.ESLURM_USER_ID_MISSING), stepEnded(SLURMD_USER));
    assertEquals(Answer.success(), registration(ROOT));
    assertEquals(3, cpusOfNode());
  }

  @Test
  void whatRunsWithoutAnAllocationIsLeftAlone() {
    StepId step = StepId.builder().jobId(JobId.of(0xffff0001L)).stepId(0).build();
    controller.ask(
        Release.V24_11,
        MessageType.MESSAGE_NODE_REGISTRATION_STATUS,
        NodeRegistrationStatus.builder()
            .nodeName("n1")
            .cpus(4)
            .steps(List.of(step, step.toBuilder().jobId(JOB).build()))
            .build(),
        ROOT);
    assertEquals(
        List.of(JOB), controller.state().effects().values().stream().map(Effect::jobId).toList());
  }

  @Test
  void whoHasJustGivenTheClusterAwayTakesNoReports() {
    controller.submit(
        ChangeOwnership.builder().time(controller.now()).ownership(Ownership.STANDBY).build());
    assertEquals(Ownership.STANDBY, controller.state().facts().ownership());
    assertEquals(Answer.none(), registration(ROOT));
    assertEquals(Answer.none(), scriptEnded(ROOT));
    assertEquals(Answer.none(), prologEnded(ROOT));
    assertEquals(Answer.none(), epilogEnded(ROOT));
    assertEquals(Answer.none(), stepEnded(ROOT));
  }

  /** Its node forgets that the job was ended, and would start a launch that comes late. */
  @Test
  void anEpilogBeforeTheLaunchOfItsJobIsNoEnd() {
    Parameter lifetime = Parameter.builder().name("AuthInfo").value("cred_expire=5").build();
    ClusterConfig config = RpcFixture.config().toBuilder().parameters(List.of(lifetime)).build();
    controller.apply(Configure.builder().time(controller.now()).config(config).build());
    JobId id = cancelledWhileItIsSent();
    tellEpilog(id);
    assertTrue(JobLifecycle.isCompleting(controller.state().jobs().require(id)));
  }

  @Test
  void otherwiseItIs() {
    JobId id = cancelledWhileItIsSent();
    tellEpilog(id);
    assertFalse(JobLifecycle.isCompleting(controller.state().jobs().require(id)));
  }

  private void tellEpilog(JobId id) {
    NodeName node = controller.state().jobs().require(id).batchHost();
    controller.ask(
        Release.V24_11,
        MessageType.MESSAGE_EPILOG_COMPLETE,
        EpilogComplete.builder().jobId(id).nodeName(node.value()).build(),
        ROOT);
  }

  private JobId cancelledWhileItIsSent() {
    Caller root = Caller.builder().operator(true).superUser(true).build();
    JobRequest request =
        JobRequest.builder()
            .userId(Uid.of(2001))
            .groupId(Gid.of(2001))
            .batch(true)
            .script(BlobId.of("aa"))
            .workDir("/tmp")
            .build();
    Reply reply =
        controller.apply(
            SubmitJob.builder().time(controller.now()).caller(root).request(request).build());
    JobId id = assertInstanceOf(Reply.JobAccepted.class, reply).jobId();
    controller.apply(
        Scheduler.plan(controller.state(), controller.now(), Budget.unlimited())
            .toCommand(controller.now()));
    List<EffectId> launch = controller.state().effectsOf(id).stream().map(Effect::id).toList();
    controller.apply(LaunchesSending.builder().time(controller.now()).effects(launch).build());
    controller.apply(
        SignalJob.builder().time(controller.now()).caller(root).jobId(id).signal(9).build());
    return id;
  }
}
