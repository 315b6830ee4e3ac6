package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs with --nodelist, on three nodes of four cores. */
final class NamedNodesTest {
  private final Fixture cluster = Fixture.withNodes(3);

  private Job givenTwoNodes(String release, long maxNodes) {
    cluster.configure(config -> config.release(release));
    JobId id = cluster.accepted(Fixture.batch().maxNodes(maxNodes));
    cluster.update(id, JobChanges.builder().requiredNodes("n1,n2"));
    cluster.schedule();
    return cluster.job(id);
  }

  @ParameterizedTest
  @CsvSource({"22.05, 2", "24.11, 1", "26.05, 1"})
  void anUpdatedListIsAChoiceOnlyInLaterReleases(String release, int nodes) {
    assertEquals(nodes, givenTwoNodes(release, 0).allocation().get(0).nodes().size());
  }

  @ParameterizedTest
  @CsvSource({"22.05, PENDING", "24.11, RUNNING"})
  void oneBusyNodeOfTheListHoldsTheJob(String release, JobState expected) {
    var _ = cluster.accepted(Fixture.batch().requiredNodes("n2").minCpus(4));
    cluster.schedule();
    assertEquals(expected, givenTwoNodes(release, 0).state());
  }

  @Test
  void moreNamedNodesThanTheJobMayHaveAreBadConstraints() {
    assertEquals(JobReason.BAD_CONSTRAINTS, givenTwoNodes("22.05", 1).reason());
  }

  @Test
  void oneListIsAChoiceForOneJobAndAPartForAnother() {
    cluster.configure(config -> config.release("24.11"));
    var _ = cluster.accepted(Fixture.batch().requiredNodes("n[1-2]"));
    JobId wide = cluster.accepted(Fixture.batch().requiredNodes("n[1-2]").minNodes(3).minCpus(3));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(wide).state());
  }

  @ParameterizedTest
  @CsvSource({"10, RUNNING", "100, PENDING"})
  void aShortJobIsBackfilledOnANodeThatAnotherAwaits(int minutes, JobState expected) {
    assertEquals(JobState.RUNNING, onFirstNode(1, 60).state());
    assertEquals(JobState.PENDING, onFirstNode(4, 60).state());
    assertEquals(expected, onFirstNode(1, minutes).state());
  }

  private Job onFirstNode(int cpus, int minutes) {
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .requiredNodes("n1")
                .memoryMiB(1)
                .minCpus(cpus)
                .maxNodes(1)
                .timeLimitMinutes(minutes));
    cluster.schedule();
    return cluster.job(id);
  }

  @Test
  void anAwaitedNodeIsTakenFromThoseLeftOnlyOnce() {
    cluster.setNode(NodeName.of("n3"), NodeFlag.DRAIN.bit());
    Partition main = cluster.state().config().partitions().get(0);
    BlockedPartitions blocked = new BlockedPartitions(cluster.state());
    assertEquals(2, blocked.nodesLeft(main));
    blocked.block(Fixture.batch().requiredNodes("n1").build(), main, true);
    assertEquals(1, blocked.nodesLeft(main));
    blocked.block(Fixture.batch().requiredNodes("n1,n3").minNodes(2).build(), main, true);
    assertEquals(1, blocked.nodesLeft(main));
  }

  @ParameterizedTest
  @CsvSource({"sched/backfill, n3", "sched/builtin, n1"})
  void aJobBeyondMaxNodesKeepsItsNodesOnlyIfBackfillCanUseThem(String scheduler, String node) {
    Partition narrow = cluster.state().config().partitions().get(0).toBuilder().maxNodes(1).build();
    cluster.configure(config -> config.schedulerType(scheduler).partitions(List.of(narrow)));
    JobId wide = cluster.accepted(Fixture.batch().requiredNodes("n[1-2]").minNodes(2).minCpus(2));
    JobId anywhere = cluster.accepted(Fixture.batch());
    assertEquals(JobState.RUNNING, onFirstNode(1, 10).state());
    assertEquals(node, cluster.job(anywhere).batchHost().value());
    assertEquals(JobReason.PARTITION_NODE_LIMIT, cluster.job(wide).reason());
  }
}
