package baton.controller.rpc.cluster;

import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Permission;
import baton.controller.rules.node.SuspendExclusion;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.message.BuildInfoRequest;
import baton.protocol.message.ConfigRequest;
import baton.protocol.message.ControlStatusResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.TokenRequest;
import baton.protocol.message.TokenResponse;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;

/** What anybody may ask of the controller: its configuration, its state, a token. */
public final class ClusterInfoHandlers {
  private static final int FOR_SLURMD = 1;

  private final RpcContext context;

  public ClusterInfoHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.atOnce(MessageType.REQUEST_PING, request -> Answer.success());
    table.atOnce(MessageType.REQUEST_BUILD_INFO, this::configuration);
    table.atOnce(MessageType.REQUEST_CONFIG, this::files);
    table.atOnce(MessageType.REQUEST_CONTROL_STATUS, request -> controlStatus());
    table.atOnce(MessageType.REQUEST_AUTH_TOKEN, HandlerTable.Support.UNCONFIGURED, this::token);
  }

  private Answer configuration(Request request) {
    BuildInfoRequest asked = (BuildInfoRequest) request.body();
    ClusterState state = context.snapshots().current();
    ClusterFacts facts = state.facts();
    if (!context.configuration().isTuned()
        && RequestAuthorization.isCurrent(asked.lastUpdate(), facts, facts.configChanged())) {
      return Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    Requester requester = context.requester(request, state, 0);
    return Answer.of(
        MessageType.RESPONSE_BUILD_INFO,
        context.configuration().shown(facts, requester).toBuilder()
            .suspendExcNodes(SuspendExclusion.NODES.packed(state))
            .suspendExcParts(SuspendExclusion.PARTITIONS.packed(state))
            .suspendExcStates(SuspendExclusion.STATES.packed(state))
            .build());
  }

  private Answer files(Request request) {
    ConfigRequest asked = (ConfigRequest) request.body();
    boolean node = (asked.flags() & FOR_SLURMD) != 0;
    ClusterState state = context.snapshots().current();
    if (!SlurmctldParameters.ENABLE_CONFIGLESS.in(state.config())) {
      return Answer.returnCode(SlurmError.ESLURM_CONFIGLESS_DISABLED);
    }
    if (node && !context.access(request).may(Permission.ACT_FOR_NODES)) {
      return Answer.returnCode(SlurmError.ESLURM_USER_ID_MISSING);
    }
    return Answer.of(
        MessageType.RESPONSE_CONFIG, context.configuration().files(request.release(), node));
  }

  private Answer controlStatus() {
    return Answer.of(
        MessageType.RESPONSE_CONTROL_STATUS,
        ControlStatusResponse.builder()
            .backupIndex(0)
            .controlTime(context.snapshots().current().facts().bootTime().getEpochSecond())
            .build());
  }

  /** Without auth/jwt there are no tokens; up to 22.05 an empty one says so. */
  private Answer token(Request request) {
    TokenRequest asked = (TokenRequest) request.body();
    boolean forAnother =
        asked.userName() != null && !context.access(request).may(Permission.SUBMIT_FOR_OTHERS);
    if (!Behaviour.TOKENS_MAY_BE_EMPTY.in(request.release())) {
      return Answer.returnCode(SlurmError.ESLURM_PLUGIN_NOT_LOADED);
    }
    return forAnother
        ? Answer.returnCode(SlurmError.ESLURM_USER_ID_MISSING)
        : Answer.of(MessageType.RESPONSE_AUTH_TOKEN, TokenResponse.builder().build());
  }
}
