package baton.controller.rules.reservation;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.ReservedJobs;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a reservation means: when it holds, and who may use it. */
public final class Reservations {
  /** What is said of a job that names nodes which its reservation does not have. */
  public static final String PROBLEM = "Problem using reservation";

  private static final Duration YEAR = Duration.ofDays(365);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int WEEK_DAYS = 7;
  private static final String EXCEPT = "-";

  private Reservations() {}

  /**
   * A time, its end excluded.
   *
   * @param start first moment
   * @param end first moment after it
   */
  public record Span(Instant start, Instant end) {
    /** True if they have a moment in common. */
    public boolean overlaps(Instant from, Instant until) {
      return start.isBefore(until) && end.isAfter(from);
    }
  }

  /** When it holds next, seen from {@code now}: one that floats always lies ahead. */
  public static Span span(Reservation reservation, Instant now) {
    if (!has(reservation, ReservationFlag.FLOATING)) {
      return new Span(reservation.start(), reservation.end());
    }
    Instant start = now.plusSeconds(reservation.floatsBySeconds());
    long minutes = reservation.durationMinutes();
    if (minutes == NoVal.INFINITE) {
      return new Span(start, start.plus(YEAR));
    }
    if (minutes != 0 && minutes != NoVal.NO_VAL) {
      return new Span(start, start.plusSeconds(60 * minutes));
    }
    Instant end = reservation.end();
    return new Span(Instants.earlier(start, end), end);
  }

  /** True if it holds at this moment. */
  public static boolean isActive(Reservation reservation, Instant now) {
    Span span = span(reservation, now);
    return !span.start().isAfter(now) && span.end().isAfter(now);
  }

  /** True if it has ended for good, and binds its jobs to its times. */
  public static boolean isClosed(Reservation reservation, Instant now) {
    return isOver(reservation, now)
        && !hasAny(reservation, ReservationFlag.REPEATING)
        && !has(reservation, ReservationFlag.FLEXIBLE);
  }

  /** True if its present period has ended or is skipped. */
  public static boolean isOver(Reservation reservation, Instant now) {
    boolean floats = has(reservation, ReservationFlag.FLOATING);
    return !floats && (reservation.skipped() || !reservation.end().isAfter(now));
  }

  /**
   * The next time of one that comes again, at the same hour by the wall clock. As with slurmctld
   * the weekday is that of {@code now}.
   */
  public static Span next(Reservation reservation, Instant now, ZoneId zone) {
    if (has(reservation, ReservationFlag.HOURLY)) {
      return new Span(reservation.start().plus(HOUR), reservation.end().plus(HOUR));
    }
    int days = daysToNext(reservation, now.atZone(zone).getDayOfWeek());
    return new Span(
        reservation.start().atZone(zone).plusDays(days).toInstant(),
        reservation.end().atZone(zone).plusDays(days).toInstant());
  }

  /** True for Duration=UNLIMITED, unless the reservation floats, repeats or ends when idle. */
  public static boolean isEndless(Reservation reservation) {
    return reservation.durationMinutes() == NoVal.INFINITE
        && !hasAny(reservation, ReservationFlag.FLOATING, ReservationFlag.PURGE_WHEN_IDLE)
        && !hasAny(reservation, ReservationFlag.REPEATING);
  }

  /** The longest time for which it will ever leave its nodes free; empty if it ends for good. */
  public static Optional<Duration> longestGap(Reservation reservation) {
    if (has(reservation, ReservationFlag.FLOATING)) {
      long minutes = reservation.durationMinutes();
      return minutes == 0 || minutes == NoVal.NO_VAL
          ? Optional.empty()
          : Optional.of(Duration.ofSeconds(reservation.floatsBySeconds()));
    }
    if (!hasAny(reservation, ReservationFlag.REPEATING)) {
      return Optional.empty();
    }
    int days =
        Stream.of(DayOfWeek.values()).mapToInt(day -> daysToNext(reservation, day)).max().orElse(0);
    Duration period = has(reservation, ReservationFlag.HOURLY) ? HOUR : Duration.ofDays(days);
    // PURGE_COMP may end it soon after it begins
    Duration gap =
        has(reservation, ReservationFlag.PURGE_WHEN_IDLE)
            ? period
            : period.minus(Duration.between(reservation.start(), reservation.end()));
    return Optional.of(gap.isNegative() ? Duration.ZERO : gap);
  }

  /** True if a job of this length fits neither between its times nor after them. */
  public static boolean leavesNoGap(Reservation reservation, Duration time) {
    return longestGap(reservation).filter(gap -> gap.compareTo(time) < 0).isPresent();
  }

  /** For one that does not come hourly. */
  static int daysToNext(Reservation reservation, DayOfWeek today) {
    int days = WEEK_DAYS;
    if (has(reservation, ReservationFlag.DAILY)) {
      days = 1;
    } else if (has(reservation, ReservationFlag.WEEKDAY)) {
      days = today == DayOfWeek.FRIDAY ? 3 : today == DayOfWeek.SATURDAY ? 2 : 1;
    } else if (has(reservation, ReservationFlag.WEEKEND)) {
      int toSaturday = DayOfWeek.SATURDAY.getValue() - today.getValue();
      days = today == DayOfWeek.SUNDAY ? 6 : Math.max(1, toSaturday);
    }
    return days;
  }

