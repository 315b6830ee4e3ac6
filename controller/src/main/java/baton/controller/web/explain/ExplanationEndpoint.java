package baton.controller.web.explain;

import baton.controller.clock.Background;
import baton.controller.explain.Explainer;
import baton.controller.explain.Explanation;
import baton.controller.explain.ExplanationText;
import baton.controller.explain.JobFinder;
import baton.controller.fault.Failure;
import baton.controller.forecast.Forecaster;
import baton.controller.forecast.Prospects;
import baton.controller.http.HttpAnswer;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobSelector;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * Answers why a job waits. Forecasts take trial plans, so they have one thread of their own: a
 * crowd of askers waits for each other. Conditions alone have another, and wait for no forecast.
 */
public final class ExplanationEndpoint implements AutoCloseable {
  private static final int WAITING_REQUESTS = 32;

  /** After this, no more of the future is played. */
  private static final Duration FORECAST_TIME = Duration.ofSeconds(3);

  private final RpcContext context;
  private final ExecutorService conditions = Background.threads("explain", 1, WAITING_REQUESTS);
  private final ExecutorService forecasts = Background.threads("forecast", 1, WAITING_REQUESTS);
  private final Turns turns = new Turns();

  public ExplanationEndpoint(RpcContext context) {
    this.context = context;
  }

  public ExplanationEndpoint register(Api api) {
    api.onlyOnBaton()
        .taking("forecast")
        .add(
            "GET",
            "/api/v1/jobs/{id}/explanation",
            call -> {
              boolean forecast = call.flag("forecast", true);
              ExecutorService thread = forecast ? forecasts : conditions;
              return turns.take(
                  call.viewer().uid(),
                  () ->
                      api.nameForReservations(call)
                          .thenApplyAsync(name -> answer(call, name, forecast), thread));
            });
    return this;
  }

  private HttpAnswer answer(ApiCall call, String userName, boolean forecast) {
    Explanation explanation =
        explain(
            call.state(),
            call.requester(),
            userName,
            call.request().variable("id"),
            forecast,
            context.quarantine()::failed);
    String accepted = call.request().header("Accept").orElse("");
    return accepted.contains("text/plain") && !accepted.contains("json")
        ? HttpAnswer.text(new ExplanationText(ZoneId.systemDefault(), false).of(explanation))
            .withHeader("Cache-Control", "no-store")
        : ApiJson.answer(explanation);
  }

  static Explanation explain(
      ClusterState state,
      Requester requester,
      String userName,
      String id,
      boolean forecast,
      Consumer<List<Failure>> quarantine) {
    JobSelector selector = JobFinder.parse(id).orElseThrow(ApiError::malformedJobId);
    Visibility visibility = new Visibility(state, requester);
    // a private job and one that does not exist get the same answer
    Job named =
        JobFinder.find(state, selector)
            .filter(visibility::showsOwner)
            .orElseThrow(() ->
                new ApiError(
                    HttpAnswer.NOT_FOUND,
                    "There is no such job that you may see. For a job that has ended, try sacct."));
    if (!forecast || !JobLifecycle.isPending(named)) {
      return Explainer.of(state, requester, userName, named);
    }
    Job job = state.jobs().require(named.id());
    OptionalLong task =
        JobArrays.isUnsplit(job) && selector.task() != null
            ? OptionalLong.of(selector.task())
            : OptionalLong.empty();
    long deadline = System.nanoTime() + FORECAST_TIME.toNanos();
    Forecaster forecaster =
        Forecaster.of(
            state,
            job,
            task,
            requester.now(),
            ZoneId.systemDefault(),
            Explainer::waitingHelps,
            () -> System.nanoTime() - deadline < 0);
    // suggestions name the owner's QOS and partitions, and others could not apply them
    boolean mayChange = requester.operator() || job.request().userId().equals(requester.uid());
    Prospects prospects =
        mayChange
            ? forecaster.prospects(one -> !visibility.partitionsDenied() && visibility.shows(one))
            : forecaster.withoutSuggestions();
    quarantine.accept(prospects.failures());
    return Explainer.of(state, requester, userName, named, prospects);
  }

  @Override
  public void close() {
    conditions.shutdownNow();
    forecasts.shutdownNow();
  }
}
