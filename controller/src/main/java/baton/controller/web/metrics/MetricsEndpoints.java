package baton.controller.web.metrics;

import baton.controller.fault.Failures;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpRoutes;
import baton.controller.query.tally.Tallies;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.web.ApiError;
import baton.controller.web.Login;
import baton.controller.web.Viewer;
import baton.protocol.message.AssociationShares;
import baton.protocol.message.StatisticsResponse;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves each family of metrics on its path below {@code /metrics}. Thread-safe. */
public final class MetricsEndpoints {
  private static final String TASK = "collecting metrics for";
  private static final Release RELEASE = Release.NEWEST;

  /** Fair share takes a walk over all associations, and changes only every few minutes. */
  private static final Duration SHARES_KEPT = Duration.ofSeconds(10);

  /** What the endpoints need of this controller. */
  public interface Host {
    boolean leads();

    /** Completes with false if the local state does not become current soon. */
    CompletionStage<Boolean> awaitCurrent();

    /** The leader's answer to {@code sdiag}. */
    CompletionStage<StatisticsResponse> statistics(Release release);
  }

  private final RpcContext context;
  private final Tallies tallies;
  private final Login login;
  private final Host host;
  private final Executor thread;
  private final NodeHistory history = new NodeHistory(); // only on that thread
  private final EndedJobs ended = new EndedJobs(); // only on that thread
  private List<AssociationShares> shares; // guarded by this
  private long sharesNanos; // guarded by this

  /**
   * @param thread a single one, which counts and writes; a scrape that it rejects gets status 503
   */
  public MetricsEndpoints(
      RpcContext context, Tallies tallies, Login login, Host host, Executor thread) {
    this.context = context;
    this.tallies = tallies;
    this.login = login;
    this.host = host;
    this.thread = thread;
  }

  public void register(HttpRoutes routes) {
    Map<String, Supplier<CompletionStage<String>>> families =
        Map.ofEntries(
            family("cluster", census -> BatonFamily.text(census, BatonFamily.Shown.ALL)),
            family("jobs", SlurmJobs::ofCluster),
            family("jobs-users-accts", SlurmJobs::ofOwners),
            family("nodes", SlurmNodes::ofNodes),
            family("partitions", SlurmNodes::ofPartitions),
            family("slinky", SlinkyFamily::text),
            withSdiag("scheduler", (census, sdiag) -> SlurmScheduler.text(sdiag)),
            withSdiag("vpenso", (all, sdiag) -> VpensoFamily.text(all, sdiag, shares(all), false)),
            withSdiag("sckyzo", (all, sdiag) -> VpensoFamily.text(all, sdiag, shares(all), true)),
            withSdiag("rivosinc", RivosFamily::text),
            family("jontk", JontkFamily::text),
            family("oci", OciFamily::text),
            withSdiag("cyclecloud", (all, sdiag) -> CycleCloudFamily.text(all, sdiag, ended)),
            withSdiag("soperator", (all, sdiag) -> SoperatorFamily.text(all, sdiag, history)));
    families.forEach(
        (name, text) -> routes.get("/metrics/" + name, request -> serve(request, text)));
  }

  /**
   * The cluster's figures for {@code /metrics}. Only the leader has any, so that a sum over all
   * controllers is right. A failure here must not cost the controller's own metrics.
   */
  public CompletionStage<String> openFigures(HttpRequest request) {
    MetricsAccess access = access();
    if (!host.leads() || !runsCluster() || !access.servesOn(request.origin().port())) {
      return CompletableFuture.completedStage("");
    }
    return CompletableFuture.completedStage(access.withoutCredential())
        .thenApplyAsync(shown -> write(census -> BatonFamily.text(census, shown)), thread)
        .exceptionally(failure -> {
          var _ = refusal(request, failure);
          return "";
        });
  }

  private Map.Entry<String, Supplier<CompletionStage<String>>> family(
      String name, Function<Census, String> text) {
    return Map.entry(name, () -> CompletableFuture.supplyAsync(() -> write(text), thread));
  }

