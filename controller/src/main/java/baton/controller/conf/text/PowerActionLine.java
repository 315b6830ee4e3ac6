package baton.controller.conf.text;

import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.KeyValue;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Reads {@code PowerAction=NAME Location=slurmctld|slurmd Program="PATH ARGUMENT..."}. */
final class PowerActionLine {
  static final String KEY = "PowerAction";

  private PowerActionLine() {}

  /** Returns the name, the location and the command, separated by spaces. */
  static String value(ConfLine line, KeyValue name, ConfProblems problems) {
    Map<String, String> values = new HashMap<>();
    int end = name.end();
    for (KeyValue pair = KeyValue.scan(line.text(), end);
        pair != null;
        pair = KeyValue.scan(line.text(), end)) {
      values.put(pair.lowerKey(), pair.value().trim());
      end = pair.end();
    }
    String location = values.getOrDefault("location", "").toLowerCase(Locale.ROOT);
    String program = values.getOrDefault("program", "");
    if (!location.equals("slurmctld") && !location.equals("slurmd")) {
      problems.error(line, "PowerAction needs Location=slurmctld or Location=slurmd");
    } else if (program.isEmpty() || (location.equals("slurmctld") && !program.startsWith("/"))) {
      problems.error(line, "PowerAction needs Program= with an absolute path");
    } else if (values.size() > 2 || !line.text().substring(end).isBlank()) {
      problems.error(
          line, "PowerAction takes only Location and Program; quote a program with arguments");
    }
    return String.join(" ", name.value(), location, program);
  }
}
