package baton.controller.monitoring;

import baton.controller.clock.TimeSource;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpHandler;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpRoutes;
import baton.controller.report.SystemdNotifier;
import baton.controller.web.ApiError;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a controller tells over HTTP: {@code /healthz} (200 while the process answers), {@code
 * /readyz} (200 when it can commit, else 503; then how it stands in its group), {@code /metrics}.
 * Until it serves, {@code /readyz} says what it waits for. Thread-safe.
 */
public final class ControllerPages {
  /** Until the meters are there; the sum over all controllers says whether one leads. */
  private static final String NO_METERS = "# TYPE baton_leader gauge\nbaton_leader 0\n";

  private static final String NOT_SERVING =
      "This controller is not ready. Try again, or ask another one.";

  /** Others may come a moment later: until then a start that waits for them is not done. */
  private static final long OTHERS_COME_NANOS = Duration.ofSeconds(5).toNanos();

  private final TimeSource time;
  private final Supplier<String> warnings;
  private volatile Supplier<String> waitsFor = () -> "this controller is starting";
  private volatile Serving serving;
  private volatile Function<HttpRequest, CompletionStage<String>> moreMetrics =
      request -> CompletableFuture.completedStage("");

  /** Since when other controllers are waited for; null while they are not. */
  private volatile Long othersSince;

  /**
   * @param warnings what {@code /readyz} says first of a controller that serves, in whole lines
   */
  public ControllerPages(TimeSource time, Supplier<String> warnings) {
    this.time = time;
    this.warnings = warnings;
  }

  /**
   * What a controller that serves can tell.
   *
   * @param isReady whether a command could be committed now
   * @param standing what {@code /readyz} says besides, in whole lines
   * @param metrics the whole answer of {@code /metrics}
   */
  public record Serving(
      BooleanSupplier isReady, Supplier<String> standing, Supplier<String> metrics) {}

  /** It does not serve, and this is why. */
  public void waitsFor(String what) {
    waitsFor = () -> what;
    serving = null;
    othersSince = null;
  }

  /**
   * It can do nothing until other controllers run; what is said may change. News of its group can
   * come after it has begun to serve, and change nothing then.
   */
  public void waitsForOthers(Supplier<String> what) {
    waitsFor = what;
    if (othersSince == null) {
      othersSince = time.monotonicNanos();
    }
  }

  /**
   * The same for systemd, where a start that waits for other hosts is done: an administrator who
   * starts one host after the other could not go on.
   *
   * @param standing what it does once it serves, in a line
   */
  public SystemdNotifier.Status forSystemd(Supplier<String> standing) {
    if (serving != null) {
      return new SystemdNotifier.Status(true, standing.get());
    }
    Long since = othersSince;
    boolean isAlone = since != null && time.monotonicNanos() - since > OTHERS_COME_NANOS;
    return new SystemdNotifier.Status(isAlone, waitsFor.get().lines().findFirst().orElse(""));
  }

  /** It serves from now on. */
  public void serves(Serving now) {
    serving = now;
  }

  /** Appends more samples to each answer of {@code /metrics}. The stage must not fail. */
  public void addToMetrics(Function<HttpRequest, CompletionStage<String>> samples) {
    moreMetrics = samples;
  }

  /** The pages as routes of {@code --http}. They ask for no credential. */
  public HttpRoutes routes() {
    HttpRoutes routes =
        HttpRoutes.of(
            Map.of("/healthz", () -> HttpAnswer.text("ok\n"), "/readyz", this::readiness));
    routes
        .only(HttpRequest.Port.HTTP)
        .get(
            "/metrics",
            request -> {
              String own = metrics();
              return moreMetrics.apply(request).thenApply(more -> HttpAnswer.metrics(own + more));
            });
    return routes;
  }

  /** Most routes are added late in a start. Until then, status 404 would say that a job is gone. */
  public HttpHandler onceServing(HttpRoutes routes) {
    return request ->
        serving == null && !routes.knows(request)
            ? CompletableFuture.completedStage(
                new ApiError(HttpAnswer.UNAVAILABLE, NOT_SERVING).answer())
            : routes.handle(request);
  }

  private String metrics() {
    Serving now = serving;
    return now == null ? NO_METERS : now.metrics().get();
  }

  private HttpAnswer readiness() {
    Serving now = serving;
    if (now == null) {
      return HttpAnswer.unavailable("not ready\n" + waitsFor.get().stripTrailing() + "\n");
    }
    String standing = warnings.get() + now.standing().get();
    return now.isReady().getAsBoolean()
        ? HttpAnswer.text("ready\n" + standing)
        : HttpAnswer.unavailable("not ready\n" + standing);
  }
}
