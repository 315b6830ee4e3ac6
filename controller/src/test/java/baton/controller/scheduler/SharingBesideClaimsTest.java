package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A preemptor claims half of n1 and n2, and waits for its victim on n1. A later job wants n2. A
 * plus is --oversubscribe.
 */
final class SharingBesideClaimsTest {
  private final TieredCluster site = new TieredCluster(2);
  private final Fixture cluster = site.cluster;

  private Partition.Builder partition(String name, int tier, int maxShare) {
    return Partition.builder()
        .name(PartitionName.of(name))
        .members(cluster.state().order().names())
        .priorityTier(tier)
        .maxShare(maxShare);
  }

  private static JobRequest.Builder request(String where, int cpus) {
    return job(where.replace("+", ""), cpus)
        .memoryMiB(10)
        .shareMode(where.endsWith("+") ? ShareMode.SHARED : ShareMode.UNSET);
  }

  @ParameterizedTest
  @CsvSource({
    // it would take cores that the preemptor could not share with it
    "26.05, one, off, 4, PENDING",
    "26.05, two, off, 4, PENDING",
    "26.05, one, off, 2, RUNNING",
    "26.05, one, two, 4, RUNNING",
    "26.05, off, one, 4, PENDING",
    // it would keep the preemptor off the node
    "26.05, one, plain, 2, PENDING",
    "26.05, one, low, 2, PENDING",
    "26.05, yes+, yes, 2, PENDING",
    "22.05, plain, yes, 2, PENDING",
    "26.05, plain, yes, 2, RUNNING",
    "26.05, plain, plain, 2, RUNNING"
  })
  void aLaterJobLeavesThePreemptorItsRoom(
      String release, String first, String second, int cpus, JobState meanwhile) {
    List<Partition> partitions =
        List.of(
            partition("low", 1, 1).graceTimeSeconds(90).build(),
            partition("one", 2, 0x8001).build(),
            partition("two", 2, 0x8002).build(),
            partition("yes", 2, 2).build(),
            partition("plain", 2, 1).build(),
            partition("off", 2, 0x8001).preemptMode(PreemptMode.OFF.bit()).build());
    cluster.configure(config -> config.release(release).partitions(partitions));
    JobId victim = site.planned(request("low", 4).requiredNodes("n1"));
    JobId preemptor = site.planned(request(first, 4).minNodes(2).maxNodes(2).tasksPerNode(2));
    assertEquals(List.of(victim), site.victims());

    JobId later = site.planned(request(second, cpus).requiredNodes("n2"));
    JobState beforeGraceEnds = cluster.job(later).state();
    site.passMinute();
    site.passMinute();

    assertEquals(JobState.RUNNING, cluster.job(preemptor).state());
    assertEquals(List.of(victim), site.victims());
    assertEquals(meanwhile, beforeGraceEnds);
  }
}
