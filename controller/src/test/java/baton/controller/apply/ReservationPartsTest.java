package baton.controller.apply;

import static baton.controller.apply.Fixture.ROOT;
import static baton.controller.apply.Fixture.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SuspendJob;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.resource.Resources;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.tres.TresOption;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cores and GPUs of nodes that others use as well: who gets them. */
class ReservationPartsTest {
  private static final List<Parameter> PARAMETERS =
      List.of(
          Parameter.builder().name("GresTypes").value("gpu").build(),
          Parameter.builder().name("AccountingStorageTRES").value("gres/gpu,license/lic").build());

  private final Fixture cluster = Fixture.withNodes(2);

  private void configure(String release) {
    configure(release, 8, 8);
  }

  private void configure(String release, int... coresOfEachNode) {
    List<NodeDefinition> nodes = new ArrayList<>();
    for (int cores : coresOfEachNode) {
      nodes.add(
          NodeDefinition.builder()
              .name(NodeName.of("n" + (nodes.size() + 1)))
              .cpus(cores)
              .coresPerSocket(cores)
              .realMemoryMiB(1000)
              .gres("gpu:4")
              .build());
    }
    Partition main =
        cluster.state().config().partitions().get(0).toBuilder()
            .members(nodes.stream().map(NodeDefinition::name).toList())
            .build();
    cluster.configure(config ->
        config.release(release).nodes(nodes).partitions(List.of(main)).parameters(PARAMETERS));
    GresLine gpus = GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build();
    for (NodeDefinition node : nodes) {
      cluster.register(
          node.name(),
          told ->
              told.cpus(node.cpus())
                  .coresPerSocket(node.coresPerSocket())
                  .realMemoryMiB(1000)
                  .gres(List.of(gpus)));
    }
  }

  @Test
  void aNamedNodeNeedNotBeInTheDefaultPartition() {
    configure("24.11");
    Partition main = cluster.state().config().partitions().get(0);
    Partition small = main.toBuilder().nodes("n1").members(List.of(NodeName.of("n1"))).build();
    cluster.configure(config -> config.partitions(List.of(small)));
    assertTrue(make(wish("r").nodes("n2").coreCount(1), null).startsWith("n2"));
  }

  @ParameterizedTest
  @CsvSource({"2, n1, 1, 1", "2, , 2, 1", "1, n[1-2], 2, 2", "1, , 9, 2"})
  void aPartitionsNodeLimitsDoNotApply(int limit, String named, int cores, int nodes) {
    configure("24.11");
    Partition main = cluster.state().config().partitions().get(0);
    Partition limited = main.toBuilder().minNodes(limit).maxNodes(limit).build();
    cluster.configure(config -> config.partitions(List.of(limited)));
    String made = make(wish("r").nodes(named).coreCount(cores), null);
    assertTrue(made.startsWith("n1:0"), made);
    assertEquals(nodes, cluster.state().reservations().values().iterator().next().nodes().size());
  }

  @Test
  void anExclusivePartitionAddsCoresButNoGpus() {
    configure("26.05");
    Partition whole = cluster.state().config().partitions().get(0).toBuilder().maxShare(0).build();
    cluster.configure(config -> config.partitions(List.of(whole)));
    assertEquals("n1:0-7", make(wish("r").nodes("n1").coreCount(1), null));
  }

  @ParameterizedTest
  @CsvSource({
    "true, " + ShareMode.UNSET,
    "false, " + ShareMode.FOR_USER,
    "false, " + ShareMode.FOR_LABEL
  })
  void freeCoresOfAUsersOrALabelsNodeAreReserved(boolean exclusiveUser, int shareMode) {
    configure("24.11");
    Partition main = cluster.state().config().partitions().get(0);
    int flag = exclusiveUser ? PartitionFlag.EXCLUSIVE_USER.bit() : 0;
    Partition changed = main.toBuilder().flags(main.flags() | flag).build();
    cluster.configure(config -> config.partitions(List.of(changed)).mcsPlugin("mcs/label"));
    cluster.accepted(batch().requiredNodes("n1").memoryMiB(1).shareMode(shareMode).mcsLabel("a"));
    cluster.schedule();
    assertEquals("n1:1", make(wish("r").nodes("n1").coreCount(1), null));
  }

