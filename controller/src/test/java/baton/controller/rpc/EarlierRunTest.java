package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.command.CreateStep;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.LaunchesSending;
import baton.controller.command.NodeRegistered;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.CompleteBatchScript;
import baton.protocol.message.CompleteProlog;
import baton.protocol.message.JobRequeue;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepComplete;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node or srun says about a run that is over harms neither the next run nor another job. */
final class EarlierRunTest {
  private static final JobId JOB = JobId.of(1);
  private static final JobId OTHER = JobId.of(2);
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final String OF_N1 = "192.0.2.1";
  private static final String OF_N2 = "192.0.2.2";
  private static final int SIGKILL = 9;
  private static final int SIGUSR1 = 10;
  private static final int MARKED = KillFlag.ARRAY_TASK.bit();
  private static final int PROLOG_AT_ALLOCATION = 0x1;
  private static final long HOUR = 3600;
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final Answer RETRY =
      Answer.returnCode(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);

  private final RpcFixture asked = new RpcFixture();

  /** Handlers go by the state's time while that is ahead of the clock. */
  private Instant now = Instant.now().plus(Duration.ofDays(1));

  @BeforeEach
  void registerNodes() {
    pass(0);
    register(N1, OF_N1);
    register(N2, OF_N2);
  }

  @Test
  void slurmdMarksItsKillsFromTheMiddleOf2302On() {
    start(batch());
    requeue();
    assertEquals(RETRY, kill(Release.V23_02, MARKED));
    pass(5);
    assertEquals(RETRY, kill(Release.V23_02, MARKED));
    assertEquals(JobState.PENDING, job().state());
  }

  @Test
  void aSpankPluginFailsARestartedJob() {
    restartOnN1();
    sendLaunch();
    refuseByPlugin(OF_N1);
    assertEquals(JobState.FAILED, job().state());
  }

  @Test
  void aSpankPluginFailsAJobWhoseFormerNodeIsStillDown() {
    restartOnN2();
    sendLaunch();
    refuseByPlugin(OF_N2);
    assertEquals(JobState.FAILED, job().state());
  }

  @Test
  void aSpankPluginOnTheFormerNodeEndsNoNewRun() {
    restartOnN2();
    sendLaunch();
    refuseByPlugin(OF_N1);
    assertEquals(JobState.RUNNING, job().state());
  }

  /** The plugin has hung until after the requeue. A loopback address rules no node out. */
  @ParameterizedTest
  @CsvSource({
    "192.0.2.2, 192.0.2.1, RUNNING",
    "192.0.2.2, 192.0.2.2, FAILED",
    "192.0.2.2, 127.0.0.1, FAILED",
    "127.0.0.1, 192.0.2.2, FAILED"
  })
  void aSpankPluginFailsOnlyARunOnItsOwnNode(String ofN2, String sender, JobState expected) {
    register(N2, ofN2);
    start(batch());
    requeue();
    cleanUp();
    restartWithoutN1();
    sendLaunch();
    refuseByPlugin(sender);
    assertEquals(expected, job().state());
  }

  @ParameterizedTest
  @CsvSource({"0, RUNNING", "1, FAILED"})
  void aSpankPluginMeetsAnUnsentRunOnlyInItsProlog(int prologFlags, JobState expected) {
    configure(config -> config.prologFlags(prologFlags));
    restartOnN1();
    refuseByPlugin(OF_N1);
    assertEquals(expected, job().state());
  }

  @Test
  void aMarkedKillEndsNoRestartedJobHoweverLateItIs() {
    start(batch());
    requeue();
    cleanUp();
    pass(HOUR);
    assertEquals(RETRY, kill(Release.V24_11, MARKED));
    plan();
    pass(HOUR);
    assertEquals(RETRY, kill(Release.V24_11, MARKED));
    assertEquals(JobState.RUNNING, job().state());
  }

  @Test
  void aNodeThatIsStillToBeFencedMayKillAtAnyTime() {
    restartOnN2();
    pass(HOUR);
    assertEquals(RETRY, kill(Release.V22_05, 0));
    assertEquals(JobState.RUNNING, job().state());
    pass(5);
    assertEquals(Answer.success(), kill(Release.V22_05, 0), "scancel asks again");
  }

  @Test
  void aNodeOnAControllersHostHasAnotherAddressAfterAFailover() {
    register(N1, "127.0.0.1");
    start(batch());
    requeue();
    assertEquals(RETRY, kill(Release.V22_05, 0));
  }

