package baton.controller.rules;

import java.util.regex.Pattern;

/** Makes text that users chose harmless where it is shown or pasted. */
public final class SafeText {
  /** What a terminal would obey, or what would reorder or break the line. */
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w./,:=+-]+");

  private SafeText() {}

  /** One line for a terminal; empty for null. */
  public static String printable(String text) {
    return text == null ? "" : UNPRINTABLE.matcher(text).replaceAll("?");
  }

  /** One word of a shell's command line, quoted if it must be. */
  public static String shellWord(String word) {
    return PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
