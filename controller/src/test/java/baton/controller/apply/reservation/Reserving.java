package baton.controller.apply.reservation;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Format;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.protocol.error.SlurmError;

/** A cluster of three nodes in which root makes and changes reservations. */
final class Reserving {
  final Fixture cluster;

  Reserving(String release) {
    this(Fixture.withNodes(3), release);
  }

  Reserving(Fixture cluster, String release) {
    this.cluster = cluster;
    cluster.configure(config -> config.release(release));
  }

  /** An hour of n1 from now on, for nobody yet. */
  ReservationChanges.Builder wish(String name) {
    return ReservationChanges.builder()
        .name(name)
        .nodes("n1")
        .start(cluster.now())
        .durationMinutes(60);
  }

  static ReservationChanges.Builder changeOf(String name) {
    return ReservationChanges.builder().name(name);
  }

  /** Why it is not made; null if it is. */
  SlurmError make(ReservationChanges.Builder changes) {
    return error(reply(changes, true));
  }

  /** Why it is not changed; null if it is. */
  SlurmError update(ReservationChanges.Builder changes) {
    return error(reply(changes, false));
  }

  Reply reply(ReservationChanges.Builder changes, boolean create) {
    return cluster.reserve(changes.build(), create);
  }

  Reservation get(String name) {
    return cluster.state().reservations().get(ReservationName.of(name)).orElseThrow();
  }

  void inFormat(Format format) {
    cluster.show(state -> state.with(state.facts().toBuilder().format(format).build()));
  }

  private static SlurmError error(Reply reply) {
    return reply instanceof Reply.Rejected rejected ? rejected.error() : null;
  }
}
