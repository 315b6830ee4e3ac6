package baton.controller.lua;

import baton.controller.clock.TimeSource;
import baton.controller.report.LineBudget;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * What a script logs or prints, within a budget: a script in a loop would otherwise fill the disk
 * and make journald drop the controller's own lines. It outlives the script's processes.
 * Thread-safe.
 */
public final class LuaLog {
  private static final int MOST_LINES = 3_000;
  private static final int MOST_FAILURE_LINES = 300;
  private static final int MOST_CHARACTERS = 8_192;

  private final Logger log;
  private final LineBudget budget;

  /** Apart, so that a script's flood does not hide why it was killed. */
  private final LineBudget failureBudget;

  public LuaLog(Logger log, TimeSource time) {
    this.log = log;
    this.budget = new LineBudget(MOST_LINES, time);
    this.failureBudget = new LineBudget(MOST_FAILURE_LINES, time);
  }

  /** Slurm's levels: 0 is info, 1 verbose, and from 2 on debug. */
  void logged(int level, String text) {
    if (level >= 0) {
      write(budget, level == 0 ? Level.INFO : level <= 2 ? Level.DEBUG : Level.TRACE, "lua", text);
    }
  }

  public void info(String text) {
    logged(0, text);
  }

  public void error(String text) {
    write(budget, Level.ERROR, "lua", text);
  }

  void printed(String line) {
    write(budget, Level.INFO, "lua output", line);
  }

  /** Why a call has failed. The script chooses the text of its errors. */
  void failed(String call, String reason) {
    write(failureBudget, Level.ERROR, call, reason);
  }

  /** journald counts each line of a message. */
  private void write(LineBudget from, Level level, String source, String text) {
    if (!log.isEnabledForLevel(level)) {
      return;
    }
    String shown =
        text.length() > MOST_CHARACTERS ? text.substring(0, MOST_CHARACTERS) + "..." : text;
    for (String line : shown.isEmpty() ? List.of("") : shown.lines().toList()) {
      if (from.take(missing -> log.warn("lua: {} lines were left out of the log", missing))) {
        log.atLevel(level).log("{}: {}", source, line);
      }
    }
  }
}
