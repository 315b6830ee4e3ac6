package baton.controller.dispatch;

import baton.controller.dispatch.client.ClientChannel;
import baton.controller.dispatch.node.NodeChannel;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Rechecks leadership before each message: the process may have been paused through a failover. A
 * blocked message is guaranteed not to have arrived.
 */
final class Fence {
  private final BooleanSupplier maySend;

  Fence(BooleanSupplier maySend) {
    this.maySend = maySend;
  }

  private static SendFailure heldBack() {
    return new SendFailure(
        SendFailure.Reason.STOPPED, "this controller's leadership is not confirmed");
  }

  NodeChannel before(NodeChannel nodes) {
    return new NodeChannel() {
      @Override
      public void send(NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
        if (maySend.getAsBoolean()) {
          nodes.send(node, message, told);
        } else {
          told.accept(node, heldBack());
        }
      }

      @Override
      public void sendToAll(
          List<NodeTarget> targets, Message message, BiConsumer<NodeTarget, SendOutcome> each) {
        if (maySend.getAsBoolean()) {
          nodes.sendToAll(targets, message, each);
        } else {
          targets.forEach(node -> each.accept(node, heldBack()));
        }
      }
    };
  }

  ClientChannel before(ClientChannel clients) {
    return (String host,
        int port,
        Release release,
        Message message,
        Uid reader,
        boolean replyExpected,
        Consumer<SendOutcome> told) -> {
      if (maySend.getAsBoolean()) {
        clients.send(host, port, release, message, reader, replyExpected, told);
      } else {
        told.accept(heldBack());
      }
    };
  }
}
