package baton.controller.apply.job;

import static baton.controller.model.job.SignalNumbers.SIGTERM;

import baton.controller.apply.change.Change;
import baton.controller.apply.notice.WarningSignal;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.setting.PreemptSettings;
import baton.protocol.type.Behaviour;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Cancels or requeues a victim of preemption, at once or after its grace time. The caller has
 * checked that the job is running or suspended, and may be preempted.
 *
 * <p>Source of the behaviour: 22.05-26.05 preempt.c, src/slurmctld/job_mgr.c and gang.c.
 */
public final class Preempting {

  private Preempting() {}

  /** Starts the victim's grace time, or stops it if it has none. A grace time never restarts. */
  public static void withGrace(Change change, Job victim, Job preemptor) {
    PreemptionPolicy policy = PreemptionPolicy.of(change.state());
    for (Job component : activeComponents(change.state(), victim)) {
      if (component.preemptTime() == null) {
        startGrace(change, component, policy.graceTime(component, preemptor));
      }
    }
    if (isGraceOver(change.state(), change.job(victim.id()), change.now())) {
      endGrace(change, change.job(victim.id()));
    }
  }

  private static void startGrace(Change change, Job job, Duration grace) {
    Instant end = change.now().plus(grace);
    change.put(
        job.toBuilder()
            .preemptTime(change.now())
            .endTime(job.endTime() == null || end.isBefore(job.endTime()) ? end : job.endTime()));
    if (grace.isZero() || !JobLifecycle.isRunning(job)) {
      return;
    }
    if (wantsOwnSignal(change.config(), job)) {
      change.put(change.job(job.id()).toBuilder().warnSent(true));
      WarningSignal.sendOwn(change, job);
    } else {
      WarningSignal.send(change, job, SIGTERM, 0);
    }
  }

  /** True if a preempted job has used up its grace time, and so have its other components. */
  public static boolean isGraceOver(ClusterState state, Job job, Instant now) {
    return job.preemptTime() != null
        && JobLifecycle.isActive(job)
        && activeComponents(state, job).stream().noneMatch(one -> one.endTime().isAfter(now));
  }

  /** True if time alone now stops a job that is in its grace time. */
  public static boolean isDue(ClusterState state, Job job, Instant now) {
    return !PreemptionPolicy.outlastsGraceTime(job) && isGraceOver(state, job, now);
  }

  /** Stops a job that is in its grace time. */
  public static void endGrace(Change change, Job job) {
    for (Job component : activeComponents(change.state(), job)) {
      change.put(component.toBuilder().preemptTime(change.now()));
    }
    List<Job> components = activeComponents(change.state(), change.job(job.id()));
    stop(change, change.job(job.id()));
    for (Job component : components) {
      Job ending = change.job(component.id());
      if (wantsOwnSignal(change.config(), component) && !ending.completingNodes().isEmpty()) {
        // as with slurmctld, it races with the kill
        WarningSignal.sendOwn(change, ending);
      }
    }
  }

  /** Restores the time limit of a job that has a PreemptTime, but whose mode does not end jobs. */
  public static void spare(Change change, Job job) {
    activeComponents(change.state(), job)
        .forEach(component -> change.put(spared(change, component)));
  }

  /** Requeues the victims whose grace time cannot continue under slurmctld. */
  public static void beforeHandback(Change change) {
    change.each(
        "ending the grace time of job",
        change.jobs().values().stream()
            .filter(PreemptionPolicy.of(change.state())::isUnsafeToHandBack)
            .toList(),
        Job::id,
        job -> endGrace(change, job));
  }

  private static Job.Builder spared(Change change, Job job) {
    Instant start = LaunchLifecycle.unhinderedStart(change.state(), job);
    return job.toBuilder()
        .preemptTime(null)
        .endTime(RunLimit.endAfter(start, job.timeLimitMinutes()));
  }

  /**
   * Stops a victim without grace, a warning or a PreemptTime, as the gang scheduler does. It is
   * requeued if its mode and its request allow that, and ends as PREEMPTED otherwise.
   */
  public static void stop(Change change, Job victim) {
    boolean requeue = PreemptionPolicy.of(change.state()).requeues(victim);
    for (Job job : activeComponents(change.state(), victim)) {
      Job next = requeue ? NextRun.again(change, job).build() : job;
      JobState state = requeue ? JobState.PENDING : JobState.PREEMPTED;
      JobEnd.end(change, next, state, JobState.PREEMPTED, EffectKind.KILL_PREEMPTED);
    }
  }

  /** True if a job that ends by itself now counts as preempted. */
  static boolean coversExit(Change change, Job job) {
    return PreemptionPolicy.isInGraceTime(change.state(), job)
        && Behaviour.EXITS_IN_GRACE_TIME_ARE_PREEMPTIONS.in(EmulatedRelease.of(change.config()))
        && PreemptionPolicy.of(change.state()).hasOwnGraceTime(job);
  }

  /** Ends a job whose script or client has exited in the grace time. */
  static void exited(Change change, Job ended) {
    boolean requeue = PreemptionPolicy.of(change.state()).requeues(ended);
    List<Job> jobs =
        HetGroups.isLeader(ended) ? activeComponents(change.state(), ended) : List.of(ended);
    for (Job job : jobs) {
      Job.Builder next =
          requeue
              ? Requeueing.withLostRun(change, NextRun.again(change, job).build(), ended)
              : job.toBuilder();
      if (job.id().equals(ended.id())) {
        next.launchState(LaunchState.ENDED);
      }
      JobState state = requeue ? JobState.PENDING : JobState.PREEMPTED;
      JobEnd.end(change, next.build(), state, JobState.PREEMPTED, EffectKind.TERMINATE_JOB);
    }
  }

  private static List<Job> activeComponents(ClusterState state, Job job) {
    return HetGroups.withOthers(state, job).stream().filter(JobLifecycle::isActive).toList();
  }

  private static boolean wantsOwnSignal(ClusterConfig config, Job job) {
    return WarningSignal.isUnsent(job)
        && (PreemptSettings.SEND_USER_SIGNAL.in(config)
            || PreemptSettings.OLD_SEND_USER_SIGNAL.in(config));
  }
}
