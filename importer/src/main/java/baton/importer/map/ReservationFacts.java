package baton.importer.map;

import baton.controller.model.ClusterState;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.accounting.ClusterRecords;
import baton.controller.rules.reservation.AllowedNames;
import baton.controller.rules.tres.ReservedTres;
import baton.protocol.state.SavedReservation;
import baton.protocol.type.Longs;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** Reservations: what they are for, when, and for whom. */
final class ReservationFacts {
  /** slurmctld's own flags: the prolog and the epilog have run. */
  private static final long PROLOG_RAN = 0x20;

  private static final long EPILOG_RAN = 0x10;

  /** slurmctld's own flags: the names are exceptions. It does not look at their signs for that. */
  private static final long EXCEPT_QOS = 0x40;

  private static final long EXCEPT_PARTITIONS = 0x80;

  private ReservationFacts() {}

  /**
   * The reservation as it was; who is in its groups is for others to find out.
   *
   * @throws Unmappable if the record contradicts itself
   */
  static Reservation take(SavedReservation saved, NodeOrder order, SavedGres gres) {
    boolean floats = ReservationFlag.FLOATING.isIn(saved.flags());
    return Reservation.builder()
        .name(ReservationName.of(saved.name()))
        .id(saved.reservationId())
        .start(Instant.ofEpochSecond(saved.startTimeFirst()))
        .end(Instant.ofEpochSecond(saved.endTime()))
        .floatsBySeconds(floats ? saved.startTime() : 0)
        .durationMinutes(saved.duration())
        .flags(saved.flags())
        .prologRan((saved.controllerFlags() & PROLOG_RAN) != 0)
        .epilogRan((saved.controllerFlags() & EPILOG_RAN) != 0)
        .nodes(known(Conversion.nodes(saved.nodeList()), order))
        .cores(ReservedParts.take(saved, order, gres))
        .partition(isSet(saved.partition()) ? PartitionName.of(saved.partition()) : null)
        .users(Conversion.TEXT.read(saved.users()))
        .groups(Conversion.TEXT.read(saved.groups()))
        .accounts(Conversion.TEXT.read(saved.accounts()))
        .features(Conversion.TEXT.read(saved.features()))
        .comment(Conversion.TEXT.read(saved.comment()))
        .licenses(Conversion.TEXT.read(saved.licenses()))
        .burstBuffer(Conversion.TEXT.read(saved.burstBuffer()))
        .qos(Conversion.TEXT.read(saved.qos()))
        .allowedPartitions(Conversion.TEXT.read(saved.allowedPartitions()))
        .maxStartDelaySeconds(saved.maxStartDelay())
        .purgeAfterSeconds(saved.purgeCompTime())
        .idleSince(isPurged(saved.flags()) ? Conversion.TIME.read(saved.idleStartTime()) : null)
        .recordStart(
            floats || saved.startTime() == saved.startTimeFirst()
                ? null
                : Instant.ofEpochSecond(saved.startTime()))
        .build();
  }

  /** slurmctld notes for all reservations since when they are idle; Baton only where it counts. */
  private static boolean isPurged(long flags) {
    return ReservationFlag.PURGE_WHEN_IDLE.isIn(flags);
  }

  private static boolean isSet(String text) {
    return text != null && !text.isEmpty();
  }

  private static List<NodeName> known(List<NodeName> nodes, NodeOrder order) {
    return nodes.stream().filter(name -> order.indexOf(name) >= 0).toList();
  }

