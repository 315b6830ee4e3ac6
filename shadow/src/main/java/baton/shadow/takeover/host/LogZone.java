package baton.shadow.takeover.host;

import baton.importer.map.log.LogTimes;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * The time zone of a log. slurmctld's may differ from this command's, as in a container or under an
 * administrator's own TZ. A file was last changed when its last line was written, which tells it.
 */
final class LogZone {
  /** Every zone is a multiple of this from UTC. */
  private static final long STEP_SECONDS = Duration.ofMinutes(15).toSeconds();

  private static final long WRITING_SECONDS = 2;

  private LogZone() {}

  /** Returns {@code assumed} if that fits, or if no zone does, as for a copied file. */
  static ZoneId of(LogFile log, ZoneId assumed) {
    Optional<Instant> last = log.lastTime(new LogTimes(assumed, Instant.now()));
    if (last.isEmpty()) {
      return assumed;
    }
    long ahead = Duration.between(log.written(), last.get()).toSeconds();
    long shift = Math.round((double) ahead / STEP_SECONDS) * STEP_SECONDS;
    long offset = assumed.getRules().getOffset(last.get()).getTotalSeconds() + shift;
    boolean isZone =
        Math.abs(ahead - shift) <= WRITING_SECONDS
            && Math.abs(offset) <= ZoneOffset.MAX.getTotalSeconds();
    return shift != 0 && isZone ? ZoneOffset.ofTotalSeconds((int) offset) : assumed;
  }
}
