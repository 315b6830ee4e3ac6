package baton.dist;

import baton.dist.console.Columns;
import baton.dist.console.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.core.JsonGenerator;

/** Prints a group's status as text or JSON. */
final class GroupReport {
  /** Who runs the cluster, as these controllers know it. */
  static final String PHASE = "phase";

  static final String STANDBY = "standby";

  /** Where slurmctld runs the cluster; empty if it does not answer. */
  static final String SLURMCTLD = "slurmctld";

  /** Why no controller leads; not there while one does. */
  static final String MISSING = "missing";

  private static final List<String> COLUMNS =
      List.of("id", "role", "address", "lag", "heard-millis", "name");

  /** Where a controller's slurm.conf differs from what is in force; empty if it does not. */
  private static final String CONF = "slurm-conf-differs";

  private GroupReport() {}

  static List<Map<String, String>> members(Map<String, String> status) {
    List<Map<String, String>> members = new ArrayList<>();
    for (int i = 0; status.containsKey("member." + i + ".id"); i++) {
      Map<String, String> member = new LinkedHashMap<>();
      for (String column : COLUMNS) {
        member.put(column, status.getOrDefault("member." + i + "." + column, ""));
      }
      String differs = status.get("member." + i + "." + CONF);
      if (differs != null) { // a controller of an earlier version does not say
        member.put(CONF, differs);
      }
      members.add(member);
    }
    return members;
  }

  static void table(PrintWriter out, Map<String, String> status) {
    Columns table = new Columns(Ansi.OFF, new int[COLUMNS.size()]);
    table.add("ID", "ROLE", "ADDRESS", "LAG", "HEARD-MS", "NAME");
    for (Map<String, String> member : members(status)) {
      table.add(
          COLUMNS.stream()
              .map(column -> member.get(column).isEmpty() ? "-" : member.get(column))
              .toArray(String[]::new));
    }
    table.print(out);
  }

  static void status(PrintWriter out, Map<String, String> status) {
    String leader = status.getOrDefault("leader", "");
    boolean isKnown = status.containsKey(PHASE);
    out.println("cluster: " + (isKnown ? summary(status) : "not known without a leader"));
    out.println("leader: " + (leader.isEmpty() ? leaderless(status) : leader));
    out.println("term: " + status.getOrDefault("term", ""));
    out.println("committed: " + status.getOrDefault("committed", ""));
    out.println("applied: " + status.getOrDefault("applied", ""));
    out.println("format of the log: " + status.getOrDefault("format", isKnown ? "1" : "not known"));
    out.println("answered by: " + status.getOrDefault("answered-by", ""));
    if (status.containsKey("failover-at")) {
      out.println(
          "last failover: "
              + status.get("failover-at")
              + ", no leader for "
              + status.get("failover-millis")
              + " ms");
    }
    outdatedCopies(status).forEach(out::println);
    out.println();
    table(out, status);
  }

  /** Names each host whose slurm.conf is not the one in force, and where it differs. */
  static List<String> outdatedCopies(Map<String, String> status) {
    return members(status).stream()
        .filter(member -> !member.getOrDefault(CONF, "").isEmpty())
        .map(member ->
            "The configuration at %s is not the active one. Correct it there. It differs in: %s"
                .formatted(member.get("address"), member.get(CONF)))
        .toList();
  }

  private static String leaderless(Map<String, String> status) {
    return "none; " + status.getOrDefault(MISSING, "an election is in progress");
  }

  private static String summary(Map<String, String> status) {
    return phase(status)
        + "; "
        + status.getOrDefault("jobs", "0")
        + " jobs, "
        + status.getOrDefault("owed", "0")
        + " messages owed to nodes and clients";
  }

  private static String phase(Map<String, String> status) {
    String phase = status.getOrDefault(PHASE, "");
    return switch (phase) {
      case "active" -> "run by these controllers";
      case STANDBY -> standby(status.getOrDefault(SLURMCTLD, ""));
      case "importing" ->
          "run by nobody: a takeover is in progress or was interrupted (if so, run it again)";
      case "closing", "handed-back" ->
          "run by nobody: a handback is in progress or was interrupted (if so, run it again)";
      default -> phase;
    };
  }

  private static String standby(String slurmctld) {
    return slurmctld.isEmpty()
        ? "run by nobody: no slurmctld answers, and these controllers stand by (start slurmctld, or"
            + " baton takeover; after a takeover that failed, baton handback)"
        : "run by slurmctld at " + slurmctld + ", these controllers stand by";
  }

  static void json(PrintWriter out, Map<String, String> status) {
    Json.print(
        out,
        json -> {
          for (Map.Entry<String, String> field : status.entrySet()) {
            String name = field.getKey();
            if (!name.startsWith("member.") && !name.equals("outcome") && !name.equals("nonce")) {
              write(json, name, field.getValue());
            }
          }
          Json.array(
              json,
              "members",
              members(status),
              (one, member) -> {
                for (Map.Entry<String, String> column : member.entrySet()) {
                  write(one, column.getKey(), column.getValue());
                }
              });
        });
  }

  private static void write(JsonGenerator json, String name, String value) {
    json.writeName(name.replace('-', '_'));
    if (value.matches("[0-9]{1,18}") && !name.equals("id") && !name.equals("leader")) {
      json.writeNumber(Long.parseLong(value));
    } else if (value.isEmpty()) {
      json.writeNull();
    } else {
      json.writeString(value);
    }
  }
}
