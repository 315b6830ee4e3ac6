package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.Command;
import baton.controller.command.ImportState;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateCrontab;
import baton.controller.command.UpdateNodes;
import baton.controller.model.CronSchedule;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.flag.RequestFlag;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whatever way a job ends, whoever wants mail of it gets one. */
class MailTest {
  /** BEGIN, END, FAIL, REQUEUE, and invalid dependencies; an array is told of as a whole. */
  private static final int ALL = 0x40f;

  private static final int END = 0x2;
  private static final String CANCELLED = "Ended, CANCELLED, ExitCode 0";

  private Fixture cluster = Fixture.withNodes(2);
  private final List<Effect> told = new ArrayList<>();

  @BeforeEach
  void withBackfill() {
    cluster.configure(config -> config.schedulerType("sched/backfill"));
  }

  @Test
  void ofARun() {
    JobId well = running(job());
    assertMail("Began");
    cluster.end(well, 0);
    assertMail("Ended, COMPLETED, ExitCode 0");
    cluster.end(running(job()), 7 << 8);
    assertMail("Began", "Failed, FAILED, ExitCode 7");
    cancel(running(job()));
    assertMail("Began", CANCELLED);
    running(job().timeLimitMinutes(1));
    cluster.pass(60);
    timePasses();
    assertMail("Began", "Failed, TIMEOUT, ExitCode 0");
  }

  @Test
  void ofWhatNeverRan() {
    cancel(waiting(job()));
    assertMail(CANCELLED);
    waiting(job().deadline(cluster.now().plusSeconds(60)).timeLimitMinutes(1));
    cluster.pass(61);
    timePasses();
    assertMail("Failed, DEADLINE");
    JobId allocation = waiting(job().batch(false).script(null));
    apply(
        JobAllocationCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(allocation)
            .waitStatus(NoVal.NO_VAL)
            .build());
    assertMail(CANCELLED);
    apply(submission(job().batch(false).script(null)).immediate(true).build());
    assertMail("Failed, FAILED");
    apply(submission(job().memoryMiB(5_000)).build());
    assertMail("Failed, FAILED");
  }

  @Test
  void ofARunThatFailsAndIsQueuedAgain() {
    requeue(running(job()));
    assertMail("Began", "Requeued");
    JobId again = running(job());
    down(cluster.job(again).batchHost());
    assertMail("Began", "Failed, NODE_FAIL, ExitCode 0", "Requeued");
    assertEquals(JobState.PENDING, cluster.job(again).state());
    JobId never = running(job().requeue(false));
    down(cluster.job(never).batchHost());
    assertMail("Began", "Failed, NODE_FAIL, ExitCode 0");
  }

  @Test
  void ofAnEndThatIsFollowedByTheNextRun() {
    cluster.configure(config -> config.requeueExit(Longs.of(7L)));
    JobId id = running(job());
    cluster.end(id, 7 << 8);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertMail("Began", "Failed, FAILED, ExitCode 7");
  }

  @Test
  void ofAnEndThatIsFollowedByTheNextRunWithinOneCommand() {
    crontab(line(job().requeue(false)));
    cluster.pass(61);
    cluster.schedule();
    Job job = cluster.job(JobId.of(1));
    down(job.batchHost());
    assertEquals(JobState.PENDING, cluster.job(job.id()).state());
    assertMail("Began", "Failed, NODE_FAIL, ExitCode 0");
  }

  @Test
  void aJobThatHadEndedIsQueuedAgainWithoutAWordFrom2511On() {
    JobId id = running(job());
    cluster.end(id, 0);
    assertMail("Began", "Ended, COMPLETED, ExitCode 0");
    requeue(id);
    assertMail("Requeued");
    cluster.configure(config -> config.release("25.11"));
    cancel(id);
    requeue(id);
    assertMail(CANCELLED);
  }

  @Test
  void aFailureIsAnEndFor2302() {
    cluster.end(running(job().mailType(END)), 7 << 8);
    assertMail();
    cluster.configure(config -> config.release("23.02"));
    cluster.end(running(job().mailType(END)), 7 << 8);
    assertMail("Ended, FAILED, ExitCode 7");
  }

  @Test
  void ofAnArrayOnceWhenItsLastTaskHasEnded() {
    JobId array = waiting(job().arrayIndexes("0-3%2"));
    release(array);
    cluster.schedule();
    assertMail("Began");
    cluster.end(cluster.state().arrays().task(array, 0).orElseThrow(), 0);
    cluster.end(cluster.state().arrays().task(array, 1).orElseThrow(), 0);
    assertMail();
    cancel(array);
    assertMail("Ended, Mixed, MaxSignal [9]");
  }

  @Test
  void ofAHeterogeneousJobAsOfItsLeader() {
    JobRequest.Builder component = job().priorityAsked(0);
    apply(Fixture.together(cluster.now(), Fixture.ALICE, component, component));
    cancel(JobId.of(1));
    assertEquals(JobState.CANCELLED, cluster.job(JobId.of(2)).state());
    assertMail(CANCELLED);
  }

