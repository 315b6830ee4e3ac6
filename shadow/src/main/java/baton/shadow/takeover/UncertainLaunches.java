package baton.shadow.takeover;

import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DeferredLaunch;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.UnseenScript;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Launches that may not have reached their node, because the sending controller failed. slurmctld
 * would treat such a job as running for minutes; the controllers ask the node and find out sooner.
 *
 * <p>And scripts that are held back for prologs: slurmctld would never send them, so their jobs go
 * back as waiting ones.
 */
final class UncertainLaunches {
  /**
   * A node that answers shows a script that reached it within seconds. For one that does not, it is
   * found out under slurmctld ({@link MissingScripts}).
   */
  private static final Duration WITHIN = Duration.ofSeconds(30);

  private final Migration move;

  UncertainLaunches(Migration move) {
    this.move = move;
  }

  /**
   * Waits until each launch that is under way now is settled; later ones do not count.
   *
   * @return the state then
   */
  ClusterState settled(ClusterState state) throws IOException, InterruptedException {
    Set<Run> open = of(state);
    ClusterState last = state;
    long began = System.nanoTime();
    boolean told = false;
    while (!open.isEmpty() && System.nanoTime() - began < WITHIN.toNanos()) {
      last = move.controllers().laterState(began, WITHIN);
      open.retainAll(of(last));
      if (!open.isEmpty() && !told) {
        say("waiting for confirmation that %s started", sending(last, open));
        say("waiting for the prologs of %s", inProlog(last, open));
        told = true;
      }
    }
    say("cannot confirm that %s started: the node has not reported it", sending(last, open));
    return last;
  }

  /** Names the jobs that would be waited for. */
  void tellAhead(ClusterState state) {
    say(
        "would wait " + WITHIN.toSeconds() + " s at most for the prologs of %s",
        inProlog(state, of(state)));
  }

  /** Names the jobs that lost their start, as slurmctld was given this state. */
  void tellLeft(ClusterState given) {
    say(
        "prologs were still running for %s: each is requeued",
        given.jobs().values().stream()
            .filter(job -> JobLifecycle.isPending(job) && job.launchState() == LaunchState.OWED)
            .map(job -> job.id().toString())
            .toList());
    say(
        "prologs were still running for %s: slurmctld restarts each, and no epilog"
            + " follows the first prolog",
        inProlog(given, of(given)));
    say(
        "no node has reported the script of %s since the takeover. If there is no output"
            + " after the prolog, run scontrol requeue",
        given.jobs().values().stream()
            .filter(job -> UnseenScript.is(job) && !isInDoubt(given, job))
            .map(job -> job.id().toString())
            .toList());
    say(
        "no node has reported the script of %s since slurmctld died, and it may have run."
            + " It is handed back with Requeue=0. If it ends as NODE_FAIL or TIMEOUT without"
            + " output, submit it again",
        given.jobs().values().stream()
            .filter(job -> UnseenScript.mayHaveEnded(given.facts(), job))
            .map(job -> job.id().toString())
            .toList());
  }

  private void say(String format, List<String> jobs) {
    if (!jobs.isEmpty()) {
      move.say(format, HandMadePartitions.list("job", jobs));
    }
  }

  private record Run(JobId job, long restartCount) {}

  private static Set<Run> of(ClusterState state) {
    Set<Run> found = new LinkedHashSet<>();
    for (Job job : state.jobs().values()) {
      if (JobLifecycle.isRunningOrGangSuspended(job)
          && (isInDoubt(state, job) || awaitsProlog(state, job))) {
        found.add(new Run(job.id(), job.restartCount()));
      }
    }
    return found;
  }

  private static boolean isInDoubt(ClusterState state, Job job) {
    return job.launchState() == LaunchState.SENDING
        || UnseenScript.isMissed(state.config(), job)
        || UnseenScript.mayHaveEnded(state.facts(), job);
  }

  /** For those of its nodes, or for PrologSlurmctld. Nodes that boot take too long to wait for. */
  private static boolean awaitsProlog(ClusterState state, Job job) {
    if (job.launchState() == LaunchState.OWED) {
      return DeferredLaunch.isOn(state.config());
    }
    return job.request().batch()
        && JobLifecycle.isConfiguring(job)
        && state.effectsOf(job.id()).stream().anyMatch(one -> one.kind() == EffectKind.RUN_PROLOG);
  }

  private static List<String> sending(ClusterState state, Set<Run> runs) {
    return ids(state, runs, job -> isInDoubt(state, job));
  }

  private static List<String> inProlog(ClusterState state, Set<Run> runs) {
    return ids(state, runs, job -> !isInDoubt(state, job));
  }

  private static List<String> ids(ClusterState state, Set<Run> runs, Predicate<Job> which) {
    return runs.stream()
        .map(run -> state.jobs().require(run.job()))
        .filter(which)
        .map(job -> job.id().toString())
        .toList();
  }
}