  private Map.Entry<String, Supplier<CompletionStage<String>>> withSdiag(
      String name, BiFunction<Census, Diagnostics, String> text) {
    Function<StatisticsResponse, String> written =
        sdiag -> write(census -> text.apply(census, Diagnostics.of(sdiag, RELEASE, this::nameOf)));
    return Map.entry(
        name,
        () ->
            CompletableFuture.completedStage(RELEASE)
                .thenComposeAsync(host::statistics, thread)
                .thenApplyAsync(written, thread));
  }

  private CompletionStage<HttpAnswer> serve(
      HttpRequest request, Supplier<CompletionStage<String>> text) {
    MetricsAccess access = access();
    if (!access.servesOn(request.origin().port())) {
      String advice =
          "Scrape the port of --http. Or set MetricsType=metrics/openmetrics, but only if all clients and daemons are 25.11 or newer: older ones refuse that key.\n";
      return CompletableFuture.completedStage(HttpAnswer.text(HttpAnswer.NOT_FOUND, advice));
    }
    boolean isSilent = request.parameter("only").equals(Optional.of("leader")) && !host.leads();
    return admit(request, access)
        .thenCompose(admitted -> isSilent ? CompletableFuture.completedStage("") : current(text))
        .thenApply(HttpAnswer::metrics)
        .exceptionally(failure -> refusal(request, failure));
  }

  /** On standby, figures would be false. A refusal would make the controller look down. */
  private boolean runsCluster() {
    return context.snapshots().current().facts().ownership().runs();
  }

  private CompletionStage<String> current(Supplier<CompletionStage<String>> text) {
    return host.awaitCurrent()
        .thenCompose(isCurrent -> {
          if (!isCurrent) {
            throw new ApiError(HttpAnswer.UNAVAILABLE, "This controller has no quorum.");
          }
          return runsCluster() ? text.get() : CompletableFuture.completedStage("");
        });
  }

  private CompletionStage<Void> admit(HttpRequest request, MetricsAccess access) {
    if (access.isOpen()) {
      return CompletableFuture.completedStage(null);
    }
    return login
        .identify(request)
        .thenCompose(viewer -> isReader(viewer, access))
        .thenAccept(isReader -> {
          if (!isReader) {
            throw new ApiError(
                HttpAnswer.FORBIDDEN,
                "Only root, SlurmUser and MetricsAuthUsers may read these metrics.");
          }
        });
  }

  private CompletionStage<Boolean> isReader(Viewer viewer, MetricsAccess access) {
    if (!viewer.authenticated()) {
      throw new ApiError(
          HttpAnswer.UNAUTHORIZED, "PrivateData or MetricsAuthUsers is set. Send a token.");
    }
    if (access.admits(viewer.uid()) || !access.namesReaders()) {
      return CompletableFuture.completedStage(access.admits(viewer.uid()));
    }
    return context
        .identities()
        .of(viewer.uid(), viewer.gid())
        .thenApply(user -> user.filter(one -> access.admits(one.name())).isPresent())
        .exceptionally(outage -> {
          throw new ApiError(HttpAnswer.UNAVAILABLE, "The name service does not answer.");
        });
  }

  private MetricsAccess access() {
    return new MetricsAccess(context.snapshots().current().config());
  }

  private String write(Function<Census, String> family) {
    Failures failures = new Failures();
    String text =
        family.apply(new Census(context.snapshots().current(), context.now(), tallies, failures));
    context.quarantine().failed(failures.all());
    return text;
  }

  private synchronized List<AssociationShares> shares(Census census) {
    long nanos = context.time().monotonicNanos();
    if (shares == null || nanos - sharesNanos > SHARES_KEPT.toNanos()) {
      shares = census.shares();
      sharesNanos = nanos;
    }
    return shares;
  }

  /** The id stands in until the name service has answered. */
  private String nameOf(Uid uid) {
    return context
        .identities()
        .of(uid, Viewer.ANONYMOUS.gid())
        .exceptionally(outage -> Optional.empty())
        .toCompletableFuture()
        .getNow(Optional.empty())
        .map(Identities.Identity::name)
        .orElse(Long.toString(uid.value()));
  }

  private HttpAnswer refusal(HttpRequest request, Throwable failure) {
    ApiError error =
        ApiError.of(
            failure, cause -> context.quarantine().failed(TASK, request.path(), null, cause));
    return HttpAnswer.text(error.status(), error.getMessage() + "\n");
  }
}
