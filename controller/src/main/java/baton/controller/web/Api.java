package baton.controller.web;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpHandler;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpRoutes;
import baton.controller.http.HttpStream;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;
import baton.controller.query.ReservationAnswers;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.McsPrivacy;
import baton.controller.rules.access.Permission;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Registers the API's endpoints, and does for each request what none may forget: it identifies the
 * viewer, refuses unknown parameters, waits until the local state is current (ADR 0035), and
 * contains bugs. Thread-safe.
 */
public final class Api {
  private static final Duration CURRENT_WITHIN = Duration.ofSeconds(3);

  /** Answers a call, or throws an {@link ApiError}. */
  @FunctionalInterface
  public interface Endpoint {
    HttpAnswer answer(ApiCall call);
  }

  /** An endpoint that waits for something, such as a commit. */
  @FunctionalInterface
  public interface AsyncEndpoint {
    CompletionStage<HttpAnswer> answer(ApiCall call);
  }

  private final HttpRoutes routes;
  private final RpcContext context;
  private final Login login;
  private final Function<Duration, CompletionStage<Boolean>> current;
  private final Executor readers;
  private final boolean onlyOnBaton;

  /** Null admits any. */
  private final Set<String> parameters;

  /**
   * @param current waits until the local state is current, for at most the given time
   * @param readers runs the endpoints; a request that it rejects gets status 503
   */
  public Api(
      HttpRoutes routes,
      RpcContext context,
      Login login,
      Function<Duration, CompletionStage<Boolean>> current,
      Executor readers) {
    this(routes, context, login, current, readers, false, Set.of());
  }

  private Api(
      HttpRoutes routes,
      RpcContext context,
      Login login,
      Function<Duration, CompletionStage<Boolean>> current,
      Executor readers,
      boolean onlyOnBaton,
      Set<String> parameters) {
    this.onlyOnBaton = onlyOnBaton;
    this.parameters = parameters;
    this.routes = routes;
    this.context = context;
    this.login = login;
    this.current = current;
    this.readers = readers;
  }

  /** The same API for endpoints that run on other threads. */
  public Api on(Executor threads) {
    return new Api(routes, context, login, current, threads, onlyOnBaton, parameters);
  }

  /** The same API for endpoints that must also answer without a quorum. */
  public Api withoutQuorum() {
    return new Api(
        routes,
        context,
        login,
        any -> CompletableFuture.completedStage(true),
        readers,
        onlyOnBaton,
        parameters);
  }

  /** The same API for the endpoints that log a viewer in. Their viewer is anonymous. */
  public Api withoutLogin() {
    Login nobody = request -> CompletableFuture.completedStage(Viewer.ANONYMOUS);
    return new Api(routes, context, nobody, current, readers, onlyOnBaton, parameters);
  }

  /**
   * The same API for endpoints that refuse while slurmctld runs the cluster. The state here is then
   * empty, or as old as the handback.
   */
  public Api onlyOnBaton() {
    return new Api(routes, context, login, current, readers, true, parameters);
  }

  /**
   * The same API for endpoints with these query parameters. Others are refused, because a misspelt
   * filter would select everything.
   */
  public Api taking(String... names) {
    return new Api(routes, context, login, current, readers, onlyOnBaton, Set.of(names));
  }

  /** The same API for an endpoint whose query another party makes. */
  public Api takingAnything() {
    return new Api(routes, context, login, current, readers, onlyOnBaton, null);
  }

  public void get(String pattern, Endpoint endpoint) {
    add("GET", pattern, call -> CompletableFuture.completedStage(endpoint.answer(call)));
  }

  public void add(String method, String pattern, AsyncEndpoint endpoint) {
    HttpHandler handler =
        request ->
            login
                .identify(request)
                .thenCompose(viewer -> serve(request, viewer, endpoint))
                .exceptionally(failure -> refusal(pattern, failure));
    routes.add(method, pattern, handler);
  }

