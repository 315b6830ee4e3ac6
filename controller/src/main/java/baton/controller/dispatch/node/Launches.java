package baton.controller.dispatch.node;

import baton.controller.clock.TimeSource;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.collection.LargeSets;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Launches batch scripts, each at most once (I2). For the dispatcher's thread alone.
 *
 * <p>A launch is marked in the log before its first byte leaves, so that a later leader knows what
 * it cannot know: whether the node has it. Only the leader that marked a launch sends it, and sends
 * it again only as long as it is certain that no byte arrived. A launch of which that is not known
 * is never sent again: the node is asked what it runs, and if the time that a script may need to
 * appear is over and the node then registers without it, the attempt is given up, which fences it
 * on the node (docs/engineer/slurmd-behaviour.md). The log keeps since when there is doubt, so that
 * the time does not begin anew with each leader.
 */
public final class Launches {
  private static final Logger LOG = LoggerFactory.getLogger(Launches.class);
  private static final int MAX_UNDER_WAY = 256;

  /** Answers are taken up between these: a handback waits only while it sees them come. */
  private static final int MOST_AT_ONCE = 16;

  private static final long AGAIN_NANOS = Duration.ofMillis(500).toNanos();
  static final String TASK = "launching job";

  /** How often in a row the message for a launch may fail to be made: for a minute. */
  private static final int MOST_UNMADE = 10;

  /**
   * Of a launch that does not get to its node: they take 25 seconds, in which a slurmd can restart.
   * The job's time runs meanwhile, and the shortest limit is a minute.
   */
  private static final int MOST_RETRIES = 6;

  private final ClusterLog log;
  private final Submitter submitter;
  private final NodeChannel channel;
  private final NodeTargets targets;
  private final LaunchMessages messages;
  private final TimeSource time;
  private final Consumer<NodeName> askNode;
  private final LaunchMarker marker;
  private final LaunchRecovery recovery;
  private final LaunchReporter reporter;
  private final EffectGuard guard;
  private final Quarantine quarantine;
  private final Map<EffectId, Launch> launches = new HashMap<>();
  private final PriorityQueue<Launch> timers =
      new PriorityQueue<>(Comparator.comparingLong(launch -> launch.dueNanos));
  private int underWay;

  public Launches(
      WorkerContext context,
      Submitter submitter,
      NodeAccess nodes,
      Consumer<NodeName> askNode,
      EffectGuard guard) {
    this.log = context.log();
    this.submitter = submitter;
    this.channel = nodes.channel();
    this.targets = nodes.targets();
    this.messages = new LaunchMessages(log, nodes.owners());
    this.time = context.time();
    this.askNode = askNode;
    this.marker = new LaunchMarker(log, submitter, guard, this::isKnown, this::at, this::marked);
    this.guard = guard;
    this.quarantine = context.quarantine();
    this.recovery = new LaunchRecovery(log, submitter, channel, targets, time, askNode, quarantine);
    this.reporter = new LaunchReporter(log, submitter);
  }

  /** Forgets everything: another leads, or did. */
  public void clear() {
    launches.clear();
    marker.clear();
    timers.clear();
    recovery.clear();
  }

  /** A launch is owed, or owed still. */
  public void see(ClusterState state, Effect effect, long now) {
    if (launches.containsKey(effect.id())) {
      return;
    }
    Job job = state.jobs().get(effect.jobId()).orElse(null);
    if (job == null || effect.nodes().isEmpty()) {
      return;
    }
    boolean marked = job.launchState() == LaunchState.SENDING;
    Launch launch = new Launch(effect, askNode, marked ? Launch.Stage.UNCERTAIN : Launch.Stage.NEW);
    launches.put(launch.effectId, launch);
    if (marked) {
      LOG.warn(
          "job {}: a previous leader was about to launch it on {}; checking that node",
          launch.jobId,
          launch.node);
      wonder(state, launch, false, now);
    } else {
      marker.add(launch);
    }
  }

  /** It is settled. */
  public void forget(EffectId id) {
    Launch launch = launches.remove(id);
    if (launch != null) {
      timers.remove(launch);
    }
  }

  /** Empty unless the effect is a launch that this leader works on. */
  public Optional<JobId> jobOf(EffectId id) {
    return Optional.ofNullable(launches.get(id)).map(launch -> launch.jobId);
  }

  public Set<EffectId> known() {
    return LargeSets.copyOf(launches.keySet());
  }

