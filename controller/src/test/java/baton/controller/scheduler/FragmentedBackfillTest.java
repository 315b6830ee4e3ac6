package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateNodes;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.flag.TaskDistribution;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Backfill skips the ends that free only a part of a node, if the job needs more. */
final class FragmentedBackfillTest {
  private static final int NODES = 40;
  private static final long LONG_MINUTES = 600;
  private static final int MOST_SELECTIONS = 8;

  private final Fixture cluster = Fixture.withNodes(NODES);

  static Stream<JobRequest.Builder> requests() {
    return Stream.of(
        Fixture.batch().shareMode(0),
        Fixture.batch().memoryMiB(0),
        Fixture.batch().cpusPerTask(2).minCpus(2).memoryMiB(400).memoryPerCpu(true),
        Fixture.batch().minNodes(2).maxNodes(2).taskCount(8).minCpus(8),
        Fixture.batch().minNodes(4).maxNodes(4).taskCount(13).minCpus(13),
        Fixture.batch().taskCount(121).minCpus(121),
        Fixture.batch().taskCount(81).minCpus(81).memoryMiB(250).memoryPerCpu(true));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void aJobIsPlannedWhenItsNodesHaveRoom(JobRequest.Builder request) {
    fragment();
    assertPlannedLast(cluster.accepted(request.timeLimitMinutes(60)));
  }

  @Test
  void aJobThatExcludesOtherUsersIsPlannedWhenTheyHaveLeft() {
    fragment();
    JobRequest request =
        Fixture.batch()
            .userId(Uid.of(0))
            .shareMode(ShareMode.FOR_USER)
            .timeLimitMinutes(60)
            .build();
    cluster.apply(
        SubmitJob.builder().time(cluster.now()).caller(Fixture.ROOT).request(request).build());
    assertPlannedLast(JobId.of(2 * NODES + 1));
  }

  /** Each node has three CPUs left once its short job has ended, which is a task and a half. */
  @ParameterizedTest
  @CsvSource({"22.05, 1, 20", "22.05, 3, 280", "24.11, 1, 600"})
  void cpusBeyondWholeTasksCountWhereNodesOfferThem(String release, int ofNode, long minutes) {
    cluster.configure(config -> config.release(release));
    fragment();
    JobRequest.Builder request = Fixture.batch().taskCount(41).cpusPerTask(2).minCpus(82);
    assertPlanned(cluster.accepted(request.minCpusPerNode(ofNode).timeLimitMinutes(60)), minutes);
  }

  /** Three tasks of two CPUs need a whole node, although three CPUs meet the job's minimum. */
  @Test
  void tasksThatMaxMemPerCpuHasEnlargedArePlannedWhenAllHaveRoom() {
    cluster.configure(config -> config.release("24.11"));
    fragment();
    cluster.configure(config -> config.maxMemoryMiB(100).maxMemoryPerCpu(true));
    JobRequest.Builder request = Fixture.batch().minNodes(2).maxNodes(2).taskCount(3).minCpus(3);
    request.memoryMiB(300).memoryPerCpu(false).bitFlags(RequestFlag.MEMORY_GIVEN.bit());
    assertPlannedLast(cluster.accepted(request.timeLimitMinutes(60)));
  }

  /** The nodes become free in order. The last of a is n40, and the last of b is n39. */
  @ParameterizedTest
  @CsvSource({"[a|b], 4, 390", "a*4, 4, 400", "[a*1&b*4], 5, 390", "[a*4&b*1], 5, 400"})
  void aJobIsPlannedWhenTheNodesOfItsFeaturesAreFree(String features, int nodes, long minutes) {
    setFeature("n1,n2,n3,n40", "a");
    setFeature("n4,n5,n6,n39", "b");
    for (int node = 1; node <= NODES; node++) {
      cluster.accepted(on(node).shareMode(ShareMode.ALONE).timeLimitMinutes(10L * node));
    }
    cluster.schedule();
    JobRequest.Builder request = Fixture.batch().minNodes(nodes).maxNodes(nodes).minCpus(nodes);
    assertPlanned(cluster.accepted(request.features(features).timeLimitMinutes(60)), minutes);
  }

  private void setFeature(String nodes, String feature) {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(Stream.of(nodes.split(",")).map(NodeName::of).toList())
            .features(feature)
            .featuresActive(feature)
            .build());
  }

  private void fragment() {
    for (int node = 1; node <= NODES; node++) {
      cluster.accepted(on(node).memoryMiB(300).timeLimitMinutes(LONG_MINUTES));
      cluster.accepted(on(node).timeLimitMinutes(10L * node));
    }
    cluster.schedule();
  }

  private void assertPlannedLast(JobId id) {
    assertPlanned(id, LONG_MINUTES);
  }

  private void assertPlanned(JobId id, long minutes) {
    Plan plan = cluster.schedule();
    assertEquals(
        Duration.ofMinutes(minutes),
        Duration.between(cluster.now(), cluster.job(id).expectedStart()));
    assertTrue(plan.tried() <= MOST_SELECTIONS, plan.tried() + " selections");
  }

  @Test
  void anIdleNodeHasAllItsMemoryUnderGangScheduling() {
    cluster.configure(RandomSite.GANG::configure);
    JobId id = cluster.accepted(Fixture.batch().memoryMiB(0));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aListOfNodesNeedsOnlyTheCpusOfItsTasks() {
    cluster.configure(config -> config.release("24.11"));
    cluster.accepted(on(1).timeLimitMinutes(LONG_MINUTES));
    cluster.accepted(on(2).timeLimitMinutes(LONG_MINUTES));
    cluster.accepted(Fixture.batch().minNodes(NODES).shareMode(0).timeLimitMinutes(LONG_MINUTES));
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .taskDistribution(TaskDistribution.ARBITRARY)
                .requiredNodes("n1,n2")
                .minNodes(2)
                .maxNodes(2)
                .taskCount(2)
                .minCpus(2)
                .timeLimitMinutes(60));
    cluster.update(id, JobChanges.builder().minCpus(8));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  private static JobRequest.Builder on(int node) {
    return Fixture.batch().requiredNodes("n" + node).maxNodes(1);
  }
}
