package baton.controller.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A site's program does not share the controller's process group. */
final class OwnSessionTest {
  @Test
  void theProcessThatIsWaitedForLeadsItsGroup() throws IOException, InterruptedException {
    String script = "read -r _ _ _ _ group _ </proc/$$/stat; echo $group; exit 3";
    Process program = OwnSession.of(new ProcessBuilder("/bin/sh", "-c", script)).start();
    String group = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(program.pid(), Long.parseLong(group.strip()));
    assertEquals(3, program.waitFor());
  }

  @Test
  void aMissingProgramStillFailsToStart() {
    assertThrows(
        IOException.class, () -> OwnSession.of(new ProcessBuilder("/no/such/program")).start());
  }

  @Test
  void aScriptWithoutItsInterpreterFailsToStartAndSaysWhy(@TempDir Path directory)
      throws IOException {
    Path script = directory.resolve("prolog");
    assertEquals(
        script + " needs /no/such/shell, which is not an executable file",
        failureOf(script, "#! /no/such/shell -e\n"));
    assertEquals(
        script + " needs bin/sh, which is not an executable file", failureOf(script, "#!bin/sh\n"));
    assertEquals(
        script + " has DOS line ends. Convert them with dos2unix",
        failureOf(script, "#!/bin/sh\r\ntrue\r\n"));
  }

  private static String failureOf(Path script, String text) throws IOException {
    Files.writeString(script, text);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    ProcessBuilder program = new ProcessBuilder(script.toString());
    return assertThrows(IOException.class, () -> OwnSession.of(program)).getMessage();
  }
}
