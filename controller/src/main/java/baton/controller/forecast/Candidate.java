package baton.controller.forecast;

import static baton.controller.rules.SafeText.shellWord;

import baton.controller.command.JobChanges;
import baton.controller.forecast.Suggestion.Kind;

/** A change that is worth a try. */
record Candidate(Kind kind, String value, JobChanges changes) {
  /** The line that makes this change. */
  String command(Target target) {
    return switch (kind) {
      case RELEASE -> "scontrol release " + shellWord(target.text());
      case DROP_DEAD_DEPENDENCY -> update(target, "Dependency=" + value);
      case SHORTER_TIME_LIMIT -> update(target, "TimeLimit=" + value);
      case FEWER_NODES -> update(target, "NumNodes=" + value + "-" + value);
      case OTHER_PARTITION -> update(target, "Partition=" + value);
      case OTHER_QOS -> update(target, "QOS=" + value);
    };
  }

  private static String update(Target target, String setting) {
    return "scontrol update " + shellWord("JobId=" + target.text()) + " " + shellWord(setting);
  }
}
