package baton.controller.dispatch.node;

import baton.controller.apply.health.LostReboots;
import baton.controller.clock.TimeSource;
import baton.controller.command.EffectAnswered;
import baton.controller.command.KillRepeated;
import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.credential.JobOwners;
import baton.controller.dispatch.effect.EffectGuard;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.collection.LargeSets;
import baton.controller.rules.job.LateLaunch;
import baton.protocol.error.SlurmError;
import baton.protocol.net.client.Delivered;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers node effects other than launches. Each is resent until its nodes answer, a kill until
 * its epilogs finish. All but reboots are idempotent. Dispatcher thread only.
 */
public final class NodeEffects {
  private static final Logger LOG = LoggerFactory.getLogger(NodeEffects.class);
  private static final int MAX_UNDER_WAY = 512;
  private static final long AGAIN_NANOS = Duration.ofMillis(500).toNanos();

  /**
   * How long a prolog waits for the name service: longer than a script, whose job is queued again,
   * and less than the two minutes after which slurmd refuses its credential and is drained.
   */
  private static final Duration OWNER_WITHIN = Duration.ofSeconds(80);

  private final ClusterLog log;
  private final Submitter submitter;
  private final NodeChannel channel;
  private final NodeTargets targets;
  private final JobOwners owners;
  private final TimeSource time;
  private final Consumer<NodeName> askNode;
  private final EffectGuard guard;
  private final Map<EffectId, NodeEffect> effects = new HashMap<>();
  private final NavigableSet<NodeEffect> timers =
      new TreeSet<>(
          Comparator.<NodeEffect>comparingLong(debt -> debt.dueNanos)
              .thenComparing(debt -> debt.id));

  /**
   * Effects whose nodes have answered. Finding the next one that is due takes a pass over all its
   * nodes.
   */
  private final Set<NodeEffect> toSchedule = new LinkedHashSet<>();

  private final Map<NodeEffect.NodeResponse, List<NodeName>> answers = new HashMap<>();
  private int underWay;

  public NodeEffects(
      WorkerContext context,
      Submitter submitter,
      NodeAccess nodes,
      Consumer<NodeName> askNode,
      EffectGuard guard) {
    this.log = context.log();
    this.submitter = submitter;
    this.channel = nodes.channel();
    this.targets = nodes.targets();
    this.owners = nodes.owners();
    this.time = context.time();
    this.askNode = askNode;
    this.guard = guard;
  }

  /** Forgets everything: another leads, or did. */
  public void clear() {
    effects.clear();
    timers.clear();
    toSchedule.clear();
    answers.clear();
  }

  /**
   * An effect is there, perhaps with fewer nodes than before.
   *
   * @param old true if another leader may have sent something for it
   */
  public void see(ClusterState state, Effect effect, boolean old, long now) {
    NodeEffect debt = effects.computeIfAbsent(effect.id(), NodeEffect::new);
    debt.shares.keySet().retainAll(new HashSet<>(effect.nodes()));
    for (NodeName node : effect.nodes()) {
      debt.shares.computeIfAbsent(
          node,
          name -> {
            NodeEffect.Share share =
                new NodeEffect.Share(new AbortConfirmation(effect.jobId(), node, askNode, now));
            share.dueNanos = now;
            if (old) {
              share.mayComeLate = true;
              share.confirmation.mayBeToldLate(state, now);
            }
            return share;
          });
    }
    schedule(debt);
  }

  /** Nodes were heard: what they could not be told before, they are told now. */
  public void heard(Set<NodeName> nodes, long now) {
    if (nodes.isEmpty()) {
      return;
    }
    for (NodeEffect debt : effects.values()) {
      if (debt.retry(nodes, now)) {
        schedule(debt);
      }
    }
  }

  /** The job's launch is settled, so what has waited for it is looked at now. */
  public void launchSettled(ClusterState state, JobId jobId, long now) {
    for (Effect effect : state.effectsOf(jobId)) {
      NodeEffect debt = effects.get(effect.id());
      if (debt != null && debt.awaitsLaunch) {
        debt.shares.values().forEach(share -> share.dueNanos = now);
        schedule(debt);
      }
    }
  }

  /** It is settled. */
  public void forget(EffectId id) {
    NodeEffect debt = effects.remove(id);
    if (debt != null) {
      timers.remove(debt);
    }
  }

  public Set<EffectId> known() {
    return LargeSets.copyOf(effects.keySet());
  }

  public int owed() {
    return effects.size();
  }

  public int underWay() {
    return underWay;
  }

