package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.health.NodeReasons;
import baton.controller.command.RebootNodes;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PlannedOutage;
import baton.controller.rules.node.PowerActions;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.node.TemporaryDrain;
import baton.controller.rules.node.UnknownWork;
import baton.controller.rules.setting.PowerSettings;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * {@code scontrol reboot}: nodes are told to reboot as soon as nobody uses them, and are down until
 * they register again.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/proc_req.c, controller.c, node_mgr.c.
 */
public final class Reboots {

  private static final long PASSED_OVER =
      NodeFlag.REBOOT_REQUESTED.bit()
          | NodeFlag.REBOOT_ISSUED.bit()
          | NodeFlag.POWER_DOWN.bit()
          | NodeFlag.POWERED_DOWN.bit()
          | NodeFlag.POWERING_DOWN.bit();

  private static final String ASAP = "Reboot ASAP";
  private static final String REQUESTED = "reboot requested";

  private Reboots() {}

  /** True if a node is not rebooted as it is: it is off, or rebooting already. */
  public static boolean isPassedOver(Node node, boolean force) {
    return node.baseState() == NodeState.FUTURE
        || (!force && NodeLifecycle.hasAny(node, PASSED_OVER));
  }

  public static Reply request(Change change, RebootNodes command) {
    if (!change.access(command.caller()).may(Permission.ADMINISTER_CLUSTER)) {
      return Reply.rejected(SlurmError.EACCES);
    }
    if (command.powerAction() != null
        && !PowerActions.canRun(
            change.state(), PowerSettings.REBOOT_PROGRAM, command.powerAction())) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_POWER_ACTION);
    }
    for (NodeName name : command.nodes()) {
      if (change.node(name) == null) {
        return Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME);
      }
    }
    if (command.force() && change.follows(NodeRule.NODES_FAIL_TOGETHER)) {
      NodeFailure.endJobsOn(change, command.nodes());
    }
    for (NodeName name : command.nodes()) {
      if (!isPassedOver(change.node(name), command.force())) {
        request(change, command, name);
      }
    }
    // Only the leader's timer knows of outages, so this assumes that one has just ended.
    timePassed(change, change.now());
    return Reply.ACCEPTED;
  }

  private static void request(Change change, RebootNodes command, NodeName name) {
    if (command.force() && !change.follows(NodeRule.NODES_FAIL_TOGETHER)) {
      NodeFailure.endJobsOn(change, name);
    }
    Node node = change.node(name);
    long flags = (node.flags() & ~PASSED_OVER) | NodeFlag.REBOOT_REQUESTED.bit();
    if (ChangeableFeatures.isRebooting(change.state(), node)) {
      // A forced reboot replaces the one for a job.
      flags &= ~(NodeFlag.POWERING_UP.bit() | NodeFlag.NO_RESPOND.bit());
    }
    long nextState = nextState(change, command);
    String given = reasonFor(change, command, node);
    String reason = given == null ? node.reason() : given;
    boolean drains = drains(change, command);
    boolean replacesDrain =
        change.follows(NodeRule.REBOOTS_END_TEMPORARY_DRAINS)
            && given != null
            && TemporaryDrain.isAnyReasonOf(node);
    if (replacesDrain || (drains && !NodeLifecycle.has(node, NodeFlag.DRAIN))) {
      nextState = NodeFlag.UNDRAIN.bit() | (nextState == NoVal.NO_VAL ? 0 : nextState);
    }
    if (drains) {
      flags |= NodeFlag.DRAIN.bit();
      reason = reason == null ? ASAP : reason;
    }
    Node.Builder next =
        node.toBuilder().flags(flags).nextState(nextState).powerAction(command.powerAction());
    if (given != null || node.reason() == null) {
      next.reason(reason == null ? REQUESTED : reason)
          .reasonTime(change.now())
          .reasonUid(command.caller().uid());
    }
    change.put(next.build());
  }

  private static boolean drains(Change change, RebootNodes command) {
    return command.soon() || (command.force() && !change.follows(NodeRule.ONLY_ASAP_REBOOTS_DRAIN));
  }

  private static long nextState(Change change, RebootNodes command) {
    boolean resumes =
        command.soon()
            && command.nextState() == NoVal.NO_VAL
            && change.follows(NodeRule.NEXT_STATE_FOLLOWS_RELEASE)
            && Behaviour.ASAP_REBOOTS_RESUME.in(EmulatedRelease.of(change.config()));
    return resumes ? NodeFlag.RESUME.bit() : command.nextState();
  }

  /** The node's new reason, or null. Only a forced reboot replaces one that protects a job. */
  private static String reasonFor(Change change, RebootNodes command, Node node) {
    if (!runsUnknownWork(change.state(), node)) {
      return command.reason();
    }
    String usual = drains(change, command) ? ASAP : REQUESTED;
    return command.force() ? Objects.requireNonNullElse(command.reason(), usual) : null;
  }

  private static boolean runsUnknownWork(ClusterState state, Node node) {
    return NodeRule.UNKNOWN_WORK_KEEPS_NODES_UP.holdsIn(state)
        && UnknownWork.mayRunOn(state.facts(), node);
  }

  /** True if a node can be told to reboot, or has not come back. */
  public static boolean isDue(ClusterState state, Instant now, Instant listeningSince) {
    Predicate<Node> isLate = isLate(state, now, listeningSince);
    return state.timedNodes().stream().anyMatch(node -> isIdle(state, node) || isLate.test(node));
  }

  private static boolean isIdle(ClusterState state, Node node) {
    long coming = NodeFlag.NO_RESPOND.bit() | NodeFlag.POWERING_UP.bit();
    return NodeLifecycle.has(node, NodeFlag.REBOOT_REQUESTED)
        && state.holdingsOn(node.name()).isEmpty()
        && !runsUnknownWork(state, node)
        && (NodeLifecycle.isDown(node) || !NodeLifecycle.hasAny(node, coming));
  }

  /** With power saving, {@link NodePower} times a reboot for a job, by the node's partitions. */
  private static Predicate<Node> isLate(ClusterState state, Instant now, Instant listeningSince) {
    Function<NodeName, Optional<Duration>> bootTimes = PowerSaving.bootTimes(state);
    return node ->
        NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED)
            && node.powerTime() != null
            && NodePowerUp.isOverdue(state, node, bootTimes.apply(node.name()), now, listeningSince)
            && !(ChangeableFeatures.isRebooting(state, node) && PowerSaving.of(state).isPresent());
  }

  public static void timePassed(Change change, Instant listeningSince) {
    List<Node> asked =
        change.state().timedNodes().stream().filter(node -> isIdle(change.state(), node)).toList();
    List<Node> late =
        change.state().timedNodes().stream()
            .filter(isLate(change.state(), change.now(), listeningSince))
            .toList();
    change.each("rebooting node", asked, Node::name, node -> reboot(change, node));
    change.each("timing out the reboot of node", late, Node::name, node -> giveUp(change, node));
  }

  private static void reboot(Change change, Node node) {
    long flags = (node.flags() & ~NodeFlag.REBOOT_REQUESTED.bit()) | NodeFlag.REBOOT_ISSUED.bit();
    if (change.follows(NodeRule.JOBS_MAY_ASK_FOR_REBOOTS)) {
      flags &= ~NodeFlag.POWERING_UP.bit(); // Both flags together mean a reboot for a job.
    }
    Node.Builder next =
        node.toBuilder()
            .flags(flags)
            .powerTime(change.now())
            .powerAction(null)
            .rebootInDoubt(false);
    NodeTransitions.bring(change, NodeReasons.added(change, next, "reboot issued"), NodeState.DOWN);
    change.owe(PowerActions.reboot(change.state(), node.name(), node.powerAction(), null));
  }

  private static void giveUp(Change change, Node node) {
    long flags = node.flags() & ~(NodeFlag.REBOOT_ISSUED.bit() | NodeFlag.POWERING_UP.bit());
    Node.Builder next = node.toBuilder().flags(flags).powerTime(null);
    forget(change, node.name());
    NodeTransitions.bring(
        change, NodeReasons.added(change, next, "reboot timed out"), NodeState.DOWN);
  }

  /** A node that was told to reboot is back: what it comes to was said with the reboot. */
  static void cameBack(Change change, Node node) {
    forget(change, node.name());
    boolean said = node.nextState() != NoVal.NO_VAL;
    long gone = NodeFlag.REBOOT_ISSUED.bit() | (said ? NodeFlag.DRAIN.bit() : 0);
    Node.Builder next = node.toBuilder().flags(node.flags() & ~gone).nextState(NoVal.NO_VAL);
    if (PlannedOutage.staysDown(node)) {
      change.put(NodeReasons.added(change, next, "reboot complete").build());
    } else {
      change.put(next.build());
    }
  }

  /** Ends the reboot of a node that was brought into service meanwhile; false if it has none. */
  static boolean endInService(Change change, Node node) {
    boolean ends =
        NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED)
            && !NodeLifecycle.isDown(node)
            && change.follows(NodeRule.POWER_AND_REBOOT_STATES_END);
    if (ends) {
      cameBack(change, node);
    }
    return ends;
  }

  /** Returns a node that rebooted unexpectedly, without the reboot that waited for it. */
  static Node happenedAnyway(Change change, Node node) {
    if (NodeLifecycle.has(node, NodeFlag.REBOOT_REQUESTED)
        && change.follows(NodeRule.POWER_AND_REBOOT_STATES_END)
        && Behaviour.UNEXPECTED_REBOOTS_CANCEL_REQUESTS.in(EmulatedRelease.of(change.config()))) {
      cancel(change, node);
      return change.node(node.name()).toBuilder().reason(null).build();
    }
    return node;
  }

  /** A node that is to be powered down is not rebooted. */
  static void abandon(Change change, Node node) {
    long rebooting = NodeFlag.REBOOT_REQUESTED.bit() | NodeFlag.REBOOT_ISSUED.bit();
    if (!NodeLifecycle.hasAny(node, rebooting)
        || !change.follows(NodeRule.POWER_AND_REBOOT_STATES_END)) {
      return;
    }
    forget(change, node.name());
    Node.Builder next =
        node.toBuilder().flags(node.flags() & ~rebooting).reason(null).nextState(NoVal.NO_VAL);
    if (NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED) && NodeLifecycle.isDown(node)) {
      NodeTransitions.bring(change, next, NodeState.IDLE);
    } else {
      change.put(next.build());
    }
  }

  /**
   * A reboot that has timed out leaves its next state, which would undo an administrator's drain.
   * In slurmctld, a power-up also ends that of a reboot that is still to come.
   */
  static void stateUpdated(Change change, Node node, long wanted) {
    boolean ends =
        NodeFlag.POWER_UP.isIn(wanted)
            ? NodeLifecycle.isOff(node)
                || !Behaviour.NEEDLESS_POWER_UPS_KEEP_NEXT_STATE.in(
                    EmulatedRelease.of(change.config()))
            : !NodeLifecycle.hasAny(node, NodeFlag.REBOOT_REQUESTED, NodeFlag.REBOOT_ISSUED);
    if (ends
        && node.nextState() != NoVal.NO_VAL
        && change.follows(NodeRule.UPDATES_END_NEXT_STATES)) {
      change.put(node.toBuilder().nextState(NoVal.NO_VAL).build());
    }
  }

  /** An order that has not reached a node would end the jobs that it gets from now on. */
  static void withdraw(Change change, Node node) {
    if (change.follows(NodeRule.RESUMED_NODES_OWE_NO_REBOOT)
        && !ChangeableFeatures.isRebooting(change.state(), node)
        && NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED)) {
      forget(change, node.name());
    }
  }

  /** Whoever is told later would reboot once more. */
  private static void forget(Change change, NodeName name) {
    for (Effect effect : List.copyOf(change.effectsOf(JobId.of(0)))) {
      if ((effect.kind() == EffectKind.REBOOT && effect.nodes().contains(name))
          || (PowerActions.isReboot(effect) && effect.arguments().get(0).equals(name.value()))) {
        change.settle(effect.id());
      }
    }
  }

  /** scontrol cancel_reboot; null if there was one to cancel. */
  static SlurmError cancel(Change change, Node node) {
    if (!NodeLifecycle.has(node, NodeFlag.REBOOT_REQUESTED)) {
      return SlurmError.ESLURM_INVALID_NODE_STATE;
    }
    boolean drained = node.nextState() != NoVal.NO_VAL && NodeFlag.UNDRAIN.isIn(node.nextState());
    long gone = NodeFlag.REBOOT_REQUESTED.bit() | (drained ? NodeFlag.DRAIN.bit() : 0);
    Node.Builder next = node.toBuilder().flags(node.flags() & ~gone).nextState(NoVal.NO_VAL);
    change.put(drained ? next.reason(null).build() : next.build());
    return null;
  }
}
