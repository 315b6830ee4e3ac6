package baton.dist.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.explain.Explanation;
import baton.controller.web.ApiJson;
import baton.controller.web.cluster.ClusterSummary;
import baton.controller.web.jobs.JobDetail;
import baton.controller.web.jobs.JobPage;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jline.utils.AttributedString;
import org.junit.jupiter.api.Test;

/** Keys and answers in, screens out. */
final class TopTest {
  private static final View QUEUE = new View.Queue(false);
  private static final ClusterSummary CLUSTER =
      json("{'name':'c','jobs':{'running':1,'pending':2}}", ClusterSummary.class);
  private static final String HOSTILE = "a\\u001b[2J\\n\\u009b\\u202e\\udc80漢字";

  private TopModel model = TopModel.of(size(80, 10), CLUSTER, QUEUE);

  private static Viewport size(int columns, int rows) {
    return new Viewport(columns, rows, ZoneOffset.UTC);
  }

  private static <T> T json(String text, Class<T> type) {
    try {
      return ApiJson.read(Bytes.of(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8)), type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String job(String id, String more) {
    return "{'id':'" + id + "','user':'alice','state':'PENDING','reason':'Priority'" + more + "}";
  }

  private void list(int total, int offset, String... jobs) {
    String page =
        "{'total':%d,'offset':%d,'jobs':[%s]}".formatted(total, offset, String.join(",", jobs));
    model =
        model.answered(model.pane().view(), CLUSTER, new Content.Jobs(json(page, JobPage.class)));
  }

  private void queue(String... ids) {
    list(
        ids.length,
        0,
        List.of(ids).stream().map(id -> job(id, ",'name':'n'")).toArray(String[]::new));
  }

  private void press(Key... keys) {
    for (Key key : keys) {
      TopModel.Step step = model.press(key);
      assertEquals(Optional.empty(), step.confirmed());
      assertFalse(step.quits());
      model = step.model();
    }
  }

  private String screen() {
    return Screen.of(model).stream()
        .map(line -> line.toString().stripTrailing() + "\n")
        .collect(Collectors.joining());
  }

  private void assertShows(String text) {
    assertTrue(screen().contains(text), screen());
  }

  private static List<Key> keys(String typed) throws IOException {
    StringReader input = new StringReader(typed);
    Keyboard keyboard = new Keyboard(millis -> input.read());
    List<Key> keys = new ArrayList<>();
    for (Key key = keyboard.next(); key != Key.QUIT; key = keyboard.next()) {
      keys.add(key);
    }
    return keys;
  }

  @Test
  void cancellingTheFirstComponentAsksAboutAll() {
    queue("7+0");
    press(Key.CANCEL);
    assertShows("Cancel all components of job 7 of alice");
    press(Key.ESCAPE, Key.HOLD);
    assertShows("Hold job 7+0 of alice");
  }

  @Test
  void aReleaseWarnsThatTheJobMayHaveRun() {
    queue("7");
    press(Key.RELEASE);
    assertShows("it may have run already: see its explanation.");
    press(Key.ESCAPE, Key.HOLD);
    assertFalse(screen().contains("may have run"), screen());
  }

  @Test
  void anArrayIsOneRowThatOpensToItsTasks() {
    list(1, 0, job("7", ",'name':'sweep','tasks':{'PENDING':8,'RUNNING':2}"));
    assertShows("array: 8 pending, 2 running");
    press(Key.CANCEL);
    assertShows("Cancel all tasks of array 7 of alice (sweep)?");
    press(Key.ESCAPE, Key.ENTER);
    assertEquals(new View.Tasks("7"), model.query().view());
    queue("7_[3-10%2]");
    press(Key.ENTER);
    assertEquals(new View.Job("7_3"), model.query().view());
    press(Key.BACK, Key.ESCAPE, Key.ESCAPE);
    assertTrue(model.press(Key.BACK).quits());
  }

  @Test
  void onlyYesConfirmsAndOnlyRightAfterTheQuestion() {
    queue("1");
    for (Key asking : List.of(Key.CANCEL, Key.HOLD, Key.RELEASE)) {
      for (Key answer : Key.values()) {
        TopModel.Step step = model.press(asking).model().press(answer);
        assertEquals(answer == Key.YES, step.confirmed().isPresent(), answer.name());
        assertEquals(Optional.empty(), step.model().press(Key.YES).confirmed());
      }
    }
  }

  @Test
  void aRefreshMovesNeitherTheSelectionNorAQuestionToAnotherJob() {
    queue("1", "2", "3");
    press(Key.DOWN);
    queue("9", "8", "1", "2", "3");
    press(Key.CANCEL);
    queue("3");
    assertEquals("2", model.press(Key.YES).confirmed().orElseThrow().job().id());
  }

  @Test
  void onlyTheRowsNearTheCursorAreFetched() {
    list(100_000, 0, job("1", ""));
    press(Key.END, Key.CANCEL);
    assertEquals(Optional.empty(), model.question());
    Query query = model.query();
    assertEquals(new Query(QUEUE, 99_900, 150), query);
    list(
        100_000,
        query.offset(),
        IntStream.rangeClosed(99_901, 100_000)
            .mapToObj(id -> job("" + id, ""))
            .toArray(String[]::new));
    assertShows("Queue: 100000 of 100000");
    assertEquals("100000", model.pane().job().orElseThrow().id());
  }

  @Test
  void anOutageKeepsTheRowsAndALateAnswerIsDropped() {
    queue("41");
    model = model.unanswered("No controller answers.");
    assertShows("41 ");
    assertShows("Out of date");
    press(Key.SWITCH_LIST);
    model = model.answered(QUEUE, CLUSTER, new Content.Notice("late"));
    assertEquals(Content.LOADING, model.pane().content());
    assertEquals(Optional.empty(), model.outage());
  }

  @Test
  void hostileNamesStayTextAtEverySize() {
    String job = job("1", ",'name':'" + HOSTILE.repeat(20) + "'");
    list(1, 0, job);
    assertFitsEverySize();
    press(Key.ENTER);
    String explanation =
        "{'summary':'It waits.','conditions':[{'reason':'Licenses','text':'%s'}]}"
            .formatted(HOSTILE);
    Content content =
        new Content.Job(
            json("{'job':" + job + "}", JobDetail.class),
            Optional.of(json(explanation, Explanation.class)));
    model = model.answered(new View.Job("1"), CLUSTER, content);
    assertShows("It waits.\n\nLicenses\n  a?[2J????漢字\n");
    assertFitsEverySize();
    press(Key.END);
    assertShows("Submitted");
    press(Key.CANCEL);
    assertFitsEverySize();
  }

  private void assertFitsEverySize() {
    for (int columns : new int[] {0, 1, 2, 17, 18, 41, 200}) {
      for (int rows : new int[] {1, 2, 5, 50}) {
        List<AttributedString> lines = Screen.of(model.resized(size(columns, rows)));
        assertEquals(rows, lines.size());
        for (AttributedString line : lines) {
          assertEquals(columns, line.columnLength());
          assertTrue(line.toString().matches("[ -~漢字]*"), line.toString());
        }
      }
    }
  }

  @Test
  void sequencesAndPastesAreNeverLetters() throws IOException {
    assertEquals(
        List.of(Key.DOWN, Key.UP, Key.DOWN, Key.PAGE_DOWN, Key.ENTER, Key.ESCAPE),
        keys("j\033[A\033OB\033[6~\r\033"));
    assertEquals(
        List.of(Key.OTHER, Key.OTHER, Key.OTHER, Key.ESCAPE, Key.UP),
        keys("\033[?1;2c\033[?2027;0$y\033[200~cy\033[201~\033yk"));
  }
}
