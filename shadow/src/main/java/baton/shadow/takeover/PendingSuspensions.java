package baton.shadow.takeover;

import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.JobState;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * Orders to suspend or resume a job that some node has not confirmed. slurmctld's state has no
 * place for them, so a handback could leave a RUNNING job stopped until its time limit.
 */
final class PendingSuspensions {
  /** Enough for a restart of slurmd. A dead node must not prevent a handback. */
  private static final Duration WITHIN = Duration.ofSeconds(30);

  private static final long LOOK_MILLIS = 500;

  private final Migration move;

  PendingSuspensions(Migration move) {
    this.move = move;
  }

  /** Waits for the jobs that have such an order now, and returns the state after that. */
  ClusterState settled(ClusterState state) throws IOException, InterruptedException {
    Set<JobId> open = all(state);
    say("waiting for nodes to suspend or resume %s", open);
    ClusterState last = state;
    long began = System.nanoTime();
    while (!open.isEmpty() && System.nanoTime() - began < WITHIN.toNanos()) {
      Thread.sleep(LOOK_MILLIS);
      last = move.controllers().state();
      open.retainAll(all(last));
    }
    return last;
  }

  void tellAhead(ClusterState state) {
    say(
        "would wait " + WITHIN.toSeconds() + " s at most for nodes to suspend or resume %s",
        all(state));
  }

  /** Names the jobs whose processes may contradict the state that slurmctld was given. */
  void tellLeft(ClusterState given) {
    say(
        "%s may still be stopped: a node has not confirmed the resume. When the node responds,"
            + " run scontrol suspend, wait 15 s, and run scontrol resume",
        resuming(given));
    say(
        "%s may still be running: a node has not confirmed the suspension. To repeat a manual"
            + " suspension when the node responds, run scontrol resume and then scontrol suspend",
        suspending(given));
  }

  private void say(String format, Set<JobId> jobs) {
    if (!jobs.isEmpty()) {
      move.say(format, HandMadePartitions.list("job", jobs.stream().map(JobId::toString).toList()));
    }
  }

  private static Set<JobId> all(ClusterState state) {
    Set<JobId> jobs = resuming(state);
    jobs.addAll(suspending(state));
    return jobs;
  }

  private static Set<JobId> resuming(ClusterState state) {
    return withOrder(state, EffectKind.RESUME_JOB, JobState.RUNNING);
  }

  private static Set<JobId> suspending(ClusterState state) {
    return withOrder(state, EffectKind.SUSPEND_JOB, JobState.SUSPENDED);
  }

  private static Set<JobId> withOrder(ClusterState state, EffectKind kind, JobState shown) {
    Set<JobId> jobs = new TreeSet<>();
    for (Effect effect : state.effects().values()) {
      if (effect.kind() == kind
          && state.jobs().get(effect.jobId()).filter(job -> job.state() == shown).isPresent()) {
        jobs.add(effect.jobId());
      }
    }
    return jobs;
  }
}
