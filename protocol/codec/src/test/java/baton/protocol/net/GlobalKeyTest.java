package baton.protocol.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.AuthenticatorChoice;
import baton.protocol.auth.DigestPolicy;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.MungeAuthenticator;
import baton.protocol.auth.MungeDaemon;
import baton.protocol.auth.MungePool;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.TwoKeyAuthenticator;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageHeader;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.HeaderFlags;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.OutgoingMessage;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.MessageHandler;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import baton.protocol.type.Release;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with a second munge key, as AccountingStoragePass gives it one. */
class GlobalKeyTest {
  private static final int GLOBAL = HeaderFlags.GLOBAL_AUTH_KEY;
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final AtomicBoolean handled = new AtomicBoolean();

  @Test
  void aRequestNeedsTheKeyThatItsHeaderNames(@TempDir Path directory) throws Exception {
    MessageHandler handler =
        request -> {
          handled.set(true);
          return CompletableFuture.completedStage(Answer.of(Message.returnCode(SlurmError.EINVAL)));
        };
    try (MungeDaemon own = MungeDaemon.start(directory.resolve("own"));
        MungeDaemon shared = MungeDaemon.start(directory.resolve("shared"));
        Authenticator both =
            new AuthenticatorChoice(new TwoKeyAuthenticator(of(own), of(shared)), Map.of());
        EventLoops loops = new EventLoops(1);
        SlurmServer server =
            SlurmServer.bind(loops, ANY_PORT, both, ServerLimits.DEFAULT, handler)) {
      assertTrue(isHandled(server, both, 0));
      assertTrue(isHandled(server, both.withGlobalKey(), GLOBAL));
      assertFalse(isHandled(server, both, GLOBAL));
      assertFalse(isHandled(server, both.withGlobalKey(), 0));
    }
  }

  private static Authenticator of(MungeDaemon munged) {
    return new MungeAuthenticator(
        new MungePool(MungePool.Settings.of(munged.authInfo())), DigestPolicy.STRICT);
  }

  private boolean isHandled(SlurmServer server, Authenticator sender, int flags)
      throws IOException {
    int ping = MessageType.REQUEST_PING.number(Release.NEWEST);
    SealOutcome sealed =
        sender
            .seal(ping, List.of(), Audience.anyone(), DigestType.K12)
            .toCompletableFuture()
            .join();
    ByteBuf frame =
        OutgoingMessage.head(
            ByteBufAllocator.DEFAULT,
            Release.NEWEST,
            MessageHeader.builder().messageType(ping).flags(flags),
            Optional.of((AuthSection) sealed),
            0);
    try (Socket socket = new Socket(ANY_PORT.getAddress(), server.address().getPort())) {
      socket.getOutputStream().write(ByteBufUtil.getBytes(frame));
      assertTrue(socket.getInputStream().readAllBytes().length > 0);
    } finally {
      frame.release();
    }
    return handled.getAndSet(false);
  }
}
