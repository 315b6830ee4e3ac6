package baton.shadow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.web.migration.ShadowFindings;
import baton.shadow.compare.Classification;
import baton.shadow.compare.Comparison;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.DifferenceGroup;
import baton.shadow.compare.Totals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What is told of a cluster whose users may not see each other's jobs. */
final class ReportTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
  private static final Totals ONE = new Totals(1, 5, 5, 0, 0, 0, 0, 0, 0, 0, 0);

  private static Report report() {
    DifferenceGroup finding =
        new DifferenceGroup(
            Classification.UNEXPLAINED,
            "24.11",
            "REQUEST_JOB_INFO",
            "JobInfo.comment",
            "",
            3,
            9,
            List.of("secret-7"),
            "secret-7",
            "secret-ours",
            "secret-theirs",
            NOW,
            NOW);
    Comparison comparison = new Comparison(5, 1, 40, 0, List.of(finding));
    Decisions decisions =
        new Decisions(
            ONE,
            0,
            0,
            1,
            0,
            0,
            List.of(new Decisions.Group(Decisions.Kind.USER, "secret-alice", ONE)),
            List.of(
                new Decisions.Decision(
                    "secret-8", "main", "secret-alice", NOW, NOW, "secret-n1", NOW, "secret-n2")));
    return new Report(
        "c",
        "24.11",
        NOW,
        NOW,
        new Report.Load(4, 0, 9),
        new Report.Memory(300, 2048),
        comparison,
        comparison,
        decisions,
        0,
        List.of("secret-job_state"),
        List.of());
  }

  @Test
  void theCockpitSeesAnAcceptanceBeforeTheShadowWritesAgain(@TempDir Path data) throws IOException {
    CockpitReport cockpit = new CockpitReport(data);
    assertEquals(Optional.empty(), cockpit.read());
    new ReportFile(data).write(report());
    ShadowFindings found = cockpit.read().orElseThrow();
    assertEquals("not_ready", found.readiness());
    assertEquals("secret-theirs", found.differences().get(0).slurmctld());
    assertNull(found.differences().get(0).reason());

    new AcceptedDifferences(data).add("JobInfo.comment", report());
    assertNotNull(cockpit.read().orElseThrow().differences().get(0).reason());
  }

  @Test
  void figuresStayAndRecordsGo() throws IOException {
    Report told = report().withoutRecords();
    String page = ReportPage.html(told);
    String json = new String(new ReportFile(Path.of("/")).text(told), StandardCharsets.UTF_8);
    assertFalse((page + json).contains("secret"), page + json);
    assertEquals(6, told.unexplained());
    assertEquals(report().readiness(), told.readiness());
    assertEquals(1, told.decisions().all().started());
  }

  @Test
  void aReportIsReadAsItWasWritten(@TempDir Path data) throws IOException {
    ReportFile file = new ReportFile(data);
    file.write(report());
    assertEquals(report(), file.read().orElseThrow());
  }

  /** Programs read these at the top of "decisions" since the first release. */
  @Test
  void figuresOfDecisionsKeepTheirPlace() throws IOException {
    JsonNode json = new ObjectMapper().readTree(new ReportFile(Path.of("/")).text(report()));
    assertEquals(1, json.at("/decisions/started").asLong());
    assertEquals(5, json.at("/decisions/wouldHaveWaitedSeconds").asLong());
    assertEquals("OTHER_VALUE", json.at("/state/findings/0/meaning").asString());
  }

  @Test
  void aFileThatCannotBeReadIsNotCalledDamaged(@TempDir Path data) throws IOException {
    Files.createDirectory(data.resolve("report.json"));
    String message = assertThrows(IOException.class, new ReportFile(data)::read).getMessage();
    assertFalse(message.contains("damaged"), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "{}", "{\"cluster\": \"a", "{\"at\": \"noon\"}"})
  void aDamagedFileIsNamedWithWhatToDo(String text, @TempDir Path data) throws IOException {
    Path file = Files.writeString(data.resolve("report.json"), text);
    assertEquals(
        file + " is damaged. Remove it to restart the comparison.",
        assertThrows(IOException.class, new ReportFile(data)::read).getMessage());
  }
}
