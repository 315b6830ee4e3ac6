package baton.controller.forecast;

import baton.controller.command.JobChanges;
import baton.controller.forecast.Suggestion.Kind;
import java.util.regex.Pattern;

/** A change that is worth a try. */
record Candidate(Kind kind, String value, JobChanges changes) {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.,:=+-]+");

  /** The line that makes this change. */
  String command(Target target) {
    return switch (kind) {
      case RELEASE -> "scontrol release " + quoted(target.text());
      case DROP_DEAD_DEPENDENCY -> update(target, "Dependency=" + value);
      case SHORTER_TIME_LIMIT -> update(target, "TimeLimit=" + value);
      case FEWER_NODES -> update(target, "NumNodes=" + value + "-" + value);
      case OTHER_PARTITION -> update(target, "Partition=" + value);
      case OTHER_QOS -> update(target, "QOS=" + value);
    };
  }

  private static String update(Target target, String setting) {
    return "scontrol update " + quoted("JobId=" + target.text()) + " " + quoted(setting);
  }

  private static String quoted(String word) {
    return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
