package baton.controller.main;

import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.http.HttpEndpoint;
import baton.controller.http.HttpHandler;
import baton.controller.startup.WebOptions;
import baton.controller.web.tls.ServerCertificate;
import baton.protocol.net.server.ListenFailure;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens {@code --http} early, because a start may wait for other controllers. Jobs matter more than
 * the page, so neither a busy port nor a bad certificate stops the controller.
 */
final class HttpStart {
  private static final Logger LOG = LoggerFactory.getLogger(HttpStart.class);
  private static final long REFRESH_SECONDS = 5;

  private HttpStart() {}

  static void listen(
      InetSocketAddress address,
      WebOptions web,
      HttpHandler routes,
      Consumer<AutoCloseable> toClose) {
    Optional<ServerCertificate> certificate = web.tls().map(files -> watch(files, toClose));
    try {
      toClose.accept(
          HttpEndpoint.start(
              address, routes, () -> certificate.flatMap(ServerCertificate::context)));
    } catch (ListenFailure failure) {
      LOG.warn("--http: {}", failure.getMessage());
      return;
    }
    if (certificate.isEmpty() && !address.getAddress().isLoopbackAddress()) {
      LOG.info("--http has no certificate, so other hosts get only health checks and /metrics");
    }
  }

  /** On its own thread from the first read on: the files' disk may hang. */
  private static ServerCertificate watch(WebOptions.Tls files, Consumer<AutoCloseable> toClose) {
    ServerCertificate certificate = new ServerCertificate(files, TimeSource.system());
    ScheduledExecutorService timer = Background.timer("certificate");
    toClose.accept(timer::shutdownNow);
    var _ =
        timer.scheduleWithFixedDelay(certificate::refresh, 0, REFRESH_SECONDS, TimeUnit.SECONDS);
    return certificate;
  }
}