  /**
   * The record that slurmctld is to load: the one that was saved, as long as nothing has changed.
   *
   * @param was the default record for a reservation that was made since
   */
  static SavedReservation update(ClusterState state, Reservation current, SavedReservation was) {
    Reservation now = loadable(state, current);
    Reservation before =
        was.name() == null ? null : take(was, state.order(), new SavedGres(state.config()));
    boolean moved = !now.cores().isEmpty() && ReservedParts.hasMoved(now, was, state.order());
    if (comparable(now).equals(before) && !moved) {
      return was;
    }
    boolean floats = ReservationFlag.FLOATING.isIn(now.flags());
    long start = now.start().getEpochSecond();
    SavedReservation.Builder saved =
        was.toBuilder()
            .name(now.name().value())
            .reservationId(now.id())
            .startTimeFirst(start)
            .startTimePrevious(start)
            .startTime(
                floats ? now.floatsBySeconds() : ClusterRecords.startOfRecord(now).getEpochSecond())
            .endTime(now.end().getEpochSecond())
            .duration(now.durationMinutes())
            .flags(now.flags())
            .partition(now.partition() == null ? null : now.partition().value())
            .users(now.users())
            .groups(now.groups())
            .accounts(now.accounts())
            .features(now.features())
            .comment(now.comment())
            .licenses(now.licenses())
            .burstBuffer(now.burstBuffer())
            .qos(now.qos())
            .allowedPartitions(now.allowedPartitions())
            .bootTime(bootSeconds(state, now))
            .maxStartDelay(now.maxStartDelaySeconds())
            .purgeCompTime(now.purgeAfterSeconds())
            .idleStartTime(Conversion.TIME.write(now.idleSince()));
    if (before == null || !isForTheSame(now, before)) {
      saved.associations(null); // slurmctld finds them anew
    }
    saved.controllerFlags(
        (saved.build().controllerFlags()
                & ~(PROLOG_RAN | EPILOG_RAN | EXCEPT_QOS | EXCEPT_PARTITIONS))
            | (now.prologRan() ? PROLOG_RAN : 0)
            | (now.epilogRan() ? EPILOG_RAN : 0)
            | (hasExceptions(now.qos()) ? EXCEPT_QOS : 0)
            | (hasExceptions(now.allowedPartitions()) ? EXCEPT_PARTITIONS : 0));
    if (before == null || moved || !holdsTheSame(now, before)) {
      nodes(state, now, saved);
      if (!now.cores().isEmpty()) {
        ReservedParts.write(state, now, saved);
      }
    }
    return saved.build();
  }

  /**
   * Without partitions that were deleted, for which slurmctld may drop the reservation. One that
   * was for those alone keeps them: it is better dropped than open to all.
   */
  private static Reservation loadable(ClusterState state, Reservation one) {
    String left =
        AllowedNames.of(one.allowedPartitions())
            .only(name -> state.partitions().get(PartitionName.of(name)).isPresent())
            .text();
    return one.toBuilder()
        .qos(isSet(one.qos()) ? one.qos() : null)
        .allowedPartitions("".equals(left) ? one.allowedPartitions() : left)
        .build();
  }

  private static boolean hasExceptions(String names) {
    return names != null && AllowedNames.of(names).except();
  }

  private static boolean holdsTheSame(Reservation one, Reservation two) {
    return one.nodes().equals(two.nodes())
        && one.cores().equals(two.cores())
        && Objects.equals(one.licenses(), two.licenses());
  }

  private static boolean isForTheSame(Reservation one, Reservation two) {
    return Objects.equals(one.users(), two.users())
        && Objects.equals(one.groups(), two.groups())
        && Objects.equals(one.accounts(), two.accounts());
  }

  /** The time for a reboot before it begins. slurmctld computes that only when it changes. */
  private static long bootSeconds(ClusterState state, Reservation now) {
    FeatureHelpers helpers = state.config().featureHelpers();
    return helpers == null || now.nodes().isEmpty() ? 0 : helpers.bootTimeSeconds();
  }

  /** Without what slurmctld does not save. */
  private static Reservation comparable(Reservation now) {
    return now.toBuilder().begun(false).skipped(false).memberIds(Longs.EMPTY).build();
  }

  private static void nodes(ClusterState state, Reservation now, SavedReservation.Builder saved) {
    ReservedTres tres = ReservedTres.of(state, now);
    saved
        .nodeList(Conversion.NODES.write(now.nodes()))
        .nodeCount(now.nodes().size())
        .coreCount(tres.cores())
        // slurmctld confines jobs to saved cores, whatever the flag says
        .cores(SavedReservation.DEFAULT.cores())
        .gresAllocated(SavedReservation.DEFAULT.gresAllocated())
        .tres(tres.byNumber())
        .tresFormatted(tres.byName())
        .controllerFlags(saved.build().controllerFlags() | ReservedParts.WHOLE_NODES);
  }
}
