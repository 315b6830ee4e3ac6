package baton.controller.rpc.cluster;

import baton.controller.fault.Failures;
import baton.controller.lifecycle.node.HostListFunctions;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.query.Asker;
import baton.controller.query.NodeAnswers;
import baton.controller.query.PartitionAnswers;
import baton.controller.rpc.handler.Asking;
import baton.controller.rpc.handler.BulkReads;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.KeptAnswers;
import baton.controller.rpc.handler.RpcContext;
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

/** Questions about nodes, partitions, and lists of nodes. */
public final class NodeReads {
  private static final long MAX_ANSWER_BYTES = 64L << 20;

  private final RpcContext context;
  private final KeptAnswers kept = new KeptAnswers(MAX_ANSWER_BYTES);
  private final NodeRowCache rows = new NodeRowCache();

  public NodeReads(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table, BulkReads reads) {
    table.on(MessageType.REQUEST_NODE_INFO, context.inBulk(reads, this::nodes));
    table.atOnce(MessageType.REQUEST_NODE_INFO_SINGLE, this::node);
    table.atOnce(MessageType.REQUEST_PARTITION_INFO, this::partitions);
    table.atOnce(
        MessageType.REQUEST_HOSTLIST_EXPANSION, HandlerTable.Standing.UNCONFIGURED, this::expanded);
  }

  private Answer nodes(Request request, BulkReads.View view) {
    NodeInfoRequest asked = (NodeInfoRequest) request.body();
    ClusterState state = view.state();
    Asker asker = context.asker(request, view, asked.showFlags());
    if (NodeAnswers.denied(state, asker)) {
      return Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED);
    }
    ClusterFacts facts = state.facts();
    if (Asking.isCurrent(asked.lastUpdate(), facts, facts.nodesChanged(), facts.jobsChanged())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    return context.answer(
        MessageType.RESPONSE_NODE_INFO,
        failures -> kept.find(state, asker).orElseGet(() -> encode(state, asker, failures)));
  }

  private EncodedBody encode(ClusterState state, Asker asker, Failures failures) {
    EncodedBody body = rows.encode(state, asker, failures).joined();
    ClusterFacts facts = state.facts();
    kept.keep(
        state,
        asker,
        body,
        Asking.isCurrent(
            asker.asOf().getEpochSecond(), facts, facts.nodesChanged(), facts.jobsChanged()));
    return body;
  }

  private Answer node(Request request) {
    NodeInfoSingleRequest asked = (NodeInfoSingleRequest) request.body();
    ClusterState state = context.snapshots().current();
    Asker asker = context.asker(request, state, asked.showFlags());
    if (NodeAnswers.denied(state, asker)) {
      return Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED);
    }
    return context.answer(
        MessageType.RESPONSE_NODE_INFO,
        failures -> NodeAnswers.single(state, asker, asked.nodeName(), failures));
  }

  private Answer partitions(Request request) {
    PartitionInfoRequest asked = (PartitionInfoRequest) request.body();
    ClusterState state = context.snapshots().current();
    Asker asker = context.asker(request, state, asked.showFlags());
    if (PartitionAnswers.denied(state, asker)) {
      return Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED);
    }
    ClusterFacts facts = state.facts();
    if (Asking.isCurrent(asked.lastUpdate(), facts, facts.partitionsChanged())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    return context.answer(
        MessageType.RESPONSE_PARTITION_INFO,
        failures -> PartitionAnswers.all(state, asker, failures));
  }

  /** Lists without functions stand for themselves. */
  private Answer expanded(Request request) {
    ClusterState state = context.snapshots().current();
    if (NodeAnswers.denied(state, context.asker(request, state, 0))) {
      return Answer.returnCode(SlurmError.ESLURM_ACCESS_DENIED);
    }
    String text =
        HostListFunctions.resolved(
            ((HostlistExpansionText) request.body()).text(), state.nodes().values());
    try {
      return Answer.of(
          MessageType.RESPONSE_HOSTLIST_EXPANSION,
          HostlistExpansionText.builder().text(HostList.parse(text).ranged()).build());
    } catch (HostListException notAList) {
      return Answer.returnCode(SlurmError.ESLURM_INVALID_NODE_NAME);
    }
  }
}
