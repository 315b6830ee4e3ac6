package baton.controller.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class ConnectionLimitTest {
  @Test
  void aPortTakesAnEighthOfALowLimitOfOpenFiles() {
    assertEquals(128, ConnectionLimit.within(1024));
    assertEquals(512, ConnectionLimit.within(4096));
  }

  @Test
  void aHighLimitOrNoneAllowsTheFullNumber() {
    assertEquals(2048, ConnectionLimit.within(65_536));
    assertEquals(2048, ConnectionLimit.within(-1));
  }
}
