package baton.controller.rpc.cluster;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.query.NodeAnswers;
import baton.controller.query.PartitionAnswers;
import baton.controller.query.Requester;
import baton.controller.rpc.handler.BulkReads;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.ResponseCache;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.node.HostListFunctions;
import baton.controller.rules.node.NodeLists;
import baton.protocol.error.SlurmError;
import baton.protocol.message.HostlistExpansionText;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeInfoRequest;
import baton.protocol.message.NodeInfoSingleRequest;
import baton.protocol.message.PartitionInfoRequest;
import baton.protocol.net.frame.EncodedBody;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.List;
import java.util.Objects;

/** Questions about nodes, partitions, and lists of nodes. */
public final class NodeInfoHandlers {
  private static final long MAX_ANSWER_BYTES = 64L << 20;

  private final RpcContext context;
  private final ResponseCache kept = new ResponseCache(MAX_ANSWER_BYTES);
  private final NodeRowCache rows = new NodeRowCache();

  public NodeInfoHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table, BulkReads reads) {
    table.on(MessageType.REQUEST_NODE_INFO, context.inBulk(reads, this::nodes));
    table.atOnce(MessageType.REQUEST_NODE_INFO_SINGLE, this::node);
    table.atOnce(MessageType.REQUEST_PARTITION_INFO, this::partitions);
    table.atOnce(MessageType.REQUEST_HOSTLIST_EXPANSION, this::expanded);
  }

  private Answer nodes(Request request, BulkReads.View view) {
    NodeInfoRequest asked = (NodeInfoRequest) request.body();
    ClusterState state = view.state();
    Requester requester = context.requester(request, view, asked.showFlags());
    if (NodeAnswers.denied(state, requester)) {
      return Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED);
    }
    ClusterFacts facts = state.facts();
    if (RequestAuthorization.isCurrent(
        asked.lastUpdate(), facts, facts.nodesChanged(), facts.jobsChanged())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    return context.answer(
        MessageType.RESPONSE_NODE_INFO,
        failures ->
            kept.find(state, requester).orElseGet(() -> encode(state, requester, failures)));
  }

  private EncodedBody encode(ClusterState state, Requester requester, Failures failures) {
    EncodedBody body = rows.encode(state, requester, failures).joined();
    ClusterFacts facts = state.facts();
    kept.keep(
        state,
        requester,
        body,
        RequestAuthorization.isCurrent(
            requester.asOf().getEpochSecond(), facts, facts.nodesChanged(), facts.jobsChanged()));
    return body;
  }

  private Answer node(Request request) {
    NodeInfoSingleRequest asked = (NodeInfoSingleRequest) request.body();
    ClusterState state = context.snapshots().current();
    Requester requester = context.requester(request, state, asked.showFlags());
    if (NodeAnswers.denied(state, requester)) {
      return Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED);
    }
    return context.answer(
        MessageType.RESPONSE_NODE_INFO,
        failures -> NodeAnswers.single(state, requester, asked.nodeName(), failures));
  }

  private Answer partitions(Request request) {
    PartitionInfoRequest asked = (PartitionInfoRequest) request.body();
    ClusterState state = context.snapshots().current();
    Requester requester = context.requester(request, state, asked.showFlags());
    if (PartitionAnswers.denied(state, requester)) {
      return Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED);
    }
    ClusterFacts facts = state.facts();
    if (RequestAuthorization.isCurrent(asked.lastUpdate(), facts, facts.partitionsChanged())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    return context.answer(
        MessageType.RESPONSE_PARTITION_INFO,
        failures -> PartitionAnswers.all(state, requester, failures));
  }

  /** Expands a host list's functions, and returns the nodes in the cluster's order. */
  private Answer expanded(Request request) {
    ClusterState state = context.snapshots().current();
    if (NodeAnswers.denied(state, context.requester(request, state, 0))) {
      return Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED);
    }
    String text =
        HostListFunctions.resolved(((HostlistExpansionText) request.body()).text(), state);
    try {
      List<NodeName> nodes = HostList.parse(text).hosts().stream().map(NodeName::of).toList();
      if (nodes.stream().anyMatch(node -> state.order().indexOf(node) < 0)) {
        return Answer.returnCode(SlurmError.ESLURM_INVALID_NODE_NAME);
      }
      return Answer.of(
          MessageType.RESPONSE_HOSTLIST_EXPANSION,
          HostlistExpansionText.builder()
              .text(Objects.toString(NodeLists.counted(state.order(), nodes), ""))
              .build());
    } catch (HostListException notAList) {
      return Answer.returnCode(SlurmError.ESLURM_INVALID_NODE_NAME);
    }
  }
}
