package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.job.JobEnd;
import baton.controller.apply.outage.OverdueJobs;
import baton.controller.apply.reservation.nodes.StoredReservations;
import baton.controller.command.DeleteReservation;
import baton.controller.command.Occurrence;
import baton.controller.command.RepeatReservations;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reservations begin, end, come again and are deleted, and so do the claims of jobs on them.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c, job_mgr.c.
 */
public final class ReservationTimes {

  private ReservationTimes() {}

  public static Reply delete(Change change, DeleteReservation command) {
    Reservation known =
        command.name() == null
            ? null
            : Reservations.find(change.reservations(), command.name()).orElse(null);
    boolean users = SlurmctldParameters.USER_RESV_DELETE.in(change.config());
    boolean theirs =
        users
            && known != null
            && Reservations.isOpenTo(known, command.caller().uid().value(), command.userName());
    if (!change.access(command.caller()).may(Permission.MANAGE_RESERVATIONS) && !theirs) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (known == null) {
      return Reply.rejected(SlurmError.ESLURM_RESERVATION_INVALID);
    }
    if (isUsed(change, known)) {
      return Reply.rejected(SlurmError.ESLURM_RESERVATION_BUSY);
    }
    remove(change, known);
    return Reply.ACCEPTED;
  }

  /** True while a job runs in it, or waits for it. */
  static boolean isUsed(Change change, Reservation reservation) {
    return change.state().index().reserved().isWanted(reservation.name());
  }

  /** It is gone: jobs that wait for it are held, unless it says otherwise. */
  private static void remove(Change change, Reservation gone) {
    change.removeReservation(gone.name());
    StoredReservations.tell(change, gone.nodes());
    if (Reservations.has(gone, ReservationFlag.MAINTENANCE)) {
      endMaintenance(change);
    }
    for (JobId id : change.state().index().reserved().naming(gone.name())) {
      leave(change, change.job(id), gone);
    }
  }

  /** All that wait may have waited for its end. */
  private static void endMaintenance(Change change) {
    for (Job job : List.copyOf(change.jobs().values())) {
      if (ReservedNodes.MAINTENANCE.equals(job.stateDescription())) {
        change.put(job.toBuilder().reason(JobReason.NONE).stateDescription(null));
      }
    }
  }

  private static void leave(Change change, Job job, Reservation gone) {
    List<String> names = new ArrayList<>(Reservations.namesOf(job.request()));
    names.remove(gone.name().value());
    String left = names.isEmpty() ? null : String.join(",", names);
    Job.Builder next = job.toBuilder().request(job.request().toBuilder().reservation(left).build());
    boolean holds =
        left == null
            && JobLifecycle.isPending(job)
            && job.reason() != JobReason.HELD_BY_ADMIN
            && !BackedUpRuns.isInDoubt(change.facts(), job)
            && !Reservations.has(gone, ReservationFlag.NO_HOLD_JOBS);
    if (holds) {
      next.priority(0)
          .reason(JobReason.RESERVATION_DELETED)
          .stateDescription("Reservation " + gone.name() + " was deleted")
          .stateFlags(job.stateFlags() | JobFlag.RESERVATION_DELETED.bit());
    }
    change.put(next);
  }

  /** Nodes and partitions may have come or gone: a reservation without any goes, too. */
  public static void reconfigured(Change change) {
    change.each(
        "updating reservation",
        change.reservations().values(),
        Reservation::name,
        one -> reconfigured(change, one));
  }

  static void reconfigured(Change change, Reservation one) {
    Partition partition = one.partition() == null ? null : change.partition(one.partition());
    List<NodeName> nodes = nodesNow(change, one, partition);
    boolean lost = one.partition() != null && partition == null;
    boolean refills =
        Reservations.has(one, ReservationFlag.PARTITION_NODES)
            && change.follows(ReservationRule.EMPTY_PARTITIONS_KEEP_RESERVATIONS);
    if (lost || (nodes.isEmpty() && !one.nodes().isEmpty() && !refills)) {
      remove(change, one);
    } else if (!nodes.equals(one.nodes())) {
      StoredReservations.put(change, one.toBuilder().nodes(nodes).build());
    }
  }

