package baton.shadow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.http.HttpRoutes.Page;
import baton.shadow.compare.Comparison;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.Totals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What a shadow tells over HTTP. */
final class ShadowPagesTest {
  private Report last = report(3);

  private final Map<String, Page> pages =
      ShadowPages.of(() -> last, new ReportFile(Path.of("/nowhere")));

  private static Report report(long questions) {
    return new Report(
        "one",
        "24.11",
        Instant.EPOCH,
        Instant.EPOCH,
        new Report.Load(questions, 1, 2500),
        new Report.Memory(300, 2048),
        new Comparison(5, 1, 40, 0, List.of()),
        new Comparison(7, 1, 70, 0, List.of()),
        new Decisions(
            new Totals(2, 11, 12, 0, 0, 0, 0, 0, 0, 0, 0), 0, 0, 0, 0, 0, List.of(), List.of()),
        4,
        List.of(),
        List.of());
  }

  private String body(String path) throws IOException {
    return new String(pages.get(path).get().body().toByteArray(), StandardCharsets.UTF_8);
  }

  @Test
  void meterNamesStay() throws IOException {
    assertEquals(
        """
        baton_shadow_answers_total{comparison="answers"} 7.0
        baton_shadow_answers_total{comparison="state"} 5.0
        baton_shadow_dropped_total 4.0
        baton_shadow_memory_bytes 3.145728E8
        baton_shadow_questions_seconds_total 2.5
        baton_shadow_questions_total 3.0
        baton_shadow_started_total 2.0
        baton_shadow_unexplained{comparison="answers"} 0.0
        baton_shadow_unexplained{comparison="state"} 0.0
        baton_shadow_wait_seconds_total{scheduler="baton"} 12.0
        baton_shadow_wait_seconds_total{scheduler="slurmctld"} 11.0
        """,
        String.join(
                "\n",
                body("/metrics").lines().filter(line -> !line.startsWith("#")).sorted().toList())
            + "\n");
  }

  @Test
  void eachAnswerIsOfTheLastReport() throws IOException {
    last = report(8);
    assertTrue(body("/metrics").contains("baton_shadow_questions_total 8.0"));
    assertTrue(body("/").contains("slurmctld was asked 8 times"));
    JsonNode json = new ObjectMapper().readTree(body("/api/v1/shadow"));
    assertEquals(8, json.get("load").get("questions").intValue());
    assertEquals("ok\n", body("/healthz"));
  }
}
