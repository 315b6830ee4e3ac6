package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The components of a heterogeneous job choose nodes in their order in the queue. */
class ComponentOrderTest {
  @ParameterizedTest
  @CsvSource({"low, 0, n2", "low, 1, n1", "high, -1, n1"})
  void theHigherComponentChoosesFirst(String partition, long lead, String node) {
    TieredCluster site = new TieredCluster(2);
    site.submitTogether(job("low", 1), job(partition, 1));
    long priority = site.cluster.job(JobId.of(1)).priority() + lead;
    Job second = site.cluster.job(JobId.of(2)).toBuilder().priority(priority).build();
    site.cluster.show(state -> state.with(second));
    site.cluster.schedule();
    assertEquals(
        NodeName.of(node), site.cluster.job(second.id()).allocation().get(0).nodes().get(0).node());
  }

  @ParameterizedTest
  @CsvSource({"1, 100, high", "1, 10, low", "1, 1, low", "2, 1, high", "0, 100, low"})
  void aComponentTriesItsPartitionsByTierAndThenByItsPriorityThere(
      int tier, int factor, String expected) {
    TieredCluster site = weighingPartitions(tier, factor);
    site.submitTogether(in("low", "high"), in("low", "high"));
    site.cluster.schedule();
    for (Job job : site.cluster.state().jobs().values()) {
      assertEquals(JobState.RUNNING, job.state());
      assertEquals(PartitionName.of(expected), job.partition());
    }
  }

  @ParameterizedTest
  @CsvSource({"low, high", "high, low"})
  void aComponentRanksWithThePriorityOfItsBestPartition(String first, String second) {
    TieredCluster site = weighingPartitions(1, 100);
    site.submitTogether(in("low"), in(first, second));
    site.cluster.schedule();
    assertEquals(
        NodeName.of("n1"), site.cluster.job(JobId.of(2)).allocation().get(0).nodes().get(0).node());
  }

  @ParameterizedTest
  @CsvSource({"SchedulerParameters=bf_continue", "SchedulerParameters=bf_hetjob_prio=max"})
  void thatPriorityAlsoPutsTheJobBeforeOthers(String line) {
    TieredCluster site = weighingPartitions(1, 100, line);
    JobId older = site.cluster.accepted(job("low", 8));
    site.submitTogether(in("low", "high"), in("low", "high"));
    site.cluster.schedule();
    assertEquals(JobState.PENDING, site.cluster.job(older).state());
    assertEquals(JobState.RUNNING, site.cluster.job(JobId.of(2)).state());
  }

  /** The arguments are for partition high. Partition low has tier 1 and the factor 10. */
  private static TieredCluster weighingPartitions(int tier, int factor, String... lines) {
    TieredCluster site = new TieredCluster(2, lines);
    site.cluster.configure(config ->
        config
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightPartition(1000).build()));
    site.change("low", low -> low.priorityJobFactor(10));
    site.change("high", high -> high.priorityTier(tier).priorityJobFactor(factor));
    return site;
  }

  private static JobRequest.Builder in(String... partitions) {
    List<PartitionName> names = Stream.of(partitions).map(PartitionName::of).toList();
    return job(partitions[0], 1).partitions(names);
  }
}
