package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.RequeueJob;
import baton.controller.command.SuspendJob;
import baton.controller.dispatch.DispatcherScene;
import baton.controller.dispatch.RecordedChannel.Sent;
import baton.controller.dispatch.credential.Credentials;
import baton.controller.model.JobState;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.SignalTasks;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The answer to a launch was lost with its sender: the next leader soon knows what became of it.
 */
final class LostAnswerTest extends DispatcherScene {
  private static final long NOT_THERE = SlurmError.ESLURM_INVALID_JOB_ID.wireNumber();
  private static final long ALREADY_COMPLETE =
      SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE.wireNumber();

  /** A launch is on its way when its sender is killed, and another process leads. */
  private JobId launchAndFail() {
    return launchAndFail(true);
  }

  private JobId launchAndFail(boolean mayRequeue) {
    JobId id = startJob(mayRequeue);
    work();
    assertEquals(1, launches().size());
    log.end(log.self()::equals);
    log.startAnew();
    lead();
    millis(400);
    return id;
  }

  private void millis(int count) {
    for (int i = 0; i < count; i += 100) {
      time.pass(Duration.ofMillis(100));
      work();
    }
  }

  private int looks() {
    return channel.all(MessageType.REQUEST_SIGNAL_TASKS).size();
  }

  private Sent ping() {
    return channel.last(MessageType.REQUEST_PING);
  }

  private Sent look() {
    return channel.last(MessageType.REQUEST_SIGNAL_TASKS);
  }

  private Sent end() {
    return channel.last(MessageType.REQUEST_TERMINATE_JOB);
  }

  /** Lets time pass until the node is asked once more for the script. */
  private void awaitLook() {
    int before = looks();
    for (int i = 0; i < 50 && looks() == before; i++) {
      millis(100);
    }
    assertEquals(before + 1, looks());
  }

  private void look(long code) {
    awaitLook();
    look().answer(code);
    millis(100);
  }

  private void findNothing() {
    look(NOT_THERE);
    look(NOT_THERE);
    millis(200);
  }

  @Test
  void aScriptThatIsNowhereIsFencedWithinSecondsAndRunsAgainSoon() {
    JobId id = launchAndFail();
    ping().answer(0);
    millis(1300);
    assertEquals(0, looks(), "a script that is just starting is not disturbed");
    findNothing();
    assertEquals(0, ((SignalTasks) look().message().body()).signal());
    assertEquals(JobState.PENDING, job(id).state());
    end().answer(ALREADY_COMPLETE);
    work();
    assertFalse(JobLifecycle.isCompleting(job(id)), "it does not keep its cores");
    assertEquals(log.now().plusSeconds(4), job(id).request().beginTime());
    assertEquals(1, launches().size());
  }

  /** A node that has rebooted answers in the same way, and may not have registered yet. */
  @Test
  void aJobThatMustNotRunTwiceIsFencedOnlyAfterARegistration() {
    JobId id = launchAndFail(false);
    ping().answer(0);
    findNothing();
    pass(3);
    assertEquals(JobState.RUNNING, job(id).state());
    register();
    millis(200);
    assertEquals(JobState.PENDING, job(id).state());
  }

  /** The search misses a script while slurmd loads its user's environment. */
  @Test
  void aScriptThatWasNotFoundIsAwaitedWhileItsNodeRejectsTheFence() {
    JobId id = launchAndFail();
    ping().answer(0);
    findNothing();
    end().answer(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR.wireNumber());
    pass(log.state().config().slurmdTimeoutSeconds());
    NodeSilence rejection =
        NodeSilence.builder().node(N1).askedTime(time.now()).rejected(true).build();
    log.apply(NodesSilent.builder().time(time.now()).nodes(List.of(rejection)).build());
    assertEquals(List.of(N1), job(id).completingNodes());
    end().answer(ALREADY_COMPLETE);
    pass(300);
    assertFalse(JobLifecycle.isCompleting(job(id)), "the repair ends the wait");
  }

  @Test
  void aScriptThatIsThereIsKnownToRun() {
    JobId id = launchAndFail();
    ping().answer(0);
    look(0);
    millis(100);
    assertEquals(LaunchState.ACCEPTED, job(id).launchState());
    assertTrue(log.state().effects().isEmpty());
  }

  /** It may have the launch in its hands, and begin as it goes on. */
  @Test
  void aNodeThatWasStoppedHasItsTimeFromWhenItIsHeard() {
    JobId id = launchAndFail();
    ping().answer(0);
    awaitLook();
    look().fail(Reason.TIMEOUT);
    millis(1200);
    assertEquals(1, looks());
    ping().answer(0);
    millis(1300);
    assertEquals(1, looks());
    findNothing();
    assertEquals(JobState.PENDING, job(id).state());
  }

