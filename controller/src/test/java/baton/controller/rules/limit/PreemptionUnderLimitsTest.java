package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Eight jobs fill the cluster. Four more may preempt them by QOS, as far as limits allow. */
class PreemptionUnderLimitsTest {
  private static final QosId HIGH = QosId.of(1);
  private static final QosId LOW = QosId.of(2);

  private final LimitedCluster site = new LimitedCluster();
  private final Fixture cluster = site.cluster;

  @BeforeEach
  void fill() {
    Parameter byQos = Parameter.builder().name("PreemptType").value("preempt/qos").build();
    site.configure(config ->
            config
                .preemptMode(PreemptMode.CANCEL.bit())
                .parameters(List.of(Fixture.SLURMDBD, byQos)))
        .alice(alice -> alice.qos(List.of(HIGH, LOW)))
        .qos(qos -> qos.preempts(List.of(LOW)));
    for (int i = 0; i < 8; i++) {
      cluster.accepted(Fixture.batch().qos("ofmain"));
    }
    assertEquals(8, cluster.schedule().starts().size());
    for (int i = 0; i < 4; i++) {
      cluster.accepted(Fixture.batch().qos("normal"));
    }
  }

  private void assertReplaced(int jobs) {
    settle();
    assertEquals(jobs, count(LOW, JobState.PREEMPTED));
    assertEquals(jobs, count(HIGH, JobState.RUNNING));
  }

  private void settle() {
    for (int round = 0; round < 4; round++) {
      cluster.schedule();
      cluster.pass(60);
      cluster.schedule();
      for (Job job : cluster.state().jobs().values()) {
        for (NodeName node : job.completingNodes()) {
          cluster.apply(
              EpilogCompleted.builder().time(cluster.now()).jobId(job.id()).node(node).build());
          cluster.schedule();
        }
      }
    }
  }

  private long count(QosId qos, JobState state) {
    return cluster.state().jobs().values().stream()
        .filter(job -> job.qosId().equals(qos) && job.state() == state)
        .count();
  }

  @Test
  void claimsCountAgainstTheLimitOfTheirQos() {
    site.qos(qos -> qos.groupJobs(2));
    assertReplaced(2);
  }

  @Test
  void aLimitThatTheVictimsFillIsNoReasonToPreempt() {
    site.account(account -> account.groupJobs(8));
    assertReplaced(0);
  }

  @Test
  void aJobThatAnOperatorHasFreedPreemptsBehindItsHeldTwin() {
    List.copyOf(cluster.state().pendingJobs())
        .forEach(job -> update(job.id(), JobChanges.builder().priority(0)));
    site.qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=3")));
    cluster.accepted(Fixture.batch().qos("normal").shareMode(0).maxCpus(4));
    JobId freed = cluster.accepted(Fixture.batch().qos("normal").shareMode(0));
    update(freed, JobChanges.builder().minCpus(1).maxCpus(4));
    cluster.schedule();
    assertEquals(4, count(LOW, JobState.PREEMPTED));
  }

  /** Once its twin has the free cores, the limit holds it, and it could not keep a cleared room. */
  @Test
  void aJobThatOnlyFreeNodesKeepWithinALimitPreemptsNobody() {
    List.copyOf(cluster.state().pendingJobs())
        .forEach(job -> update(job.id(), JobChanges.builder().priority(0)));
    for (NodeName node : cluster.state().nodes().keys()) {
      List.copyOf(cluster.state().holdingsOn(node)).stream()
          .limit(2)
          .forEach(held -> cluster.end(held.jobId(), 0));
    }
    site.qos(qos -> qos.maxTresPerNode(TresAmounts.of("1=2")));
    for (int i = 0; i < 2; i++) {
      cluster.accepted(Fixture.batch().qos("normal").taskCount(4).minCpus(4));
    }
    for (int i = 0; i < 4; i++) {
      cluster.accepted(Fixture.batch().qos("ofmain"));
    }
    settle();
    assertEquals(1, count(HIGH, JobState.RUNNING));
    assertEquals(0, count(LOW, JobState.PREEMPTED));
  }

  private void update(JobId id, JobChanges.Builder changes) {
    UpdateJob.Builder update = UpdateJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    cluster.apply(update.jobId(id).changes(changes.build()).build());
  }

  @Test
  void aSpentLimitDoesNotEndAGraceTime() {
    Qos.Builder low = cluster.state().accounting().qos().require(LOW).toBuilder();
    change(low.graceSeconds(100));
    cluster.schedule();
    change(low.groupWallMinutes(0));
    cluster.pass(99);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(4, count(LOW, JobState.TIMEOUT));
    assertFalse(new MinutesWatch().areSpent(cluster.state(), cluster.now()));
    cluster.pass(1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(4, count(LOW, JobState.PREEMPTED));
  }

  private void change(Qos.Builder qos) {
    cluster.apply(
        AccountingChanged.builder().time(cluster.now()).qos(List.of(qos.build())).build());
  }

  @Test
  void eachVictimMakesRoomUnderACommonLimit() {
    site.account(account -> account.groupJobs(9));
    assertReplaced(4);
  }
}
