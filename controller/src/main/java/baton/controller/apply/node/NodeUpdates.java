package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.NamedNodes;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.apply.health.NodeReasons;
import baton.controller.apply.job.BadConstraintsHold;
import baton.controller.apply.notice.Triggers;
import baton.controller.apply.reservation.PartitionReservations;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.CpuBindFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.fit.ExtraConstraint;
import baton.controller.rules.fit.NodeExtra;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.Set;

/** scontrol update NodeName=…: states, reasons and the rest that an administrator sets. */
public final class NodeUpdates {

  private static final long DRAIN_OR_FAIL = NodeFlag.DRAIN.bit() | NodeFlag.FAIL.bit();
  private static final long POWER = NodeFlag.POWER_UP.bit() | NodeFlag.POWER_DOWN.bit();
  private static final long FORCED_DOWN = NodeFlag.POWER_DOWN.bit() | NodeFlag.POWERED_DOWN.bit();

  private NodeUpdates() {}

  public static Reply update(Change change, UpdateNodes command) {
    if (!change.access(command.caller()).may(Permission.ADMINISTER_CLUSTER)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    for (NodeName name : command.nodes()) {
      if (change.node(name) == null) {
        return Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME);
      }
    }
    SlurmError refusal = PowerRequests.refusal(change.state(), command);
    return refusal == null ? updateKnown(change, command) : Reply.rejected(refusal);
  }

