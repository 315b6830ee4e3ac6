package baton.controller.apply.outage;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.LaunchRule;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.Instants;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.Behaviour;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Scripts that may have completed while their node reached no controller. An older slurmstepd gives
 * up its report after an hour or more, and the script then looks like one that died. slurmctld runs
 * it again. Baton holds it (ADR 0002).
 */
public final class LostCompletions {
  private static final Duration REPORTED_FOR = Duration.ofHours(1);

  /** slurmstepd stays for 15 s after its last attempt, and its node lists it meanwhile. */
  private static final Duration LINGERS_FOR = Duration.ofMinutes(1);

  private LostCompletions() {}

  /**
   * Marks the scripts of a node that is about to be recorded as in contact.
   *
   * @return whether it has marked any
   */
  public static boolean beforeContact(Change change, Node node) {
    if (!isLongAgo(change, lastContact(node))) {
      return false;
    }
    List<Job> doubted =
        change.holdingsOn(node.name()).stream()
            .map(holding -> change.job(holding.jobId()))
            .filter(job -> node.name().equals(job.batchHost()) && mayHaveGivenUp(change, job, node))
            .toList();
    change.each(
        "doubting the completion of job",
        doubted,
        Job::id,
        job -> change.put(job.toBuilder().completionDoubtTime(change.now())));
    return !doubted.isEmpty();
  }

  /** The job's node has listed its script at the time {@code seen}. */
  public static void shown(Change change, Job job, Instant seen) {
    Instant doubted = job.completionDoubtTime();
    if (doubted != null && !seen.isBefore(doubted.plus(LINGERS_FOR))) {
      change.put(job.toBuilder().completionDoubtTime(null));
    }
  }

  /**
   * Whether a missing script may have completed. The job has no mark yet if its node is still out
   * of contact, as when a launch is given up early.
   */
  public static boolean mayHaveCompleted(Change change, Job job) {
    Node host = change.node(job.batchHost());
    return job.completionDoubtTime() != null || (host != null && mayHaveGivenUp(change, job, host));
  }

  private static boolean mayHaveGivenUp(Change change, Job job, Node host) {
    return change.follows(LaunchRule.COMPLETIONS_MAY_BE_LOST)
        && JobLifecycle.isActive(job)
        && !isFromBackup(change, job)
        && !Cron.isOf(job) // nobody could release it, and it waits for its next time anyway
        && (job.launchState() == LaunchState.SENDING || job.launchState() == LaunchState.ACCEPTED)
        && isLongAgo(change, Instants.later(job.startTime(), lastContact(host)))
        && Behaviour.COMPLETIONS_ARE_GIVEN_UP.in(NodeLifecycle.release(change.config(), host));
  }

  /** Such a job is never requeued, and may have another batch host by now. */
  private static boolean isFromBackup(Change change, Job job) {
    Instant restored = change.facts().restoredAt();
    return restored != null && job.startTime().isBefore(restored);
  }

  /**
   * The node's last ping or registration; null after a takeover. Its lastResponse would hide an
   * outage, because a controller's start renews that.
   */
  private static Instant lastContact(Node node) {
    return node.memoryLoadTime();
  }

  private static boolean isLongAgo(Change change, Instant time) {
    return time == null || !time.plus(REPORTED_FOR).isAfter(change.now());
  }
}
