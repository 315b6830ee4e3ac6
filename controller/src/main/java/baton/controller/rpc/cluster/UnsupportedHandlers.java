package baton.controller.rpc.cluster;

import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;

/**
 * What cannot be asked of this controller: each message gets the error that slurmctld gives where
 * the feature is not there, after the check of who asks. Nothing is left without an answer.
 */
public final class UnsupportedHandlers {
  private final RpcContext context;

  public UnsupportedHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    allocations(table);
    administration(table);
    rest(table);
  }

  private static void allocations(HandlerTable.Builder table) {
    all(table, SlurmError.ESLURM_NOT_SUPPORTED, MessageType.REQUEST_STEP_BY_CONTAINER_ID);
  }

  private void administration(HandlerTable.Builder table) {
    unconfigured(table, MessageType.REQUEST_CONTROL, SlurmError.ESLURM_DISABLED);
    unconfigured(table, MessageType.REQUEST_UPDATE_FRONT_END, SlurmError.ESLURM_INVALID_NODE_NAME);
  }

  /** What slurmdbd and a backup tell of their own failures: no trigger waits for them here. */
  private void rest(HandlerTable.Builder table) {
    table.atOnce(
        MessageType.REQUEST_TRIGGER_PULL,
        HandlerTable.Support.UNCONFIGURED,
        request ->
            Answer.returnCode(
                context.access(request).may(Permission.ACT_FOR_NODES)
                    ? SlurmError.SLURM_SUCCESS
                    : SlurmError.ESLURM_USER_ID_MISSING));
  }

  private static void all(HandlerTable.Builder table, SlurmError error, MessageType... types) {
    for (MessageType type : types) {
      table.atOnce(type, HandlerTable.Support.REFUSED, request -> Answer.returnCode(error));
    }
  }

  private void unconfigured(HandlerTable.Builder table, MessageType type, SlurmError error) {
    table.atOnce(
        type,
        HandlerTable.Support.UNCONFIGURED,
        request -> privileged(request, SlurmError.ESLURM_USER_ID_MISSING, error));
  }

  private Answer privileged(Request request, SlurmError others, SlurmError error) {
    return Answer.returnCode(
        context.access(request).may(Permission.ADMINISTER_CLUSTER) ? error : others);
  }
}
