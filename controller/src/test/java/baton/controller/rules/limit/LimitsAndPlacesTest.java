package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.model.flag.QosFlag;
import baton.controller.rpc.job.StartNow;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.tres.JobTres;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Limits hold for the partition and the nodes that a job gets, whatever it asked for. */
final class LimitsAndPlacesTest {
  private static final PartitionName MAIN = PartitionName.of("main");
  private static final PartitionName DEBUG = PartitionName.of("debug");
  private static final List<PartitionName> BOTH = List.of(MAIN, DEBUG);
  private static final NodeName N2 = NodeName.of("n2");

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private static JobRequest.Builder job() {
    return Fixture.batch().timeLimitMinutes(10);
  }

  private Job sbatch(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }

  private Reply salloc(JobRequest.Builder request) {
    return cluster.apply(placed(request)).reply();
  }

  private SubmitJob placed(JobRequest.Builder request) {
    SubmitJob asked =
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .request(request.batch(false).script(null).build())
            .build();
    return StartNow.with(cluster.state(), asked);
  }

  /** main has n1 and is full; debug has n2 and these limits. */
  private void debugWith(UnaryOperator<Qos.Builder> limits) {
    limited.partitionQos(limits);
    Partition main = cluster.state().config().partitions().get(0);
    limited.configure(config ->
        config.partitions(
            List.of(
                main.toBuilder().qos(null).members(List.of(NodeName.of("n1"))).build(),
                main.toBuilder().name(DEBUG).flags(0).members(List.of(N2)).build())));
    sbatch(job().minCpus(4));
  }

  @Test
  void anAllocationKeepsToTheCountsOfItsSecondPartition() {
    debugWith(qos -> qos.maxJobsPerUser(1));
    assertInstanceOf(Reply.JobStarted.class, salloc(job().partitions(BOTH)));
    assertInstanceOf(Reply.JobAccepted.class, salloc(job().partitions(BOTH)));
  }

  @Test
  void anAllocationKeepsToTheTimeOfItsSecondPartition() {
    debugWith(qos -> qos.maxWallMinutesPerJob(5));
    assertInstanceOf(Reply.JobAccepted.class, salloc(job().partitions(BOTH)));
  }

  @Test
  void aJobWithoutATimeTakesTheLeastOfAllItsPartitions() {
    debugWith(qos -> qos.maxWallMinutesPerJob(30).flags(QosFlag.DENY_ON_LIMIT.bit()));
    Job job = sbatch(Fixture.batch().partitions(BOTH));
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(30, job.timeLimitMinutes());
  }

  @Test
  void aJobIsBilledByThePartitionThatIsTried() {
    debugWith(qos -> qos.maxTresPerJob(TresAmounts.of("5=4")));
    limited.partition(
        one -> one.billingWeights(one.build().name().equals(MAIN) ? "CPU=10" : "CPU=1"));
    assertEquals(JobState.RUNNING, sbatch(job().partitions(BOTH)).state());
  }

  @Test
  void newWeightsHoldForJobsThatStartOrAreResizedAfterwards() {
    limited.alice(alice -> alice.groupTres(TresAmounts.of("5=10")));
    JobId first = sbatch(job().minNodes(2).taskCount(2).minCpus(2)).id();
    limited.partition(one -> one.billingWeights("CPU=7"));

    assertEquals(2, JobTres.held(cluster.state(), cluster.job(first)).billing());
    assertEquals(JobState.RUNNING, sbatch(job()).state());

    cluster.update(first, JobChanges.builder().minNodes(1));
    assertEquals(7, JobTres.held(cluster.state(), cluster.job(first)).billing());
  }

  @Test
  void aWholeNodeHasTheLeastCpus() {
    limited.qos(qos -> qos.minTresPerJob(TresAmounts.of("1=4")));
    assertEquals(JobState.RUNNING, sbatch(job().shareMode(0)).state());
    assertEquals(JobReason.QOS_MIN_CPU, sbatch(job()).reason());
  }

