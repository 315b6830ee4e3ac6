package baton.protocol.net.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnauthenticatedConnectionsTest {
  private static final int PLACES = 4;

  private final UnauthenticatedConnections unauthenticated = new UnauthenticatedConnections(PLACES);

  /** A connection from an address. */
  private static final class From extends EmbeddedChannel {
    private final InetSocketAddress address;

    From(String host) {
      this.address = new InetSocketAddress(host, 4711);
    }

    @Override
    protected SocketAddress remoteAddress0() {
      return address;
    }
  }

  private From come(String host) {
    From next = new From(host);
    unauthenticated.add(next);
    return next;
  }

  @Test
  void whoHoldsMostGivesWayToAnybody() {
    From member = come("10.0.0.1");
    List<From> idle = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      idle.add(come("10.0.0.9"));
    }
    From other = come("10.0.0.2");
    assertEquals(List.of(true, true), List.of(member.isOpen(), other.isOpen()));
    assertEquals(PLACES - 2, idle.stream().filter(From::isOpen).count());
  }

  /** Also from the address of the one who holds all: the last to come is the last to go. */
  @Test
  void theLongestWaitingGoesFirst() {
    for (int i = 0; i < 2 * PLACES; i++) {
      come("10.0.0.9");
    }
    From last = come("10.0.0.9");
    for (int i = 1; i < PLACES; i++) {
      come("10.0.0.9");
    }
    assertEquals(true, last.isOpen());
  }

  @Test
  void whoIsKnownTakesNoPlace() {
    List<From> known = new ArrayList<>();
    for (int i = 0; i < 10 * PLACES; i++) {
      From next = come("10.0.0.1");
      unauthenticated.settled(next);
      known.add(next);
    }
    assertEquals(10L * PLACES, known.stream().filter(From::isOpen).count());
  }
}
