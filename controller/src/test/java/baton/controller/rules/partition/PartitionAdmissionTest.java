package baton.controller.rules.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.SubmitJob;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.PartitionStateFlag;
import baton.controller.rpc.job.StartNow;
import baton.controller.rules.limit.LimitedCluster;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a partition does not take waits, and for the same reason, however it is asked for. */
final class PartitionAdmissionTest {
  private static final Map<JobReason, UnaryOperator<Partition.Builder>> RULES =
      Map.of(
          JobReason.ACCOUNT_NOT_ALLOWED, partition -> partition.allowAccounts("others"),
          JobReason.QOS_NOT_ALLOWED, partition -> partition.allowQos("others"),
          JobReason.MAX_MEMORY_PER_LIMIT, partition -> partition.maxMemoryMiB(300),
          JobReason.PARTITION_TIME_LIMIT, partition -> partition.maxTimeMinutes(5),
          JobReason.PARTITION_NODE_LIMIT, partition -> partition.minNodes(2));

  private static JobRequest.Builder request() {
    return Fixture.batch().memoryMiB(500).timeLimitMinutes(10).maxNodes(1);
  }

  private static SubmitJob allocation(Fixture cluster) {
    return SubmitJob.builder()
        .time(cluster.now())
        .caller(Fixture.ALICE)
        .request(request().batch(false).script(null).build())
        .build();
  }

  private static void check(Fixture cluster, JobReason reason, Reply reply) {
    JobId id = assertInstanceOf(Reply.JobAccepted.class, reply, reason::toString).jobId();
    cluster.schedule();
    Job job = cluster.job(id);
    assertEquals(JobState.PENDING, job.state(), reason::toString);
    assertEquals(reason, job.reason());
  }

  @Provide
  Arbitrary<Set<JobReason>> brokenRules() {
    return Arbitraries.subsetOf(new TreeSet<>(RULES.keySet())).ofMinSize(1);
  }

  @Property(tries = 300)
  void everyWayToSubmitGivesTheSameReason(
      @ForAll("brokenRules") Set<JobReason> broken, @ForAll Release release) {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    cluster.configure(config -> config.release(release.label()));
    broken.forEach(rule -> limited.partition(RULES.get(rule)));
    JobId batch = cluster.accepted(request());
    cluster.schedule();
    JobReason reason = cluster.job(batch).reason();
    boolean unnamed =
        broken.contains(JobReason.ACCOUNT_NOT_ALLOWED)
            && Behaviour.ACCOUNTS_ARE_NOT_NAMED.in(release);
    assertTrue(
        broken.contains(reason) || (unnamed && reason == JobReason.PARTITION_CONFIG),
        reason::toString);

    // salloc and srun send the same request
    SubmitJob found = StartNow.with(cluster.state(), allocation(cluster));
    check(cluster, reason, cluster.apply(found).reply());

    Reply reply = cluster.submitTogether(request(), request().batch(false).script(null));
    check(cluster, reason, reply);
    assertEquals(
        cluster.job(batch).stateDescription(),
        cluster.job(((Reply.JobAccepted) reply).jobId()).stateDescription());
  }

