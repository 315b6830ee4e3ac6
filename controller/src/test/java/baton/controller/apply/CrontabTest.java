package baton.controller.apply;

import static baton.controller.apply.Fixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.apply.job.CronJobs;
import baton.controller.command.Caller;
import baton.controller.command.CronStart;
import baton.controller.command.CronStarts;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.command.RestoreCluster;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateCrontab;
import baton.controller.command.UpdateJob;
import baton.controller.model.CronSchedule;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.LineRange;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.RequestFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.StepId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A user's crontab, and what becomes of its jobs. */
class CrontabTest {
  private static final int ALL_STARS = 0b111110;

  private final Fixture fixture = Fixture.withNodes(1);

  private SubmitJob line(int number, JobRequest.Builder request) {
    JobRequest job =
        request
            .cron(
                List.of(
                    CronSchedule.builder()
                        .stars(ALL_STARS)
                        .lineStart(number)
                        .lineEnd(number + 1)
                        .build()))
            .cronSpecification("* * * * *")
            .bitFlags(RequestFlag.CRON_JOB.bit())
            .requeue(true)
            .beginTime(fixture.now().plusSeconds(60))
            .build();
    return SubmitJob.builder().time(fixture.now()).caller(ALICE).request(job).build();
  }

  private Reply update(String text, SubmitJob... lines) {
    return fixture
        .apply(
            UpdateCrontab.builder()
                .time(fixture.now())
                .caller(ALICE)
                .userId(ALICE.uid())
                .text(text)
                .entries(List.of(lines))
                .build())
        .reply();
  }

  private Job accepted(String text, SubmitJob line) {
    Reply.CrontabAccepted reply = assertInstanceOf(Reply.CrontabAccepted.class, update(text, line));
    assertEquals(1, reply.jobs().size());
    return fixture.job(reply.jobs().get(0));
  }

  private void cancel(JobId id) {
    fixture.apply(
        SignalJob.builder().time(fixture.now()).caller(ALICE).jobId(id).signal(9).build());
  }

  @Test
  void aNewTableReplacesTheJobsOfTheOld() {
    Job first = accepted("one", line(0, Fixture.batch()));
    Job second = accepted("two", line(0, Fixture.batch()));
    assertEquals(JobState.CANCELLED, fixture.job(first.id()).state());
    assertEquals(JobState.PENDING, fixture.job(second.id()).state());
    assertEquals("two", fixture.state().crontabs().require(ALICE.uid()).text());
    assertInstanceOf(Reply.CrontabAccepted.class, update(null));
    assertEquals(JobState.CANCELLED, fixture.job(second.id()).state());
    assertTrue(fixture.state().crontabs().get(ALICE.uid()).isEmpty());
  }

  @Test
  void aRestoreNeitherRepeatsNorAbortsARun() {
    JobId id = accepted("one", line(0, Fixture.batch())).id();
    fixture.pass(86_400);
    fixture.apply(RestoreCluster.builder().time(fixture.now()).build());
    assertTrue(fixture.schedule().starts().isEmpty());
    fixture.register(NodeName.of("n1"), RunningStep.builder().jobId(id).build());
    assertTrue(fixture.state().effects().isEmpty());
  }

  @Test
  void aRestoreRestartsTheTimeLimitOfWhatMayBeALaterRun() {
    JobId id = accepted("one", line(0, Fixture.batch().timeLimitMinutes(10))).id();
    fixture.pass(3600);
    fixture.schedule();
    fixture.register(
        NodeName.of("n1"), RunningStep.builder().jobId(id).stepId(StepId.BATCH.value()).build());
    fixture.pass(86_400);
    fixture.apply(RestoreCluster.builder().time(fixture.now()).build());
    assertEquals(fixture.now().plusSeconds(600), fixture.job(id).endTime());
  }

  @Test
  void aTableWithOneBadLineChangesNothing() {
    Job first = accepted("one", line(0, Fixture.batch()));
    SubmitJob good = line(0, Fixture.batch());
    SubmitJob bad = line(4, Fixture.batch().partitions(List.of(PartitionName.of("nowhere"))));
    Reply.CrontabRejected refused =
        assertInstanceOf(Reply.CrontabRejected.class, update("two", good, bad));
    assertEquals(bad, refused.entry());
    assertEquals(SlurmError.ESLURM_INVALID_PARTITION_NAME, refused.error());
    assertEquals(JobState.PENDING, fixture.job(first.id()).state());
    assertEquals(1, fixture.state().jobs().size());
    assertEquals("one", fixture.state().crontabs().require(ALICE.uid()).text());
  }

