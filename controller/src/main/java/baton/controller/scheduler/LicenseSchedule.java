package baton.controller.scheduler;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Reservation;
import baton.controller.model.StateIndex;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.select.ExpectedTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The use of licenses over time, for SchedulerParameters=bf_licenses. It only delays jobs: {@code
 * FreeLicenses} still decides each start. Lives within one planning.
 */
final class LicenseSchedule {
  private final ClusterState snapshot;
  private final Instant now;
  private final boolean enabled;
  private final Map<String, Long> totals = new HashMap<>();
  private final List<Reservation> reservations = new ArrayList<>();

  /** For each license, how much its use grows or shrinks at each moment. */
  private final Map<String, NavigableMap<Instant, Long>> use = new HashMap<>();

  LicenseSchedule(ClusterState snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
    this.enabled = SlotPolicy.plansLicenses(snapshot.config());
    if (!enabled) {
      return;
    }
    totals.putAll(ClusterLicenses.all(snapshot).counts());
    snapshot
        .facts()
        .remoteLicenses()
        .forEach(one -> totals.merge(one.name(), -one.deficit(), Long::sum));
    snapshot.reservations().values().stream()
        .filter(one -> one.licenses() != null)
        .forEach(reservations::add);
    snapshot.jobs().values().forEach(job -> book(job, 1));
  }

  /** Adds a running job's licenses to the use, or with a sign of -1 takes them out. */
  private void book(Job job, int sign) {
    Licenses held = StateIndex.heldLicenses(job);
    if (!held.isNone()) {
      Instant end = ExpectedTimes.end(snapshot.config(), job, now);
      held.counts().forEach((name, count) -> add(useOf(name), sign * count, now, end));
    }
  }

  /** True if a job's licenses stay free from now on for that long, once these jobs have gone. */
  boolean areFreeWithout(List<Job> leaving, Job job, Duration time) {
    if (!concerns(job)) {
      return true;
    }
    leaving.forEach(one -> book(one, -1));
    boolean free = now.equals(firstFree(job, now, time));
    leaving.forEach(one -> book(one, 1));
    return free;
  }

  /** False if licenses cannot delay this job's slot. */
  boolean concerns(Job job) {
    return enabled && job.request().licenses() != null;
  }

  /** Books a job's licenses. Of alternatives it takes the first that is free. */
  void keep(Job job, Instant start, Duration time) {
    if (concerns(job)) {
      choices(job).stream()
          .filter(choice -> start.equals(firstForAll(job, choice, start, time)))
          .findFirst()
          .ifPresent(choice -> hold(choice, start, start.plus(time)));
    }
  }

  /** The first moment from which a job's licenses stay free for that long; null for never. */
  Instant firstFree(Job job, Instant from, Duration time) {
    if (!concerns(job)) {
      return from;
    }
    return choices(job).stream()
        .map(choice -> firstForAll(job, choice, from, time))
        .filter(Objects::nonNull)
        .min(Comparator.naturalOrder())
        .orElse(null);
  }

  private Instant firstForAll(Job job, Licenses asked, Instant from, Duration time) {
    Instant moment = from;
    Instant checked;
    do {
      checked = moment;
      for (String name : asked.counts().keySet()) {
        long spare = totals.getOrDefault(name, 0L) - asked.of(name);
        moment = spare < 0 ? null : firstGap(useAgainst(job, name), spare, moment, time);
        if (moment == null) {
          return null;
        }
      }
    } while (!moment.equals(checked));
    return moment;
  }

  /** The start of the first period in which others use at most {@code spare}. */
  private static Instant firstGap(
      NavigableMap<Instant, Long> steps, long spare, Instant from, Duration time) {
    Instant start = from;
    long used = 0;
    for (Map.Entry<Instant, Long> step : steps.entrySet()) {
      if (used > spare && step.getKey().isAfter(start)) {
        start = step.getKey();
      } else if (!step.getKey().isBefore(start.plus(time))) {
        break;
      }
      used += step.getValue();
    }
    return start;
  }

  /** The use by other jobs, and by reservations that are not this job's. */
  private NavigableMap<Instant, Long> useAgainst(Job job, String name) {
    NavigableMap<Instant, Long> steps =
        reservations.isEmpty() ? useOf(name) : new TreeMap<>(useOf(name));
    for (Reservation one : reservations) {
      if (!Reservations.isNamedBy(one, job.request())) {
        Reservations.Span span = Reservations.span(one, now);
        add(steps, parse(one.licenses()).of(name), span.start(), span.end());
      }
    }
    return steps;
  }

  private NavigableMap<Instant, Long> useOf(String name) {
    return use.computeIfAbsent(name, _ -> new TreeMap<>());
  }

  private void hold(Licenses held, Instant start, Instant end) {
    held.counts().forEach((name, count) -> add(useOf(name), count, start, end));
  }

  private static void add(Map<Instant, Long> steps, long count, Instant start, Instant end) {
    steps.merge(start, count, Long::sum);
    steps.merge(end, -count, Long::sum);
  }

  private List<Licenses> choices(Job job) {
    Licenses asked = FreeLicenses.askedBy(snapshot, job).orElse(Licenses.NONE);
    return asked.anyOne()
        ? asked.counts().keySet().stream().map(asked::only).toList()
        : List.of(asked);
  }

  private static Licenses parse(String text) {
    return Licenses.parse(text).orElse(Licenses.NONE);
  }
}
