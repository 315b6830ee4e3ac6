package baton.controller.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.net.server.ListenFailure;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which page answers a request, and what is said where none does. */
final class HttpEndpointTest {
  private HttpEndpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    endpoint =
        HttpEndpoint.start(
            any,
            Map.of(
                "/",
                () -> HttpAnswer.html("<p>\u00e4"),
                "/readyz",
                () -> HttpAnswer.unavailable("not ready\n")));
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

  @Test
  void anAddressThatIsTakenIsNamed() {
    ListenFailure failure =
        assertThrows(ListenFailure.class, () -> HttpEndpoint.start(endpoint.address(), Map.of()));
    assertTrue(
        failure.getMessage().contains(":" + endpoint.address().getPort() + ": the port is in use"));
  }
}
