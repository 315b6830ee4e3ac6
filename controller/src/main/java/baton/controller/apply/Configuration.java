package baton.controller.apply;

import baton.controller.apply.accounting.DerivedTimeLimits;
import baton.controller.apply.accounting.MovedLicenses;
import baton.controller.apply.accounting.RelativeQos;
import baton.controller.apply.accounting.UsageRounding;
import baton.controller.apply.accrue.AgeAccrual;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.health.NodePowerUp;
import baton.controller.apply.health.NodeReasons;
import baton.controller.apply.job.BadConstraintsHold;
import baton.controller.apply.job.PartitionOrder;
import baton.controller.apply.job.Priorities;
import baton.controller.apply.job.UnsavedWork;
import baton.controller.apply.node.NodeDevices;
import baton.controller.apply.node.NodeFailure;
import baton.controller.apply.node.ReportedFeatures;
import baton.controller.apply.node.RestoredNodes;
import baton.controller.apply.node.SuspendExclusionUpdates;
import baton.controller.apply.node.TopologyUpdates;
import baton.controller.apply.node.WaitingClients;
import baton.controller.apply.notice.Triggers;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.AdoptFormat;
import baton.controller.command.Configure;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.topology.NodeLookup;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Takes slurm.conf over into the state: at a controller's start and at a reconfigure. */
final class Configuration {

  private Configuration() {}

  static Reply configure(Change change, Configure asked) {
    Reply refusal = refusal(change, asked);
    if (refusal != null) {
      return refusal;
    }
    ClusterConfig before = change.config();
    ClusterConfig config = before;
    if (!OutdatedConf.is(change, asked)) {
      config =
          change.follows(NodeRule.DYNAMIC_NODES_STAY)
              ? DynamicNodes.with(asked.config(), dynamicNodes(change, asked))
              : asked.config();
      OutdatedConf.replace(change, asked.digest());
      OutdatedConf.forgetAgentsFile(change, asked);
    }
    Configure command = asked.toBuilder().config(config).build();
    change.put(config);
    nodes(change, command);
    List<Partition> partitions = List.copyOf(change.partitions().values());
    ConfiguredPartitions.configure(change, command, before);
    TopologyUpdates.reconfigured(change, keepsManualChanges(command));
    RelativeQos.reconfigured(change);
    DerivedTimeLimits.partitionsChanged(change, partitions);
    PartitionOrder.reconfigured(change);
    if (command.start() || hasNewInactiveLimit(change, before)) {
      WaitingClients.listenAnew(change);
    }
    if (!command.start()) {
      Triggers.reconfigured(change);
    }
    if (command.start() && change.facts().keepsPartitions()) {
      // the first start since an import by hand: no node could report until now
      UnsavedWork.awaitNodes(change);
    }
    ClusterFacts facts = change.facts();
    // an import under way was made for the configuration before: its next part is refused
    ClusterFacts.Builder next = facts.toBuilder().importedParts(0);
    if (facts.bootTime() == null || command.start()) {
      next.bootTime(command.time());
    }
    if (command.start()) {
      next.keepsPartitions(false);
    }
    if (facts.nextJobId().value() < config.firstJobId()) {
      next.nextJobId(JobId.of(config.firstJobId()));
    }
    change.put(next);
    ReservationTimes.reconfigured(change);
    NodePowerUp.reconfigured(change);
    SuspendExclusionUpdates.reconfigured(change, before, keepsManualChanges(command));
    RemovedLicenses.holdJobs(change);
    MovedLicenses.follow(change);
    AgeAccrual.reconfigured(change);
    Priorities.configured(change, before, command.start());
    if (command.byAgent() && !config.nodes().equals(before.nodes())) {
      // Jobs that needed a removed machine may fit on its replacement.
      BadConstraintsHold.releaseAll(change);
    } else {
      BadConstraintsHold.releaseFitting(change);
    }
    return Reply.ACCEPTED;
  }

