package baton.controller.rpc.cluster;

import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.query.LicenseAnswers;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.error.SlurmError;
import baton.protocol.message.LicenseInfoRequest;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;

/** Questions about licences: {@code scontrol show licenses}. */
public final class LicenseHandlers {
  private final RpcContext context;

  public LicenseHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.atOnce(MessageType.REQUEST_LICENSE_INFO, this::all);
  }

  private Answer all(Request request) {
    ClusterState state = context.snapshots().current();
    ClusterFacts facts = state.facts();
    long lastUpdate = ((LicenseInfoRequest) request.body()).lastUpdate();
    if (RequestAuthorization.isCurrent(
        lastUpdate, facts, facts.jobsChanged(), facts.configChanged())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    return context.answer(
        MessageType.RESPONSE_LICENSE_INFO,
        failures -> LicenseAnswers.all(state, context.requester(request, state, 0), failures));
  }
}
