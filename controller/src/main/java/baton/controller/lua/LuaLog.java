package baton.controller.lua;

import baton.controller.clock.TimeSource;
import baton.controller.report.LineBudget;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * What a script logs or prints, within a budget: a script in a loop would otherwise fill the disk
 * and make journald drop the controller's own lines. It outlives the script's processes.
 * Thread-safe.
 */
final class LuaLog {
  private static final int MOST_LINES = 3_000;
  private static final int MOST_CHARACTERS = 8_192;

  private final Logger log;
  private final LineBudget budget;

  LuaLog(Logger log, TimeSource time) {
    this.log = log;
    this.budget = new LineBudget(MOST_LINES, time);
  }

  /** Slurm's levels: 0 is info, 1 verbose, and from 2 on debug. */
  void logged(int level, String text) {
    if (level >= 0) {
      write(level == 0 ? Level.INFO : level <= 2 ? Level.DEBUG : Level.TRACE, "lua", text);
    }
  }

  void error(String text) {
    write(Level.ERROR, "lua", text);
  }

  void printed(String line) {
    write(Level.INFO, "lua output", line);
  }

  private void write(Level level, String source, String text) {
    if (log.isEnabledForLevel(level)
        && budget.take(missing -> log.warn("lua: {} lines were left out of the log", missing))) {
      String shown =
          text.length() > MOST_CHARACTERS ? text.substring(0, MOST_CHARACTERS) + "..." : text;
      log.atLevel(level).log("{}: {}", source, shown);
    }
  }
}
