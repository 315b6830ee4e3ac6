package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Caller;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.CoordinatedAccount;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What administrators, operators and coordinators may not do, as slurmctld has it. */
class PrivilegeTest {
  private static final long ROOT_ONLY = 1 << 3;
  private static final int ENFORCED = 0x1 | 0x8;

  private static final Caller ADMINISTRATOR =
      Caller.builder().uid(Uid.of(3)).gid(Gid.of(3)).operator(true).superUser(true).build();
  private static final Caller COORDINATOR = Caller.builder().uid(Uid.of(4)).gid(Gid.of(4)).build();

  private static Reply submit(Fixture cluster, Caller caller, JobRequest request) {
    return cluster
        .apply(SubmitJob.builder().time(cluster.now()).caller(caller).request(request).build())
        .reply();
  }

  private static Reply refused(SlurmError error) {
    return Reply.rejected(error);
  }

  @Test
  void onlySlurmUserAndRootSubmitForOthers() {
    JobRequest hers = Fixture.batch().build();
    Fixture cluster = Fixture.withNodes(1);
    assertEquals(refused(SlurmError.ESLURM_USER_ID_MISSING), submit(cluster, ADMINISTRATOR, hers));
    assertInstanceOf(Reply.JobAccepted.class, submit(cluster, Fixture.ROOT, hers));
    cluster.configure(config -> config.slurmUserUid(ADMINISTRATOR.uid()));
    assertInstanceOf(Reply.JobAccepted.class, submit(cluster, ADMINISTRATOR, hers));
  }

  @Test
  void anOldCommandIsCarriedOutAsItWas() {
    Fixture cluster = Fixture.withNodes(1, Format.V4);
    assertInstanceOf(
        Reply.JobAccepted.class, submit(cluster, ADMINISTRATOR, Fixture.batch().build()));
  }

  @Test
  void onlySlurmUserAndRootUsePartitionsForRoot() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config ->
        config.partitions(
            cluster.state().config().partitions().stream()
                .map(one -> one.toBuilder().flags(one.flags() | ROOT_ONLY).build())
                .toList()));
    JobRequest own =
        Fixture.batch().userId(ADMINISTRATOR.uid()).groupId(ADMINISTRATOR.gid()).build();
    assertEquals(refused(SlurmError.ESLURM_ACCESS_DENIED), submit(cluster, ADMINISTRATOR, own));
    assertInstanceOf(
        Reply.JobAccepted.class,
        submit(cluster, Fixture.ROOT, own.toBuilder().userId(Uid.ROOT).build()));
    cluster.configure(config -> config.slurmUserUid(ADMINISTRATOR.uid()));
    Reply accepted = submit(cluster, ADMINISTRATOR, own);
    cluster.schedule();
    JobId id = assertInstanceOf(Reply.JobAccepted.class, accepted).jobId();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  private static Fixture accounted() {
    Fixture cluster = Fixture.withNodes(1).accounted();
    cluster.configure(config -> config.accountingStorageEnforce(ENFORCED));
    CoordinatedAccount led = CoordinatedAccount.builder().account("lab").build();
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .qos(List.of(qos(1, "normal"), qos(2, "urgent")))
            .associations(
                List.of(
                    association(1, "lab", 2001),
                    association(2, "office", 2001),
                    association(3, "lab", ADMINISTRATOR.uid().value()),
                    association(4, "lab", COORDINATOR.uid().value())))
            .users(
                List.of(
                    AccountingUser.builder()
                        .name("u4")
                        .userId(COORDINATOR.uid())
                        .coordinates(List.of(led))
                        .build()))
            .build());
    return cluster;
  }

  private static Qos qos(long id, String name) {
    return Qos.builder().id(QosId.of(id)).name(name).build();
  }

  private static Association association(long id, String account, long user) {
    return Association.builder()
        .id(AssociationId.of(id))
        .account(account)
        .user("u" + user)
        .userId(Uid.of(user))
        .isDefault(account.equals("lab"))
        .qos(List.of(QosId.of(1)))
        .build();
  }

  /** They may give it to a job later. */
  @Test
  void administratorsSubmitWithTheirOwnQosAlone() {
    JobRequest urgent =
        Fixture.batch()
            .userId(ADMINISTRATOR.uid())
            .groupId(ADMINISTRATOR.gid())
            .qos("urgent")
            .build();
    assertEquals(
        refused(SlurmError.ESLURM_INVALID_QOS), submit(accounted(), ADMINISTRATOR, urgent));
  }

  @Test
  void coordinatorsMoveJobsBetweenTheirOwnAccountsAlone() {
    Fixture cluster = accounted();
    JobId job = cluster.accepted(Fixture.batch().account("lab"));
    assertEquals(Reply.ACCEPTED, update(cluster, job, JobChanges.builder().name("seen").build()));
    assertEquals(
        refused(SlurmError.ESLURM_USER_ID_MISSING),
        update(cluster, job, JobChanges.builder().account("office").build()));
  }

  private static Reply update(Fixture cluster, JobId job, JobChanges changes) {
    return cluster
        .apply(
            UpdateJob.builder()
                .time(cluster.now())
                .caller(COORDINATOR)
                .jobId(job)
                .changes(changes)
                .build())
        .reply();
  }
}
