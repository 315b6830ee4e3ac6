package baton.controller.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.command.LaunchesSending;
import baton.controller.command.SuspendJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.JobState;
import baton.controller.model.job.LaunchState;
import baton.controller.replication.leadership.ProvenLeadership;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only the controller that leads, and knows that it does, sends anything or starts a program. */
final class WhoSendsTest extends DispatcherScene {
  @Test
  void aNewLeaderSendsWhatWasOnlyOwed() {
    JobId id = startJob();
    lead();
    work();
    assertEquals(1, launches().size());
    launches().get(0).answer(0);
    work();
    assertEquals(LaunchState.ACCEPTED, job(id).launchState());
  }

  @Test
  void aNewLeaderDoesNotSendWhatAnotherWasAboutToSend() {
    JobId id = startJob();
    work();
    assertEquals(1, launches().size());
    lead();
    work();
    assertEquals(1, launches().size());
    assertTrue(asked.contains(N1));
    register(scriptOf(id));
    pass(60);
    assertEquals(1, launches().size());
    assertEquals(JobState.RUNNING, job(id).state());
  }

  @Test
  void theDoubtIsOlderThanTheLeader() {
    JobId id = startJob();
    work();
    lead();
    pass(12);
    lead();
    work();
    register();
    pass(32);
    assertEquals(JobState.RUNNING, job(id).state());
    register();
    pass(3);
    assertEquals(JobState.PENDING, job(id).state());
    assertEquals(1, launches().size());
  }

  @Test
  void nothingIsSentThatIsNotMarked() {
    startJob();
    log.refuse(true);
    pass(5);
    assertEquals(0, launches().size());
    log.refuse(false);
    pass(5);
    assertEquals(1, launches().size());
  }

  /** Another leader has sent it meanwhile: what this one knew of it is forgotten. */
  @Test
  void whoLeadsAgainLooksAnew() {
    JobId id = startJob();
    log.refuse(true);
    work();
    log.lead(false);
    work();
    log.refuse(false);
    anotherMarks();
    log.lead(true);
    assertLooksFor(id);
  }

  /** The same while it waited for an address or a disk, and noticed nothing. */
  @Test
  void whoLeadsAgainBeforeItNoticesLooksAnew() {
    JobId id = startJob();
    log.refuse(true);
    work();
    log.refuse(false);
    anotherMarks();
    dispatcher.notLeading();
    dispatcher.leading(3);
    assertLooksFor(id);
  }

  /** What it had decided when it led before is not sent, though it leads again. */
  @Test
  void whoLosesTheLeadBetweenTwoMessagesSendsNoMore() {
    startJob();
    startJob();
    channel.onSend(dispatcher::notLeading);
    work();
    assertEquals(1, launches().size());
  }

  @Test
  void whoLosesTheLeadDuringAMessageStartsNoProgram() {
    startJob();
    ClusterConfig config =
        log.state().config().toBuilder()
            .parameters(Fixture.parameters("PrologSlurmctld=/prolog"))
            .build();
    dispatcher.doWork();
    log.apply(Configure.builder().time(time.now()).config(config).build());
    startJob();
    channel.onSend(() -> log.prove(false));
    work();
    assertEquals(1, launches().size());
    assertEquals(List.of(), scripts);
    log.prove(true);
    work();
    assertEquals(List.of(List.of("/prolog")), scripts);
  }

  @Test
  void aLaunchWaitsWhileItsJobIsSuspended() {
    JobId id = startJob();
    work();
    launches().get(0).fail(Reason.REFUSED);
    suspend(id, false);
    pass(5);
    assertEquals(1, launches().size());
    suspend(id, true);
    pass(5);
    assertEquals(2, launches().size());
  }

  private void suspend(JobId id, boolean resume) {
    log.apply(SuspendJob.builder().time(time.now()).caller(ROOT).jobId(id).resume(resume).build());
  }

  @Test
  void whoDoesNotLeadSendsNothing() {
    startJob();
    log.lead(false);
    pass(5);
    assertEquals(0, launches().size());
  }

  /** A process that was stopped goes on with what it knew; another may lead meanwhile. */
  @Test
  void whoHasNotProvenTheLeadSendsNothing() {
    startJob();
    log.prove(false);
    pass(5);
    assertEquals(0, launches().size());
    log.prove(true);
    pass(5);
    assertEquals(1, launches().size());
  }

  /** Stopped in the middle of a round: what it had decided to send next it does not send. */
  @Test
  void whoIsStoppedBetweenTwoMessagesSendsNoMore() {
    JobId first = startJob();
    JobId second = startJob();
    channel.onSend(() -> log.prove(false));
    work();
    assertEquals(1, launches().size());
    pass(5);
    assertEquals(1, launches().size());
    // deposed: the next leader finds both marked, and looks before it does anything
    log.lead(false);
    pass(5);
    channel.onSend(() -> {});
    lead();
    log.lead(true);
    log.prove(true);
    pass(5);
    assertEquals(1, launches().size());
    assertEquals(LaunchState.SENDING, job(first).launchState());
    assertEquals(LaunchState.SENDING, job(second).launchState());
    assertTrue(asked.contains(N1));
  }

  @Test
  void whoIsStoppedAndStillLeadsSendsTheRest() {
    startJob();
    startJob();
    channel.onSend(() -> log.prove(false));
    work();
    assertEquals(1, launches().size());
    channel.onSend(() -> {});
    log.prove(true);
    pass(5);
    assertEquals(2, launches().size());
  }

  /** So the next leader finds none of which it would not know whether it arrived. */
  @Test
  void whoIsAboutToGiveTheLeadAwayWaitsForAnswersAndLaunchesNoMore() throws InterruptedException {
    JobId first = startJob();
    work();
    dispatcher.settleLaunches(Duration.ZERO);
    JobId second = startJob();
    work();
    assertEquals(1, launches().size());
    assertEquals(LaunchState.OWED, job(second).launchState());
    launches().get(0).answer(0);
    work();
    assertEquals(LaunchState.ACCEPTED, job(first).launchState());
    pass(5);
    assertEquals(2, launches().size(), "nobody has taken the lead");
  }

  /** The machine is suspended: one of its clocks stands still, the other shows it. */
  @Test
  void whoseClockStoodStillSendsNothing() {
    TwoClocks clocks = new TwoClocks();
    ProvenLeadership lead = new ProvenLeadership(clocks::monotonicNanos, clocks::now);
    log.prove(() -> lead.isFresh(1));
    lead.proven(1, lead.ask());
    JobId id = startJob();
    work();
    assertEquals(1, launches().size());
    launches().get(0).answer(0);
    work();
    endScript(id);
    clocks.suspend(Duration.ofMinutes(10));
    pass(30);
    assertEquals(0, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
    lead.proven(1, lead.ask());
    work();
    assertEquals(1, channel.all(MessageType.REQUEST_TERMINATE_JOB).size());
  }

  /** Another leader has marked all launches, and may have sent them. */
  private void anotherMarks() {
    log.apply(
        LaunchesSending.builder()
            .time(time.now())
            .effects(List.copyOf(log.state().effects().keys()))
            .build());
  }

  private void assertLooksFor(JobId id) {
    pass(5);
    assertEquals(0, launches().size());
    assertTrue(asked.contains(N1));
    assertEquals(LaunchState.SENDING, job(id).launchState());
  }
}
