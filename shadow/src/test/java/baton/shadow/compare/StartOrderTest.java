package baton.shadow.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StartOrderTest {
  private static final int JOBS = 1000;

  /** Pairs that were chosen by their starts made unrelated orders look opposed: a third agreed. */
  @Test
  void unrelatedOrdersAgreeInHalfOfAllPairs() {
    List<Integer> theirs = shuffled(1);
    assertEquals(50, percentInTheSameOrder(theirs, shuffled(2)), 4);
    assertEquals(100, percentInTheSameOrder(theirs, theirs));
    assertEquals(0, percentInTheSameOrder(theirs, theirs.stream().map(at -> JOBS - at).toList()));
  }

  private static List<Integer> shuffled(long seed) {
    List<Integer> seconds = new ArrayList<>(IntStream.range(0, JOBS).boxed().toList());
    Collections.shuffle(seconds, new Random(seed));
    return seconds;
  }

  private static double percentInTheSameOrder(List<Integer> theirs, List<Integer> ours) {
    StartOrder order = new StartOrder();
    Decisions decisions = Decisions.NONE;
    List<Integer> asBothHaveStarted =
        IntStream.range(0, JOBS)
            .boxed()
            .sorted(Comparator.comparingInt(job -> Math.max(theirs.get(job), ours.get(job))))
            .toList();
    for (int job : asBothHaveStarted) {
      Decisions.Decision both =
          new Decisions.Decision(
              Integer.toString(job),
              "main",
              "alice",
              Instant.EPOCH,
              Instant.ofEpochSecond(theirs.get(job)),
              "n1",
              Instant.ofEpochSecond(ours.get(job)),
              "n1");
      decisions = decisions.and(both, order.add(job, both), Duration.ZERO);
    }
    return decisions.all().inTheSameOrder();
  }
}
