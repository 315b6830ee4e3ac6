package baton.controller.web.events;

import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place in the log, the same on every controller.
 *
 * @param history changes with each import and restore, after which counts and job ids may repeat
 * @param commands how many commands have been applied
 */
record Position(long history, long commands) {
  private static final Pattern FORM = Pattern.compile("([0-9a-f]{1,12})-(\\d{1,18})");
  private static final long PRIME = 1_000_003;
  private static final long HISTORY_BITS = (1L << 48) - 1;

  static Position of(ClusterState state) {
    ClusterFacts facts = state.facts();
    long history = facts.importId() * PRIME; // not the boot time: each restart changes it
    return new Position(
        (history + seconds(facts.restoredAt())) & HISTORY_BITS, facts.commandsApplied());
  }

  private static long seconds(Instant time) {
    return time == null ? 0 : time.getEpochSecond();
  }

  static Optional<Position> parse(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches()
        ? Optional.of(
            new Position(Long.parseLong(parts.group(1), 16), Long.parseLong(parts.group(2))))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return Long.toHexString(history) + "-" + commands;
  }
}
