package baton.controller.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.dispatch.HandTime;
import baton.controller.host.StartRefused;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.report.SystemdNotifier.Status;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is told before a controller serves, while it does, and when it cannot. */
final class ControllerPagesTest {
  private final HandTime time = new HandTime();
  private final ControllerPages pages = new ControllerPages(time, () -> "");

  private HttpAnswer get(String path) throws IOException {
    return get(pages, path);
  }

  /** As on the port of --http. */
  static HttpAnswer get(ControllerPages pages, String path) throws IOException {
    InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    HttpRequest.Origin origin = new HttpRequest.Origin(here, here, false, HttpRequest.Port.HTTP);
    HttpRequest request =
        new HttpRequest("GET", path, path, Map.of(), Map.of(), Bytes.EMPTY, origin, Map.of());
    return pages.onceServing(pages.routes()).handle(request).toCompletableFuture().join();
  }

  private static String body(HttpAnswer answer) {
    return new String(answer.body().toByteArray(), StandardCharsets.UTF_8);
  }

  @Test
  void allIsAnsweredBeforeThereIsAMajority() throws IOException {
    pages.waitsFor("waiting for b (no host answers there)");
    assertEquals(200, get("/healthz").status());
    assertEquals(503, get("/readyz").status());
    assertEquals("not ready\nwaiting for b (no host answers there)\n", body(get("/readyz")));
    assertEquals(200, get("/metrics").status());
    assertTrue(body(get("/metrics")).endsWith("\nbaton_leader 0\n"));
  }

  @Test
  void aRouteThatIsStillToComeIsUnavailableAndNotMissing() throws IOException {
    assertEquals(503, get("/api/v1/jobs/7").status());
    assertTrue(body(get("/api/v1/jobs/7")).startsWith("{\"error\":\"This controller is not ready"));
    pages.serves(new ControllerPages.Serving(() -> true, () -> "", () -> ""));
    assertEquals(404, get("/api/v1/jobs/7").status());
  }

  @Test
  void theSlurmPortHasNoneOfThePages() throws IOException {
    for (String path : List.of("/metrics", "/healthz", "/readyz")) {
      assertNotEquals(404, status(path, HttpRequest.Port.HTTP), path);
      assertEquals(404, status(path, HttpRequest.Port.SLURM), path);
    }
  }

  private int status(String path, HttpRequest.Port port) throws IOException {
    InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    HttpRequest.Origin origin = new HttpRequest.Origin(here, here, false, port);
    HttpRequest request =
        new HttpRequest("GET", path, path, Map.of(), Map.of(), Bytes.EMPTY, origin, Map.of());
    return pages.routes().handle(request).toCompletableFuture().join().status();
  }

  @Test
  void oneThatServesSaysHowItStandsUntilItEnds() throws IOException {
    pages.serves(new ControllerPages.Serving(() -> true, () -> "term: 1\n", () -> "meters"));
    assertEquals(200, get("/readyz").status());
    assertEquals("ready\nterm: 1\n", body(get("/readyz")));
    assertEquals("meters", body(get("/metrics")));
    pages.waitsFor("this controller is ending");
    assertEquals("not ready\nthis controller is ending\n", body(get("/readyz")));
  }

  /** On a slow disk, a newcomer serves before it has written down that it is a member. */
  @Test
  void lateNewsOfItsGroupLeaveItReady() throws IOException {
    pages.serves(new ControllerPages.Serving(() -> true, () -> "", () -> "meters"));
    pages.waitsForOthers(() -> "joined the group");
    assertEquals(200, get("/readyz").status());
    assertEquals("meters", body(get("/metrics")));
  }

  /** An administrator starts one host after the other, and each start is to return. */
  @Test
  void aStartThatWaitsForOtherHostsIsDoneForSystemd() {
    pages.waitsFor("this controller reads its log");
    time.pass(Duration.ofHours(1));
    assertEquals(new Status(false, "this controller reads its log"), status());
    pages.waitsForOthers(() -> "waiting for b\nterm: 0\n");
    assertEquals(new Status(false, "waiting for b"), status(), "b may come at once");
    time.pass(Duration.ofSeconds(6));
    pages.waitsForOthers(() -> "waiting for b and c");
    assertEquals(new Status(true, "waiting for b and c"), status());
    pages.serves(new ControllerPages.Serving(() -> true, () -> "", () -> ""));
    assertEquals(new Status(true, "leads"), status());
  }

  private Status status() {
    return pages.forSystemd(() -> "leads");
  }

  @Test
  void aProcessWithoutDescriptorsIsToldWhatToDo() {
    RuntimeException wrapped =
        new IllegalStateException(
            "failed to create a child event loop",
            new UncheckedIOException(new IOException("Too many open files")));
    String told = StartRefused.behind(wrapped).orElseThrow().getMessage();
    assertTrue(told.contains("LimitNOFILE"), told);
    assertFalse(told.contains("Exception"), told);
    assertEquals(Optional.empty(), StartRefused.behind(new IllegalStateException("a bug")));
  }
}
