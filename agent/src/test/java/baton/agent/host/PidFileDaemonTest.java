package baton.agent.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.program.TestProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PidFileDaemonTest {
  /** As launchers do: each becomes the next program, under the same number. */
  private static final String BECOMES_ANOTHER =
      """
      #!/bin/sh
      [ "$1" != 0 ] || { touch "$0.last"; exec tail -f "$0"; }
      exec "$0" $(($1 - 1))
      """;

  @Test
  void aDaemonWhosePidCannotBeWrittenIsEnded(@TempDir Path directory) throws IOException {
    Path followed = Files.createFile(directory.resolve("followed"));
    PidFileDaemon daemon =
        new PidFileDaemon(
            "tail",
            List.of("tail", "-f", followed.toString()),
            Map.of(),
            followed.resolve("pid"),
            false,
            directory.resolve("log"));
    assertThrows(IOException.class, daemon::start);
    for (ProcessHandle child : ProcessHandle.current().children().toList()) {
      if (child.info().commandLine().orElse("").contains(followed.toString())) {
        assertFalse(child.onExit().orTimeout(1, TimeUnit.MINUTES).join().isAlive());
      }
    }
  }

  @Test
  void aForkingDaemonIsFoundWithoutItsPidFile(@TempDir Path directory)
      throws IOException, InterruptedException {
    List<String> command =
        List.of("tail", "-f", Files.createFile(directory.resolve("a")).toString());
    Path pidFile = directory.resolve("pid");
    Path log = directory.resolve("log");
    PidFileDaemon daemon = new PidFileDaemon("tail", command, Map.of(), pidFile, true, log);
    List<String> otherCommand = List.of("tail", "-f", directory.resolve("b").toString());
    PidFileDaemon other = new PidFileDaemon("tail", otherCommand, Map.of(), pidFile, true, log);
    Process process = new ProcessBuilder(command).start();
    try {
      for (int i = 0; i < 240 && !daemon.isRunning(); i++) {
        Thread.sleep(500);
      }
      assertEquals(process.pid(), daemon.process().orElseThrow().pid());
      assertFalse(other.isRunning());
    } finally {
      process.destroy();
    }
  }

  @Test
  void aDaemonRunsWhileItBecomesAnotherProgram(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path program = TestProgram.write(directory.resolve("becomes"), BECOMES_ANOTHER);
    PidFileDaemon daemon =
        new PidFileDaemon(
            "becomes",
            List.of(program.toString(), "200"),
            Map.of(),
            directory.resolve("pid"),
            false,
            directory.resolve("log"));
    assertFalse(daemon.isRunning());
    daemon.start();
    try {
      do {
        assertTrue(daemon.isRunning());
      } while (!Files.exists(directory.resolve("becomes.last")));
    } finally {
      daemon.stop();
    }
    assertFalse(daemon.isRunning());
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("log"))),
        "what it says is not for everybody");
  }
}
