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
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;

/** What anybody may ask of the controller: its configuration and its state. */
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
}
