package baton.dist.top;

import baton.controller.rules.SafeText;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/** Values as text for a terminal. */
final class Cells {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
  private static final long MINUTE = 60;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final long MIB_PER_GIB = 1024;

  private Cells() {}

  /** All text from the controllers passes through here. Null is empty. */
  static AttributedString text(String text, AttributedStyle style) {
    return new AttributedString(SafeText.printable(text), style);
  }

  static AttributedString text(String text) {
    return text(text, AttributedStyle.DEFAULT);
  }

  /** Pads to the width, or cuts and marks the cut with {@code +} as Slurm's commands do. */
  static AttributedString fit(AttributedString text, int width) {
    AttributedString shown = text;
    if (text.columnLength() > width) {
      shown = join(text.columnSubSequence(0, Math.max(0, width - 1)), text(width > 0 ? "+" : ""));
    }
    return join(shown, text(" ".repeat(Math.max(0, width - shown.columnLength()))));
  }

  static AttributedString join(AttributedString... parts) {
    return AttributedString.join(AttributedString.EMPTY, parts);
  }

  static AttributedString restyled(AttributedString text, AttributedStyle style) {
    return new AttributedString(text.toString(), style);
  }

  /** A state of a job or a node, in its colour. */
  static AttributedString state(String state) {
    AttributedStyle plain = AttributedStyle.DEFAULT;
    return text(
        state,
        switch (state.toLowerCase(Locale.ROOT)) {
          case "running", "allocated", "mixed" -> plain.foreground(AttributedStyle.GREEN);
          case "pending", "suspended", "draining", "drained" ->
              plain.foreground(AttributedStyle.YELLOW);
          case "failed", "timeout", "node_fail", "out_of_memory", "down" ->
              plain.foreground(AttributedStyle.RED);
          default -> plain;
        });
  }

  /** As squeue prints it. */
  static String duration(long seconds) {
    String rest =
        String.format(Locale.ROOT, "%02d:%02d", seconds % HOUR / MINUTE, seconds % MINUTE);
    if (seconds >= DAY) {
      return String.format(Locale.ROOT, "%d-%02d:%s", seconds / DAY, seconds % DAY / HOUR, rest);
    }
    return seconds >= HOUR ? seconds / HOUR + ":" + rest : rest.replaceFirst("^0", "");
  }

  static String limit(Long seconds) {
    return seconds == null ? "UNLIMITED" : duration(seconds);
  }

  static String memory(long mib) {
    return mib >= 10 * MIB_PER_GIB ? mib / MIB_PER_GIB + "G" : mib + "M";
  }

  /** Null for null. */
  static String time(Long epochSeconds, ZoneId zone) {
    return epochSeconds == null
        ? null
        : TIME.format(Instant.ofEpochSecond(epochSeconds).atZone(zone));
  }
}
