package baton.controller.web.page;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpRoutes;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The live page's static files. They hold nothing about the cluster, so they need no login: the
 * login form is one of them. Thread-safe.
 */
public final class PageFiles {
  private static final String PREFIX = "/page/";

  /** Without dots in a name, no request can leave this package's resources. */
  private static final Pattern NAME = Pattern.compile("(?:[a-z]+/)?[a-z0-9-]+\\.([a-z]+)");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "txt", "text/plain; charset=utf-8",
          "svg", "image/svg+xml");

  /** The browser runs only these files, and refuses to parse a string as HTML. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
          + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
          + "require-trusted-types-for 'script'";

  private record File(String type, Bytes content, String tag) {}

  /** Holds only files that exist, so requests cannot make it grow. */
  private final Map<String, File> loaded = new ConcurrentHashMap<>();

  private final Executor loader;

  private PageFiles(Executor loader) {
    this.loader = loader;
  }

  /** Adds the routes. Each file is read on {@code loader} when it is first requested. */
  public static void register(HttpRoutes routes, Executor loader) {
    PageFiles files = new PageFiles(loader);
    routes.get("/", request -> files.serve("index.html", request));
    for (String pattern : new String[] {"{file}", "{folder}/{file}"}) {
      routes.get(
          PREFIX + pattern,
          request -> files.serve(request.path().substring(PREFIX.length()), request));
    }
  }

  private CompletionStage<HttpAnswer> serve(String name, HttpRequest request) {
    File known = loaded.get(name);
    if (known != null) {
      return CompletableFuture.completedStage(answer(known, request));
    }
    try {
      return CompletableFuture.supplyAsync(
          () ->
              load(name)
                  .map(file -> answer(file, request))
                  .orElseGet(() -> HttpAnswer.text(HttpAnswer.NOT_FOUND, "not found\n")),
          loader);
    } catch (RejectedExecutionException busy) {
      return CompletableFuture.completedStage(HttpAnswer.unavailable("busy, try again\n"));
    }
  }

  private Optional<File> load(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches() || !TYPES.containsKey(parts.group(1))) {
      return Optional.empty();
    }
    try (InputStream in = PageFiles.class.getResourceAsStream(name)) {
      if (in == null) {
        return Optional.empty();
      }
      byte[] content = in.readAllBytes();
      File file = new File(TYPES.get(parts.group(1)), Bytes.owning(content), tag(content));
      loaded.put(name, file);
      return Optional.of(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the page's file " + name, e);
    }
  }

  /** Depends on the content alone, so that all controllers of one version agree. */
  private static String tag(byte[] content) {
    CRC32C sum = new CRC32C();
    sum.update(content);
    return "\""
        + Integer.toHexString(content.length)
        + "-"
        + Long.toHexString(sum.getValue())
        + "\"";
  }

  private static HttpAnswer answer(File file, HttpRequest request) {
    boolean cached = request.header("If-None-Match").orElse("").contains(file.tag());
    HttpAnswer answer =
        cached
            ? HttpAnswer.of(HttpAnswer.NOT_MODIFIED, file.type(), Bytes.EMPTY)
            : HttpAnswer.of(file.type(), file.content());
    return answer
        .withHeader("ETag", file.tag())
        .withHeader("Cache-Control", "no-cache")
        .withHeader("Content-Security-Policy", POLICY)
        .withHeader("Referrer-Policy", "same-origin");
  }
}
