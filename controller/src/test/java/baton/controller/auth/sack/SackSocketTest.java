package baton.controller.auth.sack;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import baton.controller.auth.SignedToken;
import baton.controller.auth.slurm.TestTokens;
import baton.controller.dispatch.HandTime;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SackSocketTest {
  private static final int CREATE = 64001;
  private static final int VERIFY = 64002;
  private static final int SELF = (int) new UnixSystem().getUid();

  @TempDir Path directory;

  private Path path;
  private SackSocket sack;

  @BeforeEach
  void listen() throws IOException {
    path = directory.resolve("sack.socket");
    sack =
        new SackSocket(
            path,
            new SackRequests(
                TestTokens.withKey(directory, TestTokens.KEY, new HandTime()), Optional.empty()));
    sack.look();
  }

  @AfterEach
  void close() {
    sack.close();
  }

  @Test
  void aTokenNamesThePeerAndOnlyItsReaderVerifiesIt() throws IOException {
    String token = create(SELF);
    Map<String, Object> claims = SignedToken.parse(token).orElseThrow().claims();
    assertEquals(SELF, claims.get("uid"));
    assertEquals("sack", claims.get("context"));
    assertEquals("Kg==", claims.get("payload"));
    assertEquals(0, verify(token));
    assertEquals(-1, verify(create(SELF + 1)));
  }

  @Test
  void aMalformedRequestGetsNoAnswer() throws IOException {
    assertEquals(0, ask(7, new byte[0]).remaining());
    assertEquals(0, ask(CREATE, new byte[3]).remaining());
    assertEquals(0, verify(create(SELF)));
  }

  @Test
  void slurmctldKeepsThePathWhileItListens() throws IOException {
    Files.delete(path);
    try (ServerSocketChannel slurmctld = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      slurmctld.bind(UnixDomainSocketAddress.of(path)).configureBlocking(false);
      sack.look();
      sack.look();
      for (int probes = 0; probes < 2; probes++) {
        try (SocketChannel probe = slurmctld.accept()) {
          assertNotNull(probe);
        }
      }
    }
    sack.look();
    sack.look();
    assertEquals(0, verify(create(SELF)));
  }

  private String create(int reader) throws IOException {
    ByteBuffer reply =
        ask(CREATE, ByteBuffer.allocate(9).putInt(reader).putInt(1).put((byte) 42).array());
    return new String(reply.array(), Integer.BYTES, reply.getInt() - 1, US_ASCII);
  }

  private int verify(String token) throws IOException {
    byte[] text = (token + "\0").getBytes(US_ASCII);
    ByteBuffer argument = ByteBuffer.allocate(Integer.BYTES + text.length);
    return ask(VERIFY, argument.putInt(text.length).put(text).array()).getInt();
  }

  private ByteBuffer ask(int type, byte[] arguments) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      ByteBuffer request = ByteBuffer.allocate(10 + arguments.length).putShort((short) 0x2d00);
      channel.write(request.putInt(8 + arguments.length).putInt(type).put(arguments).flip());
      return ByteBuffer.wrap(Channels.newInputStream(channel).readAllBytes());
    }
  }
}
