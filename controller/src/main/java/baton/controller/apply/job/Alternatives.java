package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.JobStart;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.limit.WallLimits;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import java.util.List;

/**
 * A job may name several partitions and QOS: it starts with one of each, and perhaps in a magnetic
 * reservation that it has not named.
 */
final class Alternatives {
  private Alternatives() {}

  /** The job with the reservation, QOS and time limit that a plan has chosen. */
  static Job asPlanned(Change change, Job waiting, JobStart start) {
    Job job = withQos(change, inReservation(waiting, start.reservation()), start);
    return start.shortenedMinutes() == 0
        ? job
        : job.toBuilder().timeLimitMinutes(start.shortenedMinutes()).build();
  }

  /** Of several QOS the one that it starts with gives its priority. */
  static Job withQos(Change change, Job waiting, JobStart start) {
    QosId qos = start.qos();
    if (qos.equals(QosId.NONE) || qos.equals(waiting.qosId())) {
      return waiting;
    }
    Job job = WallLimits.under(change.state(), waiting, qos, start.partition());
    return job.toBuilder().priority(Priorities.now(change, job)).build();
  }

  /**
   * The job as if it had named the reservation that draws it in.
   *
   * @param name null if it starts where it has asked to
   */
  static Job inReservation(Job job, String name) {
    return name == null ? job : MagneticReservations.drawn(job, name);
  }

  /** Of several reservations the name of the one that it starts in now; else null. */
  static String reservationOf(Change change, Job job, Partition partition) {
    if (Reservations.namesOf(job.request()).size() < 2
        || !change.follows(ReservationRule.RUNS_KNOW_THEIR_RESERVATION)) {
      return null;
    }
    return ReservedNodes.chosen(change.state(), job, partition, change.now())
        .map(one -> one.name().value())
        .orElse(null);
  }

  /** Of several partitions the one that it runs in comes first, and gives its priority. */
  static Job inPartition(Change change, Job job, PartitionName name) {
    List<PartitionName> names = job.request().partitions();
    Job.Builder next = job.toBuilder().partition(name);
    if (names.size() < 2) {
      return next.build();
    }
    PartitionOrder.showCurrentFirst(change, next);
    return next.priority(Priorities.now(change, next.build())).build();
  }
}
