package baton.controller.web.cluster;

import static baton.controller.web.Calls.ALICE;
import static baton.controller.web.Calls.BOB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.apply.Fixture;
import baton.controller.apply.ShardedNode;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.Resources;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.Calls;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClusterEndpointsTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(3);
  private final Census census = Censuses.exact();
  private final ClusterEndpoints endpoints = new ClusterEndpoints(census, Censuses.quarantine());

  private ApiCall by(Uid user, String... pairs) {
    return Calls.by(user, cluster.state(), cluster.now(), pairs);
  }

  private ClusterSummary summary(Uid user) {
    return census.seenBy(cluster.state(), by(user).requester()).summary();
  }

  private List<String> names(Uid user, String... pairs) {
    return endpoints.nodes(by(user, pairs)).nodes().stream().map(NodeRow::name).toList();
  }

  private static int status(Runnable call) {
    return assertThrows(ApiError.class, call::run).status();
  }

  @Test
  void whatIsFreeFollowsJobsAndDrains() {
    assertEquals(new Capacity(12, 0, 12), summary(BOB).nodes().cpus());
    JobId job = cluster.accepted(Fixture.batch().requiredNodes("n1"));
    cluster.schedule();
    cluster.setNode(NodeName.of("n3"), NodeFlag.DRAIN.bit());

    NodeSummary nodes = summary(BOB).nodes();
    assertEquals(new Capacity(12, 1, 7), nodes.cpus());
    assertEquals(Map.of("mixed", 1, "idle", 1, "drained", 1), nodes.states());
    assertEquals(List.of("mixed", "idle", "drained"), endpoints.grid(by(BOB)).states());
    assertEquals("by hand", endpoints.node(by(BOB, "name", "n3")).node().reason());
    assertEquals(
        Long.toString(job.value()), endpoints.node(by(BOB, "name", "n1")).jobs().get(0).id());

    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    assertEquals(List.of("n1"), names(BOB, "state", "draining"));
  }

  @Test
  void aGpuWithAShardInUseIsNotFree() {
    Fixture sharded = Fixture.withNodes(1);
    ShardedNode.use(sharded, "0x14");
    sharded.accepted(Fixture.batch().tresPerNode("gres:shard:1"));
    sharded.schedule();

    ApiCall call = Calls.by(BOB, sharded.state(), sharded.now(), "name", "n1");
    assertEquals(new Capacity(2, 0, 1), endpoints.node(call).node().gpus());

    Gres offered = NodeResources.offeredBy(sharded.state().nodes().require(N1)).gres();
    Gres inUse = offered.barredBy(Holding.gresOf(sharded.state().holdingsOn(N1)));
    Reservation reserved =
        Reservation.builder()
            .name(ReservationName.of("held"))
            .nodes(List.of(N1))
            .start(sharded.now())
            .end(sharded.now().plusSeconds(3600))
            .cores(List.of(NodeResources.reserved(N1, Resources.NONE.withGres(inUse))))
            .build();
    call = Calls.by(BOB, sharded.state().with(reserved), sharded.now(), "name", "n1");
    assertEquals(new Capacity(2, 0, 1), endpoints.node(call).node().gpus());
  }

  @Test
  void aReservationKeepsOnlyWhatItHasNow() {
    Reservation.Builder held =
        Reservation.builder()
            .name(ReservationName.of("held"))
            .nodes(List.of(N1))
            .start(cluster.now())
            .end(cluster.now().plusSeconds(3600));
    Reservation.Builder floating =
        held.build().toBuilder().flags(ReservationFlag.FLOATING.bit()).floatsBySeconds(600);
    cluster.accepted(Fixture.batch().requiredNodes("n1"));
    cluster.schedule();

    assertEquals(3, freeCpus(floating));
    assertEquals(0, freeCpus(floating.floatsBySeconds(0)));
    assertEquals(0, freeCpus(held.begun(true)));
    assertEquals(1, freeCpus(held.cores(cores(0b1100))));
    // the job has the first core
    assertEquals(2, freeCpus(held.cores(cores(0b0011))));
  }

  private static List<ReservedCores> cores(long mask) {
    BitString cores = BitString.of(4, BitSet.valueOf(new long[] {mask}));
    return List.of(NodeResources.reserved(N1, Resources.ofCores(cores)));
  }

  private long freeCpus(Reservation.Builder reservation) {
    ClusterState state = cluster.state().with(reservation.build());
    ApiCall call = Calls.by(BOB, state, cluster.now(), "name", "n1");
    Capacity listed = endpoints.nodes(call).nodes().get(0).cpus();
    assertEquals(listed, endpoints.node(call).node().cpus());
    return listed.free();
  }

  @Test
  void everyTaskOfAnArrayCounts() {
    cluster.accepted(Fixture.batch().arrayIndexes("1-20"));
    assertEquals(20, summary(BOB).jobs().pending());
    assertEquals(20, summary(BOB).partitions().get(0).jobs().pending());
  }

  @Test
  void privateJobsAreNeitherCountedNorListed() {
    cluster.configure(config -> config.privateData(PrivateDataFlag.JOBS.bit()));
    cluster.accepted(Fixture.batch().requiredNodes("n1"));
    cluster.schedule();
    cluster.accepted(Fixture.batch());

    assertEquals(new QueueSummary(1, 1, cluster.now().getEpochSecond()), summary(ALICE).jobs());
    assertEquals(QueueSummary.NONE, summary(BOB).jobs());
    assertEquals(QueueSummary.NONE, summary(BOB).partitions().get(0).jobs());
    assertEquals(List.of(), endpoints.node(by(BOB, "name", "n1")).jobs());
  }

  @Test
  void privateNodesAndPartitionsAreWithheld() {
    cluster.configure(config -> config.privateData(PrivateDataFlag.NODES.bit()));
    assertNull(summary(BOB).nodes());
    assertNull(summary(BOB).partitions().get(0).nodes());
    assertEquals(403, status(() -> endpoints.nodes(by(BOB))));
    assertEquals(403, status(() -> endpoints.grid(by(BOB))));
    assertEquals(403, status(() -> endpoints.node(by(BOB, "name", "n1"))));
    assertEquals(3, summary(Uid.ROOT).nodes().total());

    cluster.configure(config -> config.privateData(PrivateDataFlag.PARTITIONS.bit()));
    assertNull(summary(BOB).partitions());
    assertEquals(403, status(() -> endpoints.partitions(by(BOB))));
    assertEquals(List.of(), endpoints.node(by(BOB, "name", "n1")).node().partitions());
    assertEquals(List.of(), names(BOB, "partition", "main"));
    assertNull(endpoints.grid(by(BOB)).partitions().get(0).name());
  }

  @Test
  void aHiddenPartitionHidesItsNodes() {
    Partition main = cluster.state().partitions().require(PartitionName.of("main"));
    Partition secret =
        main.toBuilder().name(PartitionName.of("secret")).flags(PartitionFlag.HIDDEN.bit()).build();
    Partition open = main.toBuilder().members(List.of(NodeName.of("n2"))).build();
    cluster.configure(config -> config.partitions(List.of(open, secret)));

    assertEquals(List.of("n2"), names(BOB));
    assertEquals(List.of("main"), endpoints.nodes(by(BOB)).nodes().get(0).partitions());
    assertEquals(
        List.of(new NodeGrid.Members("main", List.of(0))), endpoints.grid(by(BOB)).partitions());
    assertEquals(404, status(() -> endpoints.node(by(BOB, "name", "n1"))));
    assertEquals(3, names(Uid.ROOT, "partition", "secret").size());
  }

  @Test
  void listsArePagedAndBadParametersRefused() {
    assertEquals(List.of("n2"), names(BOB, "offset", "1", "limit", "1"));
    assertEquals(List.of(), names(BOB, "free_gpus", "1"));
    assertEquals(400, status(() -> names(BOB, "limit", "99999999999")));
    assertEquals(400, status(() -> names(BOB, "state", "asleep")));
    assertEquals(404, status(() -> endpoints.node(by(BOB, "name", "<b> \n"))));
  }

  @Test
  void aDailyReservationRepeatsAndMayBePrivate() {
    Instant start = cluster.now().plusSeconds(60);
    Reservation daily =
        Reservation.builder()
            .name(ReservationName.of("daily"))
            .start(start)
            .end(start.plusSeconds(60))
            .flags(ReservationFlag.DAILY.bit())
            .users("alice")
            .build();
    List<Long> repeats = reservations(BOB, daily).get(0).repeats();
    assertEquals(6, repeats.size());
    assertEquals(start.plus(Duration.ofDays(1)).getEpochSecond(), repeats.get(0));

    cluster.configure(config -> config.privateData(PrivateDataFlag.RESERVATIONS.bit()));
    assertEquals(List.of(), reservations(BOB, daily));
    assertEquals(1, reservations(Uid.ROOT, daily).size());
  }

  private List<ReservationList.Row> reservations(Uid user, Reservation one) {
    ApiCall call = Calls.by(user, cluster.state().with(one), cluster.now());
    return ReservationEndpoint.list(call, null, ZoneOffset.UTC, new Failures()).reservations();
  }
}
