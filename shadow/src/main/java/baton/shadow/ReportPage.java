package baton.shadow;

import static baton.controller.rules.SafeText.printable;

import baton.shadow.ReportLayout.Block;
import baton.shadow.ReportLayout.Heading;
import baton.shadow.ReportLayout.Item;
import baton.shadow.ReportLayout.Paragraph;
import baton.shadow.ReportLayout.Table;
import java.util.List;

/** A report for people: a page for a browser, and text for a terminal. */
public final class ReportPage {
  private static final String STYLE =
      "body{font:15px/1.4 sans-serif;max-width:70em;margin:2em auto;padding:0 1em}"
          + "table{border-collapse:collapse;margin:.5em 0 1.5em}td,th{border-bottom:1px solid #ccc;"
          + "padding:.25em .8em .25em 0;text-align:left;vertical-align:top;overflow-wrap:anywhere}"
          + "p{margin:.3em 0}pre{margin:.2em 0 1em 1.5em;white-space:pre-wrap;overflow-wrap:anywhere}"
          + ".verdict{font-size:1.5em;padding:.5em;margin-bottom:.7em;background:#fff3cd}"
          + ".READY{background:#d4edda}.NOT_READY{background:#f8d7da}";
  private static final int GAP = 2;

  private ReportPage() {}

  /** The report as HTML; needs nothing else to be shown. */
  static String html(Report report) {
    Readiness readiness = report.readiness();
    StringBuilder page = new StringBuilder();
    page.append("<!doctype html><html lang=en><meta charset=utf-8>")
        .append("<meta http-equiv=refresh content=30><title>Baton beside slurmctld</title>")
        .append("<style>" + STYLE + "</style><h1>Baton beside slurmctld</h1>")
        .append("<p class='verdict " + readiness.stage() + "'>")
        .append(escaped(readiness.sentence()) + "</p>");
    ReportLayout.of(report).forEach(block -> html(page, block));
    if (!report.decisions().latest().isEmpty()) {
      html(page, new Heading("The last jobs that started"));
      html(page, ReportLayout.latest(report.decisions()));
    }
    return page + "<p>As JSON: <a href=/api/v1/shadow>/api/v1/shadow</a></p></html>\n";
  }

  private static void html(StringBuilder page, Block block) {
    if (block instanceof Heading heading) {
      page.append("<h2>" + escaped(heading.text()) + "</h2>");
    } else if (block instanceof Paragraph paragraph) {
      page.append("<p>" + escaped(paragraph.text()) + "</p>");
    } else if (block instanceof Item item) {
      page.append("<p><b>" + escaped(item.title()) + "</b></p><pre>");
      item.lines().forEach(line -> page.append(escaped(line) + "\n"));
      page.append("</pre>");
    } else if (block instanceof Table table) {
      page.append("<table>");
      for (int i = 0; i < table.rows().size(); i++) {
        String cell = i == 0 ? "<th>" : "<td>";
        page.append("<tr>");
        table.rows().get(i).forEach(text -> page.append(cell + escaped(text)));
        page.append("</tr>");
      }
      page.append("</table>");
    }
  }

  /** The lines of the report that follow its sentence about readiness. */
  public static String details(Report report) {
    return text(ReportLayout.of(report));
  }

  /** What came of recorded states as lines. */
  public static String text(Playback played) {
    return played.states()
        + " states from "
        + played.from()
        + " to "
        + played.to()
        + "; without gaps "
        + ReportLayout.time((double) played.decisions().observedSeconds())
        + "\n"
        + text(ReportLayout.of(played.decisions()));
  }

  private static String text(List<Block> blocks) {
    StringBuilder text = new StringBuilder();
    for (Block block : blocks) {
      if (block instanceof Heading heading) {
        text.append("\n== " + heading.text() + "\n");
      } else if (block instanceof Paragraph paragraph) {
        text.append(printable(paragraph.text()) + "\n");
      } else if (block instanceof Item item) {
        text.append(printable(item.title()) + "\n");
        item.lines().forEach(line -> text.append("    " + printable(line) + "\n"));
      } else if (block instanceof Table table) {
        columns(text, table.rows());
      }
    }
    return text.toString();
  }

  /** Names stand to the left, figures to the right. */
  private static void columns(StringBuilder text, List<List<String>> rows) {
    int[] widths = new int[rows.get(0).size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    for (List<String> row : rows) {
      text.append(printable(row.get(0))).append(" ".repeat(widths[0] - row.get(0).length()));
      for (int i = 1; i < widths.length; i++) {
        text.append(" ".repeat(GAP + widths[i] - row.get(i).length()))
            .append(printable(row.get(i)));
      }
      text.append('\n');
    }
  }

  private static String escaped(String text) {
    return printable(text).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
