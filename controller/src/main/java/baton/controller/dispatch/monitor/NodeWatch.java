package baton.controller.dispatch.monitor;

import baton.controller.apply.health.LostReboots;
import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesResponded;
import baton.controller.command.NodesSilent;
import baton.controller.conf.value.HealthCheck;
import baton.controller.dispatch.node.GuardedNodeChannel;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.LostControllers;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Ownership;
import baton.controller.model.StepKey;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.UnsavedBoot;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.message.MessageType;
import baton.protocol.message.PingSlurmdResponse;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the nodes in view, on the leader: asks those to register of whom nothing is known, and
 * pings those that were not heard for a third of SlurmdTimeout, as slurmctld does. What is seen
 * becomes commands, one for many nodes.
 */
public final class NodeWatch implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(NodeWatch.class);
  private static final String TASK = "watching node";
  private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long LONGEST_BACK_OFF_NANOS = Duration.ofSeconds(30).toNanos();
  private static final int ROUNDS_TO_REGISTRATION = 20;
  static final long NOT_TO_BE_ASKED =
      NodeFlag.POWERED_DOWN.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.POWERING_UP.bit()
          | NodeFlag.REBOOT_ISSUED.bit();

  /** On a busy machine slurmstepd needs seconds until it listens. */
  private static final Duration SCRIPT_STARTS_WITHIN = Duration.ofSeconds(5);

  private static final Duration POSTPONED_BY = Duration.ofSeconds(2);

  /** Twice the time in which the connection of a silent controller ends. */
  private static final Duration LOSS_NOTICED_WITHIN = Duration.ofMinutes(2);

  /** On a node where scripts start all the time, none is the last. */
  private static final int MOST_POSTPONED = 5;

  /** A name service that is only slow has answered by then. */
  private static final int LOOK_UPS_TO_WARNING = 3;

  /** What is known of one node beside the state. */
  private static final class Sight {
    private boolean underWay;
    private boolean owed;
    private boolean replaced;
    private long askNanos;
    private long pingNanos;
    private int failures;
    private int wrongGuesses;
    private int failedLookUps;
    private int pings;
    private int postponed;
  }

  private final ClusterLog log;
  private final NodeChannel channel;
  private final NodeTargets targets;
  private final AddressPrefetch prefetch;
  private final TimeSource time;
  private final Supplier<HealthCheck> healthCheck;
  private final WakeSignal wakeSignal;
  private final Quarantine quarantine;
  private final Submitter submitter;
  private final BlockingSteps blockingSteps;
  private final LostControllers lostControllers;
  private final Map<NodeName, Sight> sights = new HashMap<>();
  private final Set<NodeName> asked = ConcurrentHashMap.newKeySet();
  private final Map<NodeName, Long> later = new ConcurrentHashMap<>();
  private final List<NodeResponse> responded = new ArrayList<>();
  private final List<NodeSilence> silent = new ArrayList<>();
  private final List<NodeName> unresolved = new ArrayList<>();

  /** Under REBOOT_ONLY, the nodes that were seen rebooting and have had no health check since. */
  private final Set<NodeName> rebooted = new HashSet<>();

  private boolean leading;
  private boolean isFirstRound;

  /** Whether the cluster was this replica's to run, and may be on its way back to slurmctld. */
  private boolean mayHandBack;

  private long roundNanos;
  private long healthNanos;

  /**
   * @param healthCheck asked for each round, since a reconfiguration changes it
   */
  public NodeWatch(
      ClusterLog log,
      NodeChannel channel,
      NodeTargets targets,
      Supplier<HealthCheck> healthCheck,
      TimeSource time,
      WakeSignal wakeSignal,
      Quarantine quarantine) {
    this.log = log;
    this.channel = new GuardedNodeChannel(channel, quarantine);
    this.quarantine = quarantine;
    this.targets = targets;
    this.prefetch = new AddressPrefetch(targets);
    this.healthCheck = healthCheck;
    this.time = time;
    this.wakeSignal = wakeSignal;
    this.submitter = new Submitter(log, wakeSignal);
    this.lostControllers = new LostControllers(log);
    this.blockingSteps = new BlockingSteps(quarantine, asked::add, time.monotonicNanos());
    this.roundNanos = time.monotonicNanos();
    this.healthNanos = time.monotonicNanos();
  }

  /** Asks a node to register soon, whatever is known of it. Any thread. */
  public void ask(NodeName node) {
    if (asked.add(node)) {
      wakeSignal.ring();
    }
  }

  /** As {@link #ask}, after a while. Any thread. */
  public void askLater(NodeName node, Duration wait) {
    later.put(node, time.monotonicNanos() + wait.toNanos());
  }

  @Override
  public String roleName() {
    return "node-watch";
  }

  @Override
  public int doWork() {
    int done = submitter.takeUp();
    if (log.isLeader() != leading) {
      leading = !leading;
      sights.clear();
      later.clear();
      rebooted.clear();
      mayHandBack = !leading;
      isFirstRound = leading;
      if (leading) {
        targets.askAgain();
        lostControllers.forget();
        lookForWork();
      }
    }
    long now = time.monotonicNanos();
    if (!leading) {
      if (mayHandBack && log.state().facts().ownership() == Ownership.STANDBY) {
        mayHandBack = false;
        sendToSlurmctld();
      }
      takeUpLater(now);
      askOnly();
      prefetch.advance(log.state());
      return done;
    }
    done += tell();
    if (now - roundNanos >= 0 || !asked.isEmpty()) {
      round(now);
      roundNanos = now + ROUND_NANOS;
    }
    return done;
  }

  /**
   * slurmctld asks nodes to register some seconds after its start. Until then it starts jobs there
   * with none of the devices that they asked for.
   */
  private void sendToSlurmctld() {
    quarantine.each(
        TASK,
        log.state().nodes().values(),
        Node::name,
        node -> {
          if (!node.gres().isEmpty() && !NodeLifecycle.hasAny(node, NOT_TO_BE_ASKED)) {
            asked.add(node.name());
          }
        });
  }

  /**
   * The steps that are there now must be in what their nodes say after a while; a step whose srun
   * never had the answer is not. The same holds for scripts that slurmctld may not have sent.
   */
  private void lookForWork() {
    ClusterState state = log.state();
    Duration wait = timeToStart(state.config());
    quarantine.each(
        "looking for step",
        state.steps().values(),
        StepKey::of,
        step -> step.shares().forEach(share -> askLater(share.node(), wait)));
    quarantine.each(
        "looking for the script of job",
        state.jobs().values(),
        Job::id,
        job -> {
          if (job.unseen() && job.batchHost() != null) {
            askLater(job.batchHost(), wait);
          }
        });
  }

  /** After so long, a node's registration that lacks a step or a script counts. */
  private static Duration timeToStart(ClusterConfig config) {
    int grace = config.batchStartTimeoutSeconds() + Math.min(10, config.messageTimeoutSeconds());
    return Duration.ofSeconds(grace + 1L);
  }

  /** A follower may have died with the answer to an srun. Older steps cost no registration. */
  private void lookForStepsOfLostControllers(ClusterState state, long now) {
    Duration wait = timeToStart(state.config());
    if (!lostControllers.isSearchDue(now, wait)) {
      return;
    }
    Instant oldest = log.now().minus(wait.multipliedBy(2)).minus(LOSS_NOTICED_WITHIN);
    quarantine.each(
        "looking for step",
        state.steps().values(),
        StepKey::of,
        step -> {
          if (step.lastActive() != null && step.lastActive().isAfter(oldest)) {
            step.shares().forEach(share -> asked.add(share.node()));
          }
        });
  }

  private void takeUpLater(long now) {
    later.forEach((node, due) -> {
      if (due - now <= 0 && later.remove(node, due)) {
        asked.add(node);
      }
    });
  }

  /** Who was told something here of a node may ask it, wherever it then registers. */
  private void askOnly() {
    if (asked.isEmpty()) {
      return;
    }
    ClusterState state = log.state();
    List<NodeTarget> nodes = new ArrayList<>();
    Set<NodeName> wanted = new HashSet<>(asked);
    asked.removeAll(wanted);
    quarantine.each(
        TASK, wanted, node -> node, node -> targets.target(state, node).ifPresent(nodes::add));
    send(MessageType.REQUEST_NODE_REGISTRATION_STATUS, nodes);
  }

  private void round(long now) {
    ClusterState state = log.state();
    takeUpLater(now);
    blockingSteps.look(state, now);
    lookForStepsOfLostControllers(state, now);
    checkHealth(state, now);
    Set<NodeName> wanted = new HashSet<>(asked);
    asked.removeAll(wanted);
    List<NodeTarget> register = new ArrayList<>();
    List<NodeTarget> ping = new ArrayList<>();
    if (sights.size() > state.nodes().size()) {
      sights.keySet().removeIf(name -> !state.nodes().contains(name));
    }
    quarantine.each(
        TASK,
        state.nodes().values(),
        Node::name,
        node -> look(state, node, wanted.contains(node.name()), now, register, ping));
    isFirstRound = false;
    send(MessageType.REQUEST_NODE_REGISTRATION_STATUS, register);
    send(MessageType.REQUEST_PING, ping);
    if (!unresolved.isEmpty()) {
      LOG.warn(
          "Cannot look up the address of node {} ({} such nodes). No job starts or ends there until"
              + " it resolves. Check DNS or /etc/hosts on this host, or set NodeAddr",
          unresolved.get(0),
          unresolved.size());
      unresolved.clear();
    }
  }

  /** Puts a node among those that are asked now, if it is to be. */
  private void look(
      ClusterState state,
      Node node,
      boolean wanted,
      long now,
      List<NodeTarget> register,
      List<NodeTarget> ping) {
    if (node.baseState() == NodeState.FUTURE
        || (NodeLifecycle.hasAny(node, NOT_TO_BE_ASKED) && !mayBeUp(state, node))) {
      return;
    }
    long pingInterval = pingInterval(state.config());
    Sight sight =
        sights.computeIfAbsent(
            node.name(), name -> newSight(now, isPingedAtOnce(state, node) ? 0 : pingInterval));
    if (sight.underWay) {
      return;
    }
    // the node itself has registered or answered since
    sight.replaced &= NodeLifecycle.has(node, NodeFlag.NO_RESPOND);
    // one that is down comes back by itself, or when it answers a ping, as with slurmctld
    boolean returnsUnasked =
        NodeLifecycle.isDown(node)
            && !NodeLifecycle.has(node, NodeFlag.INVALID_REGISTRATION)
            && !UnknownWork.mayBeUp(state.facts(), node, log.now());
    boolean owed =
        (node.registrationOwed() && !returnsUnasked)
            || LostReboots.isInDoubt(node)
            || node.baseState() == NodeState.UNKNOWN;
    if (owed && !sight.owed) {
      // the wait after earlier requests must not keep a resumed node from jobs
      sight.askNanos = now;
    }
    sight.owed = owed;
    if (wanted || (owed && sight.askNanos - now <= 0)) {
      if (mayBeStartingScript(state, node.name()) && sight.postponed < MOST_POSTPONED) {
        sight.postponed++;
        askLater(node.name(), POSTPONED_BY);
        return;
      }
      sight.postponed = 0;
      add(state, node, sight, register);
    } else if (NodeLifecycle.has(node, NodeFlag.NO_RESPOND) && sight.askNanos - now <= 0) {
      // sooner than the others: it may have been starting
      add(state, node, sight, ping);
    } else if (state.config().slurmdTimeoutSeconds() > 0 && sight.pingNanos - now <= 0) {
      sight.pings++;
      boolean again = sight.pings % ROUNDS_TO_REGISTRATION == 0;
      add(state, node, sight, again ? register : ping);
      sight.pingNanos = now + pingInterval;
    }
  }

  /**
   * Under ReturnToService=2, a start of slurmctld returns the down nodes that answer. A new leader
   * only sends their first ping sooner, so it returns no node that would have stayed down.
   */
  private boolean isPingedAtOnce(ClusterState state, Node node) {
    return isFirstRound && state.config().returnToService() == 2 && NodeLifecycle.isDown(node);
  }

  /** A lost controller may have heard that it is up, and it says so only once. */
  private boolean mayBeUp(ClusterState state, Node node) {
    if (UnknownWork.mayBeUp(state.facts(), node, log.now())
        || UnsavedBoot.mayBeAwake(state, node, null)
        || LostReboots.isInDoubt(node)
        || (node.registrationOwed() && ChangeableFeatures.isRebooting(state, node))) {
      return true;
    }
    return state.facts().unsavedAt() != null
        && node.registrationOwed()
        && (node.flags() & NOT_TO_BE_ASKED) == NodeFlag.POWERING_UP.bit();
  }

  /**
   * A slurmd that registers connects to all steps. One that is just starting refuses, and slurmd
   * takes its script for left over and deletes it (stepd_api.c, _step_connect): the job would fail.
   * A restarted job's unsent script is no reason to wait: it needs that registration first.
   */
  private boolean mayBeStartingScript(ClusterState state, NodeName node) {
    Instant latest = log.now().minus(SCRIPT_STARTS_WITHIN);
    for (Holding holding : state.holdingsOn(node)) {
      Job job = state.jobs().get(holding.jobId()).orElse(null);
      if (job != null
          && job.request().batch()
          && node.equals(job.batchHost())
          && !LaunchLifecycle.isAnEarlierRuns(job, true)
          && job.startTime() != null
          && Instants.later(job.startTime(), job.launchTime()).isAfter(latest)) {
        return true;
      }
    }
    return false;
  }

  private static long pingInterval(ClusterConfig config) {
    return Duration.ofSeconds(Math.max(1, config.slurmdTimeoutSeconds() / 3)).toNanos();
  }

  /**
   * Lets nodes run HealthCheckProgram; what it finds it does itself, so the answer says nothing.
   */
  private void checkHealth(ClusterState state, long now) {
    HealthCheck check = healthCheck.get();
    if (check.program() == null) {
      return;
    }
    if (check.nodes().contains(HealthCheck.Word.REBOOT_ONLY)) {
      rebooted.removeIf(name -> !state.nodes().contains(name));
      checkHealth(state, this::isBackFromReboot);
    } else if (!check.interval().isZero() && healthNanos - now <= 0) {
      healthNanos = now + check.interval().toNanos();
      checkHealth(state, node -> isAlive(node) && isChecked(check.nodes(), state, node));
    }
  }

  private void checkHealth(ClusterState state, Predicate<Node> isDue) {
    HealthCheckMessages messages = new HealthCheckMessages(state);
    Map<Message, List<NodeTarget>> receivers = new LinkedHashMap<>();
    quarantine.each(
        "checking the health of node",
        state.nodes().values(),
        Node::name,
        node -> {
          if (isDue.test(node)) {
            targets
                .target(state, node.name())
                .ifPresent(target ->
                    receivers
                        .computeIfAbsent(
                            messages.to(node, target.release()), any -> new ArrayList<>())
                        .add(target));
          }
        });
    receivers.forEach((message, nodes) ->
        channel.sendToAll(
            nodes,
            message,
            (node, outcome) -> LOG.debug("health check of {}: {}", node.name(), outcome)));
  }

  /** True once for each reboot. */
  private boolean isBackFromReboot(Node node) {
    if (NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED)) {
      rebooted.add(node.name());
    }
    return isAlive(node) && rebooted.remove(node.name());
  }

  private static boolean isAlive(Node node) {
    return !node.registration().isEmpty()
        && node.baseState() != NodeState.FUTURE
        && !NodeLifecycle.hasAny(node, NodeFlag.NO_RESPOND.bit() | NOT_TO_BE_ASKED);
  }

  private static boolean isChecked(Set<HealthCheck.Word> words, ClusterState state, Node node) {
    if (NodeLifecycle.has(node, NodeFlag.INVALID_REGISTRATION)
        && Behaviour.HEALTH_CHECKS_SKIP_INVALID_NODES.in(EmulatedRelease.of(state.config()))) {
      return false;
    }
    if (words.contains(HealthCheck.Word.ANY)) {
      return true;
    }
    if (NodeLifecycle.isDown(node)) {
      return false;
    }
    long held = 0;
    for (Holding holding : state.holdingsOn(node.name())) {
      held += holding.held().cpus();
    }
    if (held == 0) {
      boolean drained = NodeLifecycle.has(node, NodeFlag.DRAIN);
      return words.contains(HealthCheck.Word.IDLE)
          || (words.contains(HealthCheck.Word.NONDRAINED_IDLE) && !drained);
    }
    return words.contains(
        held < node.definition().cpus() ? HealthCheck.Word.MIXED : HealthCheck.Word.ALLOC);
  }

  private static Sight newSight(long now, long nanosToPing) {
    Sight sight = new Sight();
    sight.askNanos = now;
    sight.pingNanos = now + nanosToPing;
    return sight;
  }

  private void add(ClusterState state, Node node, Sight sight, List<NodeTarget> to) {
    Release release = NodeTargets.release(state, node.name());
    if (node.registration().isEmpty() && sight.wrongGuesses > 0) {
      // it may speak an older or a newer release than this controller stands in for
      List<Release> all = List.of(Release.values());
      release = all.get((all.indexOf(release) + sight.wrongGuesses) % all.size());
    }
    NodeTarget target = targets.target(state, node.name(), release).orElse(null);
    if (target == null) {
      notFound(state, node, sight);
    } else {
      sight.failedLookUps = 0;
      sight.underWay = true;
      to.add(target);
    }
  }

  /**
   * Nobody has asked the node, so this says nothing of its health or release: a name service that
   * is down must not end jobs. Only a node that no controller has ever heard counts as silent, or
   * one that is powered down: that never goes down for it.
   */
  private void notFound(ClusterState state, Node node, Sight sight) {
    sight.askNanos = afterBackOff(sight.failedLookUps++);
    if (sight.failedLookUps == LOOK_UPS_TO_WARNING) {
      unresolved.add(node.name());
    }
    boolean neverHeard =
        NodeLifecycle.protocolVersion(node).isEmpty() && state.holdingsOn(node.name()).isEmpty();
    boolean savedAsOff =
        NodeLifecycle.has(node, NodeFlag.POWERED_DOWN) && UnsavedBoot.mayBeAwake(state, node, null);
    if (neverHeard || savedAsOff) {
      silent.add(NodeSilence.builder().node(node.name()).askedTime(log.now()).build());
    }
  }

  private void send(MessageType type, List<NodeTarget> nodes) {
    if (!nodes.isEmpty()) {
      LOG.debug("{} to {} nodes", type, nodes.size());
      Instant asked = log.now();
      channel.sendToAll(
          nodes,
          Message.empty(type),
          (node, outcome) -> submitter.post(() -> told(node, outcome, asked)));
    }
  }

  private void told(NodeTarget target, SendOutcome outcome, Instant asked) {
    NodeName name = NodeName.of(target.name());
    Sight sight = sights.get(name);
    if (sight == null) {
      return;
    }
    sight.underWay = false;
    if (outcome instanceof SendFailure failure && failure.reason().isOfTheSender()) {
      // nobody has asked it: a munged that is away here must not end its jobs
      LOG.debug("{} was not asked: {}", name, outcome);
      sight.askNanos = time.monotonicNanos() + POSTPONED_BY.toNanos();
      sight.pingNanos = sight.askNanos;
      return;
    }
    if (!(outcome instanceof Replied reply)) {
      LOG.debug("{}: {}", name, outcome);
      if (!hasRegisteredInAnotherRelease(name, target.release())) {
        failed(name, sight, asked, GuardedNodeChannel.CREDENTIAL_REJECTED.equals(outcome));
      }
      return;
    }
    if (isOfAnotherNode(name, sight, reply)) {
      // as after a rejection, it keeps its jobs: the address may only be mistyped
      failed(name, sight, asked, true);
      return;
    }
    long now = time.monotonicNanos();
    sight.failures = 0;
    sight.wrongGuesses = 0;
    // the registration that was asked for comes on a connection of its own
    sight.askNanos = now + Duration.ofSeconds(5).toNanos();
    NodeResponse.Builder response = NodeResponse.builder().node(name);
    if (reply.body() instanceof PingSlurmdResponse ping) {
      response.cpuLoad(ping.cpuLoad()).freeMemoryMiB(ping.freeMemoryMib());
    }
    responded.add(response.build());
  }

  /**
   * A cloud may give a lost node's address to a new one. From 26.05 the answer to a ping names its
   * sender. Other answers do not, so the last ping decides for them.
   */
  private static boolean isOfAnotherNode(NodeName name, Sight sight, Replied reply) {
    if (reply.body() instanceof PingSlurmdResponse ping) {
      boolean isAnother = ping.nodeName() != null && !ping.nodeName().equals(name.value());
      if (isAnother && !sight.replaced) {
        LOG.warn("Node {} answers at the address of {}. Check NodeAddr", ping.nodeName(), name);
      }
      sight.replaced = isAnother;
    }
    return sight.replaced;
  }

  /** A wrong guess at its release crossed its registration. That says nothing of its health. */
  private boolean hasRegisteredInAnotherRelease(NodeName name, Release tried) {
    ClusterState state = log.state();
    return state.nodes().get(name).filter(node -> !node.registration().isEmpty()).isPresent()
        && NodeTargets.release(state, name) != tried;
  }

  private long afterBackOff(int failures) {
    long wait = ROUND_NANOS << Math.min(failures, 5);
    return time.monotonicNanos() + Math.min(wait, LONGEST_BACK_OFF_NANOS);
  }

  private void failed(NodeName name, Sight sight, Instant asked, boolean rejected) {
    sight.askNanos = afterBackOff(sight.failures++);
    if (!rejected) {
      // a slurmd that rejects knows the release, and would seem silent in one that it does not
      sight.wrongGuesses++;
    }
    silent.add(NodeSilence.builder().node(name).askedTime(asked).rejected(rejected).build());
  }

  /**
   * A rejection renews the node's last answer. All nodes may reject at once, and each may be asked
   * every two seconds, so the log gets about as many rejections as it would get answers to pings.
   */
  private static boolean isNews(ClusterConfig config, NodeSilence silence, Node node) {
    if (!NodeLifecycle.has(node, NodeFlag.NO_RESPOND)) {
      return true;
    }
    if (NodeLifecycle.isDown(node)) {
      return false;
    }
    if (silence.rejected() != node.rejecting()) {
      return true;
    }
    int timeout = config.slurmdTimeoutSeconds();
    return silence.rejected()
        && timeout > 0
        && (node.lastResponse() == null
            || node.lastResponse().plusSeconds(timeout / 4).isBefore(silence.askedTime()));
  }

  /** Tells the log what was seen since the last time; what is not committed is seen again. */
  private int tell() {
    int count = responded.size() + silent.size();
    if (!responded.isEmpty()) {
      submitter.submitAll(
          List.copyOf(responded),
          NodeResponse::node,
          part -> NodesResponded.builder().time(log.now()).nodes(part).build(),
          (part, committed) -> {},
          (one, why) -> quarantine.failed(TASK, one.node(), null, why));
      responded.clear();
    }
    ClusterState state = log.state();
    silent.removeIf(silence ->
        state
            .nodes()
            .get(silence.node())
            .filter(node -> isNews(state.config(), silence, node))
            .isEmpty());
    if (!silent.isEmpty()) {
      submitter.submitAll(
          List.copyOf(silent),
          NodeSilence::node,
          part -> NodesSilent.builder().time(log.now()).nodes(part).build(),
          (part, committed) -> {},
          (one, why) -> quarantine.failed(TASK, one.node(), null, why));
      silent.clear();
    }
    return count;
  }
}
