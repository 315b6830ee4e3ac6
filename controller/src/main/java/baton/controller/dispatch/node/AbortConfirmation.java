package baton.controller.dispatch.node;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.rules.job.LateLaunch;
import baton.controller.rules.job.UnseenScript;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Whether a node that was given up has ended a job, so that it may have new work. It answers an
 * abort before it obeys, and then has to register without the job; but it is not waited for for
 * ever: what cannot be killed is the node's trouble, which its slurmstepd reports. For the
 * dispatcher's thread alone.
 */
final class AbortConfirmation {
  /** Where a node stands. */
  enum Stage {
    /** It is to be told, or told again. */
    TO_BE_TOLD,
    /** It has answered, and the job may be there still. */
    AWAITED,
    /** It has obeyed, or has had its time. */
    OVER
  }

  private static final long AGAIN_NANOS = Duration.ofSeconds(15).toNanos();
  private static final long PATIENCE_NANOS = Duration.ofSeconds(60).toNanos();

  private final JobId jobId;
  private final NodeName node;
  private final Consumer<NodeName> askNode;
  private final long givenUpNanos;
  private JobGoneCheck goneCheck;
  private boolean late;

  /** Whether a launch may come that the node has forgotten to refuse. */
  private boolean startsLate;

  private boolean promised;
  private long againNanos;
  private long patienceNanos;
  private long lateNanos;

  /**
   * Begins to wait.
   *
   * @param now when the node was given up, as far as this leader knows
   */
  AbortConfirmation(JobId jobId, NodeName node, Consumer<NodeName> askNode, long now) {
    this.jobId = jobId;
    this.node = node;
    this.askNode = askNode;
    this.givenUpNanos = now;
  }

  /**
   * An abort that nobody waits for any more may still come, and would end the job's next run there.
   */
  void mayBeToldLate(ClusterState state, long now) {
    waitUntil(now + LateLaunch.latest(state.config()).toNanos());
  }

  private void waitUntil(long nanos) {
    lateNanos = late && lateNanos - nanos > 0 ? lateNanos : nanos;
    late = true;
  }

  /** The node has answered that it will obey. */
  void promised(ClusterState state, long now) {
    if (!promised) {
      promised = true;
      patienceNanos = now + PATIENCE_NANOS;
      boolean soon = !late && now - givenUpNanos < LateLaunch.latest(state.config()).toNanos();
      if (!soon && UnseenScript.mayHideBehindProlog(state.config())) {
        // A launch that the node found when it went on may be in its prolog there, unseen, and the
        // next would lift its revocation. After a prompt answer the job's next run waits longer.
        waitUntil(patienceNanos);
      }
      if (LateLaunch.outlivesRevocation(state.config())) {
        startsLate = true;
        waitUntil(givenUpNanos + LateLaunch.latest(state.config()).toNanos());
      }
    }
    goneCheck = JobGoneCheck.ofJob(jobId, node, askNode);
    goneCheck.isTold(state, now);
    againNanos = now + AGAIN_NANOS;
  }

  Stage look(ClusterState state, long now) {
    if (goneCheck == null) {
      return Stage.TO_BE_TOLD;
    }
    boolean gone = goneCheck.isTold(state, now);
    boolean mayBeLate = late && lateNanos - now > 0;
    if (gone && !mayBeLate && startsLate) {
      // what it said before is no word on a launch that came since
      startsLate = false;
      patienceNanos += AGAIN_NANOS;
      goneCheck = JobGoneCheck.ofJob(jobId, node, askNode);
      goneCheck.isTold(state, now);
      return Stage.AWAITED;
    }
    boolean hadItsTime = patienceNanos - now <= 0 && !(startsLate && mayBeLate);
    if ((gone && !mayBeLate) || hadItsTime) {
      return Stage.OVER;
    }
    if (!gone && againNanos - now <= 0) {
      goneCheck = null;
      return Stage.TO_BE_TOLD;
    }
    return Stage.AWAITED;
  }
}
