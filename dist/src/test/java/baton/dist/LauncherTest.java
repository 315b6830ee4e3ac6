package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.program.TestProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The options with which the script {@code baton} starts Java. */
final class LauncherTest {
  @TempDir private Path home;

  /** Unless it is told to check the archive, the JVM crashes on one that has lost some blocks. */
  @ParameterizedTest
  @ValueSource(strings = {"controller", "agent", "shadow", "status"})
  void javaChecksTheClassArchive(String command) throws Exception {
    Files.createFile(home.resolve("classes.jsa"));
    Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
    TestProgram.write(java, "#!/bin/sh\necho \"$@\"\n");
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "src/main/bin/baton", command);
    shell.environment().put("BATON_HOME", home.toString());
    shell.environment().put("JAVA_HOME", home.toString());
    Process process = shell.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
    assertTrue(said.contains(" -XX:+VerifySharedSpaces "), said);
  }

  @Test
  void theClassArchiveIsMadeAndUsedInADirectoryWithASpace() throws Exception {
    Path bin = Files.createDirectories(home.resolve("my apps/bin"));
    for (String script : new String[] {"baton", "make-class-archive"}) {
      TestProgram.write(bin.resolve(script), Files.readString(Path.of("src/main/bin", script)));
    }
    Files.createFile(bin.resolveSibling("classes.list"));
    TestProgram.write(
        Files.createDirectory(home.resolve("bin")).resolve("java"),
        """
        #!/bin/sh
        for word; do
          case $word in
            -XX:SharedClassListFile=*) ls "${word#*=}" || exit ;;
            -XX:SharedArchiveFile=*) echo opened >>"${word#*=}" ;;
          esac
        done
        """);
    run(bin.resolve("make-class-archive"));
    run(bin.resolve("baton"));
    assertEquals("opened\nopened\n", Files.readString(bin.resolveSibling("classes.jsa")));
  }

  private void run(Path script) throws Exception {
    ProcessBuilder shell = new ProcessBuilder(script.toString());
    shell.environment().remove("BATON_HOME");
    shell.environment().put("JAVA_HOME", home.toString());
    Process process = shell.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
  }
}
