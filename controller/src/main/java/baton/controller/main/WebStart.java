package baton.controller.main;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.Background;
import baton.controller.http.HttpRoutes;
import baton.controller.model.ClusterState;
import baton.controller.replication.Replicator;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.web.Api;
import baton.controller.web.action.JobActions;
import baton.controller.web.explain.ExplanationEndpoint;
import baton.controller.web.page.PageFiles;
import baton.protocol.net.server.MessageHandler;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/** Wires the API and the live page, once the controller serves. */
final class WebStart {
  private static final int WAITING_REQUESTS = 1024;

  private final HttpRoutes routes;
  private final RpcContext context;
  private final Replicator<ClusterState, Reply, Delta> replicator;
  private final Consumer<AutoCloseable> toClose;

  WebStart(
      HttpRoutes routes,
      RpcContext context,
      Replicator<ClusterState, Reply, Delta> replicator,
      Consumer<AutoCloseable> toClose) {
    this.routes = routes;
    this.context = context;
    this.replicator = replicator;
    this.toClose = toClose;
  }

  Api start(LoginStart login, MessageHandler handlers) {
    // Viewers must leave most cores to the scheduler and to Slurm's clients.
    // Each thread holds an answer while it writes it, so it also needs a GiB of heap.
    Runtime runtime = Runtime.getRuntime();
    int threads =
        (int) Math.max(1, Math.min(runtime.availableProcessors() / 4, runtime.maxMemory() >> 30));
    ExecutorService readers = Background.threads("api", threads, WAITING_REQUESTS);
    toClose.accept(readers::shutdownNow);
    Api api = new Api(routes, context, login.login(), replicator::awaitCurrent, readers);
    login.register(api);
    new JobActions(handlers).register(api);
    PageFiles.register(routes, readers);
    toClose.accept(new ExplanationEndpoint(context).register(api));
    return api;
  }
}
