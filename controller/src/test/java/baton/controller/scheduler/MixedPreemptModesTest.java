package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Parameter;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One QOS preempts two others. It suspends the jobs of one, and cancels those of the other. */
class MixedPreemptModesTest {
  private static final QosId SUSPENDED = QosId.of(1);
  private static final QosId CANCELLED = QosId.of(2);
  private static final QosId URGENT = QosId.of(3);

  private final TieredCluster site = new TieredCluster(2);
  private final Fixture cluster = site.cluster;

  private void rankFirst(QosId first) {
    Parameter type = Parameter.builder().name("PreemptType").value("preempt/qos").build();
    cluster.configure(config ->
        config
            .parameters(List.of(type))
            .preemptMode(PreemptFlag.GANG.bit() | PreemptMode.SUSPEND.bit()));
    site.change("low", partition -> partition.maxShare(OverSubscribeFlag.FORCE.bit() | 1));
    List<Qos> all =
        List.of(
            qos(SUSPENDED, first).preemptMode(PreemptMode.SUSPEND.bit()).build(),
            qos(CANCELLED, first).preemptMode(PreemptMode.CANCEL.bit()).build(),
            qos(URGENT, first).preempts(List.of(SUSPENDED, CANCELLED)).build());
    cluster.apply(AccountingChanged.builder().time(cluster.now()).qos(all).build());
  }

  private static Qos.Builder qos(QosId id, QosId first) {
    return Qos.builder().id(id).name("q" + id).priority(id.equals(first) ? 1 : 2);
  }

  private JobId planned(QosId qos, JobRequest.Builder request) {
    Job job = cluster.job(cluster.accepted(request.memoryMiB(1)));
    cluster.show(state -> state.with(job.toBuilder().qosId(qos).build()));
    cluster.schedule();
    return job.id();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFirstCandidateDecidesWhetherJobsEnd(boolean cancelledFirst) {
    rankFirst(cancelledFirst ? CANCELLED : SUSPENDED);
    planned(SUSPENDED, job("low", 4).requiredNodes("n1"));
    JobId inTheWay = planned(CANCELLED, job("low", 4).requiredNodes("n2"));
    planned(URGENT, job("low", 4).requiredNodes("n2"));
    assertEquals(cancelledFirst ? List.of(inTheWay) : List.of(), site.victims());
  }

  @Test
  void aJobOutsideThePartitionIsNoCandidate() {
    rankFirst(SUSPENDED);
    planned(SUSPENDED, job("high", 4).requiredNodes("n1"));
    site.change("low", partition -> partition.members(partition.members().subList(1, 2)));
    JobId inTheWay = planned(CANCELLED, job("low", 4));
    planned(URGENT, job("low", 4));
    assertEquals(List.of(inTheWay), site.victims());
  }

  @Test
  void noJobEndsIfAnotherOfThePartitionMustBeSuspendedToo() {
    rankFirst(CANCELLED);
    planned(SUSPENDED, job("low", 2).requiredNodes("n1"));
    planned(CANCELLED, job("low", 2).requiredNodes("n1"));
    planned(URGENT, job("low", 4).requiredNodes("n1"));
    assertEquals(List.of(), site.victims());
  }
}
