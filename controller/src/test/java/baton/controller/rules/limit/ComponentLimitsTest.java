package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backfill checks each component's own place against the limits. */
final class ComponentLimitsTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  @Test
  void eachComponentShowsTheNodeLimitThatItsPlaceExceeds() {
    limited.alice(alice -> alice.groupTres(TresAmounts.of("4=1")));
    cluster.accepted(job().shareMode(0));
    cluster.schedule();
    assertEquals(
        List.of(JobReason.ASSOC_GRP_NODE, JobReason.ASSOC_GRP_NODE), reasons(2, job(), job()));
  }

  @ParameterizedTest
  @CsvSource({"20, ASSOC_GRP_CPU", "5000, RESOURCES"})
  void aComponentShowsALimitOnTresOnlyWithAPlaceInTheWindow(long busyMinutes, JobReason shown) {
    cluster.accepted(allNodes(busyMinutes));
    cluster.schedule();
    limited.alice(alice -> alice.groupTres(TresAmounts.of("1=2")));
    assertEquals(List.of(shown, shown), reasons(2, job(), job()));
  }

  /** Two CPUs exceed the limit as requested, and one CPU only as a whole node. */
  @ParameterizedTest
  @CsvSource({
    "2, 20, ASSOC_MAX_CPU_PER_JOB",
    "2, 5000, RESOURCES",
    "1, 20, ASSOC_MAX_CPU_PER_JOB",
    "1, 5000, RESOURCES"
  })
  void slotsInFrontCanFillTheWindow(long cpus, long slotMinutes, JobReason shown) {
    cluster.accepted(allNodes(20));
    cluster.schedule();
    for (String node : List.of("n1", "n2")) {
      cluster.accepted(job().requiredNodes(node).timeLimitMinutes(slotMinutes));
    }
    limited.alice(alice -> alice.maxTresPerJob(TresAmounts.of("1=1")));
    for (int leader : List.of(4, 6)) {
      assertEquals(
          List.of(shown, shown),
          reasons(leader, job().minCpus(cpus).shareMode(0), job().minCpus(cpus).shareMode(0)));
    }
  }

  @ParameterizedTest
  @CsvSource({"20, ASSOC_MAX_CPU_PER_JOB", "5000, RESOURCES"})
  void aComponentWithoutAPlaceHidesTheLimitsOfLaterOnes(long busyMinutes, JobReason shown) {
    cluster.accepted(job().requiredNodes("n1").shareMode(0).timeLimitMinutes(busyMinutes));
    cluster.schedule();
    limited.alice(alice -> alice.maxTresPerJob(TresAmounts.of("1=1")));
    assertEquals(
        List.of(JobReason.RESOURCES, shown),
        reasons(2, job().requiredNodes("n1"), job().minCpus(2)));
  }

  @Test
  void aLimitThatWasFoundStaysIfThePlaceLeavesTheWindow() {
    limited.qos(qos -> qos.maxTresPerJob(TresAmounts.of("5=2")));
    List<JobReason> found = reasons(1, job().minCpus(3), job());
    assertEquals(JobReason.QOS_MAX_BILLING_PER_JOB, found.get(0));
    for (String node : List.of("n1", "n1", "n2", "n2")) {
      cluster.accepted(job().requiredNodes(node).minCpus(2).timeLimitMinutes(5000));
    }
    cluster.schedule();
    cluster.schedule();
    assertEquals(found, reasons(1));
  }

  @Test
  void aWholeNodeCountsWhileAnotherComponentIsLimited() {
    limited.qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=1")));
    assertEquals(
        List.of(JobReason.QOS_MAX_CPU_PER_JOB, JobReason.QOS_MAX_CPU_PER_JOB),
        reasons(1, job().shareMode(0), job().minCpus(2)));
  }

  @Test
  void aLastPartitionWithoutAPlaceDoesNotHideTheLimit() {
    Partition main = cluster.state().config().partitions().get(0);
    NodeName drained = NodeName.of("n2");
    Partition last =
        Partition.builder().name(PartitionName.of("last")).members(List.of(drained)).build();
    limited.configure(config -> config.partitions(List.of(main, last)));
    limited.qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=1")));
    cluster.setNode(drained, NodeFlag.DRAIN.bit());
    JobRequest.Builder whole = job().shareMode(0).partitions(List.of(main.name(), last.name()));
    assertEquals(
        List.of(JobReason.QOS_MAX_CPU_PER_JOB, JobReason.QOS_MAX_CPU_PER_JOB),
        reasons(1, whole, job().minCpus(2)));
  }

  @Test
  void aComponentWithinTheLimitsWaitsForResources() {
    limited.qos(qos -> qos.maxTresPerJob(TresAmounts.of("1=1")));
    assertEquals(
        List.of(JobReason.RESOURCES, JobReason.QOS_MAX_CPU_PER_JOB),
        reasons(1, job(), job().minCpus(2)));
  }

  @Test
  void aLaterComponentLearnsOfALimitOnJobsOnlyAtItsSubmission() {
    cluster.accepted(job().minNodes(2).minCpus(2).shareMode(0));
    cluster.schedule();
    reasons(2, job(), job());
    limited.alice(alice -> alice.groupJobs(0));
    JobReason limit = JobReason.ASSOC_GRP_JOB;
    assertEquals(List.of(limit, limit), reasons(4, job(), job()));
    assertEquals(List.of(limit, JobReason.RESOURCES), reasons(2));
    cluster.schedule();
    assertEquals(List.of(limit, limit), reasons(4));
  }

  @Test
  void aLimitOnJobsComesBeforeAnExcludedAccountButNotBeforeAnExcludedQos() {
    limited.configure(config -> config.release("22.05"));
    limited.alice(alice -> alice.groupJobs(0));
    JobReason limit = JobReason.ASSOC_GRP_JOB;
    assertEquals(List.of(limit, limit), reasons(1, job(), job()));
    limited.partition(main -> main.denyAccounts("lab"));
    cluster.schedule();
    assertEquals(List.of(limit, limit), reasons(1));
    limited.alice(alice -> alice.groupJobs(5));
    cluster.schedule();
    JobReason account = JobReason.ACCOUNT_NOT_ALLOWED;
    assertEquals(List.of(account, account), reasons(1));
    limited.alice(alice -> alice.groupJobs(0)).partition(main -> main.denyQos("normal"));
    cluster.schedule();
    assertEquals(JobReason.QOS_NOT_ALLOWED, reasons(1).get(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1=1", "1=2"})
  void itKeepsNoNodesWhileALimitHoldsOneComponentOrAllTogether(String limit) {
    limited.configure(config -> config.schedulerType("sched/backfill"));
    limited.alice(alice -> alice.groupTres(TresAmounts.of(limit)));
    reasons(1, job(), job().minCpus(2));
    JobId later = cluster.accepted(job().requiredNodes("n1").timeLimitMinutes(20));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(later).state());
  }

  @Test
  void aReservationThatHasNotBegunComesBeforeAPartitionsLimit() {
    ReservationChanges later =
        ReservationChanges.builder()
            .name("later")
            .nodes("ALL")
            .accounts("lab")
            .start(cluster.now().plusSeconds(1500))
            .durationMinutes(60)
            .build();
    cluster.createReservation(later);
    limited.partition(main -> main.maxTimeMinutes(5));
    assertEquals(
        List.of(JobReason.RESERVATION, JobReason.PARTITION_TIME_LIMIT),
        reasons(1, job().reservation("later"), job()));
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().timeLimitMinutes(10);
  }

  private static JobRequest.Builder allNodes(long minutes) {
    return job().minNodes(2).minCpus(2).shareMode(0).timeLimitMinutes(minutes);
  }

  private List<JobReason> reasons(int leader, JobRequest.Builder first, JobRequest.Builder second) {
    cluster.submitTogether(first, second.batch(false).script(null));
    cluster.schedule();
    return reasons(leader);
  }

  private List<JobReason> reasons(int leader) {
    return Stream.of(leader, leader + 1).map(id -> cluster.job(JobId.of(id)).reason()).toList();
  }
}
