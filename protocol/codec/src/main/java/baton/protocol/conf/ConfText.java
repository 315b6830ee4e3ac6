package baton.protocol.conf;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Cuts the content of a configuration file into statements.
 *
 * <p>On each line, what follows a {@code #} is a comment unless an odd number of backslashes stands
 * before it. A line that then ends in an odd number of backslashes (blanks may follow) goes on in
 * the next one, with nothing in between. At last every backslash gives way to the character after
 * it.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/common/parse_config.c.
 */
public final class ConfText {
  private ConfText() {}

  /**
   * UTF-8; a byte that is not part of it becomes U+DC00 + byte, as in strings of the wire, where it
   * turns into that byte again.
   */
  public static String decode(byte[] content) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(content);
    CharBuffer out = CharBuffer.allocate(content.length);
    while (true) {
      CoderResult result = decoder.decode(in, out, true);
      if (!result.isError()) {
        return out.flip().toString();
      }
      for (int i = 0; i < result.length(); i++) {
        out.put((char) (0xdc00 + (in.get() & 0xff)));
      }
    }
  }

  /**
   * What makes a file one that Slurm cannot read at all, and what to do; empty if it is none such.
   * Editors and exports write these, and do not show them.
   */
  static Optional<String> foreign(byte[] content) {
    int first = content.length > 0 ? content[0] & 0xff : 0;
    int second = content.length > 1 ? content[1] & 0xff : 0;
    if (first == 0xef && second == 0xbb) {
      return Optional.of(
          "it begins with a byte-order mark, which Slurm reads as part of the first line:"
              + " save it as UTF-8 without one");
    }
    boolean marked = (first == 0xff && second == 0xfe) || (first == 0xfe && second == 0xff);
    if (marked || has(content, '\0')) {
      return Optional.of("it is in UTF-16 or binary, which Slurm cannot read: save it as UTF-8");
    }
    return has(content, '\r') && !has(content, '\n')
        ? Optional.of("its lines end in CR alone, which Slurm reads as a space: save it with LF")
        : Optional.empty();
  }

  private static boolean has(byte[] content, char wanted) {
    for (byte one : content) {
      if (one == wanted) {
        return true;
      }
    }
    return false;
  }

  /**
   * A character that looks like a blank or a quote and is none to Slurm; empty if there is none.
   */
  public static Optional<String> lookalike(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((Character.isSpaceChar(c) && c != ' ') || c == '\u200b' || c == '\ufeff') {
        return Optional.of(
            "a space character that Slurm does not recognize (U+%04X)".formatted((int) c));
      }
      if (c >= '\u2018' && c <= '\u201f') {
        return Optional.of(
            "a quotation mark that Slurm does not recognize (U+%04X)".formatted((int) c));
      }
    }
    return Optional.empty();
  }

  public static List<ConfLine> statements(Path file, String content) {
    List<ConfLine> statements = new ArrayList<>();
    StringBuilder statement = new StringBuilder();
    int first = 1;
    int number = 0;
    int start = 0;
    while (start < content.length()) {
      int end = content.indexOf('\n', start);
      String line = content.substring(start, end < 0 ? content.length() : end);
      start = end < 0 ? content.length() : end + 1;
      number++;
      line = withoutComment(line);
      int cut = continuation(line);
      statement.append(line, 0, cut < 0 ? line.length() : cut);
      if (cut < 0 || start == content.length()) {
        statements.add(new ConfLine(file, first, number, withoutEscapes(statement)));
        statement.setLength(0);
        first = number + 1;
      }
    }
    return statements;
  }

  private static String withoutComment(String line) {
    int backslashes = 0;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      if (c == '#' && backslashes % 2 == 0) {
        return line.substring(0, i);
      }
      backslashes = c == '\\' ? backslashes + 1 : 0;
    }
    return line;
  }

  /** Where the backslash stands that continues the line, or -1. */
  private static int continuation(String line) {
    int last = line.length() - 1;
    while (last >= 0 && isSpace(line.charAt(last))) {
      last--;
    }
    int backslashes = 0;
    while (last - backslashes >= 0 && line.charAt(last - backslashes) == '\\') {
      backslashes++;
    }
    return backslashes % 2 == 1 ? last : -1;
  }

  private static String withoutEscapes(CharSequence line) {
    StringBuilder text = new StringBuilder(line.length());
    for (int i = 0; i < line.length(); i++) {
      if (line.charAt(i) == '\\') {
        i++;
      }
      if (i < line.length()) {
        text.append(line.charAt(i));
      }
    }
    return text.toString();
  }

  static boolean isSpace(char c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  /**
   * The running hash over lines that slurmctld and slurmd compare (and only log): all bytes of all
   * files, in the order of reading.
   */
  static int hash(int hash, byte[] content) {
    int value = hash;
    for (byte b : content) {
      value ^= b << 8;
      for (int bit = 0; bit < 8; bit++) {
        boolean carry = (value & 0x8000) != 0;
        value <<= 1;
        if (carry) {
          value ^= 4129;
        }
      }
    }
    return value;
  }
}
