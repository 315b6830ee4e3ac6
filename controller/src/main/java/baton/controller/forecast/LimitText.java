package baton.controller.forecast;

import java.time.Duration;
import java.util.Locale;

/** A time limit, exactly and as --time takes it. */
public final class LimitText {
  private LimitText() {}

  /** Such as "00:30:00" or "2-12:00:00". */
  public static String of(long minutes) {
    Duration time = Duration.ofMinutes(minutes);
    return (time.toDays() > 0 ? time.toDays() + "-" : "")
        + String.format(Locale.ROOT, "%02d:%02d:00", time.toHoursPart(), time.toMinutesPart());
  }
}
