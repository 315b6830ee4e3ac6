package baton.shadow.compare;

import baton.protocol.type.Release;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What is known of differences: the first rule that is about one judges it. Immutable. */
public final class DifferenceRules {
  private static final String FILE = "rules.txt";

  private final List<DifferenceRule> rules;

  private DifferenceRules(List<DifferenceRule> rules) {
    this.rules = List.copyOf(rules);
  }

  /** Those that come with Baton. */
  public static DifferenceRules own() {
    try (InputStream in = DifferenceRules.class.getResourceAsStream(FILE)) {
      return parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(FILE, e);
    }
  }

  /**
   * Reads rules, one a line; empty lines and those that begin with # are for people.
   *
   * @throws IllegalArgumentException for a line that is none, with its number
   */
  static DifferenceRules parse(String text) {
    List<DifferenceRule> rules = new ArrayList<>();
    int number = 0;
    for (String line : text.split("\n", -1)) {
      number++;
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      try {
        rules.add(DifferenceRule.parse(line));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + number + " " + e.getMessage(), e);
      }
    }
    return new DifferenceRules(rules);
  }

  /** The rule about a difference; empty if nobody has explained it. */
  Optional<DifferenceRule> about(Difference difference, Release release) {
    return rules.stream().filter(rule -> rule.matches(difference, release)).findFirst();
  }

  /** The rules in their order. */
  List<DifferenceRule> all() {
    return rules;
  }
}
