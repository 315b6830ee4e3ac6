package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobIdMessage;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.KillJobs;
import baton.protocol.message.KillJobsResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepId;
import baton.protocol.message.SuspendJob;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which jobs {@code scancel --ctld} and a SLUID mean. */
final class CancelFiltersTest {
  private static final long OWNER = 2001;
  private static final long ANY_STATE = 12;
  private static final int SIGKILL = 9;
  private static final int SIGUSR1 = 10;

  private final RpcFixture controller = new RpcFixture();

  private SubmitJob submission(JobRequest.Builder request) {
    return SubmitJob.builder()
        .time(controller.now())
        .caller(Fixture.ALICE)
        .request(request.memoryMiB(1).build())
        .build();
  }

  private void startPair() {
    Instant now = controller.now();
    JobRequest.Builder part = Fixture.batch().minCpus(4).memoryMiB(1);
    controller.apply(Fixture.together(now, Fixture.ALICE, part, part));
    controller.apply(Scheduler.plan(controller.state(), now, Budget.unlimited()).toCommand(now));
  }

  private Answer send(int signal, KillJobs.Builder asked) {
    KillJobs request = asked.state(ANY_STATE).signal(signal).build();
    return controller.ask(Release.NEWEST, MessageType.REQUEST_KILL_JOBS, request, OWNER);
  }

  private static KillJobs.Builder mine() {
    return KillJobs.builder().userName("alice").userId(Uid.of(OWNER));
  }

  private void start(JobRequest.Builder request) {
    controller.apply(submission(request));
    Instant now = controller.now();
    controller.apply(Scheduler.plan(controller.state(), now, Budget.unlimited()).toCommand(now));
  }

  private void assertRefused(SlurmError error, Answer answer) {
    assertEquals(Answer.returnCode(error), answer);
    assertEquals(JobState.RUNNING, job(1).state());
  }

  private Job job(int id) {
    return controller.state().jobs().require(JobId.of(id));
  }

  static Stream<KillJobs.Builder> emptyFilters() {
    return Stream.of(
        mine().account(""),
        mine().jobName(""),
        mine().partition(""),
        mine().qos(""),
        mine().reservation(""),
        mine().nodeList(""),
        mine().wckey(""));
  }

  @ParameterizedTest
  @MethodSource("emptyFilters")
  void anEmptyFilterMatchesNoJob(KillJobs.Builder asked) {
    start(Fixture.batch());
    send(SIGKILL, asked);
    assertEquals(JobState.RUNNING, job(1).state());
  }

  @ParameterizedTest
  @CsvSource({"now, CANCELLED", "later, RUNNING"})
  void aRunningJobIsOnlyInTheReservationThatItUses(String filter, JobState expected) {
    reserve("later", controller.now().plusSeconds(9000));
    reserve("now", controller.now());
    start(Fixture.batch().userName("alice").timeLimitMinutes(5).reservation("later,now"));
    send(SIGKILL, KillJobs.builder().reservation(filter));
    assertEquals(expected, job(1).state());
  }

  private void reserve(String name, Instant start) {
    ReservationChanges.Builder wanted =
        ReservationChanges.builder()
            .name(name)
            .start(start)
            .durationMinutes(60)
            .nodes("n1")
            .users("alice");
    controller.apply(Fixture.creation(controller.now(), wanted.build()));
  }

