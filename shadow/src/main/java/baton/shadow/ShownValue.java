package baton.shadow;

import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.regex.Pattern;

/** A value of Slurm's protocol as a person reads it. The report's JSON keeps the number. */
final class ShownValue {
  private static final Pattern TIME = Pattern.compile(".*(Time|\\.deadline)");
  private static final Pattern MEMORY = Pattern.compile(".*\\.(min|max|default)Memory\\w*");

  /** Seconds since 1970 from 2001 to 2096: lengths of time are smaller, "not set" is larger. */
  private static final Pattern EPOCH_SECONDS = Pattern.compile("[1-3][0-9]{9}");

  private ShownValue() {}

  static String of(String field, String value) {
    long number;
    try {
      number = Long.parseLong(value);
    } catch (NumberFormatException text) {
      return String.valueOf((double) NoVal.NO_VAL).equals(value) ? "not set" : value;
    }
    if (number == NoVal.NO_VAL || number == NoVal.NO_VAL64) {
      return "not set";
    }
    if (number == NoVal.INFINITE || number == NoVal.INFINITE64) {
      return "unlimited";
    }
    if (MEMORY.matcher(field).matches()) {
      return (number & Long.MAX_VALUE) + (number < 0 ? "M per CPU" : "M per node");
    }
    return TIME.matcher(field).matches() && EPOCH_SECONDS.matcher(value).matches()
        ? Instant.ofEpochSecond(number).toString()
        : value;
  }
}
