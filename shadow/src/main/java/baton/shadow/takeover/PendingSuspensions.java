package baton.shadow.takeover;

import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.GangRole;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import baton.shadow.takeover.danger.Danger;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Orders to suspend or resume a job that some node has not confirmed. slurmctld's state has no
 * place for them, so a handback could leave a RUNNING job stopped until its time limit.
 */
final class PendingSuspensions {
  /** Enough for a restart of slurmd. */
  private static final Duration WITHIN = Duration.ofSeconds(30);

  private final Migration move;

  PendingSuspensions(Migration move) {
    this.move = move;
  }

  /** The state after a wait, and the jobs whose nodes confirmed nothing in that time. */
  record Settled(ClusterState state, Optional<Danger> stopped) {}

  /** Waits for the jobs that have such an order now. */
  Settled settled(ClusterState state) throws IOException, InterruptedException {
    Set<JobId> open = all(state);
    say("waiting for nodes to suspend or resume %s", open);
    ClusterState last = state;
    long began = System.nanoTime();
    while (!open.isEmpty() && System.nanoTime() - began < WITHIN.toNanos()) {
      last = move.controllers().laterState(began, WITHIN);
      open.retainAll(all(last));
    }
    return new Settled(last, danger(needingResume(last).filter(job -> open.contains(job.id()))));
  }

  /** The jobs that need a resume, now or in their next turn, from a node that does not respond. */
  static Optional<Danger> onSilentNodes(ClusterState state) {
    return danger(needingResume(state).filter(job -> hasSilentNode(state, job)));
  }

  /** The jobs whose resume is lost if slurmctld gets this state. */
  static Optional<Danger> lostWith(ClusterState last) {
    return danger(resuming(last).stream().map(last.jobs()::require));
  }

  private static Stream<Job> needingResume(ClusterState state) {
    Set<JobId> resuming = resuming(state);
    return state.jobs().values().stream()
        .filter(job -> GangRole.isWaiting(job) || resuming.contains(job.id()));
  }

  private static boolean hasSilentNode(ClusterState state, Job job) {
    return Holding.heldBy(job).stream()
        .flatMap(held -> state.nodes().get(held.node()).stream())
        .anyMatch(node -> NodeLifecycle.has(node, NodeFlag.NO_RESPOND));
  }

  private static Optional<Danger> danger(Stream<Job> jobs) {
    List<String> ids = jobs.map(job -> job.id().toString()).toList();
    return ids.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Danger(
                ids,
                "a node has not responded, and slurmctld does not resend a resume, so the job could"
                    + " stay stopped",
                "try again when the job's nodes respond or are DOWN"));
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
