package baton.controller.web.history;

import baton.controller.http.HttpAnswer;
import baton.controller.model.ClusterState;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.query.Visibility;
import baton.controller.rules.access.McsPrivacy;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import java.time.Duration;
import java.util.List;

/** Serves the history. A total tells of every job in it, so PrivateData withholds totals too. */
public final class HistoryEndpoint {
  private static final Duration WEEK_STEP = Duration.ofHours(1);
  private static final int PERCENT = 100;
  private static final double TENTHS = 10;

  private final HistoryRecorder recorder;

  public HistoryEndpoint(HistoryRecorder recorder) {
    this.recorder = recorder;
  }

  public void register(Api api) {
    api.taking("range").get("/api/v1/history", call -> ApiJson.answer(chart(call)));
  }

  HistoryChart chart(ApiCall call) {
    return switch (call.request().parameter("range").orElse("day")) {
      case "day" -> chart(call, Duration.ofDays(1), Timeline.STEP);
      case "week" -> chart(call, Timeline.KEPT, WEEK_STEP);
      default -> throw new ApiError(HttpAnswer.BAD_REQUEST, "range must be day or week.");
    };
  }

  private HistoryChart chart(ApiCall call, Duration range, Duration step) {
    ClusterState state = call.state();
    Visibility visibility = new Visibility(state, call.requester());
    boolean whole = state.partitions().values().stream().allMatch(visibility::shows);
    boolean nodes = !visibility.nodesDenied();
    boolean jobs =
        call.requester().operator()
            || !(PrivateDataFlag.JOBS.isIn(state.config().privateData())
                || McsPrivacy.applies(state.config()));
    long now = call.requester().now().getEpochSecond();
    long end = now - now % step.toSeconds() + step.toSeconds();
    long start = end - range.toSeconds();
    List<HistoryChart.Point> points =
        recorder.timeline().between(start, now, step).stream()
            .map(one -> point(one.start(), whole ? one.all() : one.open(), nodes, jobs))
            .toList();
    return new HistoryChart(start, end, step.toSeconds(), whole, !nodes, !jobs, points);
  }

  private static HistoryChart.Point point(long time, Sums sums, boolean nodes, boolean jobs) {
    return new HistoryChart.Point(
        time,
        nodes ? ratio(PERCENT * sums.allocatedCpus(), sums.cpus()) : null,
        nodes ? ratio(PERCENT * sums.allocatedGpus(), sums.gpus()) : null,
        jobs ? ratio(sums.running(), sums.samples()) : null,
        jobs ? ratio(sums.pending(), sums.samples()) : null,
        jobs ? sums.started() : null,
        jobs ? ratio(sums.waitedSeconds(), sums.started()) : null);
  }

  private static Double ratio(long part, long whole) {
    return whole == 0 ? null : Math.round(TENTHS * part / whole) / TENTHS;
  }
}
