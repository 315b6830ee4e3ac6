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
    return described(job.build(), Release.NEWEST);
  }

  private static JobDescription described(BatchJob job, Release release) {
    return JobDescriptions.of(job, new ControllerFacts(release, 0, "", Duration.ZERO));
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
  void noDirectiveThatSbatchObeysIsPassedOver() {
    assertEquals(120, described(BatchJob.script("#!/bin/sh\n#SLURM -t 120\n")).timeLimit());
    assertTrue(refusal("#!/bin/sh\n#PBS -l nodes=4\n").contains("#PBS -l nodes=4"));
    assertTrue(refusal("#!/bin/sh\ntrue\n#BSUB -n 4\n").contains("--ignore-pbs"));
    String portable = "#!/bin/sh\n#PBS -l nodes=4\n#SBATCH --ignore-pbs -N2\n";
    assertEquals(2, described(BatchJob.script(portable)).minNodes());
  }

  @Test
  void aListOfHostsGivesNoMoreNodesThanTasks() {
    BatchJob job = BatchJob.command("true").options("-w", "n[1-4]", "-n2").build();
    for (Release release : Release.values()) {
      JobDescription sent = described(job, release);
      assertEquals(2, sent.minNodes());
      assertEquals(2, sent.maxNodes());
      assertEquals(release == Release.V22_05 ? "n[1-2]" : "n[1-4]", sent.requiredNodes());
    }
  }

  /** srun refuses to start if the two variables disagree. */
  @Test
  void aJobSubmittedByAJobHasItsOwnCpusPerTask() {
    BatchJob job =
        BatchJob.command("true").variable("SLURM_TRES_PER_TASK", "cpu:2").cpusPerTask(8).build();
    Map.of(Release.V23_11, "cpu:8", Release.V24_05, "cpu=8")
        .forEach((release, tres) -> {
          JobDescription sent = described(job, release);
          assertEquals(tres, sent.tresPerTask());
          assertTrue(sent.environment().contains("SLURM_TRES_PER_TASK=" + tres));
        });
  }

  @Test
  void aDirectoryWhoseNameJavaCouldNotDecodeIsRefused() {
    String here = "/home/m\ufffd\ufffdller";
    BatchJob.Builder job = BatchJob.command("true");
    assertThrows(IllegalArgumentException.class, () -> JobDescriptions.workDir(job.build(), here));
    assertEquals("/data", JobDescriptions.workDir(job.workDir("/data").build(), here));
  }

  @Test
  void aScriptCannotAskForMemoryInTwoWaysButTheBuilderMayReplaceItsWay() {
    String script = "#!/bin/sh\n#SBATCH --mem=64G\n";
    assertTrue(refusal(script + "#SBATCH --mem-per-cpu=100\n").contains("mutually exclusive"));
    assertEquals(
        1L << 63 | 100,
        described(BatchJob.script(script).options("--mem-per-cpu=100")).minMemory());
  }

  /** scontrol shows neither, so bin/e2e/client cannot compare them. */
  @Test
  void aWarningSignalAndTheOpenModeAreSent() {
    JobDescription job =
        described(
            BatchJob.command("true").options("--signal=B:SIGUSR1@120", "--open-mode=truncate"));
    assertEquals(
        List.of(10, 120, 1, 2),
        List.of(job.warnSignal(), job.warnTime(), job.warnFlags(), job.openMode()));
    assertEquals(new OptionValues.Warning(12, 60, false), OptionValues.warning("12"));
    assertTrue(refusal("#!/bin/sh\n#SBATCH --export=NONE\n").contains("only ALL"));
  }

  /** Without the variable, srun in a requeued job truncates the output of the earlier run. */
  @Test
  void stepsLearnTheOpenModeWhereTheControllerDoesNotTellThem() {
    BatchJob job = BatchJob.command("true").options("--open-mode=append").build();
    assertTrue(described(job, Release.V24_05).environment().contains("SLURM_OPEN_MODE=a"));
  }

  @Test
  void mailTypesAddUpBefore2505() {
    BatchJob job =
        BatchJob.script("#!/bin/sh\n#SBATCH --mail-type=fail\n#SBATCH --mail-type=begin\n").build();
    assertEquals(0x5, described(job, Release.V24_11).mailType());
    assertEquals(0x1, described(job, Release.V25_05).mailType());
  }

  @Test
  void noneAmongMailTypesMeansNoMail() {
    assertEquals(0, described(BatchJob.command("true").options("--mail-type=END,NONE")).mailType());
  }

  @Test
  void gresMayBeWrittenAsSqueuePrintsThem() {
    assertEquals(
        "gres/gpu:2,gres/nic:1",
        described(BatchJob.command("true").gres("gres/gpu:2,nic:1")).tresPerNode());
  }

  /** srun reads both, and so do scripts that start a process for each GPU. */
  @Test
  void aJobLearnsHowManyGpusItAskedFor() {
    BatchJob.Builder job =
        BatchJob.command("true")
            .environment(Map.of("SLURM_GPUS", "1"))
            .options("-G", "a100:8", "--gpus-per-node=4");
    assertEquals(
        List.of("SLURM_GPUS=a100:8", "SLURM_GPUS_PER_NODE=4"),
        described(job).environment().stream().filter(one -> one.contains("GPUS")).toList());
  }

  @Test
  void aJobSubmittedByAJobDoesNotUseItsStepManager() {
    List<String> variables =
        described(BatchJob.command("true").variable("SLURM_STEPMGR", "n1")).environment();
    assertEquals(List.of(), variables.stream().filter(one -> one.contains("STEPMGR")).toList());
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
    String ofSbatch = "(SLURM|HYDRA|I_MPI_HYDRA|OMPI_MCA_plm|PRTE_MCA_plm)_.*";
    List<String> variables =
        described(BatchJob.command("true").environment(Map.of("A", "b=c"))).environment();
    assertEquals(
        List.of("A=b=c"), variables.stream().filter(one -> !one.matches(ofSbatch)).toList());
  }
}
