package baton.shadow.compare.estimate;

import baton.controller.model.ClusterConfig;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How long slurmctld takes to look at its queue again. Baton looks whenever something has changed;
 * who starts earlier by no more than this was not decided otherwise.
 */
public final class SchedulerLatency {
  private static final Pattern BACKFILL = Pattern.compile("(?i)(?:^|,)\\s*bf_interval=(\\d{1,5})");
  private static final Pattern MAIN = Pattern.compile("(?i)(?:^|,)\\s*sched_interval=(\\d{1,5})");
  private static final Pattern DEFERS = Pattern.compile("(?i)(?:^|,)\\s*defer(_batch)?\\s*(?:,|$)");
  private static final int BACKFILL_SECONDS = 30;
  private static final int MAIN_SECONDS = 60;

  /** From the end of a job until its nodes are free and its successor runs. */
  private static final int CLEANING_SECONDS = 2;

  private SchedulerLatency() {}

  public static Duration of(ClusterConfig config) {
    String given = config.schedulerParameters() == null ? "" : config.schedulerParameters();
    int seconds = 0;
    if (config.schedulerType().endsWith("backfill")) {
      seconds = number(BACKFILL, given, BACKFILL_SECONDS);
    }
    if (seconds == 0 || DEFERS.matcher(given).find()) {
      seconds = Math.max(seconds, number(MAIN, given, MAIN_SECONDS));
    }
    return Duration.ofSeconds((long) seconds + CLEANING_SECONDS);
  }

  private static int number(Pattern key, String given, int otherwise) {
    Matcher found = key.matcher(given);
    return found.find() ? Integer.parseInt(found.group(1)) : otherwise;
  }
}
