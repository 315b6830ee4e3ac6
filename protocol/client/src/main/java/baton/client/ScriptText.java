package baton.client;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks a batch script, and finds its #SBATCH lines. */
final class ScriptText {
  /** sbatch also obeys the second, which is obsolete. */
  private static final Pattern DIRECTIVE = Pattern.compile("#(?:SBATCH|SLURM)");

  /** sbatch translates these, even after the first command. */
  private static final Pattern FOREIGN_DIRECTIVE = Pattern.compile("(?m)^#(?:PBS|BSUB)\\s*-.*");

  private ScriptText() {}

  /**
   * The words of all directives. They end at the first line that is neither blank nor a comment.
   */
  static List<String> directives(String script) {
    check(script);
    List<String> words = new ArrayList<>();
    script
        .lines()
        .takeWhile(line -> line.isBlank() || line.stripLeading().startsWith("#"))
        .forEach(line -> split(line, words));
    Matcher foreign = FOREIGN_DIRECTIVE.matcher(script);
    if (foreign.find() && !words.contains("--ignore-pbs")) {
      throw new IllegalArgumentException(
          "baton-client cannot obey '"
              + foreign.group()
              + "'. Use #SBATCH lines, and add #SBATCH --ignore-pbs if this one must stay");
    }
    return words;
  }

  private static void check(String script) {
    if (script.startsWith("\ufeff")) {
      throw new IllegalArgumentException(
          "the script begins with a byte-order mark: save it as UTF-8 without one");
    }
    if (!withoutNul(script).startsWith("#!")) {
      throw new IllegalArgumentException(
          "the script must begin with #! and an interpreter, such as #!/bin/sh");
    }
    if (script.contains("\r\n")) {
      throw new IllegalArgumentException("the script has DOS line ends: save it with LF alone");
    }
  }

  /** Slurm's programs would silently drop all that follows a NUL. */
  static String withoutNul(String text) {
    if (text.indexOf('\0') >= 0) {
      throw new IllegalArgumentException("a job's texts cannot contain a NUL character");
    }
    return text;
  }

  /** Quotes keep a word together, a backslash protects a character, and # begins a comment. */
  private static void split(String line, List<String> words) {
    Matcher directive = DIRECTIVE.matcher(line);
    if (!directive.lookingAt()) {
      return;
    }
    StringBuilder word = new StringBuilder();
    boolean inWord = false;
    boolean escaped = false;
    char quote = 0;
    for (int at = directive.end(); at < line.length(); at++) {
      char next = line.charAt(at);
      boolean plain = quote == 0 && !escaped;
      if (plain && next == '#') {
        break;
      }
      boolean separates = plain && Character.isWhitespace(next);
      if (separates && inWord) {
        words.add(word.toString());
        word.setLength(0);
      }
      inWord = !separates;
      if (!escaped && next == '\\') {
        escaped = true;
      } else if (plain && (next == '"' || next == '\'')) {
        quote = next;
      } else if (!escaped && next == quote) {
        quote = 0;
      } else if (inWord) {
        word.append(next);
        escaped = false;
      }
    }
    if (quote != 0) {
      throw new IllegalArgumentException("a quotation mark is not closed in: " + line);
    }
    if (inWord) {
      words.add(word.toString());
    }
  }
}
