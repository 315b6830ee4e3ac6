package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.JobReason;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An exclusive job does not wait for a busy node of which some cores are reserved. */
final class ReservedCoresReasonTest {
  @ParameterizedTest
  @CsvSource({"n1, NODE_NOT_AVAILABLE", "n2, RESOURCES"})
  void onlyABusyNodeWithoutReservedCoresCounts(String busy, JobReason expected) {
    Fixture cluster = Fixture.withNodes(3);
    ReservationChanges cores =
        ReservationChanges.builder()
            .name("r")
            .users("alice")
            .nodes("n1")
            .coreCount(2)
            .start(cluster.now().plusSeconds(1500))
            .durationMinutes(600)
            .build();
    PartSearch.Found found = PartSearch.of(cluster.state(), cores, Longs.of(2, 0), cluster.now());
    cluster.createReservation(cores.toBuilder().parts(found.parts()).build());
    assertEquals(1, cluster.state().reservations().values().size());
    cluster.accepted(Fixture.batch().requiredNodes(busy).timeLimitMinutes(10));
    cluster.schedule();
    cluster.setNode(NodeName.of("n3"), NodeFlag.DRAIN.bit());
    JobId wide =
        cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).shareMode(0).timeLimitMinutes(60));
    cluster.schedule();
    assertEquals(expected, cluster.job(wide).reason());
  }

  @ParameterizedTest
  @CsvSource({"preempt/none, RESOURCES", "preempt/partition_prio, NODE_NOT_AVAILABLE"})
  void noNodeCountsAsBusyUnderPreemption(String type, JobReason expected) {
    Fixture cluster = Fixture.withNodes(2);
    List<Parameter> parameters =
        List.of(Parameter.builder().name("PreemptType").value(type).build());
    cluster.configure(
        config -> config.preemptMode(PreemptMode.CANCEL.bit()).parameters(parameters));
    cluster.createReservation(
        ReservationChanges.builder()
            .name("r")
            .users("alice")
            .nodes("n1")
            .start(cluster.now().plusSeconds(1500))
            .durationMinutes(600)
            .build());
    cluster.accepted(Fixture.batch().requiredNodes("n2").timeLimitMinutes(10));
    cluster.schedule();
    JobId wide =
        cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).shareMode(0).timeLimitMinutes(60));
    cluster.schedule();
    assertEquals(expected, cluster.job(wide).reason());
  }
}
