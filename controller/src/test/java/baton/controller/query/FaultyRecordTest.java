package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.OneNode;
import baton.controller.fault.Failure;
import baton.controller.fault.Failures;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeGroups;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.StateIndex;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.PartitionInfo;
import baton.protocol.message.ReservationInfo;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A record that nobody expects is shown with little, or not; everybody else is shown. */
final class FaultyRecordTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
  private static final Requester ROOT =
      new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, NOW);

  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final Failures failures = new Failures();
  private ClusterState state;

  @BeforeEach
  void startCluster() {
    new OneNode(log, time, 4).join();
    state = log.state();
  }

  private List<Object> failed() {
    return failures.all().stream().map(Failure::subject).toList();
  }

  @Test
  void aNode() {
    ClusterState odd = withAHolderWhoIsGone();
    List<NodeInfo> nodes = NodeAnswers.all(odd, ROOT, failures).nodes();
    assertEquals(List.of("n1"), nodes.stream().map(NodeInfo::nodeName).toList());
    assertEquals(List.of(OneNode.N1), failed());
  }

  /** What is derived from jobs says of a job what the jobs do not. */
  private ClusterState withAHolderWhoIsGone() {
    NodeAllocation share = NodeAllocation.builder().node(OneNode.N1).build();
    Allocation held = Allocation.builder().nodes(List.of(share)).build();
    Job job =
        Job.builder()
            .id(JobId.of(7))
            .state(JobState.RUNNING)
            .partition(PartitionName.of("main"))
            .allocation(List.of(held))
            .build();
    return withDerived(state, state.groups(), state.with(job).index());
  }

  private static ClusterState withDerived(ClusterState state, NodeGroups groups, StateIndex index) {
    return new ClusterState(
        state.config(),
        state.facts(),
        state.jobs(),
        state.nodes(),
        state.partitions(),
        state.effects(),
        state.steps(),
        state.crontabs(),
        state.reservations(),
        state.triggers(),
        state.accounting(),
        state.dbdMessages(),
        state.jobCompRecords(),
        state.usages(),
        state.machines(),
        state.order(),
        groups,
        index);
  }

  @Test
  void aPartition() {
    Partition odd = Partition.builder().name(PartitionName.of("odd")).build();
    // the node groups lack it
    ClusterState faulty = withDerived(state.with(odd), state.groups(), state.index());
    List<String> shown =
        PartitionAnswers.all(faulty, ROOT, failures).partitions().stream()
            .map(PartitionInfo::name)
            .toList();
    assertEquals(List.of("main", "odd"), shown);
    assertEquals(List.of(odd.name()), failed());
  }

  @Test
  void aReservation() {
    Reservation odd =
        Reservation.builder().name(ReservationName.of("odd")).nodes(List.of(OneNode.N1)).build();
    Reservation well = odd.toBuilder().name(ReservationName.of("well")).start(NOW).end(NOW).build();
    List<String> shown =
        ReservationAnswers.all(state.with(odd).with(well), ROOT, null, failures)
            .reservations()
            .stream()
            .map(ReservationInfo::name)
            .toList();
    assertEquals(List.of("odd", "well"), shown);
    assertEquals(List.of(odd.name()), failed());
  }

  @Test
  void thePriorityOfAJob() {
    JobRequest request = JobRequest.builder().partitions(List.of(PartitionName.of("main"))).build();
    Job well =
        Job.builder()
            .id(JobId.of(5))
            .state(JobState.PENDING)
            .priority(7)
            .dependencySatisfied(true)
            .partition(PartitionName.of("main"))
            .submitTime(NOW)
            .request(request)
            .build();
    Job odd = well.toBuilder().id(JobId.of(6)).partition(null).build();
    int shown = PriorityAnswers.of(state.with(well).with(odd), ROOT, null, failures).jobs().size();
    assertEquals(1, shown);
    assertEquals(List.of(odd.id()), failed());
  }
}