  @Test
  void aCancelledJobDisablesItsLine() {
    Job job = accepted("one", line(3, Fixture.batch()));
    cancel(job.id());
    assertEquals(JobState.CANCELLED, fixture.job(job.id()).state());
    assertEquals(
        List.of(LineRange.builder().first(3).last(4).build()),
        fixture.state().crontabs().require(ALICE.uid()).disabledLines());
    assertEquals(0, fixture.job(job.id()).request().bitFlags() & RequestFlag.CRON_JOB.bit());
  }

  @Test
  void anUpdateIsRefused() {
    Job job = accepted("one", line(0, Fixture.batch()));
    Reply reply =
        fixture
            .apply(UpdateJob.builder().time(fixture.now()).caller(ALICE).jobId(job.id()).build())
            .reply();
    assertEquals(Reply.rejected(SlurmError.ESLURM_CANNOT_MODIFY_CRON_JOB), reply);
  }

  @Test
  void aStrangersUpdateIsRefusedForTheSameReason() {
    fixture.configure(config -> config.release("24.11"));
    Job job = accepted("one", line(0, Fixture.batch()));
    Caller bob = ALICE.toBuilder().uid(Uid.of(2002)).build();
    Reply reply =
        fixture
            .apply(UpdateJob.builder().time(fixture.now()).caller(bob).jobId(job.id()).build())
            .reply();
    assertEquals(Reply.rejected(SlurmError.ESLURM_CANNOT_MODIFY_CRON_JOB), reply);
  }

  @Test
  void onlyTheWaitedForRunIsGivenATime() {
    Job job = accepted("one", line(0, Fixture.batch()));
    assertFalse(job.cronDue());
    CronStart stray =
        CronStart.builder().jobId(job.id()).begin(fixture.now().plusSeconds(5)).build();
    fixture.apply(CronStarts.builder().time(fixture.now()).starts(List.of(stray)).build());
    assertEquals(fixture.now().plusSeconds(60), fixture.job(job.id()).request().beginTime());
  }

  /** A job for each minute, whose run began 15 seconds into one. */
  private JobId running() {
    fixture.pass(75 - fixture.now().getEpochSecond() % 60);
    JobId id = accepted("one", line(0, Fixture.batch())).id();
    fixture.pass(60);
    fixture.schedule();
    return id;
  }