  @Test
  void aRequestNeedsAnIdOrAFilter() {
    start(Fixture.batch());
    assertRefused(SlurmError.ESLURM_SIGNAL_JOBS_INVALID, send(SIGKILL, KillJobs.builder()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1_*", "2_[1-5000]"})
  void invalidTasksRefuseTheWholeRequest(String id) {
    start(Fixture.batch());
    assertRefused(
        SlurmError.ESLURM_INVALID_JOB_ARRAY_ID_NON_NUMERIC,
        send(SIGKILL, KillJobs.builder().jobIds(List.of("1", id))));
  }

  @Test
  void anAdminCommentNeedsAnAdministrator() {
    start(Fixture.batch());
    assertRefused(SlurmError.ESLURM_USER_ID_MISSING, send(SIGKILL, mine().adminComment("why")));
  }

  @Test
  void aSiblingInAnotherClusterIsNotTheJob() {
    start(Fixture.batch());
    JobStepKill kill =
        JobStepKill.builder()
            .stepId(StepId.builder().jobId(JobId.of(NoVal.NO_VAL)).stepId(NoVal.NO_VAL).build())
            .jobIdString("1")
            .sibling("other")
            .signal(SIGKILL)
            .build();
    assertRefused(
        SlurmError.ESLURM_JOB_NOT_FEDERATED,
        controller.ask(Release.NEWEST, MessageType.REQUEST_KILL_JOB, kill, OWNER));
  }

  @Test
  void anUpdateByTheLeadersSluidChangesNoOtherComponent() {
    startPair();
    JobDescription update =
        JobDescription.builder().jobIdString(job(1).sluid().text()).comment("why").build();
    controller.ask(Release.NEWEST, MessageType.REQUEST_UPDATE_JOB, update, OWNER);
    assertEquals("why", job(1).request().comment());
    assertNull(job(2).request().comment());
  }

  @Test
  void aSuspensionBySluidSparesTheRestOfTheArray() {
    start(Fixture.batch().arrayIndexes("0-1"));
    SuspendJob suspend = SuspendJob.builder().jobIdString(job(1).sluid().text()).build();
    controller.ask(Release.NEWEST, MessageType.REQUEST_SUSPEND, suspend, 0);
    assertEquals(JobState.SUSPENDED, job(1).state());
    assertEquals(JobState.RUNNING, job(2).state());
  }

  @Test
  void aComponentByItsOffset() {
    startPair();
    send(SIGKILL, KillJobs.builder().jobIds(List.of("1+1")));
    assertEquals(JobState.RUNNING, job(1).state());
    assertEquals(JobState.CANCELLED, job(2).state());
  }

  @Test
  void aPlainJobHasNoComponentZero() {
    controller.apply(submission(Fixture.batch()));
    JobStepKill kill =
        JobStepKill.builder()
            .stepId(StepId.builder().jobId(JobId.of(NoVal.NO_VAL)).stepId(NoVal.NO_VAL).build())
            .jobIdString("1+0")
            .signal(SIGKILL)
            .build();
    controller.ask(Release.NEWEST, MessageType.REQUEST_KILL_JOB, kill, OWNER);
    assertEquals(JobState.PENDING, job(1).state());
  }

  @Test
  void aJobByItsSluid() {
    startPair();
    String sluid = job(2).sluid().text().toLowerCase(Locale.ROOT);
    send(SIGKILL, KillJobs.builder().jobIds(List.of(sluid)));
    assertEquals(JobState.RUNNING, job(1).state());
    assertEquals(JobState.CANCELLED, job(2).state());
  }

  @Test
  void aQueryBySluid() {
    startPair();
    JobIdMessage asked =
        JobIdMessage.builder().jobId(JobId.of(NoVal.NO_VAL)).sluid(job(2).sluid().value()).build();
    Answer answer =
        controller.ask(Release.NEWEST, MessageType.REQUEST_JOB_INFO_SINGLE, asked, OWNER);
    assertEquals(MessageType.RESPONSE_JOB_INFO, answer.messages().get(0).type());
  }

  @Test
  void eachComponentOnce() {
    startPair();
    send(SIGUSR1, mine());
    assertEquals(
        List.of(JobId.of(1), JobId.of(2)),
        controller.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.SIGNAL_JOB)
            .map(effect -> effect.jobId())
            .sorted()
            .toList());
  }

  @Test
  void aQosThatAJobOnlyAskedFor() {
    controller.apply(submission(Fixture.batch().qos("high")));
    send(SIGKILL, KillJobs.builder().qos("high"));
    assertEquals(JobState.PENDING, job(1).state());
  }

  @Test
  void aKeyFromAnUpdateInLowerCase() {
    controller.apply(submission(Fixture.batch()));
    JobDescription update = JobDescription.builder().jobIdString("1").wckey("Lab").build();
    controller.ask(Release.NEWEST, MessageType.REQUEST_UPDATE_JOB, update, OWNER);
    send(SIGKILL, KillJobs.builder().wckey("lab"));
    assertEquals(JobState.CANCELLED, job(1).state());
  }

  @Test
  void aKeyThatAJobHasByDefault() {
    controller.apply(submission(Fixture.batch().wckey("*lab")));
    controller.apply(submission(Fixture.batch().wckey("*shop")));
    send(SIGKILL, KillJobs.builder().wckey("lab"));
    assertEquals(JobState.CANCELLED, job(1).state());
    assertEquals(JobState.PENDING, job(2).state());
  }

  @Test
  void tasksThatStartDuringTheRequest() {
    controller.apply(submission(Fixture.batch().arrayIndexes("0-99")));
    controller.keepPlanning();

    send(SIGKILL, mine());

    assertTrue(controller.state().jobs().size() > 1, "tasks have started");
    controller
        .state()
        .jobs()
        .values()
        .forEach(job -> assertEquals(JobState.CANCELLED, job.state()));
  }

  @Test
  void noJobStartsBecauseTheOneBeforeItIsCancelled() {
    controller.apply(submission(Fixture.batch().minCpus(4)));
    controller.apply(submission(Fixture.batch().minNodes(2).minCpus(8)));
    controller.apply(submission(Fixture.batch().dependency("afterany:2")));
    controller.keepPlanning();

    send(SIGKILL, mine());

    assertEquals(JobState.CANCELLED, job(3).state());
    assertEquals(List.of(), job(3).allocation());
  }

  @Test
  void aPendingComponentIsRefusedWithAText() {
    JobRequest.Builder part = Fixture.batch().memoryMiB(1);
    controller.apply(Fixture.together(controller.now(), Fixture.ALICE, part, part));
    KillJobs request =
        KillJobs.builder().jobIds(List.of("1+1")).state(ANY_STATE).signal(SIGKILL).build();
    Answer answer = controller.ask(Release.NEWEST, MessageType.REQUEST_KILL_JOBS, request, OWNER);
    assertEquals(
        "Operation not permitted on individual component of heterogeneous job",
        ((KillJobsResponse) answer.messages().get(0).body()).jobs().get(0).errorMessage());
  }
}
