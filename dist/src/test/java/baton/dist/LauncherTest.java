package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.program.TestProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    Path bin = install("my apps");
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

  @Test
  void onlyAnArchiveThatJavaRejectsIsStale() throws Exception {
    Path make = install("baton").resolve("make-class-archive");
    Path archive = home.resolve("baton/classes.jsa");
    Path build = Files.writeString(home.resolve("build"), "17.0.1\n");
    TestProgram.write(
        Files.createDirectory(home.resolve("bin")).resolve("java"),
        """
        #!/bin/sh
        for word; do
          case $word in -XX:SharedArchiveFile=*) archive=${word#*=} ;; esac
        done
        case $* in
          *-Xshare:dump*) tee -a "$JAVA_HOME/dumps" <"$JAVA_HOME/build" >"$archive" ;;
          *-Xshare:on*) [ -z "$archive" ] || cmp "$JAVA_HOME/build" "$archive" ;;
        esac
        """);
    run(make, "--if-stale");
    run(make, "--if-stale");
    Files.writeString(build, "17.0.2\n");
    run(make, "--if-stale");
    assertEquals("17.0.1\n17.0.2\n", Files.readString(home.resolve("dumps")));
    assertEquals("17.0.2\n", Files.readString(archive));
  }

  private Path install(String directory) throws Exception {
    Path bin = Files.createDirectories(home.resolve(directory).resolve("bin"));
    for (String script : new String[] {"baton", "make-class-archive"}) {
      TestProgram.write(bin.resolve(script), Files.readString(Path.of("src/main/bin", script)));
    }
    Files.createFile(bin.resolveSibling("classes.list"));
    return bin;
  }

  private void run(Path script, String... arguments) throws Exception {
    ProcessBuilder shell = new ProcessBuilder(script.toString());
    shell.command().addAll(List.of(arguments));
    shell.environment().remove("BATON_HOME");
    shell.environment().put("JAVA_HOME", home.toString());
    Process process = shell.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
  }
}
