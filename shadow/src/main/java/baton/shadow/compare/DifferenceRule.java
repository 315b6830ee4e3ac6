package baton.shadow.compare;

import baton.protocol.type.Release;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;

/**
 * What a kind of difference means. Written as a line of seven parts with bars between them, each of
 * which may be empty but the first three and the last:
 *
 * <pre>verdict | releases | field | where | Baton | slurmctld | reason</pre>
 *
 * @param verdict {@code expected} or {@code explained}
 * @param releases of which it is true; all of them for {@code all}
 * @param field the record's type and the field's path, where {@code *} stands for any text
 * @param where a field of slurmctld's record, {@code =}, and an expression that its whole value
 *     matches; several are joined by {@code and}
 * @param ours an expression that Baton's whole value matches; or {@code bits} and a hexadecimal
 *     number, where both values are numbers that differ in no other bits; or {@code within} and a
 *     number, where both values are lists of numbers that differ by no more than that
 * @param theirs an expression that slurmctld's whole value matches; null if the rule names none
 * @param twin written as {@code as FIELD} in its place: another field of slurmctld's record that
 *     has the same value; null for none
 * @param bits 0 if the rule names none
 * @param margin 0 if the rule names none
 * @param reason for a person
 */
record DifferenceRule(
    Classification verdict,
    Set<Release> releases,
    Pattern field,
    List<Where> where,
    Pattern ours,
    Pattern theirs,
    String twin,
    long bits,
    double margin,
    String reason) {
  private static final int PARTS = 7;
  private static final String BITS = "bits 0x";
  private static final String WITHIN = "within ";
  private static final String TWIN = "as ";
  private static final int HEXADECIMAL = 16;
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");
  private static final Pattern NUMBERS =
      Pattern.compile("\\[[0-9]++\\.[0-9]++(?:, [0-9]++\\.[0-9]++)*+]");

  /** What another field of the record must be. */
  record Where(String field, Pattern value) {
    boolean matches(Object holder) {
      return holder != null
          && value.matcher(RecordFields.text(RecordFields.value(holder, field))).matches();
    }
  }

  /**
   * Reads a line.
   *
   * @throws IllegalArgumentException if it is no rule, with what is wrong
   */
  static DifferenceRule parse(String line) {
    String[] parts = line.split("(?<!\\\\)\\|", -1);
    if (parts.length != PARTS) {
      throw new IllegalArgumentException("has " + parts.length + " parts and not " + PARTS);
    }
    for (int i = 0; i < PARTS; i++) {
      parts[i] = parts[i].strip().replace("\\|", "|");
    }
    Classification verdict = Classification.valueOf(parts[0].toUpperCase(Locale.ROOT));
    if (verdict == Classification.UNEXPLAINED || parts[2].isEmpty() || parts[6].isEmpty()) {
      throw new IllegalArgumentException("explains nothing");
    }
    boolean isAboutBits = parts[4].startsWith(BITS);
    boolean hasMargin = parts[4].startsWith(WITHIN);
    Pattern both = isAboutBits ? NUMBER : hasMargin ? NUMBERS : null;
    String twin = parts[5].startsWith(TWIN) ? parts[5].substring(TWIN.length()) : null;
    return new DifferenceRule(
        verdict,
        releases(parts[1]),
        Pattern.compile(Pattern.quote(parts[2]).replace("*", "\\E.*\\Q")),
        parts[3].isEmpty()
            ? List.of()
            : Arrays.stream(parts[3].split(" and ", -1)).map(DifferenceRule::where).toList(),
        both != null ? both : expression(parts[4]),
        both != null ? both : expression(twin == null ? parts[5] : ""),
        twin,
        isAboutBits ? Long.parseUnsignedLong(parts[4].substring(BITS.length()), HEXADECIMAL) : 0,
        hasMargin ? Double.parseDouble(parts[4].substring(WITHIN.length())) : 0,
        parts[6]);
  }

  private static Set<Release> releases(String text) {
    Set<Release> releases = new TreeSet<>();
    for (String word : text.split(" +", -1)) {
      if (word.equals("all")) {
        return Set.of(Release.values());
      }
      releases.add(
          Release.ofLabel(word)
              .orElseThrow(() -> new IllegalArgumentException(word + " is not a known release")));
    }
    return Collections.unmodifiableSet(releases);
  }

  private static Where where(String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw new IllegalArgumentException(text + " is not FIELD=EXPRESSION");
    }
    return new Where(text.substring(0, equals), expression(text.substring(equals + 1)));
  }

  private static Pattern expression(String text) {
    try {
      return text.isEmpty() ? null : Pattern.compile(text, Pattern.DOTALL);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          text + " is not a valid regular expression: " + e.getDescription(), e);
    }
  }

  /** Whether it is about this difference between answers of a slurmctld of that release. */
  boolean matches(Difference difference, Release release) {
    return releases.contains(release)
        && field.matcher(difference.path()).matches()
        && where.stream().allMatch(one -> one.matches(difference.holder()))
        && (ours == null || ours.matcher(difference.ours()).matches())
        && (theirs == null || theirs.matcher(difference.theirs()).matches())
        && (twin == null
            || new Where(twin, Pattern.compile(difference.theirs(), Pattern.LITERAL))
                .matches(difference.holder()))
        && (bits == 0 || differInBitsAlone(difference))
        && (margin == 0 || areClose(numbers(difference.ours()), numbers(difference.theirs())));
  }

  private boolean areClose(double[] one, double[] other) {
    return one.length == other.length
        && IntStream.range(0, one.length).allMatch(i -> Math.abs(one[i] - other[i]) <= margin);
  }

  private static double[] numbers(String list) {
    return Arrays.stream(list.substring(1, list.length() - 1).split(", ", -1))
        .mapToDouble(Double::parseDouble)
        .toArray();
  }

  private boolean differInBitsAlone(Difference difference) {
    return ((Long.parseLong(difference.ours()) ^ Long.parseLong(difference.theirs())) & ~bits) == 0;
  }
}
