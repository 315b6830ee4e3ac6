package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.PartitionChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdatePartition;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs that could never run, and name a node that is unavailable. */
final class UnfitNamedNodesTest {
  private final Fixture cluster = Fixture.withNodes(2);

  private JobId scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private void drain() {
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
  }

  private static void reserve(Fixture cluster) {
    ReservationChanges kept =
        ReservationChanges.builder()
            .name("kept")
            .users("alice")
            .nodes("n2")
            .start(cluster.now())
            .durationMinutes(60)
            .build();
    cluster.createReservation(kept);
  }

  @Test
  void anUnfitJobIsJudgedOnlyOnceItsNamedNodeIsBack() {
    JobRequest.Builder unfit =
        Fixture.batch().requiredNodes("n2").maxNodes(1).taskCount(6).minCpus(6);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(unfit.build()));
    drain();
    JobId id = scheduled(unfit);
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
    cluster.setNode(NodeName.of("n2"), NodeFlag.UNDRAIN.bit());
    cluster.register(NodeName.of("n2"), told -> told);
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
  }

  @Test
  void anUnfitJobAlsoWaitsForAReservedNode() {
    reserve(cluster);
    JobId id = scheduled(Fixture.batch().requiredNodes("n2").maxNodes(1).taskCount(6).minCpus(6));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
  }

  @Test
  void aReservationDoesNotSpareAJobThatNamesAWrongNode() {
    Fixture three = Fixture.withNodes(3);
    JobId id = three.accepted(Fixture.batch().requiredNodes("n1,n3").minNodes(2).minCpus(2));
    three.apply(
        UpdatePartition.builder()
            .time(three.now())
            .caller(Fixture.ROOT)
            .changes(
                PartitionChanges.builder().name(three.job(id).partition()).nodes("n2,n3").build())
            .build());
    reserve(three);
    three.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, three.job(id).reason());
  }

  @ParameterizedTest
  @CsvSource({"n1, false", "n2, false", "'n1,n2', false", "n1, true", "n2, true"})
  void aJobThatExcludesANamedNodeIsHeldAtOnce(String excluded, boolean reserved) {
    Fixture three = Fixture.withNodes(3);
    if (reserved) {
      reserve(three);
    } else {
      three.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    }
    JobId id = three.accepted(Fixture.batch().requiredNodes("n1,n2").minNodes(2).minCpus(2));
    three.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, three.job(id).reason());
    exclude(three, id, excluded);
    assertEquals(JobReason.BAD_CONSTRAINTS, three.job(id).reason());
    assertEquals(0, three.job(id).priority());
    exclude(three, id, "");
    assertEquals(JobReason.NODE_NOT_AVAILABLE, three.job(id).reason());
    assertNotEquals(0, three.job(id).priority());
  }

  @Test
  void anExtraThatRulesOutANamedNodeDoesNotEndTheWaitForIt() {
    cluster.configure(config -> config.release("26.05").schedulerParameters("extra_constraints"));
    drain();
    JobId id = scheduled(Fixture.batch().requiredNodes("n2").extra("rack=a"));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
  }

  private static void exclude(Fixture cluster, JobId id, String nodes) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .changes(JobChanges.builder().excludedNodes(nodes).build())
            .build());
    cluster.schedule();
  }

  @Test
  void aNamedNodeThatIsTooSmallRefusesTheJobEvenIfDrained() {
    drain();
    JobRequest unfit = Fixture.batch().requiredNodes("n2").memoryMiB(999_999).build();
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(unfit));
  }
}
