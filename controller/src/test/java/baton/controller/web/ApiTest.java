package baton.controller.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.http.HttpAnswer;
import baton.controller.model.Ownership;
import baton.controller.web.action.JobActions;
import baton.controller.web.cluster.Censuses;
import baton.controller.web.cluster.ClusterEndpoints;
import baton.controller.web.cluster.ReservationEndpoint;
import baton.controller.web.events.EventHub;
import baton.controller.web.explain.ExplanationEndpoint;
import baton.controller.web.history.HistoryEndpoint;
import baton.controller.web.history.HistoryRecorder;
import baton.controller.web.jobs.JobsApi;
import baton.controller.web.login.Entrances;
import baton.controller.web.login.LoginSite;
import baton.protocol.net.server.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@link Api} checks for every endpoint. */
final class ApiTest {
  private static final List<String> OF_THE_CLUSTER =
      List.of(
          "/api/v1/jobs?state=PENDING&user=a&account=a&partition=a&node=a&reservation=a&mine=true"
              + "&q=a&array=1&sort=id&offset=0&limit=1&format=csv",
          "/api/v1/jobs/1?",
          "/api/v1/jobs/1/explanation?forecast=false",
          "/api/v1/partitions?",
          "/api/v1/nodes?state=idle&search=n&free_gpus=0&partition=main&offset=0&limit=1",
          "/api/v1/nodes/n1?",
          "/api/v1/node-grid?state=idle&search=n&free_gpus=0",
          "/api/v1/reservations?offset=0&limit=1");
  private static final List<String> OF_ANY_PHASE =
      List.of("/api/v1/cluster?", "/api/v1/history?range=day");

  private final Fixture cluster = Fixture.withNodes(1);
  private final LoginSite site = new LoginSite(new Entrances(true, false), cluster::state);
  private final ExplanationEndpoint explanations = new ExplanationEndpoint(site.context);
  private EventHub events;

  @BeforeEach
  void register(@TempDir Path data) {
    cluster.accepted(Fixture.batch());
    events =
        EventHub.start(
            data, patience -> CompletableFuture.completedStage(true), site.context.quarantine());
    events.register(site.api);
    explanations.register(site.api);
    new JobsApi(site.time, site.context.quarantine(), events::finalStates).register(site.api);
    new JobActions(request -> CompletableFuture.completedStage(Answer.success()))
        .register(site.api);
    new ClusterEndpoints(Censuses.exact(), site.context.quarantine()).register(site.api);
    new ReservationEndpoint(site.context, Runnable::run).register(site.api);
    new HistoryEndpoint(new HistoryRecorder(Censuses.exact(), data)).register(site.api);
  }

  @AfterEach
  void close() {
    events.close();
    explanations.close();
    site.close();
  }

  @Test
  void aMisspeltParameterIsRefused() throws IOException {
    for (List<String> targets : List.of(OF_THE_CLUSTER, OF_ANY_PHASE)) {
      for (String target : targets) {
        assertEquals(200, ask("GET " + target).status(), target);
        HttpAnswer refusal = ask("GET " + target + "&usr=1");
        assertEquals(400, refusal.status(), target);
        assertTrue(LoginSite.text(refusal).contains("'usr'"), target);
      }
    }
    assertEquals(400, ask("GET /events?usr=1").status());
  }

  @Test
  void aFilterDoesNotSeemToNarrowAnAction() throws IOException {
    assertEquals(200, ask("POST /api/v1/jobs/1/cancel").status());
    assertEquals(400, ask("POST /api/v1/jobs/1/cancel?state=PENDING").status());
  }

  @Test
  void standbyDoesNotSpeakForSlurmctldsCluster() throws IOException {
    cluster.show(
        state -> state.with(state.facts().toBuilder().ownership(Ownership.STANDBY).build()));
    for (String target : OF_THE_CLUSTER) {
      assertEquals(503, ask("GET " + target).status(), target);
    }
    assertEquals(503, ask("GET /api/v1/jobs/2").status());
    assertTrue(LoginSite.text(ask("GET /events")).contains("does not run this cluster"));
    for (String target : OF_ANY_PHASE) {
      assertEquals(200, ask("GET " + target).status(), target);
    }
  }

  private HttpAnswer ask(String line) throws IOException {
    return site.ask(LoginSite.LOOPBACK, line, "Authorization: Bearer " + site.token(2001));
  }
}
