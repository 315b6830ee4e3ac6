package baton.controller.rpc.cluster;

import baton.controller.model.ClusterState;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.error.SlurmError;
import baton.protocol.message.BurstBufferInfoResponse;
import baton.protocol.message.BurstBufferStatusResponse;
import baton.protocol.message.FederationRecord;
import baton.protocol.message.FrontEndInfoRequest;
import baton.protocol.message.FrontEndInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;

/**
 * Questions about what a cluster may go without, answered as slurmctld does on a cluster without
 * it: federation, front ends, burst buffers.
 */
public final class UnconfiguredFeatureHandlers {
  private final RpcContext context;

  public UnconfiguredFeatureHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.atOnce(
        MessageType.REQUEST_FRONT_END_INFO, HandlerTable.Support.UNCONFIGURED, this::frontEnds);
    always(
        table,
        MessageType.REQUEST_FED_INFO,
        MessageType.RESPONSE_FED_INFO,
        FederationRecord.builder().build());
    always(
        table,
        MessageType.REQUEST_BURST_BUFFER_INFO,
        MessageType.RESPONSE_BURST_BUFFER_INFO,
        BurstBufferInfoResponse.builder().build());
    always(
        table,
        MessageType.REQUEST_BURST_BUFFER_STATUS,
        MessageType.RESPONSE_BURST_BUFFER_STATUS,
        BurstBufferStatusResponse.builder().build());
  }

  private static void always(
      HandlerTable.Builder table, MessageType question, MessageType answer, Object body) {
    table.atOnce(question, HandlerTable.Support.UNCONFIGURED, request -> Answer.of(answer, body));
  }

  private Answer frontEnds(Request request) {
    ClusterState state = context.snapshots().current();
    if (RequestAuthorization.isCurrent(
        ((FrontEndInfoRequest) request.body()).lastUpdate(), state.facts())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    return Answer.of(
        MessageType.RESPONSE_FRONT_END_INFO,
        FrontEndInfoResponse.builder()
            .lastUpdate(context.requester(request, state, 0).asOf().getEpochSecond())
            .build());
  }
}
