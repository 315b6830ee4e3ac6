package baton.importer.map.log;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The runs of jobs that slurmctld has logged. A job that both started and ended after its last save
 * still waits in the saved state, and no node shows it: only the log keeps it from running twice.
 *
 * <p>Source: 22.05-26.05 src/slurmctld/controller.c, job_scheduler.c, job_mgr.c, and backfill.c,
 * which logs no starts from 26.05.0 to 26.05.5.
 */
public final class LoggedRuns {
  /** Ids may have begun anew before this. */
  private static final String NEW_START = "Running as primary controller";

  private static final String ORDERLY_END = "Saving all slurm state";

  private static final String ID = "JobId=";

  /** As 12, 12_3(15) or 12+1(13): what it is part of, which part, and its own id. */
  private static final Pattern JOB =
      Pattern.compile(ID + "(\\d{1,10})(?:([_+])(\\d{1,9})\\((\\d{1,10})\\))?(?: |$)");

  /** A save takes its time before it waits for the jobs, so it may have a run that is later. */
  private static final Duration SAVING = Duration.ofSeconds(10);

  private final ClusterState saved;
  private final Instant savedAt;
  private final LogCoverage coverage;

  // only for jobs of the saved state, so that no log can fill the memory
  private final Map<Long, Seen> starts = new HashMap<>();
  private final Map<Long, Seen> ends = new HashMap<>();
  private final Map<Long, Seen> launches = new HashMap<>();
  private final Map<Long, Map<Integer, Seen>> tasksByArray = new HashMap<>();

  /** Requeues that no end of a later run has followed. */
  private final Map<Long, Seen> requeues = new HashMap<>();

  /** When slurmctld started, which includes a reconfiguration from 23.11. */
  private final List<Instant> restarts = new ArrayList<>();

  private boolean hasRuns;
  private boolean hasRunsAfterSave;

  /** slurmctld logs a requeue and then the run's end, under one lock. */
  private boolean isNextEndRequeued;

  private Last last = Last.NOTHING;

  /** The last sign of how slurmctld ended. */
  private enum Last {
    NOTHING,
    WORK,
    SHUTDOWN
  }

  /**
   * Lines of one kind about one job.
   *
   * @param last the second of the last one; the epoch if that cannot be read
   * @param previous likewise, of the one before
   * @param restartsBefore how many starts of slurmctld precede the last one
   */
  private record Seen(int count, Instant last, Instant previous, int restartsBefore) {
    static final Seen NEVER = new Seen(0, Instant.EPOCH, Instant.EPOCH, 0);
  }

  private LoggedRuns(ClusterState saved, Instant savedAt) {
    this.saved = saved;
    this.savedAt = savedAt;
    this.coverage = new LogCoverage(savedAt);
  }

  /** Reads what a log says of the jobs that slurmctld saved at that time. */
  public static LoggedRuns of(LogSource log, ClusterState saved, Instant savedAt) {
    LoggedRuns runs = new LoggedRuns(saved, savedAt);
    log.read(
        savedAt,
        new LogSource.Lines() {
          @Override
          public void line(String text, Instant time) {
            runs.take(text, time);
          }

          @Override
          public void skipped(Instant until, String why) {
            runs.coverage.skipped(until, why);
            // an orderly end before this part may not have been the last one
            if (runs.last == Last.SHUTDOWN) {
              runs.last = Last.NOTHING;
            }
          }
        });
    return runs;
  }

  /** A log may have millions of other lines, so patterns are tried last. */
  private void take(String line, Instant time) {
    boolean isStart = line.endsWith(NEW_START);
    coverage.line(line, time, isStart);
    int at = line.indexOf(ID);
    if (isStart) {
      restarts.add(time);
      isNextEndRequeued = false;
      last = Last.WORK;
    } else if (line.endsWith(ORDERLY_END)) {
      // an earlier one is not that of the slurmctld that saved, which may log on another host
      boolean isEarlier = !time.equals(Instant.EPOCH) && time.isBefore(savedAt.minus(SAVING));
      last = isEarlier ? Last.NOTHING : Last.SHUTDOWN;
    } else if (follows(line, at, "sched: Allocate ") || follows(line, at, ": Started ")) {
      noteRun(line, at, time, starts);
    } else if (follows(line, at, "_job_complete: ") && line.endsWith(" done")) {
      if (!isNextEndRequeued) {
        note(line, at, requeues, seen -> Seen.NEVER);
      }
      isNextEndRequeued = false;
      noteRun(line, at, time, ends);
    } else if (follows(line, at, "_job_complete: requeue ")) {
      isNextEndRequeued = true;
      note(line, at, requeues, seen -> withLine(seen, time));
    } else if (follows(line, at, "Requeuing ")) {
      note(line, at, requeues, seen -> withLine(seen, time));
    } else if (follows(line, at, "Configuration for ") && line.endsWith(" complete")) {
      note(line, at, launches, seen -> withLine(seen, time));
    } else if (follows(line, at, "Deallocate ") && line.contains(" due to hetjob")) {
      note(line, at, starts, this::withoutLast);
    }
  }

