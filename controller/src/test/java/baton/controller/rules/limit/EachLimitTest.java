package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.model.Association;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Each limit, wherever it can be set, holds back what goes beyond it, and nothing before. */
class EachLimitTest {
  private static final int MINUTES = 10;
  private static final TresAmounts CPUS = TresAmounts.of("1=2");
  private static final TresAmounts CPU_MINUTES = TresAmounts.of("1=20");
  private static final TresAmounts MEMORY = TresAmounts.of("2=200");
  private static final TresAmounts NODES = TresAmounts.of("4=1");
  private static final TresAmounts LICENSES = TresAmounts.of("1001=1");

  /** Who goes beyond: a job larger than one that may start, or one more than may run. */
  private enum Beyond {
    LARGER,
    WIDER,
    LONGER,
    LICENSED,
    ANOTHER
  }

  /** A limit of an association, which one above it may set if it is for all jobs together. */
  private record OfAssociation(
      String name, Beyond beyond, UnaryOperator<Association.Builder> limit, JobReason reason) {}

  private record OfQos(
      String name, Beyond beyond, UnaryOperator<Qos.Builder> limit, JobReason reason) {}

  private static final List<OfAssociation> GROUP =
      List.of(
          new OfAssociation(
              "GrpTRES=cpu", Beyond.LARGER, one -> one.groupTres(CPUS), JobReason.ASSOC_GRP_CPU),
          new OfAssociation(
              "GrpTRES=mem", Beyond.LARGER, one -> one.groupTres(MEMORY), JobReason.ASSOC_GRP_MEM),
          new OfAssociation(
              "GrpTRES=node", Beyond.WIDER, one -> one.groupTres(NODES), JobReason.ASSOC_GRP_NODE),
          new OfAssociation(
              "GrpTRES=license/a",
              Beyond.LICENSED,
              one -> one.groupTres(LICENSES),
              JobReason.ASSOC_GRP_LIC),
          new OfAssociation(
              "GrpTRESRunMins=cpu",
              Beyond.LONGER,
              one -> one.groupTresRunMinutes(CPU_MINUTES),
              JobReason.ASSOC_GRP_CPU_RUN_MIN),
          new OfAssociation(
              "GrpJobs", Beyond.ANOTHER, one -> one.groupJobs(1), JobReason.ASSOC_GRP_JOB));

  private static final List<OfAssociation> OWN =
      List.of(
          new OfAssociation(
              "MaxTRES=cpu",
              Beyond.LARGER,
              one -> one.maxTresPerJob(CPUS),
              JobReason.ASSOC_MAX_CPU_PER_JOB),
          new OfAssociation(
              "MaxTRES=license/a",
              Beyond.LICENSED,
              one -> one.maxTresPerJob(LICENSES),
              JobReason.ASSOC_MAX_LIC_PER_JOB),
          new OfAssociation(
              "MaxTRESPerNode=cpu",
              Beyond.LARGER,
              one -> one.maxTresPerNode(CPUS),
              JobReason.ASSOC_MAX_CPU_PER_NODE),
          new OfAssociation(
              "MaxTRESMins=cpu",
              Beyond.LONGER,
              one -> one.maxTresMinutesPerJob(CPU_MINUTES),
              JobReason.ASSOC_MAX_CPU_MINS_PER_JOB),
          new OfAssociation(
              "MaxWall",
              Beyond.LONGER,
              one -> one.maxWallMinutesPerJob(MINUTES),
              JobReason.ASSOC_MAX_WALL_PER_JOB),
          new OfAssociation(
              "MaxJobs", Beyond.ANOTHER, one -> one.maxJobs(1), JobReason.ASSOC_MAX_JOBS));

