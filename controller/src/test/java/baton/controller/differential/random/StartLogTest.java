package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code side check} finds a job that ran twice only if its script logs each start. */
final class StartLogTest {
  private static final List<String> ONE_START = List.of("job 700001, restart 0");

  @TempDir Path cluster;

  @Test
  void aBatchScriptLogsItsStart() throws IOException {
    assertEquals(ONE_START, startsWith(Map.of()));
  }

  @Test
  void aBatchScriptWithTheStepIdOf2605LogsItsStart() throws IOException {
    assertEquals(ONE_START, startsWith(Map.of("SLURM_STEP_ID", "-5")));
  }

  @Test
  void aNumberedStepLogsNothing() throws IOException {
    assertEquals(List.of(), startsWith(Map.of("SLURM_STEP_ID", "0")));
  }

  @Test
  void anInteractiveStepLogsNothing() throws IOException {
    assertEquals(List.of(), startsWith(Map.of("SLURM_STEP_ID", "-6")));
  }

  private List<String> startsWith(Map<String, String> step) throws IOException {
    Path starts = Files.createFile(Files.createDirectory(cluster.resolve("out")).resolve("starts"));
    ProcessBuilder script =
        new ProcessBuilder("../bin/comparison/programs/brief")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    Map<String, String> environment = script.environment();
    environment.keySet().retainAll(List.of("PATH"));
    environment.put("SLURM_CONF", cluster.resolve("conf/slurm.conf").toString());
    environment.put("SLURM_JOB_ID", "700001");
    environment.putAll(step);
    assertEquals(0, script.start().onExit().join().exitValue());
    return Files.readAllLines(starts);
  }
}
