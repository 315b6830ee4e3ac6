package baton.controller.differential;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one command printed in one run only.
 *
 * @param expected lines that slurmctld's client printed and the other did not
 * @param actual lines of the other alone
 */
public record Difference(Played played, List<String> expected, List<String> actual) {
  private static final String ORDER = "the same lines in another order";

  public static Difference between(Played expected, Played actual) {
    List<String> onlyExpected = without(expected.lines(), actual.lines());
    List<String> onlyActual = without(actual.lines(), expected.lines());
    if (onlyExpected.isEmpty()
        && onlyActual.isEmpty()
        && !expected.lines().equals(actual.lines())) {
      onlyActual = List.of(ORDER);
    }
    return new Difference(expected, onlyExpected, onlyActual);
  }

  public boolean isNone() {
    return expected.isEmpty() && actual.isEmpty();
  }

  public boolean isInOrderOnly() {
    return actual.equals(List.of(ORDER));
  }

  private static List<String> without(List<String> lines, List<String> others) {
    Map<String, Integer> left = new HashMap<>();
    others.forEach(line -> left.merge(line, 1, Integer::sum));
    List<String> only = new ArrayList<>();
    for (String line : lines) {
      if (left.merge(line, -1, Integer::sum) < 0) {
        only.add(line);
      }
    }
    return List.copyOf(only);
  }
}
