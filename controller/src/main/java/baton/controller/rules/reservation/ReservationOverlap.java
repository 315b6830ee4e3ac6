package baton.controller.rules.reservation;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.reservation.Reservations.Span;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.stream.IntStream;

/**
 * Whether two reservations hold at once, now or when they come again.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c, _resv_time_overlap().
 */
public final class ReservationOverlap {
  /** Flags whose next time depends on the day of the week, and so on the time zone. */
  public static final long BY_DAYS = ReservationFlag.WEEKDAY.bit() | ReservationFlag.WEEKEND.bit();

  private static final Duration WEEK = Duration.ofDays(7);
  private static final int WESTMOST_HOURS = -12;
  private static final int EASTMOST_HOURS = 14;

  private ReservationOverlap() {}

  /** True if they do in any time zone: the state knows of none. */
  public static boolean meet(ClusterState state, Reservation one, Reservation two, Instant now) {
    return ((one.flags() | two.flags()) & BY_DAYS) == 0
        ? meet(state, one, two, now, ZoneOffset.UTC)
        : IntStream.rangeClosed(WESTMOST_HOURS, EASTMOST_HOURS)
            .allMatch(hours -> meet(state, one, two, now, ZoneOffset.ofHours(hours)));
  }

  /** True if they do where the days are those of that zone. */
  public static boolean meet(
      ClusterState state, Reservation one, Reservation two, Instant now, ZoneId zone) {
    Release release = EmulatedRelease.of(state.config());
    if (!state.facts().format().atLeast(Format.V5)
        || !Behaviour.RESERVATIONS_MEET_AT_ANY_TIME.in(release)) {
      return Reservations.meetWithinAWeek(one, two, now);
    }
    boolean inOrder =
        !Reservations.span(two, now).end().isBefore(Reservations.span(one, now).end());
    Reservation earlier = inOrder ? one : two;
    Reservation later = inOrder ? two : one;
    Span first = Reservations.span(earlier, now);
    Span second = Reservations.span(later, now);
    if (overlap(first, second) || !repeats(earlier)) {
      return overlap(first, second);
    }
    Instant from = Instants.later(now, first.start());
    if (Reservations.has(later, ReservationFlag.MAINTENANCE)
        && !repeats(later)
        && second.start().isAfter(from.plus(WEEK))
        && Behaviour.DISTANT_MAINTENANCE_IS_IGNORED.in(release)) {
      return false;
    }
    Span last = lastBefore(earlier, first, second.end(), zone);
    Span next = next(earlier, last, zone);
    return overlap(last, second)
        || (repeats(later) && overlap(next, lastBefore(later, second, next.end(), zone)));
  }

  /** True if a reservation that another one may not overlap has one of its nodes then. */
  public static boolean isInTheWay(ClusterState state, Reservation one, Instant now, ZoneId zone) {
    long tolerant = ReservationFlag.MAINTENANCE.bit() | ReservationFlag.OVERLAP.bit();
    return !Reservations.hasAny(one, tolerant)
        && state.reservations().values().stream()
            .filter(other -> other.id() != one.id() && !Reservations.hasAny(other, tolerant))
            .filter(other -> Reservations.hasWholeNodes(other))
            .filter(other -> Reservations.hasAny(other, one.nodes()))
            .anyMatch(other -> meet(state, one, other, now, zone));
  }

  private static boolean repeats(Reservation one) {
    return Reservations.hasAny(one, ReservationFlag.REPEATING);
  }

  private static boolean overlap(Span one, Span two) {
    return one.overlaps(two.start(), two.end());
  }

  /** The last of its times that begins before a moment. Whole weeks are passed over at once. */
  private static Span lastBefore(Reservation one, Span first, Instant moment, ZoneId zone) {
    long weeks = Duration.between(first.start(), moment).dividedBy(WEEK) - 1;
    Span last = weeks > 0 ? moved(first, WEEK.multipliedBy(weeks)) : first;
    for (Span next = next(one, last, zone);
        next.start().isBefore(moment);
        next = next(one, next, zone)) {
      last = next;
    }
    return last;
  }

  private static Span next(Reservation one, Span span, ZoneId zone) {
    return moved(
        span,
        Reservations.has(one, ReservationFlag.HOURLY)
            ? Duration.ofHours(1)
            : Duration.ofDays(
                Reservations.daysToNext(one, span.start().atZone(zone).getDayOfWeek())));
  }

  private static Span moved(Span span, Duration by) {
    return new Span(span.start().plus(by), span.end().plus(by));
  }
}
