package baton.controller.dispatch.node;

import baton.controller.clock.TimeSource;
import baton.controller.command.LaunchDoubted;
import baton.controller.dispatch.credential.Credentials;
import baton.controller.dispatch.node.ScriptSearch.Evidence;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.UnseenScript;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Finds out what became of launches of which the answer was lost. For the dispatcher's thread
 * alone.
 *
 * <p>The connection of a launch is reset when it ends without an answer, also by the end of its
 * sender's process. slurmd gives up what it cannot answer, so from then on the launch has arrived
 * or never will, and a look at its node settles it ({@link ScriptSearch}). As long as the sender
 * may live, or the node may run a prolog first, it takes the time that a script can need at most
 * ({@link UncertainLaunch}).
 */
final class LaunchRecovery {
  private static final long AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

  /** What is known about one launch. */
  static final class Inquiry {
    private final Instant began;

    /** Whether its node has let this leader wait in vain. */
    private final boolean slow;

    private UncertainLaunch doubt;
    private boolean doubtIsShort;
    private long doubtNanos;
    private ScriptSearch search;
    private JobGoneCheck confirmation;
    private long toldNanos;
    private long nextNanos;

    private Inquiry(Instant began, boolean slow, long toldNanos) {
      this.began = began;
      this.slow = slow;
      this.toldNanos = toldNanos;
    }

    /** When to look again, in nanoseconds of the monotonic clock. */
    long nextNanos() {
      return nextNanos;
    }
  }

  private final ClusterLog log;
  private final Submitter submitter;
  private final NodeChannel channel;
  private final NodeTargets targets;
  private final TimeSource time;
  private final Consumer<NodeName> askNode;
  private final Quarantine quarantine;
  private final EndedControllers senders;

  LaunchRecovery(
      ClusterLog log,
      Submitter submitter,
      NodeChannel channel,
      NodeTargets targets,
      TimeSource time,
      Consumer<NodeName> askNode,
      Quarantine quarantine) {
    this.log = log;
    this.submitter = submitter;
    this.channel = channel;
    this.targets = targets;
    this.time = time;
    this.askNode = askNode;
    this.quarantine = quarantine;
    this.senders = new EndedControllers(log, submitter);
  }

  void clear() {
    senders.clear();
  }

  /**
   * Begins to look for a sign of a script, or goes on where another leader began.
   *
   * @param own whether this leader has sent the launch itself, and its connection is over
   */
  Inquiry begin(ClusterState state, Launch launch, boolean own, long now) {
    Instant began = state.jobs().get(launch.jobId).map(Job::launchDoubtTime).orElse(null);
    if (began == null || own) {
      doubted(launch, own);
    }
    return new Inquiry(began == null ? log.now() : began, own, own ? now + AGAIN_NANOS : now);
  }

  /** If it is not committed, it is said again, or a later leader begins anew. */
  private void doubted(Launch launch, boolean cutOff) {
    submitter.submit(
        LaunchDoubted.builder().time(log.now()).effectId(launch.effectId).cutOff(cutOff).build(),
        committed -> {},
        why -> quarantine.failed(Launches.TASK, launch.jobId, null, why));
  }

  /** Returns what is known by now. */
  Evidence look(ClusterState state, Launch launch, long now) {
    Inquiry inquiry = launch.inquiry;
    ClusterConfig config = state.config();
    boolean nothingLate = state.jobs().require(launch.jobId).nothingLate();
    if (nothingLate && !UnseenScript.mayHideBehindProlog(config)) {
      if (inquiry.search == null) {
        Duration slow =
            inquiry.slow ? Duration.ofSeconds(config.batchStartTimeoutSeconds()) : Duration.ZERO;
        inquiry.search = new ScriptSearch(launch, channel, targets, submitter, time, slow);
      }
      inquiry.nextNanos = now + JobGoneCheck.LOOK_NANOS;
      Evidence found = inquiry.search.look(state, now);
      return found == Evidence.NOWHERE && !mayGiveUp(state, launch, now) ? Evidence.OPEN : found;
    }
    if (!nothingLate
        && (inquiry.slow || senders.hasEnded(launch.sender, now))
        && inquiry.toldNanos - now <= 0) {
      inquiry.toldNanos = now + AGAIN_NANOS;
      doubted(launch, true);
    }
    if (inquiry.doubt == null || inquiry.doubtIsShort != nothingLate) {
      inquiry.doubtIsShort = nothingLate;
      Duration longest =
          nothingLate ? UnseenScript.preparation(config) : UncertainLaunch.longest(config);
      long left = Duration.between(log.now(), inquiry.began.plus(longest)).toNanos();
      inquiry.doubt = new UncertainLaunch(state, launch.node, askNode, now + Math.max(0, left));
      inquiry.doubtNanos = now;
    }
    inquiry.nextNanos = now + JobGoneCheck.LOOK_NANOS;
    if (inquiry.doubtNanos - now > 0) {
      return Evidence.OPEN;
    }
    boolean isOver = inquiry.doubt.isOver(state, now);
    inquiry.doubtNanos = inquiry.doubt.nextNanos();
    if (!isOver) {
      return Evidence.OPEN;
    }
    return isShown(state, launch) ? Evidence.THERE : Evidence.NOWHERE;
  }

  /**
   * A registration that shows the script settles the launch only if it is dated after it. That
   * fails while the node's clock is behind the cluster's time.
   */
  private static boolean isShown(ClusterState state, Launch launch) {
    NodeRegistration last = JobGoneCheck.lastWord(state, launch.node);
    return last != null
        && last.runningSteps().stream()
            .anyMatch(step ->
                step.jobId().equals(launch.jobId) && step.stepId() == Credentials.BATCH_STEP);
  }

  /**
   * A job that must not run twice waits for its node's registration. Only that shows whether the
   * node has restarted, and so may have lost the script.
   */
  private boolean mayGiveUp(ClusterState state, Launch launch, long now) {
    if (HetGroups.mayRequeue(state, state.jobs().require(launch.jobId))) {
      return true;
    }
    Inquiry inquiry = launch.inquiry;
    if (inquiry.confirmation == null) {
      inquiry.confirmation = JobGoneCheck.ofScript(launch.jobId, launch.node, askNode);
    }
    return inquiry.confirmation.isTold(state, now);
  }
}