  private static Reply updateKnown(Change change, UpdateNodes command) {
    List<String> addresses = hosts(command.nodeAddresses(), command);
    List<String> hostNames = hosts(command.nodeHostNames(), command);
    boolean unreadable =
        (isGiven(change, command.nodeAddresses()) && addresses == null)
            || (isGiven(change, command.nodeHostNames()) && hostNames == null);
    if (unreadable) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME);
    }
    if (hasInvalidExtra(change, command)) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_EXTRA);
    }
    Triggers.updated(change, command);
    if (change.follows(NodeRule.NODES_FAIL_TOGETHER)) {
      NodeFailure.endJobsOn(change, losingTheirJobs(change, command));
    }
    boolean last = change.follows(NodeRule.REFUSED_NODES_KEEP_WEIGHT_AND_GRES);
    SlurmError note = TopologyUpdates.move(change, command.nodes(), command.topology());
    Set<NodeName> keepFeatures = FeatureUpdates.refusingNodes(change, command);
    int index = 0;
    for (NodeName name : command.nodes()) {
      define(
          change,
          command,
          change.node(name),
          addresses == null ? null : addresses.get(index),
          hostNames == null ? null : hostNames.get(index));
      index++;
      if (!last) {
        SlurmError wrongGres = gres(change, command, change.node(name));
        note = wrongGres == null ? note : wrongGres;
        weigh(change, command, change.node(name));
      }
      boolean unfit =
          change.follows(NodeRule.FEATURES_ARE_CHECKED_IN_NODE_ORDER)
              ? keepFeatures.contains(name)
              : !FeatureUpdates.fit(command, change.node(name));
      describe(change, command, change.node(name), !unfit);
      note = unfit ? SlurmError.ESLURM_ACTIVE_FEATURE_NOT_SUBSET : note;
      if (command.state() != NoVal.NO_VAL) {
        SlurmError refused = changeState(change, command, name);
        note = refused == null ? note : refused;
      }
      boolean power = command.state() != NoVal.NO_VAL && (command.state() & POWER) != 0;
      if (!power || !change.follows(NodeRule.POWER_GOES_AT_ONCE)) {
        forgetReason(change, change.node(name));
      }
    }
    if (command.state() == NodeState.DOWN.value()) {
      NodeTransitions.endDown(change, command.nodes());
    }
    if (last && note == null) {
      note = gresAndWeight(change, command);
    }
    if (FeatureUpdates.areIn(command)) {
      BadConstraintsHold.releaseAll(change);
    }
    PartitionReservations.nodesUpdated(change);
    return note == null ? Reply.ACCEPTED : new Reply.Accepted(note);
  }

  private static boolean hasInvalidExtra(Change change, UpdateNodes command) {
    return ExtraConstraint.isEnabled(change.config())
        && change.follows(SubmissionRule.EXTRA_IS_VALIDATED)
        && NodeExtra.parse(command.extra()).isEmpty();
  }

  /** Nodes that are drained while they boot for a running job, or powered down by force. */
  private static List<NodeName> losingTheirJobs(Change change, UpdateNodes command) {
    long wanted = command.state();
    boolean drains = wanted == NodeFlag.DRAIN.bit() || wanted == NodeFlag.FAIL.bit();
    boolean forces =
        wanted != NoVal.NO_VAL
            && (wanted & FORCED_DOWN) == FORCED_DOWN
            && PowerSaving.of(change.state()).isPresent();
    return command.nodes().stream()
        .map(change::node)
        .filter(node ->
            drains
                ? NodeLifecycle.isOff(node)
                    && isAnother(wanted, node)
                    && Resuming.isAllocated(change, node)
                : forces && !NodeLifecycle.has(node, NodeFlag.POWERING_DOWN))
        .map(Node::name)
        .toList();
  }

  private static boolean isGiven(Change change, String text) {
    return text != null
        && (!text.isEmpty() || change.follows(NodeRule.EMPTY_ADDRESSES_ARE_REFUSED));
  }

  /** One host for each node; null if none are given, or not as many. */
  private static List<String> hosts(String text, UpdateNodes command) {
    HostList hosts = text == null || text.isEmpty() ? null : NamedNodes.hosts(text);
    return hosts == null || hosts.size() != command.nodes().size() ? null : hosts.hosts();
  }

  /** What slurm.conf says of the node, until it is read again. */
  private static void define(
      Change change, UpdateNodes command, Node node, String address, String hostName) {
    NodeDefinition.Builder next = node.definition().toBuilder();
    if (address != null) {
      next.address(address);
    }
    if (hostName != null) {
      next.hostName(hostName);
    }
    if (command.cpuBind() != 0) {
      next.cpuBind(command.cpuBind() == CpuBindFlag.OFF.bit() ? 0 : command.cpuBind());
    }
    change.put(node.toBuilder().definition(next.build()).build());
  }

  /** No node gets the weight if one cannot have the GRES. */
  private static SlurmError gresAndWeight(Change change, UpdateNodes command) {
    SlurmError note = null;
    for (NodeName name : command.nodes()) {
      SlurmError wrong = gres(change, command, change.node(name));
      note = wrong == null ? note : wrong;
    }
    if (note == null) {
      command.nodes().forEach(name -> weigh(change, command, change.node(name)));
    }
    return note;
  }

  private static void weigh(Change change, UpdateNodes command, Node node) {
    if (command.weight() != NoVal.NO_VAL) {
      change.put(node.toBuilder().weight(command.weight()).build());
    }
  }

  /** Where there are devices, none can be added or taken away one by one. */
  private static SlurmError gres(Change change, UpdateNodes command, Node node) {
    if (command.gres() == null) {
      return null;
    }
    NodeDefinition defined =
        node.definition().toBuilder()
            .gres(command.gres().isEmpty() ? null : command.gres())
            .build();
    Node next = node.toBuilder().definition(defined).build();
    if (!change.follows(JobRule.GRES_ARE_COUNTED)) {
      change.put(next);
      return null;
    }
    if (!GresInventory.mayBecome(node, command.gres())) {
      return SlurmError.ESLURM_INVALID_GRES;
    }
    change.put(NodeDevices.updated(change, next));
    return null;
  }

  /** A node that takes work has no reason not to. */
  private static void forgetReason(Change change, Node node) {
    boolean serves = !NodeLifecycle.isDown(node) && (node.flags() & DRAIN_OR_FAIL) == 0;
    boolean hasAny =
        change.follows(NodeRule.AUTHORS_END_WITH_THEIR_REASONS)
            ? NodeReasons.hasReasonOrAuthor(node)
            : node.reason() != null;
    if (serves && hasAny) {
      change.put(NodeReasons.up(change, node.toBuilder()).build());
    }
  }

  /** The texts, numbers and features of a node. */
  private static void describe(
      Change change, UpdateNodes command, Node node, boolean withFeatures) {
    Node.Builder next = node.toBuilder();
    if (withFeatures && FeatureUpdates.areIn(command)) {
      FeatureUpdates.apply(change.config(), command, node, next);
    }
    if (command.reason() != null && !command.reason().isEmpty()) {
      // Health checks repeat their drain, and sinfo -R should show when the fault began.
      boolean repeated =
          command.reason().equals(node.reason()) && !isAnother(command.state(), node);
      if (!repeated || !change.follows(NodeRule.REASONS_LAST_WITH_THEIR_STATE)) {
        next.reason(command.reason()).reasonTime(change.now()).reasonUid(command.caller().uid());
      }
      if (change.follows(NodeRule.UNKNOWN_WORK_IS_ALWAYS_NAMED) && UnknownWork.isOn(node)) {
        next.registrationOwed(true); // if the job still runs, the answer names it again
      }
    }
    if (command.resumeAfterSeconds() != NoVal.NO_VAL) {
      boolean never = command.resumeAfterSeconds() == NoVal.INFINITE;
      next.resumeAfter(never ? null : change.now().plusSeconds(command.resumeAfterSeconds()));
    } else if (isAnother(command.state(), node)
        && change.follows(NodeRule.RESUME_AFTER_IS_FOR_ONE_STATE)) {
      next.resumeAfter(null);
    }
    NodeDescriptions.set(command.comment(), next::comment);
    NodeDescriptions.set(next, command.extra(), command.instanceId(), command.instanceType());
    change.put(next.build());
  }

  private static boolean isAnother(long state, Node node) {
    boolean same =
        (state == NodeState.DOWN.value() && NodeLifecycle.isDown(node))
            || ((state == NodeFlag.DRAIN.bit() || state == NodeFlag.FAIL.bit())
                && NodeLifecycle.hasAny(node, state));
    return state != NoVal.NO_VAL && !same;
  }

  private static SlurmError changeState(Change change, UpdateNodes command, NodeName name) {
    SlurmError refusal = changed(change, command, name);
    if (refusal == null) {
      Reboots.stateUpdated(change, change.node(name), command.state());
      NodeHealth.stateUpdated(change, change.node(name));
    }
    if (refusal != SlurmError.ESLURM_INVALID_NODE_STATE) {
      return refusal;
    }
    boolean isPower = (command.state() & POWER) != 0;
    if (isPower
        && Behaviour.POWER_ACTIONS_HAVE_THEIR_ERROR.in(EmulatedRelease.of(change.config()))) {
      return SlurmError.ESLURM_INVALID_POWER_ACTION;
    }
    if (isPower && !change.follows(NodeRule.POWER_STATES_ARE_TRANSITIONS)) {
      return refusal;
    }
    return Behaviour.NODE_TRANSITIONS_HAVE_THEIR_ERROR.in(EmulatedRelease.of(change.config()))
        ? SlurmError.ESLURM_INVALID_NODE_STATE_TRANSITION
        : refusal;
  }

  private static SlurmError changed(Change change, UpdateNodes command, NodeName name) {
    Node node = change.node(name);
    long wanted = command.state();
    if (wanted == NodeFlag.RESUME.bit()) {
      return Resuming.resume(change, node);
    }
    if (change.follows(NodeRule.UPDATES_FOLLOW_THE_SHOWN_STATE)
        && changesNothing(change, node, wanted)) {
      return null;
    }
    boolean invalid = NodeLifecycle.has(node, NodeFlag.INVALID_REGISTRATION);
    boolean unsuitable = wanted == NodeFlag.UNDRAIN.bit() || wanted == NodeState.IDLE.value();
    if (invalid && unsuitable) {
      return SlurmError.ESLURM_INVALID_NODE_STATE;
    }
    if (wanted == NodeFlag.UNDRAIN.bit()) {
      return Resuming.undrain(change, node);
    }
    if (wanted == NodeFlag.DRAIN.bit() || wanted == NodeFlag.FAIL.bit()) {
      change.put(node.toBuilder().flags((node.flags() & ~DRAIN_OR_FAIL) | wanted).build());
      return null;
    }
    if (wanted == NodeState.DOWN.value()) {
      NodeTransitions.beginDown(change, node.toBuilder());
      return null;
    }
    if (wanted == NodeState.IDLE.value()) {
      return Resuming.idle(change, node);
    }
    if (wanted == NodeState.FUTURE.value()) {
      return future(change, node);
    }
    if (wanted == NodeFlag.REBOOT_CANCEL.bit()) {
      return Reboots.cancel(change, node);
    }
    if (wanted == NodeFlag.NO_RESPOND.bit()) {
      change.put(node.toBuilder().flags(node.flags() | NodeFlag.NO_RESPOND.bit()).build());
      return null;
    }
    return (wanted & POWER) == 0
        ? SlurmError.ESLURM_INVALID_NODE_STATE
        : PowerRequests.update(change, node, wanted, command.powerAction());
  }

  private static boolean changesNothing(Change change, Node node, long wanted) {
    if (node.baseState() == NodeState.FUTURE && node.flags() == 0) {
      return wanted == NodeState.FUTURE.value() || wanted == NodeFlag.UNDRAIN.bit();
    }
    return wanted == NodeState.ALLOCATED.value() && Resuming.isAllocated(change, node);
  }

  private static SlurmError future(Change change, Node node) {
    boolean busy = !change.holdingsOn(node.name()).isEmpty();
    boolean idle = node.baseState() == NodeState.IDLE && !busy;
    if (!NodeLifecycle.isDown(node) && !idle) {
      return SlurmError.ESLURM_INVALID_NODE_STATE;
    }
    NodeTransitions.bring(change, node.toBuilder(), NodeState.DOWN);
    NodeTransitions.bring(
        change, NodeAddresses.released(change, node).toBuilder(), NodeState.FUTURE);
    return null;
  }
}
