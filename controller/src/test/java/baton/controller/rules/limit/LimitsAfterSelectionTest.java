package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.TresAmounts;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A limit that one selection exceeds says nothing about other jobs, nodes or time limits. */
final class LimitsAfterSelectionTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private static JobRequest.Builder wholeNode() {
    return Fixture.batch().shareMode(0).timeLimitMinutes(10);
  }

  @Test
  void aJobThatAnOperatorHasFreedPassesItsHeldTwin() {
    limited.qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=3")));
    JobId held = cluster.accepted(wholeNode().maxCpus(4));
    JobId freed = cluster.accepted(wholeNode());
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(freed)
            .changes(JobChanges.builder().minCpus(1).maxCpus(4).build())
            .build());
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_CPU_PER_JOB, cluster.job(held).reason());
    assertEquals(JobState.RUNNING, cluster.job(freed).state());
  }

  @Test
  void aLimitCountsTheCpusOfTasksThatAnUpdateHasAdded() {
    limited.configure(config -> config.release("24.11"));
    limited.qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=3")));
    JobRequest.Builder task = Fixture.batch().cpusPerTask(2).minCpusPerNode(2).minCpus(2);
    JobId grown = cluster.accepted(task.taskCount(1));
    cluster.update(grown, JobChanges.builder().taskCount(2));
    JobId next = cluster.accepted(task);
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_CPU_PER_JOB, cluster.job(grown).reason());
    assertEquals(JobState.RUNNING, cluster.job(next).state());
  }

  @Test
  void aJobWithALowerTimeMinPassesItsHeldTwin() {
    limited.qos(qos -> qos.maxTresMinutesPerJob(TresAmounts.of("1=100")));
    JobId held = cluster.accepted(wholeNode().timeLimitMinutes(500).timeMinMinutes(40));
    JobId shorter = cluster.accepted(wholeNode().timeLimitMinutes(500).timeMinMinutes(10));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(held).state());
    assertEquals(JobState.RUNNING, cluster.job(shorter).state());
  }

  @ParameterizedTest
  @CsvSource({"25, 10, RUNNING, 25", "60, 10, RUNNING, 10", "60, 40, PENDING, 60"})
  void aJobRunsForItsTimeMinIfOnlyItsWholeNodeExceedsALimit(
      int time, int least, JobState state, int minutes) {
    limited.qos(qos -> qos.maxTresMinutesPerJob(TresAmounts.of("1=100")));
    JobId id = cluster.accepted(wholeNode().timeLimitMinutes(time).timeMinMinutes(least));
    cluster.schedule();
    assertEquals(state, cluster.job(id).state());
    assertEquals(minutes, cluster.job(id).timeLimitMinutes());
  }

  @Test
  void backfillFindsAllowedNodesAmongThoseThatAHeldJobBlocks() {
    limited.qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=4")).maxWallMinutesPerJob(60));
    Partition main = cluster.state().config().partitions().get(0);
    PartitionName small = PartitionName.of("small");
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    NodeDefinition large = nodes.get(1).toBuilder().cpus(8).coresPerSocket(8).build();
    limited.configure(config ->
        config
            .nodes(List.of(nodes.get(0), large))
            .partitions(
                List.of(main, main.toBuilder().name(small).flags(0).members(List.of(N1)).build())));
    cluster.register(N2, node -> node.cpus(8).coresPerSocket(8));
    JobRequest.Builder tooLong = Fixture.batch().partitions(List.of(small)).timeLimitMinutes(90);
    submitTogether(tooLong.build(), tooLong.batch(false).script(null).build());
    List<JobId> jobs = List.of(cluster.accepted(wholeNode()), cluster.accepted(wholeNode()));
    cluster.schedule();
    assertEquals(N1, cluster.job(jobs.get(0)).batchHost());
    cluster.end(jobs.get(0), 0);
    cluster.schedule();
    assertEquals(N1, cluster.job(jobs.get(1)).batchHost());
  }

  private void submitTogether(JobRequest... requests) {
    cluster.submitTogether(
        Stream.of(requests).map(JobRequest::toBuilder).toArray(JobRequest.Builder[]::new));
  }

  @ParameterizedTest
  @CsvSource({"false, 500, 90", "true, 60, 20"})
  void jobsInAGapRunNoLongerThanLimitsHaveCounted(boolean exclusive, int time, int gap) {
    limited.qos(qos -> qos.usageFactor(1).groupTresRunMinutes(TresAmounts.of("1=100")));
    ReservationChanges all =
        ReservationChanges.builder()
            .name("upkeep")
            .users("alice")
            .nodes("ALL")
            .start(cluster.now().plusSeconds(gap * 60L))
            .durationMinutes(60)
            .build();
    cluster.createReservation(all);
    JobRequest.Builder request = exclusive ? wholeNode() : Fixture.batch();
    request.timeMinMinutes(10).timeLimitMinutes(time);
    List<JobId> jobs = List.of(cluster.accepted(request), cluster.accepted(request));
    cluster.schedule();
    assertEquals(
        List.of(10L, 10L), jobs.stream().map(id -> cluster.job(id).timeLimitMinutes()).toList());
  }
}
