package baton.protocol.net.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.message.MessageType;
import baton.protocol.net.EventLoops;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A message for which the host has no socket fails, and the failure does not blame the peer. */
class SocketShortageTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** With one connection at a time, a message that never ends would also block the next. */
  private static final SlurmClient.Settings ONE_AT_A_TIME =
      new SlurmClient.Settings(1, 10, 1 << 20, 1 << 20, PATIENCE);

  private static final class FixedCredential implements Authenticator {
    @Override
    public CompletionStage<SealOutcome> seal(Supplier<Bytes> payload, Audience audience) {
      return CompletableFuture.completedStage(AuthSection.munge("credential"));
    }

    @Override
    public CompletionStage<VerifyOutcome> verify(
        AuthSection section, int messageType, List<ByteBuffer> body) {
      throw new AssertionError("no reply can arrive");
    }

    @Override
    public void close() {}
  }

  @Test
  void noFileDescriptorIsFree() throws Exception {
    assertSendsFail(
        () -> {
          throw new ChannelException(new SocketException("Too many open files"));
        },
        "Too many open files");
  }

  @Test
  void noLocalPortIsFree() throws Exception {
    assertSendsFail(
        () ->
            new NioSocketChannel() {
              @Override
              protected boolean doConnect(SocketAddress peer, SocketAddress local)
                  throws BindException {
                throw new BindException("Cannot assign requested address");
              }
            },
        "Cannot assign requested address");
  }

  private static void assertSendsFail(ChannelFactory<NioSocketChannel> sockets, String cause)
      throws Exception {
    InetSocketAddress peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    SendOptions options = SendOptions.to(Audience.anyone()).within(PATIENCE);
    try (EventLoops loops = new EventLoops(1);
        SlurmClient client =
            new SlurmClient(loops, new FixedCredential(), ONE_AT_A_TIME, sockets)) {
      for (int i = 0; i < 2; i++) {
        SendOutcome outcome =
            client
                .send(peer, Release.V24_11, Message.empty(MessageType.REQUEST_PING), options)
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        SendFailure failure = assertInstanceOf(SendFailure.class, outcome);
        assertEquals(SendFailure.Reason.NO_SOCKET, failure.reason());
        assertTrue(failure.reason().isOfTheSender());
        assertFalse(failure.reason().mayHaveArrived());
        assertTrue(failure.detail().endsWith(cause), failure.detail());
      }
    }
  }
}
