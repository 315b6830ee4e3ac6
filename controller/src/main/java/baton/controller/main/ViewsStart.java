package baton.controller.main;

import baton.controller.clock.Background;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.web.Api;
import baton.controller.web.cluster.Census;
import baton.controller.web.cluster.ClusterEndpoints;
import baton.controller.web.cluster.ReservationEndpoint;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/** Wires the API's views of the cluster. */
final class ViewsStart {
  private static final int THREADS = 2;
  private static final int WAITING_REQUESTS = 256;

  void start(Api api, RpcContext context, Consumer<AutoCloseable> toClose) {
    // For what may wait for a disk or another controller, which the API's readers must not.
    ExecutorService waiting = Background.threads("views", THREADS, WAITING_REQUESTS);
    toClose.accept(waiting::shutdownNow);
    Census census = new Census(context.time(), context.quarantine());
    new ClusterEndpoints(census, context.quarantine()).register(api);
    new ReservationEndpoint(context, waiting).register(api);
  }
}
