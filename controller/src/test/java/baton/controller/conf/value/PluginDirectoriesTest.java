package baton.controller.conf.value;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginDirectoriesTest {
  @TempDir Path root;

  @Test
  void theDirectoryThatARemovedPackageLeftIsPassedOver() throws IOException {
    Files.createDirectories(root.resolve("usr/lib/x86_64-linux-gnu/slurm-wlm"));
    assertEquals(Optional.empty(), PluginDirectories.installed(root));
    Files.createFile(
        Files.createDirectories(root.resolve("usr/lib64/slurm")).resolve("auth_munge.so"));
    assertEquals(Optional.of("/usr/lib64/slurm"), PluginDirectories.installed(root));
  }
}
