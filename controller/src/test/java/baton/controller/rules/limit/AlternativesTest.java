package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.JobStart;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.QosFlag;
import baton.controller.rpc.job.StartNow;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A job that names several QOS or partitions starts with one that works. */
final class AlternativesTest {
  private static final QosId SECOND = QosId.of(2);

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private SubmitJob withADeniedFirstQos(JobRequest.Builder request) {
    limited
        .configure(config -> config.release("24.11"))
        .alice(alice -> alice.qos(List.of(QosId.of(1), SECOND)))
        .partition(partition -> partition.allowQos("ofmain"));
    return SubmitJob.builder()
        .time(cluster.now())
        .caller(Fixture.ALICE)
        .request(request.qos("normal,ofmain").build())
        .build();
  }

  private void assertRunsWithSecondQos() {
    Job job = cluster.job(JobId.of(1));
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(SECOND, job.qosId());
  }

  @Test
  void anAllocationStartsAtOnceWithItsSecondQos() {
    SubmitJob salloc = withADeniedFirstQos(Fixture.batch().batch(false).script(null));
    cluster.apply(StartNow.with(cluster.state(), salloc));
    assertRunsWithSecondQos();
  }

  @Test
  void aJobWithTooFewNodesWaitsBehindItsFirstQos() {
    SubmitJob wide = withADeniedFirstQos(Fixture.batch().minNodes(2).minCpus(2));
    limited.partition(partition -> partition.allowQos(null));
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    cluster.apply(wide);
    cluster.schedule();
    assertEquals(JobReason.PRIORITY, cluster.job(JobId.of(1)).reason());
  }

