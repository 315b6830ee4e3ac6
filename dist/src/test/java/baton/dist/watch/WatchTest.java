package baton.dist.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.rules.job.JobSelector;
import baton.controller.web.events.JobEvent;
import baton.dist.client.ServerEvent;
import baton.dist.console.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.ref.WeakReference;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;

class WatchTest {
  private static final ServerEvent BOOKMARK = new ServerEvent("0-1", "bookmark", "{}");

  private static final ServerEvent SNAPSHOT = new ServerEvent("", "snapshot", "{}");
  private static final ServerEvent SYNCED = new ServerEvent("0-1", "synced", "{\"unknown\":[]}");
  private static final long STARTED = 10_000;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private Watch waitingFor(String id) {
    return watch(List.of(JobSelector.parse(id).orElseThrow()), Watch.Until.ENDED);
  }

  private Watch watch(List<JobSelector> named, Watch.Until until) {
    return new Watch(
        named,
        until,
        new EventLines(new PrintWriter(out), false, Ansi.OFF, () -> Instant.EPOCH),
        new PrintWriter(err),
        Instant.ofEpochSecond(STARTED));
  }

  private static ServerEvent job(int id, String state, String more) {
    boolean isFinal = !state.equals("PENDING") && !state.equals("RUNNING");
    return new ServerEvent(
        "",
        "job",
        "{\"id\":\"%d\",\"job_id\":%d,\"state\":\"%s\",\"flags\":[],\"final\":%s%s}"
            .formatted(id, id, state, isFinal, more));
  }

  private static boolean send(Watch watch, ServerEvent... events) throws IOException {
    boolean goesOn = true;
    for (ServerEvent event : events) {
      goesOn &= watch.onEvent(event);
    }
    return goesOn;
  }

  @Test
  void aTaskIsFollowedOutOfItsArraysRecord() throws IOException {
    Watch watch = waitingFor("7_1");
    String array = ",\"array_job_id\":7,";

    assertTrue(send(watch, job(7, "PENDING", array + "\"array_tasks\":\"1-5\""), BOOKMARK));
    assertFalse(
        send(
            watch,
            job(7, "PENDING", array + "\"array_tasks\":\"2-5\""),
            job(8, "COMPLETED", array + "\"array_task_id\":1"),
            BOOKMARK));
    assertEquals(ExitCode.DONE, watch.exitCode());
  }

  @Test
  void anArrayFailsWithATaskThatIsForgotten() throws IOException {
    Watch watch = waitingFor("7");
    String head = ",\"array_job_id\":7,\"array_task_id\":5,\"array_failed\":true";

    assertFalse(send(watch, job(7, "COMPLETED", head), BOOKMARK));
    assertEquals(ExitCode.DIFFERENT, watch.exitCode());
  }

  @Test
  void whatAResumedStreamRepeatsIsPrintedOnce() throws IOException {
    Watch watch = waitingFor("7");
    send(watch, job(7, "PENDING", ""), BOOKMARK, job(7, "RUNNING", ""));
    watch.onInterruption("Lost.");
    send(watch, job(7, "PENDING", ""), job(7, "RUNNING", ""), job(7, "FAILED", ""), BOOKMARK);

    assertEquals(
        List.of("STATE", "PENDING", "RUNNING", "FAILED"),
        out.toString().lines().map(row -> row.split(" +", -1)[2]).toList());
    assertEquals(ExitCode.DIFFERENT, watch.exitCode());
  }

  @Test
  void anExitIsPrintedOnlyOnceItIsFinal() throws IOException {
    String completing =
        "{\"id\":\"7\",\"job_id\":7,\"state\":\"CANCELLED\",\"flags\":[\"COMPLETING\"],"
            + "\"final\":false,\"exit_code\":0,\"signal\":0}";
    send(
        waitingFor("7"),
        new ServerEvent("", "job", completing),
        BOOKMARK,
        job(7, "CANCELLED", ",\"exit_code\":0,\"signal\":15"),
        BOOKMARK);

    List<String> rows = out.toString().lines().toList();
    assertTrue(rows.get(1).contains("COMPLETING") && !rows.get(1).contains("exit"), rows.get(1));
    assertTrue(rows.get(2).endsWith("signal 15"), rows.get(2));
  }

  @Test
  void aProgramLearnsOfEachInterruptionOnce() throws IOException {
    EventLines json = new EventLines(new PrintWriter(out), true, Ansi.OFF, () -> Instant.EPOCH);
    Watch watch =
        new Watch(List.of(), Watch.Until.INTERRUPTED, json, new PrintWriter(err), Instant.EPOCH);
    watch.onInterruption("Lost.");
    watch.onInterruption("Refused.");
    send(watch, BOOKMARK);
    watch.onInterruption("Lost.");

    assertEquals("{\"event\":\"interrupted\"}\n".repeat(2), out.toString());
  }