  /** True if they hold at once within a week, coming again by the hour or by the day. */
  static boolean meetWithinAWeek(Reservation one, Reservation two, Instant now) {
    Span first = span(one, now);
    Span second = span(two, now);
    List<Duration> shifts = shifts(one);
    for (Duration ours : shifts) {
      for (Duration theirs : shifts(two)) {
        Duration shift = theirs.minus(ours);
        if (first.overlaps(second.start().plus(shift), second.end().plus(shift))) {
          return true;
        }
      }
    }
    return false;
  }

  private static List<Duration> shifts(Reservation reservation) {
    List<Duration> shifts = new ArrayList<>();
    boolean hourly = has(reservation, ReservationFlag.HOURLY);
    boolean daily = has(reservation, ReservationFlag.DAILY);
    int count = hourly ? WEEK_DAYS * 24 : daily ? WEEK_DAYS : 1;
    for (int i = 0; i < count; i++) {
      shifts.add(hourly ? Duration.ofHours(i) : Duration.ofDays(i));
    }
    return shifts;
  }

  public static boolean has(Reservation reservation, ReservationFlag flag) {
    return flag.isIn(reservation.flags());
  }

  public static boolean hasAny(Reservation reservation, ReservationFlag... flags) {
    for (ReservationFlag flag : flags) {
      if (has(reservation, flag)) {
        return true;
      }
    }
    return false;
  }

  /** The same for a mask of {@link ReservationFlag} bits. */
  public static boolean hasAny(Reservation reservation, long mask) {
    return (reservation.flags() & mask) != 0;
  }

  /** True if its nodes are its own with all of their cores. */
  public static boolean hasWholeNodes(Reservation reservation) {
    return reservation.cores().isEmpty();
  }

  /** The reservation of that name, which may be null. */
  public static Optional<Reservation> find(
      OrderedTable<ReservationName, Reservation> reservations, String name) {
    return name == null || name.isEmpty()
        ? Optional.empty()
        : reservations.get(ReservationName.of(name));
  }

  /** The names that a job gives: it takes the first that it can run in. */
  public static List<String> namesOf(JobRequest request) {
    return ReservedJobs.namedBy(request);
  }

  /** Those of the reservations that a job names which exist, in the job's order. */
  public static Stream<Reservation> namedBy(
      OrderedTable<ReservationName, Reservation> reservations, JobRequest request) {
    return namesOf(request).stream().flatMap(name -> find(reservations, name).stream());
  }

  /** Those of the reservations that a running job names in which it can be running. */
  public static List<Reservation> holding(
      OrderedTable<ReservationName, Reservation> reservations, Job job) {
    // nodes are the second choice: a reservation may get others while the job runs
    boolean isKnown = job.runsIn() != null && namesOf(job.request()).contains(job.runsIn());
    return isKnown
        ? find(reservations, job.runsIn()).stream().toList()
        : namedBy(reservations, job.request()).filter(one -> holds(one, job)).toList();
  }

  /** Of those that a running job names the one that it runs in; null if it names none. */
  public static String nameHolding(
      OrderedTable<ReservationName, Reservation> reservations, Job job) {
    List<Reservation> holding =
        namesOf(job.request()).size() > 1 ? holding(reservations, job) : List.of();
    return holding.isEmpty() ? job.request().reservation() : holding.get(0).name().value();
  }

  private static boolean holds(Reservation reservation, Job job) {
    if (has(reservation, ReservationFlag.FLEXIBLE)) {
      return true;
    }
    Set<NodeName> nodes = new HashSet<>(reservation.nodes());
    return job.startTime() != null
        && !reservation.start().isAfter(job.startTime())
        && (has(reservation, ReservationFlag.ANY_NODES)
            || job.allocation().stream()
                .flatMap(allocation -> allocation.nodes().stream())
                .allMatch(share -> nodes.contains(share.node())));
  }

  /** True if a job has named it, which has no name before it is made. */
  public static boolean isNamedBy(Reservation reservation, JobRequest request) {
    return reservation.name() != null && namesOf(request).contains(reservation.name().value());
  }

  /**
   * True if a job wants more nodes of a partition than its reservation has there, and lets it have.
   */
  public static boolean isTooSmall(
      OrderedTable<ReservationName, Reservation> reservations,
      JobRequest request,
      Partition partition) {
    List<Reservation> named = namedBy(reservations, request).toList();
    if (named.isEmpty()) {
      return false;
    }
    Set<NodeName> members = new HashSet<>(partition.members());
    return named.stream()
        .noneMatch(one ->
            one.nodes().isEmpty()
                || has(one, ReservationFlag.FLEXIBLE)
                || one.nodes().stream().filter(members::contains).count() >= request.minNodes());
  }

