package baton.controller.web.metrics;

import baton.controller.query.tally.JobGroup;
import baton.controller.query.tally.JobTotals;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Turns names that users choose into a bounded set of label values. Those with the most jobs keep
 * their names, and the others share one, so that sums stay right.
 */
final class BoundedNames {
  static final int MOST = 2000;
  static final String OTHERS = "(others)";
  private static final int LONGEST = 128;

  private final Map<String, String> labels = new HashMap<>();

  BoundedNames(JobTotals jobs, Function<JobGroup, String> name) {
    Map<String, Long> sizes = new HashMap<>();
    jobs.rows().forEach(row -> sizes.merge(name.apply(row.group()), row.sum().tasks(), Long::sum));
    sizes.entrySet().stream()
        .sorted(
            Map.Entry.<String, Long>comparingByValue()
                .reversed()
                .thenComparing(Map.Entry.comparingByKey()))
        .limit(MOST)
        .forEach(one -> labels.put(one.getKey(), shortened(one.getKey())));
  }

  String label(String name) {
    return labels.getOrDefault(name, OTHERS);
  }

  /** As it will be on the wire: names that differ only in what is lost must be counted as one. */
  static String shortened(String text) {
    if (text == null) {
      return "";
    }
    String start = text.substring(0, Math.min(text.length(), LONGEST));
    return new String(start.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }
}
