package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.DbdAnswered;
import baton.controller.model.ClusterState;
import baton.controller.model.DbdMessage;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.message.DbdJobComplete;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdJobSuspend;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps records as slurmdbd would of what it is told, and holds them against the state: each run of
 * a job has one, which ends when the run does, and nothing is open that does not run or wait.
 */
public final class Ledger {
  /**
   * A run, or what is left of one after its size changed.
   *
   * @param submitted when it was submitted, or changed
   */
  private record Run(JobId job, long submitted) {}

  private static final class Entry {
    private boolean started;
    private boolean stopped;
    private boolean ended;
  }

  private final Map<Run, Entry> records = new HashMap<>();

  /** The last part of each run whose size changed. */
  private final Map<Run, Run> parts = new HashMap<>();

  private final List<Message> told = new ArrayList<>();
  private DbdMessageId last = DbdMessageId.of(0);

  /** Takes what was told since the last call. */
  public void read(ClusterState state) {
    for (DbdMessage one : state.dbdMessages().from(last.next()).values()) {
      assertEquals(last.next(), one.id(), "no number is left out");
      last = one.id();
      Release release = Release.of(one.protocolVersion()).orElseThrow();
      Message message = PersistentMessage.decode(one.message(), release);
      told.add(message);
      take(message);
    }
  }

  /** slurmdbd's answer to all that was told so far. */
  public DbdAnswered answer(Instant now) {
    return DbdAnswered.builder().time(now).last(last).build();
  }

  /** What was told since the last call of this, in order. */
  public List<Message> told() {
    List<Message> all = List.copyOf(told);
    told.clear();
    return all;
  }

  private void take(Message message) {
    if (message.body() instanceof DbdJobStart start) {
      boolean resized = JobFlag.RESIZING.isIn(start.jobState());
      Run run = new Run(start.jobId(), resized ? start.eligibleTime() : start.submitTime());
      if (resized) {
        parts.put(new Run(start.jobId(), start.submitTime()), run);
      }
      Entry record = records.computeIfAbsent(parts.getOrDefault(run, run), any -> new Entry());
      assertFalse(record.ended, () -> "told of after its end: " + start);
      record.started |= start.startTime() != 0;
    } else if (message.body() instanceof DbdJobComplete end) {
      Entry record = known(end.jobId(), end.submitTime());
      boolean onlyMarks = JobFlag.REQUEUE.isIn(end.jobState()) && end.allocatedTres() == null;
      assertFalse(record.ended && !onlyMarks, () -> "ends twice: " + end);
      assertFalse(record.stopped, () -> "ends while it is stopped: " + end);
      record.ended = true;
    } else if (message.body() instanceof DbdJobSuspend change) {
      Entry record = known(change.jobId(), change.submitTime());
      boolean stops = change.jobState() == JobState.SUSPENDED.value();
      assertTrue(record.stopped != stops, () -> "no change: " + change);
      record.stopped = stops;
    }
  }

  private Entry known(JobId job, long submitted) {
    Entry record = records.get(new Run(job, submitted));
    assertNotNull(record, () -> "job " + job + " of " + submitted + " has no record");
    return record;
  }

  /** Compares the records with the jobs. */
  public void check(ClusterState state) {
    read(state);
    Map<Run, Entry> open = new HashMap<>(records);
    open.values().removeIf(record -> record.ended);
    for (Job job : state.jobs().values()) {
      Run run = new Run(job.id(), JobRecords.submitted(job).getEpochSecond());
      boolean between = JobLifecycle.isPending(job) && JobLifecycle.isCompleting(job);
      if (JobLifecycle.isFinished(job) || between) {
        assertTrue(known(run.job(), run.submitted()).ended, () -> "open, but over: " + job);
      } else {
        Entry record = open.remove(run);
        assertNotNull(record, () -> "no open record: " + job);
        assertEquals(!JobLifecycle.isPending(job), record.started, () -> "started: " + job);
        assertEquals(job.state() == JobState.SUSPENDED, record.stopped, () -> "stopped: " + job);
      }
    }
    assertTrue(open.isEmpty(), () -> "open for ever: " + open.keySet());
  }
}