  @Test
  void aRefusedSignalMakesNoPersonOfTheNode() {
    start(batch());
    requeue();
    ask(OF_N1, Release.V22_05, MessageType.REQUEST_KILL_JOB, signal(SIGUSR1, 0));
    pass(5);
    assertEquals(RETRY, kill(Release.V22_05, 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aKillOfTheLastTaskSparesItsArray(boolean requeued) {
    start(batch().arrayIndexes("0-1"));
    if (requeued) {
      requeue();
    } else {
      cancel();
    }
    assertEquals(RETRY, kill(Release.V22_05, 0));
    assertEquals(JobState.RUNNING, job(OTHER).state());
    pass(5);
    assertEquals(Answer.success(), kill(Release.V22_05, 0), "scancel asks again");
    assertEquals(JobState.CANCELLED, job(OTHER).state());
    assertEquals(JobState.CANCELLED, job().state());
  }

  @Test
  void soDoesTheKillAfterItsLaunchHasFailed() {
    start(batch().arrayIndexes("0-1").requeue(false));
    sendLaunch();
    asked.put(job().toBuilder().launchState(LaunchState.ACCEPTED).build());
    long flags = JobFlag.LAUNCH_FAILED.bit() | JobFlag.REQUEUE_HOLD.bit();
    assertEquals(Answer.returnCode(SlurmError.ESLURM_DISABLED), giveUp(Release.V22_05, flags, 0));
    kill(Release.V22_05, 0);
    assertEquals(JobState.CANCELLED, job().state());
    assertEquals(JobState.RUNNING, job(OTHER).state());
  }

  @Test
  void rootCancelsAnArrayAtOnceIfOnlyAnotherTaskWasRequeued() {
    start(batch().arrayIndexes("0-1"));
    asked.apply(RequeueJob.builder().time(now).caller(Fixture.ROOT).jobId(OTHER).build());
    assertEquals(Answer.success(), kill(Release.V22_05, 0));
    assertEquals(JobState.CANCELLED, job(OTHER).state());
  }

  @Test
  void aKillThatTheLeaderIsSparedEndsNoComponent() {
    asked.apply(Fixture.together(now, Fixture.ALICE, batch(), batch()));
    plan();
    requeue();
    cleanUp();
    asked.apply(
        EpilogCompleted.builder().time(now).jobId(OTHER).node(N1).moreNodes(List.of(N2)).build());
    pass(200);
    plan();
    pass(200);
    // the leader's nodes took longer to boot
    asked.put(job().toBuilder().startTime(now).build());
    assertEquals(RETRY, kill(Release.V22_05, 0));
    assertEquals(JobState.RUNNING, job(OTHER).state());
  }

  @Test
  void theMemoryOfARunThatIsEndingCancelsNoRequeuedJob() {
    start(batch());
    requeue();
    killStep(OF_N1, NoVal.NO_VAL, KillFlag.OUT_OF_MEMORY.bit());
    assertEquals(JobState.PENDING, job().state());
  }

  @Test
  void onlyItsOwnNodeCancelsTheNextRunForItsMemory() {
    restartOnN2();
    killStep(OF_N1, NoVal.NO_VAL, KillFlag.OUT_OF_MEMORY.bit());
    assertEquals(JobState.RUNNING, job().state());
    killStep(OF_N2, NoVal.NO_VAL, KillFlag.OUT_OF_MEMORY.bit());
    assertEquals(JobState.CANCELLED, job().state());
  }

  /** slurmd has died on n1, and the script goes on there. */
  @Test
  void aScriptThatOutlivesItsRunCannotTouchTheStepsOfTheNext() {
    restartOnN2();
    createStep();
    killStep(OF_N1, 0, 0);
    assertEquals(0, owed(EffectKind.SIGNAL_JOB).size());
    completeStep(OF_N1, Release.V22_05, 0);
    assertEquals(1, asked.state().steps().size());
    JobStepCreateRequest create =
        JobStepCreateRequest.builder().stepId(step(NoVal.NO_VAL, 0)).build();
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_ALREADY_DONE),
        ask(OF_N1, Release.V22_05, MessageType.REQUEST_JOB_STEP_CREATE, create));
    killStep(OF_N2, 0, 0);
    assertEquals(1, owed(EffectKind.SIGNAL_JOB).size());
    completeStep(OF_N2, Release.V22_05, 0);
    assertEquals(0, asked.state().steps().size());
  }

  /** No fence is pending any more. The last sender is no node, so it is an srun. */
  @ParameterizedTest
  @CsvSource({"192.0.2.1, 1", "192.0.2.2, 0", "192.0.2.99, 0"})
  void aStepOnTheFormerNodeEndsNoStepOfTheNextRun(String sender, int stepsLeft) {
    start(batch());
    requeue();
    cleanUp();
    restartWithoutN1();
    createStep();
    completeStep(sender, Release.V22_05, 0);
    assertEquals(stepsLeft, asked.state().steps().size());
  }

  @Test
  void theOwnersSrunOnTheFormerNodeReportsAFailedLaunch() throws UnknownHostException {
    start(batch());
    requeue();
    cleanUp();
    restartWithoutN1();
    createStep();
    asked.ask(
        InetAddress.getByName(OF_N1),
        Release.V22_05,
        MessageType.REQUEST_STEP_COMPLETE,
        StepComplete.builder().stepId(step(0, 0)).build(),
        Fixture.ALICE.uid().value());
    assertEquals(0, asked.state().steps().size());
  }

  @Test
  void aFencedNodeReportsNoFailureOfTheNextLaunch() {
    restartOnN2();
    giveUp(Release.V24_11, JobFlag.LAUNCH_FAILED.bit(), 0);
    assertNull(job().launchGivenUpTime());
  }

  /** With this option, slurmd 22.05 asks for a requeue without any flag. */
  @Test
  void noHoldOnPrologFailRequeuesNoLaterRun() {
    noHold();
    restartOnN1();
    giveUp(Release.V22_05, 0, 0);
    assertEquals(JobState.RUNNING, job().state());
  }

  @Test
  void norAJobThatWasCancelledInItsProlog() {
    noHold();
    start(batch());
    cancel();
    giveUp(Release.V22_05, 0, 0);
    assertEquals(JobState.CANCELLED, job().state());
  }

  @Test
  void butTheRunThatHasFailed() {
    noHold();
    start(batch());
    sendLaunch();
    asked.put(job().toBuilder().launchState(LaunchState.ACCEPTED).build());
    giveUp(Release.V22_05, 0, 0);
    assertEquals(JobState.PENDING, job().state());
    assertEquals(0, job().batchFailures());
    assertNull(job().stateDescription());
  }

  /** Releases before 25.11 may send garbage for a SLUID. */
  @ParameterizedTest
  @CsvSource({"V26_05, true, 1", "V26_05, false, 0", "V24_11, true, 0"})
  void aSluidTellsWhichRunsStepHasEnded(Release release, boolean earlier, int stepsLeft) {
    long first = restartOnN1();
    createStep();
    completeStep(OF_N1, release, earlier ? first : job().sluid().value());
    assertEquals(stepsLeft, asked.state().steps().size());
  }

  @Test
  void andWhichRunsPrologLaunchOrScript() {
    configure(config -> config.prologFlags(PROLOG_AT_ALLOCATION));
    long first = restartOnN1();
    CompleteProlog prolog =
        CompleteProlog.builder().stepId(step(NoVal.NO_VAL, first)).nodeName("n1").build();
    ask(OF_N1, Release.V26_05, MessageType.REQUEST_COMPLETE_PROLOG, prolog);
    assertEquals(List.of(N1), job().prologNodes());
    sendLaunch();
    giveUp(Release.V26_05, JobFlag.LAUNCH_FAILED.bit(), first);
    assertNull(job().launchGivenUpTime());
    giveUp(Release.V26_05, JobFlag.LAUNCH_FAILED.bit(), job().sluid().value());
    assertNotNull(job().launchGivenUpTime());
    assertEquals(JobState.RUNNING, job().state(), "the launch may be a duplicate");
    CompleteBatchScript script =
        CompleteBatchScript.builder().stepId(step(BATCH_STEP, first)).nodeName("n1").build();
    ask(OF_N1, Release.V26_05, MessageType.REQUEST_COMPLETE_BATCH_SCRIPT, script);
    assertEquals(JobState.RUNNING, job().state());
  }

  @ParameterizedTest
  @CsvSource({"V26_05, false, PENDING", "V26_05, true, RUNNING", "V24_11, false, RUNNING"})
  void aFailedLaunchOfThisRunNeedsNoConfirmation(Release release, boolean earlier, JobState state) {
    long first = restartOnN1();
    sendLaunch();
    asked.put(job().toBuilder().launchState(LaunchState.ACCEPTED).build());
    giveUp(release, JobFlag.LAUNCH_FAILED.bit(), earlier ? first : job().sluid().value());
    assertEquals(state, job().state());
  }

  private static JobRequest.Builder batch() {
    return Fixture.batch().memoryMiB(0);
  }

  private SubmitJob submission(JobRequest.Builder request) {
    return SubmitJob.builder().time(now).caller(Fixture.ALICE).request(request.build()).build();
  }

  private void start(JobRequest.Builder request) {
    asked.apply(submission(request));
    plan();
  }

  private void plan() {
    asked.apply(Scheduler.plan(asked.state(), now, Budget.unlimited()).toCommand(now));
    assertEquals(JobState.RUNNING, job().state());
  }

  /** Returns the first run's SLUID. */
  private long restartOnN1() {
    start(batch());
    long first = job().sluid().value();
    requeue();
    cleanUp();
    pass(200);
    plan();
    assertEquals(N1, job().batchHost());
    return first;
  }

  private void restartOnN2() {
    start(batch());
    restartWithoutN1();
  }

  private void restartWithoutN1() {
    asked.apply(
        UpdateNodes.builder()
            .time(now)
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .state(NodeState.DOWN.value())
            .reason("by hand")
            .build());
    pass(200);
    plan();
    assertEquals(N2, job().batchHost());
  }

  private void requeue() {
    asked.apply(RequeueJob.builder().time(now).caller(Fixture.ROOT).jobId(JOB).alone(true).build());
  }

  private void cancel() {
    asked.apply(SignalJob.builder().time(now).caller(Fixture.ALICE).jobId(JOB).alone(true).build());
  }

  private void cleanUp() {
    asked.apply(EpilogCompleted.builder().time(now).jobId(JOB).node(job().batchHost()).build());
  }

  private void sendLaunch() {
    List<Effect> launches = owed(EffectKind.LAUNCH_BATCH);
    asked.apply(
        LaunchesSending.builder()
            .time(now)
            .effects(launches.stream().map(Effect::id).toList())
            .build());
  }

  private void createStep() {
    StepRequest step =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(1)
            .taskDistribution(1)
            .cpuCount(1)
            .taskCount(1)
            .build();
    Reply reply =
        asked.apply(
            CreateStep.builder().time(now).caller(Fixture.ALICE).jobId(JOB).request(step).build());
    assertEquals(1, asked.state().steps().size(), reply::toString);
  }

  private void register(NodeName node, String address) {
    asked.apply(
        NodeRegistered.builder()
            .time(now)
            .registration(asked.state().nodes().require(node).registration().get(0))
            .address(address)
            .build());
  }

  private void noHold() {
    Parameter option =
        Parameter.builder().name("SchedulerParameters").value("nohold_on_prolog_fail").build();
    configure(config -> config.parameters(List.of(option)));
  }

  private void configure(UnaryOperator<ClusterConfig.Builder> changes) {
    ClusterConfig config = changes.apply(asked.state().config().toBuilder()).build();
    asked.apply(Configure.builder().time(now).config(config).build());
  }

  private void pass(long seconds) {
    now = now.plusSeconds(seconds);
    asked.apply(TimePassed.builder().time(now).build());
  }

  private Job job() {
    return job(JOB);
  }

  private Job job(JobId id) {
    return asked.state().jobs().require(id);
  }

  private List<Effect> owed(EffectKind kind) {
    return asked.state().effectsOf(JOB).stream().filter(effect -> effect.kind() == kind).toList();
  }

  private static StepId step(long number, long sluid) {
    return StepId.builder().sluid(sluid).jobId(JOB).stepId(number).build();
  }

  private static JobStepKill signal(int signal, int flags) {
    return JobStepKill.builder()
        .stepId(StepId.builder().build())
        .jobIdString("1")
        .signal(signal)
        .flags(flags)
        .build();
  }

  private Answer kill(Release release, int flags) {
    return ask(OF_N1, release, MessageType.REQUEST_KILL_JOB, signal(SIGKILL, flags));
  }

  private void refuseByPlugin(String from) {
    JobStepKill kill = signal(SIGKILL, MARKED | KillFlag.FAIL_JOB.bit());
    ask(from, Release.V26_05, MessageType.REQUEST_KILL_JOB, kill);
  }

  private void killStep(String from, long number, int flags) {
    JobStepKill kill =
        JobStepKill.builder().stepId(step(number, 0)).signal(SIGKILL).flags(flags).build();
    ask(from, Release.V22_05, MessageType.REQUEST_CANCEL_JOB_STEP, kill);
  }

  private void completeStep(String from, Release release, long sluid) {
    StepComplete report = StepComplete.builder().stepId(step(0, sluid)).build();
    ask(from, release, MessageType.REQUEST_STEP_COMPLETE, report);
  }

  private Answer giveUp(Release release, long flags, long sluid) {
    JobRequeue requeue = JobRequeue.builder().sluid(sluid).jobId(JOB).flags(flags).build();
    return ask(OF_N1, release, MessageType.REQUEST_JOB_REQUEUE, requeue);
  }

  private Answer ask(String from, Release release, MessageType type, Object body) {
    try {
      return asked.ask(InetAddress.getByName(from), release, type, body, 0);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }
}
