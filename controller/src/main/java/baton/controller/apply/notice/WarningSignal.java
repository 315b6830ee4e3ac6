package baton.controller.apply.notice;

import static baton.controller.model.job.SignalNumbers.SIGCONT;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Effects;
import baton.controller.apply.change.JobRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.flag.KillFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;

/**
 * The signal that warns a job of its end: that of --signal, or SIGTERM in a grace time.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, preempt.c.
 */
public final class WarningSignal {
  /**
   * A signal would kill a script that has not set its trap, and miss a step that has not started.
   * slurmctld checks every 30 seconds, so it leaves a new job this long on average.
   */
  private static final long SETUP_SECONDS = 15;

  private WarningSignal() {}

  /** True if the job's time limit is near enough for its --signal. */
  public static boolean isDue(ClusterState state, Job job, Instant now) {
    int seconds = job.request().warnTimeSeconds();
    boolean isNear =
        JobLifecycle.isRunning(job)
            && isUnsent(job)
            && job.timeLimitMinutes() != NoVal.INFINITE
            && !job.endTime().minusSeconds(seconds).isAfter(now);
    if (!isNear || !JobRule.WARNINGS_REACH_THEIR_HANDLERS.holdsIn(state)) {
      return isNear;
    }
    // With 0 seconds, the signal is only for preemption.
    return seconds != 0 && !launched(job).plusSeconds(SETUP_SECONDS).isAfter(now);
  }

  /** PrologSlurmctld delays the launch, but not the start time. */
  private static Instant launched(Job job) {
    boolean isLater = job.launchTime() != null && job.launchTime().isAfter(job.startTime());
    return isLater ? job.launchTime() : job.startTime();
  }

  /** Sends the --signal of a running job whose time limit is near. */
  public static void beforeTimeLimit(Change change, Job job) {
    change.put(job.toBuilder().warnSent(true));
    if (change.follows(JobRule.WARNINGS_REACH_THEIR_HANDLERS)) {
      sendOwn(change, job);
    } else {
      owe(change, job, job.request().warnSignal(), ownFlags(job));
    }
  }

  /** True if the job has a --signal, and this run has not had it. */
  public static boolean isUnsent(Job job) {
    return job.request().warnSignal() != 0 && !job.warnSent();
  }

  /** Sends the job's --signal. */
  public static void sendOwn(Change change, Job job) {
    send(change, job, job.request().warnSignal(), ownFlags(job));
  }

  /** SIGCONT comes first, because a stopped process could not handle the signal. */
  public static void send(Change change, Job job, int signal, int flags) {
    if (signal != SIGCONT || !change.follows(JobRule.WARNINGS_REACH_THEIR_HANDLERS)) {
      owe(change, job, SIGCONT, flags);
    }
    owe(change, job, signal, flags);
  }

  private static int ownFlags(Job job) {
    return job.request().warnFlags() & KillFlag.BATCH_ONLY.bit();
  }

  private static void owe(Change change, Job job, int signal, int flags) {
    List<NodeName> meant =
        KillFlag.BATCH_ONLY.isIn(flags) && job.batchHost() != null
            ? List.of(job.batchHost())
            : Holding.heldBy(job).stream().map(Holding::node).toList();
    Effects.oweSignal(change, job, meant, Effect.builder().signal(signal).flags(flags));
  }
}