  @Test
  void aMinimumOfWhatIsNotCountedHoldsNobody() {
    limited.qos(qos -> qos.minTresPerJob(TresAmounts.of("1009=1")));
    assertEquals(JobState.RUNNING, sbatch(job()).state());
  }

  @Test
  void tasksSpreadOverTheLeastNodes() {
    limited.qos(qos -> qos.minTresPerJob(TresAmounts.of("4=2")));
    assertEquals(JobState.RUNNING, sbatch(job().taskCount(8).minCpus(8)).state());
    assertEquals(JobReason.QOS_MIN_NODE, sbatch(job()).reason(), "also on a full cluster");
  }

  @Test
  void tasksSpreadWithinTheLimitOfEachNode() {
    limited.qos(qos -> qos.maxTresPerNode(TresAmounts.of("1=4")));
    assertEquals(JobState.RUNNING, sbatch(job().taskCount(8).minCpus(8)).state());
  }

  /** Four tasks get one node of an idle cluster, and two once each node is half full. */
  @ParameterizedTest
  @CsvSource({"1=2, , true", "1=2, , false", ", 4=2, true", ", 4=2, false"})
  void aJobStartsIfBusyNodesSpreadItWithinALimit(String perNode, String least, boolean batch) {
    sbatch(job().minCpus(2).requiredNodes("n1"));
    sbatch(job().minCpus(2).requiredNodes("n2"));
    limited.qos(qos ->
        least == null
            ? qos.maxTresPerNode(TresAmounts.of(perNode))
            : qos.minTresPerJob(TresAmounts.of(least)));
    JobRequest.Builder request = job().taskCount(4).minCpus(4);
    if (batch) {
      assertEquals(JobState.RUNNING, sbatch(request).state());
    } else {
      assertInstanceOf(Reply.JobStarted.class, salloc(request));
    }
  }

  @Test
  void aJobIsHeldIfTheFreeNodesExceedALimitToo() {
    sbatch(job().requiredNodes("n1"));
    limited.qos(qos -> qos.maxTresPerNode(TresAmounts.of("1=1")));
    assertEquals(JobReason.QOS_MAX_CPU_PER_NODE, sbatch(job().taskCount(4).minCpus(4)).reason());
    assertEquals(JobState.RUNNING, sbatch(job()).state());
  }

  /** Alice holds one CPU of n2, and may have no other node. n1 comes first otherwise. */
  private void atTheLimitOnNodes() {
    limited.qos(qos -> qos.maxTresPerUser(TresAmounts.of("4=1")));
    sbatch(job().requiredNodes("n2"));
  }

  @Test
  void aJobGoesToTheNodeThatCountsAlready() {
    atTheLimitOnNodes();
    assertEquals(N2, sbatch(job()).batchHost());
    assertInstanceOf(Reply.JobStarted.class, salloc(job()));
    assertEquals(JobReason.QOS_MAX_NODE_PER_USER, sbatch(job().minCpus(2)).reason());
  }

  @Test
  void soDoesOneThatComesAfterThePlan() {
    atTheLimitOnNodes();
    Plan plan = cluster.schedule();
    JobId id = cluster.accepted(job());
    cluster.apply(plan.sequel().add(cluster.state(), List.of(id)).toCommand(cluster.now()));
    assertEquals(N2, cluster.job(id).batchHost());
  }

  @Test
  void aJobsOwnTimeIsNamedBeforeThatOfItsGroup() {
    limited.qos(qos ->
        qos.groupWallMinutes(30).maxWallMinutesPerJob(30).flags(QosFlag.DENY_ON_LIMIT.bit()));
    Reply reply = cluster.submit(job().timeLimitMinutes(31).build());
    assertEquals(
        JobReason.QOS_MAX_WALL_PER_JOB.limit(),
        assertInstanceOf(Reply.Rejected.class, reply).text());
  }

