package baton.controller.rules.priority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Accounting;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.attempt.TrialCpus;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.type.BasicTres;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes of four CPUs, and what each factor makes of a job there. */
class MultifactorTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
  private static final long OFFSET = 0x80000000L;
  private static final Partition LOW = partition("low", 5);
  private static final Partition HIGH = partition("high", 20);

  private static final Partition BILLED =
      LOW.toBuilder().billingWeights("CPU=1.0,GRES/gpu=10").build();

  private static final CountedFor NOBODY = new CountedFor(AssociationId.NONE, QosId.NONE);

  /** Without it age counts nothing. */
  private static final Parameter SLURMDBD =
      Parameter.builder()
          .name("AccountingStorageType")
          .value("accounting_storage/slurmdbd")
          .build();

  private static Partition partition(String name, int factor) {
    return Partition.builder()
        .name(PartitionName.of(name))
        .members(List.of(NodeName.of("n1"), NodeName.of("n2")))
        .priorityJobFactor(factor)
        .maxTimeMinutes(100)
        .build();
  }

  private static Multifactor with(PriorityConfig.Builder priority) {
    return Multifactor.of(state(priority));
  }

  private static ClusterState state(PriorityConfig.Builder priority) {
    NodeDefinition node =
        NodeDefinition.builder().name(NodeName.of("n1")).cpus(4).realMemoryMiB(1000).build();
    NodeDefinition other = node.toBuilder().name(NodeName.of("n2")).build();
    ClusterConfig config =
        ClusterConfig.builder()
            .priorityType("priority/multifactor")
            .parameters(List.of(SLURMDBD))
            .nodes(List.of(node, other))
            .priority(priority.build())
            .build();
    return ClusterState.builder()
        .config(config)
        .nodes(nodes(node, other))
        .build()
        .with(LOW)
        .with(HIGH);
  }

  private static SortedTable<NodeName, Node> nodes(NodeDefinition... all) {
    TreeMap<NodeName, Node> nodes = new TreeMap<>();
    for (NodeDefinition one : all) {
      nodes.put(one.name(), Node.builder().name(one.name()).definition(one).build());
    }
    return SortedTable.copyOf(nodes);
  }

  private static JobRequest.Builder request() {
    return JobRequest.builder()
        .minCpus(2)
        .minNodes(1)
        .memoryMiB(500)
        .nice(OFFSET)
        .siteFactor(OFFSET);
  }

  private static Multifactor.Factors factors(Multifactor multifactor, JobRequest request) {
    return multifactor.of(request, NOBODY, LOW, 60, NOW.minusSeconds(50), NOW);
  }

  @Test
  void ageGrowsUntilTheMost() {
    Multifactor multifactor = with(PriorityConfig.builder().weightAge(1000).maxAgeSeconds(100));
    assertEquals(500, factors(multifactor, request().build()).age());
    assertEquals(
        1000, multifactor.of(request().build(), NOBODY, LOW, 60, NOW.minusSeconds(500), NOW).age());
    assertEquals(0, multifactor.of(request().build(), NOBODY, LOW, 60, null, NOW).age());
    assertEquals(
        0, multifactor.of(request().build(), NOBODY, LOW, 60, NOW.plusSeconds(5), NOW).age());
  }

  @Test
  void sizeIsTheShareOfNodesAndCpus() {
    PriorityConfig.Builder priority = PriorityConfig.builder().weightJobSize(1000);
    assertEquals(375, factors(with(priority), request().build()).size());
    assertEquals(625, factors(with(priority.favorSmall(true)), request().build()).size());
    Multifactor relative = with(PriorityConfig.builder().weightJobSize(6000).flags(0x4));
    assertEquals(50, factors(relative, request().build()).size());
  }

  @Test
  void moreNodesThanThereAreCountAsAllOfThem() {
    Fixture cluster = Fixture.withNodes(2);
    PriorityConfig small = PriorityConfig.builder().weightJobSize(1600).favorSmall(true).build();
    cluster.configure(config -> config.priority(small));
    JobRequest three = request().minNodes(3).minCpus(3).build();
    assertEquals(500, factors(Multifactor.of(cluster.state()), three).size());
  }

  @ParameterizedTest
  @CsvSource({"sched/backfill, 1, 800", "sched/backfill, 5, 1200", "sched/builtin, 1, 800"})
  void aJobThatWaitsForAWholeNodeCountsAllItsCpus(String scheduler, int cpus, long expected) {
    Fixture cluster = weighingSize();
    cluster.configure(config -> config.schedulerType(scheduler));
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(8));
    JobId id = cluster.accepted(Fixture.batch().minCpus(cpus).shareMode(0));
    cluster.schedule();
    cluster.update(id, JobChanges.builder().comment("any"));
    assertEquals(expected, cluster.job(id).priority());
  }

  @Test
  void aJobThatWaitsForNodesCountsWholeCores() {
    Fixture cluster = weighingSize();
    List<NodeDefinition> threaded =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().sockets(1).coresPerSocket(2).threadsPerCore(2).build())
            .toList();
    cluster.configure(config -> config.nodes(threaded));
    Job job = cluster.job(cluster.accepted(Fixture.batch().minCpus(3)));
    assertEquals(0, TrialCpus.of(cluster.state(), job, cluster.now()));
    assertEquals(
        4,
        TrialCpus.of(
            cluster.state(), job.toBuilder().reason(JobReason.PRIORITY).build(), cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, sched/backfill, 100000, 4",
    "26.05, sched/backfill, 60, 4",
    "26.05, sched/backfill, 100000, 0"
  })
  void aJobThatWaitsForReservedNodesCountsThem(
      String release, String scheduler, long minutes, long cpus) {
    Fixture cluster = weighingSize();
    cluster.configure(config -> config.release(release).schedulerType(scheduler));
    reserve(cluster, startingIn(cluster, 0).nodes("n[1-2]").durationMinutes(minutes));
    assertEquals(cpus, cpusBehindReservation(cluster, Fixture.batch().shareMode(0)));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 100000, 2, 8",
    "24.11, 60, 2, 8",
    "24.11, 100000, 1, 4",
    "24.11, 100000, 2, 0"
  })
  void aJobThatAlsoWaitsForBusyNodesNeedsEnoughUnreservedOnesWithinTheWindow(
      String release, long minutes, int nodes, long cpus) {
    Fixture cluster = weighingSize();
    cluster.configure(config -> config.release(release));
    reserve(cluster, startingIn(cluster, 0).nodes("n1").durationMinutes(minutes));
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    JobId id = cluster.accepted(Fixture.batch().shareMode(0).minNodes(nodes).minCpus(nodes));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(id).reason());
    assertEquals(cpus, TrialCpus.of(cluster.state(), cluster.job(id), cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, ALL, , 100000, false, 4",
    "22.05, ALL, , 60, true, 0",
    "22.05, n[1-2], , 60, false, 0",
    "22.05, n2, n2, 60, false, 4",
    "24.05, ALL, , 60, false, 4",
    "24.05, ALL, , 100000, false, 0",
    "24.11, ALL, , 60, false, 0"
  })
  void aJobThatMayKeepNoSlotIsTriedAfterAReservationThatPostponesIt(
      String release, String reserved, String named, long minutes, boolean busy, long cpus) {
    Fixture cluster = weighingSize();
    cluster.configure(
        config -> config.release(release).schedulerParameters("bf_min_age_reserve=600"));
    if (busy) {
      cluster.accepted(Fixture.batch().minNodes(2).minCpus(8).timeLimitMinutes(5));
      cluster.schedule();
    }
    reserve(cluster, startingIn(cluster, 20).nodes(reserved).durationMinutes(minutes));
    JobRequest.Builder job = Fixture.batch().shareMode(0).requiredNodes(named).timeLimitMinutes(90);
    assertEquals(cpus, cpusBehindReservation(cluster, job));
  }

  @ParameterizedTest
  @CsvSource({"n[1-2], , 1, 0", "n2, , 2, 0", "n2, n2, 1, 4", "ALL, , 1, 4"})
  void builtinTriesNoJobForWhichReservationsLeaveTooFewNodes(
      String reserved, String named, int nodes, long cpus) {
    Fixture cluster = weighingSize();
    cluster.configure(config -> config.schedulerType("sched/builtin"));
    reserve(cluster, startingIn(cluster, 0).nodes(reserved).durationMinutes(100000));
    JobRequest.Builder job = Fixture.batch().shareMode(0).requiredNodes(named);
    assertEquals(cpus, cpusBehindReservation(cluster, job.minNodes(nodes).minCpus(nodes)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sched/backfill", "sched/builtin"})
  void aReservedNodePostponesNoJobThatWouldShareIt(String scheduler) {
    Fixture cluster = weighingSize();
    cluster.configure(config ->
        config
            .release("22.05")
            .schedulerType(scheduler)
            .schedulerParameters("bf_min_age_reserve=600"));
    reserve(cluster, startingIn(cluster, 0).nodes("n2"));
    assertEquals(0, cpusBehindReservation(cluster, Fixture.batch().requiredNodes("n2")));
  }

  @Test
  void builtinLeavesAnExclusiveJobNoNodeWithReservedCores() {
    Fixture cluster = weighingSize();
    cluster.configure(config -> config.schedulerType("sched/builtin"));
    ReservationChanges.Builder core = startingIn(cluster, 0).nodes("n2").coreCount(1);
    PartSearch.Found found =
        PartSearch.of(cluster.state(), core.build(), Longs.of(1, 0), cluster.now());
    reserve(cluster, core.parts(found.parts()));
    JobRequest.Builder both = Fixture.batch().minNodes(2).minCpus(2).shareMode(0);
    assertEquals(0, cpusBehindReservation(cluster, both));
  }

  @Test
  void builtinLeavesNoBootTimeBeforeAReservation() {
    Fixture cluster = weighingSize();
    cluster.configure(config ->
        config.schedulerType("sched/builtin").featureHelpers(FeatureHelpers.builder().build()));
    reserve(cluster, startingIn(cluster, 25).nodes("n[1-2]"));
    assertEquals(
        4, cpusBehindReservation(cluster, Fixture.batch().shareMode(0).timeLimitMinutes(22)));
  }

  private static ReservationChanges.Builder startingIn(Fixture cluster, long minutes) {
    return ReservationChanges.builder()
        .start(cluster.now().plusSeconds(60 * minutes))
        .durationMinutes(60);
  }

  private static void reserve(Fixture cluster, ReservationChanges.Builder changes) {
    cluster.createReservation(changes.name("roots").users("root").build());
  }

  private static long cpusBehindReservation(Fixture cluster, JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
    return TrialCpus.of(cluster.state(), cluster.job(id), cluster.now());
  }

  @ParameterizedTest
  @CsvSource({
    "sched/backfill, bf_min_age_reserve=600, 0, 4",
    "sched/backfill, bf_min_prio_reserve=100000, 0, 0",
    "sched/backfill, bf_min_prio_reserve=1, 4, 4",
    "sched/builtin, bf_min_age_reserve=600, 4, 4"
  })
  void aJobThatMayKeepNoSlotGetsNoTrialOnBusyNodes(
      String scheduler, String option, long young, long old) {
    Fixture cluster = weighingSize();
    cluster.configure(config -> config.schedulerType(scheduler).schedulerParameters(option));
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(8));
    cluster.schedule();
    JobId id = cluster.accepted(Fixture.batch().shareMode(0));
    cluster.schedule();
    cluster.update(id, JobChanges.builder().comment("first"));
    assertEquals(young, cluster.job(id).trialCpus());
    cluster.pass(600);
    cluster.schedule();
    cluster.update(id, JobChanges.builder().comment("second"));
    assertEquals(old, cluster.job(id).trialCpus());
  }

  @Test
  void aJobOutsideAllowGroupsCountsWholeNodes() {
    Fixture cluster = weighingSize();
    Partition closed =
        cluster.state().config().partitions().get(0).toBuilder().allowGroups("others").build();
    cluster.configure(config -> config.release("26.05").partitions(List.of(closed)));
    JobId id = cluster.accepted(Fixture.batch().shareMode(0));
    cluster.schedule();
    assertEquals(4, TrialCpus.of(cluster.state(), cluster.job(id), cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({"false, false, 4", "true, false, 4", "false, true, 0", "true, true, 0"})
  void selectLinearKeepsTheTrialOfAnExcludedJobWhenItsNodesDrain(
      boolean held, boolean drainedBefore, long counted) {
    Fixture cluster = weighingSize();
    Partition closed =
        cluster.state().config().partitions().get(0).toBuilder().allowGroups("others").build();
    cluster.configure(
        config -> config.release("24.11").selectType("select/linear").partitions(List.of(closed)));
    Runnable drain =
        () -> closed.members().forEach(node -> cluster.setNode(node, NodeFlag.DRAIN.bit()));
    if (drainedBefore) {
      drain.run();
    }
    JobId id = cluster.accepted(held ? Fixture.batch().priorityAsked(0) : Fixture.batch());
    if (held) {
      cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE));
    }
    cluster.schedule();
    drain.run();
    cluster.schedule();
    assertEquals(counted, TrialCpus.of(cluster.state(), cluster.job(id), cluster.now()));
  }

  @Test
  void selectLinearCountsWholeNodesAtSubmission() {
    Fixture cluster = weighingSize();
    cluster.configure(config -> config.selectType("select/linear"));
    JobId later = cluster.accepted(Fixture.batch().beginTime(cluster.now().plusSeconds(60)));
    JobId held = cluster.accepted(Fixture.batch().priorityAsked(0));
    assertEquals(4, TrialCpus.of(cluster.state(), cluster.job(later), cluster.now()));
    assertEquals(0, TrialCpus.of(cluster.state(), cluster.job(held), cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({"1, 4", "2, 0"})
  void selectLinearCountsNothingForReleasedJobsWhileTooFewNodesAreUp(int nodes, long counted) {
    Fixture cluster = weighingSize();
    cluster.configure(config -> config.selectType("select/linear"));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    JobId running = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(running).state());
    for (JobReason reason : List.of(JobReason.RESOURCES, JobReason.PRIORITY)) {
      JobId id = cluster.accepted(Fixture.batch().minNodes(nodes).minCpus(nodes).priorityAsked(0));
      cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE));
      cluster.schedule();
      assertEquals(reason, cluster.job(id).reason());
      assertEquals(counted, TrialCpus.of(cluster.state(), cluster.job(id), cluster.now()));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onePartitionWithEnoughNodesGivesAReleasedJobItsTrial(boolean drainedFirst) {
    Fixture cluster = weighingSize();
    Partition all = cluster.state().config().partitions().get(0);
    NodeName node = NodeName.of("n1");
    Partition drained =
        Partition.builder().name(PartitionName.of("drained")).members(List.of(node)).build();
    cluster.configure(
        config -> config.selectType("select/linear").partitions(List.of(all, drained)));
    cluster.setNode(node, NodeFlag.DRAIN.bit());
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    List<PartitionName> both =
        drainedFirst ? List.of(drained.name(), all.name()) : List.of(all.name(), drained.name());
    JobId id = cluster.accepted(Fixture.batch().partitions(both).priorityAsked(0));
    cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE));
    cluster.schedule();
    assertEquals(4, TrialCpus.of(cluster.state(), cluster.job(id), cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 3", "2, 2, 7", "1, 7, 7"})
  void allOfUnequalNodesCountAsAllCpus(int nodes, int cpus, long counted) {
    Fixture cluster = weighingSize();
    List<NodeDefinition> both = cluster.state().config().nodes();
    cluster.configure(config ->
        config.nodes(List.of(both.get(0), both.get(1).toBuilder().cpuSpecList("0").build())));
    Job job =
        cluster.job(cluster.accepted(Fixture.batch().shareMode(0).minNodes(nodes).minCpus(cpus)));
    assertEquals(
        counted,
        TrialCpus.of(
            cluster.state(), job.toBuilder().reason(JobReason.PRIORITY).build(), cluster.now()));
  }

  private static Fixture weighingSize() {
    Fixture cluster = Fixture.withNodes(2);
    cluster.configure(config ->
        config
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightJobSize(1600).build()));
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cpusAddedForMemoryCountOnlyAfterTheSubmission(boolean perCpu) {
    Fixture cluster = Fixture.withNodes(2);
    cluster.configure(config ->
        config
            .release("24.11")
            .maxMemoryMiB(100)
            .maxMemoryPerCpu(true)
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightJobSize(1600).build()));
    JobId id = cluster.accepted(Fixture.batch().taskCount(1).memoryMiB(200).memoryPerCpu(perCpu));
    assertEquals(500, cluster.job(id).priority());
    cluster.update(id, JobChanges.builder().memoryMiB(400).memoryPerCpu(perCpu));
    assertEquals(800, cluster.job(id).priority());
  }

  @Test
  void partitionsAreWeighedAgainstTheTopOne() {
    PriorityConfig.Builder priority = PriorityConfig.builder().weightPartition(100);
    assertEquals(25, factors(with(priority), request().build()).partition());
    assertEquals(500, factors(with(priority.flags(0x100)), request().build()).partition());
  }

  @ParameterizedTest
  @CsvSource({"V4, 1000", "V5, 1001"})
  void tresFactorsAreSummedBeforeTheyAreAdded(Format format, long expected) {
    ClusterState state =
        state(
            PriorityConfig.builder().weightPartition(4000).weightTres("CPU=1.2,Mem=1.2,Node=0.8"));
    state = state.toBuilder().facts(state.facts().toBuilder().format(format).build()).build();
    assertEquals(expected, factors(Multifactor.of(state), request().build()).priority());
  }

  /** slurmctld gives this job 1949 at its submission, and 1950 at its start in one of two. */
  @ParameterizedTest
  @CsvSource({"1, 1949", "2, 1950"})
  void aJobWithAChoiceAddsItsPartitionLast(int choices, long expected) {
    Fixture cluster = Fixture.withNodes(3);
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().realMemoryMiB(2000).build())
            .collect(Collectors.toCollection(ArrayList::new));
    nodes.set(1, nodes.get(1).toBuilder().cpus(2).coresPerSocket(2).build());
    List<Partition> partitions = List.of(LOW, partition("other", LOW.priorityJobFactor()));
    PriorityConfig.Builder priority =
        PriorityConfig.builder()
            .favorSmall(true)
            .weightJobSize(1000)
            .weightPartition(1000)
            .weightTres("CPU=1000,Mem=2000");
    cluster.configure(config ->
        config
            .nodes(nodes)
            .partitions(partitions)
            .priorityType("priority/multifactor")
            .priority(priority.build()));
    nodes.forEach(node -> cluster.register(node.name(), told -> told.realMemoryMiB(2000)));
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .partitions(partitions.stream().limit(choices).map(Partition::name).toList())
                .minNodes(2)
                .minCpus(2)
                .memoryMiB(50)
                .memoryPerCpu(true));
    assertEquals(1949, cluster.job(id).priority());
    assertEquals(1, cluster.schedule().starts().size());
    assertEquals(expected, cluster.job(id).priority());
  }

  @Test
  void tresAreSharesOfThePartition() {
    Multifactor multifactor = with(PriorityConfig.builder().weightTres("CPU=400,Mem=1000"));
    List<Double> tres = factors(multifactor, request().build()).tres();
    assertEquals(100, tres.get(0));
    assertEquals(250, tres.get(1));
    assertEquals(350, factors(multifactor, request().build()).priority());
  }

  /**
   * What slurmctld 24.11 gives jobs on two nodes of four CPUs and four GPUs. One that asks for no
   * memory counts with all of a node's.
   */
  @ParameterizedTest(name = "{0} CPUs, {1} nodes, {2}, {3}, {4} MiB: {5}")
  @CsvSource({
    "1, 1, , , 0, 397",
    "2, 1, gres:gpu:2, , 0, 2250",
    "1, 1, gres:gpu:4, , 0, 3806",
    "1, 1, , matlab:5, 0, 547",
    "4, 1, , , 500, 715",
    "2, 2, gres:gpu:1, , 0, 2500",
  })
  void allTresWeighAsWithSlurmctld(
      int cpus, int nodes, String gpusPerNode, String licenses, long memory, long expected) {
    JobRequest job =
        request()
            .partitions(List.of(LOW.name()))
            .minCpus(cpus)
            .minNodes(nodes)
            .tresPerNode(gpusPerNode)
            .licenses(licenses)
            .memoryMiB(memory)
            .build();
    Multifactor multifactor = Multifactor.of(format(withGpus(), Format.V5));
    int standard = BasicTres.NAMES.size();
    assertEquals(
        List.of("gres/gpu", "license/matlab"),
        multifactor.tresNames().subList(standard, standard + 2));
    assertEquals(expected, multifactor.of(job, NOBODY, BILLED, 60, NOW, NOW).priority());
  }

  /** Before, all but CPUs, memory and nodes were passed over. */
  @Test
  void whatWasReplayedStays() {
    JobRequest job = request().tresPerNode("gres:gpu:2").build();
    Multifactor before = Multifactor.of(format(withGpus(), Format.V4));
    assertEquals(875, before.of(job, NOBODY, BILLED, 60, NOW, NOW).priority());
  }

  private static ClusterState withGpus() {
    ClusterState plain =
        state(
            PriorityConfig.builder()
                .weightTres(
                    "CPU=1000,Mem=500,GRES/gpu=5000,license/matlab=300,Billing=2000,bogus=9"));
    NodeDefinition[] nodes =
        plain.config().nodes().stream()
            .map(node -> node.toBuilder().gres("gpu:4").build())
            .toArray(NodeDefinition[]::new);
    Parameter licenses = Parameter.builder().name("Licenses").value("matlab:10").build();
    ClusterConfig config =
        plain.config().toBuilder().parameters(List.of(SLURMDBD, licenses)).build();
    Accounting accounting =
        Accounting.NONE.withTres(
            List.of(
                TresKind.builder().id(1).type("cpu").build(),
                TresKind.builder().id(1001).type("gres").name("gpu").build(),
                TresKind.builder().id(1004).type("license").name("matlab").build()));
    return plain.toBuilder().config(config).nodes(nodes(nodes)).accounting(accounting).build();
  }

  private static ClusterState format(ClusterState state, Format format) {
    return state.with(state.facts().toBuilder().format(format).build());
  }

  @Test
  void aRunningJobIsAsLargeAsItsAllocation() {
    NodeAllocation share = NodeAllocation.builder().node(NodeName.of("n1")).cpuCount(4).build();
    Job job =
        Job.builder()
            .id(JobId.of(1))
            .request(request().build())
            .state(JobState.RUNNING)
            .partition(LOW.name())
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .build();
    Job requeued = job.toBuilder().state(JobState.PENDING).build();
    ClusterState state = state(PriorityConfig.builder().weightJobSize(1000));
    assertEquals(500, Multifactor.of(state).priority(job, LOW, NOW));
    assertEquals(375, Multifactor.of(state).priority(requeued, LOW, NOW));
    assertEquals(375, Multifactor.of(format(state, Format.V4)).priority(job, LOW, NOW));

    // It holds four of eight CPUs and no memory, and asked for two CPUs and a quarter of the
    // memory.
    state = state(PriorityConfig.builder().weightTres("CPU=1000,Mem=2000"));
    assertEquals(500, Multifactor.of(state).priority(job, LOW, NOW));
    assertEquals(750, Multifactor.of(state).priority(requeued, LOW, NOW));
    assertEquals(750, Multifactor.of(format(state, Format.V4)).priority(job, LOW, NOW));
  }

  @Test
  void niceTakesOffAndNothingIsBelowOne() {
    Multifactor multifactor = with(PriorityConfig.builder().weightAge(1000).maxAgeSeconds(100));
    assertEquals(450, factors(multifactor, request().nice(OFFSET + 50).build()).priority());
    assertEquals(1, factors(multifactor, request().nice(OFFSET + 5000).build()).priority());
    assertEquals(570, factors(multifactor, request().siteFactor(OFFSET + 70).build()).priority());
  }

  @Test
  void wordsThatNobodyKnowsCountNothing() {
    assertTrue(with(PriorityConfig.builder()).tresWeights().isEmpty());
    List<Double> weights =
        with(PriorityConfig.builder().weightTres("bogus=1,cpu,=,mem=x")).tresWeights();
    assertTrue(weights.stream().allMatch(weight -> weight == 0));
  }

  /** Sites favour small jobs with a negative weight, and weigh memory by the gigabyte. */
  @Test
  void weightsMayHaveASignAndAUnit() {
    Multifactor multifactor = with(PriorityConfig.builder().weightTres("CPU=-400,Mem=2048G"));
    assertEquals(List.of(-400.0, 2.0), multifactor.tresWeights().subList(0, 2));
  }
}
