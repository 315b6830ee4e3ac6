package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.SignalJob;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.scheduler.Plan;
import baton.protocol.type.JobId;
import java.util.List;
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

  @ParameterizedTest
  @CsvSource({"'', RUNNING", "assoc_limit_stop, PENDING"})
  void aLimitMayStopSmallerJobs(String options, JobState small) {
    limited.qos(qos -> qos.groupTres(TresAmounts.of("1=4")));
    limited.configure(config -> config.schedulerParameters(options));
    JobId first = scheduled(Fixture.batch().timeLimitMinutes(30));
    JobId large = scheduled(Fixture.batch().minCpus(4).timeLimitMinutes(30));
    assertEquals(small, cluster.job(scheduled(Fixture.batch().timeLimitMinutes(5))).state());
    assertEquals("QOSGrpCpuLimit", cluster.job(large).reason().limit());
    cluster.end(first, 0);
    cluster.schedule();
    assertEquals(small == JobState.PENDING, cluster.job(large).state() == JobState.RUNNING);
  }

  @ParameterizedTest
  @CsvSource({"bf_max_job_assoc=2, true", "bf_max_job_assoc=1, false"})
  void anAssociationGetsLimitedSlots(String options, boolean planned) {
    limited.configure(config -> config.schedulerParameters(options));
    JobRequest.Builder all = Fixture.batch().minNodes(2).minCpus(8).timeLimitMinutes(10);
    scheduled(all);
    scheduled(all);
    assertEquals(planned, cluster.job(scheduled(all)).expectedStart() != null);
  }

  @Test
  void aLimitStopsSmallerJobsWhileNodesCleanUp() {
    limited.qos(qos -> qos.groupTres(TresAmounts.of("1=4")));
    limited.configure(config -> config.schedulerParameters("assoc_limit_stop"));
    scheduled(Fixture.batch().requiredNodes("n1").timeLimitMinutes(30));
    JobId ending = scheduled(Fixture.batch().requiredNodes("n2").timeLimitMinutes(30));
    cluster.sendLaunch(ending);
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(ending)
            .signal(9)
            .build());
    Plan earlier = cluster.schedule();
    cluster.accepted(Fixture.batch().minCpus(4).maxNodes(1).timeLimitMinutes(30));
    JobId small = cluster.accepted(Fixture.batch().timeLimitMinutes(5));
    assertEquals(List.of(), earlier.sequel().add(cluster.state(), List.of(small)).starts());
    assertEquals(List.of(), cluster.schedule().starts());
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
