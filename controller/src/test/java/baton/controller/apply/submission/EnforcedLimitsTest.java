package baton.controller.apply.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.ReservationChanges;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What can never run is refused, and what EnforcePartLimits says of jobs for several partitions.
 */
final class EnforcedLimitsTest {
  private static final int ALL = 1;
  private static final int ANY = 2;

  private final Fixture cluster = Fixture.withNodes(2);

  private void partitions(int enforced) {
    Partition main = cluster.state().config().partitions().get(0);
    List<Partition> partitions =
        List.of(
            main,
            main.toBuilder().name(PartitionName.of("short")).flags(0).maxTimeMinutes(10).build(),
            main.toBuilder().name(PartitionName.of("small")).flags(0).maxMemoryMiB(50).build(),
            main.toBuilder().name(PartitionName.of("long")).flags(0).defaultTimeMinutes(20).build(),
            main.toBuilder()
                .name(PartitionName.of("lean"))
                .flags(0)
                .defaultMemoryMiB(40)
                .maxMemoryMiB(50)
                .build(),
            main.toBuilder().name(PartitionName.of("root")).flags(0x8).build());
    cluster.configure(config -> config.partitions(partitions).enforcePartLimits(enforced));
  }

  private SlurmError refusal(JobRequest.Builder request, String... partitions) {
    List<PartitionName> names = List.of(partitions).stream().map(PartitionName::of).toList();
    Reply reply = cluster.submit(request.partitions(names).build());
    if (reply instanceof Reply.JobFailed failed) {
      return failed.error();
    }
    return reply instanceof Reply.Rejected refused ? refused.error() : null;
  }

  @Test
  void defaultMemoryIsCheckedAfterTheRequest() {
    partitions(ANY);
    JobRequest.Builder open = Fixture.batch().memoryMiB(NoVal.NO_VAL64);
    assertEquals(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE, refusal(open, "small"));
    assertEquals(SlurmError.ESLURM_BATCH_CONSTRAINT, refusal(open.batchFeatures("ssd"), "small"));
  }

  @Test
  void oneOfItsPartitionsMustTakeAJobOrAllOfThem() {
    partitions(ANY);
    assertNull(refusal(Fixture.batch().timeLimitMinutes(11), "short", "main"));
    assertNull(refusal(Fixture.batch(), "small", "main"));
    assertEquals(
        SlurmError.ESLURM_INVALID_TIME_LIMIT,
        refusal(Fixture.batch().timeLimitMinutes(11), "short"));
    assertEquals(SlurmError.ESLURM_PARTITION_NOT_AVAIL, refusal(Fixture.batch(), "main", "root"));
    partitions(ALL);
    assertEquals(
        SlurmError.ESLURM_INVALID_TIME_LIMIT,
        refusal(Fixture.batch().timeLimitMinutes(11), "short", "main"));
    assertEquals(SlurmError.ESLURM_INVALID_TASK_MEMORY, refusal(Fixture.batch(), "main", "small"));
    assertEquals(SlurmError.ESLURM_ACCESS_DENIED, refusal(Fixture.batch(), "main", "root"));
  }

  @Test
  void aDefaultTimeIsEnforcedLikeOneThatWasAskedFor() {
    JobRequest.Builder open = Fixture.batch().timeLimitMinutes(NoVal.NO_VAL);
    partitions(ANY);
    assertNull(refusal(open, "long", "short"));
    partitions(ALL);
    assertEquals(
        SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE, refusal(open, "long", "short"));
  }

  @Test
  void eachPartitionIsJudgedWithItsOwnDefaultMemory() {
    partitions(ALL);
    assertNull(refusal(Fixture.batch().memoryMiB(NoVal.NO_VAL64), "main", "lean"));
  }

  /** MaxMemPerCPU makes five CPUs of the memory of one. */
  @Test
  void aJobIsRefusedWhoseMemoryCostsMoreCpusThanNodesHave() {
    cluster.configure(config ->
        config
            .partitions(
                config.build().partitions().stream()
                    .map(one -> one.toBuilder().members(List.of(NodeName.of("n1"))).build())
                    .toList())
            .maxMemoryMiB(100)
            .maxMemoryPerCpu(true));
    JobRequest.Builder request = Fixture.batch().memoryMiB(450).memoryPerCpu(true);
    for (long tasks : new long[] {1, 2}) {
      Reply reply = cluster.submit(request.taskCount(tasks).minCpus(tasks).build());
      assertEquals(
          SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
          assertInstanceOf(Reply.JobFailed.class, reply).error());
    }
  }

  @Test
  void aRefusalCountsTasksPerCoreAsCpus() {
    JobRequest.Builder job = Fixture.batch().tasksPerCore(2);
    Reply eight = cluster.submit(job.minCpusPerNode(8).build());
    assertNull(assertInstanceOf(Reply.JobFailed.class, eight).text());
    Reply nine = cluster.submit(job.minCpusPerNode(9).build());
    assertEquals(
        "CPU count per node can not be satisfied",
        assertInstanceOf(Reply.JobFailed.class, nine).text());
  }

