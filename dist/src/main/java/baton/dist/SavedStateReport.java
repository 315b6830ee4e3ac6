package baton.dist;

import baton.controller.rules.SafeText;
import baton.dist.console.Columns;
import baton.dist.console.Json;
import baton.importer.state.Fault;
import baton.shadow.preflight.Finding;
import baton.shadow.takeover.ClusterImport;
import baton.shadow.takeover.danger.Danger;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import picocli.CommandLine.Help.Ansi;
import tools.jackson.core.JsonGenerator;

/** Prints a saved state as text or JSON. */
final class SavedStateReport {
  private SavedStateReport() {}

  /**
   * For people.
   *
   * @param differences what will be otherwise under Baton
   */
  static void table(PrintWriter out, SavedState saved, List<Finding> differences) {
    out.println("cluster: " + (saved.cluster().isEmpty() ? "unknown" : saved.cluster()));
    out.println("release: " + saved.release());
    out.println();
    Columns table = new Columns(Ansi.OFF, 0, 0, 0);
    table.add("FILE", "RELEASE", "HOLDS");
    for (String file : files(saved)) {
      StringJoiner holds = new StringJoiner(", ");
      saved.counts().getOrDefault(file, Map.of()).forEach((what, n) -> holds.add(n + " " + what));
      table.add(file, release(saved, file, "-"), holds.length() == 0 ? "-" : "" + holds);
    }
    table.print(out);
    out.println();
    list(out, saved.faults(), "no damage was found", "damage:");
    if (!saved.faults().isEmpty()) {
      out.println("Damaged files were read only up to the damage.");
    }
    if (!differences.isEmpty()) {
      out.println();
      out.println("differences under Baton:");
      PreflightReport.lines(out, differences, Ansi.AUTO);
    }
  }

  /** What became of it in a data directory. */
  static void made(PrintWriter out, ClusterImport result, Path data) {
    out.println();
    list(out, result.left(), "everything was taken over", "left out:");
    list(out, result.changes(), "nothing changes for a job", "changed by the import:");
    out.println(
        result.jobs() + " records of jobs are in " + data + ": start baton controller there");
  }

  /** What became of a cluster's state in a StateSaveLocation. */
  static void exported(
      PrintWriter out, int jobs, List<Fault> behind, List<Danger> dangers, Path state) {
    list(out, behind, "everything was exported", "not exported:");
    if (!dangers.isEmpty()) {
      out.println("BEFORE SLURMCTLD IS STARTED:");
    }
    for (Danger danger : dangers) {
      String whose =
          danger.jobs().isEmpty() ? "" : "jobs " + String.join(",", danger.jobs()) + ": ";
      out.println("  " + whose + SafeText.printable(danger.reason()));
      out.println("    -> " + danger.remedy());
    }
    String first = dangers.isEmpty() ? "" : "fix the problems above, and only then ";
    out.println(
        jobs + " records of jobs are in " + state + ": " + first + "start slurmctld there with -R");
  }

  static void exportedJson(PrintWriter out, int jobs, List<Fault> behind, List<Danger> dangers) {
    Json.print(
        out,
        json -> {
          json.writeNumberProperty("jobs", jobs);
          Json.array(json, "behind", behind, SavedStateReport::write);
          Json.array(json, "dangers", dangers, SavedStateReport::write);
        });
  }

  private static void list(PrintWriter out, List<Fault> faults, String none, String title) {
    out.println(faults.isEmpty() ? none : title);
    for (Fault fault : faults) {
      out.println("  " + SafeText.printable(fault.toString()));
    }
  }

  /** The same as one JSON object. */
  static void json(
      PrintWriter out, SavedState saved, List<Finding> differences, Optional<ClusterImport> made) {
    Json.print(
        out,
        json -> {
          json.writeStringProperty("cluster", saved.cluster());
          json.writeStringProperty("release", saved.release().toString());
          Json.array(json, "files", files(saved), (one, file) -> write(one, saved, file));
          Json.array(json, "differences", differences, PreflightReport::write);
          Json.array(json, "faults", saved.faults(), SavedStateReport::write);
          if (made.isPresent()) {
            json.writeNumberProperty("jobs", made.get().jobs());
            Json.array(json, "left", made.get().left(), SavedStateReport::write);
            Json.array(json, "changes", made.get().changes(), SavedStateReport::write);
          }
        });
  }

  private static void write(JsonGenerator json, SavedState saved, String file) {
    json.writeStringProperty("file", file);
    json.writeStringProperty("release", release(saved, file, null));
    json.writeObjectPropertyStart("holds");
    for (Map.Entry<String, Long> count : saved.counts().getOrDefault(file, Map.of()).entrySet()) {
      json.writeNumberProperty(count.getKey(), count.getValue());
    }
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, Fault fault) {
    json.writeStringProperty("file", fault.file());
    json.writeName("offset");
    if (fault.offset() == Fault.NOWHERE) {
      json.writeNull();
    } else {
      json.writeNumber(fault.offset());
    }
    json.writeStringProperty("reason", fault.reason());
  }

  private static void write(JsonGenerator json, Danger danger) {
    json.writeArrayPropertyStart("jobs");
    for (String job : danger.jobs()) {
      json.writeNumber(Long.parseLong(job));
    }
    json.writeEndArray();
    json.writeStringProperty("reason", danger.reason());
    json.writeStringProperty("remedy", danger.remedy());
  }

  private static Set<String> files(SavedState saved) {
    Set<String> files = new TreeSet<>(saved.counts().keySet());
    files.addAll(saved.releases().keySet());
    return files;
  }

  private static String release(SavedState saved, String file, String none) {
    return saved.releases().containsKey(file) ? saved.releases().get(file).toString() : none;
  }
}
