package baton.dist.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.dist.console.ExitCode;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The client against real Slurm ports on 127.0.0.1 and 127.0.0.2. */
@Timeout(120)
final class ApiClientTest {
  private final List<TestPort> ports = new ArrayList<>();

  @TempDir Path directory;

  record Said(String text) {}

  @AfterEach
  void close() {
    ports.forEach(TestPort::close);
  }

  private TestPort controller(Function<HttpRequest, HttpAnswer> answers) throws IOException {
    TestPort port =
        new TestPort(
            "127.0.0." + (ports.size() + 1),
            ports.isEmpty() ? 0 : ports.get(0).port(),
            request -> CompletableFuture.completedStage(answers.apply(request)));
    ports.add(port);
    return port;
  }

  private ApiClient client(String... lines) throws IOException {
    StringBuilder conf = new StringBuilder("ClusterName=c\nAuthType=auth/none\n");
    for (int i = 1; i <= ports.size(); i++) {
      conf.append("SlurmctldHost=ctl" + i + "(127.0.0." + i + ")\n");
    }
    conf.append("SlurmctldPort=" + ports.get(0).port() + "\n" + String.join("\n", lines) + "\n");
    return ApiClient.ofCluster(Files.writeString(directory.resolve("slurm.conf"), conf), Map.of());
  }

  private static HttpAnswer saying(String text) {
    return ApiJson.answer(new Said(text));
  }

  private static HttpAnswer events(String text) {
    return HttpAnswer.stream("text/event-stream", out -> out.write(Bytes.of(text.getBytes(UTF_8))));
  }

  private static ApiFailure assertFails(String words, Executable call) {
    ApiFailure failure = assertThrows(ApiFailure.class, call);
    assertTrue(failure.getMessage().contains(words), failure.getMessage());
    return failure;
  }

  @Test
  void needsOnlyTheControllersOfSlurmConf() throws IOException {
    controller(request -> saying(request.origin().port() + " " + request.path()));
    ApiClient client = client("Include absent.conf", "SlurmUser=unknown", "NodeName=n[1-9999999]");
    assertEquals("SLURM /a b+", client.get("/" + ApiClient.encode("a b+"), Said.class).text());
  }

  @Test
  void slurmctldAddrReplacesTheHosts() throws IOException {
    controller(request -> saying("first"));
    controller(request -> saying("floating"));
    assertEquals("floating", client("SlurmctldAddr=127.0.0.2").get("/x", Said.class).text());
  }

