package baton.controller.apply.update;

import static baton.controller.apply.update.AccountedCluster.HIGH;
import static baton.controller.apply.update.AccountedCluster.NORMAL;
import static baton.controller.apply.update.AccountedCluster.SECRET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.model.PartitionName;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an update makes of the association, QOS and wckey of a job. */
final class StandingUpdateTest {
  private final AccountedCluster accounted = new AccountedCluster();
  private final Fixture cluster = accounted.cluster;

  @Test
  void aRunningJobKeepsItsQos() {
    JobId job = cluster.accepted(Fixture.batch().wckey("w").qos("high"));
    cluster.schedule();
    Reply refused = Reply.rejected(SlurmError.ESLURM_JOB_NOT_PENDING);
    for (String qos : List.of("normal", "", "high,normal")) {
      assertEquals(refused, cluster.update(job, JobChanges.builder().qos(qos)), qos);
      assertEquals(refused, accounted.byRoot(job, JobChanges.builder().qos(qos)), qos);
    }
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().qos("high")));
    assertEquals(HIGH, cluster.job(job).qosId());
  }

  @Test
  void aJobThatMovesIsNotRaisedToMinNodes() {
    cluster.configure(config -> config.release("22.05"));
    JobId job = cluster.accepted(Fixture.batch().wckey("w"));
    cluster.configure(config ->
        config.partitions(
            config.build().partitions().stream()
                .map(one -> one.toBuilder().minNodes(2).build())
                .toList()));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_NODE_COUNT),
        cluster.update(job, JobChanges.builder().partitions("other")));
  }

  @Test
  void anUnknownQosIsIgnoredUnlessEnforced() {
    cluster.configure(config -> config.accountingStorageEnforce(0));
    JobId running = cluster.accepted(Fixture.batch().qos("high"));
    cluster.schedule();
    JobId pending = cluster.accepted(Fixture.batch().qos("high"));
    for (JobId job : List.of(running, pending)) {
      assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().qos("nowhere")));
      assertEquals(HIGH, cluster.job(job).qosId());
      assertEquals("high", cluster.job(job).request().qos());
    }
  }

  @Test
  void aJobTooLargeForItsPartitionIsUpdatedWithAnError() {
    cluster.configure(config -> config.accountingStorageEnforce(0).enforcePartLimits(0));
    JobId job = cluster.accepted(Fixture.batch().minCpus(4));
    cluster.configure(config ->
        config.partitions(
            config.build().partitions().stream()
                .map(one -> one.toBuilder().maxCpusPerNode(1).build())
                .toList()));
    Reply warned = new Reply.Accepted(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE);
    assertEquals(warned, cluster.update(job, JobChanges.builder().comment("x")));
    assertEquals(warned, cluster.update(job, JobChanges.builder().partitions("other")));
    assertEquals("x", cluster.job(job).request().comment());
    assertEquals(PartitionName.of("other"), cluster.job(job).partition());
  }

  @Test
  void enforcedAccessListsMakeAnUpdateReportAnError() {
    JobId job = cluster.accepted(Fixture.batch().qos("high"));
    cluster.configure(config ->
        config
            .enforcePartLimits(0)
            .partitions(
                config.build().partitions().stream()
                    .map(one -> one.toBuilder().denyQos("high").build())
                    .toList()));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().comment("x")));
    cluster.configure(config -> config.enforcePartLimits(1));
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE),
        cluster.update(job, JobChanges.builder().comment("y")));
    assertEquals("y", cluster.job(job).request().comment());
  }

  @Test
  void unsetTextsCanBeClearedOnlyBeforeTheStart() {
    JobId running = cluster.accepted(Fixture.batch());
    cluster.schedule();
    JobId pending = cluster.accepted(Fixture.batch());
    for (JobChanges.Builder cleared :
        List.of(JobChanges.builder().prefer(""), JobChanges.builder().standardError(""))) {
      assertEquals(
          Reply.rejected(SlurmError.ESLURM_JOB_NOT_PENDING), cluster.update(running, cleared));
      assertEquals(Reply.ACCEPTED, cluster.update(pending, cleared));
    }
  }

  @Test
  void aDefaultWckeyStays() {
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().partitions("other")));
    assertEquals("*w", cluster.job(job).request().wckey());
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_WCKEY),
        cluster.update(job, JobChanges.builder().wckey("x")));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().wckey("w")));
    assertEquals("w", cluster.job(job).request().wckey());
  }

  @Test
  void aQosThatAnOperatorGaveStays() {
    JobId job = cluster.accepted(Fixture.batch().wckey("w"));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_QOS),
        cluster.update(job, JobChanges.builder().qos("secret")));
    accounted.byRoot(job, JobChanges.builder().qos("secret"));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().partitions("other")));
    assertEquals(SECRET, cluster.job(job).qosId());
  }

  @Test
  void theDefaultQosOfAnotherAccountMustBeAskedFor() {
    JobId job = cluster.accepted(Fixture.batch().wckey("w"));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().account("b")));
    assertEquals("b", cluster.job(job).request().account());
    assertEquals(NORMAL, cluster.job(job).qosId());
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().qos("")));
    assertEquals(HIGH, cluster.job(job).qosId());
  }

  @Test
  void onlyTheLabelOfAnAccountFollowsTheAccount() {
    assertEquals("b", labelAfterMove("mcs/account", "a"));
    assertNull(labelAfterMove("mcs/account", null));
    assertEquals("a", labelAfterMove("mcs/label", "a"));
  }

  private String labelAfterMove(String plugin, String label) {
    cluster.configure(config -> config.mcsPlugin(plugin));
    JobId job = cluster.accepted(Fixture.batch().wckey("w").mcsLabel(label));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().account("b")));
    return cluster.job(job).request().mcsLabel();
  }

  @Test
  void anAssociationOfOnePartitionServesNoList() {
    Reply refused = Reply.rejected(SlurmError.ESLURM_PARTITION_ASSOC);
    List<PartitionName> both = List.of(PartitionName.of("main"), PartitionName.of("other"));
    for (boolean batch : List.of(true, false)) {
      assertEquals(
          refused,
          cluster.submit(Fixture.batch().batch(batch).account("bound").partitions(both).build()));
    }
    JobId bound = cluster.accepted(Fixture.batch().wckey("w").account("bound"));
    assertEquals(refused, cluster.update(bound, JobChanges.builder().partitions("main,other")));
    JobId free = cluster.accepted(Fixture.batch().wckey("w").partitions(both));
    assertEquals(refused, cluster.update(free, JobChanges.builder().account("bound")));
  }

  @Test
  void aNewPartitionJudgesTheNewTimeLimit() {
    JobId job = cluster.accepted(Fixture.batch().wckey("w").timeLimitMinutes(60));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_TIME_LIMIT),
        cluster.update(job, JobChanges.builder().partitions("short").timeLimitMinutes(99)));
    assertEquals(
        Reply.ACCEPTED,
        cluster.update(job, JobChanges.builder().partitions("short").timeLimitMinutes(5)));
    assertEquals(
        Reply.ACCEPTED,
        cluster.update(job, JobChanges.builder().partitions("main").timeLimitMinutes(60)));
    assertEquals(60, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void aNewPartitionJudgesTheNewQos() {
    JobId job = cluster.accepted(Fixture.batch().wckey("w"));
    Reply refused = Reply.rejected(SlurmError.ESLURM_INVALID_QOS);
    assertEquals(refused, cluster.update(job, JobChanges.builder().partitions("vip")));
    assertEquals(
        Reply.ACCEPTED, cluster.update(job, JobChanges.builder().partitions("vip").qos("high")));
    assertEquals(refused, cluster.update(job, JobChanges.builder().qos("normal")));
  }
}
