package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.dispatch.credential.Credentials;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.ShareMode;
import baton.protocol.message.Identity;
import baton.protocol.message.JobCredentialBody;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the steps of a script and the prolog of its nodes learn of the job's options. */
class BatchEnvironmentTest {
  private static final long EXCLUSIVE_USER_PARTITION = 0x40;

  private final Fixture cluster = Fixture.withNodes(2);

  private Job running(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }

  private String told(String name, JobRequest.Builder request, Release release) {
    Job job = running(request);
    return BatchEnvironment.of(cluster.state(), job, List.of(), release).stream()
        .filter(variable -> variable.startsWith(name + "="))
        .map(variable -> variable.substring(name.length() + 1))
        .findFirst()
        .orElse(null);
  }

  /** With the wrong one srun empties the file that a requeued job was to continue. */
  @ParameterizedTest
  @CsvSource({"0,", "1,a", "2,t"})
  void stepsOpenTheirFilesAsTheJobDoes(int mode, String word) {
    assertEquals(word, told("SLURM_OPEN_MODE", Fixture.batch().openMode(mode), Release.V24_11));
  }

  @ParameterizedTest
  @CsvSource({
    "0xfffffffe,0xfffffffe,0xfffffffe,",
    "0xfffffffe,0x80000001,0xfffffffe,Low",
    "0xfffffffe,0xfffffffe,0x82000000,Performance",
    "1200000,0x80000004,0xfffffffe,1200000-Highm1",
    "1200000,2400000,0x84000000,1200000-2400000:OnDemand"
  })
  void stepsRunAtTheJobsFrequency(long least, long most, long governor, String words) {
    JobRequest.Builder request =
        Fixture.batch().cpuFrequencyMin(least).cpuFrequencyMax(most).cpuFrequencyGovernor(governor);
    assertEquals(words, told("SLURM_CPU_FREQ_REQ", request, Release.V24_11));
  }

  @ParameterizedTest
  @CsvSource({"0,", "1,None", "6,'Energy,Task'", "0xffffffff,'Energy,Lustre,Network,Task'"})
  void stepsAreProfiledAsTheJobIs(long bits, String words) {
    assertEquals(words, told("SLURM_PROFILE", Fixture.batch().profile(bits), Release.V24_11));
  }

  @Test
  void stepsAreSampledAsTheJobIs() {
    JobRequest.Builder request = Fixture.batch().samplingIntervals("task=5");
    assertEquals("task=5", told("SLURM_ACCTG_FREQ", request, Release.V24_11));
  }

  @ParameterizedTest
  @CsvSource({"V25_11,", "V26_05,NODE"})
  void aScriptKnowsWhetherItHasItsNodesAlone(Release release, String word) {
    assertEquals(word, told("SLURM_JOB_EXCLUSIVE", Fixture.batch().shareMode(0), release));
  }

  /** Prologs drop caches and reset devices for jobs that have the node alone. */
  @Test
  void aPrologKnowsWhetherOthersMayBeOnTheNode() {
    Job usual = running(Fixture.batch());
    Job alone = running(Fixture.batch().shareMode(0));
    assertEquals(NoVal.NO_VAL16, credential(usual, Release.V24_11).oversubscribe());
    assertEquals(0, credential(alone, Release.V24_11).oversubscribe());
    assertEquals(0, credential(usual, Release.V26_05).exclusive());
    assertEquals(1, credential(alone, Release.V26_05).exclusive());
  }

  @Test
  void aPrologKnowsOfAPartitionThatGivesNodesToOneUser() {
    Job job = running(Fixture.batch());
    Partition partition = cluster.state().partitions().require(job.partition());
    ClusterState state =
        cluster.state().with(partition.toBuilder().flags(EXCLUSIVE_USER_PARTITION).build());
    assertEquals(
        ShareMode.FOR_USER,
        Credentials.prolog(state, job, Identity.DEFAULT, Release.V26_05).body().exclusive());
  }

  private JobCredentialBody credential(Job job, Release release) {
    return Credentials.prolog(cluster.state(), job, Identity.DEFAULT, release).body();
  }

  /** sbatch 24.11 passes it on, and srun asked the first node of the job that had submitted. */
  @Test
  void theStepManagerOfAnotherJobIsNotInherited() {
    Job job = running(Fixture.batch());
    List<String> told =
        BatchEnvironment.of(cluster.state(), job, List.of("SLURM_STEPMGR=n9"), Release.V24_11);
    assertEquals(List.of(), told.stream().filter(one -> one.contains("STEPMGR")).toList());
  }

  @ParameterizedTest
  @CsvSource({"V24_11,", "V25_05,one"})
  void laterReleasesPassOnTheNetwork(Release release, String word) {
    assertEquals(word, told("SLURM_NETWORK", Fixture.batch().network("one"), release));
  }
}