  public int owed() {
    return launches.size();
  }

  public int underWay() {
    return underWay + marker.underWay();
  }

  private boolean isKnown(Launch launch) {
    return launches.get(launch.effectId) == launch;
  }

  /** When there is something to do next, as nanoseconds of the monotonic clock. */
  OptionalLong nextNanos() {
    return timers.isEmpty() ? OptionalLong.empty() : OptionalLong.of(timers.peek().dueNanos);
  }

  /**
   * Returns how many are marked and not settled, as their nodes may answer soon: while there are
   * any, a new leader would be in doubt.
   */
  public int open() {
    int open = marker.underWay();
    for (Launch launch : launches.values()) {
      open += launch.isOpen() ? 1 : 0;
    }
    return open;
  }

  /**
   * Does what is due.
   *
   * @param resting whether no more are to be marked, as another is about to lead
   */
  public int work(ClusterState state, boolean resting, long now) {
    int done = 0;
    while (done < MOST_AT_ONCE && isDue(now)) {
      Launch launch = timers.poll();
      if (isKnown(launch)) {
        guard.run(launch.effectId, () -> act(state, launch, now));
        done++;
      }
    }
    // what is marked is in doubt if this leader ends, so no more is while some waits to be sent
    return resting || isDue(now) ? done : done + marker.mark(state, MAX_UNDER_WAY - underWay, now);
  }

  private boolean isDue(long now) {
    return !timers.isEmpty() && timers.peek().dueNanos - now <= 0;
  }

  /** A mark is in the log or is not; if that is not known, it is certain that nothing was sent. */
  private void marked(Launch launch, boolean committed) {
    if (isKnown(launch)) {
      long now = time.monotonicNanos();
      launch.stage = committed ? Launch.Stage.READY : Launch.Stage.NEW;
      at(launch, committed ? now : now + AGAIN_NANOS);
    }
  }

  private void act(ClusterState state, Launch launch, long now) {
    if (launch.stage == Launch.Stage.NEW) {
      if (launch.isUnanswered(state, now) && !isSuspendedByHand(state, launch)) {
        giveUp(launch, "the end of its previous run is unconfirmed");
      } else {
        marker.add(launch);
      }
      return;
    }
    if (!state.effects().contains(launch.effectId)) {
      // Settled meanwhile; the change that says so is on its way here.
      return;
    }
    Job job = state.jobs().require(launch.jobId);
    if (isSuspendedByHand(state, launch)) {
      at(launch, now + AGAIN_NANOS);
    } else if (launch.stage == Launch.Stage.READY) {
      if (underWay >= MAX_UNDER_WAY) {
        at(launch, now + AGAIN_NANOS);
      } else {
        send(state, job, launch, now);
      }
    } else if (launch.stage == Launch.Stage.ANSWERED) {
      tell(launch);
    } else if (launch.stage == Launch.Stage.UNCERTAIN) {
      inquire(state, launch, now);
    } else if (launch.stage == Launch.Stage.REJECTED) {
      giveUp(launch, "slurmd rejected the credential of its launch");
    }
  }

  /** The launch of such a job is neither sent nor given up before it is resumed. */
  private static boolean isSuspendedByHand(ClusterState state, Launch launch) {
    return state.jobs().get(launch.jobId).stream()
        .anyMatch(job -> JobLifecycle.isSuspended(job) && !GangRole.isWaiting(job));
  }

  private void send(ClusterState state, Job job, Launch launch, long now) {
    Optional<NodeTarget> target = targets.target(state, launch.node);
    if (target.isEmpty()) {
      LOG.warn("job {}: the address of {} cannot be looked up", launch.jobId, launch.node);
      notSent(launch, now);
      return;
    }
    Message message;
    try {
      message = messages.of(state, job, target.get().release());
    } catch (IOException | RuntimeException | StackOverflowError cause) {
      unmade(launch, cause, now);
      return;
    }
    quarantine.over(TASK, launch.jobId);
    launch.stage = Launch.Stage.UNDER_WAY;
    underWay++;
    channel.send(
        target.get(), message, (node, outcome) -> submitter.post(() -> answered(launch, outcome)));
  }

  /**
   * There is no message for a launch, so that nothing was sent: it stays marked, and is tried
   * again. After a while the job goes back into the queue, as its nodes are of more use to others.
   */
  private void unmade(Launch launch, Throwable cause, long now) {
    quarantine.failed(TASK, launch.jobId, null, cause);
    launch.unmade++;
    if (launch.unmade < MOST_UNMADE) {
      backOff(launch, now);
    } else {
      giveUp(launch, "cannot build the request to launch it");
    }
  }