  @Test
  void anArrayWithTooFewNodesKeepsTheReasonOfItsFirstQos() {
    SubmitJob wide =
        withADeniedFirstQos(Fixture.batch().minNodes(2).minCpus(2).arrayIndexes("1-3"));
    limited.partition(partition -> partition.allowQos(null));
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    cluster.apply(wide);
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(JobId.of(1)).reason());
  }

  @Test
  void aJobBehindOthersNamesTheLastOfItsDeniedQos() {
    SubmitJob denied = withADeniedFirstQos(Fixture.batch());
    Qos third = Qos.builder().id(QosId.of(3)).name("third").build();
    limited.alice(alice -> alice.qos(List.of(QosId.of(1), SECOND, third.id())));
    cluster.apply(AccountingChanged.builder().time(cluster.now()).qos(List.of(third)).build());
    limited.partition(partition -> partition.allowQos(null));
    JobRequest.Builder everything = Fixture.batch().minNodes(2).minCpus(8).qos("third");
    cluster.accepted(everything);
    cluster.accepted(everything);
    cluster.apply(denied);
    limited.partition(partition -> partition.allowQos("third"));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(JobId.of(2)).reason());
    assertEquals(
        "Job's QOS not permitted to use this partition (main allows third not ofmain)",
        cluster.job(JobId.of(3)).stateDescription());
  }

  @Test
  void aHeterogeneousJobStartsWithItsSecondQos() {
    SubmitJob one = withADeniedFirstQos(Fixture.batch());

    cluster.apply(SubmitHetJob.builder().time(cluster.now()).components(List.of(one, one)).build());
    cluster.schedule();
    assertRunsWithSecondQos();
  }

  @Test
  void aComponentSkipsAQosThatRefusesItsWholeNode() {
    SubmitJob one = withADeniedFirstQos(Fixture.batch().shareMode(0));
    limited
        .partition(partition -> partition.allowQos(null))
        .qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=2")));
    cluster.apply(SubmitHetJob.builder().time(cluster.now()).components(List.of(one, one)).build());
    cluster.schedule();
    assertRunsWithSecondQos();
  }

  @Test
  void componentsThatTogetherExceedALimitKeepNoNodes() {
    limited.alice(alice -> alice.maxJobs(2));
    JobRequest.Builder node = Fixture.batch().minCpus(4).timeLimitMinutes(10);
    cluster.accepted(node);
    cluster.schedule();
    cluster.submitTogether(node, node);

    JobId later = cluster.accepted(node.timeLimitMinutes(60));
    cluster.schedule();

    assertEquals(JobState.RUNNING, cluster.job(later).state());
  }

  @Test
  void onlyTheComponentThatExceedsALimitShowsIt() {
    limited.alice(alice -> alice.maxJobs(2));
    JobRequest.Builder small = Fixture.batch().timeLimitMinutes(10);
    cluster.accepted(small);
    cluster.schedule();
    cluster.submitTogether(small, small);
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(JobId.of(2)).reason());
    assertEquals(JobReason.ASSOC_MAX_JOBS, cluster.job(JobId.of(3)).reason());

    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(JobId.of(2))
            .signal(9)
            .build());
    assertEquals(JobState.CANCELLED, cluster.job(JobId.of(3)).state());
    assertEquals(JobReason.ASSOC_MAX_JOBS, cluster.job(JobId.of(3)).reason());
  }

  @Test
  void aJobIsShortenedIfALimitDeniesItsNodesInTheLongerPartition() {
    limited.partitionQos(qos -> qos.maxTresPerJob(TresAmounts.of("4=1")));
    Partition main = cluster.state().config().partitions().get(0);
    Partition brief =
        main.toBuilder()
            .name(PartitionName.of("short"))
            .flags(0)
            .qos(null)
            .maxTimeMinutes(60)
            .build();
    limited.configure(config -> config.partitions(List.of(main, brief)));

    JobId id =
        cluster.accepted(
            Fixture.batch()
                .minCpus(8)
                .timeLimitMinutes(100)
                .timeMinMinutes(10)
                .partitions(List.of(brief.name(), main.name())));
    cluster.schedule();

    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(60, cluster.job(id).timeLimitMinutes());
  }

  @Test
  void aComponentSkipsAPartitionWhoseLimitRefusesIt() {
    limited.partitionQos(qos -> qos.maxTresPerJob(TresAmounts.of("1=1")));
    assertEquals(PartitionName.of("free"), startedInMainOrFree(Fixture.batch().minCpus(2)));
  }

  private PartitionName startedInMainOrFree(JobRequest.Builder request) {
    Partition main = cluster.state().config().partitions().get(0);
    Partition free = main.toBuilder().name(PartitionName.of("free")).flags(0).qos(null).build();
    limited.configure(config -> config.partitions(List.of(main, free)));
    JobRequest.Builder one = request.partitions(List.of(main.name(), free.name()));
    cluster.submitTogether(one, one);
    cluster.schedule();

    assertEquals(JobState.RUNNING, cluster.job(JobId.of(1)).state());
    return cluster.job(JobId.of(1)).partition();
  }

  @Test
  void eachQosNarrowsARangeOfNodesByItself() {
    limited
        .qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=2")))
        .partitionQos(qos -> qos.maxTresPerJob(TresAmounts.of("4=1")));
    SubmitJob one = withADeniedFirstQos(Fixture.batch().shareMode(0).minNodes(1).maxNodes(2));
    limited.partition(partition -> partition.allowQos(null).qos(null));
    cluster.apply(SubmitHetJob.builder().time(cluster.now()).components(List.of(one, one)).build());
    cluster.schedule();
    assertRunsWithSecondQos();
  }

  @Test
  void aWholeNodeMeetsTheMinimumOfAComponentsFirstPartition() {
    limited.partitionQos(qos -> qos.minTresPerJob(TresAmounts.of("1=3")));
    assertEquals(PartitionName.of("main"), startedInMainOrFree(Fixture.batch().shareMode(0)));
  }

  @Test
  void componentsThatTogetherExceedANodeLimitLeaveNodesToBackfill() {
    JobRequest.Builder half = Fixture.batch().minCpus(2).timeLimitMinutes(10);
    limited.alice(alice -> alice.groupTres(TresAmounts.of("4=1")));
    cluster.accepted(half);
    cluster.schedule();
    cluster.submitTogether(Fixture.batch().minCpus(4), Fixture.batch().minCpus(4));
    JobId later = cluster.accepted(half);
    Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
    assertEquals(List.of(later), plan.starts().stream().map(JobStart::jobId).toList());
  }

  private Reply pair(String release, JobRequest.Builder request) {
    limited.configure(config -> config.release(release));
    return cluster.submitTogether(request, request);
  }

  @Test
  void componentsThatAreTooLargeTogetherAreRefusedWithoutTheLimitsName() {
    limited.qos(qos -> qos.flags(QosFlag.DENY_ON_LIMIT.bit()).maxTresPerJob(TresAmounts.of("1=1")));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_ACCOUNTING_POLICY), pair("24.11", Fixture.batch()));
    assertInstanceOf(Reply.JobAccepted.class, pair("26.05", Fixture.batch()));
  }

  @Test
  void newReleasesRefuseComponentsThatCanNeverRunTogether() {
    Reply refused = Reply.rejected(SlurmError.ESLURM_ACCOUNTING_POLICY);
    limited.alice(alice -> alice.maxJobs(1));
    assertInstanceOf(Reply.JobAccepted.class, pair("24.11", Fixture.batch()));
    assertEquals(refused, pair("26.05", Fixture.batch()));

    limited.alice(alice -> alice.maxJobs(2).groupTres(TresAmounts.of("4=1")));
    assertEquals(refused, pair("26.05", Fixture.batch()));

    limited.alice(alice -> alice.groupTres(TresAmounts.of("4=2")));
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertInstanceOf(Reply.JobAccepted.class, pair("26.05", Fixture.batch()));
  }
}
