package baton.dist.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.web.events.JobSelector;
import baton.dist.client.ServerEvent;
import baton.dist.console.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;

class WatchTest {
  private static final ServerEvent BOOKMARK = new ServerEvent("0-1", "bookmark", "{}");

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private Watch waitingFor(String id) {
    return new Watch(
        List.of(JobSelector.parse(id).orElseThrow()),
        Watch.Until.ENDED,
        new EventLines(new PrintWriter(out), false, Ansi.OFF, () -> Instant.EPOCH),
        new PrintWriter(err));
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