  @Test
  void allowGroupsFollowsTheLimits() {
    Fixture cluster =
        new LimitedCluster().partition(main -> main.allowGroups("staff").maxTimeMinutes(5)).cluster;
    cluster.configure(config -> config.release("23.02"));
    check(cluster, JobReason.PARTITION_TIME_LIMIT, cluster.submit(request().build()));
    check(
        cluster, JobReason.PARTITION_CONFIG, cluster.submit(request().timeLimitMinutes(5).build()));
    cluster.configure(config -> config.enforcePartLimits(1));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_TIME_LIMIT), cluster.submit(request().build()));
  }

  @ParameterizedTest
  @CsvSource({"22.05", "24.11", "26.05"})
  void enforcedListsAreNotNamedInTheReason(String release) {
    List<UnaryOperator<Partition.Builder>> lists =
        List.of(
            main -> main.allowQos("others"),
            main -> main.allowAccounts("others"),
            main -> main.allowGroups("staff"),
            main -> main.allowQos("others").stateUp(PartitionStateFlag.SUBMIT.bit()));
    for (UnaryOperator<Partition.Builder> list : lists) {
      LimitedCluster limited = new LimitedCluster();
      Fixture cluster = limited.cluster;
      cluster.configure(config -> config.release(release).enforcePartLimits(1));
      JobId id = cluster.accepted(request());
      limited.partition(list);
      cluster.schedule();
      assertEquals(JobReason.PARTITION_CONFIG, cluster.job(id).reason());
      assertNull(cluster.job(id).stateDescription());
    }
  }

  @Test
  void allowQosComesFirstFrom2411() {
    LimitedCluster limited =
        new LimitedCluster().partition(main -> main.allowAccounts("others").allowQos("others"));
    Fixture cluster = limited.cluster;
    JobRequest job = request().build();
    cluster.configure(config -> config.release("24.05").enforcePartLimits(1));
    assertEquals(Reply.rejected(SlurmError.ESLURM_INVALID_ACCOUNT), cluster.submit(job));
    limited.partition(main -> main.allowGroups("staff"));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP),
        cluster.submit(job));
    cluster.configure(config -> config.release("24.11"));
    assertEquals(Reply.rejected(SlurmError.ESLURM_INVALID_QOS), cluster.submit(job));
  }

  @Test
  void namedNodesComeBeforeMaxTime() {
    Fixture cluster =
        new LimitedCluster()
            .partition(
                main -> main.nodes("n1").members(List.of(NodeName.of("n1"))).maxTimeMinutes(5))
            .cluster;
    cluster.configure(config -> config.enforcePartLimits(1));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_REQUESTED_NODES_NOT_IN_PARTITION),
        cluster.submit(request().requiredNodes("n2").build()));
  }

  @Test
  void defaultTimeMustAgreeWithTimeMinAndDeadline() {
    Fixture cluster = new LimitedCluster().partition(main -> main.defaultTimeMinutes(30)).cluster;
    cluster.configure(config -> config.release("24.11"));
    Instant soon = cluster.now().plusSeconds(600);
    Reply badMinimum = Reply.rejected(SlurmError.ESLURM_INVALID_TIME_MIN_LIMIT);
    assertEquals(badMinimum, cluster.submit(Fixture.batch().timeMinMinutes(31).build()));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_TIME_LIMIT),
        cluster.submit(Fixture.batch().deadline(soon).build()));
    JobRequest.Builder brief = Fixture.batch().timeMinMinutes(5).deadline(soon);
    cluster.accepted(brief);
    assertEquals(badMinimum, cluster.submit(brief.beginTime(soon.minusSeconds(60)).build()));
    JobId roomy = cluster.accepted(Fixture.batch().deadline(soon.plusSeconds(3600)));
    assertEquals(0, cluster.job(roomy).request().timeMinMinutes());
  }

  @Test
  void nodesAreNotCheckedInAPartitionForOthers() {
    Fixture cluster = new LimitedCluster().partition(main -> main.allowQos("others")).cluster;
    cluster.configure(config -> config.release("24.11"));
    assertInstanceOf(Reply.JobAccepted.class, cluster.submit(Fixture.batch().minCpus(99).build()));
  }

  @Test
  void nodesAreAlwaysCheckedForSeveralPartitions() {
    Fixture cluster = Fixture.withNodes(1);
    Partition main = cluster.state().config().partitions().get(0);
    Partition other = main.toBuilder().name(PartitionName.of("other")).flags(0).build();
    cluster.configure(config -> config.release("22.05").partitions(List.of(main, other)));
    JobRequest.Builder large = Fixture.batch().minCpus(99);
    cluster.accepted(large);
    assertInstanceOf(
        Reply.JobFailed.class,
        cluster.submit(large.partitions(List.of(main.name(), other.name())).build()));
  }

  @Test
  void tasksPerNodeMustFitMaxNodes() {
    Fixture cluster = new LimitedCluster().partition(main -> main.maxNodes(1)).cluster;
    assertInstanceOf(
        Reply.JobFailed.class,
        cluster.submit(Fixture.batch().taskCount(4).tasksPerNode(2).build()));
  }

  @Test
  void anExclusivePartitionNeedsMemoryForEveryCpu() {
    Fixture cluster = new LimitedCluster().partition(main -> main.maxShare(0)).cluster;
    JobRequest.Builder job = Fixture.batch().memoryPerCpu(true);
    cluster.accepted(job.memoryMiB(250));
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.memoryMiB(251).build()));
  }

  @Test
  void whoIsInNoGroupOfThePartitionDoesNotStartThere() {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    cluster.configure(config -> config.release("24.11"));
    limited.partition(partition -> partition.allowGroups("staff").allowUids(Longs.of(7)));
    SubmitJob found = StartNow.with(cluster.state(), allocation(cluster));
    check(cluster, JobReason.PARTITION_CONFIG, cluster.apply(found).reply());
  }

  @ParameterizedTest
  @CsvSource({"22.05, PENDING", "24.11, RUNNING"})
  void accountListsNeedEnforcementInLaterReleases(String release, JobState expected) {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    limited.partition(partition -> partition.allowAccounts("others"));
    cluster.configure(config -> config.release(release).accountingStorageEnforce(0));
    JobId id = cluster.accepted(request());
    cluster.schedule();
    assertEquals(expected, cluster.job(id).state());
  }

  @Test
  void aClosedPartitionDoesNotKeepAJobFromAShorterOne() {
    Fixture cluster = Fixture.withNodes(1);
    Partition main = cluster.state().config().partitions().get(0);
    Partition brief = main.toBuilder().maxTimeMinutes(5).build();
    Partition down =
        main.toBuilder()
            .name(PartitionName.of("long"))
            .flags(0)
            .stateUp(PartitionStateFlag.SUBMIT.bit())
            .build();
    cluster.configure(config -> config.partitions(List.of(brief, down)));

    JobId id =
        cluster.accepted(
            request().partitions(List.of(brief.name(), down.name())).timeMinMinutes(2));
    cluster.schedule();

    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(5, cluster.job(id).timeLimitMinutes());
  }

  @Test
  void aPlanStartsNothingThatItsPartitionHasSinceDenied() {
    List<UnaryOperator<Partition.Builder>> changes = new ArrayList<>(RULES.values());
    changes.add(partition -> partition.stateUp(PartitionStateFlag.SUBMIT.bit()));
    changes.add(partition -> partition.members(partition.build().members().subList(1, 2)));
    for (UnaryOperator<Partition.Builder> change : changes) {
      LimitedCluster limited = new LimitedCluster();
      Fixture cluster = limited.cluster;
      JobId id = cluster.accepted(request());
      Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
      assertEquals(1, plan.starts().size());

      limited.partition(change);
      cluster.apply(plan.toCommand(cluster.now()));

      assertEquals(JobState.PENDING, cluster.job(id).state());
    }
  }
}
