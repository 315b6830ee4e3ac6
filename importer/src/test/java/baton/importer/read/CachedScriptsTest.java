package baton.importer.read;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CachedScriptsTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "hash.1/job.1/script, 100, 1000, true",
    "hash.1/job.1/script, 100, 0, false",
    "hash.1/job.1/script, 100000, 1000000, false",
    "job_state, 100, 1000, false"
  })
  void smallScriptsAreKeptWhileThereIsRoom(String path, int length, long room, boolean isKept)
      throws IOException {
    byte[] content = new byte[length];
    new Random(1).nextBytes(content);
    Path file = directory.resolve(path);
    Files.createDirectories(file.getParent());
    Files.write(file, content);
    StateSource source = new CachedScripts(StateSource.of(directory), room);

    assertArrayEquals(content, read(source, path));
    Files.write(file, new byte[0]);
    assertArrayEquals(isKept ? content : new byte[0], read(source, path));
  }

  private static byte[] read(StateSource source, String path) throws IOException {
    try (InputStream in = source.open(path).orElseThrow()) {
      return in.readAllBytes();
    }
  }
}
