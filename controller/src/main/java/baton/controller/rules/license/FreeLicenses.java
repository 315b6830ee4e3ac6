package baton.controller.rules.license;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.RemoteLicense;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.reservation.Reservations;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Licences that are left: jobs hold theirs until their nodes have cleaned up, and reservations keep
 * theirs from others whose time they share. Knows what a plan has started so far; not for sharing.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/licenses.c, reservation.c.
 */
public final class FreeLicenses {
  private final ClusterState state;
  private final Instant now;
  private final Licenses all;
  private final Map<String, Long> used = new HashMap<>();

  private FreeLicenses(ClusterState state, Instant now) {
    this.state = state;
    this.now = now;
    this.all = ClusterLicenses.all(state);
    for (Map.Entry<String, Long> one : state.index().licenses().entries()) {
      used.put(one.getKey(), one.getValue());
    }
    for (RemoteLicense one : state.facts().remoteLicenses()) {
      used.merge(one.name(), one.deficit(), Long::sum);
    }
  }

  public static FreeLicenses of(ClusterState state, Instant now) {
    return new FreeLicenses(state, now);
  }

  /** What one job would hold that starts now, alone; null if there is too little left. */
  public static Licenses grant(ClusterState state, Job job, Instant now, Instant until) {
    return job.request().licenses() == null ? Licenses.NONE : of(state, now).grant(job, until);
  }

  /** What a job would hold that runs from now on until then; null if there is too little left. */
  public Licenses grant(Job job, Instant until) {
    String text = job.request().licenses();
    if (text == null || text.isEmpty()) {
      return Licenses.NONE;
    }
    Licenses asked = askedBy(state, job).orElse(null);
    if (asked == null) {
      return null;
    }
    if (asked.anyOne()) {
      for (String name : asked.counts().keySet()) {
        if (isLeft(job, name, asked.of(name), until)) {
          return asked.only(name);
        }
      }
      return null;
    }
    for (Map.Entry<String, Long> one : asked.counts().entrySet()) {
      if (!isLeft(job, one.getKey(), one.getValue(), until)) {
        return null;
      }
    }
    return asked;
  }

  /** What the job would hold once these others have ended; null if that is still too little. */
  public Licenses grantAfter(Collection<Job> leaving, Job job, Instant until) {
    List<Licenses> held = leaving.stream().map(FreeLicenses::heldBy).toList();
    held.forEach(this::giveBack);
    Licenses granted = grant(job, until);
    held.forEach(this::take);
    return granted;
  }

  /** The licenses of a job that are too scarce for it. */
  public Set<String> lacking(Job job, Instant until) {
    Licenses asked = askedBy(state, job).orElse(Licenses.NONE);
    return asked.counts().keySet().stream()
        .filter(name -> !isLeft(job, name, asked.of(name), until))
        .collect(Collectors.toSet());
  }

  /** What a job needs to start; empty if its text is invalid. */
  public static Optional<Licenses> askedBy(ClusterState state, Job job) {
    boolean dropsZeros = ClusterLicenses.dropsZeros(state);
    return Licenses.parse(job.request().licenses())
        .map(asked -> dropsZeros ? asked.withoutZeros() : asked);
  }

  public static Licenses heldBy(Job job) {
    return job.heldLicenses() == null
        ? Licenses.NONE
        : Licenses.parse(job.heldLicenses()).orElse(Licenses.NONE);
  }

  private boolean isLeft(Job job, String name, long count, Instant until) {
    long taken = used.getOrDefault(name, 0L);
    return all.counts().containsKey(name)
        && count + taken + reserved(job, name, until) <= all.of(name);
  }

  private long reserved(Job job, String name, Instant until) {
    long reserved = 0;
    for (Reservation one : state.reservations().values()) {
      boolean keeps =
          one.licenses() != null
              && !Reservations.isNamedBy(one, job.request())
              && Reservations.span(one, now).overlaps(now, until);
      reserved += keeps ? of(one, name) : 0;
    }
    return reserved;
  }

  private static long of(Reservation one, String name) {
    return Licenses.parse(one.licenses()).orElse(Licenses.NONE).of(name);
  }

  /** How many of one are kept by reservations that jobs can use now. */
  public static long reserved(ClusterState state, String name, Instant now) {
    return state.reservations().values().stream()
        .filter(one -> one.licenses() != null)
        .filter(one ->
            Reservations.isActive(one, now) || Reservations.has(one, ReservationFlag.FLEXIBLE))
        .mapToLong(one -> of(one, name))
        .sum();
  }

  /** A job of the plan starts, and holds these. */
  public void take(Licenses granted) {
    granted.counts().forEach((name, count) -> used.merge(name, count, Long::sum));
  }

  /** A job of the plan does not start after all. */
  public void giveBack(Licenses granted) {
    granted.counts().forEach((name, count) -> used.merge(name, -count, Long::sum));
  }
}
