package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobState;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.query.JobHoldings;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A running job shares its nodes by the OverSubscribe of its start. */
class SharingAtStartTest {
  private final TieredCluster site = new TieredCluster(1);
  private final Fixture cluster = site.cluster;

  private void overSubscribe(int maxShare) {
    site.change("low", partition -> partition.maxShare(maxShare));
  }

  @ParameterizedTest
  @CsvSource({"1, 0x8001, 1", "0x8001, 1, 0", "0, 1, 64000", "1, 0, 1"})
  void itsResourcesKeepTheirRequirement(int atStart, int later, long requirement) {
    overSubscribe(atStart);
    JobId id = site.planned(job("low", 1));
    overSubscribe(later);
    assertEquals(
        requirement,
        JobHoldings.of(cluster.state(), cluster.job(id), Release.V26_05).nodeRequirement());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void anExclusiveJobTakesNoTurnsAfterItsPartitionForcesThem(int atStart) {
    cluster.configure(config -> config.parameters(List.of()).preemptMode(PreemptFlag.GANG.bit()));
    overSubscribe(atStart);
    site.planned(job("low", 4).memoryMiB(1).shareMode(ShareMode.ALONE));
    overSubscribe(0x8002);
    JobId later = site.planned(job("low", 4).memoryMiB(1));
    assertEquals(JobState.PENDING, cluster.job(later).state());
  }
}
