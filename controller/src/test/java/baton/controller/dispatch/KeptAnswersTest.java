package baton.controller.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.dispatch.names.LookupCache;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A name service that is well, fails, and hangs. */
final class KeptAnswersTest {
  private static final InetAddress ONE = address(1);
  private static final InetAddress OTHER = address(2);

  private final HandTime time = new HandTime();
  private final List<Runnable> asked = new ArrayList<>();
  private InetAddress there = ONE;
  private final LookupCache<String, InetAddress> addresses =
      new LookupCache<>(this::find, time, asked::add);

  private static InetAddress address(int last) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }

  private InetAddress find(String host) throws UnknownHostException {
    if (there == null) {
      throw new UnknownHostException(host);
    }
    return there;
  }

  /** All who wait for the name service are answered. */
  private void answer() {
    List<Runnable> all = List.copyOf(asked);
    asked.clear();
    all.forEach(Runnable::run);
  }

  @Test
  void aNodeIsReachedWhereItWasAsLongAsNobodyKnowsBetter() {
    assertEquals(Optional.empty(), addresses.of("n1"), "the name service hangs");
    answer();
    assertEquals(Optional.of(ONE), addresses.of("n1"));
    time.pass(Duration.ofHours(1));
    there = null;
    assertEquals(Optional.of(ONE), addresses.of("n1"));
    answer();
    assertEquals(Optional.of(ONE), addresses.of("n1"), "a failure tells nothing");
    time.pass(Duration.ofSeconds(6));
    there = OTHER;
    assertEquals(Optional.of(ONE), addresses.of("n1"));
    answer();
    assertEquals(Optional.of(OTHER), addresses.of("n1"));
  }

  @Test
  void aHostIsLookedUpOnceAtATime() {
    addresses.of("n1");
    addresses.of("n1");
    addresses.of("n2");
    assertEquals(2, asked.size());
    answer();
    addresses.of("n1");
    assertEquals(0, asked.size());
  }
}
