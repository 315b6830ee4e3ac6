package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.fault.Failures;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.protocol.message.JobInfo;
import baton.protocol.message.NodeInfo;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fields that slurmctld shows, and that were empty as soon as Baton ran the cluster. */
final class ShownAfterTakeoverTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(2);

  private Requester root() {
    return new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, cluster.now());
  }

  private NodeInfo node(int place) {
    return NodeAnswers.all(cluster.state(), root(), new Failures()).nodes().get(place);
  }

  private JobInfo shown(Job job) {
    return JobView.of(cluster.state().with(job), job, root());
  }

  @Test
  void aNodeNamesItsReservation() {
    cluster.createReservation(
        ReservationChanges.builder()
            .name("course")
            .users("alice")
            .nodes("n1")
            .start(cluster.now())
            .durationMinutes(60)
            .build());
    cluster.pass(1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals("course", node(0).reservationName());
    assertNull(node(1).reservationName());
  }

  @Test
  void aBlockThatAnEarlierTakeoverStoredIsNotShown() {
    Node node = cluster.state().nodes().require(N1);
    Node stored = node.toBuilder().flags(node.flags() | NodeFlag.BLOCKED.bit()).build();
    NodeInfo shown =
        NodeAnswers.all(cluster.state().with(stored), root(), new Failures()).nodes().getFirst();
    assertEquals(node(0).nodeState(), shown.nodeState());
  }

  @Test
  void aNodeNamesItsInstance() {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .instanceId("i-1")
            .instanceType("big")
            .build());
    assertEquals("i-1", node(0).instanceId());
    assertEquals("big", node(0).instanceType());
  }

  @Test
  void aNodeTellsWhatItBecomesAfterItsReboot() {
    long down = NodeState.DOWN.value();
    cluster.show(
        state -> state.with(state.nodes().require(N1).toBuilder().nextState(down).build()));
    assertEquals(down, node(0).nextState());
  }

  @Test
  void aJobNamesItsAssociation() {
    Job job = cluster.job(cluster.accepted(Fixture.batch()));
    assertEquals(
        6, shown(job.toBuilder().associationId(AssociationId.of(6)).build()).associationId());
  }

  @Test
  void aJobThatRunsOnWhatItPrefersShowsThatAsItsFeatures() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    Job job = cluster.job(id);
    Job.Builder asked =
        job.toBuilder()
            .request(job.request().toBuilder().features("fast&ssd").prefer("ssd").build());
    assertEquals("fast&ssd", shown(asked.build()).features());
    assertEquals("ssd", shown(asked.preferred(true).build()).features());
  }

  @Test
  void aRunningJobKeepsItsPriorityInEachPartition() {
    cluster.configure(config -> config.priorityType("priority/multifactor"));
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    Job job = cluster.job(id);
    List<PartitionName> both = List.of(job.partition(), PartitionName.of("long"));
    JobInfo info =
        shown(
            job.toBuilder()
                .priority(700)
                .request(job.request().toBuilder().partitions(both).build())
                .build());
    assertEquals("main,long", info.priorityArrayNames());
    assertEquals(Longs.of(700, 700), info.priorityArray());
  }

  @Test
  void aFloatingReservationMarksItsNodesUntilItsFirstEnd() {
    ReservationChanges floating =
        ReservationChanges.builder()
            .name("ahead")
            .users("alice")
            .nodes("n1")
            .flags(ReservationFlag.FLOATING.bit())
            .start(cluster.now().plusSeconds(600))
            .durationMinutes(10)
            .build();
    cluster.createReservation(floating);
    assertEquals("ahead", node(0).reservationName());
    cluster.pass(1200);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertNull(node(0).reservationName());
  }
}