  private static boolean follows(String line, int at, String words) {
    return line.startsWith(words, at - words.length());
  }

  private void noteRun(String line, int at, Instant time, Map<Long, Seen> byJob) {
    hasRuns = true;
    hasRunsAfterSave = hasRunsAfterSave || time.isAfter(savedAt.plus(SAVING));
    last = Last.WORK;
    note(line, at, byJob, seen -> withLine(seen, time));
  }

  private Seen withLine(Seen seen, Instant time) {
    return new Seen(seen.count() + 1, time, seen.last(), restarts.size());
  }

  private Seen withoutLast(Seen seen) {
    return new Seen(Math.max(0, seen.count() - 1), seen.previous(), Instant.EPOCH, restarts.size());
  }

  private void note(String line, int at, Map<Long, Seen> byJob, UnaryOperator<Seen> change) {
    Matcher name = JOB.matcher(line).region(at, line.length());
    if (!name.lookingAt()) {
      return;
    }
    savedJob(name.group(name.group(4) == null ? 1 : 4))
        .ifPresent(job -> byJob.put(job.id().value(), change.apply(about(job, byJob))));
    if ("_".equals(name.group(2))) {
      int task = Integer.parseInt(name.group(3));
      savedJob(name.group(1))
          .filter(array -> JobArrays.isUnsplit(array) && isPending(array, task))
          .ifPresent(array ->
              tasksByArray
                  .computeIfAbsent(array.id().value(), id -> new HashMap<>())
                  .put(task, change.apply(Seen.NEVER)));
    }
  }

  private Optional<Job> savedJob(String digits) {
    long id = Long.parseLong(digits);
    return id > 0 && id < NoVal.NO_VAL ? saved.jobs().get(JobId.of(id)) : Optional.empty();
  }

  private static boolean isPending(Job array, int task) {
    BitString pending = array.arrayPendingTasks();
    return task < pending.size() && pending.get(task);
  }

  /** Lines before a start of slurmctld are about this job only if it is older than that start. */
  private boolean isAbout(Job job, Seen seen) {
    return seen.restartsBefore() == restarts.size()
        || (job.submitTime() != null
            && job.submitTime().isBefore(restarts.get(seen.restartsBefore())));
  }

  private Seen about(Job job, Map<Long, Seen> byJob) {
    Seen seen = byJob.getOrDefault(job.id().value(), Seen.NEVER);
    return isAbout(job, seen) ? seen : Seen.NEVER;
  }

  /** True if there is no log, or it names no run. */
  boolean isEmpty() {
    return !hasRuns;
  }

  /**
   * True if the log has slurmctld's start, or the start or end of a job, after the last orderly
   * end. Files cannot always tell a death after a periodic save from such an end, and backfill
   * starts jobs without saving them. An orderly end proves nothing if runs follow the save: its own
   * save has failed, or the files are an older copy.
   */
  public boolean showsDeath() {
    return last == Last.WORK || hasRunsAfterSave;
  }

  /** True if the log ends with an orderly shutdown that is not older than the save. */
  public boolean showsShutdown() {
    return last == Last.SHUTDOWN;
  }

  /** Says why the log may lack runs since the save; empty if it does not, or there is no log. */
  public Optional<String> gap() {
    return coverage
        .gap(saved)
        .map(why -> "SlurmctldLogFile does not reach back to the last save (%s)".formatted(why));
  }