  @Test
  void aControllerWithoutQuorumIsPassedOverAndNotAskedAgain() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    controller(request -> HttpAnswer.unavailable("no quorum " + asked.incrementAndGet()));
    controller(request -> saying("second"));
    ApiClient client = client();
    assertEquals("second", client.post("/x", new Said("body"), Said.class).text());
    assertEquals("second", client.get("/x", Said.class).text());
    assertEquals(1, asked.get());
  }

  @Test
  void anExplanationMayTakeLongerThanMessageTimeout() throws IOException {
    ports.add(
        new TestPort(
            "127.0.0.1",
            0,
            request ->
                new CompletableFuture<HttpAnswer>()
                    .completeOnTimeout(saying(request.path()), 2, TimeUnit.SECONDS)));
    Bytes answer = client("MessageTimeout=1").explanation("7+1");
    assertEquals("/api/v1/jobs/7+1/explanation", ApiClient.parse(answer, Said.class).text());
  }

  @Test
  void aRefusalIsFinalAndCannotDriveTheTerminal() throws IOException {
    controller(request -> new ApiError(HttpAnswer.UNAUTHORIZED, "No\033[2J.").answer());
    controller(request -> saying("second"));
    ApiFailure failure = assertFails("No?[2J.", () -> client().post("/x"));
    assertEquals(HttpAnswer.UNAUTHORIZED, failure.status().orElseThrow());
  }

  @Test
  void aPostWhoseAnswerIsLostIsNotRepeated() throws IOException {
    controller(request -> {
      ports.get(0).server.close();
      return saying("lost");
    });
    controller(request -> saying("second"));
    assertFails("may have taken effect", () -> client().post("/x"));
  }

  @Test
  void aPortThatSpeaksOnlyRpcIsExplained() throws IOException {
    controller(request -> saying("hidden")).servesHttp = false;
    assertFails("If slurmctld still runs this cluster", () -> client().get("/x"));
    ApiFailure disabled =
        assertFails("sets CommunicationP", () -> client("CommunicationParameters=disable_http"));
    assertEquals(ExitCode.USAGE, disabled.exitCode());
  }

  @Test
  void aMissingSlurmConfIsExplained() {
    assertFails("no such file", () -> ApiClient.ofCluster(directory.resolve("absent"), Map.of()));
  }

  @Test
  void aUrlGetsTheTokenAndNothingElse() throws IOException {
    TestPort port = controller(request -> saying(request.header("Authorization").orElse("none")));
    List<String> url = List.of("http://127.0.0.1:" + port.port() + "/");
    Map<String, String> both = Map.of("BATON_TOKEN", "own", "SLURM_JWT", "jwt");
    assertEquals("Bearer own", ApiClient.ofUrls(url, both).get("/x", Said.class).text());
    assertEquals("none", ApiClient.ofUrls(url, Map.of()).get("/x", Said.class).text());
    assertFails("one token", () -> ApiClient.ofUrls(url, Map.of("SLURM_JWT", "a\nb")));
    assertFails("addresses such as", () -> ApiClient.ofUrls(List.of("ctl:6820"), both));
  }

  @Test
  void aControllerWhoseTlsFailsIsPassedOver() throws IOException {
    TestPort healthy = controller(request -> saying("second"));
    try (ServerSocket plain = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
      new Thread(() -> answerWithoutTls(plain), "without-tls").start();
      String broken = "https://127.0.0.1:" + plain.getLocalPort();

      ApiClient both =
          ApiClient.ofUrls(List.of(broken, "http://127.0.0.1:" + healthy.port()), Map.of());
      assertEquals("second", both.get("/x", Said.class).text());

      ApiClient alone = ApiClient.ofUrls(List.of(broken), Map.of());
      assertEquals(ExitCode.USAGE, assertFails("TLS failed", () -> alone.get("/x")).exitCode());
    }
  }

  private static void answerWithoutTls(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        client.getOutputStream().write("This is not TLS.\n".getBytes(UTF_8));
        client.getInputStream().readAllBytes();
      } catch (IOException closed) {
        // by the client, or by the test
      }
    }
  }

  @Test
  void aStreamResumesOnAnotherControllerAfterItsLastWholeEvent() throws IOException {
    TestPort first = controller(request -> events(": hi\n\nid: 1\ndata: a\n\nid: 2\ndata: cut"));
    controller(request -> events("data: after " + request.header("Last-Event-ID").get() + "\n\n"));
    List<String> seen = new ArrayList<>();
    client().stream(
        "/events",
        event -> {
          first.server.close();
          seen.add(event.data());
          return seen.size() < 2;
        });
    assertEquals(List.of("a", "after 1"), seen);
  }

  @Test
  void streamsTakeNoRoomFromRpcsAndDoNotHoldUpADrain() throws IOException {
    TestPort port = controller(request -> events("data: a\n\n"));
    try (Socket one = watch(port);
        Socket two = watch(port)) {
      assertEquals(0, port.server.openConnections());
      port.server.drain(Duration.ofHours(1)).toCompletableFuture().join();
      port.server.close();
      for (Socket stream : List.of(one, two)) {
        assertTrue(new String(stream.getInputStream().readAllBytes(), UTF_8).contains("200 OK"));
      }
    }
  }

  private static Socket watch(TestPort port) throws IOException {
    Socket socket = new Socket(port.server.address().getAddress(), port.port());
    socket.setSoTimeout(60_000);
    for (byte next : "GET /events HTTP/1.1\r\n\r\n".getBytes(UTF_8)) {
      socket.getOutputStream().write(next);
    }
    assertEquals('H', socket.getInputStream().read());
    return socket;
  }
}
