package baton.controller.apply.reservation;

import static baton.controller.apply.Fixture.batch;
import static baton.controller.apply.reservation.Reserving.changeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.DeletePartition;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.Format;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.reservation.ReservationAccess;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reservations for jobs of some QOS or partitions. */
class AllowedJobsTest {
  private static final PartitionName OTHER = PartitionName.of("other");

  private final Reserving site = new Reserving("26.05");
  private final Fixture cluster = site.cluster.accounted();

  @BeforeEach
  void thereAreQosAndTwoPartitions() {
    Partition other = Partition.builder().name(OTHER).members(List.of(NodeName.of("n3"))).build();
    Partition main = cluster.state().config().partitions().get(0);
    cluster.configure(config -> config.partitions(List.of(main, other)));
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .qos(List.of(qos(1, "normal"), qos(2, "low"), qos(3, "high")))
            .build());
  }

  private static Qos qos(long id, String name) {
    return Qos.builder().id(QosId.of(id)).name(name).build();
  }

  private static JobRequest.Builder job(String qos) {
    return batch().reservation("r").timeLimitMinutes(5).qos(qos);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "low,HIGH,low | high,low",
        "-low,-high | -high,-low",
        "typo |",
        "+high |",
        "high,-low |",
        "-high,low |"
      })
  void aNewListIsChecked(String asked, String kept) {
    SlurmError refusal = site.make(site.wish("r").qos(asked));
    assertEquals(kept == null ? SlurmError.ESLURM_INVALID_QOS : null, refusal);
    assertEquals(kept, refusal == null ? site.get("r").qos() : null);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "low | +high | high,low",
        "high,low | -low | high",
        "high | -low | high",
        "high | '' | high",
        "low | +high,normal | normal",
        "-low | -high | -high,-low",
        "-low,-high | +low | -high",
        "-low | high | high",
        "low | -low |",
        "-low | +low |",
        "low | high,-high,normal |",
        "low | +typo |",
        "low | -typo |"
      })
  void aListIsChanged(String before, String asked, String after) {
    site.make(site.wish("r").qos(before));
    SlurmError refusal = site.update(changeOf("r").qos(asked));
    assertEquals(after == null ? SlurmError.ESLURM_INVALID_QOS : null, refusal);
    assertEquals(after == null ? before : after, site.get("r").qos());
  }

  @Test
  void partitionsAreCheckedAndGiveTheNodes() {
    SlurmError invalid = SlurmError.ESLURM_INVALID_PARTITION_NAME;
    assertEquals(invalid, site.make(site.wish("r").allowedPartitions("typo")));
    assertEquals(invalid, site.make(site.wish("r").allowedPartitions("-")));
    assertNull(site.make(site.wish("r").nodes(null).nodeCount(1).allowedPartitions("other")));
    assertEquals(List.of(NodeName.of("n3")), site.get("r").nodes());
    assertEquals(invalid, site.update(changeOf("r").allowedPartitions("-other")));
    assertNull(site.update(changeOf("r").allowedPartitions("+main")));
    assertEquals("main,other", site.get("r").allowedPartitions());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "high | | high | main | true",
        "high | | low | main | false",
        "high | | low,high | main | true",
        "-high | | high | main | false",
        "-high | | low | main | true",
        "| other | low | main | false",
        "| other | low | main,other | true",
        "| -other | low | other | false"
      })
  void othersAreRefused(String qos, String allowed, String own, String partitions, boolean runs) {
    site.make(site.wish("r").nodes("n3").qos(qos).allowedPartitions(allowed));
    List<PartitionName> names =
        Arrays.stream(partitions.split(",", -1)).map(PartitionName::of).toList();
    Reply reply = cluster.submit(job(own).partitions(names).build());
    cluster.schedule();
    if (runs) {
      assertEquals(JobState.RUNNING, cluster.job(((Reply.JobAccepted) reply).jobId()).state());
    } else {
      assertEquals(
          SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, ((Reply.JobFailed) reply).error());
    }
  }

  @Test
  void whoIsNoLongerAllowedWaitsAndHoldsNobodyUp() {
    site.make(site.wish("r").qos("high,low"));
    JobId low = cluster.accepted(job("low"));
    JobId high = cluster.accepted(job("high"));
    assertNull(site.update(changeOf("r").qos("-low")));
    cluster.schedule();
    assertEquals(JobReason.RESERVATION, cluster.job(low).reason());
    assertEquals(JobState.RUNNING, cluster.job(high).state());
  }

  @ParameterizedTest
  @CsvSource({"23.02, false", "23.11, true"})
  void rootMayUseAny(String release, boolean may) {
    cluster.configure(config -> config.release(release));
    site.make(site.wish("r").users("bob"));
    JobRequest ofRoot = job(null).userId(Fixture.ROOT.uid()).userName("root").build();
    assertEquals(may, ReservationAccess.isOpenTo(cluster.state(), site.get("r"), ofRoot));
  }

  @Test
  void whatIsDeletedOpensItToNobody() {
    site.make(site.wish("r").qos("high"));
    site.make(site.wish("p").nodes("n2").allowedPartitions("other"));
    cluster.apply(
        AccountingChanged.builder().time(cluster.now()).removedQos(List.of(QosId.of(3))).build());
    DeletePartition delete =
        DeletePartition.builder().time(cluster.now()).caller(Fixture.ROOT).name(OTHER).build();
    assertEquals(Reply.ACCEPTED, cluster.apply(delete).reply());
    assertEquals("", site.get("r").qos());
    assertEquals(Reply.JobFailed.class, cluster.submit(job("low").build()).getClass());
    assertEquals(
        Reply.JobFailed.class, cluster.submit(job("low").reservation("p").build()).getClass());
  }

  @Test
  void earlierFormatsKeepMereTexts() {
    site.inFormat(Format.V4);
    assertEquals(SlurmError.ESLURM_RESERVATION_EMPTY, site.make(site.wish("r").qos("high")));
    assertNull(site.make(site.wish("r").users("alice").qos("+typo")));
    assertEquals("+typo", site.get("r").qos());
  }

  @Test
  void aJobThatIsNotAllowedShowsThatBeforeItsSize() {
    site.make(site.wish("r").nodes("n3").qos("high"));
    JobId id = cluster.accepted(job("low").priorityAsked(0).minNodes(2).minCpus(2));
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .changes(JobChanges.builder().priority(NoVal.INFINITE).build())
            .build());
    cluster.schedule();
    assertEquals(JobReason.RESERVATION, cluster.job(id).reason());
  }
}
