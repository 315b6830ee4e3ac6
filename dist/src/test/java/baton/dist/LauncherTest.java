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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which Java the script {@code baton} starts, and with which options. */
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

  /** Java encodes the arguments and variables of site programs as its locale says. */
  @ParameterizedTest
  @ValueSource(strings = {"", "C", "de_DE.ISO-8859-1", "xx_XX.UTF-8"})
  void aControllerRunsInUtf8(String locale) throws Exception {
    assertUtf8("controller", locale);
  }

  /** In C, Java cannot open an Include file whose name is not ASCII. */
  @ParameterizedTest
  @ValueSource(strings = {"preflight", "takeover", "handback", "backup", "status"})
  void soDoesWhatReadsItsConfiguration(String command) throws Exception {
    assertUtf8(command, "C");
  }

  private void assertUtf8(String command, String locale) throws Exception {
    Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
    TestProgram.write(java, "#!/bin/sh\nlocale charmap\n");
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "src/main/bin/baton", command);
    shell.environment().keySet().retainAll(List.of("PATH"));
    shell.environment().put("BATON_HOME", home.toString());
    shell.environment().put("JAVA_HOME", home.toString());
    shell.environment().put("LC_ALL", locale);
    byte[] said = shell.start().getInputStream().readAllBytes();
    assertEquals("UTF-8\n", new String(said, StandardCharsets.UTF_8));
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

  /** Each column has the version of the Java at that place. One without a release file is "?". */
  @ParameterizedTest
  @CsvSource({
    "25.0.3, 26,       26,        26,     runtime",
    "      , 25,       26,        26,     home",
    "      , 100.0.1,  25,        25,     home",
    "      , ?,        25,        25,     home",
    "      , 17.0.15,  25-ea,     25,     path",
    "      ,         , 25.0.3,    26,     path",
    "      ,         , ?,         25,     path",
    "      , 24.0.2,   1.8.0_452, 25.0.3, installed",
    "      ,         ,          , 25,     installed"
  })
  void theFirstJavaThatIsNewEnoughRuns(
      String runtime, String javaHome, String onPath, String installed, String chosen)
      throws Exception {
    java("baton/runtime", runtime);
    java("home", javaHome);
    java("path", onPath);
    java("jvm/installed", installed);
    java("jvm/java-17-openjdk", "17.0.15");
    java("jvm/java-8-openjdk", "?");
    assertEquals("0 " + chosen, launch());
  }

  @Test
  void theDistributionsJavaIsPreferredToBatonJava() throws Exception {
    java("jvm/baton-java", "25.0.3");
    java("jvm/java-25-openjdk", "25.0.1");
    assertEquals("0 java-25-openjdk", launch());
  }

  @Test
  void withoutANewJavaNoneIsStarted() throws Exception {
    java("path", "17.0.15");
    java("jvm/java-21-openjdk", "21.0.7");
    assertEquals(
        """
        2 baton needs Java 25 or later, and found none in JAVA_HOME, on PATH or in %1$s/jvm. \
        %1$s/bin/java is Java 17.0.15.
        Install openjdk-25-jre-headless or baton-java, or set JAVA_HOME.\
        """
            .formatted(home),
        launch());
  }

  @Test
  void theRuntimeInsideAJdk8IsJudgedByThatJdk() throws Exception {
    java("home", "1.8.0_452");
    Path inner = Files.createDirectory(home.resolve("home/jre")).resolve("bin");
    Files.createSymbolicLink(home.resolve("home/bin"), Files.move(home.resolve("home/bin"), inner));
    java("path", "25");
    assertEquals("0 path", launch());
  }

  @ParameterizedTest
  @ValueSource(strings = {"controller", "agent", "shadow", "top", "status"})
  void javaIsToldNotToWarnOfTheLibraries(String command) throws Exception {
    TestProgram.write(
        Files.createDirectories(home.resolve("home/bin")).resolve("java"),
        "#!/bin/sh\necho \"$@\"\n");
    String said = launch(command);
    assertTrue(said.contains(" --enable-native-access=ALL-UNNAMED "), said);
    assertTrue(said.contains(" --sun-misc-unsafe-memory-access=allow "), said);
    assertTrue(said.contains(" -Dbaton.libraryOptions=--enable-native-access="), said);
  }

  /** Makes a Java home whose java prints the name of that home. */
  private void java(String directory, String version) throws Exception {
    if (version == null) {
      return;
    }
    Path javaHome = home.resolve(directory);
    TestProgram.write(
        Files.createDirectories(javaHome.resolve("bin")).resolve("java"),
        "#!/bin/sh\necho " + javaHome.getFileName() + "\n");
    if (!version.equals("?")) {
      Files.writeString(
          javaHome.resolve("release"),
          "IMPLEMENTOR=\"A b\"\nJAVA_VERSION=\"%s\"\nJAVA_VERSION_DATE=\"2026-04-21\"\n"
              .formatted(version));
    }
  }

  /** The exit code and output of the launcher, which sees no Java of this machine. */
  private String launch(String... arguments) throws Exception {
    Path launcher = Files.createDirectories(home.resolve("baton/bin")).resolve("baton");
    TestProgram.write(
        launcher,
        Files.readString(Path.of("src/main/bin/baton")).replace("/usr/lib/jvm", home + "/jvm"));
    Path bin = Files.createDirectory(home.resolve("bin"));
    for (String tool : List.of("dirname", "id", "readlink")) {
      TestProgram.write(bin.resolve(tool), "#!/bin/sh\nexec /usr/bin/" + tool + " \"$@\"\n");
    }
    Files.createSymbolicLink(bin.resolve("java"), home.resolve("path/bin/java"));
    ProcessBuilder shell = new ProcessBuilder(launcher.toString());
    shell.command().addAll(List.of(arguments));
    shell.environment().remove("BATON_HOME");
    shell.environment().put("JAVA_HOME", home.resolve("home").toString());
    shell.environment().put("PATH", bin.toString());
    Process process = shell.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() + " " + said.strip();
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
