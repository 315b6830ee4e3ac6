package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.accounting.TresAmounts;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which reason a limited job shows behind one that waits for resources. */
final class LimitsBehindOthersTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private JobId scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  @ParameterizedTest
  @CsvSource({"10, AssocGrpCpuLimit", "100000,"})
  void aLimitOnTresShowsIfBackfillHasAPlace(long minutes, String limit) {
    limited.alice(alice -> alice.groupTres(TresAmounts.of("1=13")));
    scheduled(Fixture.batch().minNodes(2).minCpus(8).timeLimitMinutes(minutes));
    scheduled(Fixture.batch().minCpus(4).timeLimitMinutes(10));
    JobId behind = scheduled(Fixture.batch().minNodes(2).minCpus(8).timeLimitMinutes(10));
    JobReason reason = cluster.job(behind).reason();
    assertEquals(limit, reason.limit());
    assertEquals(limit == null, reason == JobReason.PRIORITY);
  }

  @Test
  void aLimitBelowTheNodeCountShowsWithoutAPlace() {
    scheduled(Fixture.batch().minNodes(2).minCpus(8));
    scheduled(Fixture.batch());
    limited.alice(alice -> alice.maxTresPerJob(TresAmounts.of("4=1")));
    JobId wide = scheduled(Fixture.batch().minNodes(2).minCpus(2));
    assertEquals(JobReason.ASSOC_MAX_NODE_PER_JOB, cluster.job(wide).reason());
  }

  @Test
  void aNamedNodeThatIsDownHidesALimitOnTres() {
    limited.alice(alice -> alice.maxTresPerJob(TresAmounts.of("1=1")));
    cluster.setNode(NodeName.of("n2"), NodeState.DOWN.value());
    JobId named = scheduled(Fixture.batch().requiredNodes("n2").minCpus(2));
    cluster.schedule();
    assertEquals("ReqNodeNotAvail, UnavailableNodes:n2", cluster.job(named).stateDescription());
  }

  @Test
  void licensesShowOnlyInFront() {
    scheduled(Fixture.batch().minNodes(2).minCpus(8).licenses("a:9"));
    JobId inFront = scheduled(Fixture.batch().licenses("a"));
    scheduled(Fixture.batch());
    JobId behind = scheduled(Fixture.batch().licenses("a"));
    assertEquals(JobReason.LICENSES, cluster.job(inFront).reason());
    assertEquals(JobReason.PRIORITY, cluster.job(behind).reason());
  }
}
