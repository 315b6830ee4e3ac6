package baton.controller.rules.reservation;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A reservation's QOS or AllowedPartitions: those whose jobs may start in it, or with {@code -} in
 * front of each, those whose jobs may not.
 *
 * @param names without their signs
 * @param except whether all others are meant
 */
public record AllowedNames(List<String> names, boolean except) {
  /** What is in front of a name that is kept out. */
  public static final String EXCEPT = "-";

  private static final AllowedNames ALL = new AllowedNames(List.of(), true);

  public AllowedNames {
    names = List.copyOf(names);
  }

  /** Reads a reservation's text: null allows all, an empty one none. */
  public static AllowedNames of(String text) {
    if (text == null) {
      return ALL;
    }
    List<String> names =
        items(text).stream()
            .map(one -> one.startsWith(EXCEPT) ? one.substring(1) : one)
            .filter(one -> !one.isEmpty())
            .toList();
    return new AllowedNames(names, text.startsWith(EXCEPT));
  }

  /** What stands between the commas of a text, with its signs. */
  public static List<String> items(String text) {
    return Arrays.stream(text.split(",", -1)).filter(one -> !one.isEmpty()).toList();
  }

  public boolean allows(String name) {
    return names.contains(name) != except;
  }

  /** Those of them that pass a test. */
  public AllowedNames only(Predicate<String> kept) {
    return new AllowedNames(names.stream().filter(kept).toList(), except);
  }

  /** The text that reads as these. */
  public String text() {
    return equals(ALL)
        ? null
        : names.stream().map(one -> except ? EXCEPT + one : one).collect(Collectors.joining(","));
  }
}