  /** Null if the configuration can be taken. */
  private static Reply refusal(Change change, Configure asked) {
    if (OutdatedConf.isStaleReload(change, asked)) {
      return new Reply.Rejected(
          SlurmError.SLURM_ERROR, "it is outdated. If this repeats, run baton agent status");
    }
    if (!asked.config().topologies().stream().allMatch(NodeLookup::canRead)) {
      return new Reply.Rejected(SlurmError.SLURM_ERROR, "a topology has an invalid host list");
    }
    if (change.follows(NodeRule.UNKNOWN_NODE_STATES_ARE_REFUSED)
        && !asked.config().nodes().stream().allMatch(Configuration::hasKnownState)) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_NODE_STATE);
    }
    String needed = NodesToKeep.objection(change, asked);
    return needed == null ? null : new Reply.Rejected(SlurmError.SLURM_ERROR, needed);
  }

  /** Clients were pinged only as often as the old limit needed, or never. */
  private static boolean hasNewInactiveLimit(Change change, ClusterConfig before) {
    return change.config().inactiveLimitSeconds() != before.inactiveLimitSeconds()
        && change.follows(JobRule.ALLOCATIONS_IN_USE_ARE_NOT_INACTIVE);
  }

  /** No file defines these nodes, so a reconfigure finds their NodeSets by current features. */
  private static List<NodeDefinition> dynamicNodes(Change change, Configure command) {
    return DynamicNodes.of(change.config()).stream()
        .map(definition -> {
          Node node = change.node(definition.name());
          return node == null || keepsManualChanges(command)
              ? definition
              : definition.toBuilder().features(node.featuresAvailable()).build();
        })
        .toList();
  }

  /** An agent reloads whenever a machine changes. That must not end a maintenance window. */
  static boolean keepsManualChanges(Configure command) {
    return command.start() || command.byAgent();
  }

  /** A later format is for good: what was written in it cannot be read by less. */
  static Reply adopt(Change change, AdoptFormat command) {
    Format before = change.facts().format();
    if (!before.atLeast(command.format())) {
      if (!before.atLeast(Format.V5) && command.format().atLeast(Format.V5)) {
        UsageRounding.levelled(change);
      }
      change.put(change.facts().toBuilder().format(command.format()));
    }
    return Reply.ACCEPTED;
  }

  private static void nodes(Change change, Configure command) {
    Set<NodeName> defined = new HashSet<>();
    Map<NodeName, Long> bindsBefore = new HashMap<>();
    if (keepsManualChanges(command) && change.follows(NodeRule.CPU_BIND_OUTLIVES_STARTS)) {
      change.before().config().nodes().forEach(one -> bindsBefore.put(one.name(), one.cpuBind()));
    }
    for (NodeDefinition definition : command.config().nodes()) {
      defined.add(definition.name());
      Node known = change.node(definition.name());
      Node node =
          known == null
              ? created(change, command.config(), definition, command.time())
              : kept(
                  command.start() ? RestoredNodes.atStart(change, known) : known,
                  withCpuBind(known, definition(change, known, definition), bindsBefore),
                  command);
      if (known != null && change.follows(NodeRule.NEW_STATES_IN_THE_FILE_APPLY)) {
        node = ConfiguredStates.applied(change, known.definition(), node);
      }
      node = ReportedFeatures.reconfigured(change.before().config(), command.config(), known, node);
      boolean counted =
          change.follows(JobRule.GRES_ARE_COUNTED)
              && change.attempt(
                  "counting the devices of node",
                  node,
                  Node::name,
                  one -> change.put(NodeDevices.counted(change, command.config(), one)));
      if (!counted) {
        change.put(node);
      }
    }
    List<NodeName> gone = new ArrayList<>();
    for (Node node : change.nodes().values()) {
      if (!defined.contains(node.name())) {
        gone.add(node.name());
      }
    }
    NodeFailure.gone(change, gone);
  }

  static boolean hasKnownState(NodeDefinition definition) {
    long base = definition.state() & NodeFlag.BASE_STATE;
    return Arrays.stream(NodeState.values()).anyMatch(state -> state.value() == base);
  }

  static Node created(Change change, ClusterConfig config, NodeDefinition definition, Instant now) {
    boolean followsCrash =
        change.facts().unsavedAt() != null
            && change.follows(NodeRule.NODES_ADDED_AFTER_A_CRASH_ARE_MARKED);
    // What never had a reason has it from root.
    boolean roots = NodeReasons.areKept(config);
    return Node.builder()
        .name(definition.name())
        .definition(definition)
        .baseState(NodeState.of(definition.state() & NodeFlag.BASE_STATE))
        .flags(definition.state() & ~NodeFlag.BASE_STATE)
        .reason(definition.reason())
        .weight(definition.weight())
        .featuresAvailable(definition.features())
        .featuresActive(ChangeableFeatures.fixedOf(config, definition.features()))
        .addedAt(followsCrash ? now : null)
        .lastResponse(now)
        .registrationOwed(true)
        .reasonUid(roots ? Uid.ROOT : Uid.of(NoVal.NO_VAL))
        .build();
  }

  /** Where a node of the cloud is slurm.conf does not know: that was told since it came up. */
  private static NodeDefinition definition(Change change, Node known, NodeDefinition configured) {
    boolean dynamic =
        NodeLifecycle.has(known, NodeFlag.DYNAMIC_NORM)
            || NodeLifecycle.has(known, NodeFlag.DYNAMIC_FUTURE);
    boolean cloud =
        NodeLifecycle.has(known, NodeFlag.CLOUD)
            && !NodeLifecycle.has(known, NodeFlag.POWERED_DOWN);
    return change.follows(NodeRule.DYNAMIC_NODES_STAY) && (dynamic || cloud)
        ? configured.toBuilder()
            .address(known.definition().address())
            .hostName(known.definition().hostName())
            .build()
        : configured;
  }

  /** A CpuBind that was set by hand stays, unless slurm.conf has changed its own. */
  private static NodeDefinition withCpuBind(
      Node known, NodeDefinition configured, Map<NodeName, Long> bindsBefore) {
    long now = known.definition().cpuBind();
    return now != configured.cpuBind()
            && Objects.equals(bindsBefore.get(known.name()), configured.cpuBind())
        ? configured.toBuilder().cpuBind(now).build()
        : configured;
  }

  private static Node kept(Node known, NodeDefinition definition, Configure command) {
    if (DynamicNodes.isDynamic(definition)) {
      return heardAnew(known.toBuilder().definition(definition), command).build();
    }
    boolean featuresChanged = !Objects.equals(known.definition().features(), definition.features());
    Node.Builder next = known.toBuilder().definition(definition).weight(definition.weight());
    // Features set by hand last until the next reconfiguration.
    if (featuresChanged || !keepsManualChanges(command)) {
      next.featuresAvailable(definition.features()).featuresActive(definition.features());
    }
    // slurmd may have registered its smaller hardware before this reload, and says so only once.
    if (command.byAgent() && NodeLifecycle.has(known, NodeFlag.INVALID_REGISTRATION)) {
      next.registrationOwed(true);
    }
    return heardAnew(next, command).build();
  }

  /** Silence is counted from the controller's start: it was the one that could not listen. */
  private static Node.Builder heardAnew(Node.Builder node, Configure command) {
    return command.start() ? node.lastResponse(command.time()).registrationOwed(true) : node;
  }
}
