package baton.shadow.preflight;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is said of the directory for Baton's data. */
final class DiskSpaceCheckTest {
  @TempDir Path directory;

  private static boolean isTaken(Path data) {
    List<Finding> findings = new DiskSpaceCheck(data).look();
    assertTrue(findings.get(0).found().contains(" MiB are free on the disk of "));
    return findings.stream().anyMatch(one -> one.found().equals(data + " is not empty"));
  }

  @Test
  void onlyADirectoryThatHoldsSomethingIsTaken() throws Exception {
    assertFalse(isTaken(directory.resolve("not/there/yet")));
    assertFalse(isTaken(directory));
    Files.createFile(directory.resolve("log"));
    assertTrue(isTaken(directory));
  }
}
