package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.protocol.type.JobId;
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
}
