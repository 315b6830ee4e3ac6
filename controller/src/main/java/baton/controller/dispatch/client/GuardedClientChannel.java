package baton.controller.dispatch.client;

import baton.controller.dispatch.effect.SingleOutcome;
import baton.controller.fault.Quarantine;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.function.Consumer;

/** A channel that never throws, and tells one outcome of each message whatever goes wrong. */
public final class GuardedClientChannel implements ClientChannel {
  private final ClientChannel channel;
  private final Quarantine quarantine;

  public GuardedClientChannel(ClientChannel channel, Quarantine quarantine) {
    this.channel = channel;
    this.quarantine = quarantine;
  }

  @Override
  public void send(
      String host,
      int port,
      Release release,
      Message message,
      Uid reader,
      boolean replyExpected,
      Consumer<SendOutcome> told) {
    SingleOutcome<SendOutcome> once = new SingleOutcome<>(told);
    try {
      channel.send(host, port, release, message, reader, replyExpected, once);
    } catch (RuntimeException | StackOverflowError thrown) {
      quarantine.failed("sending", message.type(), null, thrown);
      once.accept(new SendFailure(SendFailure.Reason.CLOSED, "sending failed: " + thrown));
    }
  }
}
