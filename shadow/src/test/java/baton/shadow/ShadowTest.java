package baton.shadow;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.host.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What keeps a shadow from starting. */
final class ShadowTest {
  private static final Path STATE = Path.of("../importer/src/test/state/24.11");

  @Test
  void itNeedsADirectoryThatItCanWrite(@TempDir Path directory) throws IOException {
    Path conf =
        Files.writeString(
            directory.resolve("slurm.conf"),
            """
            ClusterName=one
            SlurmctldHost=ctl
            SlurmUser=root
            StateSaveLocation=%s
            NodeName=n1 CPUs=2
            PartitionName=main Nodes=n1
            """
                .formatted(STATE.toRealPath()));
    Path file = Files.createFile(directory.resolve("data")); // root could write to any directory
    ShadowOptions options =
        new ShadowOptions(conf, file.resolve("shadow"), Optional.empty(), Optional.empty(), 1, 0);
    StartRefused refusal = assertThrows(StartRefused.class, () -> Shadow.start(options, () -> {}));
    assertTrue(refusal.getMessage().contains(file + "/shadow"), refusal.getMessage());
  }
}
