package baton.controller.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class WordsTest {
  @Test
  void memoryIsRoundedToItsLargestUnit() {
    assertEquals("0 MiB", Words.memory(0));
    assertEquals("1,000 MiB", Words.memory(1000));
    assertEquals("1.5 GiB", Words.memory(1536));
    assertEquals("203.4 TiB", Words.memory(213_275_136));
  }
}
