package baton.importer.map.log;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.type.BitString;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The runs of jobs that slurmctld has logged. A job that both started and ended after its last save
 * still waits in the saved state, and no node shows it: only the log keeps it from running twice.
 *
 * <p>Source: 22.05-26.05 src/slurmctld/job_scheduler.c, job_mgr.c, and backfill.c, which logs no
 * starts from 26.05.0 to 26.05.5.
 */
public final class LoggedRuns {
  public static final LoggedRuns NONE = new LoggedRuns();

  /** Ids may have begun anew before this. */
  private static final String NEW_START = "Running as primary controller";

  /** As 12, 12_3(15) or 12+1(13): what it is part of, which part, and its own id. */
  private static final String JOB = "JobId=(\\d{1,10})(?:([_+])(\\d{1,9})\\((\\d{1,10})\\))?";

  private static final Pattern START =
      Pattern.compile("(?:sched: Allocate|: Started) " + JOB + " ");
  private static final Pattern END = Pattern.compile("_job_complete: " + JOB + " done$");
  private static final Pattern READY =
      Pattern.compile("Configuration for " + JOB + " (?:is )?complete$");

  private static final Pattern UNDONE = Pattern.compile("Deallocate " + JOB + " due to hetjob");

  /** The default LogTimeFormat and its relatives begin so, in the zone of slurmctld's host. */
  private static final Pattern TIME =
      Pattern.compile("^\\[(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d)");

  private final Map<Long, Seen> starts = new HashMap<>();
  private final Map<Long, Seen> ends = new HashMap<>();
  private final Map<Long, Seen> launches = new HashMap<>();
  private final Map<Long, Map<Integer, Seen>> tasksByArray = new HashMap<>();

  /** When slurmctld started, which includes a reconfiguration from 23.11. */
  private final List<Instant> restarts = new ArrayList<>();

  /**
   * Lines of one kind about one job.
   *
   * @param last the second of the last one; the epoch if that cannot be read
   * @param restartsBefore how many starts of slurmctld precede them
   */
  private record Seen(int count, Instant last, int restartsBefore) {
    static final Seen NEVER = new Seen(0, Instant.EPOCH, 0);

    Seen and(Seen later) {
      return restartsBefore == later.restartsBefore
          ? new Seen(count + later.count, later.last, restartsBefore)
          : later;
    }
  }

  private LoggedRuns() {}

  /**
   * From the end of a log, the oldest line first.
   *
   * @param zone of the host that wrote it
   */
  public static LoggedRuns of(List<String> lines, ZoneId zone) {
    LoggedRuns runs = new LoggedRuns();
    for (String line : lines) {
      if (line.endsWith(NEW_START)) {
        runs.restarts.add(timeOf(line, zone));
      } else if (line.contains("JobId=")) {
        Seen once = new Seen(1, timeOf(line, zone), runs.restarts.size());
        runs.note(START.matcher(line), once, runs.starts);
        runs.note(
            UNDONE.matcher(line), new Seen(-1, Instant.EPOCH, once.restartsBefore()), runs.starts);
        runs.note(END.matcher(line), once, runs.ends);
        runs.note(READY.matcher(line), once, runs.launches);
      }
    }
    return runs;
  }

  private static Instant timeOf(String line, ZoneId zone) {
    Matcher time = TIME.matcher(line);
    try {
      return time.find()
          ? LocalDateTime.parse(time.group(1)).atZone(zone).toInstant()
          : Instant.EPOCH;
    } catch (DateTimeParseException damaged) {
      return Instant.EPOCH;
    }
  }

  private void note(Matcher line, Seen seen, Map<Long, Seen> byJob) {
    if (!line.find()) {
      return;
    }
    long named = Long.parseLong(line.group(1));
    byJob.merge(line.group(4) == null ? named : Long.parseLong(line.group(4)), seen, Seen::and);
    if ("_".equals(line.group(2))) {
      tasksByArray
          .computeIfAbsent(named, id -> new HashMap<>())
          .put(Integer.valueOf(line.group(3)), seen);
    }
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
    return starts.isEmpty() && ends.isEmpty();
  }

  /**
   * Holds the jobs that wait for a run which the log has already. A job that was saved while it
   * waited for its nodes may still run. It is marked, so that its script is only looked for.
   *
   * @param told hears of each
   */
  public ClusterState hold(ClusterState saved, Instant savedAt, Consumer<Fault> told) {
    ClusterState next = saved;
    for (Job job : saved.jobs().values()) {
      Optional<String> ran = JobLifecycle.isPending(job) ? whatRan(job, savedAt) : Optional.empty();
      if (ran.isPresent()) {
        next = next.with(held(job, DoubtfulHolds.LOGGED));
      } else if (awaitsLaunch(job) && wasLaunched(saved, job, savedAt)) {
        next = next.with(job.toBuilder().mayBeUnsent(true).build());
      }
      if (ran.isPresent() && !Cron.isOf(job)) {
        told.accept(
            Fault.of(
                StateFormats.JOBS.fileName(),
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
  private boolean wasLaunched(ClusterState saved, Job leader, Instant savedAt) {
    List<Job> awaited =
        HetGroups.of(saved, leader).stream()
            .filter(job -> JobLifecycle.isActive(job) && JobLifecycle.isConfiguring(job))
            .toList();
    return isUnsaved(leader, ends, savedAt)
        || (awaited.isEmpty() ? List.of(leader) : awaited)
            .stream().allMatch(job -> isUnsaved(job, launches, savedAt));
  }

  private boolean isUnsaved(Job job, Map<Long, Seen> byJob, Instant savedAt) {
    Seen seen = about(job, byJob);
    return !seen.last().isBefore(savedAt) || seen.count() > job.restartCount();
  }

  /** As scancel takes it. */
  private Optional<String> whatRan(Job job, Instant savedAt) {
    long id = job.id().value();
    if (JobArrays.isUnsplit(job)) {
      BitString pending = job.arrayPendingTasks();
      BitSet tasks = new BitSet();
      tasksByArray
          .getOrDefault(id, Map.of())
          .forEach((task, seen) -> {
            if (task < pending.size() && pending.get(task) && isAbout(job, seen)) {
              tasks.set(task);
            }
          });
      return tasks.isEmpty()
          ? Optional.empty()
          : Optional.of(id + "_[" + JobArrays.text(tasks, Integer.MAX_VALUE) + "]");
    }
    Seen start = about(job, starts);
    Seen end = about(job, ends);
    // the log may lack earlier runs, and its times may be unreadable: either sign is enough
    boolean ran =
        !start.last().isBefore(savedAt)
            || end.last().isAfter(savedAt)
            || Math.max(start.count(), end.count()) > job.restartCount();
    String name =
        JobArrays.isTask(job) ? job.arrayJobId() + "_" + job.arrayTaskId() : job.id().toString();
    return ran ? Optional.of(name) : Optional.empty();
  }
}
