package baton.controller.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.http.HttpAnswer;
import baton.controller.http.SharedPort;
import baton.controller.main.ServicePorts.Outage;
import baton.controller.model.ClusterState;
import baton.controller.replication.OwnAddress;
import baton.controller.replication.identity.PeerAddress;
import baton.protocol.auth.Audience;
import baton.protocol.auth.Caller;
import baton.protocol.auth.LocalAuthenticator;
import baton.protocol.auth.NoneScheme;
import baton.protocol.message.MessageType;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.Message;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** An outage closes the ports for new clients, but not for those that wait for an answer. */
@Isolated("a program that another test starts keeps a closed port open for a moment")
final class ServicePortsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final InetSocketAddress address = PeerAddress.resolve(OwnAddress.next());
  private final EventLoops loops = new EventLoops(1);
  private final LocalAuthenticator authenticator =
      new LocalAuthenticator(new NoneScheme(Caller.onHost(Uid.ROOT, Gid.of(0), "ctl")), 1, 1);
  private final SlurmClient client =
      new SlurmClient(loops, authenticator, SlurmClient.Settings.DEFAULT);
  private final ExecutorService executor = Executors.newSingleThreadExecutor();
  private final CompletableFuture<Void> arrived = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final SharedPort http = new SharedPort(request -> held(HttpAnswer.text("")), () -> true);
  private volatile Duration messageTimeout = PATIENCE;
  private final ServicePorts ports =
      new ServicePorts(
          List.of(address), this::bind, ClusterState::empty, executor, () -> messageTimeout);

  @BeforeEach
  void open() throws IOException {
    ports.begin();
  }

  @AfterEach
  void close() {
    ports.close();
    executor.shutdownNow();
    http.close();
    client.close();
    authenticator.close();
    loops.close();
  }

  @Test
  void anRpcInProgressIsAnsweredAlsoAfterThePortsReopen() throws Exception {
    Future<SendOutcome> waiting = ping();
    await(arrived);
    pause(Outage.LAG, true);
    assertThrows(ConnectException.class, this::connect);
    pause(Outage.LAG, false);
    released.complete(null);
    assertInstanceOf(Replied.class, await(waiting));
    assertInstanceOf(Replied.class, await(ping()));
  }

  /** A client does not repeat a POST whose answer is lost. */
  @Test
  void anHttpRequestInProgressIsAnswered() throws Exception {
    try (Socket waiting = post()) {
      pause(Outage.LAG, true);
      assertThrows(ConnectException.class, this::connect);
      released.complete(null);
      assertEquals("HTTP/1.1 200 OK", firstLine(waiting));
    }
  }

  @Test
  void connectionsEndAfterMessageTimeout() throws Exception {
    messageTimeout = Duration.ofMillis(50);
    try (Socket waiting = post()) {
      pause(Outage.LAG, true);
      assertEquals(-1, waiting.getInputStream().read());
    }
  }

  @Test
  void thePortsOpenWhenTheLastOutageEnds() throws Exception {
    released.complete(null);
    pause(Outage.LAG, true);
    pause(Outage.MUNGED, true);
    pause(Outage.LAG, false);
    assertThrows(ConnectException.class, this::connect);
    pause(Outage.MUNGED, false);
    assertInstanceOf(Replied.class, await(ping()));
  }

  private SlurmServer bind(InetSocketAddress at) throws IOException {
    return SlurmServer.bind(
        loops,
        at,
        authenticator,
        ServerLimits.DEFAULT,
        request -> held(Answer.success()),
        Optional.of(http));
  }

  private <T> CompletionStage<T> held(T answer) {
    arrived.complete(null);
    return released.thenApply(nothing -> answer);
  }

  /** Returns once the ports' thread has acted, and has run what that left for it. */
  private void pause(Outage outage, boolean begins) throws Exception {
    ports.pause(outage, begins);
    await(executor.submit(() -> {}));
    await(executor.submit(() -> {}));
  }

  private Future<SendOutcome> ping() {
    SendOptions options = SendOptions.to(Audience.anyone()).within(PATIENCE);
    return client
        .send(address, Release.V24_11, Message.empty(MessageType.REQUEST_PING), options)
        .toCompletableFuture();
  }

  /** Returns a connection whose request has reached the handler. */
  private Socket post() throws Exception {
    Socket socket = connect();
    socket.setSoTimeout((int) PATIENCE.toMillis());
    String request = "POST / HTTP/1.1\r\nHost: ctl\r\nContent-Length: 0\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    await(arrived);
    return socket;
  }

  private Socket connect() throws IOException {
    return new Socket(address.getAddress(), address.getPort());
  }

  private static String firstLine(Socket socket) throws IOException {
    return new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
        .readLine();
  }

  private static <T> T await(Future<T> result) throws Exception {
    return result.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }
}
