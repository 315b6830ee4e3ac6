package baton.controller.dispatch.script;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessScriptsTest {
  @TempDir Path directory;

  private static boolean succeeds(String script, String... environment) {
    CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
    new ProcessScripts(Runnable::run, null, ProcessBuilder::start)
        .run(List.of("/bin/sh", "-c", script), List.of(environment), null, succeeded::complete);
    return succeeded.join();
  }

  @Test
  void aVariableEndsAtItsFirstNul() {
    assertTrue(succeeds("test \"$NAME\" = a", "NAME=a\0b", "SPANK_\0X=1"));
  }

  @Test
  void theResumeFileReplacesBytesThatAreNotUtf8() {
    String script = "read -r text <\"$SLURM_RESUME_FILE\"; test \"$text\" = 'caf?'";
    assertTrue(succeeds(script, "SLURM_RESUME_FILE=caf\udce9"));
  }

  @Test
  void aKilledScriptDoesNotRunItsNextCommand() {
    Path next = directory.resolve("next");
    String script = "(for i in $(seq 100); do sleep 20 & done; wait); : >" + next;
    CompletableFuture<Boolean> succeeded = new CompletableFuture<>();

    new ProcessScripts(Runnable::run, null, ProcessBuilder::start)
        .run(
            List.of("/bin/sh", "-c", script),
            List.of("PATH=/usr/bin:/bin"),
            Duration.ofSeconds(2),
            succeeded::complete);

    assertFalse(succeeded.join());
    assertFalse(Files.exists(next));
  }
}
