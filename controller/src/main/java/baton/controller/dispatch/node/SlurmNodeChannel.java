package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.CredentialSigner;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.NodeTree;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.client.TreeOptions;
import baton.protocol.net.frame.Message;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Sends as slurmctld does, over a {@link SlurmClient} that it does not close. */
public final class SlurmNodeChannel implements NodeChannel {
  private final SlurmClient client;
  private final NodeTree tree;
  private final Supplier<TreeOptions> options;
  private final CredentialSigner signer;

  /**
   * @param options asked for each message, since a reconfiguration changes them
   */
  public SlurmNodeChannel(
      SlurmClient client, Supplier<TreeOptions> options, CredentialSigner signer) {
    this.signer = signer;
    this.client = client;
    this.tree = new NodeTree(client);
    this.options = options;
  }

  @Override
  public void send(NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
    TreeOptions now = options.get();
    boolean answered = !NodeOrders.isUnanswered(message);
    SendOptions direct =
        new SendOptions(now.timeout(), now.audience(), now.digest(), answered, answered);
    var _ =
        client
            .send(node.address(), node.release(), signer.packed(message), direct)
            .handle((outcome, fault) -> outcome == null ? failed(fault) : outcome)
            .thenAccept(outcome -> told.accept(node, outcome));
  }

  @Override
  public void sendToAll(
      List<NodeTarget> nodes, Message message, BiConsumer<NodeTarget, SendOutcome> each) {
    if (NodeOrders.isUnanswered(message)) {
      // who reboots gives no answer, and passes nothing on
      nodes.forEach(node -> send(node, message, each));
      return;
    }
    var _ = tree.send(nodes, signer.packed(message), options.get(), each);
  }

  private static SendOutcome failed(Throwable fault) {
    return new SendFailure(SendFailure.Reason.CLOSED, String.valueOf(fault));
  }
}
