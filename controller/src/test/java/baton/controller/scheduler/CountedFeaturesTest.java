package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.explain.Explainer;
import baton.controller.explain.Outlook;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.gres.GresFlag;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Requests for which enough nodes exist, but whose selection may still fail. n1 has feature b and
 * three GPUs, n2 has a and two GPUs, n3 has neither, and n4 has a and the lowest weight.
 */
final class CountedFeaturesTest {
  private static final List<String> FEATURES = List.of("b", "a", "c", "a");
  private static final List<Integer> GPUS = List.of(3, 2, 0, 0);

  private final Fixture cluster = Fixture.withNodes(4);

  @BeforeEach
  void configure() {
    List<NodeDefinition> nodes = new ArrayList<>();
    for (NodeDefinition node : cluster.state().config().nodes()) {
      int i = nodes.size();
      nodes.add(
          node.toBuilder()
              .features(FEATURES.get(i))
              .gres(GPUS.get(i) == 0 ? null : "gpu:" + GPUS.get(i))
              .weight(i == 3 ? 1 : 2)
              .build());
    }
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(config ->
        config
            .release("24.11")
            .schedulerType("sched/builtin")
            .nodes(nodes)
            .parameters(List.of(types)));
    reportGpus(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a*2", "[a*1&b*1]"})
  void aDrainedNamedNodeDoesNotExcuseTooFewNodesForTheCounts(String features) {
    cluster.setNode(NodeName.of("n4"), NodeFlag.DRAIN.bit());
    JobRequest.Builder request = Fixture.batch().requiredNodes("n4").features(features);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(request.maxNodes(1).build()));
    cluster.accepted(request.maxNodes(2));
  }

  @Test
  void countedNodesMayHaveAllGpusOfTheJob() {
    reportGpus(2);
    JobRequest.Builder request = twoNodes("[a*1&b*1]").tresPerJob("gres/gpu:2");
    assertEquals(JobState.RUNNING, scheduled(request).state());
  }

  @Test
  void countedNodesNeedOnlyTheGpusOfTheirOwnTasks() {
    reportGpus(2);
    JobRequest.Builder request = twoNodes("[a*1&b*1]").tasksPerNode(1).tresPerTask("gres/gpu:1");
    assertEquals(JobState.RUNNING, scheduled(request).state());
  }

  @Test
  void aJobIsRefusedIfItsCountedNodesLackItsGpus() {
    assertNotNull(refused(twoNodes("a*1").tresPerJob("gres/gpu:3")));
    assertNotNull(refused(twoNodes("[b*1&a*1]").tresPerTask("gres/gpu:2")));
    assertNull(refused(twoNodes("b*1").tresPerJob("gres/gpu:3")));
  }

  @Test
  void aContiguousJobIsRefusedIfItsCountedNodesHaveGaps() {
    assertNotNull(refused(twoNodes("a*2").contiguous(true)));
    assertNotNull(refused(Fixture.batch().features("[b*1&a*2]").minNodes(3).contiguous(true)));
    assertNull(refused(twoNodes("[a*1&b*1]").contiguous(true)));
  }

  /** The selection may choose better while some nodes are busy, so each subset is tried. */
  @ParameterizedTest
  @ValueSource(strings = {"a*1", "a*2", "(a|b)*2", "[a*1&b*1]", "[b*1&a*2]", "a*1&(a|b)*2"})
  void noNodesCanRunARefusedJob(String features) {
    reportGpus(2);
    List<UnaryOperator<JobRequest.Builder>> options =
        List.of(
            job -> job.contiguous(true),
            job -> job.contiguous(true).tresPerJob("gres/gpu:2"),
            job -> job.tresPerJob("gres/gpu:3"),
            job -> job.tresPerJob("gres/gpu:5"),
            job -> job.tresPerTask("gres/gpu:1"),
            job -> job.tresPerTask("gres/gpu:2"),
            job -> job.tresPerTask("gres/gpu:2").tasksPerNode(1));
    for (UnaryOperator<JobRequest.Builder> option : options) {
      for (int nodes = 1; nodes <= 3; nodes++) {
        JobRequest.Builder request =
            Fixture.batch().features(features).minNodes(nodes).taskCount(nodes).minCpus(nodes);
        Job job = refused(option.apply(request));
        for (long busy = 0; job != null && busy < 1 << FEATURES.size(); busy++) {
          NodePool rest =
              new NodePool(cluster.state(), cluster.now())
                  .without(BitSet.valueOf(new long[] {busy}));
          Partition main = cluster.state().partitions().require(job.partition());
          assertNull(NodeSelector.find(rest, job, main), job.request().toString());
        }
      }
    }
  }

  @Test
  void anUnplaceableJobBlocksNobodyAndStartsOnceItCan() {
    makeIslands();
    JobId id = scheduled(twoNodes("[a*1&b*1]")).id();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
    assertNotEquals(0, cluster.job(id).priority());

    assertEquals(
        JobState.RUNNING, scheduled(Fixture.batch().requiredNodes("n4").minCpus(4)).state());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({"n1,", "n3,", "n2,", "n1, n2", "n1, n3", "n2, n1"})
  void anUnplaceableJobBlocksNobodyBesideBusyOrDrainedNodes(String busy, String drained) {
    makeIslands();
    scheduled(Fixture.batch().requiredNodes(busy).minCpus(4));
    if (drained != null) {
      cluster.setNode(NodeName.of(drained), NodeFlag.DRAIN.bit());
    }
    assertEquals(JobState.PENDING, scheduled(twoNodes("[b*1&c*1]")).state());
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch()).state());
  }

