package baton.protocol.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each check passes on a sound drill, and fails when one file shows its fault. */
class JudgeTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          batch | ids/load | "" | jobs acknowledged to the load
          batch | ids/load | 1 | acknowledged twice
          batch | jobs | "" | acknowledged, but unknown
          batch | ran/1 | "" | acknowledged, but did not run
          batch | ran/2_7 | restart=0;restart=1 | started more than once
          batch | ended/1 | a;b | started, but did not end once
          batch | jobs | JobId=1 JobState=COMPLETED ExitCode=0:9 | not COMPLETED
          batch | ran/9 | restart=0 | started, but unknown
          machines | ran/1 | restart=0;restart=1 | restarted
          machines | records | 1 COMPLETED;1 COMPLETED;2_7 COMPLETED | without exactly one
          nodes-were-lost | ran/1 | restart=0;restart=0 | the same run
          soak | results/1 | "" | commands with the expected
          soak | results/2 | srun other 1 0 1 | commands with a wrong result
          soak | ran/k1.0 | 1;1 | started more than once
          soak | out/k1 | 0: k1 begins | steps with wrong output
          soak | jobs | "" | jobs unknown
          soak | jobs | JobId=1 JobState=FAILED ExitCode=3:0 | jobs whose result differs
          soak | jobs | JobId=5 JobState=TIMEOUT | jobs that neither
          """)
  void aFaultIsFound(String workload, String file, String lines, String check) throws IOException {
    writeSoundDrill(workload);
    assertEquals(List.of(), Judge.judge(workload, directory).failedChecks());

    write(file, lines);

    Scorecard card = Judge.judge(workload, directory);
    assertTrue(
        card.failedChecks().stream().anyMatch(name -> name.startsWith(check)), card::toString);
  }

  @Test
  void aClientThatWasCutOffIsExcusedOnlyIfNothingRan() throws IOException {
    writeSoundDrill("soak");
    write("results/2", "srun cut 1 0 1");
    write("err/cut", "srun: error: Connection reset by peer");
    assertEquals(List.of(), Judge.judge("soak", directory).failedChecks());

    writeRun("cut.0", "1");
    assertEquals(
        List.of("commands with a wrong result"), Judge.judge("soak", directory).failedChecks());
  }

  private void writeSoundDrill(String workload) throws IOException {
    String completed = " JobState=COMPLETED ExitCode=0:0;";
    write("jobs", "JobId=1" + completed + "JobId=3 ArrayJobId=2 ArrayTaskId=7" + completed);
    if (!workload.equals("soak")) {
      write("ids/sbatch", "1");
      write("ids/load", "2_7");
      writeRun("1", "restart=0");
      writeRun("2_7", "restart=0");
      return;
    }
    StringBuilder results = new StringBuilder();
    for (int i = 0; i < 60; i++) {
      results.append("srun k%d 1 0 0;".formatted(i));
      writeRun("k" + i + ".0", "1 step 0");
      write("out/k" + i, "0: k%d begins;0: k%d ends".formatted(i, i));
    }
    write("results/1", results.toString());
  }

  private void writeRun(String name, String line) throws IOException {
    write("ran/" + name, line);
    write("ended/" + name, line);
  }

  private void write(String file, String lines) throws IOException {
    Files.createDirectories(directory.resolve(file).getParent());
    Files.writeString(directory.resolve(file), lines.replace(';', '\n'));
  }
}
