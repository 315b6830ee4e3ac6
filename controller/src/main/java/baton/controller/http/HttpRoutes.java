package baton.controller.http;

import baton.controller.http.HttpRequest.Port;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Finds the handler of a request. A pattern is a path whose segments may be variables, as in <code>
 * /api/v1/jobs/{id}</code>. The first route that matches wins. Routes may be added while requests
 * arrive. Thread-safe.
 */
public final class HttpRoutes implements HttpHandler {
  /** An answer that does not depend on the request. */
  @FunctionalInterface
  public interface Page {
    HttpAnswer get() throws IOException;
  }

  private record Route(Set<Port> ports, String method, List<String> pattern, HttpHandler handler) {
    Optional<Map<String, String>> match(Port port, List<String> path) {
      if (!ports.contains(port) || path.size() != pattern.size()) {
        return Optional.empty();
      }
      Map<String, String> variables = new HashMap<>();
      for (int i = 0; i < path.size(); i++) {
        String expected = pattern.get(i);
        if (expected.startsWith("{") && !path.get(i).isEmpty()) {
          variables.put(expected.substring(1, expected.length() - 1), path.get(i));
        } else if (!expected.equals(path.get(i))) {
          return Optional.empty();
        }
      }
      return Optional.of(variables);
    }
  }

  private final List<Route> routes;
  private final Set<Port> ports;

  public HttpRoutes() {
    this(new CopyOnWriteArrayList<>(), Set.of(Port.values()));
  }

  private HttpRoutes(List<Route> routes, Set<Port> ports) {
    this.routes = routes;
    this.ports = ports;
  }

  /** The same table. Routes that are added through the result exist on that port alone. */
  public HttpRoutes only(Port port) {
    return new HttpRoutes(routes, Set.of(port));
  }

  /** Routes for pages by path. Pages ask for no credential, so the Slurm port lacks them. */
  public static HttpRoutes of(Map<String, Page> pages) {
    HttpRoutes routes = new HttpRoutes();
    pages.forEach((path, page) ->
        routes.only(Port.HTTP).get(path, request -> CompletableFuture.completedStage(page.get())));
    return routes;
  }

  public void get(String pattern, HttpHandler handler) {
    add("GET", pattern, handler);
  }

  public void add(String method, String pattern, HttpHandler handler) {
    routes.add(new Route(ports, method, segments(pattern), handler));
  }

  /** True if a route has the request's path, whatever its method. */
  public boolean knows(HttpRequest request) {
    List<String> path = segments(request.path());
    return routes.stream()
        .anyMatch(route -> route.match(request.origin().port(), path).isPresent());
  }

  @Override
  public CompletionStage<HttpAnswer> handle(HttpRequest request) throws IOException {
    List<String> path = segments(request.path());
    SortedSet<String> allowed = new TreeSet<>();
    for (Route route : routes) {
      Optional<Map<String, String>> variables = route.match(request.origin().port(), path);
      if (variables.isPresent() && route.method().equals(request.method())) {
        return route.handler().handle(request.with(variables.get()));
      }
      variables.ifPresent(matched -> allowed.add(route.method()));
    }
    return CompletableFuture.completedStage(refusal(request, allowed));
  }

  private static HttpAnswer refusal(HttpRequest request, SortedSet<String> allowed) {
    if (allowed.isEmpty() && request.method().equals("GET")) {
      return HttpAnswer.text(HttpAnswer.NOT_FOUND, "not found\n");
    }
    String methods = allowed.isEmpty() ? "GET" : String.join(", ", allowed);
    return HttpAnswer.text(HttpAnswer.NOT_ALLOWED, "only " + methods + "\n")
        .withHeader("Allow", methods);
  }

  private static List<String> segments(String path) {
    return List.of(path.split("/", -1));
  }
}
