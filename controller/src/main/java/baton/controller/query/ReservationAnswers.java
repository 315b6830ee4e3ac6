package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.Reservations.Span;
import baton.controller.rules.tres.ReservedTres;
import baton.protocol.message.ReservationCoreSpec;
import baton.protocol.message.ReservationInfo;
import baton.protocol.message.ReservationInfoResponse;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;

/**
 * Reservations as {@code scontrol show reservation} and {@code sinfo -T} see them.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
public final class ReservationAnswers {

  private ReservationAnswers() {}

  /** True if PrivateData shows the asker those alone that he may use. */
  public static boolean areWithheld(ClusterState state, Requester requester) {
    return !requester.operator() && PrivateDataFlag.RESERVATIONS.isIn(state.config().privateData());
  }

  /**
   * All that the asker may see, in the order in which they were made.
   *
   * @param userName the asker's login name, needed where {@link #areWithheld}; null for none
   */
  public static ReservationInfoResponse all(
      ClusterState state, Requester requester, String userName, Failures failures) {
    boolean withheld = areWithheld(state, requester);
    List<ReservationInfo> shown = new ArrayList<>();
    failures.each(
        "checking the visibility of reservation",
        state.reservations().values(),
        Reservation::name,
        reservation -> {
          if (!withheld || ReservationAccess.isFor(state, reservation, requester.uid(), userName)) {
            shown.add(shown(state, reservation, requester, failures));
          }
        });
    return ReservationInfoResponse.builder()
        .recordCount(shown.size())
        .lastUpdate(requester.asOf().getEpochSecond())
        .reservations(shown)
        .build();
  }

  /** One whose record makes this throw is shown with its name alone, so that it can be deleted. */
  private static ReservationInfo shown(
      ClusterState state, Reservation reservation, Requester requester, Failures failures) {
    try {
      return of(state, reservation, requester);
    } catch (RuntimeException | StackOverflowError cause) {
      failures.add("showing reservation", reservation.name(), reservation, cause);
      return ReservationInfo.builder()
          .name(reservation.name().value())
          .flags(reservation.flags())
          .build();
    }
  }

  /** One reservation, whoever may see it. */
  public static ReservationInfo of(
      ClusterState state, Reservation reservation, Requester requester) {
    Span span = Reservations.span(reservation, requester.now());
    ReservationInfo.Builder info =
        ReservationInfo.builder()
            .name(reservation.name().value())
            .startTime(span.start().getEpochSecond())
            .endTime(span.end().getEpochSecond())
            .flags(reservation.flags())
            .partition(reservation.partition() == null ? null : reservation.partition().value())
            .users(reservation.users())
            .groups(reservation.groups())
            .accounts(reservation.accounts())
            .features(reservation.features())
            .licenses(licenses(state, reservation.licenses()))
            .burstBuffer(reservation.burstBuffer())
            .comment(reservation.comment())
            .qos("".equals(reservation.qos()) ? null : reservation.qos())
            .allowedPartitions(reservation.allowedPartitions())
            .maxStartDelay(reservation.maxStartDelaySeconds())
            .purgeCompletionTime(reservation.purgeAfterSeconds())
            .watts(NoVal.NO_VAL);
    resources(state, reservation, info);
    return info.build();
  }

  private static String licenses(ClusterState state, String asked) {
    return asked != null
            && Behaviour.RESERVATIONS_REWRITE_LICENSES.in(EmulatedRelease.of(state.config()))
        ? Licenses.parse(asked).map(Licenses::text).orElse(asked)
        : asked;
  }

  private static void resources(
      ClusterState state, Reservation reservation, ReservationInfo.Builder info) {
    ReservedTres tres = ReservedTres.of(state, reservation);
    List<ReservationCoreSpec> parts = new ArrayList<>();
    for (ReservedCores part : reservation.cores()) {
      parts.add(
          ReservationCoreSpec.builder()
              .nodeName(part.node().value())
              .coreIds(NodeResources.heldBy(part).cores().ranges())
              .build());
    }
    info.nodeCount(reservation.nodes().size())
        .nodeList(NodeLists.text(state.order(), reservation.nodes()))
        .nodeBitmap(NodeLists.bits(state.order(), reservation.nodes()))
        .coreCount(tres.cores())
        .coreSpecs(parts)
        .tres(tres.byName());
  }
}
