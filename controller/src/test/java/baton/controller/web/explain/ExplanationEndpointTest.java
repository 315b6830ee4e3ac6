package baton.controller.web.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.apply.Fixture;
import baton.controller.explain.Explanation;
import baton.controller.http.HttpAnswer;
import baton.controller.model.ClusterState;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ExplanationEndpointTest {
  private static final Uid ALICE = Uid.of(2001);
  private static final Uid BOB = Uid.of(2002);

  private final Fixture cluster = Fixture.withNodes(1);

  @Test
  void theAnswerHasAForecastAndSurvivesJson() throws IOException {
    JobId id = cluster.accepted(Fixture.batch().beginTime(cluster.now().plusSeconds(600)));
    Explanation answer = explain(id.toString(), ALICE);
    assertEquals(cluster.now().getEpochSecond() + 600, answer.forecast().start());
    assertEquals(answer, ApiJson.read(ApiJson.write(answer), Explanation.class));
  }

  @Test
  void aPrivateJobLooksLikeOneThatDoesNotExist() {
    String id = cluster.accepted(Fixture.batch()).toString();
    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    ApiError hidden = assertThrows(ApiError.class, () -> explain(id, BOB));
    ApiError unknown = assertThrows(ApiError.class, () -> explain("999", BOB));
    assertEquals(HttpAnswer.NOT_FOUND, hidden.status());
    assertEquals(unknown.getMessage(), hidden.getMessage());
    assertEquals(
        HttpAnswer.BAD_REQUEST, assertThrows(ApiError.class, () -> explain("7x", BOB)).status());
  }

  @Test
  void aUserHasAFewTurnsAndGetsThemBackAfterAFailure() {
    Turns turns = new Turns();
    CompletableFuture<String> slow = new CompletableFuture<>();
    for (int i = 0; i < Turns.MOST_OF_USER; i++) {
      turns.take(ALICE, () -> slow);
    }
    assertEquals(
        HttpAnswer.TOO_MANY_REQUESTS,
        assertThrows(ApiError.class, () -> turns.take(ALICE, () -> slow)).status());
    assertEquals(
        "done",
        turns
            .take(BOB, () -> CompletableFuture.completedStage("done"))
            .toCompletableFuture()
            .join());
    slow.completeExceptionally(new IllegalStateException());
    assertEquals(
        "done",
        turns
            .take(ALICE, () -> CompletableFuture.completedStage("done"))
            .toCompletableFuture()
            .join());
  }

  @Test
  void onlyTheOwnerGetsSuggestionsAndConditionsComeAloneOnRequest() {
    String id = cluster.accepted(Fixture.batch().userId(ALICE).priorityAsked(0)).toString();
    Explanation whole = explain(id, ALICE);
    assertEquals("scontrol release " + id, whole.suggestions().get(0).command());
    assertEquals(whole.with(whole.forecast(), List.of()), explain(id, BOB));
    assertEquals(whole.with(null, List.of()), explain(id, ALICE, false));
  }

  private Explanation explain(String id, Uid viewer) {
    return explain(id, viewer, true);
  }

  private Explanation explain(String id, Uid viewer, boolean forecast) {
    ClusterState state = cluster.state();
    Requester requester =
        new Requester(
            viewer,
            Gid.of(viewer.value()),
            false,
            EmulatedRelease.of(state.config()),
            0,
            cluster.now());
    return ExplanationEndpoint.explain(
        state, requester, null, id, forecast, failures -> assertEquals(List.of(), failures));
  }
}
