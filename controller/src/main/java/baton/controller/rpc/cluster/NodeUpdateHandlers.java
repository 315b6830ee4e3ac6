package baton.controller.rpc.cluster;

import baton.controller.apply.change.Reply;
import baton.controller.apply.node.Reboots;
import baton.controller.command.CreateNodes;
import baton.controller.command.DeleteNodes;
import baton.controller.command.RebootNodes;
import baton.controller.command.SetSuspendExclusions;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.flag.RebootFlag;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.node.NodeSets;
import baton.controller.rules.node.SuspendExclusion;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.RebootNodesRequest;
import baton.protocol.message.SuspendExceptionsRequest;
import baton.protocol.message.UpdateNodeRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Changing, making and deleting nodes: for SlurmUser and root. */
public final class NodeUpdateHandlers {

  private final RpcContext context;

  public NodeUpdateHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_UPDATE_NODE, this::update);
    table.on(MessageType.REQUEST_CREATE_NODE, this::create);
    table.on(MessageType.REQUEST_DELETE_NODE, this::delete);
    table.on(MessageType.REQUEST_REBOOT_NODES, this::reboot);
    table.on(
        MessageType.REQUEST_SET_SUSPEND_EXC_NODES,
        request -> exclude(request, SuspendExclusion.NODES));
    table.on(
        MessageType.REQUEST_SET_SUSPEND_EXC_PARTS,
        request -> exclude(request, SuspendExclusion.PARTITIONS));
    table.on(
        MessageType.REQUEST_SET_SUSPEND_EXC_STATES,
        request -> exclude(request, SuspendExclusion.STATES));
  }

  private CompletionStage<Answer> exclude(Request request, SuspendExclusion key) {
    SuspendExceptionsRequest asked = (SuspendExceptionsRequest) request.body();
    ClusterState state = context.snapshots().current();
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.EACCES);
    }
    if (!state.facts().format().atLeast(Format.V5)) {
      return Replies.refusedNow(SlurmError.ESLURM_NOT_SUPPORTED);
    }
    SetSuspendExclusions command =
        SetSuspendExclusions.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .key(key.setting().name())
            .mode(asked.mode())
            .value(asked.value())
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  private CompletionStage<Answer> update(Request request) {
    UpdateNodeRequest asked = (UpdateNodeRequest) request.body();
    ClusterState state = context.snapshots().current();
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    boolean pairsUp = asked.nodeAddress() != null || asked.nodeHostname() != null;
    List<NodeName> nodes =
        pairsUp ? nodes(asked.nodeNames(), state) : sortedNodes(asked.nodeNames(), state);
    if (nodes.isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_NODE_NAME);
    }
    UpdateNodes command =
        UpdateNodes.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .nodes(nodes)
            .state(asked.nodeState())
            .reason(asked.reason())
            .reasonUid(asked.reasonUserId().value())
            .weight(asked.weight())
            .features(asked.features())
            .featuresActive(asked.activeFeatures())
            .comment(asked.comment())
            .extra(asked.extra())
            .instanceId(asked.instanceId())
            .instanceType(asked.instanceType())
            .topology(asked.topology())
            .gres(asked.gres())
            .nodeAddresses(asked.nodeAddress())
            .nodeHostNames(asked.nodeHostname())
            .resumeAfterSeconds(asked.resumeAfter())
            .cpuBind(asked.cpuBind())
            .powerAction(asked.powerActionName())
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  /** The nodes of a list, or all; none if it cannot be read. */
  private static List<NodeName> nodes(String list, ClusterState state) {
    return "ALL".equalsIgnoreCase(list)
        ? state.order().names()
        : NodeSets.expanded(state, named(list).orElse(List.of()));
  }

  /**
   * The same in slurmctld's order, which decides how the nodes' requeued jobs queue. A list with an
   * unknown name is refused in any order, and may be too long to sort.
   */
  private static List<NodeName> sortedNodes(String list, ClusterState state) {
    List<NodeName> nodes = nodes(list, state);
    boolean areKnown = nodes.stream().allMatch(name -> state.nodes().get(name).isPresent());
    if (!areKnown || "ALL".equalsIgnoreCase(list)) {
      return nodes;
    }
    HostList hosts = HostList.of(nodes.stream().map(NodeName::value).toList());
    return hosts.sorted().hosts().stream().map(NodeName::of).toList();
  }

  /** The nodes of a list; empty if there is none that can be read. */
  private static Optional<List<NodeName>> named(String list) {
    if (list == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(HostList.parse(list).hosts().stream().map(NodeName::of).toList());
    } catch (HostListException | IllegalArgumentException notAList) {
      return Optional.empty();
    }
  }

  private CompletionStage<Answer> create(Request request) {
    ClusterState state = context.snapshots().current();
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (!state.facts().format().atLeast(Format.V5)) {
      return Replies.refusedNow(SlurmError.ESLURM_NOT_SUPPORTED);
    }
    String line = ((UpdateNodeRequest) request.body()).extra();
    List<NodeDefinition> nodes = context.configuration().nodeLineReader().read(line);
    if (nodes.isEmpty()) {
      return Replies.now(
          Replies.refused(
              SlurmError.SLURM_ERROR, "Failed to parse nodeline '%.1000s'".formatted(line)));
    }
    CreateNodes command =
        CreateNodes.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .nodes(nodes)
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  private CompletionStage<Answer> delete(Request request) {
    ClusterState state = context.snapshots().current();
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    String names = ((UpdateNodeRequest) request.body()).nodeNames();
    List<NodeName> nodes = nodes(names, state);
    boolean known = state.facts().format().atLeast(Format.V5);
    if (nodes.isEmpty() || !known) {
      return Replies.now(
          Replies.refused(
              known ? SlurmError.ESLURM_INVALID_NODE_NAME : SlurmError.ESLURM_INVALID_NODE_STATE,
              "failed to delete nodes " + names));
    }
    DeleteNodes command =
        DeleteNodes.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .nodes(nodes)
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  private CompletionStage<Answer> reboot(Request request) {
    RebootNodesRequest asked = (RebootNodesRequest) request.body();
    ClusterState state = context.snapshots().current();
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.EACCES);
    }
    if (!state.facts().format().atLeast(Format.V5)) {
      return Replies.refusedNow(SlurmError.ESLURM_NOT_SUPPORTED);
    }
    List<NodeName> nodes = nodes(asked.nodeList() == null ? "ALL" : asked.nodeList(), state);
    if (nodes.isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_NODE_NAME);
    }
    boolean force = RebootFlag.FORCE.isIn(asked.flags());
    RebootNodes command =
        RebootNodes.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .nodes(nodes)
            .soon(RebootFlag.ASAP.isIn(asked.flags()))
            .force(force)
            .powerAction(asked.powerActionName())
            .nextState(asked.nextState())
            .reason(asked.reason())
            .build();
    List<String> passedOver =
        nodes.stream()
            .flatMap(name -> state.nodes().get(name).stream())
            .filter(node -> Reboots.isPassedOver(node, force))
            .map(node -> node.name().value())
            .toList();
    return context
        .commands()
        .submit(command)
        .thenApply(reply -> rebooted(reply, passedOver, state));
  }

  private static Answer rebooted(Reply reply, List<String> passedOver, ClusterState state) {
    boolean told =
        reply instanceof Reply.Accepted
            && !passedOver.isEmpty()
            && Behaviour.SKIPPED_REBOOTS_ARE_TOLD.in(EmulatedRelease.of(state.config()));
    return told
        ? Replies.refused(
            SlurmError.SLURM_SUCCESS,
            "Skipping reboot of nodes %s due to current node state."
                .formatted(HostList.of(passedOver).ranged()))
        : Replies.done(reply);
  }
}
