package baton.controller.rpc.cluster;

import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import java.util.concurrent.CompletionStage;

/** What an administrator has the controller do: for administrators. */
public final class ClusterControlHandlers {
  private final RpcContext context;

  public ClusterControlHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_RECONFIGURE, this::reconfigure);
    table.on(MessageType.REQUEST_SHUTDOWN, this::shutdown);
    table.on(MessageType.REQUEST_TAKEOVER, this::takeOver);
  }

  private CompletionStage<Answer> reconfigure(Request request) {
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    return context.administration().reconfigure().thenApply(Answer::returnCode);
  }

  private CompletionStage<Answer> takeOver(Request request) {
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    return context.administration().takeOver().thenApply(Answer::returnCode);
  }

  private CompletionStage<Answer> shutdown(Request request) {
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    context.administration().shutdown();
    return Replies.now(Answer.success());
  }
}
