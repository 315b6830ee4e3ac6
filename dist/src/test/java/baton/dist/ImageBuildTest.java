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

  @ParameterizedTest
  @CsvSource({
    "debian-13, arm64,     , openjdk-25-jre-headless",
    "debian-12, arm64, 2.34, p11-kit",
    "debian-12, amd64, 2.38, 'this baton-java needs libc6 2.38, and Debian 12 has 2.36.'",
    "debian-12, s390x,     , 'Debian 12 has no Java 25, and this host''s JDK is not for s390x.'"
  })
  void anImageGetsAJavaThatRunsThere(
      String distribution, String architecture, String libcOfOwnJava, String expected)
      throws Exception {
    Path debs = Files.createDirectories(work.resolve("machine/debs"));
    if (libcOfOwnJava != null) {
      Files.writeString(
          debs.resolve("baton-java_25_" + architecture + ".deb"),
          "libc6 (>= " + libcOfOwnJava + "), libstdc++6 (>= 5), p11-kit\n");
    }

    String said =
        run(
            "dpkg-deb() { cat $2; }; here=../packer distribution=%s architecture=%s; "
                    .formatted(distribution, architecture)
                + "gather_java; wanted_packages");

    assertEquals(expected, said.replaceFirst(" Use --distribution .*", ""));
  }

  @Test
  void anEarlierImagesBatonPackagesAreNotAskedOfTheArchive() throws Exception {
    Files.writeString(work.resolve("list"), "baton\t0.3.0\nbaton-java\t25-0.3.0\nmunge\t0.5\n");

    assertEquals("munge=0.5", run("versions=$work/list; wanted_packages"));
  }

  private static String withPacker(String version, String plugins) {
    return "packer() { if [ $1 = --version ]; then echo %s; else echo %s; fi; }; "
        .formatted(version, plugins);
  }

  private String run(String commands) throws IOException, InterruptedException {
    String script =
        "work=$0; die() { echo \"${@: -1}\"; exit 1; }; . ../packer/lib/parts.sh; " + commands;
    Process shell =
        new ProcessBuilder("bash", "-c", script, work.toString()).redirectErrorStream(true).start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    shell.waitFor();
    return output.strip();
  }
}