  /**
   * The viewer's user name, by which private reservations admit users. Null if it is not needed or
   * not known; the viewer then sees fewer reservations.
   */
  public CompletionStage<String> nameForReservations(ApiCall call) {
    Viewer viewer = call.viewer();
    if (!viewer.authenticated()
        || !ReservationAnswers.areWithheld(call.state(), call.requester())) {
      return CompletableFuture.completedStage(null);
    }
    return context
        .identities()
        .of(viewer.uid(), viewer.gid())
        .thenApply(found -> found.map(Identities.Identity::name).orElse(null))
        .exceptionally(outage -> null);
  }

  private CompletionStage<HttpAnswer> serve(
      HttpRequest request, Viewer viewer, AsyncEndpoint endpoint) {
    requireKnownParameters(request);
    return current
        .apply(CURRENT_WITHIN)
        .thenAccept(Api::requireCurrent)
        .thenCompose(checked -> groups(viewer))
        .thenComposeAsync(groups -> endpoint.answer(call(request, viewer, groups)), readers)
        .thenApply(answer -> viewer.expires().map(end -> until(end, answer)).orElse(answer));
  }

  /** A stream must not outlive the token that opened it. */
  private HttpAnswer until(Instant end, HttpAnswer answer) {
    Consumer<HttpStream> closer =
        stream -> {
          long millis = TimeUnit.MILLISECONDS.convert(Duration.between(context.time().now(), end));
          CompletableFuture<Void> expiry =
              new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
          var _ = expiry.thenRun(stream::close);
          stream.onClose(() -> expiry.cancel(false));
        };
    return new HttpAnswer(
        answer.status(),
        answer.type(),
        answer.body(),
        answer.headers(),
        answer.stream().map(writer -> writer.andThen(closer)));
  }

  private void requireKnownParameters(HttpRequest request) {
    for (String name : request.query().keySet()) {
      if (parameters != null && !parameters.contains(name)) {
        String known =
            parameters.isEmpty()
                ? "This route takes none."
                : "Use one of: " + String.join(", ", new TreeSet<>(parameters)) + ".";
        throw new ApiError(
            HttpAnswer.BAD_REQUEST, "'%s' is not a known parameter. %s".formatted(name, known));
      }
    }
  }

  private static void requireCurrent(boolean isCurrent) {
    if (!isCurrent) {
      throw new ApiError(
          HttpAnswer.UNAVAILABLE, "This controller has no quorum. Try again, or ask another one.");
    }
  }

  /** A viewer whose groups cannot be looked up has none, and so sees fewer jobs. */
  private CompletionStage<Set<String>> groups(Viewer viewer) {
    return viewer.authenticated() && McsPrivacy.needsGroups(context.snapshots().current().config())
        ? context
            .identities()
            .groupNames(viewer.uid(), viewer.gid())
            .exceptionally(outage -> Set.of())
        : CompletableFuture.completedStage(Set.of());
  }

  private ApiCall call(HttpRequest request, Viewer viewer, Set<String> groups) {
    ClusterState state = context.snapshots().current();
    if (onlyOnBaton && !state.facts().ownership().runs()) {
      throw new ApiError(
          HttpAnswer.UNAVAILABLE, "Baton does not run this cluster now. Use squeue and sinfo.");
    }
    Requester requester =
        new Requester(
            viewer.uid(),
            viewer.gid(),
            viewer.authenticated() && Access.of(state, viewer.uid()).may(Permission.SEE_ALL),
            EmulatedRelease.of(state.config()),
            0,
            context.now().truncatedTo(ChronoUnit.SECONDS),
            groups);
    return new ApiCall(request, viewer, state, requester);
  }

  private HttpAnswer refusal(String pattern, Throwable failure) {
    return ApiError.of(
            failure, cause -> context.quarantine().failed("answering", pattern, null, cause))
        .answer();
  }
}
