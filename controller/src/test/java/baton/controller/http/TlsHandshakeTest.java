package baton.controller.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.Test;

/** A handshake costs milliseconds, and a thousand clients may begin one at once. */
class TlsHandshakeTest {
  private static final int PATIENCE_MILLIS = 10_000;

  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

  @Test
  void aHealthCheckDoesNotWaitForHandshakes() throws Exception {
    SslContext tls = slowTls();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (HttpEndpoint endpoint =
            HttpEndpoint.start(
                new InetSocketAddress(loopback, 0),
                request -> CompletableFuture.completedStage(HttpAnswer.text("ready")),
                () -> Optional.of(tls));
        Socket greeting = new Socket(loopback, endpoint.address().getPort());
        Socket check = new Socket(loopback, endpoint.address().getPort())) {
      try {
        greeting.getOutputStream().write(hello());
        begun.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        check.setSoTimeout(PATIENCE_MILLIS);
        check.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
        assertEquals("HTTP/1.1 200", new String(check.getInputStream().readNBytes(12), US_ASCII));
      } finally {
        mayEnd.complete(null);
      }
    }
  }

  @Test
  void aClientThatKeepsSendingWhileItWaitsIsDropped() throws Exception {
    mayEnd.complete(null);
    List<Runnable> queue = new ArrayList<>();
    EmbeddedChannel channel = new EmbeddedChannel();
    QueuedTls.offer(channel, slowTls(), queue::add);
    channel.writeInbound(Unpooled.wrappedBuffer(hello()));
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[80 * 1024]));
    assertTrue(channel.isOpen());
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[80 * 1024]));
    assertFalse(channel.isOpen());
    assertEquals(1, queue.size());
  }

  private SslContext slowTls() throws Exception {
    return SslContextBuilder.forServer(new SlowKeys()).sslProvider(SslProvider.JDK).build();
  }

  private static byte[] hello() throws Exception {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);
    byte[] bytes = new byte[hello.flip().remaining()];
    hello.get(bytes);
    return bytes;
  }

  /** Holds a handshake where the server chooses its key. */
  private final class SlowKeys extends X509ExtendedKeyManager {
    @Override
    public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
      begun.complete(null);
      mayEnd.join();
      return null;
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return null;
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return null;
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return null;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return null;
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return null;
    }
  }
}
