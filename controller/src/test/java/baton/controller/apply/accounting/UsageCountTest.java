package baton.controller.apply.accounting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.ForgetUsage;
import baton.controller.command.ImportState;
import baton.controller.command.JobChanges;
import baton.controller.command.PartitionChanges;
import baton.controller.command.ResetUsage;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdatePartition;
import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Qos;
import baton.controller.model.QosUsage;
import baton.controller.model.TresKind;
import baton.controller.model.Usage;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.share.UsageSums;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a job of one CPU adds to its association. */
class UsageCountTest {
  private static final AssociationId ROOT = AssociationId.of(1);
  private static final AssociationId ALICE = AssociationId.of(2);
  private static final int LIMITS = 0x3;
  private static final long PERIOD = 300;

  private final Fixture cluster = Fixture.withNodes(2).accounted();

  @BeforeEach
  void read() {
    cluster.configure(config ->
        config
            .priorityType("priority/multifactor")
            .schedulerType("sched/backfill")
            .accountingStorageEnforce(LIMITS));
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .tres(List.of(TresKind.builder().id(1).type("cpu").build()))
            .associations(List.of(association(ROOT, AssociationId.NONE).build(), alice()))
            .build());
  }

  private static Association.Builder association(AssociationId id, AssociationId parent) {
    return Association.builder().id(id).parentId(parent).account("root").shares(1);
  }

  private static Association alice() {
    return association(ALICE, ROOT).user("alice").userId(Uid.of(2001)).isDefault(true).build();
  }

  private JobId running() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    return id;
  }

  private void tick(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private Usage used() {
    return cluster.state().usages().of(ALICE);
  }

  private void forget(AssociationId id) {
    cluster.apply(ForgetUsage.builder().time(cluster.now()).associations(List.of(id)).build());
  }

  /** sacctmgr modify user alice set RawUsage=0. */
  @Test
  void whatIsResetDoesNotCountAndWhatIsUsedLaterDoes() {
    tick(0);
    JobId id = running();
    tick(PERIOD);
    forget(AssociationId.of(3));
    assertEquals(300, used().billedSeconds(), "it is not among these");
    forget(ALICE);
    assertEquals(0, used().billedSeconds());
    cluster.pass(50);
    cluster.end(id, 0);
    assertEquals(50, used().billedSeconds());
    forget(ROOT);
    assertEquals(0, used().billedSeconds(), "an account with all below it");
  }

  @Test
  void eachSecondCountsOnce() {
    tick(0);
    JobId id = running();
    tick(PERIOD);
    assertEquals(300, used().billedSeconds());
    cluster.pass(50);
    cluster.end(id, 0);
    assertEquals(350, used().billedSeconds());
    assertEquals(350, used().wallSeconds());
    assertEquals(List.of(350.0), used().tresSeconds());
    tick(PERIOD);
    assertEquals(350, used().billedSeconds());
  }

  @Test
  void whoseNodesBootUsesNothingYet() {
    tick(0);
    JobId id = running();
    cluster.show(state ->
        state.with(cluster.job(id).toBuilder().stateFlags(JobFlag.POWER_UP_NODE.bit()).build()));
    tick(PERIOD);
    assertEquals(Usage.DEFAULT, used());
  }

  /** Two CPUs for 100 s, then one for 50. */
  @Test
  void whatAJobGaveBackCountsUntilThen() {
    tick(0);
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    cluster.pass(100);
    cluster.update(id, JobChanges.builder().minNodes(1));
    assertEquals(200, used().billedSeconds());
    cluster.pass(50);
    cluster.end(id, 0);
    assertEquals(250, used().billedSeconds());
  }

  /** As with slurmctld, which tells this of itself. */
  @Test
  void withoutLimitsTheLastPartIsNotCounted() {
    cluster.configure(config -> config.accountingStorageEnforce(0));
    tick(0);
    JobId id = running();
    cluster.pass(50);
    cluster.end(id, 0);
    assertEquals(Usage.DEFAULT, used());
  }

  @Test
  void halfIsLeftAfterTheHalfLife() {
    cluster.configure(
        config -> config.priority(PriorityConfig.builder().halfLifeSeconds(100_000).build()));
    tick(0);
    JobId id = running();
    cluster.pass(100);
    cluster.end(id, 0);
    double then = used().billedSeconds();
    tick(100_000);
    assertEquals(0.5, used().billedSeconds() / then, 0.001);
  }

  @Test
  void aPeriodBeginsWithNothing() {
    tick(0);
    JobId id = running();
    cluster.pass(50);
    cluster.end(id, 0);
    tick(PERIOD);
    cluster.apply(ResetUsage.builder().time(cluster.now()).since(cluster.now()).build());
    assertEquals(Usage.DEFAULT, used());
    assertEquals(1, fairShare(), "and all have their whole share");
  }

  private double fairShare() {
    return cluster.state().usages().associations().require(ALICE).fairShare();
  }

  /** slurmctld does not save what fair share makes of usage. */
  @Test
  void whatAnImportBringsCountsAtOnce() {
    AssociationId bob = AssociationId.of(3);
    Usage much = Usage.builder().billedSeconds(1000).wallSeconds(1000).build();
    cluster.configure(
        config -> config.priority(PriorityConfig.builder().weightFairShare(4000).build()));
    PartitionName main = PartitionName.of("main");
    Job waiting =
        Job.builder()
            .id(JobId.of(7))
            .submitTime(cluster.now())
            .request(Fixture.batch().partitions(List.of(main)).build())
            .partition(main)
            .associationId(ALICE)
            .priority(1)
            .build();
    cluster.apply(
        ImportState.builder()
            .time(cluster.now())
            .accounting(
                List.of(
                    AccountingChanged.builder()
                        .associations(
                            List.of(
                                association(ROOT, AssociationId.NONE).build(),
                                alice(),
                                association(bob, ROOT).user("bob").userId(Uid.of(2002)).build()))
                        .build()))
            .jobs(List.of(waiting))
            .associationUsage(
                List.of(AssociationUsage.builder().association(ALICE).usage(much).build()))
            .usageCountedAt(cluster.now().minusSeconds(10))
            .nextJobId(JobId.of(90))
            .last(true)
            .build());
    assertEquals(0.25, fairShare(), "half of the shares, all of the usage");
    assertEquals(1, cluster.state().usages().associations().require(bob).fairShare());
    assertEquals(1000, cluster.job(waiting.id()).priority());
    assertEquals(much, used(), "nothing was counted meanwhile");
  }

  @Test
  void otherWeightsCountAtOnce() {
    tick(0);
    JobId id = cluster.accepted(Fixture.batch().beginTime(cluster.now().plusSeconds(900)));
    cluster.configure(
        config -> config.priority(PriorityConfig.builder().weightFairShare(5000).build()));
    assertEquals(5000, cluster.job(id).priority());
  }

  @Test
  void whoGoesLeavesItToHisAccount() {
    tick(0);
    JobId id = running();
    cluster.pass(40);
    cluster.end(id, 0);
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .removedAssociations(List.of(ALICE))
            .build());
    assertEquals(Usage.DEFAULT, used());
    assertEquals(40, cluster.state().usages().of(ROOT).billedSeconds());
  }

  @Test
  void anAccountThatGoesWithItsUsersLeavesItToTheOneAbove() {
    AssociationId lab = AssociationId.of(3);
    AssociationId member = AssociationId.of(4);
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .removedAssociations(List.of(ALICE))
            .associations(
                List.of(
                    association(lab, ROOT).account("lab").build(),
                    alice().toBuilder().id(member).parentId(lab).account("lab").build()))
            .build());
    tick(0);
    JobId id = running();
    cluster.pass(40);
    cluster.end(id, 0);
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .removedAssociations(List.of(lab, member))
            .build());
    assertEquals(40, cluster.state().usages().of(ROOT).billedSeconds());
    assertEquals(Usage.DEFAULT, cluster.state().usages().of(lab));
  }

  @Test
  void scontrolWeighsWhatSlurmdbdCounts() {
    TresKind gpus = TresKind.builder().id(1001).type("gres").name("gpu").build();
    cluster.apply(AccountingChanged.builder().time(cluster.now()).tres(List.of(gpus)).build());
    assertEquals(Reply.ACCEPTED, weigh("CPU=1.0,GRES/gpu=2.0"));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_TRES_BILLING_WEIGHTS), weigh("GRES/fpga=2.0"));
  }

  /** A job that shows billing=1 spent a budget of GrpTRESMins 75 % too fast. */
  @Test
  void limitsCountBillingInWholeUnits() {
    TresKind billing = TresKind.builder().id(5).type("billing").build();
    cluster.apply(AccountingChanged.builder().time(cluster.now()).tres(List.of(billing)).build());
    weigh("CPU=1.75");
    running();
    tick(PERIOD);
    assertEquals(1.75, used().billedSeconds() / UsageSums.of(used(), 5), 0.001);
  }

  private Reply weigh(String weights) {
    PartitionChanges changes =
        PartitionChanges.builder().name(PartitionName.of("main")).billingWeights(weights).build();
    return cluster
        .apply(
            UpdatePartition.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .changes(changes)
                .build())
        .reply();
  }

  /** sacctmgr modify qos normal set RawUsage=5000. */
  @Test
  void aQosWhoseRawUsageIsSetKeepsItsWallTime() {
    QosId qos = QosId.of(1);
    Qos normal = Qos.builder().id(qos).name("normal").usageFactor(1).build();
    cluster.apply(AccountingChanged.builder().time(cluster.now()).qos(List.of(normal)).build());
    tick(0);
    running();
    tick(PERIOD);
    QosUsage set =
        QosUsage.builder().qos(qos).usage(Usage.builder().billedSeconds(5000).build()).build();
    cluster.apply(ForgetUsage.builder().time(cluster.now()).rawUsage(List.of(set)).build());
    assertEquals(5000, cluster.state().usages().of(qos).billedSeconds());
    assertEquals(PERIOD, cluster.state().usages().of(qos).wallSeconds());
  }
}
