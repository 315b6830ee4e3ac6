package baton.controller.dispatch.node;

import baton.controller.clock.TimeSource;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Looks on a node for a script whose launch has arrived, or never will. The node is asked for a
 * sign of life first, then whether the script is there: by a signal that does nothing. Unlike a
 * registration that disturbs no other script that is just starting. For the dispatcher's thread
 * alone.
 *
 * <p>A node that was stopped may begin to start the script as it goes on, so the script has its
 * time from when the node is heard; and what starts slowly, answers slowly.
 */
final class ScriptSearch {
  /** What is known by now. */
  enum Evidence {
    OPEN,
    THERE,
    NOWHERE
  }

  private static final long AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

  /** slurmd deletes a script that it asks before its slurmstepd listens: it is not asked early. */
  private static final long STARTS_NANOS = Duration.ofMillis(1500).toNanos();

  private static final long BETWEEN_NANOS = Duration.ofMillis(500).toNanos();

  /** How often it must not be there, one time after the other. */
  private static final int LOOKS = 2;

  /** A script needs at most so many times what an answer takes. */
  private static final int ANSWERS = 10;

  /** Its slurmstepd has answered that there is nothing to signal now, or slurmd speaks for it. */
  private static final Set<Long> THERE =
      Set.of(
          0L,
          SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE.wireNumber(),
          SlurmError.ESLURMD_STEP_NOTRUNNING.wireNumber(),
          SlurmError.ESLURMD_STEP_SUSPENDED.wireNumber());

  private final JobId jobId;
  private final NodeName node;
  private final NodeChannel channel;
  private final NodeTargets targets;
  private final Submitter submitter;
  private final TimeSource time;
  private final long startsNanos;
  private Evidence finding = Evidence.OPEN;
  private boolean underWay;
  private boolean heard;
  private int missed;
  private int failures;
  private long askedNanos;
  private long dueNanos;

  /**
   * Begins to look.
   *
   * @param slow how long a script may need on this node, if that is known to be long
   */
  ScriptSearch(
      Launch launch,
      NodeChannel channel,
      NodeTargets targets,
      Submitter submitter,
      TimeSource time,
      Duration slow) {
    this.jobId = launch.jobId;
    this.node = launch.node;
    this.channel = channel;
    this.targets = targets;
    this.submitter = submitter;
    this.time = time;
    this.startsNanos = Math.max(STARTS_NANOS, slow.toNanos());
    this.dueNanos = time.monotonicNanos();
  }

  /** Returns what is known, and asks on if that is not enough. */
  Evidence look(ClusterState state, long now) {
    if (finding != Evidence.OPEN || underWay || dueNanos - now > 0) {
      return finding;
    }
    NodeTarget target = targets.target(state, node).orElse(null);
    if (target == null) {
      dueNanos = now + AGAIN_NANOS;
      return finding;
    }
    underWay = true;
    askedNanos = now;
    Message question =
        heard ? NodeMessages.isScriptThere(jobId) : Message.empty(MessageType.REQUEST_PING);
    channel.send(target, question, (same, outcome) -> submitter.post(() -> told(outcome)));
    return finding;
  }

  private void told(SendOutcome outcome) {
    long now = time.monotonicNanos();
    long took = now - askedNanos;
    underWay = false;
    if (!(outcome instanceof Replied reply)) {
      // it may be stopped now, with the launch in its hands
      heard = false;
      missed = 0;
      failures++;
      dueNanos = now + BackOff.nanos(failures);
    } else if (!heard) {
      heard = true;
      dueNanos = now + Math.max(startsNanos, ANSWERS * took);
    } else {
      answered(reply.returnCode(), now, took);
    }
  }

  private void answered(OptionalLong code, long now, long took) {
    if (code.isPresent() && THERE.contains(code.getAsLong())) {
      finding = Evidence.THERE;
    } else if (code.isPresent()
        && code.getAsLong() == SlurmError.ESLURM_INVALID_JOB_ID.wireNumber()) {
      missed++;
      finding = missed < LOOKS ? Evidence.OPEN : Evidence.NOWHERE;
      dueNanos = now + Math.max(BETWEEN_NANOS, ANSWERS * took);
    } else {
      dueNanos = now + AGAIN_NANOS;
    }
  }
}
