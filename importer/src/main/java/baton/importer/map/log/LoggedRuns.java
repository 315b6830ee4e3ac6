package baton.importer.map.log;

import baton.controller.lifecycle.job.Cron;
import baton.controller.lifecycle.job.JobArrays;
import baton.controller.lifecycle.job.JobLifecycle;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The runs of jobs that slurmctld has logged since its last start. A job that both started and
 * ended after its last save still waits in the saved state, and no node shows it: only the log
 * keeps it from running twice.
 *
 * <p>Source: 22.05-26.05 src/slurmctld/job_scheduler.c, job_mgr.c, and backfill.c, which logs no
 * starts in 26.05.
 */
public final class LoggedRuns {
  public static final LoggedRuns NONE = new LoggedRuns();

  private static final String REASON = "slurmctld started it before it died";

  /** Ids may have begun anew before this. */
  private static final String NEW_START = "Running as primary controller";

  /** As 12, 12_3(15) or 12+1(13): what it is part of, which part, and its own id. */
  private static final String JOB = "JobId=(\\d{1,10})(?:([_+])(\\d{1,9})\\((\\d{1,10})\\))?";

  private static final Pattern START =
      Pattern.compile("(?:sched: Allocate|: Started) " + JOB + " ");
  private static final Pattern END = Pattern.compile("_job_complete: " + JOB + " done$");

  private static final int MOST_TASK_TEXT = 200;

  /** Far beyond MaxArraySize, and a bound on what a damaged line can cost. */
  private static final int MOST_TASKS = 1 << 24;

  private final Map<Long, Integer> starts = new HashMap<>();
  private final Map<Long, Integer> ends = new HashMap<>();
  private final Map<Long, BitSet> tasksByArray = new HashMap<>();

  private LoggedRuns() {}

  /** From the end of a log, the oldest line first. */
  public static LoggedRuns of(List<String> lines) {
    LoggedRuns runs = new LoggedRuns();
    for (String line : lines) {
      if (line.endsWith(NEW_START)) {
        runs = new LoggedRuns();
      } else if (line.contains("JobId=")) {
        runs.count(START.matcher(line), runs.starts);
        runs.count(END.matcher(line), runs.ends);
      }
    }
    return runs;
  }

  private void count(Matcher line, Map<Long, Integer> counts) {
    if (!line.find()) {
      return;
    }
    long named = Long.parseLong(line.group(1));
    counts.merge(line.group(4) == null ? named : Long.parseLong(line.group(4)), 1, Integer::sum);
    if ("_".equals(line.group(2)) && Integer.parseInt(line.group(3)) < MOST_TASKS) {
      tasksByArray.computeIfAbsent(named, id -> new BitSet()).set(Integer.parseInt(line.group(3)));
    }
  }

  /**
   * Holds the jobs that wait for a run which the log has already.
   *
   * @param told hears of each
   */
  public ClusterState hold(ClusterState saved, Consumer<Fault> told) {
    ClusterState next = saved;
    for (Job job : saved.jobs().values()) {
      Optional<String> ran =
          JobLifecycle.isPending(job) && !Cron.isOf(job) ? whatRan(job) : Optional.empty();
      if (ran.isPresent()) {
        next =
            next.with(
                job.toBuilder()
                    .priority(0)
                    .prioritySetByAdmin(true)
                    .reason(JobReason.HELD_BY_ADMIN)
                    .stateDescription(REASON)
                    .accrueTime(null)
                    .build());
        told.accept(
            Fault.of(
                StateFormats.JOBS.fileName(),
                "job %s is held: slurmctld's log has a run that it did not save"
                    .formatted(ran.get())));
      }
    }
    return next;
  }

  /** As scancel takes it. */
  private Optional<String> whatRan(Job job) {
    long id = job.id().value();
    if (JobArrays.isUnsplit(job)) {
      BitSet tasks = job.arrayPendingTasks().toBitSet();
      tasks.and(tasksByArray.getOrDefault(id, new BitSet()));
      return tasks.isEmpty()
          ? Optional.empty()
          : Optional.of(id + "_[" + JobArrays.text(tasks, MOST_TASK_TEXT) + "]");
    }
    int runs = Math.max(starts.getOrDefault(id, 0), ends.getOrDefault(id, 0));
    return runs > job.restartCount() ? Optional.of(job.id().toString()) : Optional.empty();
  }
}
