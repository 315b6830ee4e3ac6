package baton.client;

import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the values of sbatch's options. Each method throws IllegalArgumentException. */
final class OptionValues {
  private static final Pattern MEMORY = Pattern.compile("(?i)(\\d{1,12})(?:([KMGT])B?)?");
  private static final Pattern TIME =
      Pattern.compile("(?:(\\d{1,5})-)?(\\d{1,9}(?::\\d{1,9}){0,2})");
  private static final long KIB_PER_MIB = 1024;

  private static final Map<String, Integer> MAIL_EVENTS =
      Map.ofEntries(
          Map.entry("NONE", 0),
          Map.entry("BEGIN", 0x1),
          Map.entry("END", 0x2),
          Map.entry("FAIL", 0x4),
          Map.entry("REQUEUE", 0x8),
          Map.entry("TIME_LIMIT", 0x10),
          Map.entry("TIME_LIMIT_90", 0x20),
          Map.entry("TIME_LIMIT_80", 0x40),
          Map.entry("TIME_LIMIT_50", 0x80),
          Map.entry("STAGE_OUT", 0x100),
          Map.entry("ARRAY_TASKS", 0x200),
          Map.entry("INVALID_DEPEND", 0x400),
          Map.entry("ALL", 0x50f));

  private static final Pattern WARNING = Pattern.compile("(?i)(B:)?(?:SIG)?(\\w+)(?:@(\\d{1,5}))?");
  private static final int DEFAULT_WARNING_SECONDS = 60;
  private static final int LAST_SIGNAL = 64;

  /** The numbers that Linux has on x86 and ARM. */
  private static final Map<String, Integer> SIGNALS =
      Map.of(
          "HUP", 1, "INT", 2, "QUIT", 3, "KILL", 9, "USR1", 10, "USR2", 12, "ALRM", 14, "TERM", 15,
          "URG", 23, "XCPU", 24);

  record Range(int least, int most) {}

  /** A signal that a job gets before its time limit: its script alone, or else its steps. */
  record Warning(int signal, int seconds, boolean toScript) {}

  private OptionValues() {}

  static String nothing(String text) {
    require(text.isEmpty(), "baton-client takes no value for this option");
    return text;
  }

  static String all(String text) {
    require(
        text.equalsIgnoreCase("ALL"),
        "baton-client takes only ALL. Use environment() or variable()");
    return text;
  }

  static int niceness(String text) {
    require(text.matches("-?\\d{1,9}"), "a whole number is needed");
    return Integer.parseInt(text);
  }

  static int openMode(String text) {
    int mode = List.of("append", "truncate").indexOf(text.toLowerCase(Locale.ROOT)) + 1;
    require(mode > 0, "append or truncate is needed");
    return mode;
  }

  static Warning warning(String text) {
    Matcher parts = WARNING.matcher(text);
    require(parts.matches(), "a warning looks like USR1@120 or B:10@120");
    Integer named = SIGNALS.get(parts.group(2).toUpperCase(Locale.ROOT));
    int seconds =
        parts.group(3) == null ? DEFAULT_WARNING_SECONDS : Integer.parseInt(parts.group(3));
    require(seconds <= NoVal.INFINITE16, "the time must be at most 65535 seconds");
    return new Warning(
        named == null ? count(parts.group(2), LAST_SIGNAL) : named,
        seconds,
        parts.group(1) != null);
  }

  static int count(String text, int most) {
    long count = text.matches("\\d{1,10}") ? Long.parseLong(text) : 0;
    require(count >= 1 && count <= most, "a number from 1 to " + most + " is needed");
    return (int) count;
  }

  static Range range(String text) {
    String[] ends = text.split("-", 2);
    Range range =
        new Range(
            count(ends[0], Integer.MAX_VALUE), count(ends[ends.length - 1], Integer.MAX_VALUE));
    require(range.least() <= range.most(), "the smaller number comes first");
    return range;
  }

  static long mebibytes(String text) {
    Matcher parts = MEMORY.matcher(text);
    require(parts.matches(), "a whole number is needed, with K, M, G or T if it is not in MiB");
    long number = Long.parseLong(parts.group(1));
    return switch (Objects.requireNonNullElse(parts.group(2), "M").toUpperCase(Locale.ROOT)) {
      case "K" -> (number + KIB_PER_MIB - 1) / KIB_PER_MIB;
      case "G" -> number << 10;
      case "T" -> number << 20;
      default -> number;
    };
  }

  /** Zero means no limit, as for sbatch. */
  static long minutes(String text) {
    if (text.matches("(?i)infinite|unlimited|-1")) {
      return NoVal.INFINITE;
    }
    Matcher parts = TIME.matcher(text);
    require(parts.matches(), "a time looks like 30, 30:00, 2:00:00, 1-12 or 1-12:00:00");
    String[] fields = parts.group(2).split(":", -1);
    boolean hasDays = parts.group(1) != null;
    Duration unit = hasDays || fields.length == 3 ? Duration.ofHours(1) : Duration.ofMinutes(1);
    Duration time = Duration.ofDays(hasDays ? Long.parseLong(parts.group(1)) : 0);
    for (String field : fields) {
      time = time.plus(unit.multipliedBy(Long.parseLong(field)));
      unit = unit.dividedBy(60);
    }
    return time.isZero() ? NoVal.INFINITE : minutes(time);
  }

  /** A time that has run out must not become a job without a limit. */
  static long minutes(Duration time) {
    require(!time.isNegative() && !time.isZero(), "a time limit must be positive");
    require(time.toMinutes() < 999_999_999, "the time limit is too long");
    return time.minusNanos(1).toMinutes() + 1;
  }

  static HostList hosts(String text) {
    require(!text.contains("/"), "baton-client reads no file of hosts");
    try {
      return HostList.parse(ScriptText.withoutNul(text)).unique();
    } catch (HostListException malformed) {
      throw new IllegalArgumentException(malformed.getMessage(), malformed);
    }
  }

  static int mailEvents(String text) {
    int events = 0;
    List<String> names = List.of(text.toUpperCase(Locale.ROOT).split(",", -1));
    for (String name : names) {
      require(
          MAIL_EVENTS.containsKey(name), "the events are " + new TreeMap<>(MAIL_EVENTS).keySet());
      events |= MAIL_EVENTS.get(name);
    }
    return names.contains("NONE") ? 0 : events;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
