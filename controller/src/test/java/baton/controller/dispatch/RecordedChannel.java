package baton.controller.dispatch;

import baton.controller.dispatch.node.NodeChannel;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnCode;
import baton.protocol.net.client.Delivered;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Keeps what is sent; the test says what came of it. */
public final class RecordedChannel implements NodeChannel {
  /** One message to one node. */
  public record Sent(NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
    public void answer(long code) {
      told.accept(
          node,
          new Replied(
              node.release(),
              MessageType.RESPONSE_SLURM_RC,
              ReturnCode.builder().returnCode(code).build(),
              Optional.empty()));
    }

    /** It was taken, and there is no reply to it. */
    public void take() {
      told.accept(node, new Delivered());
    }

    public void fail(SendFailure.Reason reason) {
      told.accept(node, new SendFailure(reason, "test"));
    }
  }

  private final List<Sent> sent = new ArrayList<>();
  private Runnable onSend = () -> {};

  /** Sets what happens when a message has been taken. */
  public void onSend(Runnable action) {
    onSend = action;
  }

  @Override
  public void send(NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
    sent.add(new Sent(node, message, told));
    onSend.run();
  }

  @Override
  public void sendToAll(
      List<NodeTarget> nodes, Message message, BiConsumer<NodeTarget, SendOutcome> each) {
    nodes.forEach(node -> send(node, message, each));
  }

  public List<Sent> all(MessageType type) {
    return sent.stream().filter(one -> one.message().type() == type).toList();
  }

  public Sent last(MessageType type) {
    List<Sent> all = all(type);
    return all.getLast();
  }
}
