package baton.client;

import baton.protocol.auth.Authenticator;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.MessageType;
import baton.protocol.net.EventLoops;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A real server on loopback, which takes any token and answers as a test says. */
final class ScriptedController implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  final List<Request> received = new CopyOnWriteArrayList<>();
  final AtomicInteger releaseQuestions = new AtomicInteger();
  private final EventLoops loops = new EventLoops(1);
  private final Authenticator authenticator = Credentials.tokens(() -> "").authenticator();
  private final SlurmServer server;

  /** For all but pings and the question about the release. If it throws, the connection closes. */
  volatile Function<Request, Answer> script = request -> Answer.success();

  /** Closes every connection without a reply, as 22.05 does when it rejects a credential. */
  volatile boolean hangsUp;

  /** Answers only pings, as Baton may without a quorum. */
  volatile boolean onlyPings;

  /** Reported with the release. */
  volatile int selectTypeParameters;

  /** Reported with the release; null for none. */
  volatile String mpiParams;

  /** Reported with the release. */
  volatile long minJobAge = 3600;

  ScriptedController(String version) throws IOException {
    server =
        SlurmServer.bind(
            loops,
            new InetSocketAddress(LOOPBACK, 0),
            authenticator,
            ServerLimits.DEFAULT,
            request ->
                CompletableFuture.completedStage(request)
                    .thenApply(asked -> answer(asked, version)));
  }

  private Answer answer(Request request, String version) {
    if (hangsUp || (onlyPings && request.type() != MessageType.REQUEST_PING)) {
      return Answer.none();
    }
    return switch (request.type()) {
      case REQUEST_PING -> Answer.success();
      case REQUEST_BUILD_INFO -> {
        releaseQuestions.incrementAndGet();
        yield Answer.of(
            MessageType.RESPONSE_BUILD_INFO,
            ClusterConfiguration.builder()
                .version(version)
                .selectTypeParameters(selectTypeParameters)
                .mpiParams(mpiParams)
                .minJobAge(minJobAge)
                .build());
      }
      default -> {
        received.add(request);
        yield script.apply(request);
      }
    };
  }

  static Slurm connect(ScriptedController... controllers) throws Exception {
    return connector(controllers).connect();
  }

  static Connector connector(ScriptedController... controllers) {
    Connector connector =
        new Connector(Map.of("SLURM_JWT", "token"))
            .retryFor(Duration.ZERO)
            .messageTimeout(Duration.ofMinutes(1));
    for (ScriptedController controller : controllers) {
      connector.controller(LOOPBACK.getHostAddress(), controller.server.address().getPort());
    }
    return connector;
  }

  ControllerAddress address() {
    return new ControllerAddress(LOOPBACK.getHostAddress(), server.address().getPort());
  }

  void stop() {
    server.close();
  }

  @Override
  public void close() {
    server.close();
    authenticator.close();
    loops.close();
  }
}
