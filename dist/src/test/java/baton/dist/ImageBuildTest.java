package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions of packer/build. A whole image takes too long for a test: see packer/drill. */
final class ImageBuildTest {
  @TempDir private Path work;

  @ParameterizedTest
  @CsvSource({"amd64,main", "network,main non-free-firmware", "wifi,main non-free-firmware"})
  void onlyFirmwareOpensTheNonFreeArchive(String list, String components) throws Exception {
    Files.copy(
        Path.of("../packer/packages", list),
        Files.createDirectory(work.resolve("machine")).resolve("packages"));

    assertEquals(components, run("archive_components"));
  }

  @ParameterizedTest
  @CsvSource({"1.6.6,''", "Packer v1.15.1,packer-plugin-qemu_v1.1.0"})
  void aPackerThatCanRunQemuIsUsed(String version, String plugins) throws Exception {
    assertEquals("packer", run(withPacker(version, plugins) + "find_packer; echo $packer"));
  }

  @Test
  void aPackerWithoutThePluginIsRefusedBeforeTheBuild() throws Exception {
    assertEquals(
        "packer has no plugin for QEMU. Run: packer plugins install github.com/hashicorp/qemu",
        run(withPacker("Packer v1.15.1", "") + "find_packer"));
  }

  /** An archive that a JVM makes on top of the package's is useless once it has replaced that. */
  @Test
  void theClassArchiveIsLeftToThePackage() throws Exception {
    assertEquals("", run("grep -rl classes.jsa ../packer/machine ../packer/lib"));
  }

  private static String withPacker(String version, String plugins) {
    return "packer() { if [ $1 = --version ]; then echo %s; else echo %s; fi; }; "
        .formatted(version, plugins);
  }

  private String run(String commands) throws IOException, InterruptedException {
    String script = "work=$0; die() { echo $1; exit 1; }; . ../packer/lib/parts.sh; " + commands;
    Process shell =
        new ProcessBuilder("bash", "-c", script, work.toString()).redirectErrorStream(true).start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    shell.waitFor();
    return output.strip();
  }
}
