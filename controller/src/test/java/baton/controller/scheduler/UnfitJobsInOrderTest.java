package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Jobs that fit no nodes, under sched/builtin. Partition main has n1 to n3, and side n1 and n2. */
final class UnfitJobsInOrderTest {
  private static final PartitionName MAIN = PartitionName.of("main");
  private static final PartitionName SIDE = PartitionName.of("side");

  private final Fixture cluster = Fixture.withNodes(3);

  @BeforeEach
  void configure() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition side =
        main.toBuilder()
            .name(SIDE)
            .flags(0)
            .nodes("n[1-2]")
            .members(main.members().subList(0, 2))
            .build();
    cluster.configure(
        config -> config.schedulerType("sched/builtin").partitions(List.of(main, side)));
  }

  @Test
  void aJobWithSeveralPartitionsDoesNotBlockThem() {
    JobId unfit = unfit(MAIN, SIDE);
    assertEquals(JobState.RUNNING, scheduled(allOfSide()).state());
    assertEquals(JobReason.RESOURCES, cluster.job(unfit).reason());
    assertEquals(JobReason.RESOURCES, scheduled(allOfSide()).reason());
  }

  @Test
  void aJobIsHeldWhileAnOverlappingPartitionIsBlocked() {
    blockSide();
    JobId unfit = unfit(MAIN);
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch()).state());
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(unfit).reason());
    assertEquals(0, cluster.job(unfit).priority());
  }

  @Test
  void aJobBesideAPermanentReservationBlocksNobody() {
    reserve("n2");
    JobId unfit = unfit(MAIN);
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch()).state());
    assertEquals(JobReason.RESERVATION, cluster.job(unfit).reason());
  }

  @Test
  void aJobWithSeveralPartitionsAlsoBlamesTheReservation() {
    reserve("n2");
    JobId unfit = unfit(MAIN, SIDE);
    cluster.schedule();
    assertEquals(JobReason.RESERVATION, cluster.job(unfit).reason());
  }

  @Test
  void aJobWithSeveralPartitionsDoesNotBlameMaintenance() {
    reserve("ALL");
    JobId unfit = unfit(MAIN, SIDE);
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(unfit).reason());
  }

  @Test
  void aJobWithSeveralPartitionsDoesNotBlameADrainedNode() {
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    JobId unfit = unfit(MAIN, SIDE);
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch()).state());
    assertEquals(JobReason.RESOURCES, cluster.job(unfit).reason());
  }

  @Test
  void aJobWithSeveralPartitionsStillBlamesANamedNodeThatOthersAwait() {
    scheduled(Fixture.batch().requiredNodes("n2").minCpus(4));
    scheduled(Fixture.batch().requiredNodes("n2").minCpus(4));
    JobId unfit = unfit(Fixture.batch().requiredNodes("n2"), MAIN, SIDE);
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(unfit).reason());
    }
  }

  @Test
  void aJobBesideAReservationAndABlockedPartitionBlocksNobody() {
    reserve("n2");
    scheduled(Fixture.batch().partitions(List.of(SIDE)).minCpus(4));
    scheduled(Fixture.batch().partitions(List.of(SIDE)).minCpus(4));
    JobId unfit = unfit(MAIN);
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch()).state());
    assertEquals(JobReason.RESERVATION, cluster.job(unfit).reason());
  }

  @Test
  void aJobThatFitsAvoidsAwaitedNodesEvenWithBackfill() {
    cluster.configure(config -> config.schedulerType("sched/backfill"));
    scheduled(allOfSide().minCpus(2).timeLimitMinutes(60));
    scheduled(allOfSide());
    assertEquals("n3", scheduled(Fixture.batch().timeLimitMinutes(5)).batchHost().value());
  }

  private void reserve(String nodes) {
    ReservationChanges kept =
        ReservationChanges.builder()
            .name("kept")
            .users("root")
            .nodes(nodes)
            .start(cluster.now())
            .durationMinutes(NoVal.INFINITE)
            .build();
    cluster.createReservation(kept);
  }

  private void blockSide() {
    scheduled(allOfSide());
    assertEquals(JobReason.RESOURCES, scheduled(allOfSide()).reason());
  }

  private static JobRequest.Builder allOfSide() {
    return Fixture.batch().partitions(List.of(SIDE)).minNodes(2).minCpus(8);
  }

  private JobId unfit(PartitionName... partitions) {
    return unfit(Fixture.batch(), partitions);
  }

  /** A submission on hold is not checked against the nodes. */
  private JobId unfit(JobRequest.Builder request, PartitionName... partitions) {
    JobId id =
        cluster.accepted(
            request
                .partitions(List.of(partitions))
                .maxNodes(1)
                .taskCount(6)
                .minCpus(6)
                .priorityAsked(0));
    assertEquals(Reply.ACCEPTED, cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE)));
    return id;
  }

  private Job scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }
}
