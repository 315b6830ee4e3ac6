package baton.controller.replication.control;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.TlsIdentity;
import baton.controller.replication.peer.PeerNetwork;
import baton.controller.replication.peer.SharedSeal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Administrators ask a controller over its own port, once both sides have proven themselves. */
final class GroupSessionTest {
  /** Long enough that a stranger could not send it. */
  private static final byte[] QUESTION = new byte[3 << 20];

  private final SharedSeal trust = new SharedSeal();
  private PeerNetwork server;

  @BeforeEach
  void start() throws IOException {
    server =
        new PeerNetwork(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new AuthenticatingEndpoint(trust),
            TlsIdentity.none());
    server.become(
        MemberIdentity.found(UUID.randomUUID(), "a", Map.of("a", "127.0.0.1:1"), Instant.now()));
    server.requests().answerAdministrators(CompletableFuture::completedStage);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private List<String> address() {
    return List.of("127.0.0.1:" + server.port());
  }

  @Test
  void anAdministratorAsksAsMuchAsHeLikes() throws IOException {
    try (GroupSession session = GroupSession.open(address(), trust)) {
      assertArrayEquals(QUESTION, session.ask(QUESTION));
      byte[] word = "word".getBytes(StandardCharsets.UTF_8);
      assertArrayEquals(word, session.ask(word));
    }
  }

  @Test
  void whoIsOfAnotherClusterIsTurnedAway() {
    IOException refusal =
        assertThrows(
            IOException.class, () -> GroupSession.open(address(), new SharedSeal()).close());
    assertTrue(refusal.getMessage().contains("unknown, or a replay"), refusal.getMessage());
  }
}
