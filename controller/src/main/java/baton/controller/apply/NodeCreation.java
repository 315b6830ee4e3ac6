package baton.controller.apply;

import baton.controller.apply.accounting.RelativeQos;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.job.BadConstraintsHold;
import baton.controller.apply.node.NodeDevices;
import baton.controller.apply.node.Registration;
import baton.controller.apply.node.TopologyUpdates;
import baton.controller.apply.notice.Triggers;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.CreateNodes;
import baton.controller.command.NodeRegistered;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.node.NodeSets;
import baton.controller.rules.setting.Settings;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Creates dynamic nodes, for {@code scontrol create node} and {@code slurmd -Z}. They go to the end
 * of the node order, so the nodes of a running job keep theirs (ADR 0068).
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_mgr.c, src/common/node_conf.c.
 */
final class NodeCreation {
  private static final Reply WRONG_PLUGIN =
      new Reply.Rejected(
          SlurmError.ESLURM_ACCESS_DENIED, "Node creation only compatible with select/cons_tres");

  private NodeCreation() {}

  static Reply create(Change change, CreateNodes command) {
    if (!change.access(command.caller()).may(Permission.ADMINISTER_CLUSTER)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (!hasConsTres(change)) {
      return WRONG_PLUGIN;
    }
    Release release = EmulatedRelease.of(change.config());
    Map<NodeName, NodeDefinition> nodes = new LinkedHashMap<>();
    for (NodeDefinition node : command.nodes()) {
      boolean isCloud = NodeFlag.CLOUD.isIn(node.state()) && Configuration.hasKnownState(node);
      if (node.state() != NodeState.FUTURE.value() && !isCloud) {
        return wrongState(release);
      }
      SlurmError error = refusal(change, node.name(), nodes.size());
      if (error == null) {
        nodes.put(node.name(), node);
      } else if (error == SlurmError.ESLURM_INVALID_NODE_NAME) {
        return Reply.rejected(error);
      } else if (Behaviour.NODE_CREATION_REPORTS_ERRORS.in(release)) {
        String text =
            error == SlurmError.ESLURM_NODE_TABLE_FULL
                ? "Unable to add node, node table is full"
                : "Node already exists in the node table";
        return new Reply.Rejected(error, text + " (" + node.name() + ")");
      }
    }
    if (!TopologyUpdates.fit(change, nodes.values())) {
      return new Reply.Rejected(
          SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE,
          "Requested topology configuration is not available ("
              + nodes.keySet().iterator().next()
              + ")");
    }
    add(change, nodes.values());
    Triggers.nodesEdited(change);
    BadConstraintsHold.releaseFitting(change);
    return Reply.ACCEPTED;
  }

  /** Applies a registration, after creating the node if it is that of a new slurmd -Z. */
  static Reply register(Change change, NodeRegistered command) {
    NodeName name = command.registration().node();
    Node known = change.node(name);
    if (command.dynamicNode() != null && known == null) {
      if (!hasConsTres(change)) {
        return WRONG_PLUGIN;
      }
      SlurmError error = refusal(change, name, 0);
      if (error != null) {
        return Reply.rejected(error);
      }
      add(change, List.of(registering(change, command)));
      Node node = change.node(name);
      if (node.reason() != null) {
        change.put(
            node.toBuilder()
                .reasonTime(change.now())
                .reasonUid(change.config().slurmUserUid())
                .build());
      }
    }
    Reply reply = Registration.registered(change, command);
    if (mayOfferMore(known, change.node(name))) {
      BadConstraintsHold.releaseFitting(change);
    }
    return reply;
  }

  /** Only slurmd knows a node's changeable features and the details of its devices. */
  private static boolean mayOfferMore(Node before, Node node) {
    return node != null
        && (before == null
            || !Objects.equals(before.featuresAvailable(), node.featuresAvailable())
            || !Objects.equals(before.featuresActive(), node.featuresActive())
            || !before.gres().equals(node.gres()));
  }

  /** The node is where it registers from. Of its line's states, only DOWN and DRAIN count. */
  private static NodeDefinition registering(Change change, NodeRegistered command) {
    NodeDefinition node = command.dynamicNode();
    boolean isOut =
        node.state() == NodeState.DOWN.value()
            || (NodeFlag.DRAIN.isIn(node.state()) && Configuration.hasKnownState(node));
    boolean hasReason =
        isOut && Behaviour.DYNAMIC_NODES_SET_REASONS.in(EmulatedRelease.of(change.config()));
    return node.toBuilder()
        .name(command.registration().node())
        .topology(TopologyUpdates.fit(change, List.of(node)) ? node.topology() : null)
        .address(command.address())
        .hostName(command.registration().hostName())
        .state(isOut ? node.state() : NodeState.UNKNOWN.value())
        .reason(hasReason ? node.reason() : null)
        .build();
  }

  private static boolean hasConsTres(Change change) {
    return "select/cons_tres".equals(change.config().selectType());
  }

  private static Reply wrongState(Release release) {
    String states =
        Behaviour.NODES_MAY_BE_EXTERNAL.in(release)
            ? "State=FUTURE, CLOUD, or EXTERNAL"
            : "State=FUTURE and State=CLOUD";
    return new Reply.Rejected(
        SlurmError.ESLURM_INVALID_NODE_STATE,
        "Only " + states + " allowed for nodes created by scontrol");
  }

  /** Returns null if the node can be created after {@code earlier} others of the same command. */
  private static SlurmError refusal(Change change, NodeName name, int earlier) {
    if (name == null || NodeSets.members(change.config(), name.value()).isPresent()) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    if (change.node(name) != null) {
      return SlurmError.ESLURM_NODE_ALREADY_EXISTS;
    }
    return change.order().size() + earlier < Settings.MAX_NODE_COUNT.in(change.config())
        ? null
        : SlurmError.ESLURM_NODE_TABLE_FULL;
  }

  private static void add(Change change, Collection<NodeDefinition> definitions) {
    List<NodeDefinition> nodes =
        definitions.stream()
            .map(node -> node.toBuilder().state(node.state() | NodeFlag.DYNAMIC_NORM.bit()).build())
            .toList();
    ClusterConfig config = DynamicNodes.withCreated(change.config(), nodes);
    change.put(config);
    for (NodeDefinition definition : nodes) {
      // slurmctld clears a reason's user when a node comes up, and a new slurmd -Z is up already
      Node node =
          Configuration.created(change, config, definition, change.now()).toBuilder()
              .createdAtRuntime(true)
              .lastBusy(NodeFlag.CLOUD.isIn(definition.state()) ? change.now() : null)
              .reasonUid(Uid.ROOT)
              .build();
      change.put(NodeDevices.counted(change, config, node));
    }
    for (Partition partition : List.copyOf(change.partitions().values())) {
      Partition grown = DynamicNodes.withCreated(config, partition, nodes);
      if (!grown.equals(partition)) {
        change.put(grown);
      }
    }
    RelativeQos.nodesChanged(change);
    ReservationTimes.reconfigured(change);
  }
}
