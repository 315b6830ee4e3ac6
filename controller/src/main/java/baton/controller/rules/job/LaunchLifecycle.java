package baton.controller.rules.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.Instants;
import java.time.Duration;
import java.time.Instant;

/** What is known of the batch script that a job's run is to start. */
public final class LaunchLifecycle {
  private LaunchLifecycle() {}

  /**
   * Whether a job's time stands still: its nodes boot or PrologSlurmctld runs, for it or for
   * another component. Source: 22.05-26.05 src/slurmctld/job_mgr.c, _het_job_configuring_test.
   */
  public static boolean awaitsNodes(ClusterState state, Job job) {
    if (!JobLifecycle.isRunning(job)) {
      return false;
    }
    return HetGroups.withOthers(state, job).stream()
        .anyMatch(one -> JobLifecycle.isActive(one) && JobLifecycle.isConfiguring(one));
  }

  /** A boot resets only its own component's start time, but the script waits for the last one. */
  private static Duration waitForOthers(ClusterState state, Job job) {
    if (!HetGroups.isComponent(job) || !state.facts().format().atLeast(Format.V5)) {
      return Duration.ZERO;
    }
    Instant last = job.startTime();
    for (Job other : HetGroups.withOthers(state, job)) {
      // one that ended while it booted has kept the others waiting until then
      boolean wasNeverReady = JobLifecycle.isFinished(other) && other.launchTime() == null;
      Instant awaited = wasNeverReady ? other.endTime() : other.startTime();
      if (awaited != null && awaited.isAfter(last)) {
        last = awaited;
      }
    }
    return Duration.between(job.startTime(), last);
  }

  /**
   * PrologSlurmctld resets no start time either. The script also waits for it, or for a takeover if
   * slurmctld has lost a booting component.
   */
  public static Duration waitForLaunch(ClusterState state, Job job) {
    Instant last = job.startTime().plus(waitForOthers(state, job));
    for (Job other : HetGroups.withOthers(state, job)) {
      last = Instants.later(last, other.launchTime());
    }
    return Duration.between(job.startTime(), last);
  }

  /** When a job would have started, had it run without a pause. */
  public static Instant unsuspendedStart(Job job) {
    return lastSwitch(job).minusSeconds(job.beforeSuspendSeconds());
  }

  /** The same, had it not waited for its launch either. */
  public static Instant unhinderedStart(ClusterState state, Job job) {
    Duration wait = waitForLaunch(state, job);
    Instant start = unsuspendedStart(job).plus(wait);
    // a pause within the wait must not count twice, and put the start in the future
    Instant latest = Instants.later(lastSwitch(job), job.startTime().plus(wait));
    return Instants.earlier(start, latest);
  }

  /** When a job was last started, suspended or resumed. */
  private static Instant lastSwitch(Job job) {
    return job.suspendTime() == null ? job.startTime() : job.suspendTime();
  }

  /** True for a script that is not owed yet. */
  public static boolean isHeldBack(Job leader) {
    return leader.request().batch()
        && leader.launchState() == LaunchState.NONE
        && leader.batchHost() != null;
  }

  /** True while nothing is known of what became of the launch. */
  public static boolean isUnanswered(Job job) {
    return job.launchState() == LaunchState.OWED || job.launchState() == LaunchState.SENDING;
  }

  /** True if a node has shown the script of a run that was given up as not started. */
  public static boolean hasStartedAfterAll(Job job) {
    return job.abandonTime() != null && job.launchState() == LaunchState.ACCEPTED;
  }

  /**
   * True if the script of such a run has started, or still can. A search does not find one that
   * waits for a slow prolog or for its user's environment, so only the fence rules that out.
   */
  public static boolean mayRunAfterAll(Job job) {
    return hasStartedAfterAll(job)
        || (job.launchDoubtTime() != null && job.completingNodes().contains(job.batchHost()));
  }

  /** True if the job's failed node has only lost its script, and has not failed itself. */
  public static boolean hasLostScript(Job job) {
    return job.missedTime() != null
        && job.failedNode() != null
        && job.failedNode().equals(job.batchHost());
  }

  /** True for a job that is being ended, while its script may run and has not told its end. */
  public static boolean awaitsEnd(Job job) {
    return JobLifecycle.isCompleting(job)
        && (job.launchState() == LaunchState.ACCEPTED || job.launchState() == LaunchState.SENDING);
  }

  /**
   * True while a node that speaks of the job's script means that of an earlier run, which it has
   * not done with: this run's was not sent anywhere yet. That is not certain of an imported run: a
   * slurmctld that crashed may have saved the wait of a script that it has sent.
   *
   * @param importsMayBeSent false for commands of formats that did not know this
   */
  public static boolean isAnEarlierRuns(Job job, boolean importsMayBeSent) {
    return job.launchState() == LaunchState.OWED
        && job.restartCount() > 0
        && !(importsMayBeSent && isOwedSinceImport(job));
  }

  /** True if slurmctld started the run, and seems not to have sent its script. */
  public static boolean isOwedSinceImport(Job job) {
    // only an import gives a time of its answer to a launch that is still owed
    return job.launchState() == LaunchState.OWED && job.launchAnswerTime() != null;
  }
}
