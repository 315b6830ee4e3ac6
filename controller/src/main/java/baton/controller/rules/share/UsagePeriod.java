package baton.controller.rules.share;

import baton.controller.model.ClusterState;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalAdjusters;

/**
 * When usage begins to be counted anew (PriorityUsageResetPeriod), by the clock on the wall.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/priority/multifactor/priority_multifactor.c.
 */
public final class UsagePeriod {
  /** All is forgotten at once, and then no more. */
  public static final int NOW = 1;

  private static final int DAILY = 2;
  private static final int WEEKLY = 3;
  private static final int MONTHLY = 4;
  private static final int QUARTERLY = 5;
  private static final int YEARLY = 6;

  private UsagePeriod() {}

  public static boolean repeats(ClusterState state) {
    return state.config().priority().usageReset() >= DAILY;
  }

  /** When the period that runs now began, if that is not the one that is counted; else null. */
  public static Instant over(ClusterState state, Instant now, ZoneId zone) {
    Instant since = state.facts().usageResetAt();
    LocalDate today = now.atZone(zone).toLocalDate();
    LocalDate began =
        switch (state.config().priority().usageReset()) {
          case DAILY -> today;
          case WEEKLY -> today.with(TemporalAdjusters.previousOrSame(DayOfWeek.SUNDAY));
          case MONTHLY -> today.withDayOfMonth(1);
          case QUARTERLY -> today.with(IsoFields.DAY_OF_QUARTER, 1);
          case YEARLY -> today.withDayOfYear(1);
          default -> null;
        };
    if (since == null || began == null) {
      return null;
    }
    Instant start = began.atStartOfDay(zone).toInstant();
    return start.isAfter(since) ? start : null;
  }
}