  /** What starts slowly, answers slowly. */
  @Test
  void aNodeThatAnswersSlowlyHasLonger() {
    JobId id = launchAndFail();
    millis(1000);
    ping().answer(0);
    millis(9500);
    assertEquals(0, looks());
    findNothing();
    assertEquals(JobState.PENDING, job(id).state());
  }

  /** This leader has waited for MessageTimeout, and has reset the connection itself. */
  @Test
  void aNodeThatDidNotAnswerHasTheTimeThatSlurmGivesIt() {
    JobId id = startJob();
    work();
    launches().get(0).fail(Reason.TIMEOUT);
    millis(200);
    ping().answer(0);
    millis(9500);
    assertEquals(0, looks());
    findNothing();
    assertEquals(JobState.PENDING, job(id).state());
    assertEquals(1, launches().size());
  }

  @Test
  void whereAPrologMayRunTheScriptHasTheTimeForThat() {
    log.apply(
        Configure.builder()
            .time(time.now())
            .config(log.state().config().toBuilder().hasProlog(true).build())
            .build());
    JobId id = launchAndFail();
    pass(65);
    register();
    assertEquals(0, looks());
    assertEquals(JobState.RUNNING, job(id).state());
    pass(75);
    register();
    pass(3);
    register();
    pass(3);
    assertEquals(JobState.PENDING, job(id).state());
  }

  /** Its registrations seem older than the launch, so they do not settle it by themselves. */
  @Test
  void aScriptIsFoundOnANodeWhoseClockIsBehind() {
    log.apply(
        Configure.builder()
            .time(time.now())
            .config(log.state().config().toBuilder().hasProlog(true).build())
            .build());
    JobId id = launchAndFail();
    RunningStep script = RunningStep.builder().jobId(id).stepId(Credentials.BATCH_STEP).build();
    for (int i = 0; i < 30; i++) {
      pass(3);
      NodeRegistration said =
          JobGoneCheck.lastWord(log.state(), job(id).batchHost()).toBuilder()
              .madeAt(log.now().minusSeconds(200))
              .runningSteps(List.of(script))
              .build();
      log.apply(NodeRegistered.builder().time(log.now()).registration(said).build());
    }
    assertEquals(JobState.RUNNING, job(id).state());
    assertEquals(LaunchState.ACCEPTED, job(id).launchState());
  }

  /** A kill that was given up may come late, and would end the next run. */
  @Test
  void theNextRunWaitsForAKillThatWasGivenUp() {
    JobId id = launchAndFail();
    ping().answer(0);
    findNothing();
    end().fail(Reason.TIMEOUT);
    assertEquals(1, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
    pass(3);
    assertEquals(2, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
    assertFalse(job(id).nothingLate(), "that is known before it is told again");
    pass(30);
    end().answer(ALREADY_COMPLETE);
    work();
    assertEquals(log.now().plusSeconds(30), job(id).request().beginTime());
  }

  @Test
  void andForOneOfAnotherLeader() {
    JobId id = launchAndFail();
    ping().answer(0);
    findNothing();
    lead();
    pass(2);
    assertFalse(job(id).nothingLate());
    assertEquals(2, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
  }

  @Test
  void aSuspensionDoesNotStrandALaunchWhoseNodeIsSilent() {
    JobId id = runJob();
    log.apply(RequeueJob.builder().time(time.now()).caller(ROOT).jobId(id).build());
    endEpilog(id);
    pass(125);
    plan();
    SuspendJob suspend = SuspendJob.builder().time(time.now()).caller(ROOT).jobId(id).build();
    log.apply(suspend);
    pass(30);
    log.apply(suspend.toBuilder().time(time.now()).resume(true).build());
    pass(2);
    assertEquals(JobState.PENDING, job(id).state(), "it would sit there until its time is up");
  }

  /** slurmd could not answer the launch, and says that it does not start the script. */
  @Test
  void aNodeThatGivesTheLaunchUpSettlesItAtOnce() {
    JobId id = launchAndFail();
    log.apply(
        RequeueJob.builder()
            .time(time.now())
            .caller(ROOT)
            .jobId(id)
            .flags(JobFlag.LAUNCH_FAILED.bit() | JobFlag.REQUEUE_HOLD.bit())
            .build());
    work();
    end().answer(ALREADY_COMPLETE);
    work();
    assertEquals(log.now().plusSeconds(4), job(id).request().beginTime());
    assertEquals(1, launches().size());
  }
}