  /** As after Ctrl-Z, or behind a slow pipe: it reads its last bookmark long after it was sent. */
  @Test
  void aReaderThatFellBehindGetsTheEndsThatItMissed() throws IOException {
    Watch watch = watch(List.of(), Watch.Until.INTERRUPTED);
    send(watch, SNAPSHOT, SYNCED, BOOKMARK);
    watch.skipOlderEnds();
    send(watch, SNAPSHOT, endedAt(1, STARTED - 600), endedAt(2, STARTED + 600), SYNCED);

    assertEquals(List.of("ID", "2"), printedIds());
  }

  @Test
  void endsBeforeTheLastEventAreNotListedAgain() throws IOException {
    Watch watch = watch(List.of(), Watch.Until.INTERRUPTED);
    send(watch, SNAPSHOT, SYNCED, endedAt(2, STARTED + 600), BOOKMARK);
    watch.skipOlderEnds();
    send(watch, SNAPSHOT, endedAt(1, STARTED + 300), endedAt(3, STARTED + 590), SYNCED);

    assertEquals(List.of("ID", "2", "3"), printedIds());
  }

  @Test
  void aHugeSnapshotIsPrintedBeforeItsEnd() throws IOException {
    Watch watch = watch(List.of(), Watch.Until.SYNCED);
    ServerEvent job = job(7, "PENDING", "");
    send(watch, SNAPSHOT);
    for (int i = 0; i < Watch.MOST_REMEMBERED; i++) {
      assertTrue(send(watch, job));
    }

    assertEquals(List.of("ID", "7"), printedIds());
  }

  @Test
  void aPartOfASnapshotDoesNotDecideAWait() throws IOException {
    Watch watch = waitingFor("7");
    ServerEvent task = job(8, "COMPLETED", ",\"array_job_id\":7");
    send(watch, SNAPSHOT);
    for (int i = 0; i < Watch.MOST_REMEMBERED; i++) {
      send(watch, task);
    }
    watch.onInterruption("Lost.");
    send(watch, SNAPSHOT, new ServerEvent("0-1", "synced", "{\"unknown\":[\"7\"]}"));

    assertEquals(ExitCode.FAILED, watch.exitCode());
  }

  @Test
  void aWaitDoesNotKeepTheEventsOfItsTasks() throws IOException, InterruptedException {
    AwaitedJobs awaited = new AwaitedJobs(List.of(JobSelector.parse("7").orElseThrow()));
    WeakReference<JobEvent> task = added(awaited, job(8, "COMPLETED", ",\"array_job_id\":7"));
    // the JVM may skip a collection, as while another test is in native code
    for (int round = 0; round < 50 && task.get() != null; round++) {
      Thread.sleep(10);
      System.gc();
    }

    assertNull(task.get());
    assertTrue(awaited.haveEnded());
  }

  private static WeakReference<JobEvent> added(AwaitedJobs awaited, ServerEvent event)
      throws IOException {
    JobEvent job = event.as(JobEvent.class);
    awaited.add(job);
    return new WeakReference<>(job);
  }

  private static ServerEvent endedAt(int id, long time) {
    return job(id, "FAILED", ",\"end_time\":" + time);
  }

  private List<String> printedIds() {
    return out.toString().lines().map(row -> row.split(" +", -1)[1]).toList();
  }

  @Test
  void aClosedOutputEndsAWatchButNotAWait() throws IOException {
    PrintWriter closed = new PrintWriter(out);
    closed.close();
    EventLines lines = new EventLines(closed, false, Ansi.OFF, () -> Instant.EPOCH);
    PrintWriter errors = new PrintWriter(err);
    List<JobSelector> named = List.of(JobSelector.parse("7").orElseThrow());
    Watch watch = new Watch(named, Watch.Until.INTERRUPTED, lines, errors, Instant.EPOCH);
    Watch wait = new Watch(named, Watch.Until.ENDED, lines, errors, Instant.EPOCH);

    assertFalse(send(watch, job(7, "RUNNING", ""), BOOKMARK));
    assertTrue(send(wait, job(7, "RUNNING", ""), BOOKMARK));
    assertFalse(send(wait, job(7, "COMPLETED", ""), BOOKMARK));
    assertEquals(ExitCode.DONE, wait.exitCode());
  }

  @Test
  void anUnknownJobEndsTheWait() throws IOException {
    Watch watch = waitingFor("7");

    assertFalse(send(watch, new ServerEvent("0-1", "synced", "{\"unknown\":[\"7\"]}")));
    assertEquals(ExitCode.FAILED, watch.exitCode());
    assertTrue(err.toString().startsWith("Job 7 is unknown."));
  }

  @Test
  void aNameCannotSteerTheTerminal() throws IOException {
    send(waitingFor("7"), job(7, "PENDING", ",\"name\":\"a\\u001b[2J\\nb\""), BOOKMARK);

    assertTrue(out.toString().contains("a?[2J?b"), out.toString());
  }
}
