package baton.controller.web.cluster;

import baton.controller.fault.Failures;
import baton.controller.http.HttpAnswer;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.query.ReservationAnswers;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.reservation.Reservations;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiJson;
import baton.protocol.message.ReservationInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Serves the reservations that {@code scontrol show reservation} shows to the viewer. */
public final class ReservationEndpoint {
  private static final Duration REPEATS_WITHIN = Duration.ofDays(7);

  private final RpcContext context;
  private final Executor threads;

  /**
   * @param threads builds the answer once the name service has named the viewer
   */
  public ReservationEndpoint(RpcContext context, Executor threads) {
    this.context = context;
    this.threads = threads;
  }

  public void register(Api api) {
    api.onlyOnBaton()
        .taking("offset", "limit")
        .add(
            "GET",
            "/api/v1/reservations",
            call ->
                api.nameForReservations(call).thenApplyAsync(name -> answer(call, name), threads));
  }

  private HttpAnswer answer(ApiCall call, String userName) {
    Failures failures = new Failures();
    ReservationList list = list(call, userName, ZoneId.systemDefault(), failures);
    context.quarantine().failed(failures.all());
    return ApiJson.answer(list);
  }

  static ReservationList list(ApiCall call, String userName, ZoneId zone, Failures failures) {
    Paging paging = Paging.of(call);
    Instant now = call.requester().now();
    List<ReservationInfo> shown =
        ReservationAnswers.all(call.state(), call.requester(), userName, failures)
            .reservations()
            .stream()
            .sorted(Comparator.comparingLong(ReservationInfo::startTime))
            .toList();
    List<ReservationList.Row> rows = new ArrayList<>();
    for (ReservationInfo info : paging.of(shown)) {
      Reservation stored =
          call.state().reservations().get(ReservationName.of(info.name())).orElseThrow();
      rows.add(row(info, repeats(stored, now.plus(REPEATS_WITHIN), zone)));
    }
    return new ReservationList(now.getEpochSecond(), shown.size(), paging.offset(), rows);
  }

  private static List<Long> repeats(Reservation reservation, Instant until, ZoneId zone) {
    if (!Reservations.hasAny(reservation, ReservationFlag.REPEATING)) {
      return List.of();
    }
    return Stream.iterate(reservation, one -> following(one, zone))
        .skip(1)
        .limit(REPEATS_WITHIN.toHours())
        .map(Reservation::start)
        .takeWhile(until::isAfter)
        .map(Instant::getEpochSecond)
        .toList();
  }

  /** A reservation moves on when it ends, so the weekday of its end decides. */
  private static Reservation following(Reservation reservation, ZoneId zone) {
    Reservations.Span next = Reservations.next(reservation, reservation.end(), zone);
    return reservation.toBuilder().start(next.start()).end(next.end()).build();
  }

  private static ReservationList.Row row(ReservationInfo info, List<Long> repeats) {
    return new ReservationList.Row(
        info.name(),
        info.startTime(),
        info.endTime(),
        repeats,
        Arrays.stream(ReservationFlag.values())
            .filter(flag -> flag.isIn(info.flags()))
            .map(flag -> flag.name().toLowerCase(Locale.ROOT))
            .toList(),
        info.nodeList(),
        info.nodeCount(),
        info.partition(),
        info.users(),
        info.groups(),
        info.accounts(),
        info.licenses(),
        info.comment());
  }
}
