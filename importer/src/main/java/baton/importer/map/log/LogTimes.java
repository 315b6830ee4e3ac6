package baton.importer.map.log;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the time of a log line in every LogTimeFormat but {@code clock}, which has none. For one
 * thread.
 *
 * <p>Source: 22.05-26.05 src/common/log.c, xstring.c.
 */
public final class LogTimes {
  /** iso8601, and with an offset rfc5424 and rfc3339. */
  private static final Pattern DATED =
      Pattern.compile("\\[(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d)[.\\d]*([-+]\\d\\d:\\d\\d)?");

  /** short and thread_id. */
  private static final Pattern YEARLESS =
      Pattern.compile("\\[([A-Z][a-z]{2}) ([ \\d]\\d) (\\d\\d:\\d\\d:\\d\\d)");

  private static final List<String> MONTHS =
      List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec");

  private final ZoneId zone;
  private final LocalDateTime latest;

  /** A busy slurmctld writes thousands of lines in one second, which all begin like this. */
  private String lastStamp = "";

  private Instant last = Instant.EPOCH;

  /**
   * @param zone of the host that wrote the log
   * @param now decides the year of a line that names none
   */
  public LogTimes(ZoneId zone, Instant now) {
    this.zone = zone;
    this.latest = LocalDateTime.ofInstant(now.plus(Duration.ofDays(1)), zone);
  }

  /** The second of a line; the epoch if that cannot be read. */
  public Instant of(String line) {
    if (!lastStamp.isEmpty() && line.startsWith(lastStamp)) {
      return last;
    }
    try {
      Matcher dated = DATED.matcher(line);
      if (dated.lookingAt()) {
        LocalDateTime local = LocalDateTime.parse(dated.group(1));
        ZoneId its = dated.group(2) == null ? zone : ZoneOffset.of(dated.group(2));
        return remember(line.substring(0, dated.end(1)), local, its);
      }
      Matcher yearless = YEARLESS.matcher(line);
      return yearless.lookingAt()
          ? remember(yearless.group(), withYear(yearless), zone)
          : Instant.EPOCH;
    } catch (DateTimeException damaged) {
      return Instant.EPOCH;
    }
  }

  private LocalDateTime withYear(Matcher time) {
    MonthDay day =
        MonthDay.of(MONTHS.indexOf(time.group(1)) + 1, Integer.parseInt(time.group(2).trim()));
    LocalTime clock = LocalTime.parse(time.group(3));
    LocalDateTime local = day.atYear(latest.getYear()).atTime(clock);
    return local.isAfter(latest) ? day.atYear(latest.getYear() - 1).atTime(clock) : local;
  }

  /** One hour comes twice when summer time ends. The earlier one would hide an unsaved run. */
  private Instant remember(String stamp, LocalDateTime local, ZoneId its) {
    lastStamp = stamp;
    last = local.atZone(its).withLaterOffsetAtOverlap().toInstant();
    return last;
  }
}
