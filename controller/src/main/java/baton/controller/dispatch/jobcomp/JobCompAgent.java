package baton.controller.dispatch.jobcomp;

import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.command.JobCompDelivered;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.JobCompRecord;
import baton.controller.model.accounting.JobCompId;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.controller.rules.setting.JobCompSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the job completion records of the state while this controller leads (ADR 0072). A batch
 * is delivered, and that is committed before the next begins, so at most one batch is in doubt
 * after a failover. Rounds run on another thread, because a sink may hang and a worker must not.
 */
public final class JobCompAgent implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(JobCompAgent.class);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);
  private static final Duration PROOF_WITHIN = Duration.ofSeconds(2);
  private static final Duration LOG_DROPS_EVERY = Duration.ofMinutes(1);

  private static final int MOST_THROWS = 5;

  /** A batch ends with the record that brings its scripts to this many characters. */
  private static final long BATCH_SCRIPT_LENGTH = 8 << 20;

  private final ClusterLog log;
  private final TimeSource time;
  private final Function<ClusterConfig, Optional<JobCompSink>> sinks;
  private final Function<JobCompRecord, CompletedJob> completion;
  private final Executor rounds;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final AtomicBoolean reopens = new AtomicBoolean();
  private final AtomicLong failures = new AtomicLong();
  private volatile boolean closed;

  // for the worker's thread
  private long droppedLogged;
  private long dropsNanos;

  // for the thread that has set busy
  private JobCompSink sink;
  private SlurmConfVersion openedFor;
  private JobCompDelivered uncommitted;
  private Duration pause = Duration.ZERO;
  private long againNanos;
  private String lastFailure;
  private int throwsInARow;

  /**
   * What sinks read of a configuration, and the digest that tells of a reconfiguration. Nodes and
   * partitions are left out: they change at other times too, and a new sink restarts jobcomp.lua.
   */
  private record SlurmConfVersion(
      String digest, String clusterName, String release, List<?> settings) {
    static SlurmConfVersion of(ClusterState state) {
      ClusterConfig config = state.config();
      return new SlurmConfVersion(
          state.facts().confDigest(),
          config.clusterName(),
          config.release(),
          JobCompSinks.settingsIn(config));
    }
  }

  /**
   * @param sinks makes the sink of a configuration
   * @param completion adds names and the script to a record; may block
   * @param rounds where sinks are called
   */
  public JobCompAgent(
      WorkerContext context,
      Function<ClusterConfig, Optional<JobCompSink>> sinks,
      Function<JobCompRecord, CompletedJob> completion,
      Executor rounds) {
    this.log = context.log();
    this.time = context.time();
    this.sinks = sinks;
    this.completion = completion;
    this.rounds = rounds;
    this.againNanos = time.monotonicNanos();
    this.dropsNanos = againNanos;
    this.droppedLogged = log.state().facts().jobCompDropped();
  }

  @Override
  public String roleName() {
    return "jobcomp";
  }

  /** Opens the sink anew and tries it at once, as after a rotation. Any thread. */
  public void reopen() {
    reopens.set(true);
  }

  /** How many attempts have failed on this controller. */
  public long failures() {
    return failures.get();
  }

  @Override
  public int doWork() {
    logDrops();
    if (!busy.get() && isDue()) {
      busy.set(true);
      rounds.execute(this::round);
    }
    return 0;
  }

  @Override
  public void onClose() {
    closed = true;
    if (!busy.get()) {
      closeSink();
    }
  }

  private boolean isDue() {
    if (!log.isLeader()) {
      return sink != null;
    }
    ClusterState state = log.state();
    if (sink == null && JobCompSettings.TYPE.in(state.config()).isEmpty()) {
      return !state.jobCompRecords().isEmpty();
    }
    if (reopens.get() || !SlurmConfVersion.of(state).equals(openedFor)) {
      return true;
    }
    return (sink == null || !state.jobCompRecords().isEmpty())
        && time.monotonicNanos() - againNanos >= 0;
  }

  private void round() {
    try {
      boolean goesOn = true;
      while (goesOn && leads()) {
        goesOn = commit() && deliverBatch();
      }
    } catch (IOException failure) {
      failed(FailureText.of(failure), null);
    } catch (RuntimeException failure) {
      failed(failure.getClass().getSimpleName(), failure);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } finally {
      if (!leads()) {
        closeSink();
      }
      busy.set(false);
    }
  }

  /** False if no record waits. */
  private boolean deliverBatch() throws IOException, InterruptedException {
    ClusterState state = log.state();
    openSink(state);
    if (state.jobCompRecords().isEmpty()) {
      return false;
    }
    List<CompletedJob> batch = new ArrayList<>();
    JobCompId last = null;
    int refused = 0;
    long scripts = 0;
    for (JobCompRecord record : state.jobCompRecords().values()) {
      last = record.id();
      if (sink == null || (record.job() == null && !sink.takesDocuments())) {
        refused++;
        continue;
      }
      CompletedJob completed = completion.apply(record);
      batch.add(completed);
      scripts += completed.script() == null ? 0 : completed.script().length();
      if (batch.size() >= sink.batchSize() || throwsInARow > 0 || scripts >= BATCH_SCRIPT_LENGTH) {
        break;
      }
    }
    if (refused > 0) {
      LOG.warn("{} job completion records are discarded because JobCompType changed", refused);
    }
    if (!batch.isEmpty()) {
      refused += deliver(batch);
    }
    uncommitted = JobCompDelivered.builder().last(last).refused(refused).build();
    if (lastFailure != null) {
      LOG.info("job completion records are delivered again");
    }
    lastFailure = null;
    pause = Duration.ZERO;
    return true;
  }

  /**
   * After an exception records go one by one, so that a bug costs only the one that it is about.
   */
  private int deliver(List<CompletedJob> batch) throws IOException, InterruptedException {
    JobCompRecord first = batch.get(0).record();
    try {
      // another leader may have come and gone while the sink waited
      int refused =
          sink.deliver(
              batch, () -> provesLead() && log.state().jobCompRecords().contains(first.id()));
      throwsInARow = 0;
      return refused;
    } catch (RuntimeException bug) {
      if (++throwsInARow < MOST_THROWS) {
        throw bug;
      }
      throwsInARow = 0;
      LOG.error(
          "giving up the completion record of job {}",
          first.job() == null ? "?" : first.job().id(),
          bug);
      return 1;
    }
  }

  private void openSink(ClusterState state) throws IOException {
    SlurmConfVersion current = SlurmConfVersion.of(state);
    if (reopens.getAndSet(false) || sink == null || !current.equals(openedFor)) {
      closeSink();
      openedFor = current;
      sink = sinks.apply(state.config()).orElse(null);
      if (sink != null) {
        sink.open();
      }
    }
  }

  /** False if the last delivery is still to be committed. It is not made again meanwhile. */
  private boolean commit() {
    if (uncommitted != null) {
      JobCompDelivered command = uncommitted.toBuilder().time(log.now()).build();
      CommitOutcome<Reply> outcome = log.submit(command).toCompletableFuture().join();
      if (outcome instanceof CommitOutcome.Committed<Reply> done
          && done.reply() instanceof Reply.Accepted) {
        uncommitted = null;
      }
    }
    return uncommitted == null;
  }

  private boolean leads() {
    return !closed && log.isLeader();
  }

  /** A leader that was paused may not know yet that it has a successor (ADR 0035). */
  private boolean provesLead() {
    CountDownLatch proven = new CountDownLatch(1);
    try {
      return leads()
          && (log.mayAct(proven::countDown)
              || (proven.await(PROOF_WITHIN.toMillis(), TimeUnit.MILLISECONDS)
                  && leads()
                  && log.mayAct(() -> {})));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void failed(String why, RuntimeException bug) {
    failures.incrementAndGet();
    closeSink();
    pause = pause.isZero() ? FIRST_PAUSE : pause.multipliedBy(2);
    pause = pause.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : pause;
    againNanos = time.monotonicNanos() + pause.toNanos();
    if (!why.equals(lastFailure) && leads()) {
      LOG.error("job completion records cannot be delivered and are kept: {}", why, bug);
    }
    lastFailure = why;
  }

  private void closeSink() {
    JobCompSink old = sink;
    sink = null;
    if (old != null) {
      old.close();
    }
  }

  private void logDrops() {
    long dropped = log.state().facts().jobCompDropped();
    long now = time.monotonicNanos();
    if (dropped > droppedLogged && now - dropsNanos >= 0) {
      if (log.isLeader()) {
        LOG.error(
            "{} job completion records were dropped: the queue is full", dropped - droppedLogged);
      }
      droppedLogged = dropped;
      dropsNanos = now + LOG_DROPS_EVERY.toNanos();
    }
  }
}
