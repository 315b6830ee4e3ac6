package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.Configure;
import baton.controller.command.JobChanges;
import baton.controller.command.NotifyJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SuspendJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateJob;
import baton.controller.dispatch.DispatcherScene;
import baton.controller.dispatch.RecordedChannel;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeState;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node owes, an end, a signal or an abort, is asked for until it is given. */
final class NodeEffectsTest extends DispatcherScene {
  /** After three times MessageTimeout an answer is no prompt one. */
  private static final int LATE_SECONDS = 31;

  @Test
  void anEndedJobIsTerminatedUntilItsEpilogIsOver() {
    JobId id = runJob();
    endScript(id);
    work();
    List<RecordedChannel.Sent> kills = channel.all(MessageType.REQUEST_TERMINATE_JOB);
    assertEquals(1, kills.size());
    kills.get(0).answer(0);
    pass(10);
    assertEquals(1, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
    pass(60);
    assertEquals(2, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
    endEpilog(id);
    pass(200);
    assertEquals(2, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
    assertTrue(log.state().effects().isEmpty());
  }

  @Test
  void alreadyCompleteCountsAsTheEpilog() {
    JobId id = runJob();
    endScript(id);
    work();
    channel
        .last(MessageType.REQUEST_TERMINATE_JOB)
        .answer(SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE.wireNumber());
    work();
    assertTrue(log.state().effects().isEmpty());
    assertEquals(0, job(id).completingNodes().size());
  }

  @Test
  void aSignalWaitsForTheLaunch() {
    JobId id = startJob();
    work();
    log.apply(
        SignalJob.builder().time(time.now()).caller(ALICE).jobId(id).signal(10).flags(1).build());
    pass(3);
    assertEquals(0, channel.all(MessageType.REQUEST_SIGNAL_TASKS).size());
    launches().get(0).answer(0);
    pass(2);
    assertEquals(1, channel.all(MessageType.REQUEST_SIGNAL_TASKS).size());
    channel.last(MessageType.REQUEST_SIGNAL_TASKS).answer(0);
    work();
    assertTrue(log.state().effects().isEmpty());
  }

  @Test
  void aSuspensionFollowsTheLaunchAtOnce() {
    JobId id = startJob();
    work();
    log.apply(SuspendJob.builder().time(time.now()).caller(ROOT).jobId(id).build());
    work();
    assertEquals(0, channel.all(MessageType.REQUEST_SUSPEND_INT).size());

    launches().get(0).answer(0);
    work();

    assertEquals(1, channel.all(MessageType.REQUEST_SUSPEND_INT).size());
  }

  /** slurmd drops both while it has accepted the launch and has no slurmstepd yet. */
  @Test
  void aSignalAndANoticeLeaveTheScriptTimeToStart() {
    JobId id = startJob();
    work();
    log.apply(
        SignalJob.builder().time(time.now()).caller(ALICE).jobId(id).signal(10).flags(1).build());
    log.apply(NotifyJob.builder().time(time.now()).caller(ALICE).jobId(id).text("soon").build());
    work();
    time.pass(Duration.ofMillis(499));
    launches().get(0).answer(0);
    work();

    time.pass(Duration.ofMillis(499));
    work();
    assertEquals(0, channel.all(MessageType.REQUEST_SIGNAL_TASKS).size());
    assertEquals(0, channel.all(MessageType.REQUEST_JOB_NOTIFY).size());

    time.pass(Duration.ofMillis(1));
    work();
    assertEquals(1, channel.all(MessageType.REQUEST_SIGNAL_TASKS).size());
    assertEquals(1, channel.all(MessageType.REQUEST_JOB_NOTIFY).size());
  }

  @Test
  void aSignalThatANodeCannotPassOnYetIsRepeated() {
    JobId id = runJob();
    log.apply(SignalJob.builder().time(time.now()).caller(ALICE).jobId(id).signal(10).build());
    work();
    channel
        .last(MessageType.REQUEST_SIGNAL_TASKS)
        .answer(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE.wireNumber());
    pass(2);
    assertEquals(2, channel.all(MessageType.REQUEST_SIGNAL_TASKS).size());
    channel.last(MessageType.REQUEST_SIGNAL_TASKS).answer(0);
    pass(5);
    assertEquals(2, channel.all(MessageType.REQUEST_SIGNAL_TASKS).size());
    assertTrue(log.state().effects().isEmpty());
  }

  @Test
  void anAnswerThatTheLogDoesNotTakeIsAskedForAgain() {
    JobId id = runJob();
    log.apply(SignalJob.builder().time(time.now()).caller(ALICE).jobId(id).signal(10).build());
    work();
    log.refuse(true);
    channel.last(MessageType.REQUEST_SIGNAL_TASKS).answer(0);
    work();
    log.refuse(false);
    assertEquals(1, log.state().effects().size());
    pass(5);
    channel.last(MessageType.REQUEST_SIGNAL_TASKS).answer(0);
    work();
    assertTrue(log.state().effects().isEmpty());
    assertEquals(2, channel.all(MessageType.REQUEST_SIGNAL_TASKS).size());
  }

  @Test
  void aJobIsToldOnceThatItsTimeIsUpAndThenEnded() {
    JobId id = runJob();
    log.apply(
        UpdateJob.builder()
            .time(time.now())
            .caller(ROOT)
            .jobId(id)
            .changes(JobChanges.builder().timeLimitMinutes(1).build())
            .build());
    pass(60);
    log.apply(TimePassed.builder().time(time.now()).build());
    work();
    channel.last(MessageType.REQUEST_KILL_TIMELIMIT).answer(0);
    pass(60);
    assertEquals(1, channel.all(MessageType.REQUEST_KILL_TIMELIMIT).size());
    assertEquals(1, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
  }

  @Test
  void aNoticeToABatchJobIsSentOnceAlthoughNobodyAnswersIt() {
    JobId id = runJob();
    log.apply(NotifyJob.builder().time(time.now()).caller(ALICE).jobId(id).text("soon").build());
    work();
    channel.last(MessageType.REQUEST_JOB_NOTIFY).take();
    pass(60);
    assertEquals(1, channel.all(MessageType.REQUEST_JOB_NOTIFY).size());
    assertTrue(log.state().effects().isEmpty());
  }

  @Test
  void anAbortIsOwedUntilTheNodeSaysThatTheJobIsGone() {
    JobId id = runJob();
    giveUp();
    RunningStep script = scriptOf(id);
    channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
    asked.clear();
    pass(1);
    assertTrue(asked.contains(N1), "the node is asked what it runs");
    register(script);
    pass(3);
    assertTrue(log.state().isFenced(N1), "it answered, and has not obeyed yet");
    assertEquals(1, channel.all(MessageType.REQUEST_ABORT_JOB).size());
    register();
    work();
    pass(1);
    assertFalse(log.state().isFenced(N1));
    assertTrue(log.state().effects().isEmpty());
  }

  @Test
  void anAbortThatNobodyWaitsForAnyMoreMayStillComeAndEndTheNextRun() {
    runJob();
    setNode(NodeState.DOWN.value());
    work();
    channel.last(MessageType.REQUEST_ABORT_JOB).fail(Reason.TIMEOUT);
    setNode(NodeFlag.RESUME.bit());
    register();
    pass(1);
    channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
    pass(1);
    register();
    pass(15);
    assertTrue(log.state().isFenced(N1), "the first is on its way perhaps");
    pass(20);
    assertFalse(log.state().isFenced(N1));
    assertEquals(2, channel.all(MessageType.REQUEST_ABORT_JOB).size());
  }

  @Test
  void soMayOneOfAnEarlierLeader() {
    runJob();
    giveUp();
    lead();
    work();
    assertEquals(2, channel.all(MessageType.REQUEST_ABORT_JOB).size());
    endAbort();
    pass(20);
    assertTrue(log.state().isFenced(N1), "the first is on its way perhaps");
    pass(15);
    assertFalse(log.state().isFenced(N1));
  }

  /** Another may have led meanwhile, and sent one. */
  @Test
  void whoLeadsAgainBeginsAnew() {
    runJob();
    giveUp();
    channel.last(MessageType.REQUEST_ABORT_JOB).fail(Reason.REFUSED);
    work();
    log.lead(false);
    pass(2);
    log.lead(true);
    work();
    assertEquals(2, channel.all(MessageType.REQUEST_ABORT_JOB).size());
    endAbort();
    pass(20);
    assertTrue(log.state().isFenced(N1));
    pass(15);
    assertFalse(log.state().isFenced(N1));
  }

  @Test
  void oneThatNeverArrivedKeepsNobodyWaiting() {
    runJob();
    giveUp();
    channel.last(MessageType.REQUEST_ABORT_JOB).fail(Reason.REFUSED);
    pass(5);
    endAbort();
    pass(1);
    assertFalse(log.state().isFenced(N1));
  }

  /**
   * A node that was stopped finds the launch when it goes on. Nobody sees it there, and the next
   * run of the job would lift what revokes it.
   */
  @Test
  void aLaunchMaySitInAPrologThatOutlivesTheAbort() {
    setHasProlog();
    startJob();
    work();
    giveUp();
    pass(LATE_SECONDS);
    endAbort();
    pass(50);
    assertTrue(log.state().isFenced(N1), "the node does not list what is in its prolog");
    pass(15);
    assertFalse(log.state().isFenced(N1));
    assertEquals(1, channel.all(MessageType.REQUEST_ABORT_JOB).size());
  }

  /** The job itself waits for longer than a prolog takes, and others need not. */
  @Test
  void aNodeThatObeysAtOnceGetsNewWorkAtOnce() {
    setHasProlog();
    startJob();
    work();
    giveUp();
    endAbort();
    pass(1);
    assertFalse(log.state().isFenced(N1));
  }

  @Test
  void whatMayComeLastCounts() {
    setHasProlog();
    JobId id = startJob();
    work();
    giveUp();
    pass(LATE_SECONDS);
    channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
    pass(1);
    register(scriptOf(id));
    pass(15);
    channel.last(MessageType.REQUEST_ABORT_JOB).fail(Reason.TIMEOUT);
    pass(2);
    assertEquals(3, channel.all(MessageType.REQUEST_ABORT_JOB).size());
    endAbort();
    pass(32);
    assertTrue(log.state().isFenced(N1), "the abort cannot come any more, but the launch can");
    pass(12);
    assertFalse(log.state().isFenced(N1));
  }

  /** The node is given up, and is to have work again: it is told to abort what it has. */
  private void giveUp() {
    setNode(NodeState.DOWN.value());
    setNode(NodeFlag.RESUME.bit());
    work();
  }

  private void setHasProlog() {
    ClusterConfig config = log.state().config().toBuilder().hasProlog(true).build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
  }

  /** The node answers the last abort, and says that it has nothing. */
  private void endAbort() {
    channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
    pass(1);
    register();
  }

  @Test
  void whatCannotBeKilledKeepsNewWorkAwayForAWhileOnly() {
    JobId id = runJob();
    setNode(NodeState.DOWN.value());
    setNode(NodeFlag.RESUME.bit());
    RunningStep script = scriptOf(id);
    work();
    for (int told = 1; told < 4; told++) {
      assertEquals(told, channel.all(MessageType.REQUEST_ABORT_JOB).size(), "it is told again");
      channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
      pass(2);
      register(script);
      assertTrue(log.state().isFenced(N1));
      pass(15);
    }
    channel.last(MessageType.REQUEST_ABORT_JOB).answer(0);
    pass(12);
    assertFalse(log.state().isFenced(N1));
  }

  @Test
  void aNodeThatIsHeardIsToldAtOnceWhatItWasToAbort() {
    JobId id = runJob();
    setNode(NodeState.DOWN.value());
    for (int tries = 1; tries < 9; tries++) {
      work();
      assertEquals(tries, channel.all(MessageType.REQUEST_ABORT_JOB).size());
      channel.last(MessageType.REQUEST_ABORT_JOB).fail(Reason.REFUSED);
      pass(11);
    }
    channel.last(MessageType.REQUEST_ABORT_JOB).fail(Reason.REFUSED);
    work();
    int before = channel.all(MessageType.REQUEST_ABORT_JOB).size();
    register(scriptOf(id));
    work();
    assertEquals(before + 1, channel.all(MessageType.REQUEST_ABORT_JOB).size());
  }
}