  /**
   * Holds the jobs that wait for a run which the log has already. A job that was saved while it
   * waited for its nodes may still run. It is marked, so that its script is only looked for. A
   * running job that has ended since must not be requeued if its node fails or has rebooted. One
   * that slurmctld has requeued must not fail for its missing script, so it becomes unseen.
   *
   * @param told hears of each
   */
  public ClusterState hold(Consumer<Fault> told) {
    ClusterState next = saved;
    for (Job job : saved.jobs().values()) {
      Optional<String> ran = JobLifecycle.isPending(job) ? whatRan(job) : Optional.empty();
      if (ran.isPresent()) {
        next = next.with(held(job, DoubtfulHolds.LOGGED));
      } else if (awaitsLaunch(job) && wasLaunched(job)) {
        next = next.with(markedAsLaunched(saved, job, told));
      } else if (hasLeftItsRun(job, requeues)) {
        next = next.with(job.toBuilder().unseen(job.launchState() == LaunchState.ACCEPTED).build());
      } else if (showsEnd(job)) {
        JobRequest once = job.request().toBuilder().requeue(false).build();
        next = next.with(job.toBuilder().request(once).build());
        told.accept(
            fault(
                "job %s gets Requeue=0: slurmctld's log has an end that it did not save"
                    .formatted(name(job))));
      }
      if (ran.isPresent() && !Cron.isOf(job)) {
        told.accept(
            fault(
                "job %s is held: slurmctld's log has a run that it did not save%s"
                    .formatted(
                        ran.get(),
                        JobArrays.isUnsplit(job)
                            ? ". The tasks behind are held too: cancel these, and release the array"
                            : "")));
      }
    }
    return next;
  }

  /** True for a job that was saved as running, and whose script has ended since for good. */
  public boolean showsEnd(Job job) {
    return hasLeftItsRun(job, ends) && !hasLeftItsRun(job, requeues);
  }

  static Fault fault(String reason) {
    return Fault.of(StateFormats.JOBS.fileName(), reason);
  }

  /** Older formats drop the mark, so the administrator must hear of the job. */
  static Job markedAsLaunched(ClusterState saved, Job job, Consumer<Fault> told) {
    if (!saved.facts().format().atLeast(Format.V5)) {
      told.accept(
          fault(
              ("job %s may have been launched, and can run again because not all Baton controllers"
                      + " are upgraded. Cancel it if it left output")
                  .formatted(name(job))));
    }
    return job.toBuilder().mayBeUnsent(true).build();
  }

  /** Nobody could release a crontab's job, so that waits for its next time. */
  static Job held(Job job, String why) {
    return Cron.isOf(job)
        ? job.toBuilder().cronDue(true).build()
        : job.toBuilder()
            .priority(0)
            .prioritySetByAdmin(true)
            .reason(JobReason.HELD_BY_ADMIN)
            .stateDescription(why)
            .accrueTime(null)
            .build();
  }

  /** True for a job that has its nodes, and whose script was still held back at the last save. */
  static boolean awaitsLaunch(Job job) {
    return JobLifecycle.isActive(job)
        && !HetGroups.isFollower(job)
        && LaunchLifecycle.isHeldBack(job);
  }

  /** The script of a heterogeneous job is sent when the last of its components is ready. */
  private boolean wasLaunched(Job leader) {
    List<Job> awaited =
        HetGroups.of(saved, leader).stream()
            .filter(job -> JobLifecycle.isActive(job) && JobLifecycle.isConfiguring(job))
            .toList();
    return isUnsaved(leader, ends)
        || (awaited.isEmpty() ? List.of(leader) : awaited)
            .stream().allMatch(job -> isUnsaved(job, launches));
  }

  /** A count proves nothing here: slurmctld reruns a job without counting after its own crash. */
  private boolean hasLeftItsRun(Job job, Map<Long, Seen> byJob) {
    return JobLifecycle.isActive(job)
        && HetGroups.hasScript(job)
        && !Cron.isOf(job)
        && !about(job, byJob).last().isBefore(savedAt);
  }

  private boolean isUnsaved(Job job, Map<Long, Seen> byJob) {
    Seen seen = about(job, byJob);
    return !seen.last().isBefore(savedAt) || seen.count() > job.restartCount();
  }

  /** As scancel takes it. */
  private Optional<String> whatRan(Job job) {
    long id = job.id().value();
    if (JobArrays.isUnsplit(job)) {
      BitSet tasks = new BitSet();
      tasksByArray
          .getOrDefault(id, Map.of())
          .forEach((task, seen) -> {
            if (isAbout(job, seen)) {
              tasks.set(task);
            }
          });
      return tasks.isEmpty()
          ? Optional.empty()
          : Optional.of(id + "_[" + JobArrays.text(tasks, Integer.MAX_VALUE) + "]");
    }
    Seen start = about(job, starts);
    Seen done = about(job, ends);
    // the log may lack earlier runs, and its times may be unreadable: either sign is enough
    boolean ran =
        !start.last().isBefore(savedAt)
            || done.last().isAfter(savedAt)
            || Math.max(start.count(), done.count()) > job.restartCount();
    return ran ? Optional.of(name(job)) : Optional.empty();
  }

  private static String name(Job job) {
    return JobArrays.isTask(job) ? job.arrayJobId() + "_" + job.arrayTaskId() : job.id().toString();
  }
}
