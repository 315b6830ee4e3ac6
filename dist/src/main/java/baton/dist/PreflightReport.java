package baton.dist;

import static baton.controller.rules.SafeText.printable;

import baton.dist.console.Columns;
import baton.dist.console.Json;
import baton.shadow.preflight.Finding;
import baton.shadow.preflight.Verdict;
import java.io.PrintWriter;
import java.util.List;
import java.util.StringJoiner;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.Ansi.Text;
import tools.jackson.core.JsonGenerator;

/** Findings for people and for programs. */
final class PreflightReport {
  private static final int VERDICT_WIDTH = 7;
  private static final int CHECK_WIDTH = 11;

  private PreflightReport() {}

  /**
   * One finding a line, and below it what will be otherwise and what to do.
   *
   * @param ansi whether verdicts have colours
   */
  static void lines(PrintWriter out, List<Finding> findings, Ansi ansi) {
    Columns table = new Columns(ansi, VERDICT_WIDTH, CHECK_WIDTH, 0);
    for (Finding finding : findings) {
      table.add(
          coloured(finding.verdict(), ansi),
          Columns.plain(finding.check()),
          Columns.plain(printable(finding.brief())));
      if (!finding.otherwise().isEmpty()) {
        table.add("", "", finding.otherwise());
        table.add("", "", "-> " + printable(finding.remedy()));
      }
    }
    table.print(out);
  }

  /** The lines, and the verdict of all. */
  static void table(PrintWriter out, List<Finding> findings, Ansi ansi) {
    lines(out, findings, ansi);
    StringJoiner counts = new StringJoiner(", ");
    for (Verdict verdict : Verdict.values()) {
      long number = findings.stream().filter(one -> one.verdict() == verdict).count();
      counts.add(number + " " + verdict.label());
    }
    out.println();
    out.println(coloured(Verdict.of(findings), ansi) + ": " + counts);
  }

  private static Text coloured(Verdict verdict, Ansi ansi) {
    String colour =
        switch (verdict) {
          case GO -> "green";
          case WARN -> "yellow";
          case NO_GO -> "bold,red";
        };
    return ansi.text("@|" + colour + " " + verdict.label() + "|@");
  }

  /** One object: the verdict of all, and the findings. */
  static void json(PrintWriter out, List<Finding> findings) {
    Json.print(
        out,
        json -> {
          json.writeStringProperty("verdict", Verdict.of(findings).label());
          Json.array(json, "findings", findings, PreflightReport::write);
        });
  }

  /** The fields of a finding. */
  static void write(JsonGenerator json, Finding finding) {
    json.writeStringProperty("check", finding.check());
    json.writeStringProperty("verdict", finding.verdict().label());
    json.writeStringProperty("found", finding.found());
    json.writeStringProperty("otherwise", finding.otherwise());
    json.writeStringProperty("remedy", finding.remedy());
  }
}
