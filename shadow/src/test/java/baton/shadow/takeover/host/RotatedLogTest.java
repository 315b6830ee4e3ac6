package baton.shadow.takeover.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.importer.map.log.LogSource;
import baton.importer.map.log.LoggedRuns;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The logs have one line of 100 bytes for each second, counted from the save. */
final class RotatedLogTest {
  private static final Instant SAVED_AT = Instant.parse("2026-01-01T10:00:00Z");

  @TempDir Path directory;

  private long mostBytes = 1 << 20;
  private ZoneId zone = ZoneOffset.UTC;

  private RotatedLog log() {
    return new RotatedLog(directory.resolve("ctld.log"), zone, 1000, mostBytes);
  }

  private Path write(String suffix, int first, int last) throws IOException {
    Path path = directory.resolve("ctld.log" + suffix);
    try (OutputStream file = Files.newOutputStream(path);
        OutputStream out = suffix.endsWith(".gz") ? new GZIPOutputStream(file) : file) {
      for (int second = first; second <= last; second++) {
        String time = SAVED_AT.plusSeconds(second).toString().replace("Z", "");
        out.write(("[" + time + "] " + "x".repeat(77) + "\n").getBytes(StandardCharsets.UTF_8));
      }
    }
    return Files.setLastModifiedTime(path, FileTime.from(SAVED_AT.plusSeconds(last)));
  }

  private List<Long> secondsRead() {
    List<Long> seconds = new ArrayList<>();
    log()
        .read(
            SAVED_AT,
            new LogSource.Lines() {
              @Override
              public void line(String text, Instant time) {
                if (!time.equals(Instant.EPOCH)) {
                  seconds.add(time.getEpochSecond() - SAVED_AT.getEpochSecond());
                }
              }

              @Override
              public void skipped(Instant until, String why) {}
            });
    return seconds;
  }

  private String gap() {
    return LoggedRuns.of(log(), ClusterState.builder().build(), SAVED_AT).gap().orElse("");
  }

  private void assertCovered(long first, long last) {
    assertEquals(LongStream.rangeClosed(first, last).boxed().toList(), secondsRead());
    assertEquals("", gap());
  }

  private void assertGap(String why) {
    assertTrue(gap().contains(why), gap());
  }

  @Test
  void aLongLogIsReadFromShortlyBeforeTheSave() throws IOException {
    write("", -5000, 2004);
    write(".1", -6000, -5001);
    assertCovered(-5, 2004);
  }

  @Test
  void someHistoryIsReadEvenIfTheSaveIsYounger() throws IOException {
    write("", -2, 1);
    write(".1", -100, -3);
    assertCovered(-8, 1);
  }

  @ParameterizedTest
  @CsvSource({
    ".1, .2.gz, .3.gz",
    "-20260103.gz, -20260102.gz, -20260101.gz",
    "-01-02-2026, -31-01-2026.gz, -30-01-2026.xz"
  })
  void rotatedFilesAreReadInTheirOrder(String newest, String middle, String oldest)
      throws IOException {
    write(oldest, -900, -51);
    write(middle, -50, 19);
    write(newest, 20, 59);
    write("", 60, 70);
    write(".bak", 0, 5);
    assertCovered(-50, 70);
  }

  @ParameterizedTest
  @CsvSource({"America/Los_Angeles, ''", "Asia/Kathmandu, ''", "Asia/Tokyo, .1"})
  void theCommandMayRunInAnotherTimeZone(ZoneId own, String suffix) throws IOException {
    zone = own;
    write(suffix, -5000, 2004);
    assertCovered(-5, 2004);
  }

  @Test
  void copiesThatLostTheirTimesKeepTheirOrder() throws IOException {
    Files.setLastModifiedTime(write(".2", -5, 4), FileTime.from(SAVED_AT.plusSeconds(999)));
    write(".1", 5, 9);
    assertCovered(-5, 9);
  }

  @Test
  void aFileThatIsStillBeingPackedIsReadOnce() throws IOException {
    write(".1", -3, 3);
    write(".1.gz", -3, 1);
    write("", 4, 3);
    assertCovered(-3, 3);
  }

  @Test
  void anUnreadableFileMattersOnlyIfItWasWrittenSinceTheSave() throws IOException {
    write(".2", -30, -10);
    write(".1.xz", -9, -1);
    write("", 1, 5);
    assertEquals("", gap());
    write(".1.xz", -9, 0);
    assertGap("ctld.log.1.xz cannot be read: Baton unpacks only gzip");
  }

  @Test
  void aPackedFileThatIsCutShortIsAGap() throws IOException {
    Path packed = write(".1.gz", -10, 5000);
    byte[] bytes = Files.readAllBytes(packed);
    Files.write(packed, Arrays.copyOf(bytes, bytes.length / 2));
    assertGap("ctld.log.1.gz cannot be read");
  }

  @Test
  void aLogThatWasEmptiedSinceTheSaveIsAGap() throws IOException {
    write("", 0, -1);
    assertEquals("", gap(), "it is no log, and the import warns of that");
    write("", 6, 5);
    assertGap("emptied");
  }

  @Test
  void readingEndsAtALimit() throws IOException {
    mostBytes = 5000;
    write(".1", -100, -11);
    write("", -10, 500);
    assertEquals(LongStream.rangeClosed(451, 500).boxed().toList(), secondsRead());
    assertGap("does not reach back");
  }

  @Test
  void soDoesUnpacking() throws IOException {
    mostBytes = 5000;
    write(".1.gz", -10, 500);
    write("", 501, 502);
    assertEquals(502, secondsRead().getLast());
    assertGap("too large");
  }

  @Test
  void aVeryLongLineHidesNoOther() throws IOException {
    Path file = write("", -3, 3);
    String lines = Files.readString(file);
    Files.writeString(file, lines.substring(0, 450) + "n".repeat(200_000) + lines.substring(450));
    assertCovered(-3, 3);
  }
}
