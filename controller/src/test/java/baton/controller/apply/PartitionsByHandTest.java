package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.change.Reply;
import baton.controller.command.PartitionChanges;
import baton.controller.command.UpdatePartition;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.error.SlurmError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What scontrol may give a partition, and what comes of it. */
final class PartitionsByHandTest {
  private static final PartitionName MAIN = PartitionName.of("main");
  private static final PartitionName SPARE = PartitionName.of("spare");
  private static final int INACTIVE = 0;

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private Reply change(PartitionName name, PartitionChanges.Builder changes) {
    return cluster
        .apply(
            UpdatePartition.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .create(!cluster.state().partitions().contains(name))
                .changes(changes.name(name).build())
                .build())
        .reply();
  }

  @Test
  void aRelativeQosServesOnePartition() {
    limited.partitionQos(qos -> qos.flags(QosFlag.RELATIVE.bit()));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_RELATIVE_QOS),
        change(SPARE, PartitionChanges.builder().qos("OfMain")));
    assertEquals(Reply.ACCEPTED, change(MAIN, PartitionChanges.builder().qos("")));
    assertEquals(Reply.ACCEPTED, change(SPARE, PartitionChanges.builder().qos("ofmain")));
  }

  @Test
  void aMistypedQosLiftsNoLimits() {
    assertEquals(Reply.ACCEPTED, change(MAIN, PartitionChanges.builder().qos("ofmain")));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_QOS),
        change(MAIN, PartitionChanges.builder().qos("ofmian")));
    assertEquals(Reply.ACCEPTED, change(MAIN, PartitionChanges.builder().qos("")));
  }

  @ParameterizedTest
  @CsvSource({"25.05, false", "25.11, true"})
  void from2511ListsNameOnlyKnownQos(String release, boolean isChecked) {
    cluster.configure(config -> config.release(release));
    Reply reply = isChecked ? Reply.rejected(SlurmError.ESLURM_INVALID_QOS) : Reply.ACCEPTED;
    assertEquals(reply, change(MAIN, PartitionChanges.builder().allowQos("ofmain,ofmian")));
    assertEquals(reply, change(MAIN, PartitionChanges.builder().denyQos("ofmian")));
    for (String list : new String[] {"OfMain", "ALL", ""}) {
      assertEquals(Reply.ACCEPTED, change(MAIN, PartitionChanges.builder().allowQos(list)));
    }
  }

  @ParameterizedTest
  @CsvSource({"23.02, true", "23.11, false"})
  void olderReleasesSayNothingOfItWhereNodesAreGiven(String release, boolean accepted) {
    cluster.configure(config -> config.release(release));
    change(MAIN, PartitionChanges.builder().qos("ofmain"));
    Reply reply = change(MAIN, PartitionChanges.builder().qos("ofmian").nodes("n1"));
    assertEquals(accepted, reply.equals(Reply.ACCEPTED));
    assertEquals("ofmain", cluster.state().partitions().require(MAIN).qos());
  }

  @Test
  void allIsANameInTheQosAndTheDenyLists() {
    Fixture plain = Fixture.withNodes(1);
    PartitionChanges all =
        PartitionChanges.builder()
            .name(MAIN)
            .qos("all")
            .denyAccounts("all")
            .denyQos("all")
            .allowAccounts("all")
            .build();
    plain.apply(
        UpdatePartition.builder().time(plain.now()).caller(Fixture.ROOT).changes(all).build());
    Partition main = plain.state().partitions().require(MAIN);
    assertEquals("all all all", main.qos() + " " + main.denyAccounts() + " " + main.denyQos());
    assertNull(main.allowAccounts());
  }

  @Test
  void allNodesAreAlsoThoseThatComeLater() {
    change(SPARE, PartitionChanges.builder().nodes("ALL"));
    assertEquals("ALL", cluster.state().partitions().require(SPARE).nodeSets());
    change(SPARE, PartitionChanges.builder().nodes("-n1"));
    assertNull(cluster.state().partitions().require(SPARE).nodeSets());
  }

  @Test
  void anAlternateTakesTheJobsUnlessItIsClosedToo() {
    change(SPARE, PartitionChanges.builder().nodes("n2").alternate("main"));
    change(MAIN, PartitionChanges.builder().alternate("spare").stateUp(INACTIVE));
    assertEquals(SPARE, cluster.job(cluster.accepted(Fixture.batch())).partition());
    change(SPARE, PartitionChanges.builder().stateUp(INACTIVE));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_PARTITION_NOT_AVAIL),
        cluster.submit(Fixture.batch().build()));
  }
}
