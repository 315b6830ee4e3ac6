package baton.controller.apply.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.SuspendJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.job.Nice;
import baton.controller.rules.tres.JobTres;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code scontrol update} of a job that waits. */
final class JobUpdateTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @Test
  void aHeldJobStaysHeldWhenItsNiceValueChanges() {
    cluster.configure(config -> config.priorityType("priority/multifactor"));
    JobId held = cluster.accepted(Fixture.batch().priorityAsked(0));
    assertEquals(
        Reply.ACCEPTED, cluster.update(held, JobChanges.builder().nice(Nice.OFFSET + 100)));
    cluster.schedule();
    Job job = cluster.job(held);
    assertEquals(JobState.PENDING, job.state());
    assertEquals(JobReason.HELD_BY_USER, job.reason());
    assertEquals(Nice.OFFSET + 100, job.request().nice());
  }

  @Test
  void otherTasksPerNodeGetTheirCpus() {
    cluster.configure(config -> config.release("24.11"));
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).minCpus(2).taskCount(2));
    cluster.update(Fixture.ROOT, job, JobChanges.builder().tasksPerNode(3));
    assertEquals(6, cluster.job(job).request().taskCount());
    assertEquals(3, cluster.job(job).request().minCpusPerNode());
    assertEquals(6, cpusAtItsStart(job));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11"})
  void allTasksGetMoreCpusPerTask(String release) {
    cluster.configure(config -> config.release(release));
    JobId job = cluster.accepted(Fixture.batch().taskCount(2).cpusPerTask(2).minCpus(4));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().cpusPerTask(3)));
    assertEquals(6, cpusAtItsStart(job));
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, 2, 8, 3",
    "24.11, 1, 2, 2",
    "22.05, 4, 8, 4",
    "26.05, 2, 8, 3",
    "22.05, 2, 8, 2"
  })
  void aRangeOfCpusCoversTheTasksAsFarAsItReaches(
      String release, long least, long most, long cpus) {
    cluster.configure(config -> config.release(release));
    JobId job = cluster.accepted(Fixture.batch().taskCount(3).minCpus(3));
    assertEquals(
        Reply.ACCEPTED, cluster.update(job, JobChanges.builder().minCpus(least).maxCpus(most)));
    assertEquals(cpus, cpusAtItsStart(job));
  }

  private long cpusAtItsStart(JobId job) {
    cluster.schedule();
    return JobTres.held(cluster.state(), cluster.job(job)).tres().cpus();
  }

  @Test
  void aRunningJobKeepsItsErrorAndInputFiles() {
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().standardError("/a")));
    cluster.schedule();
    Reply refused = Reply.rejected(SlurmError.ESLURM_JOB_NOT_PENDING);
    assertEquals(refused, cluster.update(job, JobChanges.builder().standardError("/b")));
    assertEquals(refused, cluster.update(job, JobChanges.builder().standardInput("/b")));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().standardError("/a")));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1", "23.02, 2"})
  void from2302RepeatingTheNodeListDoesNotShrinkAJob(String release, int nodes) {
    cluster.configure(config -> config.release(release));
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).requiredNodes("n1"));
    cluster.schedule();
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().requiredNodes("n1")));
    assertEquals(nodes, cluster.job(job).allocation().get(0).nodes().size());
  }

  @Test
  void aContiguousJobKeepsItsNodesIfItsWrittenListIsRepeated() {
    Fixture four = Fixture.withNodes(4);
    four.configure(config -> config.release("24.11"));
    JobId job =
        four.accepted(
            Fixture.batch().minNodes(4).minCpus(4).contiguous(true).requiredNodes("n[1,3]"));
    four.schedule();
    assertEquals(Reply.ACCEPTED, four.update(job, JobChanges.builder().requiredNodes("n[1,3]")));
    assertEquals(4, four.job(job).allocation().get(0).nodes().size());
  }

  @Test
  void onlyAPendingJobThatAccruesHasItsAccrueTimeReset() {
    JobId job = cluster.accepted(Fixture.batch());
    JobId held = cluster.accepted(Fixture.batch().priorityAsked(0));
    JobChanges.Builder reset = JobChanges.builder().resetAccrueTime(true);
    cluster.pass(60);
    cluster.update(job, reset);
    cluster.update(held, reset);
    assertEquals(cluster.now(), cluster.job(job).accrueTime());
    assertNull(cluster.job(held).accrueTime());
    cluster.schedule();
    assertEquals(Reply.rejected(SlurmError.ESLURM_JOB_NOT_PENDING), cluster.update(job, reset));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 'gpu:verbose,map_gpu:0,1*2', gpu:high, true",
    "22.05, gres/gpu:closest, , false",
    "26.05, gres/gpu:mask:0xF+gres/nic:closest, 'gpu:5,memory=low', true",
    "26.05, gres/shard:closest, , false",
    "26.05, gres/gpu:map:x, , false",
    "26.05, , gpu:fast, false"
  })
  void bindingAndFrequencyAreChecked(String release, String bind, String frequency, boolean valid) {
    cluster.configure(config -> config.release(release));
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals(
        valid ? Reply.ACCEPTED : Reply.rejected(SlurmError.ESLURM_INVALID_TRES),
        cluster.update(job, JobChanges.builder().tresBind(bind).tresFrequency(frequency)));
    assertEquals(valid ? bind : null, cluster.job(job).request().tresBind());
    assertEquals(valid ? frequency : null, cluster.job(job).request().tresFrequency());
  }

  @ParameterizedTest
  @CsvSource({"mcs/none,", "mcs/user, alice"})
  void aNewLabelNeedsAPlugin(String plugin, String label) {
    cluster.configure(config -> config.mcsPlugin(plugin));
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().mcsLabel("alice")));
    assertEquals(label, cluster.job(job).request().mcsLabel());
  }

  @Test
  void theOwnerMayChangeTheNetworkButNotTasksPerSocket() {
    JobId job = cluster.accepted(Fixture.batch().network("old"));
    cluster.update(job, JobChanges.builder().network("none"));
    assertNull(cluster.job(job).request().network());
    JobChanges.Builder changes = JobChanges.builder().tasksPerSocket(2);
    assertEquals(Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED), cluster.update(job, changes));
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job)
            .changes(changes.build())
            .build());
    assertEquals(2, cluster.job(job).request().tasksPerSocket());
  }

  @Test
  void clustersOfAFederationAreRefused() {
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals(
        Reply.rejected(SlurmError.SLURM_ERROR),
        cluster.update(job, JobChanges.builder().clusterFeatures("x")));
  }

  @ParameterizedTest
  @CsvSource({"25.11, true", "26.05, false"})
  void from2605AJobKeepsATaskForEachNode(String release, boolean accepted) {
    cluster.configure(config -> config.release(release));
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    assertEquals(
        accepted ? Reply.ACCEPTED : Reply.rejected(SlurmError.ESLURM_BAD_TASK_COUNT),
        cluster.update(job, JobChanges.builder().taskCount(1)));
    assertEquals(
        Reply.ACCEPTED, cluster.update(job, JobChanges.builder().taskCount(1).minNodes(1)));
  }

  @Test
  void onlyAPendingJobsExcludedNodesCanBeCleared() {
    JobId job = cluster.accepted(Fixture.batch());
    JobChanges.Builder cleared = JobChanges.builder().excludedNodes("");
    assertEquals(Reply.ACCEPTED, cluster.update(job, cleared));
    cluster.schedule();
    assertEquals(Reply.rejected(SlurmError.ESLURM_JOB_NOT_PENDING), cluster.update(job, cleared));
  }

  @Test
  void from2302AWaitingJobHasAsManyCpusAsNewTasks() {
    for (String release : List.of("22.05", "23.02")) {
      cluster.configure(config -> config.release(release));
      JobId job = cluster.accepted(Fixture.batch());
      cluster.update(job, JobChanges.builder().taskCount(3));
      assertEquals(release.equals("22.05") ? 1 : 3, cluster.job(job).request().minCpus());
      cluster.update(job, JobChanges.builder().minNodes(2));
      assertEquals(3, cluster.job(job).request().taskCount());
      assertEquals(
          Reply.rejected(
              release.equals("22.05")
                  ? SlurmError.ESLURM_BAD_TASK_COUNT
                  : SlurmError.ESLURM_INVALID_CPU_COUNT),
          cluster.update(job, JobChanges.builder().taskCount(0)));
    }
  }

  @Test
  void aRefusedShrinkOfAnArrayEndsNothingOnItsNodes() {
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).arrayIndexes("1"));
    cluster.schedule();
    int effects = cluster.state().effects().size();
    cluster.update(job, JobChanges.builder().minNodes(1).workDir("/elsewhere"));
    assertEquals(2, cluster.job(job).allocation().get(0).nodes().size());
    assertEquals(effects, cluster.state().effects().size());
  }

  @Test
  void aRunningJobMayBeGivenOnlyTheTasksThatItHas() {
    cluster.configure(config -> config.release("24.11"));
    JobId job =
        cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).taskCount(2).tasksPerNode(1));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_CPU_COUNT),
        cluster.update(job, JobChanges.builder().cpusPerTask(0)));
    cluster.schedule();
    Reply refused = Reply.rejected(SlurmError.ESLURM_JOB_NOT_PENDING);
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().taskCount(2)));
    assertEquals(refused, cluster.update(job, JobChanges.builder().taskCount(3)));
    assertEquals(refused, cluster.update(job, JobChanges.builder().minNodes(1).maxNodes(1)));
  }

  @Test
  void aTimeLimitMayBeLoweredTogetherWithItsMinimum() {
    JobId job = cluster.accepted(Fixture.batch().timeLimitMinutes(60).timeMinMinutes(40));
    assertEquals(
        Reply.ACCEPTED,
        cluster.update(job, JobChanges.builder().timeLimitMinutes(20).timeMinMinutes(10)));
  }

  @Test
  void aHeldAllocationIsFirstToldThatItsPartitionIsTooSmall() {
    cluster.configure(config -> config.release("22.05"));
    Reply reply = cluster.submit(Fixture.batch().batch(false).priorityAsked(0).minNodes(3).build());
    assertEquals(
        SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE, ((Reply.JobAccepted) reply).note());
  }

  @Test
  void largerTasksAreNoErrorEvenIfThePartitionLacksTheirCpus() {
    JobId job = cluster.accepted(Fixture.batch().taskCount(5).minCpus(5));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().cpusPerTask(4)));
  }

  @Test
  void largerTasksAreNoErrorInLaterUpdatesEither() {
    JobId job = cluster.accepted(Fixture.batch().taskCount(5).minCpus(5).priorityAsked(0));
    cluster.update(job, JobChanges.builder().cpusPerTask(4));
    assertEquals(
        Reply.ACCEPTED, cluster.update(job, JobChanges.builder().priority(NoVal.INFINITE)));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().cpusPerTask(5)));
    assertEquals(25, cluster.job(job).request().minCpus());
  }

  @Test
  void tasksThatShrinkAgainGiveBackTheAddedCpus() {
    JobId job = cluster.accepted(Fixture.batch().taskCount(5).minCpus(5));
    cluster.update(job, JobChanges.builder().cpusPerTask(9));
    cluster.update(job, JobChanges.builder().cpusPerTask(4));
    assertEquals(20, cluster.job(job).request().minCpus());
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().cpusPerTask(1)));
    assertEquals(5, cluster.job(job).request().minCpus());
    assertEquals(1, cluster.job(job).request().minCpusPerNode());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
  }

  @Test
  void smallerTasksKeepTheCpusOfTheSubmission() {
    JobId job = cluster.accepted(Fixture.batch().taskCount(2).cpusPerTask(2).minCpus(4));
    cluster.update(job, JobChanges.builder().cpusPerTask(1));
    assertEquals(4, cluster.job(job).request().minCpus());
  }

  @Test
  void tooManyRequestedCpusAreAnErrorInEachUpdate() {
    Reply error = new Reply.Accepted(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE);
    JobId born = cluster.accepted(Fixture.batch().taskCount(5).cpusPerTask(4).minCpus(20));
    assertEquals(error, cluster.update(born, JobChanges.builder().priority(0)));
    JobId raised = cluster.accepted(Fixture.batch().taskCount(2).cpusPerTask(2).minCpus(4));
    assertEquals(error, cluster.update(raised, JobChanges.builder().minCpus(20)));
    assertEquals(error, cluster.update(raised, JobChanges.builder().priority(0)));
  }

  @Test
  void startingNowDoesNotMakeADependentJobEligible() {
    JobId first = cluster.accepted(Fixture.batch());
    JobId job = cluster.accepted(Fixture.batch().dependency("afterok:" + first));
    cluster.update(job, JobChanges.builder().beginTime(cluster.now()));
    assertNull(cluster.job(job).eligibleTime());
  }

  @Test
  void aForbiddenSuspensionOfAnArrayGetsOneError() {
    JobId job = cluster.accepted(Fixture.batch().arrayIndexes("1-2"));
    SuspendJob suspend =
        SuspendJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(job).build();
    assertEquals(Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED), cluster.apply(suspend).reply());
  }

  @Test
  void gpusPerJobAndPerNodeNeedANodeCount() {
    cluster.configure(config ->
        config.parameters(List.of(Parameter.builder().name("GresTypes").value("gpu").build())));
    JobId job = cluster.accepted(Fixture.batch().priorityAsked(0).tresPerJob("gres:gpu:2"));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_GRES),
        cluster.update(job, JobChanges.builder().tresPerNode("gres:gpu:1")));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 3", "26.05, 2"})
  void from2605GivenTasksImplyARangeOfNodesAndStay(String release, long tasks) {
    cluster.configure(config -> config.release(release));
    JobId job = cluster.accepted(Fixture.batch().taskCount(2).minCpus(2));
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job)
            .changes(JobChanges.builder().tasksPerNode(3).build())
            .build());
    assertEquals(tasks, cluster.job(job).request().taskCount());
  }

  @ParameterizedTest
  @CsvSource({"2, 4, 1, 1, 1", "4, 2, 2, 3, 6"})
  void tasksPerNodeThatFixTheNodesDecideTheTasks(
      long tasks, int each, long nodes, int newEach, long expected) {
    cluster.configure(config -> config.release("26.05"));
    JobId job =
        cluster.accepted(
            Fixture.batch().taskCount(tasks).minCpus(tasks).tasksPerNode(each).minNodes(nodes));
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job)
            .changes(JobChanges.builder().tasksPerNode(newEach).build())
            .build());
    assertEquals(expected, cluster.job(job).request().taskCount());
  }

  @Test
  void from2505OtherCpusLeaveTheTasks() {
    cluster.configure(config -> config.release("25.05"));
    JobId job = cluster.accepted(Fixture.batch().taskCount(3).minCpus(3).tasksPerNode(4));
    cluster.update(job, JobChanges.builder().minCpus(4));
    assertEquals(3, cluster.job(job).request().taskCount());
  }

  @Test
  void zeroTasksPerNodeLeaveNoCpus() {
    cluster.configure(config -> config.release("24.11"));
    JobId job = cluster.accepted(Fixture.batch().taskCount(2).minCpus(2));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_CPU_COUNT),
        cluster.update(job, JobChanges.builder().tasksPerNode(0)));
  }

  @Test
  void aRunningJobsWholeNodeCountsAgainstMaxMemPerNode() {
    cluster.configure(config -> config.selectType("select/linear").maxMemoryMiB(300));
    JobId job = cluster.accepted(Fixture.batch().memoryMiB(100).memoryPerCpu(true));
    cluster.schedule();
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE),
        cluster.update(job, JobChanges.builder().comment("one")));
    assertEquals(JobState.RUNNING, cluster.job(job).state());
  }

  @Test
  void anEndTimeLimitsAnUnlimitedJob() {
    JobId job = cluster.accepted(Fixture.batch().timeLimitMinutes(NoVal.INFINITE));
    cluster.schedule();
    cluster.update(job, JobChanges.builder().endTime(cluster.now().plusSeconds(2730)));
    assertEquals(46, cluster.job(job).timeLimitMinutes());
  }
}
