package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.auth.Audience;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobInfo;
import baton.protocol.message.JobInfoResponse;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.MessageType;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailoverTest {
  private static final BatchJob JOB = BatchJob.command("true").build();
  private static final Answer ACCEPTED =
      Answer.of(
          MessageType.RESPONSE_SUBMIT_BATCH_JOB,
          SubmitBatchJobResponse.builder().jobId(wireId(7)).build());
  private static final long PENDING = 0;
  private static final long COMPLETED = 3;
  private static final long FAILED = 5;
  private static final long COMPLETING = 1 << 15;

  private ScriptedController first;
  private ScriptedController second;
  private Slurm slurm;

  @BeforeEach
  void connect() throws Exception {
    first = new ScriptedController("25.05.3");
    second = new ScriptedController("26.05.1");
    slurm = ScriptedController.connect(first, second);
    second.script = request -> ACCEPTED;
  }

  @AfterEach
  void close() {
    slurm.close();
    first.close();
    second.close();
  }

  private static baton.protocol.type.JobId wireId(long number) {
    return baton.protocol.type.JobId.of(number);
  }

  private static Answer noReply(Request request) {
    throw new IllegalStateException("lost before the reply to " + request.type());
  }

  private static JobInfo task(int index, long state) {
    return JobInfo.builder()
        .jobId(wireId(7 + index))
        .arrayJobId(wireId(7))
        .arrayTaskId(index)
        .jobState(state)
        .build();
  }

  private static Answer jobs(JobInfo... jobs) {
    return Answer.of(
        MessageType.RESPONSE_JOB_INFO,
        JobInfoResponse.builder().recordCount(jobs.length).jobs(List.of(jobs)).build());
  }

  private void answerInTurn(Answer... answers) {
    first.script = request -> answers[first.received.size() - 1];
  }

  @Test
  void aSubmissionWithoutReplyIsNeverSentAgain() {
    first.script = FailoverTest::noReply;
    assertThrows(OutcomeUnknownException.class, () -> slurm.submit(JOB));
    assertEquals(1, first.received.size());
    assertEquals(List.of(), second.received);
  }

  @Test
  void aQuestionWithoutReplyGoesToTheNextController() throws Exception {
    first.script = FailoverTest::noReply;
    second.script = request -> jobs(task(1, PENDING));
    assertEquals(JobId.parse("7_1"), slurm.jobs().get(0).id());
  }

  @Test
  void aSubmissionPassesAControllerThatStandsByAndSpeaksTheNextOnesRelease() throws Exception {
    first.script = request -> Answer.returnCode(SlurmError.ESLURM_IN_STANDBY_MODE);
    assertEquals("25.05", slurm.release());
    assertEquals(JobId.of(7), slurm.submit(JOB));
    assertEquals(Release.V26_05, second.received.get(0).release());
  }

  @Test
  void aSubmissionPassesAControllerThatIsDown() throws Exception {
    first.stop();
    assertEquals(JobId.of(7), slurm.submit(JOB));
    second.stop();
    assertThrows(UnavailableException.class, () -> slurm.submit(JOB));
  }

  @Test
  void aRateLimitIsNotSpentOnAskingForTheReleaseAgain() throws Exception {
    second.stop();
    answerInTurn(Answer.returnCode(SlurmError.SLURMCTLD_COMMUNICATIONS_BACKOFF), jobs());
    int asked = first.releaseQuestions.get();
    assertThrows(UnavailableException.class, slurm::jobs);
    assertEquals(List.of(), slurm.jobs());
    assertEquals(asked, first.releaseQuestions.get());
  }

  @Test
  void aRefusalIsFinalAndHasSlurmsWords() {
    first.script = request -> Answer.returnCode(SlurmError.ESLURM_INVALID_QOS);
    RefusedException refused = assertThrows(RefusedException.class, () -> slurm.submit(JOB));
    assertEquals("Invalid qos specification", refused.getMessage());
    assertEquals("ESLURM_INVALID_QOS", refused.errorName());
    assertEquals(List.of(), second.received);
  }

  @Test
  void theUsualRefusalOfAJobSubmitPluginHasSlurmsWords() {
    first.script = request -> Answer.returnCode(SlurmError.SLURM_ERROR);
    RefusedException refused = assertThrows(RefusedException.class, () -> slurm.submit(JOB));
    assertEquals("Unspecified error", refused.getMessage());
  }

  @Test
  void theFullQueueOfOlderReleasesHasSlurmsWords() {
    first.script = request -> Answer.returnCode(SlurmError.EAGAIN);
    RefusedException refused = assertThrows(RefusedException.class, () -> slurm.submit(JOB));
    assertEquals("Resource temporarily unavailable", refused.getMessage());
  }

  @Test
  void aFullQueueIsTriedAgainUntilAnOutcomeIsUnknown() throws Exception {
    try (Slurm patient =
        ScriptedController.connector(first).retryFor(Duration.ofMinutes(5)).connect()) {
      answerInTurn(
          Answer.returnCode(SlurmError.EAGAIN),
          ACCEPTED,
          Answer.returnCode(SlurmError.ESLURM_ERROR_ON_DESC_TO_RECORD_COPY),
          Answer.none());
      assertEquals(JobId.of(7), patient.submit(JOB));
      assertThrows(OutcomeUnknownException.class, () -> patient.submit(JOB));
      assertEquals(4, first.received.size());
    }
  }

  /**
   * Baton refuses root's first cancellation of a requeued job, if an old slurmd may have sent it.
   */
  @Test
  void aCancellationThatComesTooEarlyIsRepeated() throws Exception {
    Answer tooEarly = Answer.returnCode(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);
    answerInTurn(tooEarly, tooEarly, Answer.success());
    assertThrows(RefusedException.class, () -> slurm.cancel(JobId.of(7)));
    try (Slurm patient =
        ScriptedController.connector(first).retryFor(Duration.ofMinutes(5)).connect()) {
      patient.cancel(JobId.of(7));
      assertEquals(3, first.received.size());
    }
  }

  @Test
  void aBusyControllerPassesOnAQuestionButNotAnUpdate() throws Exception {
    first.script = request -> Answer.returnCode(SlurmError.EAGAIN);
    second.script = request -> jobs();
    assertThrows(RefusedException.class, () -> slurm.update(JobId.of(7), JobUpdate.HOLD));
    assertEquals(List.of(), slurm.jobs());
  }

  @Test
  void aLaterRoundEndsWhenTheTimeIsUp() throws Exception {
    Answer standby = Answer.returnCode(SlurmError.ESLURM_IN_STANDBY_MODE);
    Duration retryTime = Duration.ofMillis(900);
    second.script = request -> standby;
    first.script =
        request ->
            first.received.size() == 1
                ? standby
                : new CompletableFuture<Answer>()
                    .completeOnTimeout(standby, retryTime.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
    try (Slurm client = ScriptedController.connector(first, second).retryFor(retryTime).connect()) {
      assertThrows(UnavailableException.class, client::jobs);
      assertEquals(1, second.received.size());
    }
  }

  @Test
  void aTaskThatWasCancelledBeforeTheFirstQuestionIsMissed() throws Exception {
    Answer twoTasks = jobs(task(1, COMPLETED), task(5, COMPLETED));
    answerInTurn(ACCEPTED, twoTasks, ACCEPTED, twoTasks);
    JobId whole = slurm.submit(BatchJob.command("true").array("1-5:4%2").build());
    assertEquals(JobState.COMPLETED, slurm.await(whole).state());
    JobId cut = slurm.submit(BatchJob.command("true").array("[1,4-5]").build());
    assertEquals(
        "Invalid job id specified: job 7_4 was cancelled, or forgotten before its end was seen."
            + " Ask sacct.",
        assertThrows(RefusedException.class, () -> slurm.await(cut)).getMessage());
  }

  @Test
  void afterMinJobAgeAnAbsentTaskMayHaveCompleted() throws Exception {
    first.minJobAge = 1;
    answerInTurn(ACCEPTED, jobs(task(2, COMPLETED)));
    try (Slurm client = ScriptedController.connect(first)) {
      JobId array = client.submit(BatchJob.command("true").array("1-2").build());
      assertEquals(JobState.COMPLETED, client.await(array).state());
    }
  }

  @Test
  void aControllerWithoutMinJobAgeForgetsNoTask() throws Exception {
    first.minJobAge = 0;
    answerInTurn(ACCEPTED, jobs(task(2, COMPLETED)));
    try (Slurm client = ScriptedController.connect(first)) {
      JobId array = client.submit(BatchJob.command("true").array("1-2").build());
      assertThrows(RefusedException.class, () -> client.await(array));
    }
  }

  @Test
  void waitingAsksTwiceWithinAShortMinJobAge() throws Exception {
    assertEquals(Duration.ofSeconds(10), slurm.facts().longestPause());
    first.minJobAge = 2;
    try (Slurm client = ScriptedController.connect(first)) {
      // Of two seconds one is certain. A pause that long would void each end seen during a cleanup.
      assertEquals(Duration.ofMillis(500), client.facts().longestPause());
    }
  }

  @Test
  void aComponentIsFoundAndNamedAsSlurmDoes() throws Exception {
    JobInfo leader =
        JobInfo.builder().jobId(wireId(15)).hetJobId(wireId(15)).hetJobOffset(0).build();
    JobInfo other = leader.toBuilder().jobId(wireId(16)).hetJobOffset(1).jobState(FAILED).build();
    answerInTurn(jobs(leader, other), jobs(leader, other), Answer.success());
    assertEquals(
        "[15+0, 15+1]", slurm.jobs(JobId.of(15)).stream().map(Job::id).toList().toString());
    JobId component = JobId.parse("15+1");
    assertEquals(component, slurm.await(component, Duration.ZERO).id());
    slurm.cancel(component);
    assertEquals("15+1", ((JobStepKill) first.received.get(2).body()).jobIdString());
  }

  @Test
  void waitingRemembersAFailedTaskThatTheControllerHasForgotten() throws Exception {
    answerInTurn(jobs(task(1, FAILED), task(2, PENDING)), jobs(task(2, COMPLETED)));
    assertEquals(JobId.parse("7_1"), slurm.await(JobId.of(7)).id());
  }

  @Test
  void waitingOutlastsARequeueAndAnOutage() throws Exception {
    second.stop();
    answerInTurn(
        jobs(task(1, FAILED | COMPLETING)),
        Answer.returnCode(SlurmError.ESLURM_IN_STANDBY_MODE),
        jobs(task(1, COMPLETED)));
    assertEquals(JobState.COMPLETED, slurm.await(JobId.of(7)).state());
  }

  /** MinJobAge counts from the end, so a job that cleans up for longer is forgotten at once. */
  @Test
  void aJobThatIsForgottenRightAfterItsCleanupHasEndedAsItWasSeen() throws Exception {
    Answer cleansUp = jobs(task(1, COMPLETED | COMPLETING));
    Answer unknown = Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID);
    answerInTurn(cleansUp, unknown, cleansUp, unknown);
    Job ended = slurm.await(JobId.parse("7_1"));
    assertEquals(JobState.COMPLETED, ended.state());
    assertTrue(ended.isFinal());

    // Between these two answers it might have been requeued, run again, and been forgotten.
    first.minJobAge = 1;
    try (Slurm client = ScriptedController.connect(first)) {
      assertThrows(RefusedException.class, () -> client.await(JobId.of(7)));
    }
  }

  @Test
  void aTaskThatVanishedUnseenIsNotTakenForSuccess() {
    answerInTurn(jobs(task(1, PENDING), task(2, PENDING)), jobs(task(2, COMPLETED)));
    assertThrows(RefusedException.class, () -> slurm.await(JobId.of(7)));
  }

  @Test
  void anArraySucceedsOnlyIfEachTaskThatWaitedWasSeenToComplete() throws Exception {
    JobInfo both =
        task(2, PENDING).toBuilder().arrayTaskId(NoVal.NO_VAL).arrayTaskString("0x06").build();
    answerInTurn(
        jobs(both),
        jobs(task(1, COMPLETED), task(2, COMPLETED)),
        jobs(both),
        jobs(task(2, FAILED)),
        jobs(both),
        jobs(task(2, COMPLETED)));
    assertEquals(JobState.COMPLETED, slurm.await(JobId.of(7)).state());
    assertEquals(JobState.FAILED, slurm.await(JobId.of(7)).state());
    assertThrows(RefusedException.class, () -> slurm.await(JobId.of(7)));
  }

  @Test
  void waitingFollowsATaskOutOfItsArraysPendingRecord() throws Exception {
    JobInfo pending =
        task(0, PENDING).toBuilder().arrayTaskId(NoVal.NO_VAL).arrayTaskString("0x06").build();
    answerInTurn(jobs(pending), jobs(task(1, COMPLETED)));
    assertEquals(JobState.COMPLETED, slurm.await(JobId.parse("7_1")).state());
  }

  @Test
  void waitingEndsAtItsTimeoutDuringAnOutageAndSaysWhy() throws Exception {
    first.script = request -> Answer.returnCode(SlurmError.ESLURM_IN_STANDBY_MODE);
    try (Slurm patient =
        ScriptedController.connector(first).retryFor(Duration.ofSeconds(2)).connect()) {
      TimeoutException late =
          assertThrows(TimeoutException.class, () -> patient.await(JobId.of(7), Duration.ZERO));
      assertEquals(1, first.received.size());
      assertInstanceOf(UnavailableException.class, late.getCause());
    }
  }

  @Test
  void aControllerThatHangsUpOnAnExpiredTokenRefusesIt() throws Exception {
    AtomicReference<String> token = new AtomicReference<>(tokenUntil(Integer.MAX_VALUE * 2L));
    try (Slurm client = ScriptedController.connector(first).tokens(token::get).connect()) {
      first.hangsUp = true;
      assertThrows(UnavailableException.class, client::jobs);
      token.set(tokenUntil(1));
      assertThrows(RefusedException.class, () -> client.await(JobId.of(7), Duration.ZERO));
    }
  }

  @Test
  void waitingOutlastsTheControllersMungedButNotAWrongToken() throws Exception {
    Answer unchecked = Answer.returnCode(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR);
    answerInTurn(unchecked, unchecked, jobs(task(1, COMPLETED)));
    assertThrows(RefusedException.class, () -> slurm.await(JobId.of(7)));

    try (Slurm client = asIfWithMunge()) {
      assertEquals(JobState.COMPLETED, client.await(JobId.of(7)).state());
    }
  }

  @Test
  void waitingEndsAtAKeyThatHasChangedForGoodButNotAtALostQuorum() throws Exception {
    try (Slurm client = asIfWithMunge()) {
      first.script = request -> Answer.returnCode(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR);
      assertThrows(RefusedException.class, () -> lookWithoutPatience(client));
      first.onlyPings = true;
      assertEquals(Optional.empty(), lookWithoutPatience(client));
      first.hangsUp = true;
      assertThrows(RefusedException.class, () -> lookWithoutPatience(client));
      first.stop();
      assertEquals(Optional.empty(), lookWithoutPatience(client));
    }
  }

  private static Optional<Job> lookWithoutPatience(Slurm client) throws Exception {
    return new JobWait(client, JobId.of(7), Duration.ZERO).within(Deadline.after(Duration.ZERO));
  }

  private Slurm asIfWithMunge() {
    Credentials likeMunge =
        new Credentials(
            Credentials.tokens(() -> "token").authenticator(),
            Audience.anyone(),
            () -> false,
            true);
    Transport transport = new Transport(likeMunge, Duration.ofMinutes(1), Duration.ofMinutes(1));
    return new Slurm(new Controllers(List.of(first.address()), transport, Duration.ZERO));
  }

  private static String tokenUntil(long epochSecond) {
    byte[] claims = ("{\"exp\": " + epochSecond + "}").getBytes(StandardCharsets.UTF_8);
    return "header."
        + Base64.getUrlEncoder().withoutPadding().encodeToString(claims)
        + ".signature";
  }

  @Test
  void waitingEndsAtItsTimeout() {
    first.script = request -> jobs(task(1, PENDING));
    assertThrows(TimeoutException.class, () -> slurm.await(JobId.of(7), Duration.ZERO));
  }
}
