package baton.agent.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HardwareIdTest {
  @Test
  void onlyPermanentAddressesOfCardsCount() {
    String links =
        """
        2: eno1: <BROADCAST,SLAVE,UP> mtu 1500 master bond0 \\    link/ether 06:00:00:00:00:09 brd ff:ff:ff:ff:ff:ff permaddr 02:00:00:00:00:01
        3: eno2@if7: <BROADCAST> mtu 1500 state DOWN \\    link/ether 02:00:00:00:00:02 brd ff:ff:ff:ff:ff:ff
        4: podman0: <BROADCAST,UP> mtu 1500 \\    link/ether 06:00:00:00:00:03 brd ff:ff:ff:ff:ff:ff
        5: baton1: <POINTOPOINT,UP> mtu 1420 \\    link/none
        """;
    assertEquals(
        Set.of("02:00:00:00:00:01", "02:00:00:00:00:02"),
        HardwareId.cardsIn(links, name -> name.startsWith("eno")));
  }

  @Test
  void aMachineStaysItselfWhileItsBoardAndOneCardDo(@TempDir Path state) throws IOException {
    Path file = state.resolve("hardware");
    assertEquals("first", new HardwareId("board", Set.of("a")).id(file, "first"));
    assertEquals("first", new HardwareId("board", Set.of("a", "b")).id(file, "other"));
    assertEquals("first", new HardwareId("board", Set.of("b")).id(file, "other"));
    assertEquals("twin", new HardwareId("board", Set.of("c")).id(file, "twin"));
    assertEquals("copy", new HardwareId("another", Set.of("c")).id(file, "copy"));
  }
}
