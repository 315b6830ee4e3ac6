package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job at a limit shows the priority and MaxTime of the last partition that queues it. */
final class LimitedTurnsTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  @ParameterizedTest
  @CsvSource({
    "22.05, 10, , low",
    "24.11, 10, , low",
    "26.05, 10, , low",
    "24.11, 90, , middle",
    "24.11, 10, a:9, low",
    "24.11, 90, a:9, middle"
  })
  void aTurnAtALimitCountsAsATry(String release, long minutes, String licenses, String expected) {
    List<Partition> partitions =
        List.of(partition("high", 3, 120), partition("middle", 2, 120), partition("low", 1, 60));
    cluster.configure(config -> config.release(release).partitions(partitions));
    limited.account(account -> account.groupJobs(licenses == null ? 1 : 2));
    List<PartitionName> names = Stream.of("high", "middle", "low").map(PartitionName::of).toList();
    var request = Fixture.batch().partitions(names).timeLimitMinutes(minutes).licenses(licenses);
    JobId blocker = cluster.accepted(request);
    cluster.schedule();
    JobId id = cluster.accepted(request);
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(PartitionName.of(expected), cluster.job(id).partition());
    assertEquals(List.of(), cluster.schedule().waits());

    cluster.end(blocker, 0);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(names.get(0), cluster.job(id).partition());
  }

  private Partition partition(String name, int tier, long maxMinutes) {
    return cluster.state().config().partitions().get(0).toBuilder()
        .name(PartitionName.of(name))
        .priorityTier(tier)
        .maxTimeMinutes(maxMinutes)
        .build();
  }
}