  public int work(ClusterState state, long now) {
    toSchedule.forEach(this::schedule);
    toSchedule.clear();
    int done = 0;
    while (!timers.isEmpty() && timers.first().dueNanos - now <= 0 && underWay < MAX_UNDER_WAY) {
      NodeEffect debt = timers.pollFirst();
      Effect effect = state.effects().get(debt.id).orElse(null);
      if (effect != null) {
        guard.run(
            debt.id,
            () -> {
              pay(state, effect, debt, now);
              schedule(debt);
            });
        done++;
      }
    }
    return done + tellAnswers();
  }

  private void pay(ClusterState state, Effect effect, NodeEffect debt, long now) {
    List<NodeName> due = new ArrayList<>();
    debt.shares.forEach((node, share) -> {
      if (!share.underWay && share.dueNanos - now <= 0) {
        due.add(node);
      }
    });
    Job job = state.jobs().get(effect.jobId()).orElse(null);
    if (NodeOrders.isVoid(effect, job)) {
      due.forEach(node -> answered(debt, node, 0));
      return;
    }
    boolean hasAwaitedLaunch = debt.awaitsLaunch;
    debt.awaitsLaunch = NodeOrders.isEarly(effect, job);
    if (debt.awaitsLaunch || (hasAwaitedLaunch && NodeOrders.needsStartedScript(effect))) {
      due.forEach(node -> debt.shares.get(node).dueNanos = now + AGAIN_NANOS);
      return;
    }
    if (NodeOrders.followsScript(state, effect, job)) {
      due.forEach(node -> debt.shares.get(node).dueNanos = now + JobGoneCheck.LOOK_NANOS);
      return;
    }
    if (LostReboots.isSentOnce(state, effect)
        && due.stream().map(debt.shares::get).anyMatch(NodeEffect.Share::wasTried)) {
      due.forEach(node -> answered(debt, node, SlurmError.SLURM_ERROR.wireNumber()));
      return;
    }
    due.removeIf(node -> dropsPowerAction(state, effect, debt, node));
    due.removeIf(node -> isAborting(state, effect, debt, node, now));
    if (NodeOrders.isKill(effect) && job.nothingLate() && debt.mayComeLate(due)) {
      repeat(debt);
      due.forEach(node -> debt.shares.get(node).dueNanos = now + AGAIN_NANOS);
      return;
    }
    if (effect.kind() == EffectKind.LAUNCH_PROLOG && !due.isEmpty() && awaitsOwner(job)) {
      // as often as the script is tried: slurmd fails one that comes long before its prolog
      due.forEach(node -> debt.shares.get(node).backOff(now));
      return;
    }
    List<NodeTarget> reachable = new ArrayList<>();
    boolean heard = true;
    for (NodeName node : due) {
      NodeEffect.Share share = debt.shares.get(node);
      NodeTarget target = targets.target(state, node).orElse(null);
      if (target == null) {
        share.backOff(now);
      } else {
        share.underWay = true;
        heard &= share.heard;
        reachable.add(target);
      }
    }
    if (!reachable.isEmpty()) {
      Message message =
          NodeOrders.message(
              state, effect, job, owners, targets, NodeTargets.lowest(reachable), heard);
      underWay += reachable.size();
      channel.sendToAll(
          reachable,
          message,
          (node, outcome) -> submitter.post(() -> told(debt, node, message, outcome)));
    }
  }

  private boolean awaitsOwner(Job job) {
    if (job.launchTime() == null || job.launchTime().plus(OWNER_WITHIN).isBefore(log.now())) {
      return false;
    }
    try {
      owners.of(job.request());
      return false;
    } catch (NameServiceFailure silent) {
      LOG.warn("job {}: its prolog is delayed: {}", job.id(), silent.getMessage());
      return true;
    }
  }

  /** The job's next run must know, before they are told again, that the first word may be late. */
  private void repeat(NodeEffect debt) {
    submitter.submit(
        KillRepeated.builder().time(log.now()).effectId(debt.id).build(),
        committed -> {},
        why -> guard.failed(debt.id, why));
  }

  /** slurmd answers an abort before it obeys; new work is kept away from the node until it has. */
  private boolean isAborting(
      ClusterState state, Effect effect, NodeEffect debt, NodeName node, long now) {
    NodeEffect.Share share = debt.shares.get(node);
    switch (share.confirmation.look(state, now)) {
      case TO_BE_TOLD -> {
        return false;
      }
      case AWAITED -> share.dueNanos = now + JobGoneCheck.LOOK_NANOS;
      case OVER -> {
        if (log.now().getEpochSecond() > effect.madeAt().getEpochSecond()) {
          answered(debt, node, 0);
        } else {
          // the node would refuse a launch of the same second, also that of the job's next run
          share.dueNanos = now + JobGoneCheck.LOOK_NANOS;
        }
      }
    }
    return true;
  }

