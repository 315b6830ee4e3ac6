package baton.importer.map.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LogTimesTest {
  private final LogTimes times =
      new LogTimes(ZoneId.of("Europe/Berlin"), Instant.parse("2027-01-02T00:00:00Z"));

  @ParameterizedTest
  @CsvSource({
    "[2027-01-01T10:00:05.123] a, 2027-01-01T09:00:05Z",
    "[2027-01-01T10:00:05] a, 2027-01-01T09:00:05Z",
    "[2027-01-01T10:00:05.123-05:00] a, 2027-01-01T15:00:05Z",
    "[2027-01-01T10:00:05+00:00] a, 2027-01-01T10:00:05Z",
    "[Jan 01 10:00:05] a, 2027-01-01T09:00:05Z",
    "[Dec 31 10:00:05] a, 2026-12-31T09:00:05Z",
    "[Jan  1 10:00:05.52     77 sched_agent  0x7f00] a, 2027-01-01T09:00:05Z",
    "[2026-10-25T02:30:00.000] summer time ends, 2026-10-25T01:30:00Z",
    "[1234567] clock, 1970-01-01T00:00:00Z",
    "[2027-13-01T10:00:05] a, 1970-01-01T00:00:00Z",
    "[Foo 01 10:00:05] a, 1970-01-01T00:00:00Z",
    "a [2027-01-01T10:00:05], 1970-01-01T00:00:00Z"
  })
  void everyFormatIsRead(String line, Instant time) {
    times.of("[2027-01-01T10:00:04.999] the line before");
    assertEquals(time, times.of(line));
    assertEquals(time, times.of(line));
  }
}
