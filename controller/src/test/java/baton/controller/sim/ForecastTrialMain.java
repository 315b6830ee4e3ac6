package baton.controller.sim;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** {@code ForecastTrialMain FIRST LAST}: the trial of forecasts for these seeds, and its sums. */
public final class ForecastTrialMain {
  private ForecastTrialMain() {}

  /** Exits with 1 after a miss or a falsehood. */
  public static void main(String[] words) {
    Map<String, Integer> sums = new ConcurrentSkipListMap<>();
    AtomicLong next = new AtomicLong(Long.parseLong(words[0]));
    LongStream.rangeClosed(next.get(), Long.parseLong(words[1]))
        .parallel()
        .forEach(_ -> judge(next.getAndIncrement(), sums));
    System.out.println("all: " + sums);
    System.exit(sums.get("misses") + sums.get("falsehoods") == 0 ? 0 : 1);
  }

  private static void judge(long seed, Map<String, Integer> sums) {
    ForecastTrial trial = new ForecastTrial(UnaryOperator.identity());
    trial.judge(seed);
    System.out.println("seed " + seed + ": " + trial.counts);
    trial.misses.forEach(miss -> System.out.println("missed: " + miss));
    trial.falsehoods.forEach(falsehood -> System.out.println("false: " + falsehood));
    trial.counts.forEach((what, count) -> sums.merge(what, count, Integer::sum));
    sums.merge("misses", trial.misses.size(), Integer::sum);
    sums.merge("falsehoods", trial.falsehoods.size(), Integer::sum);
  }
}
