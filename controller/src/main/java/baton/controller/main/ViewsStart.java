package baton.controller.main;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.Background;
import baton.controller.model.ClusterState;
import baton.controller.query.tally.Tallies;
import baton.controller.replication.Replicator;
import baton.controller.replication.membership.ControllerGroup;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.web.Api;
import baton.controller.web.cluster.Census;
import baton.controller.web.cluster.ClusterEndpoints;
import baton.controller.web.cluster.ReservationEndpoint;
import baton.controller.web.controllers.ControllersEndpoint;
import baton.controller.web.controllers.GroupStanding;
import baton.controller.web.history.HistoryEndpoint;
import baton.controller.web.history.HistoryRecorder;
import baton.controller.web.migration.MigrationEndpoint;
import baton.controller.web.migration.ShadowFindings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Wires the API's views of the cluster, and starts to record its history. */
final class ViewsStart {
  private static final int THREADS = 2;
  private static final int WAITING_REQUESTS = 256;
  private static final Duration CURRENT_WITHIN = Duration.ofSeconds(1);

  /**
   * A controller that has just started has more urgent work, and its nodes have yet to register.
   */
  private static final Duration FIRST_SAMPLE_AFTER = Duration.ofSeconds(15);

  private final Api api;
  private final RpcContext context;
  private final Replicator<ClusterState, Reply, Delta> replicator;
  private final Consumer<AutoCloseable> toClose;

  ViewsStart(
      Api api,
      RpcContext context,
      Replicator<ClusterState, Reply, Delta> replicator,
      Consumer<AutoCloseable> toClose) {
    this.api = api;
    this.context = context;
    this.replicator = replicator;
    this.toClose = toClose;
  }

  void start(
      Path data,
      Optional<ControllerGroup> membership,
      ShadowFindings.Source shadow,
      Tallies tallies) {
    // For what may wait for a disk or another controller, which the API's readers must not.
    ExecutorService waiting = Background.threads("views", THREADS, WAITING_REQUESTS);
    toClose.accept(waiting::shutdownNow);
    Census census = new Census(context.time(), context.quarantine(), tallies);
    new ClusterEndpoints(census, context.quarantine()).register(api);
    new ReservationEndpoint(context, waiting).register(api);
    new HistoryEndpoint(record(census, data)).register(api);
    GroupStanding group =
        new GroupStanding(membership, replicator.group()::view, this::isCurrent, context.time());
    ControllersEndpoint.register(api.on(waiting), group);
    new MigrationEndpoint(group::get, shadow).register(api.on(waiting));
  }

  private HistoryRecorder record(Census census, Path data) {
    HistoryRecorder recorder = new HistoryRecorder(census, data);
    ScheduledExecutorService timer = Background.timer("history");
    toClose.accept(recorder);
    toClose.accept(timer::shutdown);
    timer.execute(recorder::load);
    var _ =
        timer.scheduleWithFixedDelay(
            () -> context.quarantine().attempt("sampling", "history", null, () -> sample(recorder)),
            FIRST_SAMPLE_AFTER.toSeconds(),
            HistoryRecorder.SAMPLE_EVERY.toSeconds(),
            TimeUnit.SECONDS);
    return recorder;
  }

  /** A replica that is cut off would record an old state as if it were new. */
  private void sample(HistoryRecorder recorder) {
    if (isCurrent()) {
      recorder.sample(context.snapshots().current(), context.now());
    }
  }

  private boolean isCurrent() {
    return replicator.awaitCurrent(CURRENT_WITHIN).toCompletableFuture().join();
  }
}
