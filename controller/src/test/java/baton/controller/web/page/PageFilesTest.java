package baton.controller.web.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpRoutes;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PageFilesTest {
  private static final Path SOURCES = Path.of("src/main/resources/baton/controller/web/page");

  /** Ways to turn text into markup, or to load something from another host. */
  private static final Pattern FORBIDDEN =
      Pattern.compile("innerHTML|InnerHTML|outerHTML|insertAdjacentHTML|https?://(?!www.w3.org/)");

  private final HttpRoutes routes = new HttpRoutes();

  PageFilesTest() {
    PageFiles.register(routes, Runnable::run);
  }

  @Test
  void everyFileIsServedAndKeepsTextAsText() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(SOURCES)) {
      files = all.filter(Files::isRegularFile).map(SOURCES::relativize).toList();
    }
    assertFalse(files.isEmpty());
    for (Path file : files) {
      assertEquals(200, get("/page/" + file, Map.of()).status(), file.toString());
      String text = Files.readString(SOURCES.resolve(file));
      assertTrue(file.startsWith("vendor") || !FORBIDDEN.matcher(text).find(), file.toString());
    }
  }

  @Test
  void thePolicyForbidsInlineScriptsAndFrames() throws IOException {
    String policy = header(get("/", Map.of()), "Content-Security-Policy");
    assertTrue(policy.contains("script-src 'self';"), policy);
    assertTrue(policy.contains("frame-ancestors 'none'"), policy);
  }

  @Test
  void onlyAChangedFileIsSentAgain() throws IOException {
    Map<String, String> cached = Map.of("if-none-match", header(get("/", Map.of()), "ETag"));
    assertEquals(304, get("/", cached).status());
    assertEquals(200, get("/page/app.js", cached).status());
  }

  @Test
  void noOtherResourceIsServed() throws IOException {
    for (String path :
        List.of("/page/PageFiles.class", "/page/../Api.class", "/page/lib", "/page/none.js")) {
      assertEquals(404, get(path, Map.of()).status(), path);
    }
  }

  private HttpAnswer get(String path, Map<String, String> headers) throws IOException {
    InetSocketAddress local = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    HttpRequest.Origin origin = new HttpRequest.Origin(local, local, false);
    return routes
        .handle(
            new HttpRequest("GET", path, path, Map.of(), headers, Bytes.EMPTY, origin, Map.of()))
        .toCompletableFuture()
        .join();
  }

  private static String header(HttpAnswer answer, String name) {
    return answer.headers().stream()
        .filter(header -> header.getKey().equals(name))
        .findFirst()
        .orElseThrow()
        .getValue();
  }
}
