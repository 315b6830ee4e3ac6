package baton.dist.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.web.ApiJson;
import baton.controller.web.cluster.ClusterSummary;
import baton.controller.web.jobs.JobPage;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A key on one row among an array's tasks must not reach the other rows. */
final class ArrayRowsTest {
  private static <T> T json(String text, Class<T> type) throws IOException {
    return ApiJson.read(Bytes.of(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8)), type);
  }

  private static TopModel showing(View view, String id) throws IOException {
    return withRow(view, "{'id':'" + id + "'}");
  }

  private static TopModel withRow(View view, String row) throws IOException {
    ClusterSummary cluster = json("{'name':'c'}", ClusterSummary.class);
    JobPage page = json("{'total':1,'jobs':[" + row + "]}", JobPage.class);
    return TopModel.of(new Viewport(80, 10, ZoneOffset.UTC), cluster, view)
        .answered(view, cluster, new Content.Jobs(page));
  }

  private static Optional<String> target(TopModel model, Key key) {
    return model.press(key).model().press(Key.YES).confirmed().map(action -> action.job().id());
  }

  @Test
  void aRowOfSomeTasksAsksAboutThoseAndOpensTheArray() throws IOException {
    TopModel model = withRow(new View.NodeJobs("n1"), "{'id':'7_[2-3]','tasks':{'RUNNING':2}}");
    String question = model.press(Key.CANCEL).model().question().orElseThrow().question();
    assertTrue(question.startsWith("Cancel tasks 7_[2-3] "), question);
    assertEquals(new View.Tasks("7"), model.press(Key.ENTER).model().pane().view());
  }

  @Test
  void theCursorStaysOnAnArrayWhoseTasksChange() throws IOException {
    View view = new View.NodeJobs("n1");
    for (String id : List.of("7_[4-6]", "7")) {
      TopModel model = withRow(view, "{'id':'7_[1-3]','tasks':{'RUNNING':3}}");
      String rows = "{'id':'8'},{'id':'" + id + "','tasks':{'RUNNING':3}}";
      JobPage next = json("{'total':2,'jobs':[" + rows + "]}", JobPage.class);
      assertEquals(
          Optional.of(id),
          target(model.answered(view, model.cluster(), new Content.Jobs(next)), Key.CANCEL));
    }
  }

  @Test
  void aRowWithoutTaskNumbersOpensNothing() throws IOException {
    TopModel model = showing(new View.Tasks("7"), "7_[]");
    assertEquals(model.pane(), model.press(Key.ENTER).model().pane());
  }

  @Test
  void anActionGoesByTheRowsId() throws IOException {
    for (String id : List.of("7_1", "7_[2-5]")) {
      assertEquals(Optional.of(id), target(showing(new View.Tasks("7"), id), Key.CANCEL));
    }
    assertEquals(Optional.of("7"), target(showing(new View.Queue(false), "7"), Key.CANCEL));
  }
}
