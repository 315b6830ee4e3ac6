package baton.controller.apply.accrue;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.PriorityRule;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobSubsets;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.limit.AccrueLimits;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Gives free room under an accrue limit to the jobs that wait for it. The leader's timer finds
 * them, so the command that frees the room scans no jobs.
 *
 * <p>Jobs take turns in the order of slurmctld's list. A split moves an array to the end of that
 * list, so one large array cannot keep others from ageing.
 */
public final class AccrueTurns {
  /** Of one command. The others follow a second later. */
  private static final int MOST_JOBS = 1000;

  private static final Comparator<Job> ORDER =
      Comparator.comparing(JobSubsets::place).thenComparing(Job::id);

  private AccrueTurns() {}

  /** The jobs of one kind, from the first that waits for its turn. */
  private record Line(Job first, Iterator<Job> rest) {
    static Optional<Line> of(ClusterState state, Iterator<Job> jobs, Instant now) {
      while (jobs.hasNext()) {
        Job job = jobs.next();
        if (waits(state, job, now)) {
          return Optional.of(new Line(job, jobs));
        }
      }
      return Optional.empty();
    }
  }

  /** The first jobs that wait for their turn and have room. It skips the kinds without room. */
  public static List<JobId> findDue(ClusterState state, Instant now) {
    if (!isOn(state) || state.index().subsets().unaged().isEmpty()) {
      return List.of();
    }
    AccrueLimits limits = AccrueLimits.counted(state);
    Queue<Line> lines = new PriorityQueue<>(Comparator.comparing(Line::first, ORDER));
    for (Collection<Job> kind : state.index().subsets().unagedByKind()) {
      if (limits.room(kind.iterator().next()) > 0) {
        Line.of(state, kind.iterator(), now).ifPresent(lines::add);
      }
    }
    List<JobId> due = new ArrayList<>();
    while (!lines.isEmpty() && due.size() < MOST_JOBS) {
      Line line = lines.remove();
      Job job = line.first();
      long room = limits.room(job);
      if (room > 0) {
        limits.add(job, Math.min(room, JobArrays.jobCount(job)));
        due.add(job.id());
        Line.of(state, line.rest(), now).ifPresent(lines::add);
      }
    }
    return Collections.unmodifiableList(due);
  }

  /** Lets the due jobs age, as far as they still have room. */
  public static void timePassed(Change change, TimePassed command) {
    ClusterState state = change.state();
    if (!isOn(state)) {
      return;
    }
    List<JobId> due = command.namesJobs() ? command.dueJobs() : findDue(state, change.now());
    Stream<Job> jobs = due.stream().distinct().flatMap(id -> state.jobs().get(id).stream());
    AccrueLimits limits = new AccrueLimits(change::state);
    int mostRecords = change.jobs().size() + AgeAccrual.MOST_NEW_RECORDS;
    change.each(
        AgeAccrual.TASK,
        jobs.filter(job -> waits(state, job, change.now())).sorted(ORDER).toList(),
        Job::id,
        job -> AgeAccrual.giveRoom(change, limits, job, mostRecords - change.jobs().size()));
  }

  /** True if the job must not take free room by itself, because an older job may be next. */
  public static boolean isQueued(Change change, Job job) {
    ClusterState state = change.state();
    return isOn(state)
        && waits(state, job, change.now())
        && new AccrueLimits(change::state).room(job) != Long.MAX_VALUE;
  }

  private static boolean isOn(ClusterState state) {
    return PriorityRule.FREE_ACCRUE_ROOM_IS_REUSED.holdsIn(state) && AgeAccrual.areLimited(state);
  }

  /** A job that was held or updated may keep an eligible time while it cannot start. */
  private static boolean waits(ClusterState state, Job job, Instant now) {
    Instant begin = job.request().beginTime();
    return AgeAccrual.lacksAge(job, now)
        && (begin == null || !begin.isAfter(now))
        && Dependencies.standing(job) == Dependencies.Status.MET
        && Reservations.haveBegun(state.reservations(), job.request(), now);
  }
}
