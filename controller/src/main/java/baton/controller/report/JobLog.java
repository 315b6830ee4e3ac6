package baton.controller.report;

import baton.controller.apply.change.Delta;
import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the story of each job into the log of the controller that leads: who submitted it, where
 * it started, why it was queued again, and how it ended. Beyond some hundred lines a second they
 * are only counted.
 */
public final class JobLog implements StateFollower<ClusterState, Delta> {
  private static final Logger LOG = LoggerFactory.getLogger(JobLog.class);

  private static final int MOST_LINES = 5_000;

  private final Executor writer;
  private final LineBudget budget;
  private ClusterState before;
  private final BooleanSupplier leads;

  /**
   * @param leads whether this controller does; the others would tell the same
   * @param writer where lines are written, in their order: the log may be slow, and who follows the
   *     state is not to wait for it
   */
  public JobLog(BooleanSupplier leads, Executor writer, TimeSource time) {
    this.leads = leads;
    this.writer = writer;
    this.budget = new LineBudget(MOST_LINES, time);
  }

  /** A thread for that, which leaves lines out rather than to keep them all. */
  public static Executor writer() {
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.MINUTES,
        new LinkedBlockingQueue<>(2 * MOST_LINES),
        work -> {
          Thread thread = new Thread(work, "job-log");
          thread.setDaemon(true);
          return thread;
        },
        new ThreadPoolExecutor.DiscardPolicy());
  }

  @Override
  public void loaded(StateAt<ClusterState> current) {
    before = current.state();
  }

  @Override
  public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    ClusterState last = before;
    before = current.state();
    // what a takeover brings has its story in slurmctld's log
    if (!leads.getAsBoolean() || !last.facts().ownership().runs()) {
      return;
    }
    Set<JobId> changed = new TreeSet<>();
    deltas.forEach(delta -> changed.addAll(delta.jobs()));
    for (JobId id : changed) {
      Optional<Job> from = last.jobs().get(id);
      before
          .jobs()
          .get(id)
          .ifPresent(to -> JobLogLines.lines(from.orElse(null), to).forEach(this::write));
    }
  }

  private void write(String line) {
    if (budget.take(
        missing ->
            writer.execute(() -> LOG.info("{} more lines about jobs were left out", missing)))) {
      writer.execute(() -> LOG.info("{}", line));
    }
  }
}
