package baton.controller.check;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Holds each run against what PrologSlurmctld and EpilogSlurmctld really did for it. It reads no
 * pending effects, and calls none of the production rules.
 */
public final class CtldScriptAudit {
  /** A command's time may be older than that of the command before it. */
  private static final long SLACK_SECONDS = 8;

  /** The programs of one key. They run in order until one fails. */
  private static final class Chain {
    final Set<String> owed;
    boolean failed;

    Chain(List<String> programs) {
      this.owed = new HashSet<>(programs);
    }

    void ended(String program, boolean well) {
      failed |= !well;
      if (well) {
        owed.remove(program);
      }
    }
  }

  private static final class Run {
    final Chain prolog;
    final Chain epilog;

    /** As it was last seen with its nodes. */
    Job job;

    boolean over;
    boolean failedByProlog;

    /** Since when its time counts; null while it stands still. */
    Instant since;

    long usedSeconds;

    Run(Job job, List<String> prologs, List<String> epilogs) {
      this.job = job;
      this.prolog = new Chain(prologs);
      this.epilog = new Chain(epilogs);
    }

    @Override
    public String toString() {
      return "run " + job.restartCount() + " of job " + job.id();
    }
  }

  private final BiConsumer<String, String> found;
  private final BiPredicate<Long, Integer> mayEnd;

  /** The latest run of each job. */
  private final Map<Long, Run> runs = new TreeMap<>();

  private final Set<Long> withoutClient = new HashSet<>();
  private List<String> prologs = List.of();
  private List<String> epilogs = List.of();
  private long term;

  /**
   * @param mayEnd whether a user or preemption has asked for the end of a job's run
   */
  CtldScriptAudit(BiConsumer<String, String> found, BiPredicate<Long, Integer> mayEnd) {
    this.found = found;
    this.mayEnd = mayEnd;
  }

  /** The programs that slurm.conf names. */
  public void expect(List<String> prologPrograms, List<String> epilogPrograms) {
    this.prologs = prologPrograms;
    this.epilogs = epilogPrograms;
  }

  /**
   * A controller starts a program.
   *
   * @return takes its result, unless its controller has killed it or has died
   */
  public Consumer<Boolean> started(long leaderTerm, String program, long id, int restartCount) {
    Run run = runs.get(id);
    if (leaderTerm < term) {
      fail(run, "gets " + program + " from a former leader");
    } else if (epilogs.contains(program) && !run.over) {
      fail(run, "gets its epilog before its end");
    }
    if (epilogs.contains(program)) {
      // after a requeue, its restart count is the next run's
      return well -> run.epilog.ended(program, well);
    }
    return restartCount == run.job.restartCount()
        ? well -> run.prolog.ended(program, well)
        : well -> {};
  }

  /** A job's salloc is gone. */
  public void grantRefused(long id) {
    withoutClient.add(id);
  }

  /** Whether a failed prolog has ended the job's last run, and it could not be requeued. */
  boolean isCancelledByProlog(long id) {
    Run run = runs.get(id);
    return run != null
        && run.failedByProlog
        && !(run.job.request().batch()
            && together(run).allMatch(one -> one.job.request().requeue()));
  }

  /** A controller sends a script. */
  void launchSent(long id, int restartCount) {
    Run run = runs.get(id);
    if (run != null && !run.over && run.job.restartCount() == restartCount) {
      together(run).filter(one -> !one.over).forEach(one -> requireProlog(one, "is launched"));
    }
  }

  void check(long newestTerm, ClusterState after) {
    term = newestTerm;
    if (prologs.isEmpty() && epilogs.isEmpty()) {
      return;
    }
    for (Run run : runs.values()) {
      Job job = after.jobs().get(run.job.id()).orElse(null);
      if (!run.over && !PreemptionAudit.isActive(job)) {
        run.over = true;
        checkEnd(after, run, job);
      }
      boolean cleansUp = job != null && JobFlag.COMPLETING.isIn(job.stateFlags());
      if (run.over && !cleansUp && !run.epilog.owed.isEmpty() && !run.epilog.failed) {
        fail(run, "is cleaned up without its epilog");
      }
    }
    List<Job> active = after.jobs().values().stream().filter(PreemptionAudit::isActive).toList();
    for (Job job : active) {
      Run run = runs.get(job.id().value());
      if (run == null || run.over) {
        run = new Run(job, prologs, epilogs);
        runs.put(job.id().value(), run);
      }
      if (!isConfiguring(job)) {
        requireProlog(run, "is ready");
      }
      boolean waits = active.stream().anyMatch(one -> isOf(one, job) && isConfiguring(one));
      checkTime(run, job, waits, after.facts().now());
      run.job = job;
    }
  }

  private void requireProlog(Run run, String what) {
    if (!run.prolog.owed.isEmpty()) {
      fail(run, what + " before its prolog has succeeded");
    }
  }

  /** A run that waits has no script that could end it. Only its own prolog's failure counts. */
  private void checkEnd(ClusterState state, Run run, Job ended) {
    run.failedByProlog = together(run).anyMatch(one -> isConfiguring(one.job) && one.prolog.failed);
    boolean hasCause =
        run.failedByProlog
            || (ended != null && showsCause(ended))
            || together(run).anyMatch(one -> hasOtherCause(state, one.job));
    if (isConfiguring(run.job) && !hasCause) {
      fail(run, "ends while it waits, and its prolog has not failed");
    }
  }

  /** PreemptionAudit misses a victim whose nodes are off, because they get no kill. */
  private static boolean showsCause(Job ended) {
    boolean givenBack =
        !ended.request().batch()
            && (ended.launchState() == LaunchState.ENDED || ended.state() == JobState.COMPLETE);
    return givenBack || ended.failedNode() != null || ended.preemptTime() != null;
  }

  private boolean hasOtherCause(ClusterState state, Job job) {
    return mayEnd.test(job.id().value(), job.restartCount())
        || withoutClient.contains(job.id().value())
        || job.allocation().get(0).nodes().stream()
            .anyMatch(share -> state.nodes().require(share.node()).baseState() == NodeState.DOWN);
  }

  /** Its limit counts only while it runs, and no component waits for a prolog or a boot. */
  private void checkTime(Run run, Job job, boolean waits, Instant now) {
    boolean counts = job.state() == JobState.RUNNING && !waits;
    Instant at = job.state() == run.job.state() ? now : job.suspendTime();
    if (counts && run.since == null) {
      run.since = at;
    } else if (!counts && run.since != null) {
      run.usedSeconds += Math.max(0, Duration.between(run.since, at).toSeconds());
      run.since = null;
    }
    if (counts && job.preemptTime() == null) {
      long given = run.usedSeconds + Duration.between(run.since, job.endTime()).toSeconds();
      if (given < job.timeLimitMinutes() * 60 - SLACK_SECONDS) {
        fail(run, "gets only " + given + " s of its " + job.timeLimitMinutes() + " minutes");
      }
    }
  }

  /** The runs of all components; for an ordinary job, its own. */
  private Stream<Run> together(Run run) {
    return runs.values().stream().filter(one -> isOf(one.job, run.job));
  }

  private static boolean isOf(Job job, Job other) {
    return job.id().equals(other.id())
        || (PreemptionAudit.isComponent(job) && job.hetJobId().equals(other.hetJobId()));
  }

  private void fail(Run run, String what) {
    found.accept("ctld", run + " " + what);
  }

  private static boolean isConfiguring(Job job) {
    return JobFlag.CONFIGURING.isIn(job.stateFlags());
  }
}