  private void told(NodeEffect debt, NodeTarget target, Message message, SendOutcome outcome) {
    underWay--;
    NodeName node = NodeName.of(target.name());
    NodeEffect.Share share = debt.shares.get(node);
    if (effects.get(debt.id) == debt && share != null) {
      guard.run(debt.id, () -> told(debt, node, share, message, outcome));
    }
  }

  private void told(
      NodeEffect debt,
      NodeName node,
      NodeEffect.Share share,
      Message message,
      SendOutcome outcome) {
    long now = time.monotonicNanos();
    share.underWay = false;
    if (outcome instanceof Replied reply) {
      share.failures = 0;
      replied(debt, node, share, reply.returnCode().orElse(0), now);
    } else if (outcome instanceof Delivered || isRebootPerhaps(message, outcome)) {
      answered(debt, node, 0);
    } else {
      LOG.debug("{} to {}: {}", message.type(), node, outcome);
      if (outcome instanceof SendFailure failure && failure.reason().mayHaveArrived()) {
        share.mayComeLate = true;
        share.confirmation.mayBeToldLate(log.state(), now);
      }
      share.backOff(now);
    }
    toSchedule.add(debt);
  }

  private boolean dropsPowerAction(
      ClusterState state, Effect effect, NodeEffect debt, NodeName node) {
    boolean drops =
        effect.kind() == EffectKind.POWER_ACTION && !NodeOrders.takesPowerAction(state, node);
    if (drops) {
      answered(debt, node, 0);
    }
    return drops;
  }

  /** It is not said again: who has rebooted would do so once more. */
  private static boolean isRebootPerhaps(Message message, SendOutcome outcome) {
    return NodeOrders.isUnanswered(message)
        && outcome instanceof SendFailure failure
        && failure.reason().mayHaveArrived();
  }

  private void replied(
      NodeEffect debt, NodeName node, NodeEffect.Share share, long code, long now) {
    ClusterState state = log.state();
    Effect effect = state.effects().get(debt.id).orElse(null);
    if (effect == null) {
      return;
    }
    if (NodeOrders.isKill(effect)) {
      share.heard = true;
      long launchNanos = lateLaunchNanos(state, effect, node);
      if (launchNanos > 0) {
        // what the node says now is no last word: it is told again when no launch can come
        share.dueNanos = now + launchNanos;
      } else if (code == SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE.wireNumber()) {
        answered(debt, node, code);
      } else {
        share.dueNanos = now + NodeOrders.killInterval(state.config()).toNanos();
      }
    } else if (effect.kind() == EffectKind.ABORT_JOB) {
      share.confirmation.promised(state, now);
      share.dueNanos = now + JobGoneCheck.LOOK_NANOS;
    } else if (NodeOrders.isAskedAgain(effect)
        && code == SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE.wireNumber()) {
      share.dueNanos = now + AGAIN_NANOS;
    } else {
      answered(debt, node, code);
    }
  }

  /** For how long the node may still start what it was told to end. */
  private long lateLaunchNanos(ClusterState state, Effect kill, NodeName node) {
    Instant now = log.now();
    Instant until = LateLaunch.mayStartUntil(state, kill.jobId(), node);
    return until.isAfter(now) ? Duration.between(now, until).toNanos() : 0;
  }

  private void answered(NodeEffect debt, NodeName node, long code) {
    NodeEffect.Share share = debt.shares.get(node);
    share.underWay = true;
    answers
        .computeIfAbsent(new NodeEffect.NodeResponse(debt.id, code), key -> new ArrayList<>())
        .add(node);
  }

  private int tellAnswers() {
    int count = answers.size();
    answers.forEach((answer, nodes) -> {
      EffectAnswered command =
          EffectAnswered.builder()
              .time(log.now())
              .effectId(answer.id())
              .nodes(nodes)
              .returnCode(answer.code())
              .build();
      submitter.submit(
          command,
          committed -> told(answer, nodes, committed),
          why -> guard.failed(answer.id(), why));
    });
    answers.clear();
    return count;
  }

  /** Committed, and the change is on its way; or not, and it is to be said again. */
  private void told(NodeEffect.NodeResponse answer, List<NodeName> nodes, boolean committed) {
    NodeEffect debt = effects.get(answer.id());
    if (debt == null || committed) {
      return;
    }
    long now = time.monotonicNanos();
    for (NodeName node : nodes) {
      NodeEffect.Share share = debt.shares.get(node);
      if (share != null) {
        share.underWay = false;
        share.backOff(now);
      }
    }
    schedule(debt);
  }

  /** Puts an effect where its next node is due. */
  private void schedule(NodeEffect debt) {
    if (effects.get(debt.id) != debt) {
      return;
    }
    timers.remove(debt);
    if (debt.isDueAgain()) {
      timers.add(debt);
    }
  }
}