  @Test
  void anUnplaceableJobBlocksNobodyIfItWantsAReboot() {
    makeIslands();
    JobRequest request = twoNodes("[b*1&c*1]").reboot(true).shareMode(0).build();
    SubmitJob submit =
        SubmitJob.builder().time(cluster.now()).caller(Fixture.ROOT).request(request).build();
    JobId id = ((Reply.JobAccepted) cluster.apply(submit).reply()).jobId();
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch()).state());
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
  }

  /** n2 has not reported its GPUs, which only a job that would get some has to await. */
  @ParameterizedTest
  @CsvSource({"false, RUNNING", "true, PENDING"})
  void unreportedDevicesKeepTheTurnOfAnUnplaceableJobOnlyIfItGetsThem(
      boolean exclusive, JobState next) {
    cluster.configure(config -> config.topologies(List.of(TestTopologies.islands(4, 2))));
    JobRequest.Builder request = twoNodes("[b*1&c*1]");
    scheduled(exclusive ? request.shareMode(0) : request);
    assertEquals(next, scheduled(Fixture.batch()).state());
  }

  @ParameterizedTest
  @CsvSource({"1", "50"})
  void anUnplaceableJobIsNotAheadOfAnImmediateOne(int kinds) {
    makeIslands();
    for (int minutes = 1; minutes <= kinds; minutes++) {
      scheduled(twoNodes("[a*1&b*1]").timeLimitMinutes(minutes));
    }
    Job later = cluster.job(cluster.accepted(Fixture.batch()));
    assertNull(ImmediateStart.whyNotNext(cluster.state(), later, cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({"1, true,", "4, true,", "4, false,", "2, true, ESLURM_NOT_TOP_PRIORITY"})
  void aJobWithSeveralPartitionsIsAheadOnlyIfOneCanPlaceIt(
      int nodes, boolean isPlanned, SlurmError expected) {
    makeIslands();
    List<PartitionName> both = addPartitionOfFirst(nodes, 1);
    scheduled(Fixture.batch().requiredNodes("n2").minCpus(4));
    cluster.accepted(twoNodes("[a*1&b*1]").partitions(both));
    if (isPlanned) {
      cluster.schedule();
    }
    Job later = cluster.job(cluster.accepted(Fixture.batch()));
    assertEquals(expected, ImmediateStart.whyNotNext(cluster.state(), later, cluster.now()));
  }

  @Test
  void aJobThatIsUnplaceableInOnlyOnePartitionWaitsForTheOther() {
    makeIslands();
    List<PartitionName> both = addPartitionOfFirst(2, 2);
    scheduled(Fixture.batch().requiredNodes("n2").minCpus(4));
    Job job = scheduled(twoNodes("[a*1&b*1]").partitions(both));
    assertNotEquals(JobReason.BAD_CONSTRAINTS, job.reason());
    assertEquals(JobState.PENDING, job.state());
  }

  @Test
  void anUnplaceableJobBlamesNodesThatAreOutOfService() {
    makeIslands();
    cluster.setNode(NodeName.of("n3"), NodeFlag.DRAIN.bit());
    scheduled(Fixture.batch().requiredNodes("n2").shareMode(0));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, scheduled(twoNodes("[a*1&b*1]")).reason());
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch()).state());
  }

  @Test
  void aJobKeepsItsTurnUntilItsNodeHasReportedGpus() {
    Job job = scheduled(Fixture.batch().features("a").tresPerNode("gres/gpu:1"));
    assertEquals(JobReason.RESOURCES, job.reason());
  }

  @Test
  void aJobKeepsItsTurnWhileAReservationCorrectsTheChoice() {
    makeIslands();
    ReservationChanges changes =
        ReservationChanges.builder()
            .name("r")
            .users("root")
            .nodes("n4")
            .start(cluster.now())
            .durationMinutes(30 * 24 * 60)
            .build();
    cluster.createReservation(changes);
    JobId first = scheduled(Fixture.batch().requiredNodes("n2").minCpus(4)).id();
    Job job = scheduled(twoNodes("[a*1&b*1]"));
    assertEquals(JobReason.RESOURCES, job.reason());
    assertEquals(JobState.PENDING, scheduled(Fixture.batch().requiredNodes("n1")).state());

    cluster.end(first, 0);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job.id()).state());
  }

  @Test
  void anUnplaceableJobKeepsItsPriorityWhenItIsCorrected() {
    makeIslands();
    JobId id = scheduled(twoNodes("[a*1&b*1]")).id();
    cluster.update(id, JobChanges.builder().priority(7));
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());

    cluster.update(id, JobChanges.builder().excludedNodes("n4"));
    assertEquals(7, cluster.job(id).priority());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void waitingDoesNotHelpAnUnplaceableJob() {
    makeIslands();
    assertEquals(Outlook.NEVER, outlook(scheduled(twoNodes("[a*1&b*1]"))));
  }

  @Test
  void waitingDoesNotHelpAnUnplaceableJobThatNoPlanHasSeen() {
    makeIslands();
    assertEquals(Outlook.NEVER, outlook(cluster.job(cluster.accepted(twoNodes("[a*1&b*1]")))));
  }

  @Test
  void theReasonFromOnePartitionDoesNotExplainAnother() {
    List<PartitionName> both = addPartitionOfFirst(1, 0);
    cluster.setNode(NodeName.of("n3"), NodeFlag.DRAIN.bit());
    Job job = scheduled(Fixture.batch().features("c").partitions(both));
    assertEquals(JobReason.BAD_CONSTRAINTS, job.reason());
    assertEquals(Outlook.WHEN_OTHERS_ACT, outlook(job));
  }

  /** Null unless the job is refused for its nodes. */
  private Job refused(JobRequest.Builder request) {
    return cluster.submit(request.build()) instanceof Reply.JobFailed failed
        ? cluster.job(failed.jobId())
        : null;
  }

  private Outlook outlook(Job job) {
    return Explainer.outlook(cluster.state(), job, cluster.now());
  }

  /** Returns the names of both partitions. */
  private List<PartitionName> addPartitionOfFirst(int nodes, int tier) {
    Partition main = cluster.state().config().partitions().get(0);
    Partition left =
        main.toBuilder()
            .name(PartitionName.of("left"))
            .flags(0)
            .nodes("n[1-" + nodes + "]")
            .members(main.members().subList(0, nodes))
            .priorityTier(tier)
            .build();
    cluster.configure(config -> config.partitions(List.of(main, left)));
    return List.of(left.name(), main.name());
  }

  private void reportGpus(int node) {
    GresLine gpus =
        GresLine.builder()
            .name("gpu")
            .count(GPUS.get(node - 1))
            .flags(GresFlag.HAS_FILE.bit())
            .build();
    cluster.register(NodeName.of("n" + node), told -> told.gres(List.of(gpus)));
  }

  /** n1 and n2 share a switch, and so do n3 and n4. */
  private void makeIslands() {
    reportGpus(2);
    cluster.configure(config -> config.topologies(List.of(TestTopologies.islands(4, 2))));
  }

  private static JobRequest.Builder twoNodes(String features) {
    return Fixture.batch().features(features).minNodes(2).maxNodes(2).taskCount(2).minCpus(2);
  }

  private Job scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }
}