  private static List<NodeName> nodesNow(Change change, Reservation one, Partition partition) {
    if (partition != null && Reservations.has(one, ReservationFlag.PARTITION_NODES)) {
      return partition.members();
    }
    return Reservations.has(one, ReservationFlag.ALL_NODES)
        ? change.order().names()
        : one.nodes().stream().filter(name -> change.node(name) != null).toList();
  }

  /** Those that have ended come again. */
  public static Reply repeat(Change change, RepeatReservations command) {
    change.each(
        "repeating reservation",
        command.occurrences(),
        Occurrence::reservationId,
        next -> repeat(change, next));
    return change.accepted();
  }

  private static void repeat(Change change, Occurrence next) {
    if (change.follows(ReservationRule.RESERVATIONS_HAVE_TIMES)
        && (next.start() == null || next.end() == null)) {
      return;
    }
    for (Reservation one : change.reservations().values()) {
      if (one.id() == next.reservationId() && Reservations.isOver(one, change.now())) {
        Reservation ended = ReservationScripts.queueDue(change, one);
        StoredReservations.put(change, repeated(ended, next.start(), next.end()));
      }
    }
  }

  /** A repeating reservation at its next time. */
  public static Reservation repeated(Reservation one, Instant start, Instant end) {
    return one.toBuilder()
        .start(start)
        .end(end)
        .begun(false)
        .prologRan(false)
        .epilogRan(false)
        .skipped(false)
        .idleSince(null)
        .build();
  }

  /** True if its next time is to be worked out. */
  public static boolean isRepeatDue(Reservation reservation, Instant now) {
    return Reservations.hasAny(reservation, ReservationFlag.REPEATING)
        && Reservations.isOver(reservation, now);
  }

  /**
   * The cluster to start jobs in. A repeating reservation that has ended gets its next time a
   * moment later; until then it is about to begin, so that no job runs into that time.
   */
  public static ClusterState untilRepeated(ClusterState state, Instant now) {
    ClusterState next = state;
    for (Reservation one : state.reservations().values()) {
      if (isRepeatDue(one, now)) {
        next = next.with(one.toBuilder().start(now.plusSeconds(1)).end(now.plusSeconds(2)).build());
      }
    }
    return next;
  }

  /** True if time alone changes something about a reservation. */
  public static boolean isDue(ClusterState state, Instant now) {
    for (Reservation one : state.reservations().values()) {
      if (begins(one, now)
          || unmarksNodes(state, one, now)
          || ReservationScripts.areDue(state, one, now)
          || (Reservations.isOver(one, now) && ends(state, one, now))
          || !idleSince(state, one, now).equals(one)) {
        return true;
      }
    }
    return false;
  }

  public static void timePassed(Change change, Instant listeningSince) {
    change.each(
        "checking the timers of reservation",
        change.reservations().values(),
        Reservation::name,
        one -> timePassed(change, one, listeningSince));
  }

  private static void timePassed(Change change, Reservation one, Instant listeningSince) {
    Instant now = change.now();
    Reservation next = ReservationScripts.queueDue(change, idleSince(change.state(), one, now));
    next = begins(one, now) ? next.toBuilder().begun(true).build() : next;
    next = unmarksNodes(change.state(), next, now) ? next.toBuilder().begun(false).build() : next;
    if (!next.equals(one)) {
      StoredReservations.put(change, next);
    }
    if (Reservations.isOver(next, now)
        && ends(change.state(), next, now)
        && !OverdueJobs.mayHaveCompleted(change.state(), next, now, listeningSince)
        && endJobs(change, next)) {
      change.attempt("removing reservation", next, Reservation::name, over -> remove(change, over));
    }
  }

  private static boolean begins(Reservation one, Instant now) {
    return !one.begun() && Reservations.isActive(one, now);
  }

