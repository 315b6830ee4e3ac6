package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.shadow.preflight.Finding;
import baton.shadow.preflight.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Findings as people and programs are told them, whatever stands in a site's files. */
final class PreflightReportTest {
  private static final String NASTY = "Licenses=\"a\\b\"\u001b[2J\t@|red x|@ \u00e4\ud83d\ude00";

  private static final List<Finding> FINDINGS =
      List.of(
          new Finding("munge", Verdict.GO, "munged seals", "munged seals", "", ""),
          new Finding(
              "settings", Verdict.WARN, NASTY + " and all", NASTY, "None is given.", "Wait."));

  private static String printed(Consumer<PrintWriter> report) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    report.accept(out);
    out.flush();
    return text.toString();
  }

  @Test
  void peopleReadColumnsWithoutWhatATerminalObeys() {
    assertEquals(
        """
        go     munge      munged seals
        warn   settings   Licenses="a\\b"?[2J?@|red x|@ \u00e4\ud83d\ude00
                          None is given.
                          -> Wait.

        warn: 1 go, 1 warn, 0 no-go
        """,
        printed(out -> PreflightReport.table(out, FINDINGS, Ansi.OFF)));
  }

  @Test
  void onATerminalTheVerdictHasAColour() {
    assertEquals(
        "\u001b[32mgo\u001b[39m\u001b[0m     munge\u001b[0m      munged seals\u001b[0m\n",
        printed(out -> PreflightReport.lines(out, FINDINGS.subList(0, 1), Ansi.ON)));
  }

  @Test
  void programsReadAllOfItOnOneLine() throws IOException {
    String text = printed(out -> PreflightReport.json(out, FINDINGS));
    assertEquals(1, text.lines().count());
    JsonNode report = new ObjectMapper().readTree(text);
    assertEquals("warn", report.get("verdict").stringValue());
    assertEquals(NASTY + " and all", report.get("findings").get(1).get("found").stringValue());
    assertEquals("", report.get("findings").get(0).get("remedy").stringValue());
  }
}
