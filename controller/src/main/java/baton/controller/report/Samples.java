package baton.controller.report;

import java.util.Collection;
import java.util.stream.Collectors;

/** Shortens lists in messages, which must stay readable in a cluster of any size. */
public final class Samples {
  private static final int MOST_WORDS = 20;

  private Samples() {}

  /** Such as {@code n1 n2 and 5 more}; few enough to fit into one answer. */
  public static String of(Collection<?> all) {
    return first(all, MOST_WORDS, " ", " and ");
  }

  /** Such as {@code 2, 3 and 5 more}. */
  public static String withCommas(Collection<?> all, int most) {
    return first(all, most, ", ", " and ");
  }

  /** Such as {@code this is old; that is gone; and 5 more}. */
  public static String withSemicolons(Collection<?> all, int most) {
    return first(all, most, "; ", "; and ");
  }

  private static String first(Collection<?> all, int most, String between, String beforeRest) {
    String first =
        all.stream().limit(most).map(String::valueOf).collect(Collectors.joining(between));
    return all.size() <= most ? first : first + beforeRest + (all.size() - most) + " more";
  }
}
