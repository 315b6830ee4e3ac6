package baton.controller.web.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.dispatch.HandTime;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.http.HttpRequest;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.query.Requester;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.controller.web.Viewer;
import baton.controller.web.events.JobEvent;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class JobsApiTest {
  private static final Uid ALICE = Uid.of(2001);
  private static final Uid BOB = Uid.of(2002);

  private final Fixture cluster = Fixture.withNodes(1);
  private final List<JobEvent> forgotten = new ArrayList<>();
  private final HandTime time = new HandTime();
  private final JobsApi api =
      new JobsApi(
          time,
          new Quarantine(new Failing(), () -> 0),
          (call, id) -> forgotten.stream().filter(job -> job.matches(id)).toList());

  @Test
  void aJobThatIsCompletingHasNoExitCodeYet() throws IOException {
    JobId id = cluster.accepted(whole("cancelled"));
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).signal(9).build());

    JobRow row = page(BOB, "").jobs().get(0);
    assertEquals("COMPLETING", row.state());
    assertNull(row.exitCode());
  }

  @Test
  void aHeldJobHasNoExpectedStart() throws IOException {
    Instant begin = cluster.now().plusSeconds(3600);
    cluster.accepted(whole("later").beginTime(begin));
    cluster.accepted(whole("held").beginTime(begin).priorityAsked(0));

    assertEquals(
        Arrays.asList(begin.getEpochSecond(), null),
        page(BOB, "").jobs().stream().map(JobRow::expectedStart).toList());
  }

  @Test
  void runningJobsComeFirstThenPendingThenEnded() throws IOException {
    JobId ended = cluster.accepted(whole("ended"));
    cluster.schedule();
    cluster.pass(7);
    cluster.end(ended, 3 << 8);
    cluster.accepted(whole("held").priorityAsked(0));
    cluster.accepted(whole("runs").timeLimitMinutes(5));
    cluster.accepted(whole("waits"));
    cluster.schedule();
    cluster.pass(30);

    JobPage page = page(BOB, "");
    assertEquals(List.of("runs", "waits", "held", "ended"), names(page));
    JobRow runs = page.jobs().get(0);
    assertEquals(
        List.of("RUNNING", "n1", 4L, 30L, 300L),
        List.of(
            runs.state(),
            runs.nodeList(),
            runs.cpus(),
            runs.elapsedSeconds(),
            runs.timeLimitSeconds()));
    JobRow failed = page.jobs().get(3);
    assertEquals(
        List.of("FAILED", 3, 7L),
        List.of(failed.state(), failed.exitCode(), failed.elapsedSeconds()));
  }

  @Test
  void aJobThatASignalEndedDidNotFailToLaunch() throws IOException {
    JobId killed = cluster.accepted(job("killed"));
    JobId refused = cluster.accepted(job("refused"));
    cluster.schedule();
    cluster.end(killed, 9);
    cluster.end(refused, 4021);
    assertEquals("RaisedSignal", detail(ALICE, killed.toString()).reason());
    assertEquals("JobLaunchFailure", detail(ALICE, refused.toString()).reason());
  }

  @Test
  void ownJobsComeFirstAcrossPagesUnlessAnOrderIsGiven() throws IOException {
    cluster.accepted(job("a1"));
    ofBob(job("b1"));
    cluster.accepted(job("a2"));
    ofBob(job("b2"));
    assertEquals(List.of("b1", "b2", "a1"), names(page(BOB, "limit=3")));
    assertEquals(List.of("a2"), names(page(BOB, "limit=3&offset=3")));
    assertEquals(List.of("a1", "a2", "b1", "b2"), names(page(ALICE, "")));
    assertEquals(List.of("b2", "a2", "b1", "a1"), names(page(ALICE, "sort=-id")));
    assertEquals(List.of(), names(page(ALICE, "sort=name&offset=2147483647")));
  }

  @Test
  void everyOrderListsEveryJob() throws IOException {
    cluster.accepted(whole("one").arrayIndexes("1-3"));
    cluster.accepted(job(null));
    cluster.schedule();
    for (JobOrder.Key key : JobOrder.Key.values()) {
      assertEquals(2, page(ALICE, "sort=" + key.parameter()).jobs().size(), key.parameter());
    }
  }

  @Test
  void filtersCombineAndStatesCountBeforeTheFilterByState() throws IOException {
    cluster.accepted(whole("Train-A"));
    cluster.accepted(whole("train-b"));
    ofBob(whole("train-c"));
    cluster.schedule();
    JobPage page = page(BOB, "q=TRAIN+alice&state=pending");
    assertEquals(List.of("train-b"), names(page));
    assertEquals(Map.of("PENDING", 1L, "RUNNING", 1L), page.states());
    assertEquals(List.of("train-c"), names(page(BOB, "mine=true")));
    assertEquals(List.of("train-c"), names(page(ALICE, "user=bob,carol&partition=main")));
    assertEquals(List.of("Train-A"), names(page(BOB, "node=n1")));
    assertEquals(List.of("train-b"), names(page(BOB, "q=2")));
    assertEquals(List.of(), names(page(BOB, "account=none")));
  }

  @Test
  void namingAHiddenPartitionListsItsJobs() throws IOException {
    cluster.accepted(job("aside").partitions(List.of(addHiddenPartition())));
    assertEquals(List.of(), names(page(BOB, "")));
    assertEquals(List.of("aside"), names(page(BOB, "partition=spare")));

    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    assertEquals(List.of(), names(page(BOB, "partition=spare")));
    assertEquals(List.of("aside"), names(page(ALICE, "partition=spare")));
  }

  @Test
  void namingAnArrayListsItsTasksInAHiddenPartition() throws IOException {
    PartitionName spare = addHiddenPartition();
    cluster.accepted(job("aside").arrayIndexes("1-2").partitions(List.of(spare)));
    assertEquals(List.of("aside"), names(page(BOB, "array=1")));

    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    assertEquals(List.of(), names(page(BOB, "array=1")));
  }

  private PartitionName addHiddenPartition() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition spare =
        main.toBuilder().name(PartitionName.of("spare")).flags(PartitionFlag.HIDDEN.bit()).build();
    cluster.configure(config -> config.partitions(List.of(main, spare)));
    return spare.name();
  }

  @Test
  void anArrayIsOneRowAndItsTasksCanBeListed() throws IOException {
    cluster.accepted(job("sweep").arrayIndexes("1-10"));
    cluster.schedule();
    Map<String, Long> tasks = Map.of("RUNNING", 4L, "PENDING", 6L);
    assertEquals(List.of(tasks), page(ALICE, "").jobs().stream().map(JobRow::tasks).toList());
    assertEquals(
        List.of("1_1", "1_2", "1_3", "1_4", "1_[5-10]"),
        page(ALICE, "array=1&sort=id").jobs().stream().map(JobRow::id).toList());
    assertEquals(tasks, detail(ALICE, "1").tasks());
    assertEquals("RUNNING", detail(ALICE, "1_2").state());
    assertNull(detail(ALICE, "1_2").tasks());
    assertEquals("1_7", detail(ALICE, "1_7").id());
    assertEquals(404, assertThrows(ApiError.class, () -> detail(ALICE, "1_11")).status());
  }

  @Test
  void cancelledTasksDoNotShowTheIdOfTheWholeArray() throws IOException {
    JobId array = cluster.accepted(job("sweep").arrayIndexes("1-10"));
    cluster.schedule();
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(array)
            .arrayTasks("5-10")
            .signal(9)
            .build());
    assertEquals(List.of("1_[]"), ids(page(ALICE, "array=1&state=CANCELLED")));
    assertEquals(List.of("1_[]"), ids(page(ALICE, "state=CANCELLED")));
  }

  @Test
  void aRowNamesOnlyTheTasksThatTheFilterLeaves() throws IOException {
    cluster.accepted(job("sweep").arrayIndexes("1-10"));
    cluster.schedule();
    assertEquals(List.of("1_[5-10]"), ids(page(ALICE, "state=PENDING")));
    assertEquals(List.of("1_[1-4]"), ids(page(ALICE, "node=n1")));
    assertEquals(List.of("1"), ids(page(ALICE, "state=PENDING,RUNNING")));
  }

  @Test
  void theSameTaskStandsForAnArrayInEveryOrder() throws IOException {
    cluster.accepted(job("sweep").arrayIndexes("1-3"));
    cluster.schedule();
    cluster.end(JobId.of(2), 3 << 8);
    assertEquals(List.of("RUNNING"), statesInEveryOrder());
    cluster.pass(1);
    cluster.end(JobId.of(3), 253);
    cluster.end(JobId.of(1), 0);
    assertEquals(List.of("FAILED"), statesInEveryOrder());
  }

  private List<String> statesInEveryOrder() throws IOException {
    time.pass(Duration.ofSeconds(2));
    List<String> states = new ArrayList<>(List.of(detail(ALICE, "1").state()));
    for (String query : List.of("", "sort=id", "sort=-id", "sort=state")) {
      states.add(page(ALICE, query).jobs().get(0).state());
    }
    return states.stream().distinct().toList();
  }

  @Test
  void aFinalStateKeepsTheRunTimeWithoutSuspensions() throws IOException {
    String json =
        "{'id':'9','job_id':9,'state':'COMPLETED','start_time':10,'end_time':70,'elapsed_seconds':5}"
            .replace('\'', '"');
    forgotten.add(
        ApiJson.read(Bytes.owning(json.getBytes(StandardCharsets.UTF_8)), JobEvent.class));
    assertEquals(5, detail(ALICE, "9").elapsedSeconds());
  }

  @Test
  void anArrayIsCompletedOnlyIfAllItsTasksAre() throws IOException {
    cluster.accepted(job("sweep").arrayIndexes("1-3"));
    cluster.schedule();
    cluster.end(JobId.of(2), 0);
    cluster.end(JobId.of(3), 3 << 8);
    cluster.end(JobId.of(1), 0);
    for (String query : List.of("", "sort=id", "sort=-id", "sort=state")) {
      assertEquals(
          List.of("FAILED"), page(ALICE, query).jobs().stream().map(JobRow::state).toList(), query);
    }
    assertEquals("FAILED", detail(ALICE, "1").state());
    assertEquals(Map.of("COMPLETED", 2L, "FAILED", 1L), page(ALICE, "").jobs().get(0).tasks());
  }

  @Test
  void anArrayHasFailedAlsoIfTheFailedTaskHasLeftTheQueue() {
    cluster.accepted(job("sweep").arrayIndexes("1-2"));
    cluster.schedule();
    cluster.end(JobId.of(2), 3 << 8);
    cluster.pass(400);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals("RUNNING", detail(ALICE, "1").state());
    cluster.end(JobId.of(1), 0);

    JobRow array = detail(ALICE, "1");
    assertEquals(Map.of("COMPLETED", 1L), array.tasks());
    assertEquals("FAILED", array.state());
    assertNull(array.exitCode());
    assertEquals("COMPLETED", detail(ALICE, "1_2").state());
  }

  @Test
  void anArrayHasFailedAlsoIfTheFailedTasksFinalStateIsGone() throws IOException {
    String json =
        "{'array_job_id':9,'array_task_id':2,'state':'COMPLETED','exit_code':0,'array_failed':true}"
            .replace('\'', '"');
    forgotten.add(
        ApiJson.read(Bytes.owning(json.getBytes(StandardCharsets.UTF_8)), JobEvent.class));

    assertEquals("FAILED", detail(ALICE, "9").state());
    assertNull(detail(ALICE, "9").exitCode());
    assertEquals("COMPLETED", detail(ALICE, "9_2").state());
  }

  @Test
  void privateDataHidesRowsAndCountsAtOnce() throws IOException {
    cluster.accepted(job("secret"));
    ofBob(job("his"));
    assertEquals(2, page(BOB, "").total());
    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    assertEquals(2, page(Uid.ROOT, "").total());
    assertEquals(List.of("secret"), names(page(ALICE, "")));
    assertEquals(List.of("his"), names(page(BOB, "")));
    assertEquals(Map.of("PENDING", 1L), page(BOB, "").states());
    assertEquals(404, assertThrows(ApiError.class, () -> detail(BOB, "1")).status());
  }

  @Test
  void aListIsReusedForAMomentAndSaysSo() throws IOException {
    cluster.accepted(job("first"));
    assertFalse(page(ALICE, "").stale());
    cluster.accepted(job("second"));
    assertTrue(page(ALICE, "").stale());
    assertEquals(1, page(ALICE, "").total());
    assertEquals("second", detail(ALICE, "2").name());
    time.pass(Duration.ofMillis(1));
    assertFalse(page(ALICE, "").stale());
    assertEquals(2, page(ALICE, "").total());
  }

  @Test
  void aJobThatHasLeftTheQueueShowsItsFinalState() throws IOException {
    for (String task :
        List.of(
            "'array_task_id':1,'state':'COMPLETED','elapsed_seconds':60",
            "'array_tasks':'2-4','state':'CANCELLED'")) {
      String json = ("{'array_job_id':9,'uid':2001," + task + "}").replace('\'', '"');
      forgotten.add(
          ApiJson.read(Bytes.owning(json.getBytes(StandardCharsets.UTF_8)), JobEvent.class));
    }
    assertEquals(Map.of("COMPLETED", 1L, "CANCELLED", 3L), detail(ALICE, "9").tasks());
    assertEquals("CANCELLED", detail(ALICE, "9").state());
    assertEquals(60, detail(ALICE, "9_1").elapsedSeconds());
    assertEquals("9_3", detail(ALICE, "9_3").id());
  }

  @Test
  void wrongParametersAreRefused() {
    for (String query :
        List.of(
            "limit=10001", "limit=-1", "offset=x", "sort=-", "format=xml", "array=1x", "mine=1")) {
      assertEquals(400, assertThrows(ApiError.class, () -> page(ALICE, query)).status(), query);
    }
    assertEquals(400, assertThrows(ApiError.class, () -> detail(ALICE, "9999999999")).status());
  }

  @Test
  void hostileNamesStayTextInJsonAndCsv() throws IOException {
    String name = "=cmd|\"x\",\n\u001b[31m\udcff";
    cluster.accepted(job(name));
    assertEquals(List.of(name), names(page(ALICE, "")));
    Bytes csv = api.list(call(ALICE, "format=csv", Map.of())).body();
    String text = new String(csv.toByteArray(), StandardCharsets.UTF_8);
    assertTrue(text.startsWith("id,name,user,"), text);
    assertTrue(text.contains("\r\n\"1\",\"'=cmd|\"\"x\"\",\n"), text);
    for (String formula : List.of("+1", "-1", "@a", " =1", "\t1")) {
      assertEquals("\"'" + formula + '"', JobsCsv.cell(formula));
    }
    assertEquals("\"a;'=1\"", JobsCsv.cell("a;=1"));
    assertEquals("\"a-b\"", JobsCsv.cell("a-b"));
  }

  private static JobRequest.Builder job(String name) {
    return Fixture.batch().name(name).userName("alice");
  }

  private static JobRequest.Builder whole(String name) {
    return job(name).minCpus(4).taskCount(4);
  }

  private void ofBob(JobRequest.Builder job) {
    JobRequest request = job.userId(BOB).userName("bob").build();
    cluster.apply(
        SubmitJob.builder().time(cluster.now()).caller(Fixture.ROOT).request(request).build());
  }

  private static List<String> ids(JobPage page) {
    return page.jobs().stream().map(JobRow::id).toList();
  }

  private static List<String> names(JobPage page) {
    return page.jobs().stream().map(JobRow::name).toList();
  }

  @Test
  void pageThatIsTooLargeForTheHeapNamesALimitThatFits() throws IOException {
    for (int i = 0; i < 8; i++) {
      cluster.accepted(whole("x".repeat(1000)));
    }
    JobsApi small =
        new JobsApi(time, new Quarantine(new Failing(), () -> 0), (call, id) -> List.of(), 1 << 20);

    for (String query : List.of("", "format=csv")) {
      ApiError refusal = assertThrows(ApiError.class, () -> small.list(call(BOB, query, Map.of())));
      assertTrue(refusal.getMessage().endsWith("limit=5."), refusal.getMessage());
    }
    Bytes body = small.list(call(BOB, "limit=5", Map.of())).body();
    assertEquals(5, ApiJson.read(body, JobPage.class).jobs().size());
  }

  @Test
  void keepsOnlyTheSelectionsThatFit() {
    cluster.accepted(whole("ab"));
    QueueSnapshot queue = new QueueSnapshot(cluster.state(), 0, 1);
    ApiCall call = call(BOB, "", Map.of());
    Supplier<Selection> all =
        () -> queue.select(call.requester(), JobFilter.of(call), JobOrder.DEFAULT);

    Selection first = all.get();
    assertSame(first, all.get());
    queue.select(call.requester(), JobFilter.of(call), JobOrder.parse("name"));
    assertNotSame(first, all.get());
  }

  private JobPage page(Uid viewer, String query) throws IOException {
    return ApiJson.read(api.list(call(viewer, query, Map.of())).body(), JobPage.class);
  }

  private JobRow detail(Uid viewer, String id) {
    return api.detail(call(viewer, "", Map.of("id", id))).job();
  }

  private ApiCall call(Uid uid, String query, Map<String, String> variables) {
    Map<String, List<String>> parameters = new QueryStringDecoder("?" + query).parameters();
    Gid gid = Gid.of(uid.value());
    return new ApiCall(
        new HttpRequest("GET", "", "", parameters, Map.of(), Bytes.EMPTY, null, variables),
        new Viewer(uid, gid, true, Optional.empty()),
        cluster.state(),
        new Requester(uid, gid, uid.equals(Uid.ROOT), Release.V24_11, 0, cluster.now()));
  }

  private static final class Failing implements FaultHandler {
    @Override
    public void fatal(String what, Throwable cause) {
      throw new AssertionError(what, cause);
    }

    @Override
    public void report(String what, Throwable cause) {
      throw new AssertionError(what, cause);
    }
  }
}
