package baton.controller.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.net.server.ListenFailure;
import baton.protocol.type.Bytes;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which page answers a request, and what is said where none does. */
final class HttpEndpointTest {
  private static final int CONNECTIONS = 16;

  private HttpRoutes routes;
  private HttpEndpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    routes =
        HttpRoutes.of(
            Map.of(
                "/",
                () -> HttpAnswer.html("<p>\u00e4"),
                "/readyz",
                () -> HttpAnswer.unavailable("not ready\n")));
    endpoint = HttpEndpoint.start(any, new HttpService(routes, CONNECTIONS));
  }

  @AfterEach
  void stop() {
    endpoint.close();
  }

  private HttpResponse<String> ask(String method, String path) throws Exception {
    URI place = URI.create("http://127.0.0.1:" + endpoint.address().getPort() + path);
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(place).method(method, BodyPublishers.noBody()).build(),
            BodyHandlers.ofString());
  }

  private void answers(String method, String path, int status, String body) throws Exception {
    HttpResponse<String> response = ask(method, path);
    assertEquals(status, response.statusCode());
    assertEquals(body, response.body());
  }

  @Test
  void aPathIsAnsweredByItsPage() throws Exception {
    answers("GET", "/", 200, "<p>\u00e4");
    answers("GET", "/?from=a", 200, "<p>\u00e4");
    answers("GET", "/readyz", 503, "not ready\n");
    assertEquals(
        "text/html; charset=utf-8", ask("GET", "/").headers().firstValue("Content-Type").get());
  }

  @Test
  void whatIsNoPageIsNotFound() throws Exception {
    answers("GET", "/readyz/more", 404, "not found\n");
  }

  @Test
  void nothingIsChangedFromHere() throws Exception {
    answers("POST", "/", 405, "only GET\n");
    answers("DELETE", "/nowhere", 405, "only GET\n");
  }

  @Test
  void whoNeverFinishesARequestKeepsNobodyFromAnAnswer() throws Exception {
    List<Socket> open = new ArrayList<>();
    try {
      for (int i = 0; i < 40; i++) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.address().getPort());
        open.add(socket);
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost:".getBytes(StandardCharsets.UTF_8));
        if (i % 10 == 0) {
          answers("GET", "/", 200, "<p>\u00e4");
        }
      }
      answers("GET", "/readyz", 503, "not ready\n");
    } finally {
      for (Socket socket : open) {
        socket.close();
      }
    }
  }

  /** Sends the text as it is, and reads until the server closes the connection. */
  private String exchange(String request) throws IOException {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), endpoint.address().getPort())) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void aParameterIsNeverDroppedInSilence() throws Exception {
    answers("GET", "/?" + "name=a&".repeat(1_023) + "user=b", 200, "<p>\u00e4");
    assertEquals(400, ask("GET", "/?" + "name=a&".repeat(1_024) + "user=b").statusCode());
  }

  @Test
  void aRouteGetsItsVariablesAndParametersDecoded() throws Exception {
    routes.add(
        "POST",
        "/jobs/{id}/hold",
        request ->
            CompletableFuture.completedStage(
                HttpAnswer.text(
                    request.variable("id") + "|" + request.parameter("why").orElseThrow())));
    answers("POST", "/jobs/7+1/hold?why=a%20b;c", 200, "7+1|a b;c");
    answers("GET", "/jobs/7/hold", 405, "only POST\n");
    answers("GET", "/jobs//hold", 404, "not found\n");
  }

  @Test
  void aBugCostsOneRequestAndShowsNoData() throws Exception {
    routes.get(
        "/bug",
        request -> {
          throw new IllegalStateException("secret");
        });
    answers("GET", "/bug", 500, "internal error: java.lang.IllegalStateException\n");
    answers("GET", "/", 200, "<p>\u00e4");
  }

  @Test
  void aMalformedRequestIsRefusedAndEndsTheConnection() throws IOException {
    assertTrue(exchange("GET /%zz HTTP/1.1\r\n\r\n").startsWith("HTTP/1.1 400 "));
    assertTrue(exchange("no request at all\r\n\r\n").startsWith("HTTP/1.1 400 "));
  }

  @Test
  void aClientOfHttp10GetsItsAnswerAndAClosedConnection() throws IOException {
    assertTrue(exchange("GET / HTTP/1.0\r\n\r\n").endsWith("\r\n\r\n<p>\u00e4"));
    assertTrue(exchange("HEAD / HTTP/1.0\r\n\r\n").endsWith("\r\n\r\n"));
  }

  @Test
  void aLargeAnswerArrivesWhole() throws Exception {
    String large = "0123456789".repeat(300_000);
    routes.get("/large", request -> CompletableFuture.completedStage(HttpAnswer.text(large)));
    answers("GET", "/large", 200, large);
  }

  @Test
  void aStreamLearnsThatItsClientHasGone() throws Exception {
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    routes.get(
        "/stream",
        request ->
            CompletableFuture.completedStage(
                HttpAnswer.stream(
                    "text/event-stream",
                    stream -> {
                      stream.onClose(() -> closed.complete(stream.isWritable()));
                      stream.write(Bytes.of((byte) '!'));
                    })));
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), endpoint.address().getPort())) {
      socket
          .getOutputStream()
          .write("GET /stream HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      for (int next = 0; next != '!'; next = socket.getInputStream().read()) {
        assertTrue(next >= 0);
      }
      assertEquals(false, closed.isDone());
    }
    assertEquals(false, closed.get());
  }

  /** Netty answers Expect by itself, and queues that answer whether or not the client reads. */
  @Test
  void requestsThatAreSentAheadCannotQueueAnswersWithoutBound() {
    for (String expected : List.of("100-continue", "anything")) {
      try (HttpService service = new HttpService(request -> new CompletableFuture<>())) {
        AtomicInteger queued = new AtomicInteger();
        EmbeddedChannel channel = neverReading(queued);
        service.adopt(channel);
        String request = "GET / HTTP/1.1\r\nExpect: " + expected + "\r\n\r\n";
        channel.writeInbound(Unpooled.copiedBuffer(request.repeat(1000), StandardCharsets.UTF_8));
        assertTrue(queued.get() < 300, expected + ": " + queued + " answers wait");
        assertEquals(false, channel.isOpen(), expected);
      }
    }
  }

  private EmbeddedChannel neverReading(AtomicInteger queued) {
    return new EmbeddedChannel(
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
            ReferenceCountUtil.release(bytes);
            queued.incrementAndGet();
          }
        }) {
      @Override
      public InetSocketAddress remoteAddress() {
        return endpoint.address();
      }

      @Override
      public InetSocketAddress localAddress() {
        return endpoint.address();
      }
    };
  }

  @Test
  void aConnectionServesAnyNumberOfRequestsInTurn() throws IOException {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), endpoint.address().getPort())) {
      for (int i = 0; i < 50; i++) {
        socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        // 0xa4 is the page's last byte
        for (int next = 0; next != 0xa4; next = socket.getInputStream().read()) {
          assertTrue(next >= 0, "closed at request " + i);
        }
      }
    }
  }

  @Test
  void anAddressThatIsTakenIsNamed() {
    ListenFailure failure =
        assertThrows(ListenFailure.class, () -> HttpEndpoint.start(endpoint.address(), routes));
    assertTrue(
        failure.getMessage().contains(":" + endpoint.address().getPort() + ": the port is in use"));
  }
}