  @Test
  void ofADependencyThatWillNeverBeFulfilledOnceHoweverItCame() {
    JobId failed = running(job().mailType(0));
    String text = "afterok:" + failed;
    cluster.accepted(job().dependency(text));
    cluster.accepted(job().dependency(text).bitFlags(1));
    JobId later = cluster.accepted(job());
    cluster.end(failed, 1 << 8);
    assertMail("Invalid dependency", "Invalid dependency", CANCELLED);
    cluster.update(later, JobChanges.builder().dependency(text));
    assertMail("Invalid dependency");
    cluster.accepted(job().dependency(text));
    assertMail("Invalid dependency");
    cluster.schedule();
    assertMail();
  }

  @Test
  void notOfAJobThatGivesItsNodesAway() {
    Parameter expansion =
        Parameter.builder().name("SchedulerParameters").value("permit_job_expansion").build();
    cluster.configure(config -> config.parameters(List.of(expansion)));
    JobId first = running(job().mailType(0));
    JobId second = running(job().batch(false).script(null).dependency("expand:" + first));
    cluster.update(second, JobChanges.builder().minNodes(0));
    assertEquals(JobState.COMPLETE, cluster.job(second).state());
    assertMail("Began");
  }

  @Test
  void ofTheJobsOfACrontabThatEndWithIt() {
    crontab(line(job()));
    cluster.pass(61);
    cluster.schedule();
    assertMail("Began");
    crontab(line(job()));
    assertMail();
    crontab();
    assertMail("Ended, CANCELLED");
  }

  @Test
  void notOfWhatSlurmctldHasToldOf() {
    Job ended =
        Job.builder()
            .id(JobId.of(7))
            .partition(cluster.state().partitions().keys().iterator().next())
            .state(JobState.FAILED)
            .request(job().build())
            .build();
    ImportState part =
        ImportState.builder()
            .time(cluster.now())
            .jobs(List.of(ended))
            .last(true)
            .nextJobId(JobId.of(8))
            .build();
    apply(part);
    assertEquals(JobState.FAILED, cluster.job(ended.id()).state());
    assertMail();
  }

  @Test
  void inTheFirstFormatItIsOwedBeforeAllElseAndNotForEveryEnd() {
    List<EffectKind> newest = kindsOfAnEnd();
    assertEquals(
        List.of(EffectKind.RUN_EPILOG, EffectKind.TERMINATE_JOB, EffectKind.SEND_MAIL), newest);
    cluster = Fixture.withNodes(2, Format.V1);
    assertEquals(
        List.of(EffectKind.SEND_MAIL, EffectKind.RUN_EPILOG, EffectKind.TERMINATE_JOB),
        kindsOfAnEnd());
    assertMail("Began", CANCELLED);
    apply(submission(job().memoryMiB(5_000)).build());
    assertMail();
  }

  private List<EffectKind> kindsOfAnEnd() {
    Parameter epilog = Parameter.builder().name("EpilogSlurmctld").value("/site/script").build();
    cluster.configure(config -> config.parameters(List.of(epilog)));
    JobId id = running(job());
    return cluster.apply(cancelling(id)).owed().stream().map(Effect::kind).toList();
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().mailType(ALL).userName("alice");
  }

  private JobId running(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    return id;
  }

  private JobId waiting(JobRequest.Builder request) {
    return cluster.accepted(request.priorityAsked(0));
  }

  private void release(JobId id) {
    cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE));
  }

  private void apply(Command command) {
    cluster.apply(command);
  }

  private SubmitJob.Builder submission(JobRequest.Builder request) {
    return SubmitJob.builder().time(cluster.now()).caller(Fixture.ALICE).request(request.build());
  }

  private SignalJob cancelling(JobId id) {
    return SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build();
  }

  private void cancel(JobId id) {
    apply(cancelling(id));
  }

  private void requeue(JobId id) {
    apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
  }

  private void timePasses() {
    apply(TimePassed.builder().time(cluster.now()).build());
  }

  private void down(NodeName node) {
    apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(node))
            .state(NodeState.DOWN.value())
            .reason("test")
            .build());
  }

  private SubmitJob line(JobRequest.Builder request) {
    CronSchedule schedule = CronSchedule.builder().stars(0b111110).lineStart(0).lineEnd(1).build();
    return submission(
            request
                .cron(List.of(schedule))
                .cronSpecification("* * * * *")
                .bitFlags(RequestFlag.CRON_JOB.bit())
                .beginTime(cluster.now().plusSeconds(60)))
        .build();
  }

  private void crontab(SubmitJob... lines) {
    apply(
        UpdateCrontab.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .userId(Fixture.ALICE.uid())
            .text("table")
            .entries(List.of(lines))
            .build());
  }

  /** What was mailed since this was asked last: the subjects, without who and how long. */
  private void assertMail(String... subjects) {
    List<Effect> all =
        cluster.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.SEND_MAIL)
            .toList();
    List<String> fresh =
        all.stream()
            .filter(mail -> !told.contains(mail))
            .map(mail -> mail.arguments().get(1))
            .map(subject -> subject.replaceAll(".* Name=job |, (Run|Queued) time [0-9:]+", ""))
            .toList();
    told.addAll(all);
    assertEquals(List.of(subjects), fresh);
  }
}
