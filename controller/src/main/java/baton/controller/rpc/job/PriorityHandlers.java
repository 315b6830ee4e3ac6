package baton.controller.rpc.job;

import baton.controller.model.ClusterState;
import baton.controller.query.AccountingAnswers;
import baton.controller.query.PriorityAnswers;
import baton.controller.query.Requester;
import baton.controller.query.ShareAnswers;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.message.AssociationManagerRequest;
import baton.protocol.message.MessageType;
import baton.protocol.message.PriorityFactorsRequest;
import baton.protocol.message.SharesRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;

/** What makes the priorities of waiting jobs, and who may have how much. */
public final class PriorityHandlers {
  private final RpcContext context;

  public PriorityHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table
        .on(MessageType.REQUEST_PRIORITY_FACTORS, context.afterGroups(this::factors))
        .atOnce(MessageType.REQUEST_SHARE_INFO, this::shares)
        .atOnce(MessageType.REQUEST_ASSOC_MGR_INFO, this::accounting);
  }

  private Answer accounting(Request request) {
    ClusterState state = context.snapshots().current();
    Requester requester = context.requester(request, state, 0);
    AssociationManagerRequest asked = (AssociationManagerRequest) request.body();
    return context.answer(
        MessageType.RESPONSE_ASSOC_MGR_INFO,
        failures -> AccountingAnswers.of(state, requester, asked, failures));
  }

  private Answer shares(Request request) {
    ClusterState state = context.snapshots().current();
    Requester requester = context.requester(request, state, 0);
    SharesRequest asked = (SharesRequest) request.body();
    return context.answer(
        MessageType.RESPONSE_SHARE_INFO,
        failures -> ShareAnswers.of(state, requester, asked, failures));
  }

  private Answer factors(Request request) {
    PriorityFactorsRequest asked = (PriorityFactorsRequest) request.body();
    ClusterState state = context.snapshots().current();
    Requester requester = context.requester(request, state, 0);
    return context.answer(
        MessageType.RESPONSE_PRIORITY_FACTORS,
        failures -> PriorityAnswers.of(state, requester, asked, failures));
  }
}
