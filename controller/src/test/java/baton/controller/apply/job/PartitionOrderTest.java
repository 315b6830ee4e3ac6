package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of a job's partitions, and which of them judges an update. */
final class PartitionOrderTest {
  private static final PartitionName MAIN = PartitionName.of("main");
  private static final PartitionName OPEN = PartitionName.of("open");
  private static final PartitionName TIGHT = PartitionName.of("tight");

  private final Fixture cluster = Fixture.withNodes(2);

  private void emulate(String release) {
    List<Partition> partitions =
        List.of(
            partition(MAIN, "n1").flags(1).build(),
            partition(OPEN, "n1", "n2").build(),
            partition(TIGHT, "n2").maxMemoryMiB(50).build());
    cluster.configure(config -> config.release(release).partitions(partitions));
  }

  private static Partition.Builder partition(PartitionName name, String... nodes) {
    return Partition.builder().name(name).members(Stream.of(nodes).map(NodeName::of).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aPartitionWhoseEnforcedListsBarAJobDoesNotJudgeItsUpdate(String release) {
    Partition main = partition(MAIN, "n1").flags(1).build();
    Partition open = partition(OPEN, "n1", "n2").build();
    cluster.configure(
        config -> config.release(release).enforcePartLimits(2).partitions(List.of(main, open)));
    JobId id = cluster.accepted(Fixture.batch().partitions(List.of(MAIN, OPEN)));
    for (Partition closed : List.of(main, open)) {
      List<Partition> partitions =
          Stream.of(main, open)
              .map(one -> one.equals(closed) ? one.toBuilder().allowGroups("others").build() : one)
              .toList();
      cluster.configure(config -> config.partitions(partitions));
      assertEquals(Reply.ACCEPTED, cluster.update(id, JobChanges.builder().comment("x")));
    }
  }

  @ParameterizedTest
  @CsvSource({"23.11, main, main", "24.05, main, open", "24.11, open, main"})
  void anUpdateOrdersItsPartitionsByTierFrom2411(String release, String first, String current) {
    Partition main = partition(MAIN, "n1").flags(1).build();
    Partition open = partition(OPEN, "n1", "n2").priorityTier(5).build();
    cluster.configure(config -> config.release(release).partitions(List.of(main, open)));
    JobId id = cluster.accepted(Fixture.batch().priorityAsked(0));
    cluster.update(id, JobChanges.builder().partitions("main,open"));
    assertEquals(PartitionName.of(first), cluster.job(id).request().partitions().getFirst());
    assertEquals(PartitionName.of(current), cluster.job(id).partition());
  }

  @Test
  void aJobIsTriedInNoPartitionBeforeItsReservation() {
    emulate("26.05");
    ReservationChanges later =
        ReservationChanges.builder()
            .name("later")
            .users("alice")
            .nodes("n1")
            .start(cluster.now().plusSeconds(3600))
            .durationMinutes(60)
            .build();
    cluster.createReservation(later);
    JobId id =
        cluster.accepted(
            Fixture.batch().userName("alice").reservation("later").partitions(List.of(MAIN, OPEN)));
    emulate("26.05");
    cluster.schedule();
    assertEquals(JobReason.RESERVATION, cluster.job(id).reason());
    assertEquals(MAIN, cluster.job(id).partition());
  }

  @Test
  void aTrialInAllPartitionsLeavesTheFirstOneFirst() {
    emulate("22.05");
    cluster.configure(config -> config.enforcePartLimits(1));
    JobId id = cluster.accepted(Fixture.batch().partitions(List.of(MAIN, OPEN)));
    cluster.schedule();
    assertEquals(MAIN, cluster.job(id).partition());
  }

  @ParameterizedTest
  @CsvSource({"22.05, open", "26.05, main"})
  void onlyOldReleasesNameFirstThePartitionThatFits(String release, String first) {
    emulate(release);
    JobId id =
        cluster.accepted(Fixture.batch().excludedNodes("n1").partitions(List.of(MAIN, OPEN)));
    assertEquals(first, cluster.job(id).request().partitions().get(0).value());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 'tight,open', true",
    "22.05, 'open,tight', false",
    "26.05, 'tight,open', false",
    "26.05, 'open,tight', true"
  })
  void oneOfTheNewPartitionsJudgesAnUpdate(String release, String names, boolean warns) {
    emulate(release);
    JobId id = cluster.accepted(Fixture.batch());
    assertEquals(
        warns
            ? new Reply.Accepted(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE)
            : Reply.ACCEPTED,
        cluster.update(id, JobChanges.builder().partitions(names)));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, tight, open, 3600, true",
    "22.05, open, tight, 3600, false",
    "26.05, tight, open, 3600, false",
    "26.05, open, tight, 3600, true",
    "22.05, tight, open, 0, false",
    "26.05, tight, open, 0, false",
    "26.05, open, tight, 0, false"
  })
  void theLastVisitedPartitionJudgesOtherUpdates(
      String release, String first, String second, long delay, boolean warns) {
    emulate(release);
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .beginTime(cluster.now().plusSeconds(delay))
                .partitions(List.of(PartitionName.of(first), PartitionName.of(second))));
    assertEquals(
        warns
            ? new Reply.Accepted(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE)
            : Reply.ACCEPTED,
        cluster.update(id, JobChanges.builder().comment("x")));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 0, false, open, open",
    "24.11, 0, false, main, open",
    "24.11, 0, true, open, main",
    "24.11, 1, true, main, main"
  })
  void aDeferredJobStaysInThePartitionThatWasVisitedLast(
      String release, int enforced, boolean held, String current, String namedFirst) {
    List<Partition> partitions =
        List.of(
            partition(MAIN, "n1").build(),
            partition(OPEN, "n2").priorityTier(2).defaultMemoryMiB(50).build());
    cluster.configure(
        config -> config.release(release).partitions(partitions).enforcePartLimits(enforced));
    JobRequest.Builder request =
        Fixture.batch().partitions(List.of(MAIN, OPEN)).memoryMiB(NoVal.NO_VAL64);
    JobId id =
        cluster.accepted(
            held ? request.priorityAsked(0) : request.beginTime(cluster.now().plusSeconds(60)));
    assertEquals(enforced == 0 ? 50 : 100, cluster.job(id).request().memoryMiB());
    assertEquals(current, cluster.job(id).partition().value());
    assertEquals(namedFirst, cluster.job(id).request().partitions().get(0).value());
  }

  @Test
  void enforcedLimitsRefuseAJobThatFitsOnlyAPartitionThatDeniesIt() {
    emulate("24.11");
    cluster.configure(config -> config.enforcePartLimits(2));
    Reply reply =
        cluster.submit(
            Fixture.batch().excludedNodes("n1").partitions(List.of(MAIN, TIGHT)).build());
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, reply).error());
  }

  @ParameterizedTest
  @CsvSource({"22.05, ESLURM_INVALID_TIME_LIMIT", "24.11, ESLURM_REQUESTED_NODES_NOT_IN_PARTITION"})
  void newReleasesReportTheErrorOfTheHighestTier(String release, SlurmError error) {
    List<Partition> partitions =
        List.of(
            partition(MAIN, "n1").maxTimeMinutes(5).build(),
            partition(OPEN, "n2").priorityTier(2).build());
    cluster.configure(
        config -> config.release(release).partitions(partitions).enforcePartLimits(1));
    assertEquals(
        Reply.rejected(error),
        cluster.submit(
            Fixture.batch()
                .timeLimitMinutes(10)
                .requiredNodes("n1")
                .partitions(List.of(MAIN, OPEN))
                .build()));
  }

  @Test
  void aRepeatedPartitionCountsOnce() {
    emulate("24.11");
    JobId id = cluster.accepted(Fixture.batch().partitions(List.of(MAIN, OPEN, MAIN)));
    assertEquals(List.of(MAIN, OPEN), cluster.job(id).request().partitions());
  }
}