  private void answered(Launch launch, SendOutcome outcome) {
    underWay--;
    if (isKnown(launch)) {
      guard.run(launch.effectId, () -> takeAnswer(launch, outcome));
    }
  }

  private void takeAnswer(Launch launch, SendOutcome outcome) {
    long now = time.monotonicNanos();
    OptionalLong code =
        outcome instanceof Replied reply ? reply.returnCode() : OptionalLong.empty();
    if (code.isPresent()) {
      launch.answer = code.getAsLong();
      LOG.atLevel(launch.answer == 0 ? Level.DEBUG : Level.INFO)
          .log("job {}: {} answered its launch with {}", launch.jobId, launch.node, launch.answer);
      tell(launch);
      return;
    }
    if (GuardedNodeChannel.CREDENTIAL_REJECTED.equals(outcome)) {
      // In doubt the job would time out, because the node neither registers nor goes down. The
      // rejection itself has no credential, so it justifies a fence but no second copy.
      askNode.accept(launch.node);
      launch.stage = Launch.Stage.REJECTED;
      act(log.state(), launch, now);
      return;
    }
    // on a busy host the proof of the lead can run out while a message is made
    boolean isHeldBack =
        outcome instanceof SendFailure own && own.reason() == SendFailure.Reason.STOPPED;
    LOG.atLevel(isHeldBack && launch.failures == 0 ? Level.INFO : Level.WARN)
        .log("job {}: its launch on {} was not confirmed: {}", launch.jobId, launch.node, outcome);
    if (outcome instanceof SendFailure failure && !failure.reason().mayHaveArrived()) {
      if (failure.reason() == SendFailure.Reason.NOT_ENCODABLE) {
        launch.answer = SlurmError.ESLURM_INTERNAL.wireNumber();
        tell(launch);
        return;
      }
      launch.stage = Launch.Stage.READY;
      notSent(launch, now);
      return;
    }
    launch.stage = Launch.Stage.UNCERTAIN;
    wonder(log.state(), launch, true, now);
  }

  /** It certainly has not arrived: it is tried again, or the job goes back into the queue. */
  private void notSent(Launch launch, long now) {
    if (launch.failures < MOST_RETRIES) {
      backOff(launch, now);
    } else {
      askNode.accept(launch.node); // if it is dead, no further job is to go there
      giveUp(launch, "cannot deliver the request to launch it");
    }
  }

  private void wonder(ClusterState state, Launch launch, boolean own, long now) {
    launch.inquiry = recovery.begin(state, launch, own, now);
    at(launch, now);
  }

  private void inquire(ClusterState state, Launch launch, long now) {
    switch (recovery.look(state, launch, now)) {
      case THERE -> {
        LOG.info("job {}: found its batch script on {}", launch.jobId, launch.node);
        launch.answer = 0;
        tell(launch);
      }
      case NOWHERE -> giveUp(launch, "its batch script was not found");
      case OPEN -> at(launch, launch.inquiry.nextNanos());
    }
  }

  private void tell(Launch launch) {
    launch.stage = Launch.Stage.TOLD;
    reporter.answered(
        launch, () -> tellAgain(launch, Launch.Stage.ANSWERED), why -> failed(launch, why));
  }

  private void giveUp(Launch launch, String why) {
    LOG.warn("job {}: {} on {}; fencing it there", launch.jobId, why, launch.node);
    Launch.Stage before = launch.stage;
    launch.stage = Launch.Stage.TOLD;
    reporter.lost(launch, () -> tellAgain(launch, before), cause -> failed(launch, cause));
  }

  /** It was not committed. */
  private void tellAgain(Launch launch, Launch.Stage stage) {
    if (isKnown(launch)) {
      launch.stage = stage;
      at(launch, time.monotonicNanos() + AGAIN_NANOS);
    }
  }

  private void failed(Launch launch, Throwable why) {
    if (isKnown(launch)) {
      guard.failed(launch.effectId, why);
    }
  }

  private void backOff(Launch launch, long now) {
    at(launch, now + BackOff.nanos(launch.failures));
    launch.failures++;
  }

  private void at(Launch launch, long nanos) {
    launch.dueNanos = nanos;
    timers.add(launch);
  }
}
