package baton.controller.rules.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.CreateStep;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeResources;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.flag.TaskDistribution;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The CPUs that slurmctld gives a step on a node with two threads per core. */
final class StepCpuRulesTest {

  private final Fixture cluster = Fixture.withNodes(1);

  private JobId start(String release, SelectTypeParameter unit, JobRequest.Builder job) {
    return start(release, unit, 2, job);
  }

  private JobId start(
      String release, SelectTypeParameter unit, int threads, JobRequest.Builder job) {
    NodeDefinition node =
        cluster.state().config().nodes().get(0).toBuilder()
            .cpus(4 * threads)
            .threadsPerCore(threads)
            .build();
    cluster.configure(
        config -> config.release(release).nodes(List.of(node)).selectTypeParameters(unit.bit()));
    cluster.register(node.name(), told -> told.cpus(4 * threads).threadsPerCore(threads));
    JobId id = cluster.accepted(job);
    cluster.schedule();
    return id;
  }

  private static StepRequest.Builder tasks(int count) {
    return StepRequest.builder()
        .userId(Fixture.ALICE.uid())
        .minNodes(1)
        .maxNodes(1)
        .taskCount(count)
        .cpuCount(count)
        .taskDistribution(TaskDistribution.BLOCK);
  }

  private Reply create(JobId job, StepRequest.Builder step) {
    return cluster
        .apply(
            CreateStep.builder()
                .time(cluster.now())
                .caller(Fixture.ALICE)
                .jobId(job)
                .request(step.build())
                .build())
        .reply();
  }

  private long cpus(JobId job, StepRequest.Builder step) {
    return assertInstanceOf(Reply.StepCreated.class, create(job, step)).step().cpuCount();
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1", "24.11, 2"})
  void oneTaskPerCoreTakesTheCore(String release, int cpus) {
    JobId job = start(release, SelectTypeParameter.CR_CORE, Fixture.batch().minCpus(4));
    assertEquals(cpus, cpus(job, tasks(1).tasksPerCore(1)));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 2", "24.11, 1"})
  void unusedThreadsAreFreeUnderCrCpu(String release, int cpus) {
    JobId job =
        start(release, SelectTypeParameter.CR_CPU, Fixture.batch().minCpus(2).threadsPerCore(1));
    assertEquals(cpus, cpus(job, tasks(1)));
  }

  @ParameterizedTest
  @CsvSource({"22.05, true", "23.02, false", "24.05, false", "24.11, true"})
  void aStepUsesPartOfACoreOnlyInSomeReleases(String release, boolean runs) {
    JobId job =
        start(release, SelectTypeParameter.CR_CPU, 4, Fixture.batch().minCpus(3).taskCount(3));
    Reply refusal = new Reply.Accepted(SlurmError.ESLURM_TOO_MANY_REQUESTED_CPUS);
    assertEquals(runs, !refusal.equals(create(job, tasks(2))));
    assertEquals(3, cpus(job, tasks(3).flags(StepFlag.OVERLAP.bit())));
  }

  @Test
  void anOvercommittedStepKeepsItsCpusPerTask() {
    JobId job = start("24.11", SelectTypeParameter.CR_CORE, Fixture.batch());
    assertEquals(
        8, cpus(job, tasks(2).tresPerTask("cpu=4,cpu:4").flags(StepFlag.OVERCOMMIT.bit())));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 3", "25.05, 2", "25.11, 2", "26.05, 2"})
  void anOvercommittedStepLeavesOtherStepsTheirCores(String release, int cores) {
    JobId job = start(release, SelectTypeParameter.CR_CORE, 1, Fixture.batch().minCpus(4));
    assertEquals(2, cores(job, tasks(2)));
    assertEquals(cores, cores(job, tasks(3).flags(StepFlag.OVERCOMMIT.bit())));
  }

  /** Two steps hold one thread of each core, so CPUs are left but no core is. */
  @ParameterizedTest
  @CsvSource({"24.11, true", "25.05, true", "25.11, false"})
  void anOvercommittedStepWaitsForAnIdleCore(String release, boolean runs) {
    JobId job = start(release, SelectTypeParameter.CR_CORE, Fixture.batch().minCpus(4));
    assertEquals(1, cores(job, tasks(1)));
    assertEquals(1, cores(job, tasks(1)));
    Reply reply = create(job, tasks(1).flags(StepFlag.OVERCOMMIT.bit()));
    assertEquals(runs, reply instanceof Reply.StepCreated, reply.toString());
  }

  private int cores(JobId job, StepRequest.Builder step) {
    Reply.StepCreated created = assertInstanceOf(Reply.StepCreated.class, create(job, step));
    return NodeResources.heldBy(created.step().shares().get(0)).cores().cardinality();
  }

  @ParameterizedTest
  @CsvSource({"22.05", "23.02"})
  void selectLinearBefore2311KeepsAllThreadsForTasks(String release) {
    cluster.configure(config -> config.selectType("select/linear"));
    JobId job = start(release, SelectTypeParameter.CR_MEMORY, Fixture.batch().threadsPerCore(1));
    assertEquals(8, cpus(job, tasks(1).cpuCount(8).flags(StepFlag.WHOLE.bit())));
  }

  @Test
  void threadsThatTheJobLeftOutRunNoTasks() {
    JobId job = start("22.05", SelectTypeParameter.CR_CORE, Fixture.batch().threadsPerCore(1));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_TOO_MANY_REQUESTED_CPUS),
        create(job, tasks(2).flags(StepFlag.WHOLE.bit())));
  }

  /** srun launches nothing on such a node, so the step would never end. */
  @Test
  void aStepThatLeavesANodeWithoutTasksIsRefused() {
    Fixture two = Fixture.withNodes(2);
    two.configure(config -> config.release("24.11"));
    JobId job = two.accepted(Fixture.batch().minNodes(2).minCpus(5).taskCount(5));
    two.schedule();
    StepRequest step = tasks(1).maxNodes(2).build();
    CreateStep command =
        CreateStep.builder().time(two.now()).caller(Fixture.ALICE).jobId(job).request(step).build();
    assertEquals(new Reply.Accepted(SlurmError.ESLURM_BAD_TASK_COUNT), two.apply(command).reply());
    assertEquals(1, two.job(job).nextStepId());
  }
}
