package baton.controller.differential;

import java.math.BigDecimal;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses a {@code line} of differences.md that has the form {@code A => B IF C && D}. */
public final class PairPattern {
  /** Stands for a field that one side did not print. */
  public static final String ABSENT = "ABSENT";

  /** Stands for a field that one side printed in fewer records of one name than the other. */
  public static final String NO_MORE = "NO_MORE";

  private static final String ANY = "ANY ";
  private static final String QUEUE = "QUEUE ";
  private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?");

  /**
   * A field as slurmctld's side and Baton's printed it.
   *
   * @param agreed the fields of the same record that both sides printed
   * @param output all fields that slurmctld's side printed
   * @param queue the fields of slurmctld's job states when the player last asked for them
   */
  public record Pair(
      String theirs, String ours, List<String> agreed, List<String> output, List<String> queue) {}

  private PairPattern() {}

  static Predicate<Pair> parse(String theirs, String rest) {
    String[] parts = rest.split(" IF | && ", -1);
    // One expression spans both lines, so that B can refer to the groups of A.
    Pattern both = Pattern.compile("(?m)(?:" + theirs + ").*\n.*(?:" + parts[0] + ")");
    return Stream.of(parts)
        .skip(1)
        .map(PairPattern::condition)
        .reduce(pair -> both.matcher(pair.theirs() + "\n" + pair.ours()).find(), Predicate::and);
  }

  private static Predicate<Pair> condition(String text) {
    if (text.startsWith("!" + ANY)) {
      return condition(text.substring(1)).negate();
    }
    if (text.startsWith(ANY)) {
      Predicate<String> field = Pattern.compile(text.substring(ANY.length())).asPredicate();
      return pair -> pair.output().stream().anyMatch(field);
    }
    if (text.startsWith(QUEUE)) {
      Predicate<String> field = Pattern.compile(text.substring(QUEUE.length())).asPredicate();
      return pair -> pair.queue().stream().anyMatch(field);
    }
    return switch (text) {
      case "LARGER" -> pair -> exceeds(pair.ours(), pair.theirs());
      case "SMALLER" -> pair -> exceeds(pair.theirs(), pair.ours());
      default -> {
        Predicate<String> field = Pattern.compile(text).asPredicate();
        yield pair -> pair.agreed().stream().anyMatch(field);
      }
    };
  }

  /** Compares the first number in each value, such as the minimum of a range. */
  private static boolean exceeds(String field, String other) {
    return numberIn(field).anyMatch(one -> numberIn(other).anyMatch(two -> one.compareTo(two) > 0));
  }

  private static Stream<BigDecimal> numberIn(String field) {
    return NUMBER
        .matcher(field.substring(field.indexOf('=') + 1))
        .results()
        .limit(1)
        .map(number -> new BigDecimal(number.group()));
  }
}
