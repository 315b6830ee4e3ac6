package baton.protocol.net.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Connections whose peer has not proven yet who it is. There are places for a few. When they are
 * taken, the address that has most of them gives one up, the one that has waited longest: so nobody
 * keeps others out, however many connections he holds. Thread-safe.
 */
public final class UnauthenticatedConnections {
  private final int places;

  // guarded by this; in the order in which they came
  private final Set<Channel> waiting = new LinkedHashSet<>();

  public UnauthenticatedConnections(int places) {
    this.places = places;
  }

  /** Gives a connection a place, until it {@linkplain #settled has settled} or ends. */
  public void add(Channel next) {
    Channel out;
    synchronized (this) {
      waiting.add(next);
      out = waiting.size() > places ? longestOfTheMost() : null;
      waiting.remove(out);
    }
    ChannelFuture unusedListener = next.closeFuture().addListener(end -> settled(next));
    if (out != null) {
      ChannelFuture unusedEnd = out.close();
    }
  }

  /** It is known who the peer is: the connection needs no place here any more. */
  public synchronized void settled(Channel known) {
    waiting.remove(known);
  }

  private Channel longestOfTheMost() {
    Map<Object, Integer> counts = new HashMap<>();
    waiting.forEach(one -> counts.merge(address(one), 1, Integer::sum));
    int most = counts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    return waiting.stream()
        .filter(one -> counts.get(address(one)) == most)
        .findFirst()
        .orElseThrow();
  }

  /** One that has ended already is from nowhere. */
  private static Object address(Channel channel) {
    SocketAddress from = channel.remoteAddress();
    return from instanceof InetSocketAddress known && known.getAddress() != null
        ? known.getAddress()
        : "";
  }
}