  @Test
  void aGroupsTimeRefusesOnlyAJobThatIsLongerAlone() {
    limited.qos(qos -> qos.groupWallMinutes(60).flags(QosFlag.DENY_ON_LIMIT.bit()));
    assertInstanceOf(Reply.Rejected.class, cluster.submit(job().timeLimitMinutes(61).build()));
    assertEquals(JobState.RUNNING, sbatch(job().timeLimitMinutes(60)).state());
  }

  @ParameterizedTest
  @CsvSource({"1, 1=8, false", "2, 1=1, false", "2, 1=2, true"})
  void allocationsThatComeTogetherKeepToLimits(int jobs, String cpus, boolean bothStart) {
    limited.account(account -> account.groupJobs(jobs).groupTres(TresAmounts.of(cpus)));
    SubmitJob first = placed(job().requiredNodes("n1"));
    SubmitJob second = placed(job().requiredNodes("n2"));
    assertInstanceOf(Reply.JobStarted.class, cluster.apply(first).reply());
    assertEquals(
        bothStart ? Reply.JobStarted.class : Reply.Outrun.class,
        cluster.apply(second).reply().getClass());
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 1", "3, 2"})
  void aPlanCountsAnAllocationThatOvertookIt(int limit, int planned) {
    limited.account(account -> account.groupJobs(limit));
    SubmitJob allocation = placed(job().requiredNodes("n2"));
    List<JobId> batch =
        List.of(
            cluster.accepted(job().requiredNodes("n1")),
            cluster.accepted(job().requiredNodes("n1")));
    Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());

    assertInstanceOf(Reply.JobStarted.class, cluster.apply(allocation).reply());
    cluster.apply(plan.toCommand(cluster.now()));

    assertEquals(planned, batch.stream().map(cluster::job).filter(JobLifecycle::isRunning).count());
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void anAllocationCountsAPlanThatOvertookIt(int limit, boolean starts) {
    limited.account(account -> account.groupJobs(limit));
    cluster.accepted(job().requiredNodes("n1").beginTime(cluster.now().plusSeconds(1)));
    SubmitJob allocation = placed(job().requiredNodes("n2"));
    Instant later = cluster.now().plusSeconds(1);
    cluster.apply(Scheduler.plan(cluster.state(), later, Budget.unlimited()).toCommand(later));

    assertEquals(
        starts ? Reply.JobStarted.class : Reply.Outrun.class,
        cluster.apply(allocation).reply().getClass());
  }

  @Test
  void backfillKeepsNoLaterPlaceThatALimitForbids() {
    limited.alice(alice -> alice.groupTres(TresAmounts.of("1=6")));
    sbatch(job().minCpus(4).requiredNodes("n1"));
    Job tooLarge = sbatch(job().minNodes(2).shareMode(0));

    assertEquals(JobReason.ASSOC_GRP_CPU, tooLarge.reason());
    assertEquals(JobState.RUNNING, sbatch(job().timeLimitMinutes(120)).state());
  }

  @Test
  void backfillKeepsNoPresentPlaceThatALimitForbids() {
    limited.alice(alice -> alice.groupTres(TresAmounts.of("1=6")));
    sbatch(job().minCpus(4).requiredNodes("n1"));
    assertEquals(JobReason.RESOURCES, sbatch(job().minNodes(2)).reason());
    Job tooLarge = sbatch(job().shareMode(0).timeLimitMinutes(5));

    assertEquals(JobReason.ASSOC_GRP_CPU, tooLarge.reason());
    assertEquals(JobState.RUNNING, sbatch(job().timeLimitMinutes(4)).state());
  }

  @Test
  void aJobDoesWithoutPreferredNodesThatALimitForbids() {
    limited.alice(alice -> alice.groupTres(TresAmounts.of("1=3")));
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    limited.configure(config ->
        config.nodes(
            List.of(
                nodes.get(0).toBuilder().features("big").build(),
                nodes.get(1).toBuilder().cpus(2).coresPerSocket(2).build())));

    assertEquals(N2, sbatch(job().shareMode(0).prefer("big")).batchHost());
  }

  @Test
  void theMaxWallOfASecondQosCountsInASecondPartition() {
    limited.configure(config -> config.release(Release.V24_11.label()));
    limited.qos(one -> one.priority(10).maxJobsPerUser(1));
    debugWith(qos -> qos.maxWallMinutesPerJob(20));
    limited.partition(
        one -> one.qos(null).maxTimeMinutes(one.build().name().equals(MAIN) ? 10 : 600));

    Job job = sbatch(Fixture.batch().qos("ofmain,normal").partitions(BOTH));
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(20, job.timeLimitMinutes());
  }

  @ParameterizedTest
  @CsvSource({"n1 n2, RESOURCES", "n2, ASSOC_GRP_CPU", "n1, ASSOC_GRP_CPU"})
  void tooFewNodesHideALimitOnlyIfAllPartitionsLackThem(String drained, JobReason expected) {
    Partition main = cluster.state().config().partitions().get(0);
    List<Partition> apart =
        List.of(
            main.toBuilder().members(List.of(NodeName.of("n1"))).build(),
            Partition.builder().name(DEBUG).members(List.of(N2)).build());
    limited.configure(config -> config.schedulerType("sched/backfill").partitions(apart));
    limited.alice(alice -> alice.groupTres(TresAmounts.of("1=0")));
    for (String node : drained.split(" ", -1)) {
      cluster.setNode(NodeName.of(node), NodeFlag.DRAIN.bit());
    }
    assertEquals(expected, sbatch(job().partitions(BOTH)).reason());
  }

  @Test
  void tooFewNodesDoNotHideALaterPartitionsLimitOnJobs() {
    limited.partitionQos(qos -> qos.maxJobsPerUser(0));
    Partition main = cluster.state().config().partitions().get(0);
    Partition first = Partition.builder().name(DEBUG).members(List.of(N2)).priorityTier(9).build();
    limited.configure(config -> config.partitions(List.of(main, first)));
    limited.alice(alice -> alice.groupTres(TresAmounts.of("1=0")));
    cluster.setNode(N2, NodeFlag.DRAIN.bit());
    assertEquals(JobReason.QOS_MAX_JOB_PER_USER, sbatch(job().partitions(BOTH)).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "builtin, main debug, PRIORITY",
    "builtin, main, ASSOC_MAX_CPU_PER_JOB",
    "builtin, debug, ASSOC_MAX_CPU_PER_JOB",
    "backfill, main debug, ASSOC_MAX_CPU_PER_JOB"
  })
  void jobsInFrontOfAllPartitionsHideALimitUnlessBackfillHasAPlace(
      String scheduler, String crowded, JobReason expected) {
    Partition main = cluster.state().config().partitions().get(0);
    List<Partition> apart =
        List.of(
            main.toBuilder().members(List.of(NodeName.of("n1"))).build(),
            Partition.builder().name(DEBUG).members(List.of(N2)).build());
    limited.configure(config -> config.schedulerType("sched/" + scheduler).partitions(apart));
    limited.alice(alice -> alice.maxTresPerJob(TresAmounts.of("1=3")));
    for (String name : crowded.split(" ", -1)) {
      JobRequest.Builder large = job().minCpus(3).partitions(List.of(PartitionName.of(name)));
      sbatch(large);
      assertEquals(JobReason.RESOURCES, sbatch(large).reason());
    }
    assertEquals(expected, sbatch(job().minCpus(4).partitions(BOTH)).reason());
  }

  @Test
  void theLimitOfOnePartitionStaysWhileOthersAreInFrontInTheNext() {
    debugWith(qos -> qos.maxJobsPerUser(1));
    limited.configure(config -> config.schedulerType("sched/builtin"));
    limited.partition(one -> one.priorityTier(one.build().name().equals(DEBUG) ? 2 : 1));
    limited.alice(alice -> alice.maxTresPerJob(TresAmounts.of("1=3")));
    sbatch(job().partitions(List.of(DEBUG)));
    assertEquals(JobReason.RESOURCES, sbatch(job()).reason());
    assertEquals(
        JobReason.QOS_MAX_JOB_PER_USER, sbatch(job().minCpus(4).partitions(BOTH)).reason());
  }

  @Test
  void withoutBackfillALackOfNodesReplacesALimitUntilTheyReturn() {
    limited.configure(config -> config.release("24.11").schedulerType("sched/builtin"));
    limited.alice(alice -> alice.maxTresPerJob(TresAmounts.of("1=3")));
    JobId id = sbatch(job().minCpus(4)).id();
    assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(id).reason());

    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    cluster.setNode(N2, NodeFlag.DRAIN.bit());
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(id).reason());

