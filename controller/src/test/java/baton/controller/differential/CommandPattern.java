package baton.controller.differential;

import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Parses the {@code command} column of differences.md into a test of a session's lines. */
final class CommandPattern {
  /** A choice of words, such as {@code <hold|release>}. */
  private static final Pattern CHOICE = Pattern.compile("<[\\w =,:/+-]+(\\|[\\w =,:/+-]+)+>");

  private static final Pattern ANY_CHOICE = Pattern.compile("<[^<>]*\\|[^<>]*>");

  private static final Pattern TOKEN = Pattern.compile(CHOICE.pattern() + "| \\*$|\\p{Punct}");

  private static final String ANY = "ANY ";

  private CommandPattern() {}

  static Predicate<SessionLines> parse(String text) {
    Matcher unreadable = ANY_CHOICE.matcher(CHOICE.matcher(text).replaceAll(""));
    if (unreadable.find()) {
      // Taken literally, it would match no command, and its row would never apply.
      throw new PatternSyntaxException("a choice must have plain words", unreadable.group(), -1);
    }
    List<String> choices = CHOICE.matcher(text).results().map(MatchResult::group).toList();
    for (String choice : choices) {
      // A repeated choice stands for the same word each time.
      if (Collections.frequency(choices, choice) > 1) {
        return Stream.of(choice.substring(1, choice.length() - 1).split("\\|"))
            .map(word -> parse(text.replace(choice, word)))
            .reduce(session -> false, Predicate::or);
      }
    }
    return Stream.of(text.split(" && "))
        .map(CommandPattern::condition)
        .reduce(session -> true, Predicate::and);
  }

  private static Predicate<SessionLines> condition(String text) {
    if (text.startsWith("!")) {
      return condition(text.substring(1)).negate();
    }
    boolean anyJob = text.startsWith(ANY);
    Predicate<List<String>> lines = sequence(anyJob ? text.substring(ANY.length()) : text);
    return session -> lines.test(anyJob ? session.all() : session.own());
  }

  private static Predicate<List<String>> sequence(String text) {
    List<Pattern> commands = Stream.of(text.split(" THEN ")).map(CommandPattern::glob).toList();
    return session -> {
      int found = 0;
      for (String line : session) {
        if (found < commands.size() && commands.get(found).matcher(line).matches()) {
          found++;
        }
      }
      return found == commands.size();
    };
  }

  private static Pattern glob(String text) {
    return Pattern.compile(
        TOKEN.matcher(text).replaceAll(token -> Matcher.quoteReplacement(regexOf(token.group()))));
  }

  private static String regexOf(String token) {
    return switch (token) {
      case "*" -> ".*";
      // The last option of a waiting salloc ends its line.
      case " *" -> "( .*)?";
      case "?" -> "\\S*";
      default ->
          token.length() == 1
              ? "\\" + token
              : token.replace("+", "\\+").replace('<', '(').replace('>', ')');
    };
  }
}
