package baton.controller.rpc.cluster;

import baton.controller.dispatch.credential.AddressCredentials;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeAliasAddressesRequest;
import baton.protocol.message.NodeAliasAddressesResponse;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Release;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Where nodes are. From 23.11 on srun and sbcast ask it for cloud and dynamic nodes, of which
 * slurm.conf does not tell, and pass the signed answer on to the nodes that forward for them.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/slurmctld/proc_req.c, src/common/forward.c.
 */
public final class NodeAddressHandlers {
  private final RpcContext context;
  private final NodeTargets targets;
  private final AddressCredentials credentials;
  private final Executor background;

  /**
   * @param background where the name service is waited for
   */
  public NodeAddressHandlers(
      RpcContext context,
      NodeTargets targets,
      AddressCredentials credentials,
      Executor background) {
    this.context = context;
    this.targets = targets;
    this.credentials = credentials;
    this.background = background;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_NODE_ALIAS_ADDRS, this::addresses);
  }

  private CompletionStage<Answer> addresses(Request request) {
    String list = ((NodeAliasAddressesRequest) request.body()).nodeList();
    ClusterState state = context.snapshots().current();
    Release release = request.release();
    return CompletableFuture.supplyAsync(() -> found(state, list), background)
        .thenCompose(nodes -> answer(nodes, release));
  }

  /** Those that are known and have an address, each once. */
  private List<NodeTarget> found(ClusterState state, String list) {
    try {
      return HostList.parse(list == null ? "" : list).hosts().stream()
          .filter(name -> !name.isEmpty())
          .distinct()
          .flatMap(name -> targets.target(state, NodeName.of(name)).stream())
          .toList();
    } catch (HostListException notAList) {
      return List.of();
    }
  }

  private CompletionStage<Answer> answer(List<NodeTarget> nodes, Release release) {
    if (nodes.isEmpty()) {
      return Replies.refusedNow(SlurmError.SLURM_NO_CHANGE_IN_DATA);
    }
    return credentials
        .of(nodes, release)
        .thenApply(signed ->
            signed.isEmpty()
                ? Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_CREDENTIAL)
                : Answer.of(
                    MessageType.RESPONSE_NODE_ALIAS_ADDRS,
                    NodeAliasAddressesResponse.builder().networkCredential(signed.get()).build()));
  }
}
