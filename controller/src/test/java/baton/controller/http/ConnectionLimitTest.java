package baton.controller.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class ConnectionLimitTest {
  @Test
  void aPortTakesAnEighthOfALowLimitOfOpenFiles() {
    assertEquals(128, ConnectionLimit.within(1024, 2L << 30));
    assertEquals(512, ConnectionLimit.within(4096, 2L << 30));
  }

  @Test
  void aHighLimitOrNoneAllowsTheFullNumber() {
    assertEquals(2048, ConnectionLimit.within(65_536, 2L << 30));
    assertEquals(2048, ConnectionLimit.within(-1, 2L << 30));
  }

  @Test
  void smallHeapHoldsFewerConnections() {
    assertEquals(256, ConnectionLimit.within(65_536, 256L << 20));
    assertEquals(256, ConnectionLimit.within(-1, 256L << 20));
  }
}
