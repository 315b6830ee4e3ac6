package baton.controller.main;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.Background;
import baton.controller.http.HttpRoutes;
import baton.controller.model.ClusterState;
import baton.controller.monitoring.ControllerPages;
import baton.controller.query.tally.Tallies;
import baton.controller.replication.Replicator;
import baton.controller.rpc.cluster.StatisticsHandlers;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.web.Login;
import baton.controller.web.metrics.MetricsEndpoints;
import baton.protocol.message.StatisticsResponse;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;

/** Wires the cluster's metrics. */
final class MetricsStart implements MetricsEndpoints.Host, AutoCloseable {
  private static final int WAITING_SCRAPES = 64;
  private static final Duration CURRENT_WITHIN = Duration.ofSeconds(3);

  /** One, so that scrapes never take more than a core. */
  private final ExecutorService thread = Background.threads("metrics", 1, WAITING_SCRAPES);

  private final Replicator<ClusterState, Reply, Delta> replicator;
  private final StatisticsHandlers statistics;

  MetricsStart(Replicator<ClusterState, Reply, Delta> replicator, StatisticsHandlers statistics) {
    this.replicator = replicator;
    this.statistics = statistics;
  }

  void start(
      HttpRoutes routes, ControllerPages pages, RpcContext context, Login login, Tallies tallies) {
    MetricsEndpoints endpoints = new MetricsEndpoints(context, tallies, login, this, thread);
    endpoints.register(routes);
    pages.addToMetrics(endpoints::openFigures);
  }

  @Override
  public boolean leads() {
    return replicator.isLeader();
  }

  @Override
  public CompletionStage<Boolean> awaitCurrent() {
    return replicator.awaitCurrent(CURRENT_WITHIN);
  }

  @Override
  public CompletionStage<StatisticsResponse> statistics(Release release) {
    return statistics.read(release);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