  @Test
  void freeCoresBesideOversubscribingJobsAreReserved() {
    configure("26.05");
    Partition main = cluster.state().config().partitions().get(0);
    Partition shared =
        main.toBuilder()
            .name(PartitionName.of("shared"))
            .flags(0)
            .maxShare(OverSubscribeFlag.FORCE.bit() | 2)
            .build();
    cluster.configure(config -> config.partitions(List.of(main, shared)).defaultMemoryMiB(10));
    cluster.accepted(batch().partitions(List.of(shared.name())).requiredNodes("n1").memoryMiB(1));
    cluster.schedule();
    assertEquals("n2:0", make(wish("apart").coreCount(1), null));
    assertEquals("n2:0 n1:1", make(wish("beside").nodes("n1").coreCount(1), null));
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, 7, 0, false, n1:1-7",
    "24.11, 8, 0, false, ESLURM_NODES_BUSY",
    "26.05, 8, 0, false, ESLURM_NODES_BUSY",
    "24.11, 8, 25, false, n1:0-7",
    "24.11, 8, 0, true, n1:0-7"
  })
  void forceDoesNotGiveItBusyCores(
      String release, int cores, int start, boolean ignores, String given) {
    configure(release);
    Partition main = cluster.state().config().partitions().get(0);
    Partition shared = main.toBuilder().maxShare(OverSubscribeFlag.FORCE.bit() | 2).build();
    cluster.configure(config -> config.partitions(List.of(shared)).defaultMemoryMiB(10));
    cluster.accepted(batch().requiredNodes("n1").memoryMiB(1).timeLimitMinutes(10));
    cluster.schedule();
    long flags = ignores ? ReservationFlag.IGNORE_JOBS.bit() : 0;
    assertEquals(
        given,
        make(wish("r").nodes("n1").start(inMinutes(start)).flags(flags).coreCount(cores), null));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, false, n1:1",
    "24.11, false, n1:1",
    "26.05, false, n1:1",
    "24.11, true, n1:0"
  })
  void aSuspendedJobKeepsItsCores(String release, boolean ignores, String given) {
    configure(release);
    cluster.configure(config -> config.defaultMemoryMiB(10));
    JobId id = cluster.accepted(batch().requiredNodes("n1").memoryMiB(1).timeLimitMinutes(10));
    cluster.schedule();
    SuspendJob suspend = SuspendJob.builder().time(cluster.now()).caller(ROOT).jobId(id).build();
    assertEquals(Reply.ACCEPTED, cluster.apply(suspend).reply());
    long flags = ignores ? ReservationFlag.IGNORE_JOBS.bit() : 0;
    assertEquals(given, make(wish("r").nodes("n1").flags(flags).coreCount(1), null, 1));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 1, n2:0 n1:1", "24.11, 2, n2:0 n1:1", "26.05, 2, ESLURM_NODES_BUSY"})
  void underForceItGetsFreeCoresBesidePlainJobsLast(String release, int jobs, String given) {
    configure(release);
    Partition main = cluster.state().config().partitions().get(0);
    Partition shared =
        main.toBuilder()
            .name(PartitionName.of("shared"))
            .flags(0)
            .maxShare(OverSubscribeFlag.FORCE.bit() | jobs)
            .build();
    cluster.configure(config -> config.partitions(List.of(main, shared)).defaultMemoryMiB(10));
    cluster.accepted(batch().requiredNodes("n1").memoryMiB(1));
    cluster.schedule();
    assertEquals("n2:0", make(wish("apart").partition("shared").coreCount(1), null));
    assertEquals(given, make(wish("beside").partition("shared").nodes("n1").coreCount(1), null));
  }

  @ParameterizedTest
  @CsvSource({"26.05, 100, n1:1", "26.05, 101, ESLURM_NODES_BUSY", "24.11, 1000, n1:1"})
  void theDefaultMemoryMustBeFreeBesideItsCores(String release, long used, String given) {
    configure(release);
    cluster.configure(config -> config.defaultMemoryMiB(900));
    cluster.accepted(batch().requiredNodes("n1").memoryMiB(used));
    cluster.schedule();
    assertEquals(given, make(wish("r").nodes("n1").coreCount(1), null));
  }

  private ReservationChanges.Builder wish(String name) {
    return ReservationChanges.builder()
        .name(name)
        .users("alice")
        .start(cluster.now())
        .durationMinutes(60);
  }

  /** Reserves as the leader does; what was given, or why nothing was. */
  private String make(ReservationChanges.Builder wanted, String tres, long... counts) {
    TresOption.Read read = TresOption.into(wanted.build(), tres, cluster.state().config());
    if (read.refusal() != null) {
      return read.refusal().name();
    }
    PartSearch.Found found =
        PartSearch.of(cluster.state(), read.changes(), Longs.of(counts), cluster.now());
    if (found.refusal() != null) {
      return found.refusal().name();
    }
    Reply reply =
        cluster.createReservation(read.changes().toBuilder().parts(found.parts()).build());
    return reply instanceof Reply.Rejected refused
        ? refused.error().name()
        : given(cluster.state().reservations().values());
  }

  private static String given(Iterable<Reservation> reservations) {
    StringJoiner parts = new StringJoiner(" ");
    for (Reservation reservation : reservations) {
      parts.setEmptyValue("");
      StringJoiner own = new StringJoiner("+");
      for (ReservedCores part : reservation.cores()) {
        own.add(text(part.node(), NodeResources.heldBy(part)));
      }
      parts.add(own.toString());
    }
    return parts.toString();
  }

  private static String text(NodeName node, Resources held) {
    StringJoiner gpus = new StringJoiner(",");
    held.gres().amounts().values().forEach(amount -> gpus.add(amount.devices().ranges()));
    return node + ":" + held.cores().ranges() + (gpus.length() == 0 ? "" : "/" + gpus);
  }

  private String place(String reservation, int cores, int gpus) {
    JobId id =
        cluster.accepted(
            batch()
                .userName("alice")
                .reservation(reservation)
                .timeLimitMinutes(10)
                .minNodes(1)
                .maxNodes(1)
                .requiredNodes("n1")
                .minCpus(cores)
                .memoryMiB(1)
                .tresPerJob(gpus == 0 ? null : "gres/gpu:" + gpus));
    cluster.schedule();
    Job job = cluster.job(id);
    if (job.allocation().isEmpty()) {
      return job.reason().name();
    }
    NodeAllocation share = job.allocation().get(0).nodes().get(0);
    return text(share.node(), NodeResources.heldBy(share));
  }

  @Test
  void coresOfANodeThatIsDownMoveToFreeOnes() {
    configure("22.05");
    make(wish("a").coreCount(2), null, 2, 0);
    make(wish("b").nodes("n1").coreCount(1), null, 1, 0);
    make(wish("c").nodes("n2").coreCount(1), null, 1, 0);
    cluster.accepted(Fixture.batch().requiredNodes("n2"));
    cluster.schedule();
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    cluster.schedule();
    assertEquals("n2:2-3 n1:2 n2:0", given(cluster.state().reservations().values()));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 10, 0, n1:0-1",
    "24.11, 10, 0, n3:0-1",
    "26.05, 1001, 0, n1:0-1",
    "24.11, 10, 1001, n3:0-1"
  })
  void movedCoresAreSelectedAsForANewReservation(
      String release, long memoryMiB, long partitionMiB, String moved) {
    configure(release, 8, 8, 2);
    List<NodeName> others = List.of(NodeName.of("n1"), NodeName.of("n3"));
    others.forEach(node -> cluster.setNode(node, NodeFlag.DRAIN.bit()));
    assertEquals("n2:0-1", make(wish("r").coreCount(2), null, 2, 0));
    others.forEach(node -> cluster.setNode(node, NodeFlag.UNDRAIN.bit()));
    configure(release, 8, 8, 2); // The nodes must respond again.
    Partition main =
        cluster.state().config().partitions().get(0).toBuilder()
            .defaultMemoryMiB(partitionMiB)
            .build();
    cluster.configure(config -> config.defaultMemoryMiB(memoryMiB).partitions(List.of(main)));
    cluster.setNode(NodeName.of("n2"), NodeState.DOWN.value());
    cluster.schedule();
    assertEquals(moved, given(cluster.state().reservations().values()));
  }

  @Test
  void coresStayIfNoOtherNodeHasEnough() {
    configure("22.05");
    make(wish("a").coreCount(5), null, 5, 0);
    make(wish("b").nodes("n2").coreCount(4), null, 4, 0);
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    cluster.schedule();
    assertEquals("n1:0-4 n2:0-3", given(cluster.state().reservations().values()));
  }

  @Test
  void upToRelease2302CoresAreTakenInOrder() {
    configure("22.05");
    assertEquals("n1:0-4", make(wish("a").coreCount(5), null, 5, 0));
    assertEquals("n1:0-4 n1:5-7+n2:0-1", make(wish("b").coreCount(5), null, 5, 0));
    assertEquals(
        "n1:0-4 n1:5-7+n2:0-1 n2:2-3", make(wish("c").nodes("n2").coreCount(2), null, 2, 0));
    assertEquals(
        SlurmError.ESLURM_INVALID_CORE_CNT.name(),
        make(wish("d").nodes("n[1-2]").coreCount(2), null, 2, 0));
    assertEquals(SlurmError.ESLURM_NODES_BUSY.name(), make(wish("e").coreCount(5), null, 5, 0));
  }

  @Test
  void coresAreSpreadOverAsManyNodesAsAreAskedFor() {
    configure("22.05");
    assertEquals("n1:0-2+n2:0-1", make(wish("a").nodeCount(2).coreCount(5), null, 5, 0));
  }

  @Test
  void laterCoresAndGpusAreGivenAsToAJob() {
    configure("24.11");
    assertEquals("n1:0-1/0-2", make(wish("a").nodes("n1"), "cpu=2,gres/gpu=3"));
    assertEquals("n1:0-1/0-2 n2:0-7/0-1", make(wish("b"), "gres/gpu=2"));
    assertEquals(SlurmError.ESLURM_NODES_BUSY.name(), make(wish("c"), "gres/gpu=9"));
  }

  @Test
  void whatIsReservedIsForThoseWhoNameIt() {
    configure("24.11");
    make(wish("hers").nodes("n1"), "cpu=6,gres/gpu=3");
    assertEquals("n1:6/3", place(null, 1, 1));
    assertEquals("n1:0-1/0", place("hers", 2, 1));
    assertEquals("n1:2-5", place("hers", 4, 0));
    assertEquals("RESOURCES", place("hers", 1, 1));
  }

  @Test
  void whoReservesGpusAloneHasTheCoresBesideThem() {
    configure("24.11");
    assertEquals("n1:0-7/0-1", make(wish("one").nodes("n1"), "gres/gpu=2"));
    assertEquals("n1:0-7/0-1 n1:0-7/2", make(wish("two").nodes("n1"), "gres/gpu=1"));
    assertEquals("n1:0/0-1", place("one", 1, 2));
    assertEquals("n1:1/2", place("two", 1, 1));
    assertEquals("RESOURCES", place(null, 1, 0));
  }

  @Test
  void anExclusiveJobStartsWhereItsReservationHasAllCoresAndGpus() {
    configure("24.11");
    assertEquals("n1:0-7/0-3", make(wish("one").nodes("n1"), "gres/gpu=4"));
    JobId id =
        cluster.accepted(
            batch().userName("alice").reservation("one").timeLimitMinutes(10).shareMode(0));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void beforeRelease2411GpusAloneBringOneCore() {
    configure("24.05");
    assertEquals("n1:0/0-1", make(wish("one").nodes("n1"), "gres/gpu=2"));
    assertEquals("n1:0/0-1", place("one", 1, 2));
    assertEquals("n1:1", place(null, 1, 0));
  }

  @Test
  void beforeRelease2411GpusAloneBringAllCoresInAnExclusivePartition() {
    configure("24.05");
    Partition whole = cluster.state().config().partitions().get(0).toBuilder().maxShare(0).build();
    cluster.configure(config -> config.partitions(List.of(whole)));
    assertEquals("n1:0-7/0-3", make(wish("one").nodes("n1"), "gres/gpu=4"));
  }

  @Test
  void beforeRelease2411GpusAloneBringASocketIfJobsGetWholeSockets() {
    configure("24.05");
    cluster.configure(config -> config.selectTypeParameters(SelectTypeParameter.CR_SOCKET.bit()));
    String made = make(wish("one").nodes("n1"), "gres/gpu=2");
    assertEquals("n1:0-7/0-1", place("one", 1, 2));
    assertEquals("n1:0-7/0-1", made);
  }

  @ParameterizedTest
  @CsvSource({
    "nosuch=1, ESLURM_INVALID_TRES",
    "gres/fpga=1, ESLURM_INVALID_TRES",
    "gres/gpu=x, ESLURM_INVALID_TRES",
    "cpu=0, ESLURM_INVALID_TRES",
    "cpu=1, ESLURM_INVALID_CPU_COUNT",
    "node=1, ESLURM_INVALID_NODE_COUNT",
    "license/lic=1, ESLURM_INVALID_LICENSES",
    "GRES/GPU=1,",
  })
  void tresSaysNothingTwice(String text, SlurmError refusal) {
    configure("24.11");
    ReservationChanges asked = wish("a").coreCount(1).nodeCount(1).licenses("lic:1").build();
    assertEquals(refusal, TresOption.into(asked, text, cluster.state().config()).refusal());
  }

  @Test
  void tresOfEachNodeAddsUp() {
    configure("24.11");
    long perNode = ReservationFlag.PER_NODE.bit();
    assertEquals("n1:0-1/0+n2:0-1/0", make(wish("a").flags(perNode), "node=2,cpu=2,gres/gpu=1"));
    assertEquals(
        "n1:0-1/0+n2:0-1/0 n1:2+n2:2", make(wish("b").flags(perNode).nodes("n[1-2]"), "cpu=1"));
    assertEquals(
        SlurmError.ESLURM_NODES_BUSY.name(),
        make(wish("c").flags(perNode).nodeCount(0xffffffL), "cpu=999999999"));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 1, n1:1", "24.11, 8, n1:0", "26.05, 8, ESLURM_NODES_BUSY"})
  void ignoreJobsPrefersFreeCores(String release, int used, String given) {
    configure(release);
    cluster.configure(config -> config.defaultMemoryMiB(10));
    cluster.accepted(batch().requiredNodes("n1").minCpus(used).memoryMiB(1));
    cluster.schedule();
    long flags = ReservationFlag.IGNORE_JOBS.bit();
    assertEquals(given, make(wish("r").nodes("n1").coreCount(1).flags(flags), null));
  }

  @ParameterizedTest
  @CsvSource({"22.05, n1:0", "24.11, n2:0", "26.05, n1:0"})
  void aLaterStartMayPreferCoresThatAreFreeNow(String release, String given) {
    configure(release);
    fill("n1", 10);
    assertEquals(given, make(wish("r").start(inMinutes(25)).coreCount(1), null, 1, 0));
  }

  @ParameterizedTest
  @CsvSource({"25, false, n2:0", "0, true, n2:0", "5, false, ESLURM_NODES_BUSY"})
  void withoutFreeCoresThoseOfTheFirstJobToEndAreTaken(int start, boolean ignores, String given) {
    configure("24.11");
    fill("n1", 20);
    fill("n2", 10);
    long flags = ignores ? ReservationFlag.IGNORE_JOBS.bit() : 0;
    assertEquals(given, make(wish("r").start(inMinutes(start)).flags(flags).coreCount(1), null));
  }

  private void fill(String node, long minutes) {
    cluster.configure(config -> config.defaultMemoryMiB(10));
    cluster.accepted(batch().requiredNodes(node).minCpus(8).memoryMiB(1).timeLimitMinutes(minutes));
    cluster.schedule();
  }

  private Instant inMinutes(long minutes) {
    return cluster.now().plusSeconds(60 * minutes);
  }

  @ParameterizedTest
  @CsvSource({"22.05", "24.11", "26.05"})
  void maintenanceTakesCoresOfDrainedNodesAndThenOfDownOnes(String release) {
    configure(release);
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    long flags = ReservationFlag.MAINTENANCE.bit();
    assertEquals("ESLURM_NODES_BUSY", make(wish("a").coreCount(1), null, 1, 0));
    assertEquals("n2:0", make(wish("b").flags(flags).coreCount(1), null, 1, 0));
    assertEquals("n2:0 n1:0", make(wish("c").flags(flags).nodes("n1").coreCount(1), null, 1, 0));
  }

  @ParameterizedTest
  @CsvSource({"main, n1:1", ", ESLURM_NODES_BUSY"})
  void onlyANamedPartitionGivesItsDefaultMemory(String partition, String given) {
    configure("26.05");
    Partition main =
        cluster.state().config().partitions().get(0).toBuilder().defaultMemoryMiB(10).build();
    cluster.configure(config -> config.defaultMemoryMiB(900).partitions(List.of(main)));
    cluster.accepted(batch().requiredNodes("n1").memoryMiB(500));
    cluster.schedule();
    assertEquals(given, make(wish("r").nodes("n1").coreCount(1).partition(partition), null));
  }

  @ParameterizedTest
  @CsvSource({"22.05", "24.11"})
  void theCoresOfCpuSpecListAreNotReserved(String release) {
    configure(release);
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().cpuSpecList("0").build())
            .toList();
    cluster.configure(config -> config.nodes(nodes));
    assertEquals("n1:1", make(wish("r").coreCount(1), null, 1, 0));
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    cluster.schedule();
    assertEquals("n2:1", given(cluster.state().reservations().values()));
  }
}
