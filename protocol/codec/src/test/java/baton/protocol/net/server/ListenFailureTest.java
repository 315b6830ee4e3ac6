package baton.protocol.net.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.protocol.net.EventLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

/** What an administrator reads when a port is taken. */
final class ListenFailureTest {
  @Test
  void aPortThatIsTakenIsNamed() throws IOException {
    try (ServerSocket other = new ServerSocket(0);
        EventLoops loops = new EventLoops(1)) {
      int port = other.getLocalPort();
      IOException failure =
          assertThrows(
              IOException.class,
              () ->
                  SlurmServer.bind(
                      loops, new InetSocketAddress(port), null, ServerLimits.DEFAULT, null));
      assertEquals(
          "cannot listen on *:"
              + port
              + ": the port is in use by another program (ss -ltnp shows which)",
          failure.getMessage());
    }
    assertEquals("ctl:6817", ListenFailure.text(InetSocketAddress.createUnresolved("ctl", 6817)));
  }
}
