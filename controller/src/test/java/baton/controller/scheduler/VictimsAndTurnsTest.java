package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under CANCEL,GANG and FORCE:2, a QOS ends jobs for their memory, but not for their cores. */
class VictimsAndTurnsTest {
  private static final QosId LOW = QosId.of(1);
  private static final QosId HIGH = QosId.of(2);

  private TieredCluster site;
  private Fixture cluster;

  private void site(int nodes, int graceSeconds) {
    site = new TieredCluster(nodes);
    cluster = site.cluster;
    Parameter type = Parameter.builder().name("PreemptType").value("preempt/qos").build();
    cluster.configure(config ->
        config
            .parameters(List.of(type))
            .maxJobCount(1_000_000)
            .preemptMode(PreemptFlag.GANG.bit() | PreemptMode.CANCEL.bit()));
    site.change("low", partition -> partition.maxShare(OverSubscribeFlag.FORCE.bit() | 2));
    List<Qos> all =
        List.of(
            Qos.builder().id(LOW).name("low").graceSeconds(graceSeconds).build(),
            Qos.builder().id(HIGH).name("high").preempts(List.of(LOW)).build());
    cluster.apply(AccountingChanged.builder().time(cluster.now()).qos(all).build());
  }

  private JobRequest.Builder asking(int cpus, int eighthsOfMemory) {
    long memoryMiB = cluster.state().config().nodes().get(0).realMemoryMiB();
    return job("low", cpus).memoryMiB(memoryMiB * eighthsOfMemory / 8);
  }

  private JobId accepted(QosId qos, JobRequest.Builder request) {
    Job job = cluster.job(cluster.accepted(request));
    cluster.show(state -> state.with(job.toBuilder().qosId(qos).build()));
    return job.id();
  }

  private JobId planned(QosId qos, JobRequest.Builder request) {
    JobId id = accepted(qos, request);
    cluster.schedule();
    return id;
  }

  /** The longer grace time outlasts the pause between two waves of victims. */
  @ParameterizedTest
  @ValueSource(ints = {0, 150})
  void aJobThatOnlyHoldsCoresTakesTurnsWithThePreemptor(int graceSeconds) {
    site(1, graceSeconds);
    JobId large = planned(LOW, asking(1, 6));
    JobId small = planned(LOW, asking(3, 1));
    JobId high = planned(HIGH, asking(4, 4));
    for (int minute = 0; minute < 4; minute++) {
      site.passMinute();
    }
    assertEquals(List.of(large), site.victims());
    assertEquals(
        List.of(JobState.RUNNING, JobState.SUSPENDED),
        Stream.of(small, high).map(id -> cluster.job(id).state()).sorted().toList());
  }

  @Test
  void theFirstCandidateGoesAlthoughALaterOneWouldLeaveIdleCores() {
    site(2, 0);
    JobId first = planned(LOW, asking(1, 6).requiredNodes("n1"));
    planned(HIGH, asking(3, 1).requiredNodes("n1"));
    planned(LOW, asking(4, 6).requiredNodes("n2"));
    planned(HIGH, asking(4, 4));
    assertEquals(List.of(first), site.victims());
  }

  @Test
  void theRoomHasTheCoresOfTheVictimIfTheySuffice() {
    site(1, 150);
    planned(HIGH, asking(3, 1));
    JobId large = planned(LOW, asking(1, 6));
    JobId high = planned(HIGH, asking(1, 4));
    assertEquals(
        NodeResources.heldBy(cluster.job(large).allocation().get(0).nodes().get(0)).cores(),
        NodeResources.heldBy(cluster.job(high).clearedRooms().get(0).nodes().get(0)).cores());
  }

  @Test
  void aLowerTierThatCannotTakeTurnsGetsItsGraceTime() {
    site(1, 150);
    JobId large = planned(LOW, asking(1, 6));
    JobId small = planned(LOW, asking(3, 1));
    planned(HIGH, asking(4, 4).partitions(List.of(PartitionName.of("high"))));
    assertEquals(List.of(large, small), site.victims());
    assertEquals(JobState.RUNNING, cluster.job(small).state());
  }

  @Test
  void manyPreemptorsEachEndOneJob() {
    int nodes = Integer.getInteger("preemption.nodes", 20);
    site(nodes, 600);
    for (int i = 1; i <= nodes; i++) {
      accepted(LOW, asking(1, 6).requiredNodes("n" + i));
      accepted(LOW, asking(3, 1).requiredNodes("n" + i));
    }
    cluster.schedule();
    for (int i = 0; i < nodes / 4; i++) {
      accepted(HIGH, asking(4, 5));
    }
    int preemptors = cluster.schedule().preemptions().size();
    assertEquals(Math.min(500, nodes / 4), preemptors);
    assertEquals(preemptors, site.victims().size());
  }
}
