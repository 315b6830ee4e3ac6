package baton.controller.differential;

import baton.controller.differential.PairPattern.Pair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/**
 * The differences that docs/reference/differences.md lists, each with its reason.
 *
 * <p>A row of its table is {@code | releases | `command` | `line` | reason |}: the releases in
 * which it occurs, or {@code all}; the command as in the session, user first, with {@code *} for
 * any text and {@code ?} for any text within a word; a regular expression found in the differing
 * line. {@code \|} stands for a bar. A reason that begins with {@code now and then:} is about a
 * race inside slurmctld: its row need not be used. One that begins with {@code ends the session:}
 * is about a fault of slurmctld after which the two clusters cannot be compared.
 */
public final class AcceptedDifferences {
  private static final Pattern ROW =
      Pattern.compile(
          "^\\| *(?<releases>all|[0-9. ]+?) *\\| *`(?<command>.*?)` *\\| *`(?<line>.*?)` *\\| *(?<reason>.*?) *\\|$");

  /** The rows below this heading do not apply to written sessions. */
  private static final String RANDOM_HEADING = "## Differences in random sessions";

  private final List<Row> rows = new ArrayList<>();
  private final Set<Row> used = new LinkedHashSet<>();

  /**
   * @param ours if present, {@code line} is slurmctld's alone, and Baton's line must pass this test
   */
  private record Row(
      String text,
      Predicate<SessionLines> commands,
      Pattern line,
      Optional<Predicate<Pair>> ours,
      boolean always,
      boolean ends) {
    boolean expects(Pair pair) {
      return ours.filter(pattern -> pattern.test(pair)).isPresent();
    }

    boolean applies(SessionLines session, String printed) {
      return line.matcher(printed).find() && commands.test(session);
    }
  }

  /**
   * @param release rows of others are left out
   * @throws IOException also when a row gives no reason or no proper pattern
   */
  static AcceptedDifferences read(Path file, String release) throws IOException {
    List<String> lines = Files.readAllLines(file);
    AcceptedDifferences accepted =
        parse(
            file, lines.stream().takeWhile(line -> !line.equals(RANDOM_HEADING)).toList(), release);
    for (Row row : accepted.rows) {
      if (row.ours().isPresent() || row.ends()) {
        throw new IOException(file + ": only random sessions understand this row: " + row.text());
      }
    }
    return accepted;
  }

  /** Like {@link #read}, for the table of random sessions. */
  public static AcceptedDifferences readForRandomSessions(Path file, String release)
      throws IOException {
    List<String> lines =
        Files.readAllLines(file).stream()
            .map(String::strip)
            .dropWhile(line -> !line.equals(RANDOM_HEADING))
            .toList();
    for (String line : lines) {
      if (line.matches("\\|(?! releases |---).*") && !ROW.matcher(line).matches()) {
        throw new IOException(
            file + ": expected '| 22.05 24.11 | `command` | `line` | reason |' in " + line);
      }
    }
    return parse(file, lines, release);
  }

  private static AcceptedDifferences parse(Path file, List<String> lines, String release)
      throws IOException {
    AcceptedDifferences accepted = new AcceptedDifferences();
    for (String text : lines) {
      Matcher row = ROW.matcher(text);
      if (!row.matches()) {
        continue;
      }
      if (row.group("reason").isEmpty()) {
        throw new IOException(file + ": no reason in " + text);
      }
      List<String> releases = List.of(row.group("releases").split(" +"));
      if (!releases.contains("all") && !releases.contains(release)) {
        continue;
      }
      String[] sides = unescape(row.group("line")).split(" => ", 2);
      try {
        accepted.rows.add(
            new Row(
                text,
                CommandPattern.parse(unescape(row.group("command"))),
                Pattern.compile(sides[0]),
                Stream.of(sides).skip(1).findFirst().map(rest -> PairPattern.parse(sides[0], rest)),
                !row.group("reason").startsWith("now and then:"),
                row.group("reason").startsWith("ends the session:")));
      } catch (PatternSyntaxException e) {
        throw new IOException(file + ": " + e.getDescription() + " in " + text, e);
      }
    }
    return accepted;
  }

  /** Whether every line that differs stands in the list. */
  boolean covers(Difference difference) {
    boolean all = true;
    for (String line : difference.expected()) {
      all &= covers(difference.played().command(), line);
    }
    for (String line : difference.actual()) {
      all &= covers(difference.played().command(), line);
    }
    return all;
  }

  /** Whether a row accepts the line after any of these lines of a session. Thread-safe. */
  public boolean acceptsAfter(SessionLines session, String line) {
    return rows.stream()
        .anyMatch(row -> !row.ends() && row.ours().isEmpty() && row.applies(session, line));
  }

  /** Whether a row accepts Baton's line in place of slurmctld's. Thread-safe. */
  public boolean acceptsInstead(SessionLines session, Pair pair) {
    return rows.stream()
        .anyMatch(row -> !row.ends() && row.applies(session, pair.theirs()) && row.expects(pair));
  }

  /** Whether a row about order accepts that the two sides print these lines first. Thread-safe. */
  public boolean acceptsOrder(SessionLines session, Pair pair) {
    return rows.stream()
        .filter(row -> row.line().pattern().startsWith("^first "))
        .anyMatch(row -> row.applies(session, pair.theirs()) && row.expects(pair));
  }

  /** Whether this line, which only slurmctld's side printed, ends the session. Thread-safe. */
  public boolean endsSession(
      SessionLines session, String line, List<String> ours, Function<String, Pair> beside) {
    return rows.stream()
        .filter(row -> row.ends() && row.applies(session, line))
        .anyMatch(row -> row.ours().isEmpty() || ours.stream().map(beside).anyMatch(row::expects));
  }

  /** Rows that no difference needed, though each run should. */
  List<String> unused() {
    return rows.stream().filter(row -> row.always() && !used.contains(row)).map(Row::text).toList();
  }

  private boolean covers(String command, String line) {
    boolean found = false;
    for (Row row : rows) {
      if (row.applies(SessionLines.of(command), line)) {
        used.add(row);
        found = true;
      }
    }
    return found;
  }

  private static String unescape(String text) {
    return text.replace("\\|", "|");
  }
}