  /** It may stay for jobs that overrun it, but keeps nobody off its nodes. */
  private static boolean unmarksNodes(ClusterState state, Reservation one, Instant now) {
    return one.begun()
        && Reservations.isClosed(one, now)
        && ReservationRule.MARKS_END_WITH_THE_RESERVATION.holdsIn(state);
  }

  /** True if one that is over can go, or its jobs have overrun. */
  private static boolean ends(ClusterState state, Reservation one, Instant now) {
    if (Reservations.hasAny(one, ReservationFlag.REPEATING)) {
      return false;
    }
    return !state.index().reserved().isUsed(one.name())
        || Reservations.has(one, ReservationFlag.FLEXIBLE)
        || (!one.end().plusSeconds(overRunSeconds(state.config())).isAfter(now)
            && !onlyWaitsForSpared(state, one));
  }

  private static boolean onlyWaitsForSpared(ClusterState state, Reservation one) {
    return jobsIn(state, one).anyMatch(job -> isSpared(state, job))
        && jobsIn(state, one).allMatch(job -> isSpared(state, job) || namesSeveral(state, job));
  }

  private static Stream<Job> jobsIn(ClusterState state, Reservation one) {
    return state.index().reserved().running(one.name()).stream().map(state.jobs()::require);
  }

  /**
   * No time passes for it, or preemption will end or requeue it. The reservation stays, so that it
   * can be made longer.
   */
  private static boolean isSpared(ClusterState state, Job job) {
    return (JobLifecycle.isSuspended(job)
            || LaunchLifecycle.awaitsNodes(state, job)
            || PreemptionPolicy.isInGraceTime(state, job))
        && JobRule.SUSPENDED_JOBS_LOSE_NOTHING.holdsIn(state);
  }

  /** False if some could not be ended: the reservation stays, and is over the next time too. */
  private static boolean endJobs(Change change, Reservation over) {
    if (Reservations.has(over, ReservationFlag.FLEXIBLE)) {
      return true;
    }
    boolean isNeeded = jobsIn(change.state(), over).anyMatch(job -> isSpared(change.state(), job));
    String cause = "Reservation " + over.name() + ", which this job was running under, has ended";
    boolean ended =
        change.each(
            "enforcing the reservation end for job",
            jobsIn(change.state(), over)
                .filter(job -> !namesSeveral(change.state(), job) && !isSpared(change.state(), job))
                .toList(),
            Job::id,
            job -> JobEnd.timeOut(change, job, cause));
    return ended && !isNeeded;
  }

  /** slurmctld binds such a job to a reservation only when no other one is left. */
  private static boolean namesSeveral(ClusterState state, Job job) {
    return ReservationRule.JOBS_END_WITH_THEIR_LAST_RESERVATION.holdsIn(state)
        && Reservations.namesOf(job.request()).size() > 1;
  }

  /** ResvOverRun: how long jobs may go on after the end. */
  private static long overRunSeconds(ClusterConfig config) {
    return Settings.RESV_OVER_RUN.in(config).toSeconds();
  }

  /** With PURGE_COMP: notes since when nobody uses it, and ends it when that is long enough. */
  private static Reservation idleSince(ClusterState state, Reservation one, Instant now) {
    boolean purged =
        Reservations.has(one, ReservationFlag.PURGE_WHEN_IDLE) && Reservations.isActive(one, now);
    if (!purged) {
      return one;
    }
    if (state.index().reserved().isWanted(one.name())) {
      return one.idleSince() == null ? one : one.toBuilder().idleSince(null).build();
    }
    if (one.idleSince() == null) {
      return one.toBuilder().idleSince(now).build();
    }
    boolean enough = !one.idleSince().plusSeconds(one.purgeAfterSeconds()).isAfter(now);
    if (!enough) {
      return one;
    }
    boolean comesAgain =
        Reservations.hasAny(one, ReservationFlag.REPEATING)
            && ReservationRule.PURGED_RESERVATIONS_KEEP_THEIR_LENGTH.holdsIn(state);
    return (comesAgain ? one.toBuilder().skipped(true) : one.toBuilder().end(now)).build();
  }
}
