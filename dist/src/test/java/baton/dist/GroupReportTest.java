package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** What {@code baton status} says of who runs the cluster. */
final class GroupReportTest {
  /** As a controller of a group answers, whose second member was never heard of. */
  private static final Map<String, String> STATUS =
      new TreeMap<>(
          Map.of(
              "leader", "a",
              "term", "7",
              "outcome", "done",
              "answered-by", "a \u001b[2J\"quoted\"",
              "member.0.id", "a",
              "member.0.role", "leader",
              "member.0.heard-millis", "12",
              "member.1.id", "1",
              "member.1.address", "ctl2:6819"));

  private static String said(
      BiConsumer<PrintWriter, Map<String, String>> report, String slurmctld) {
    return said(
        report, Map.of(GroupReport.PHASE, GroupReport.STANDBY, GroupReport.SLURMCTLD, slurmctld));
  }

  private static String said(
      BiConsumer<PrintWriter, Map<String, String>> report, Map<String, String> status) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    report.accept(out, status);
    out.flush();
    return text.toString();
  }

  @Test
  void whereNoSlurmctldAnswersNobodyRunsIt() {
    assertTrue(said(GroupReport::status, "").startsWith("cluster: run by nobody: "));
    assertTrue(said(GroupReport::json, "").contains("\"slurmctld\": null"));
    assertTrue(
        said(GroupReport::status, "ctl:6817").startsWith("cluster: run by slurmctld at ctl:6817,"));
  }

  @Test
  void whatIsWrongWithAControllerIsNamed() {
    Map<String, String> status = new TreeMap<>(STATUS);
    status.put("member.1.slurm-conf-differs", "nodes n7");
    status.put("leader", "");
    status.put(GroupReport.MISSING, "1 of 2 controllers answers");
    String said = said(GroupReport::status, status);
    assertTrue(said.contains("leader: none; 1 of 2 controllers answers\n"), said);
    assertTrue(
        said.contains(
            "The configuration at ctl2:6819 is not the active one. Correct it there. It differs in:"
                + " nodes n7\n"),
        said);
  }

  @Test
  void membersStandInColumns() {
    assertEquals(
        """
        ID  ROLE    ADDRESS    LAG  HEARD-MS  NAME
        a   leader  -          -    12        -
        1   -       ctl2:6819  -    -         -
        """,
        said(GroupReport::table, STATUS));
  }

  /** Numbers are numbers, but for names that look like one; what is not known is null. */
  @Test
  void programsReadOneObject() {
    assertEquals(
        "{\"answered_by\": \"a \\u001B[2J\\\"quoted\\\"\", \"leader\": \"a\", \"term\": 7,"
            + " \"members\": [{\"id\": \"a\", \"role\": \"leader\", \"address\": null, \"lag\":"
            + " null, \"heard_millis\": 12, \"name\": null}, {\"id\": \"1\", \"role\": null,"
            + " \"address\": \"ctl2:6819\", \"lag\": null, \"heard_millis\": null, \"name\":"
            + " null}]}\n",
        said(GroupReport::json, STATUS));
  }

  @Test
  void withoutALeaderNoNumberOfJobsIsMadeUp() {
    assertTrue(said(GroupReport::status, Map.of()).startsWith("cluster: not known"));
  }
}
