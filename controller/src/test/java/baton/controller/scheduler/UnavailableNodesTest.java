package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reasons of jobs behind one that waits for resources, on two full nodes. */
final class UnavailableNodesTest {
  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void fill() {
    for (int i = 0; i < 3; i++) {
      scheduled(Fixture.batch().minCpus(4).maxNodes(1));
    }
  }

  private JobId scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private void drain() {
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
  }

  @Test
  void aNewJobNamesTheNodesThatItLacks() {
    drain();
    JobId wide = scheduled(Fixture.batch().minNodes(2).minCpus(2));
    JobId named = scheduled(Fixture.batch().requiredNodes("n2"));
    JobId small = scheduled(Fixture.batch());
    assertEquals("ReqNodeNotAvail, UnavailableNodes:n2", cluster.job(wide).stateDescription());
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(named).reason());
    assertEquals(JobReason.PRIORITY, cluster.job(small).reason());
  }

  @Test
  void soDoesAnUnfitJobThatNamesOne() {
    drain();
    JobId id = scheduled(Fixture.batch().requiredNodes("n2").maxNodes(1).taskCount(6).minCpus(6));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "second, main, 0, NODE_NOT_AVAILABLE",
    "main, second, 0, PRIORITY",
    "main, second, 1, NODE_NOT_AVAILABLE"
  })
  void ofSeveralPartitionsThoseOfTheSubmissionCount(
      String first, String next, int enforced, JobReason reason) {
    Partition main = cluster.state().config().partitions().get(0);
    Partition second =
        main.toBuilder()
            .name(PartitionName.of("second"))
            .members(List.of(NodeName.of("n2")))
            .flags(0)
            .build();
    cluster.configure(
        config -> config.partitions(List.of(main, second)).enforcePartLimits(enforced));
    drain();
    scheduled(Fixture.batch().partitions(List.of(second.name())));
    List<PartitionName> both = List.of(PartitionName.of(first), PartitionName.of(next));
    JobId id = cluster.accepted(Fixture.batch().partitions(both));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(reason, cluster.job(id).reason());
    }
  }

  @Test
  void anOlderJobKeepsItsReason() {
    JobId wide = scheduled(Fixture.batch().minNodes(2).minCpus(2));
    drain();
    cluster.schedule();
    assertEquals(JobReason.PRIORITY, cluster.job(wide).reason());
  }

  @Test
  void anUpdatedJobIsOnlyBehindOthers() {
    drain();
    JobId wide = scheduled(Fixture.batch().minNodes(2).minCpus(2));
    cluster.update(wide, JobChanges.builder().comment("new"));
    cluster.schedule();
    assertEquals(JobReason.PRIORITY, cluster.job(wide).reason());
  }

  @Test
  void theTextStaysWhileTheJobIsBehindOthers() {
    drain();
    JobId wide = scheduled(Fixture.batch().minNodes(2).minCpus(2));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    cluster.schedule();
    assertEquals("ReqNodeNotAvail, UnavailableNodes:n2", cluster.job(wide).stateDescription());
  }

  @Test
  void anExclusiveJobBlamesTheBusyNodeFirst() {
    drain();
    JobId wide = scheduled(Fixture.batch().minNodes(2).minCpus(2).shareMode(0));
    assertEquals(JobReason.PRIORITY, cluster.job(wide).reason());
  }
}
