package baton.controller.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SamplesTest {
  @Test
  void aListThatFitsIsComplete() {
    assertEquals("1, 2", Samples.withCommas(List.of(1, 2), 2));
    assertEquals("", Samples.withCommas(List.of(), 2));
  }

  @Test
  void theRestIsCounted() {
    assertEquals("1, 2 and 1 more", Samples.withCommas(List.of(1, 2, 3), 2));
    assertEquals("1; 2; and 1 more", Samples.withSemicolons(List.of(1, 2, 3), 2));
    assertEquals("n ".repeat(20) + "and 5 more", Samples.of(Collections.nCopies(25, "n")));
  }
}