  private Instant nextStart(JobId id) {
    return CronJobs.nextStart(fixture.state(), fixture.job(id), fixture.now(), ZoneOffset.UTC)
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 5})
  void aRunThatEndsIsFollowedInTheNextMinute(int exitCode) {
    fixture.configure(config -> config.requeueExit(Longs.of(5)));
    JobId id = running();
    fixture.end(id, exitCode << 8);
    assertEquals(fixture.now().plusSeconds(45), nextStart(id));
  }

  @Test
  void aRequeueSkipsTheTimesWithinItsDelay() {
    JobId id = running();
    fixture.apply(RequeueJob.builder().time(fixture.now()).caller(ALICE).jobId(id).build());
    NodeName node = NodeName.of("n1");
    fixture.apply(EpilogCompleted.builder().time(fixture.now()).jobId(id).node(node).build());
    assertEquals(fixture.now().plusSeconds(105), nextStart(id));
  }

  @Test
  void aJobGainsNoAgeBeforeItsNextTime() {
    JobId id = running();
    fixture.end(id, 0);
    Instant tomorrow = fixture.now().plusSeconds(86_400);
    CronStart start = CronStart.builder().jobId(id).restartCount(1).begin(tomorrow).build();
    fixture.apply(CronStarts.builder().time(fixture.now()).starts(List.of(start)).build());
    assertEquals(tomorrow, fixture.job(id).accrueTime());
  }

  /** A line for each minute has been run so often after 45 days. */
  @Test
  void aCountOfRunsThatIsFullBeginsAnew() {
    Job job = accepted("one", line(0, Fixture.batch()));
    fixture.show(state -> state.with(job.toBuilder().restartCount(0xffff).build()));
    fixture.pass(60);
    fixture.schedule();
    fixture.end(job.id(), 0);
    assertEquals(JobState.PENDING, fixture.job(job.id()).state());
    assertEquals(1, fixture.job(job.id()).restartCount());
  }

  @Test
  void aPlainSubmissionCannotCallItselfOne() {
    JobId id = fixture.accepted(Fixture.batch().bitFlags(RequestFlag.CRON_JOB.bit()).memoryMiB(1));
    assertEquals(0, fixture.job(id).request().bitFlags() & RequestFlag.CRON_JOB.bit());
  }

  /** The request waited for a plugin or a lookup, while the old table's job had its turn. */
  @Test
  void aTableThatIsStoredLateDoesNotRepeatATime() {
    JobId old = accepted("one", line(0, Fixture.batch())).id();
    UpdateCrontab late =
        UpdateCrontab.builder()
            .time(fixture.now())
            .caller(ALICE)
            .userId(ALICE.uid())
            .text("two")
            .entries(List.of(line(0, Fixture.batch())))
            .build();
    fixture.pass(60);
    fixture.schedule();
    fixture.end(old, 0);
    Reply reply = fixture.apply(late).reply();
    JobId id = assertInstanceOf(Reply.CrontabAccepted.class, reply).jobs().get(0);
    assertTrue(fixture.schedule().starts().isEmpty());
    assertTrue(fixture.job(id).cronDue());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoreForbidsRequeuesForOneRunOnly(boolean isShownAfterwards) {
    fixture.configure(config -> config.release("24.11"));
    JobId id = running();
    showScript(id);
    fixture.apply(RestoreCluster.builder().time(fixture.now()).build());
    if (isShownAfterwards) {
      showScript(id);
    }
    assertFalse(fixture.job(id).request().requeue());
    fixture.end(id, 0);
    assertTrue(fixture.job(id).request().requeue());
  }

  /**
   * There JobRequeue may have forbidden them at the submission, which the state no longer tells.
   */
  @Test
  void aRestoreAllowsNoRequeuesUnder2205() {
    fixture.configure(config -> config.release("22.05"));
    JobId id = running();
    showScript(id);
    fixture.apply(RestoreCluster.builder().time(fixture.now()).build());
    fixture.end(id, 0);
    assertFalse(fixture.job(id).request().requeue());
  }

  private void showScript(JobId id) {
    fixture.register(
        NodeName.of("n1"), RunningStep.builder().jobId(id).stepId(StepId.BATCH.value()).build());
  }

  private List<LineRange> disabledLines() {
    return fixture.state().crontabs().require(ALICE.uid()).disabledLines();
  }

  @Test
  void aJobThatMissesItsDeadlineDisablesItsLine() {
    JobId id =
        accepted("one", line(3, Fixture.batch().deadline(fixture.now().plusSeconds(86_400)))).id();
    fixture.pass(86_401);
    fixture.apply(TimePassed.builder().time(fixture.now()).build());
    assertEquals(JobState.DEADLINE, fixture.job(id).state());
    assertEquals(List.of(LineRange.builder().first(3).last(4).build()), disabledLines());
  }

  @Test
  void aJobThatItsDependencyEndsDisablesItsLine() {
    JobId other = fixture.accepted(Fixture.batch());
    SubmitJob line = line(3, Fixture.batch().dependency("afterok:" + other));
    long flags = line.request().bitFlags() | RequestFlag.KILL_INVALID_DEPENDENCY.bit();
    JobRequest request = line.request().toBuilder().bitFlags(flags).build();
    JobId id = accepted("one", line.toBuilder().request(request).build()).id();
    cancel(other);
    assertEquals(JobState.CANCELLED, fixture.job(id).state());
    assertEquals(List.of(LineRange.builder().first(3).last(4).build()), disabledLines());
  }

  /** slurmd reports a script without a status if it could not wait for it. */
  @ParameterizedTest
  @CsvSource({"0, 0", "256, 0", "9, 0", "4294967294, 1"})
  void onlyARunThatCountsAsCancelledDisablesItsLine(long waitStatus, int disabled) {
    JobId id = running();
    fixture.end(id, waitStatus);
    assertEquals(disabled == 0 ? JobState.PENDING : JobState.CANCELLED, fixture.job(id).state());
    assertEquals(disabled, disabledLines().size());
  }
}