  private static final List<OfQos> QOS =
      List.of(
          new OfQos(
              "GrpTRES=cpu", Beyond.LARGER, one -> one.groupTres(CPUS), JobReason.QOS_GRP_CPU),
          new OfQos(
              "GrpTRES=node", Beyond.WIDER, one -> one.groupTres(NODES), JobReason.QOS_GRP_NODE),
          new OfQos(
              "GrpTRESRunMins=cpu",
              Beyond.LONGER,
              one -> one.groupTresRunMinutes(CPU_MINUTES),
              JobReason.QOS_GRP_CPU_RUN_MIN),
          new OfQos("GrpJobs", Beyond.ANOTHER, one -> one.groupJobs(1), JobReason.QOS_GRP_JOB),
          new OfQos(
              "MaxTRES=cpu",
              Beyond.LARGER,
              one -> one.maxTresPerJob(CPUS),
              JobReason.QOS_MAX_CPU_PER_JOB),
          new OfQos(
              "MaxTRESPerNode=cpu",
              Beyond.LARGER,
              one -> one.maxTresPerNode(CPUS),
              JobReason.QOS_MAX_CPU_PER_NODE),
          new OfQos(
              "MaxTRESPU=license/a",
              Beyond.LICENSED,
              one -> one.maxTresPerUser(LICENSES),
              JobReason.QOS_MAX_LIC_PER_USER),
          new OfQos(
              "MaxTRESPU=cpu",
              Beyond.LARGER,
              one -> one.maxTresPerUser(CPUS),
              JobReason.QOS_MAX_CPU_PER_USER),
          new OfQos(
              "MaxTRESPA=cpu",
              Beyond.LARGER,
              one -> one.maxTresPerAccount(CPUS),
              JobReason.QOS_MAX_CPU_PER_ACCT),
          new OfQos(
              "MaxTRESMins=cpu",
              Beyond.LONGER,
              one -> one.maxTresMinutesPerJob(CPU_MINUTES),
              JobReason.QOS_MAX_CPU_MINS_PER_JOB),
          new OfQos(
              "MaxTRESRunMinsPU=cpu",
              Beyond.LONGER,
              one -> one.maxTresRunMinutesPerUser(CPU_MINUTES),
              JobReason.QOS_MAX_CPU_RUN_MINS_PER_USER),
          new OfQos(
              "MaxTRESRunMinsPA=cpu",
              Beyond.LONGER,
              one -> one.maxTresRunMinutesPerAccount(CPU_MINUTES),
              JobReason.QOS_MAX_CPU_RUN_MINS_PER_ACCT),
          new OfQos(
              "MaxWall",
              Beyond.LONGER,
              one -> one.maxWallMinutesPerJob(MINUTES),
              JobReason.QOS_MAX_WALL_PER_JOB),
          new OfQos(
              "MaxJobsPU",
              Beyond.ANOTHER,
              one -> one.maxJobsPerUser(1),
              JobReason.QOS_MAX_JOB_PER_USER),
          new OfQos(
              "MaxJobsPA",
              Beyond.ANOTHER,
              one -> one.maxJobsPerAccount(1),
              JobReason.QOS_MAX_JOB_PER_ACCT));

  @TestFactory
  Stream<DynamicTest> ofTheAssociation() {
    return Stream.concat(GROUP.stream(), OWN.stream())
        .map(row -> test(row.name(), row, new LimitedCluster().alice(row.limit())));
  }

  @TestFactory
  Stream<DynamicTest> ofTheAccountAbove() {
    return GROUP.stream()
        .map(row -> test(row.name(), row, new LimitedCluster().account(row.limit)));
  }

  @TestFactory
  Stream<DynamicTest> ofTheQos() {
    return QOS.stream().map(row -> test(row, new LimitedCluster().qos(row.limit())));
  }

  @TestFactory
  Stream<DynamicTest> ofThePartitionsQos() {
    return QOS.stream().map(row -> test(row, new LimitedCluster().partitionQos(row.limit())));
  }

  @Test
  void aPartitionThatIsDownHidesALimit() {
    Fixture cluster = new LimitedCluster().qos(one -> one.groupTres(CPUS)).cluster;
    JobId large = cluster.accepted(job().minCpus(3));
    cluster.schedule();
    assertEquals(JobReason.QOS_GRP_CPU, cluster.job(large).reason());

    Partition down = cluster.state().config().partitions().get(0).toBuilder().stateUp(1).build();
    cluster.configure(config -> config.partitions(List.of(down)));
    cluster.schedule();
    assertEquals(JobReason.PARTITION_DOWN, cluster.job(large).reason());
  }

  @Test
  void anAccessListHidesALimitOnTresButOneOnJobsOnlyIfEnforced() {
    LimitedCluster limited = new LimitedCluster().qos(one -> one.groupTres(CPUS));
    Fixture cluster = limited.cluster;
    cluster.accepted(job());
    JobId large = cluster.accepted(job().minCpus(3));
    cluster.schedule();
    limited.partition(one -> one.denyQos("normal"));
    cluster.schedule();
    assertEquals(JobReason.QOS_NOT_ALLOWED, cluster.job(large).reason());

    limited.qos(one -> one.groupJobs(1));
    cluster.schedule();
    assertEquals(JobReason.QOS_GRP_JOB, cluster.job(large).reason());

    cluster.configure(config -> config.enforcePartLimits(1));
    cluster.schedule();
    assertEquals(JobReason.PARTITION_CONFIG, cluster.job(large).reason());
  }

  private static DynamicTest test(String name, OfAssociation row, LimitedCluster cluster) {
    return DynamicTest.dynamicTest(name, () -> check(cluster, row.beyond(), row.reason()));
  }

  private static DynamicTest test(OfQos row, LimitedCluster cluster) {
    return DynamicTest.dynamicTest(row.name(), () -> check(cluster, row.beyond(), row.reason()));
  }

  private static void check(LimitedCluster limited, Beyond beyond, JobReason reason) {
    JobId within = limited.cluster.accepted(job());
    assertNull(limited.reason(within));
    JobRequest.Builder more = job();
    switch (beyond) {
      case LARGER -> more.minCpus(3);
      case WIDER -> more.minNodes(2).maxNodes(2);
      case LONGER -> more.timeLimitMinutes(MINUTES + 1);
      case LICENSED -> more.licenses("a:2");
      case ANOTHER -> limited.cluster.schedule();
    }
    assertEquals(reason, limited.reason(limited.cluster.accepted(more)));
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().minCpus(2).timeLimitMinutes(MINUTES).memoryPerCpu(true);
  }
}