  /**
   * False for a job that cannot start before its reservation begins: until then it does not age.
   */
  public static boolean haveBegun(
      OrderedTable<ReservationName, Reservation> reservations, JobRequest request, Instant now) {
    return namesOf(request).isEmpty()
        || namedBy(reservations, request)
            .anyMatch(one -> has(one, ReservationFlag.FLEXIBLE) || isActive(one, now));
  }

  /** The same, but a reservation must also have nodes for its jobs. */
  public static boolean areUsable(
      OrderedTable<ReservationName, Reservation> reservations, JobRequest request, Instant now) {
    return namesOf(request).isEmpty()
        || namedBy(reservations, request)
            .anyMatch(
                one -> has(one, ReservationFlag.FLEXIBLE) || (isActive(one, now) && !isEmpty(one)));
  }

  /** True if it has no nodes, and lacks ANY_NODES. */
  public static boolean isEmpty(Reservation reservation) {
    return reservation.nodes().isEmpty() && !has(reservation, ReservationFlag.ANY_NODES);
  }

  /**
   * True if the owner of a job may use it.
   *
   * @param accounts those that the job counts for; null among them is none
   */
  static boolean isOpenTo(Reservation reservation, JobRequest request, List<String> accounts) {
    return !has(reservation, ReservationFlag.FLOATING)
        && admits(reservation, request.userId(), request.userName(), accounts);
  }

  /** True if its groups, users and accounts all let a user of these accounts in. */
  static boolean admits(Reservation reservation, Uid user, String userName, List<String> accounts) {
    boolean member =
        reservation.groups() == null
            || reservation.memberIds().stream().anyMatch(id -> id == user.value());
    return member
        && isAmong(reservation.users(), userName, user.toString())
        && isAnyAmong(reservation.accounts(), accounts);
  }

  /**
   * The members of its groups. Root and SlurmUser are left out: they are let in beside the members,
   * need no association and are not charged.
   */
  public static List<Uid> members(Reservation reservation, ClusterConfig config) {
    return reservation.memberIds().stream()
        .mapToObj(Uid::of)
        .filter(id -> !id.equals(Uid.ROOT) && !id.equals(config.slurmUserUid()))
        .toList();
  }

  /** True if it is for some users in some accounts, not for all in an account. */
  static boolean isForUsersInAccounts(Reservation reservation) {
    boolean ofUsers =
        reservation.groups() != null
            || (reservation.users() != null && !reservation.users().startsWith(EXCEPT));
    return ofUsers && !reservation.accounts().startsWith(EXCEPT);
  }

  /** Who is kept out by one of his accounts is not let in by another. */
  private static boolean isAnyAmong(String list, List<String> names) {
    boolean except = list != null && list.startsWith(EXCEPT);
    return except
        ? names.stream().allMatch(name -> isAmong(list, name, null))
        : names.stream().anyMatch(name -> isAmong(list, name, null));
  }

  /**
   * True if a user counts as one of its users where associations are not enforced. Accounts say
   * nothing then, so a reservation without users and groups is nobody's. A user whom {@code
   * Users=-name} keeps out never counts, although slurmctld counts only those up to 25.11.
   */
  static boolean isFor(Reservation reservation, long userId, String userName, Release release) {
    boolean member = reservation.memberIds().stream().anyMatch(id -> id == userId);
    String users = reservation.users() == null ? "" : reservation.users();
    boolean except = users.startsWith(EXCEPT);
    List<String> names = Arrays.asList((except ? users.replace(EXCEPT, "") : users).split(",", -1));
    boolean named =
        member
            || names.contains(Long.toString(userId))
            || (userName != null && names.contains(userName));
    return except ? !named && Behaviour.RESERVATIONS_MAY_EXCEPT_USERS.in(release) : named;
  }

  /** True if {@link #isFor its users} may delete it, and leave out its next time. */
  public static boolean isTheirs(Reservation reservation, ClusterConfig config) {
    return SlurmctldParameters.USER_RESV_DELETE.in(config)
        || (Behaviour.USERS_MAY_DELETE_RESERVATIONS.in(EmulatedRelease.of(config))
            && has(reservation, ReservationFlag.USER_DELETE));
  }

  /**
   * True if the user is in its lists, by name or number; accounts are not asked for. What entries
   * of the log's first format mean; {@link #isFor} is slurmctld's own.
   */
  public static boolean isOpenTo(Reservation reservation, long userId, String userName) {
    boolean member =
        reservation.groups() != null
            && reservation.memberIds().stream().anyMatch(id -> id == userId);
    return member
        || (reservation.users() != null
            && isAmong(reservation.users(), userName, Long.toString(userId)));
  }

  private static boolean isAmong(String list, String name, String other) {
    if (list == null || list.isEmpty()) {
      return true;
    }
    List<String> names = Arrays.asList(list.split(",", -1));
    boolean except = list.startsWith(EXCEPT);
    String prefix = except ? EXCEPT : "";
    boolean named =
        (name != null && names.contains(prefix + name))
            || (other != null && names.contains(prefix + other));
    return named != except;
  }

  /** True if one of the nodes is among its own. */
  public static boolean hasAny(Reservation reservation, List<NodeName> nodes) {
    return !Collections.disjoint(new HashSet<>(nodes), reservation.nodes());
  }
}
