package baton.protocol.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The table of counts and checks that ends a drill. */
final class Scorecard {
  private static final int EXAMPLES = 5;

  private final StringBuilder table = new StringBuilder();
  private final List<String> failedChecks = new ArrayList<>();

  void count(String what, long number) {
    table.append("%-58s %6d%n".formatted(what, number));
  }

  /** One row for each distinct value. */
  void countEach(String what, Stream<String> values) {
    values
        .collect(Collectors.groupingBy(value -> what + value, TreeMap::new, Collectors.counting()))
        .forEach(this::count);
  }

  /** A drill that did too little proves nothing. */
  void atLeast(long minimum, String what, long number) {
    count(what, number);
    if (number < minimum) {
      failedChecks.add(what);
      table.append("    at least %d are needed%n".formatted(minimum));
    }
  }

  /** A check that fails if there is any violation. */
  void none(String what, Stream<String> violations) {
    List<String> all = violations.toList();
    count(what, all.size());
    if (!all.isEmpty()) {
      failedChecks.add(what);
      all.stream().limit(EXAMPLES).forEach(example -> table.append(example.indent(4)));
    }
  }

  List<String> failedChecks() {
    return failedChecks;
  }

  @Override
  public String toString() {
    return table.toString();
  }
}
