package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Preemption by QOS under sched/builtin, on one node of four cores. */
final class PreemptorsInOrderTest {
  private static final QosId NORMAL = QosId.of(1);
  private static final QosId URGENT = QosId.of(2);

  private final TieredCluster site = new TieredCluster(1);
  private final Fixture cluster = site.cluster;

  @ParameterizedTest
  @CsvSource({"22.05, PENDING", "24.11, RUNNING"})
  void inOrderOfSubmissionAPreemptorOvertakesNobody(String release, JobState expected) {
    configure(release);
    planned(NORMAL, job(1));
    planned(NORMAL, job(4));
    assertEquals(expected, cluster.job(planned(URGENT, job(1))).state());
  }

  @Test
  void inOrderOfSubmissionAPreemptorEndsNoJobBeforeItsTurn() {
    configure("22.05");
    planned(NORMAL, job(4));
    planned(NORMAL, job(4));
    planned(URGENT, job(4));
    assertEquals(List.of(), site.victims());
  }

  @Test
  void anOlderJobDoesNotTakeTheRoomThatAPreemptorHasCleared() {
    configure("22.05");
    JobId victim = planned(NORMAL, job(4));
    planned(NORMAL, job(4).beginTime(cluster.now().plusSeconds(30)));
    JobId urgent = planned(URGENT, job(4));
    site.passMinute();
    assertEquals(JobState.RUNNING, cluster.job(urgent).state());
    assertEquals(List.of(victim), site.victims());
  }

  private void configure(String release) {
    site.change("high", partition -> partition.priorityTier(1));
    cluster.configure(config ->
        config
            .release(release)
            .schedulerType("sched/builtin")
            .parameters(Fixture.parameters("PreemptType=preempt/qos")));
    List<Qos> all =
        List.of(
            Qos.builder().id(NORMAL).name("normal").build(),
            Qos.builder().id(URGENT).name("urgent").preempts(List.of(NORMAL)).build());
    cluster.apply(AccountingChanged.builder().time(cluster.now()).qos(all).build());
  }

  private static JobRequest.Builder job(int cpus) {
    return TieredCluster.job("low", cpus);
  }

  private JobId planned(QosId qos, JobRequest.Builder request) {
    Job job = cluster.job(cluster.accepted(request));
    cluster.show(state -> state.with(job.toBuilder().qosId(qos).build()));
    cluster.schedule();
    return job.id();
  }
}
