package baton.controller.web.explain;

import baton.controller.clock.Background;
import baton.controller.explain.Explainer;
import baton.controller.explain.Explanation;
import baton.controller.explain.ExplanationText;
import baton.controller.explain.ForecastWords;
import baton.controller.explain.JobFinder;
import baton.controller.fault.Failure;
import baton.controller.forecast.Forecaster;
import baton.controller.forecast.Prospects;
import baton.controller.http.HttpAnswer;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.query.Requester;
import baton.controller.query.ReservationAnswers;
import baton.controller.query.Visibility;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.job.JobArrays;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.controller.web.Viewer;
import java.time.ZoneId;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * Answers why a job waits. That takes searches for nodes and trial plans, so it has one thread of
 * its own: a crowd of askers waits for each other, and takes no more than a core.
 */
public final class ExplanationEndpoint implements AutoCloseable {
  private static final int WAITING_REQUESTS = 32;

  private final RpcContext context;
  private final ExecutorService thread = Background.threads("explain", 1, WAITING_REQUESTS);
  private final Turns turns = new Turns();

  public ExplanationEndpoint(RpcContext context) {
    this.context = context;
  }

  public ExplanationEndpoint register(Api api) {
    api.add(
        "GET",
        "/api/v1/jobs/{id}/explanation",
        call ->
            turns.take(
                call.viewer().uid(),
                () -> userName(call).thenApplyAsync(name -> answer(call, name), thread)));
    return this;
  }

  private HttpAnswer answer(ApiCall call, String userName) {
    Explanation explanation =
        explain(
            call.state(),
            call.requester(),
            userName,
            call.request().variable("id"),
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
      Consumer<List<Failure>> quarantine) {
    if (!JobFinder.isId(id)) {
      throw new ApiError(HttpAnswer.BAD_REQUEST, "A job id looks like 7, 7_3 or 7+1.");
    }
    Visibility visibility = new Visibility(state, requester);
    // a private job and one that does not exist get the same answer
    Job job =
        JobFinder.find(state, id)
            .filter(visibility::showsOwner)
            .orElseThrow(
                () ->
                    new ApiError(
                        HttpAnswer.NOT_FOUND,
                        "There is no such job that you may see. For a job that has ended, try sacct."));
    OptionalLong task = JobArrays.isUnsplit(job) ? JobFinder.task(id) : OptionalLong.empty();
    Job named =
        task.isEmpty()
            ? job
            : job.toBuilder().arrayPendingTasks(null).arrayTaskId(task.getAsLong()).build();
    Explanation explanation = Explainer.of(state, requester, userName, named);
    if (explanation.waitingHelps() == null) {
      return explanation;
    }
    Prospects prospects =
        Forecaster.prospects(
            state,
            job,
            task,
            requester.now(),
            ZoneId.systemDefault(),
            partition -> !visibility.partitionsDenied() && visibility.shows(partition),
            Explainer::waitingHelps);
    quarantine.accept(prospects.failures());
    // suggestions name the owner's QOS and partitions, and others could not apply them
    boolean mayChange = requester.operator() || job.request().userId().equals(requester.uid());
    return explanation.with(
        ForecastWords.of(prospects.forecast(), state, visibility, requester.now()),
        mayChange ? prospects.suggestions().stream().map(ForecastWords::of).toList() : List.of());
  }

  /** Null if the name is not needed or not known; fewer reservations are named then. */
  private CompletionStage<String> userName(ApiCall call) {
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

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
