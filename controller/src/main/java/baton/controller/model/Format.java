package baton.controller.model;

/**
 * The format of the log and of snapshots: how they are written, and by whose rules a command is
 * carried out (ADR 0051). Its number stands in front of each entry and each snapshot. The same list
 * stands in {@code src/main/schema/releases.json}.
 */
public enum Format {
  V1(1),
  V2(2),
  V3(3),
  V4(4),
  V5(5);

  private static final Format[] VALUES = values();

  private final long value;

  Format(long value) {
    this.value = value;
  }

  /** The newest that this version of Baton knows. */
  public static Format newest() {
    return VALUES[VALUES.length - 1];
  }

  /** The number that the log knows it by. */
  public long value() {
    return value;
  }

  /**
   * The format of a number.
   *
   * @throws IllegalArgumentException if this version of Baton does not know it
   */
  public static Format of(long value) {
    for (Format candidate : VALUES) {
      if (candidate.value == value) {
        return candidate;
      }
    }
    throw new IllegalArgumentException(
        "format " + value + " needs a newer Baton: this version supports up to " + newest().value);
  }

  /** The newest that is known here and is no later than that of a number. */
  public static Format upTo(long value) {
    Format newest = V1;
    for (Format candidate : VALUES) {
      newest = candidate.value <= value ? candidate : newest;
    }
    return newest;
  }

  public boolean atLeast(Format other) {
    return compareTo(other) >= 0;
  }
}
