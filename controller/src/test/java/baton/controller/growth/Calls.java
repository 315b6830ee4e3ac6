package baton.controller.growth;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How many methods of Baton were called, by classes that {@link CountingLoader} has loaded. For one
 * thread.
 */
public final class Calls {
  /** The lock of the tests that count. They share one counter, so they must take turns. */
  static final String COUNTER = "baton.controller.growth.Calls";

  /** Of so many calls one is looked at, if it is asked where they come from. */
  private static final int SAMPLE = 997;

  private static final int FRAMES = 8;

  private static long count;

  /** How often calls came from where; null unless that is asked. */
  private static Map<String, Integer> samples;

  private Calls() {}

  /** What each of their methods begins with. */
  public static void one() {
    count++;
    if (samples != null && count % SAMPLE == 0) {
      samples.merge(caller(), 1, Integer::sum);
    }
  }

  private static String caller() {
    return Arrays.stream(new Throwable().getStackTrace())
        .skip(2)
        .limit(FRAMES)
        .map(frame -> "\n    " + frame)
        .collect(Collectors.joining());
  }

  /** How many calls some work comes to. */
  static long of(Runnable work) {
    long before = count;
    work.run();
    return count - before;
  }

  /** Where most calls of some work come from. */
  static String mostOf(Runnable work) {
    samples = new HashMap<>();
    work.run();
    String most =
        samples.entrySet().stream()
            .max(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .orElse("");
    samples = null;
    return most;
  }
}
