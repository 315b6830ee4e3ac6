package baton.dist.top;

import baton.controller.explain.Explanation;
import baton.controller.web.action.ActionResult;
import baton.controller.web.cluster.ClusterSummary;
import baton.controller.web.cluster.NodeList;
import baton.controller.web.jobs.JobDetail;
import baton.controller.web.jobs.JobPage;
import baton.dist.client.ApiClient;
import baton.dist.client.ApiFailure;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The requests that {@code baton top} makes. Calls block. */
final class TopApi {
  /** The states of a job that holds nodes. An ended job still names those that it had. */
  private static final String ON_NODES =
      "RUNNING,CONFIGURING,COMPLETING,RESIZING,SIGNALING,SUSPENDED,STOPPED";

  private final ApiClient client;

  /** For the thread that calls {@link #content}. */
  private KeptExplanation kept;

  TopApi(ApiClient client) {
    this.client = client;
  }

  ClusterSummary cluster() throws ApiFailure {
    return client.get("/api/v1/cluster", ClusterSummary.class);
  }

  /** A refusal, as for a job that has left the queue, is content too. */
  Content content(Query query) throws ApiFailure {
    try {
      return fetch(query.view(), "?offset=" + query.offset() + "&limit=" + query.limit());
    } catch (ApiFailure failure) {
      if (failure.status().isEmpty()) {
        throw failure;
      }
      return new Content.Notice(failure.getMessage());
    }
  }

  private Content fetch(View view, String page) throws ApiFailure {
    if (view instanceof View.Job job) {
      JobDetail detail = client.get(path(job.id()), JobDetail.class);
      return new Content.Job(
          detail, explanation(job.id(), KeptExplanation.subjectOf(detail.job())));
    }
    if (view instanceof View.Nodes) {
      return new Content.Nodes(client.get("/api/v1/nodes" + page, NodeList.class));
    }
    return new Content.Jobs(client.get("/api/v1/jobs" + page + filter(view), JobPage.class));
  }

  static String filter(View view) {
    if (view instanceof View.Tasks tasks) {
      return "&array=" + ApiClient.encode(tasks.array());
    }
    if (view instanceof View.NodeJobs jobs) {
      return "&state=" + ON_NODES + "&node=" + ApiClient.encode(jobs.node());
    }
    return view.equals(new View.Queue(true)) ? "&mine=true" : "";
  }

  /** A job that has left the queue can have details and no explanation. */
  private Optional<Explanation> explanation(String id, List<?> subject) throws ApiFailure {
    try {
      if (kept == null || !kept.serves(subject, System.nanoTime())) {
        Explanation fresh = ApiClient.parse(client.explanation(id), Explanation.class);
        kept = new KeptExplanation(subject, System.nanoTime(), fresh);
      }
      return Optional.of(kept.explanation());
    } catch (ApiFailure failure) {
      if (failure.status().isEmpty()) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  /** Returns what to tell the user. */
  String perform(Action action) {
    String target = path(action.job().id()) + "/" + action.verb().name().toLowerCase(Locale.ROOT);
    try {
      ActionResult result = ApiClient.parse(client.post(target), ActionResult.class);
      if (result.refused().isEmpty()) {
        return action.done();
      }
      ActionResult.Refusal first = result.refused().get(0);
      return "Done for some tasks only. " + first.job() + ": " + first.error();
    } catch (ApiFailure failure) {
      return "Job " + action.job().id() + ": " + oneLine(failure);
    }
  }

  static String oneLine(ApiFailure failure) {
    return failure.getMessage().replaceAll("\\n *", " ");
  }

  private static String path(String id) {
    return "/api/v1/jobs/" + ApiClient.encode(id);
  }
}
