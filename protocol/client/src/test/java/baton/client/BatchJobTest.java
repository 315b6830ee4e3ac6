package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.message.JobDescription;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** bin/e2e/client compares many more options with sbatch's own. */
class BatchJobTest {
  private static JobDescription described(BatchJob.Builder job) {
    return JobDescriptions.of(job.build(), Release.NEWEST);
  }

  private static String refusal(String script) {
    return assertThrows(IllegalArgumentException.class, () -> BatchJob.script(script)).getMessage();
  }

  @Test
  void directivesApplyUntilTheFirstCommandAndTheBuilderOverridesThem() {
    String script =
        """
        #!/bin/sh
        #SBATCH -J "two words" --mem=2G # --qos=ignored

        # a comment
        #SBATCH --comment=a\\#b -pmain
        true
        #SBATCH --account=late
        """;
    JobDescription job = described(BatchJob.script(script).partition("other"));
    assertEquals(
        List.of("two words", "a#b", "other"),
        List.of(job.jobName(), job.comment(), job.partition()));
    assertEquals(2048, job.minMemory());
    assertNull(job.qos());
    assertNull(job.account());
  }

  @Test
  void whatWouldBeMisreadIsRefusedWithItsCause() {
    assertTrue(
        refusal("#!/bin/sh\n#SBATCH --switches=1\n")
            .contains("does not know the option --switches"));
    assertTrue(refusal("#!/bin/sh\n#SBATCH --exclusive=user\n").contains("takes no value"));
    assertTrue(refusal("#!/bin/sh\n#SBATCH --mem=1.5G\n").startsWith("--mem=1.5G: "));
    assertTrue(refusal("#!/bin/sh\n#SBATCH hetjob\n").contains("not an option"));
    assertTrue(refusal("#!/bin/sh\n#SBATCH -c\n").contains("needs a value"));
    assertTrue(refusal("#!/bin/sh\r\ntrue\r\n").contains("DOS"));
    assertTrue(refusal("\ufeff#!/bin/sh\n").contains("byte-order mark"));
    assertTrue(refusal("true\n").contains("#!"));
  }

  @Test
  void timesAreRoundedUpToMinutes() {
    assertEquals(
        List.of(30L, 31L, 120L, 2160L, 2165L, 2166L, NoVal.INFINITE),
        Stream.of("30", "30:01", "2:00:00", "1-12", "1-12:05", "1-12:05:01", "0")
            .map(OptionValues::minutes)
            .toList());
    assertEquals(
        1, described(BatchJob.command("true").timeLimit(Duration.ofMillis(1))).timeLimit());
    assertThrows(
        IllegalArgumentException.class, () -> BatchJob.command("true").timeLimit(Duration.ZERO));
  }

  @Test
  void aReplacedEnvironmentHasNothingOfThisProcess() {
    List<String> variables =
        described(BatchJob.command("true").environment(Map.of("A", "b=c"))).environment();
    assertEquals(
        List.of("A=b=c"), variables.stream().filter(one -> !one.startsWith("SLURM_")).toList());
  }
}
