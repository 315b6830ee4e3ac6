package baton.dist;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which slurmdbd an administrator may have beside which setting, as the page says it. */
final class SlurmdbdTableTest {
  private static final Path PAGE = Path.of("..", "docs", "admin", "accounting.md");

  @Test
  void thePageHasTheRangeOfEachRelease() throws IOException {
    String page = Files.readString(PAGE);
    for (Release release : Release.values()) {
      List<Release> slurmdbd =
          Arrays.stream(Release.values()).filter(one -> one.knows(release)).toList();
      Release last = slurmdbd.getLast();
      if (last != Release.NEWEST || release == Release.V24_11) {
        String row = "| %s | %s to %s |".formatted(release, release, last);
        assertTrue(page.contains(row), row);
      }
    }
  }
}