    cluster.setNode(N2, NodeFlag.UNDRAIN.bit());
    cluster.register(N2, told -> told);
    cluster.schedule();
    assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(id).reason());
    assertEquals(JobState.RUNNING, sbatch(job()).state());
  }

  @Test
  void aLimitedTurnBehindOthersReplacesTheResourcesOfAnEarlierPartition() {
    Partition.Builder debug = Partition.builder().name(DEBUG).members(List.of(N2)).priorityTier(3);
    limited.partitionQos(qos -> qos.maxTresPerJob(TresAmounts.of("1=3")));
    Partition main = cluster.state().config().partitions().get(0);
    List<Partition> apart =
        List.of(main.toBuilder().members(List.of(NodeName.of("n1"))).build(), debug.build());
    limited.configure(config -> config.schedulerType("sched/builtin").partitions(apart));
    sbatch(job().minCpus(3));
    assertEquals(JobReason.RESOURCES, sbatch(job().minCpus(3)).reason());
    sbatch(job().minCpus(4).partitions(List.of(DEBUG)));
    assertEquals(JobReason.PRIORITY, sbatch(job().minCpus(4).partitions(BOTH)).reason());
  }

  @Test
  void aLimitedTurnBehindOthersShowsItsLimitIfTheEarlierPartitionIsDown() {
    Partition down =
        Partition.builder()
            .name(DEBUG)
            .members(List.of(N2))
            .priorityTier(3)
            .stateUp(PartitionStateFlag.SUBMIT.bit())
            .build();
    limited.partitionQos(qos -> qos.maxTresPerJob(TresAmounts.of("1=3")));
    Partition main = cluster.state().config().partitions().get(0);
    List<Partition> apart =
        List.of(main.toBuilder().members(List.of(NodeName.of("n1"))).build(), down);
    limited.configure(config -> config.schedulerType("sched/backfill").partitions(apart));
    sbatch(job().minCpus(3).timeLimitMinutes(10));
    assertEquals(JobReason.RESOURCES, sbatch(job().minCpus(3).timeLimitMinutes(10)).reason());
    Job job = sbatch(job().minCpus(4).timeLimitMinutes(10).partitions(BOTH));
    assertEquals(JobReason.QOS_MAX_CPU_PER_JOB, job.reason());
  }

  @Test
  void immediateReportsALimitBeforeTooFewNodes() {
    limited.qos(qos -> qos.maxTresPerUser(TresAmounts.of("1=2")));
    SubmitJob asked = placed(job().minCpus(5).maxNodes(1)).toBuilder().immediate(true).build();
    Reply reply = cluster.apply(StartNow.with(cluster.state(), asked)).reply();
    assertEquals(
        SlurmError.ESLURM_ACCOUNTING_POLICY,
        assertInstanceOf(Reply.JobFailed.class, reply).error());
  }
}
