package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.attempt.TrialCpus;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Why a job waits that a partition's access lists exclude, when something else stops it too. */
final class ExcludedJobsTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private static JobRequest.Builder everything() {
    return Fixture.batch().minNodes(2).minCpus(8).taskCount(8).timeLimitMinutes(10);
  }

  private JobId scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  /** Root has no association here, so no list excludes it. */
  private JobId scheduledForRoot(JobRequest.Builder request) {
    SubmitJob submit =
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .request(request.userId(Fixture.ROOT.uid()).build())
            .build();
    JobId id = ((Reply.JobAccepted) cluster.apply(submit).reply()).jobId();
    cluster.schedule();
    return id;
  }

  private JobReason reason(JobId id) {
    cluster.schedule();
    return cluster.job(id).reason();
  }

  @ParameterizedTest
  @CsvSource({"22.05", "24.11", "26.05"})
  void missingNodesComeBeforeAccountsButNotBeforeQos(String release) {
    cluster.configure(config -> config.release(release));
    limited.partition(main -> main.allowAccounts("others"));
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    JobId id = scheduled(everything());
    assertEquals(JobReason.RESOURCES, reason(id));
    assertTrue(cluster.job(id).stateDescription().startsWith("Nodes required for job are DOWN"));
    assertNull(cluster.job(id).expectedStart());

    limited.partition(main -> main.denyQos("normal"));
    assertEquals(JobReason.QOS_NOT_ALLOWED, reason(id));
  }

  @ParameterizedTest
  @CsvSource({"sched/backfill, RUNNING", "sched/builtin, PENDING"})
  void anExcludedJobWithTooFewNodesLeavesOthersToBackfill(String scheduler, JobState expected) {
    cluster.configure(
        config -> config.release("24.11").schedulerType(scheduler).accountingStorageEnforce(0));
    limited.partition(main -> main.allowGroups("staff"));
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    scheduled(everything());
    JobId behind = scheduledForRoot(Fixture.batch());
    assertEquals(expected, cluster.job(behind).state());
  }

  @Test
  void aPreferenceDoesNotMakeAnExcludedJobLackItsOwnListedNodes() {
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().features("fast").build())
            .toList();
    cluster.configure(
        config -> config.release("24.11").schedulerType("sched/backfill").nodes(nodes));
    JobId id = cluster.accepted(everything().requiredNodes("n[1-2]").prefer("fast"));
    limited.partition(main -> main.allowGroups("staff"));
    assertEquals(JobReason.PARTITION_CONFIG, reason(id));
  }

  @ParameterizedTest
  @CsvSource({"24.11, true", "26.05, false"})
  void aJobWithTooManyCpusLearnsOfAllowGroupsOnlyAtItsSubmission(String release, boolean learns) {
    cluster.configure(config -> config.release(release));
    JobId id = cluster.accepted(everything());
    limited.partition(
        main -> main.allowGroups("staff").nodes("n1").members(List.of(NodeName.of("n1"))));
    assertEquals(JobReason.PARTITION_CONFIG, reason(id));
    assertNull(cluster.job(id).stateDescription());

    JobId later = scheduled(everything());
    assertEquals(learns, cluster.job(later).stateDescription() != null);
  }

  @ParameterizedTest
  @CsvSource({"24.11", "26.05"})
  void behindOthersAnExcludedJobStillNamesItsMissingNode(String release) {
    cluster.configure(config ->
        config.release(release).schedulerType("sched/builtin").accountingStorageEnforce(0));
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    scheduledForRoot(everything());
    JobId id = scheduled(Fixture.batch().requiredNodes("n1"));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, reason(id));
    String text = cluster.job(id).stateDescription();
    limited.partition(main -> main.allowGroups("staff"));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, reason(id));
    assertEquals(text, cluster.job(id).stateDescription());
  }

  @ParameterizedTest
  @CsvSource({"24.11, 1", "24.11, 2", "26.05, 2"})
  void aJobThatMissesANamedNodeLearnsOfAllowGroupsOnlyOnceItIsBack(String release, int nodes) {
    cluster.configure(config -> config.release(release).accountingStorageEnforce(0));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    JobId id = scheduled(Fixture.batch().minNodes(nodes).minCpus(nodes).requiredNodes("n1"));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, reason(id));
    String text = cluster.job(id).stateDescription();
    limited.partition(main -> main.allowGroups("staff"));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, reason(id));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, reason(id));
    assertEquals(text, cluster.job(id).stateDescription());

    cluster.setNode(NodeName.of("n1"), NodeFlag.UNDRAIN.bit());
    cluster.register(NodeName.of("n1"), told -> told);
    assertEquals(JobReason.PARTITION_CONFIG, reason(id));
    assertEquals(JobState.PENDING, cluster.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({"24.11", "26.05"})
  void anExcludedJobKeepsItsListFromOthersEvenIfOneNodeIsDrained(String release) {
    Fixture three = Fixture.withNodes(3);
    Partition staff =
        three.state().config().partitions().get(0).toBuilder().allowGroups("staff").build();
    three.configure(config -> config.release(release).partitions(List.of(staff)));
    three.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    three.accepted(everything().requiredNodes("n[1-2]"));
    JobId behind = three.accepted(everything());
    three.schedule();
    assertEquals(JobReason.RESOURCES, three.job(behind).reason());
    assertTrue(three.job(behind).stateDescription().startsWith("Nodes required"));

    JobRequest admitted = Fixture.batch().userId(Fixture.ROOT.uid()).requiredNodes("n1").build();
    SubmitJob submit =
        SubmitJob.builder().time(three.now()).caller(Fixture.ROOT).request(admitted).build();
    JobId id = ((Reply.JobAccepted) three.apply(submit).reply()).jobId();
    three.schedule();
    assertEquals(JobState.RUNNING, three.job(id).state());
  }

  @Test
  void aDeniedQosReplacesTheReasonOfAMissingNamedNode() {
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    JobId id = scheduled(Fixture.batch().requiredNodes("n1"));
    assertEquals(JobReason.NODE_NOT_AVAILABLE, reason(id));
    limited.partition(main -> main.denyQos("normal"));
    assertEquals(JobReason.QOS_NOT_ALLOWED, reason(id));
  }

  @Test
  void aDependencyHidesExclusionsByQosAndGroup() {
    cluster.configure(config -> config.release("25.05"));
    JobId first = scheduled(Fixture.batch());
    limited.partition(main -> main.denyQos("normal").allowGroups("staff"));
    JobId id = scheduled(Fixture.batch().dependency("afterok:" + first));
    assertEquals(JobReason.DEPENDENCY, reason(id));
    assertNull(cluster.job(id).stateDescription());
  }

  @Test
  void behindOthersOnlyANewJobLearnsOfItsAccount() {
    cluster.configure(config -> config.release("22.05").accountingStorageEnforce(0));
    scheduled(everything());
    scheduledForRoot(everything());
    JobId earlier = scheduled(everything());
    limited.partition(one -> one.denyAccounts("lab"));
    assertEquals(JobReason.PRIORITY, reason(earlier));
    assertEquals(JobReason.ACCOUNT_NOT_ALLOWED, reason(scheduled(everything())));

    limited.partition(one -> one.denyQos("normal"));
    assertEquals(JobReason.QOS_NOT_ALLOWED, reason(earlier));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 0, ACCOUNT_NOT_ALLOWED", "22.05, 9, RESOURCES", "24.11, 0, RESOURCES"})
  void theLastPartitionThatSaysSomethingGivesTheReason(
      String release, int tier, JobReason expected) {
    Partition all = cluster.state().config().partitions().get(0);
    Partition open =
        all.toBuilder().nodes("n1").members(List.of(NodeName.of("n1"))).priorityTier(5).build();
    Partition closed =
        all.toBuilder()
            .name(PartitionName.of("closed"))
            .flags(0)
            .priorityTier(tier)
            .allowAccounts("others")
            .build();
    cluster.configure(config -> config.release(release).partitions(List.of(open, closed)));
    scheduled(Fixture.batch().minCpus(4).taskCount(4));
    JobId id = scheduled(Fixture.batch().partitions(List.of(open.name(), closed.name())));
    assertEquals(expected, reason(id));
  }

  @Test
  void theQosIsNamedIfAnEarlierTurnHasLeftThePartitionNoNodes() {
    Partition open =
        cluster.state().config().partitions().get(0).toBuilder().priorityTier(5).build();
    Partition closed =
        open.toBuilder()
            .name(PartitionName.of("closed"))
            .flags(0)
            .priorityTier(0)
            .denyQos("normal")
            .build();
    cluster.configure(config -> config.release("24.11").partitions(List.of(open, closed)));
    scheduled(everything());
    JobId id = scheduled(Fixture.batch().partitions(List.of(open.name(), closed.name())));
    assertEquals(JobReason.QOS_NOT_ALLOWED, reason(id));
  }

  /** A job without --time shows the MaxTime of this partition. */
  @ParameterizedTest
  @CsvSource({"22.05, 0, closed", "24.11, 0, closed", "26.05, 0, closed", "24.11, 9, open"})
  void aTurnInAnExcludingPartitionCountsAsTheLastTry(String release, int tier, String expected) {
    Partition all = cluster.state().config().partitions().get(0);
    Partition open = all.toBuilder().name(PartitionName.of("open")).priorityTier(5).build();
    Partition closed =
        all.toBuilder()
            .name(PartitionName.of("closed"))
            .flags(0)
            .priorityTier(tier)
            .denyQos("normal")
            .build();
    cluster.configure(config -> config.release(release).partitions(List.of(open, closed)));
    JobId blocker = scheduled(everything());
    JobId id = scheduled(Fixture.batch().partitions(List.of(open.name(), closed.name())));
    assertEquals(PartitionName.of(expected), cluster.job(id).partition());

    cluster.end(blocker, 0);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(open.name(), cluster.job(id).partition());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 0", "22.05, 9", "24.11, 0", "24.11, 9"})
  void behindOthersANewJobIgnoresItsAccountIfAnotherPartitionAdmitsIt(String release, int tier) {
    Partition open =
        cluster.state().config().partitions().get(0).toBuilder().priorityTier(5).build();
    Partition closed =
        open.toBuilder()
            .name(PartitionName.of("closed"))
            .flags(0)
            .priorityTier(tier)
            .denyAccounts("lab")
            .build();
    cluster.configure(config ->
        config.release(release).accountingStorageEnforce(0).partitions(List.of(open, closed)));
    List<PartitionName> both = List.of(open.name(), closed.name());
    scheduled(everything());
    scheduledForRoot(everything().partitions(both));
    assertEquals(JobReason.PRIORITY, reason(scheduled(everything().partitions(both))));
  }

  @ParameterizedTest
  @CsvSource({"24.11", "26.05"})
  void aBlockedPartitionThatExcludesAJobReplacesItsResources(String release) {
    Partition all = cluster.state().config().partitions().get(0);
    Partition open =
        all.toBuilder().nodes("n1").members(List.of(NodeName.of("n1"))).priorityTier(5).build();
    Partition closed =
        all.toBuilder().name(PartitionName.of("closed")).flags(0).allowGroups("staff").build();
    cluster.configure(config ->
        config.release(release).accountingStorageEnforce(0).partitions(List.of(open, closed)));
    scheduled(allOfFirstNode());
    scheduled(everything().partitions(List.of(closed.name())));
    JobId id = scheduled(Fixture.batch().partitions(List.of(open.name(), closed.name())));
    assertEquals(JobReason.PRIORITY, reason(id));
  }

  @Test
  void licensesComeBeforeAccountsButNotBeforeQos() {
    scheduled(Fixture.batch().licenses("a:9"));
    JobId id = scheduled(Fixture.batch().licenses("a:1"));
    limited.partition(main -> main.allowAccounts("others"));
    assertEquals(JobReason.LICENSES, reason(id));
    limited.partition(main -> main.denyQos("normal"));
    assertEquals(JobReason.QOS_NOT_ALLOWED, reason(id));
  }

  @Test
  void groupsComeBeforeLicensesInLaterReleases() {
    cluster.configure(config -> config.release("24.11").accountingStorageEnforce(0));
    scheduled(Fixture.batch().licenses("a:9"));
    JobId id = scheduled(Fixture.batch().licenses("a:1"));
    assertEquals(JobReason.LICENSES, reason(id));
    limited.partition(main -> main.allowGroups("staff"));
    assertEquals(JobReason.PARTITION_CONFIG, reason(id));
  }

  @ParameterizedTest
  @CsvSource({"sched/backfill, 0", "sched/builtin, 4"})
  void onlyBuiltinSelectsForAJobWithADeniedQos(String scheduler, long cpus) {
    cluster.configure(config ->
        config
            .schedulerType(scheduler)
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightJobSize(1600).build()));
    limited.partition(main -> main.denyQos("normal"));
    JobId id = scheduled(Fixture.batch().shareMode(0));
    assertEquals(cpus, TrialCpus.of(cluster.state(), cluster.job(id), cluster.now()));
    cluster.update(id, JobChanges.builder().comment("first"));
    assertEquals(JobReason.QOS_NOT_ALLOWED, reason(id));
    assertEquals(cpus, TrialCpus.of(cluster.state(), cluster.job(id), cluster.now()));
  }

  @Test
  void afterAnUpdateThePlanTellsADenialOrAHoldAgain() {
    JobId id = cluster.accepted(everything());
    limited.partition(main -> main.allowAccounts("others"));
    JobReason denial = reason(id);
    cluster.update(id, JobChanges.builder().comment("first"));
    assertEquals(denial, reason(id));
    limited.partition(main -> main.denyQos("normal"));
    assertEquals(JobReason.QOS_NOT_ALLOWED, reason(id));
    cluster.update(id, JobChanges.builder().comment("second"));
    assertEquals(JobReason.QOS_NOT_ALLOWED, reason(id));
    cluster.update(id, JobChanges.builder().priority(0));
    JobReason hold = cluster.job(id).reason();
    assertTrue(hold == JobReason.HELD_BY_ADMIN || hold == JobReason.HELD_BY_USER);
    cluster.update(id, JobChanges.builder().comment("third"));
    assertEquals(hold, reason(id));
  }

  @Test
  void behindOthersAnUpdateHidesAllowGroups() {
    cluster.configure(config -> config.release("24.11").accountingStorageEnforce(0));
    scheduled(everything());
    scheduledForRoot(everything());
    limited.partition(main -> main.allowGroups("staff"));
    JobId id = scheduled(everything());
    assertEquals(JobReason.PARTITION_CONFIG, reason(id));
    cluster.update(id, JobChanges.builder().comment("new"));
    assertEquals(JobReason.PRIORITY, reason(id));
  }

  @ParameterizedTest
  @CsvSource({"5, PARTITION_CONFIG", "90, PRIORITY"})
  void anUpdatedJobLearnsOfAllowGroupsOnlyIfItFitsBeforeTheSlotInFront(
      long minutes, JobReason expected) {
    cluster.configure(config ->
        config.release("26.05").schedulerType("sched/backfill").accountingStorageEnforce(0));
    scheduled(Fixture.batch().timeLimitMinutes(10));
    scheduledForRoot(everything());
    limited.partition(main -> main.allowGroups("staff"));
    JobId id = scheduled(Fixture.batch().timeLimitMinutes(minutes));
    cluster.update(id, JobChanges.builder().comment("new"));
    assertEquals(expected, reason(id));
  }

  @Test
  void theSlotOfALaterJobDoesNotHideAllowGroups() {
    cluster.configure(config ->
        config.release("26.05").schedulerType("sched/backfill").accountingStorageEnforce(0));
    scheduled(allOfFirstNode());
    assertEquals(JobReason.RESOURCES, reason(scheduledForRoot(allOfFirstNode())));
    limited.partition(main -> main.allowGroups("staff"));
    JobId id = scheduled(Fixture.batch().timeLimitMinutes(90));
    scheduledForRoot(everything());
    cluster.update(id, JobChanges.builder().comment("new"));
    assertEquals(JobReason.PARTITION_CONFIG, reason(id));
  }

  private static JobRequest.Builder allOfFirstNode() {
    return Fixture.batch().excludedNodes("n2").minCpus(4).taskCount(4).timeLimitMinutes(10);
  }

  @ParameterizedTest
  @CsvSource({"22.05", "24.11", "26.05"})
  void behindOthersPartitionConfigOutlastsItsCause(String release) {
    cluster.configure(config -> config.release(release).accountingStorageEnforce(0));
    scheduled(everything());
    JobId first = scheduled(everything());
    JobId id = scheduled(everything());
    limited.partition(main -> main.allowGroups("staff"));
    assertEquals(JobReason.PARTITION_CONFIG, reason(id));
    limited.partition(main -> main.allowGroups(null));
    assertEquals(JobReason.RESOURCES, reason(first));
    assertEquals(JobReason.PARTITION_CONFIG, reason(id));
    cluster.update(id, JobChanges.builder().comment("new"));
    assertEquals(JobReason.PRIORITY, reason(id));
  }
}
