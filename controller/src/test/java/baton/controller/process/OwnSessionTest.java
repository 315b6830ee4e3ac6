package baton.controller.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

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
}
