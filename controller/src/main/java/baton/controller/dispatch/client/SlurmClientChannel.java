package baton.controller.dispatch.client;

import baton.controller.dispatch.names.LookupCache;
import baton.protocol.auth.Audience;
import baton.protocol.auth.DigestType;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends to sruns and sallocs as slurmctld does, over a {@link SlurmClient} that it does not close.
 */
public final class SlurmClientChannel implements ClientChannel {
  private final SlurmClient client;
  private final LookupCache<String, InetAddress> addresses;
  private final Supplier<Duration> timeout;

  /**
   * @param timeout MessageTimeout, asked for each message
   */
  public SlurmClientChannel(
      SlurmClient client, LookupCache<String, InetAddress> addresses, Supplier<Duration> timeout) {
    this.addresses = addresses;
    this.client = client;
    this.timeout = timeout;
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
    Optional<InetAddress> address = addresses.of(host);
    if (address.isEmpty()) {
      told.accept(
          new SendFailure(
              SendFailure.Reason.UNREACHABLE, "the address of " + host + " is not known"));
      return;
    }
    SendOptions options =
        new SendOptions(timeout.get(), Audience.only(reader), DigestType.K12, replyExpected, false);
    var _ =
        client
            .send(new InetSocketAddress(address.get(), port), release, message, options)
            .handle((outcome, fault) -> outcome == null ? failed(fault) : outcome)
            .thenAccept(told);
  }

  private static SendOutcome failed(Throwable fault) {
    return new SendFailure(SendFailure.Reason.CLOSED, String.valueOf(fault));
  }
}
