package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CountSearchTest {
  private static final int[] ALL = IntStream.rangeClosed(1, 16_383).toArray();

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 777, 16_351, 16_352, 16_383})
  void theLargestOfThousandsIsFoundInAFewTries(int room) {
    List<Integer> tried = new ArrayList<>();
    Integer found =
        CountSearch.largest(
            ALL,
            count -> {
              tried.add(count);
              return count <= room ? count : null;
            });
    assertEquals(room, found);
    assertTrue(tried.size() <= CountSearch.ONE_BY_ONE + 14, tried::toString);
  }

  @Test
  void ofAShortListEachIsTried() {
    int[] counts = {1, 2, 4, 8, 16, 32};
    Integer found = CountSearch.largest(counts, count -> count == 16 ? count : null);
    assertEquals(16, found);
    assertNull(CountSearch.largest(counts, count -> null));
  }
}