  private void reserve(String name, int inSeconds) {
    cluster.createReservation(
        ReservationChanges.builder()
            .name(name)
            .users("2001")
            .nodes("n2")
            .start(cluster.now().plusSeconds(inSeconds))
            .durationMinutes(60)
            .build());
  }

  @Test
  void aJobIsRefusedThatItsReservationCannotHold() {
    reserve("now", 0);
    reserve("later", 7200);
    JobRequest.Builder elsewhere = Fixture.batch().reservation("now").requiredNodes("n1");
    Reply.JobFailed failed =
        assertInstanceOf(Reply.JobFailed.class, cluster.submit(elsewhere.build()));
    assertEquals("Problem using reservation", failed.text());
    JobRequest without =
        Fixture.batch().reservation("now").excludedNodes("n2").timeLimitMinutes(5).build();
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(without));
    cluster.accepted(Fixture.batch().reservation("now"));
    JobId waiting = cluster.accepted(elsewhere.reservation("later"));
    assertEquals(JobReason.RESERVATION, cluster.job(waiting).reason());
    cluster.schedule();
    assertEquals(JobReason.RESERVATION, cluster.job(waiting).reason());
  }

  @Test
  void aPartitionThatIsDownStillEnforcesTimeAndNodes() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition down = main.toBuilder().stateUp(1).maxTimeMinutes(60).maxNodes(1).build();
    cluster.configure(config -> config.partitions(List.of(down)).enforcePartLimits(ALL));
    assertEquals(
        SlurmError.ESLURM_INVALID_TIME_LIMIT,
        refusal(Fixture.batch().timeLimitMinutes(61), "main"));
    assertEquals(
        SlurmError.ESLURM_INVALID_NODE_COUNT, refusal(Fixture.batch().minNodes(2), "main"));
    assertNull(refusal(Fixture.batch().timeLimitMinutes(60), "main"));
    cluster.configure(config -> config.enforcePartLimits(0));
    assertNull(refusal(Fixture.batch().timeLimitMinutes(61), "main"));
  }

  @Test
  void aJobMustAskForMinNodesFrom2302() {
    Partition wide = cluster.state().config().partitions().get(0).toBuilder().minNodes(2).build();
    cluster.configure(
        config -> config.release("22.05").partitions(List.of(wide)).enforcePartLimits(ANY));
    assertNull(refusal(Fixture.batch(), "main"));
    cluster.configure(config -> config.release("23.02"));
    assertEquals(SlurmError.ESLURM_INVALID_NODE_COUNT, refusal(Fixture.batch(), "main"));
    assertNull(refusal(Fixture.batch().minNodes(2), "main"));
    cluster.configure(config -> config.enforcePartLimits(0));
    assertNull(refusal(Fixture.batch(), "main"));
  }

  @Test
  void aNodeListCountsAsARequestForSoManyNodes() {
    Partition wide = cluster.state().config().partitions().get(0).toBuilder().minNodes(2).build();
    cluster.configure(
        config -> config.release("22.05").partitions(List.of(wide)).enforcePartLimits(ALL));
    JobRequest.Builder one = Fixture.batch().requiredNodes("n2");
    assertEquals(SlurmError.ESLURM_INVALID_NODE_COUNT, refusal(one, "main"));
    assertNull(refusal(Fixture.batch().requiredNodes("n[1-2]"), "main"));
    cluster.configure(config -> config.enforcePartLimits(0));
    assertEquals(2, cluster.job(cluster.accepted(one)).request().minNodes());
  }

  @Test
  void aPartitionThatIsDownStillEnforcesItsLeastNodes() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition down = main.toBuilder().stateUp(1).minNodes(2).build();
    cluster.configure(config -> config.partitions(List.of(down)).enforcePartLimits(ALL));
    assertEquals(
        SlurmError.ESLURM_INVALID_NODE_COUNT,
        refusal(Fixture.batch().minNodes(1).maxNodes(1), "main"));
    assertNull(refusal(Fixture.batch().minNodes(2).maxNodes(2), "main"));
  }

  @Test
  void aJobThatNeedsMoreOfANodeThanMaxCpusPerNodeIsRefused() {
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(
        config -> config.partitions(List.of(main.toBuilder().maxCpusPerNode(2).build())));
    SlurmError never = SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
    assertEquals(
        never, refusal(Fixture.batch().cpusPerTask(3).minCpusPerNode(3).minCpus(3), "main"));
    assertEquals(never, refusal(Fixture.batch().taskCount(3).minCpus(3).maxNodes(1), "main"));
    assertEquals(never, refusal(Fixture.batch().tasksPerNode(3).minCpus(3), "main"));
    assertNull(refusal(Fixture.batch().cpusPerTask(2).minCpusPerNode(2).minCpus(2), "main"));
  }

  /** sbatch lowers the node count itself, but scrontab does not. */
  @Test
  void fewerTasksThanNodesAreRefusedByNewerReleases() {
    JobRequest.Builder wide = Fixture.batch().minNodes(2).maxNodes(2).taskCount(1);
    cluster.configure(config -> config.release("24.11"));
    assertNull(refusal(wide, "main"));
    cluster.configure(config -> config.release("26.05"));
    assertEquals(SlurmError.ESLURM_BAD_TASK_COUNT, refusal(wide, "main"));
  }
}
