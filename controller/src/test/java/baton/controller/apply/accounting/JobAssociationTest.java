package baton.controller.apply.accounting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.model.Association;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.WckeyId;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** For whom a job counts, as slurmctld decides it. */
class JobAssociationTest {
  private final Fixture cluster = Fixture.withNodes(1).accounted();

  @BeforeEach
  void read() {
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .qos(List.of(qos(1, "normal"), qos(2, "urgent"), qos(3, "narrow")))
            .associations(
                List.of(
                    alice(4, "physics").isDefault(true).build(),
                    alice(5, "chemistry").defaultQos(QosId.of(3)).build(),
                    alice(6, "chemistry").partition(PartitionName.of("main")).build()))
            .build());
  }

  private static Qos qos(long id, String name) {
    return Qos.builder()
        .id(QosId.of(id))
        .name(name)
        .priority(name.equals("urgent") ? 9 : 0)
        .build();
  }

  private static Association.Builder alice(long id, String account) {
    return Association.builder()
        .id(AssociationId.of(id))
        .account(account)
        .user("alice")
        .userId(Uid.of(2001))
        .qos(List.of(QosId.of(1), QosId.of(2)));
  }

  @ParameterizedTest(name = "{0}, {1}, enforced {2}: {3}")
  @CsvSource({
    ", , 0, physics 4 normal",
    "chemistry, , 0, chemistry 6 normal",
    "Chemistry, urgent, 0, chemistry 6 urgent",
    "nobody, , 0, physics 4 normal",
    "nobody, , 1, ESLURM_INVALID_ACCOUNT",
    ", nothing, 0, physics 4 nothing",
    ", nothing, 9, ESLURM_INVALID_QOS",
    ", narrow, 1, physics 4 narrow",
    ", narrow, 9, ESLURM_INVALID_QOS",
  })
  void whatFollowsFromWhatIsAskedFor(String account, String qos, int enforced, String expected) {
    cluster.configure(config -> config.accountingStorageEnforce(enforced));
    JobRequest request = Fixture.batch().account(account).qos(qos).build();
    assertEquals(expected, told(cluster.submit(request)));
  }

  /** From 24.11 on a job may name several. */
  @ParameterizedTest(name = "{0} {1}, enforced {2}: {3}")
  @CsvSource({
    "24.11, 'normal,urgent', 9, physics 4 urgent",
    "24.11, 'urgent,normal,normal', 9, physics 4 urgent",
    "24.11, 'urgent,', 0, ESLURM_INVALID_QOS",
    "24.11, 'urgent,nothing', 0, ESLURM_INVALID_QOS",
    "24.11, 'urgent,narrow', 9, ESLURM_INVALID_QOS",
    "24.11, 'urgent,narrow', 1, physics 4 urgent",
    "24.05, 'normal,urgent', 9, ESLURM_INVALID_QOS",
  })
  void severalQos(String release, String qos, int enforced, String expected) {
    cluster.configure(config -> config.release(release).accountingStorageEnforce(enforced));
    assertEquals(expected, told(cluster.submit(Fixture.batch().qos(qos).build())));
  }

  /** slurmdbd does not mark an association that is added to the default account later. */
  @Test
  void theDefaultIsAnAccountWithAllItsPartitions() {
    cluster.configure(config -> config.accountingStorageEnforce(1));
    put(alice(7, "physics").partition(PartitionName.of("main")));
    assertEquals("physics 7 normal", told(cluster.submit(Fixture.batch().build())));
    put(alice(4, "physics").isDefault(true).partition(PartitionName.of("other")));
    assertEquals("physics 7 normal", told(cluster.submit(Fixture.batch().build())));
  }

  @Test
  void aDefaultQosThatIsNotAllowedIsPassedOver() {
    cluster.configure(config -> config.accountingStorageEnforce(9));
    put(alice(4, "physics").isDefault(true).defaultQos(QosId.of(1)).qos(List.of(QosId.of(3))));
    assertEquals("physics 4 narrow", told(cluster.submit(Fixture.batch().build())));
  }

  @Test
  void theDefaultQosOfTheRootComesBeforeNormal() {
    put(Association.builder().id(AssociationId.of(1)).account("root").defaultQos(QosId.of(2)));
    assertEquals("physics 4 urgent", told(cluster.submit(Fixture.batch().build())));
  }

  /** slurm.conf has no TrackWCKey here. */
  @ParameterizedTest(name = "{0}, with a default {1}: {2}")
  @CsvSource({
    "nothing, true, ESLURM_INVALID_WCKEY",
    "ProjX, false, ProjX",
    ", true, *projx",
    ", false, *",
  })
  void enforcedWckeys(String asked, boolean isDefault, String expected) {
    cluster.configure(config -> config.accountingStorageEnforce(5));
    Wckey own =
        Wckey.builder()
            .id(WckeyId.of(1))
            .name("projx")
            .user("alice")
            .userId(Uid.of(2001))
            .isDefault(isDefault)
            .build();
    cluster.apply(AccountingChanged.builder().time(cluster.now()).wckeys(List.of(own)).build());
    Reply reply = cluster.submit(Fixture.batch().wckey(asked).build());
    assertEquals(
        expected,
        reply instanceof Reply.JobAccepted job
            ? cluster.job(job.jobId()).request().wckey()
            : told(reply));
  }

  private void put(Association.Builder association) {
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .associations(List.of(association.build()))
            .build());
  }

  private String told(Reply reply) {
    if (reply instanceof Reply.Rejected refusal) {
      SlurmError error = refusal.error();
      return error.name();
    }
    Job job = cluster.job(((Reply.JobAccepted) reply).jobId());
    String qos =
        cluster
            .state()
            .accounting()
            .qos()
            .get(job.qosId())
            .map(Qos::name)
            .orElse(job.request().qos());
    return job.request().account() + " " + job.associationId() + " " + qos;
  }
}
