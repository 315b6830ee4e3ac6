package baton.controller.rpc.cluster;

import baton.controller.model.ClusterState;
import baton.controller.query.TopologyAnswers;
import baton.controller.query.TopologyConfigText;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.TopologyConfigResponse;
import baton.protocol.message.TopologyInfoRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;

/** {@code scontrol show topology} and {@code show topoconf}, which any user may run. */
public final class TopologyHandlers {
  private final RpcContext context;

  public TopologyHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.atOnce(MessageType.REQUEST_TOPO_INFO, this::topology);
    table.atOnce(MessageType.REQUEST_TOPO_CONFIG, request -> configuration());
  }

  private Answer topology(Request request) {
    ClusterState state = context.snapshots().current();
    String name = request.body() instanceof TopologyInfoRequest asked ? asked.name() : null;
    return state
        .groups()
        .topologies()
        .named(name)
        .map(topology ->
            Answer.of(MessageType.RESPONSE_TOPO_INFO, TopologyAnswers.of(state, topology)))
        .orElseGet(() -> Answer.returnCode(SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE));
  }

  private Answer configuration() {
    String text = TopologyConfigText.of(context.snapshots().current());
    return Answer.of(
        MessageType.RESPONSE_TOPO_CONFIG, TopologyConfigResponse.builder().config(text).build());
  }
}
