package baton.shadow.takeover.danger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.BackedUpRuns;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DroppedRecordsTest {
  private static final String CONF =
      """
      ClusterName=one
      SlurmctldHost=ctl
      SlurmUser=root
      SelectType=select/cons_tres
      NodeName=n1 CPUs=2
      PartitionName=main Nodes=n1
      """;

  @TempDir Path directory;

  private List<String> reasons(ClusterState state, String line) throws IOException {
    Path file = Files.writeString(directory.resolve("slurm.conf"), CONF + line + "\n");
    SlurmConf.Host host = new SlurmConf.Host("ctl", name -> OptionalLong.of(0));
    SlurmConf conf =
        assertInstanceOf(ConfOutcome.Loaded.class, SlurmConf.load(file, Release.V24_11, host))
            .conf();
    return DroppedRecords.of(state, conf).stream().map(Danger::reason).toList();
  }

  @Test
  void jobsBeyondMaxJobCount() throws IOException {
    ClusterState state = ClusterState.empty();
    for (int id = 1; id <= 3; id++) {
      state = state.with(Job.builder().id(JobId.of(id)).build());
    }
    assertEquals(List.of(), reasons(state, "MaxJobCount=4"));
    assertEquals(
        List.of("slurmctld would lose jobs: there are 3, and MaxJobCount is 3"),
        reasons(state, "MaxJobCount=3"));
  }

  @Test
  void accountingRecordsOfARestoredBackup() throws IOException {
    ClusterState state = with("AccountingStorageType", "accounting_storage/slurmdbd");
    state =
        state.toBuilder()
            .facts(state.facts().toBuilder().restoredAt(Instant.ofEpochSecond(1)).build())
            .build()
            .with(Job.builder().id(JobId.of(1)).build());
    assertEquals(List.of(), reasons(state, ""));
    Job held = Job.builder().id(JobId.of(2)).stateDescription(BackedUpRuns.IN_DOUBT).build();
    Job unseen = Job.builder().id(JobId.of(3)).state(JobState.RUNNING).restored(true).build();
    Job cancelled = unseen.toBuilder().id(JobId.of(4)).state(JobState.CANCELLED).build();
    assertEquals(
        List.of(
            "slurmctld would overwrite the accounting records of these restored jobs:"
                + " 2, 3, 4"),
        reasons(state.with(held).with(unseen).with(cancelled), ""));
  }

  @Test
  void dynamicNodesBeyondMaxNodeCount() throws IOException {
    NodeDefinition dynamic =
        NodeDefinition.builder().name(NodeName.of("d1")).state(NodeFlag.DYNAMIC_NORM.bit()).build();
    ClusterState state =
        ClusterState.empty().with(Node.builder().name(dynamic.name()).definition(dynamic).build());
    assertEquals(List.of(), reasons(state, "MaxNodeCount=2"));
    assertEquals(1, reasons(state, "MaxNodeCount=1").size());
    assertEquals(1, reasons(state, "").size());
  }

  @Test
  void aReservationOfMoreLicensesThanThereAre() throws IOException {
    ClusterState state = with("Licenses", "x:9");
    assertEquals(
        List.of(), reasons(state.with(reservation().licenses("x:2").build()), "Licenses=x:2"));
    assertEquals(
        List.of(
            "slurmctld would delete reservation r: the cluster does not have the licenses x:3 any"
                + " more"),
        reasons(state.with(reservation().licenses("x:3").build()), "Licenses=x:2"));
  }

  @Test
  void aReservationForAnAccountThatWasDeleted() throws IOException {
    ClusterState told = with("AccountingStorageType", "accounting_storage/slurmdbd");
    ClusterState state =
        told.toBuilder()
            .accounting(
                told.accounting()
                    .with(Association.builder().id(AssociationId.of(2)).account("a").build()))
            .build();
    assertEquals(List.of(), reasons(state.with(reservation().accounts("a").build()), ""));
    assertEquals(
        List.of(
            "slurmctld would delete reservation r: the cluster does not have account b any more"),
        reasons(state.with(reservation().accounts("a,b").build()), ""));
  }

  @Test
  void aReservationForNobodyWhomTheHostKnows() throws IOException {
    ClusterState state = ClusterState.empty();
    assertEquals(List.of(), reasons(state.with(reservation().users("gone_1,root").build()), ""));
    assertEquals(List.of(), reasons(state.with(reservation().users("-root").build()), ""));
    assertEquals(List.of(), reasons(state.with(reservation().groups("root").build()), ""));
    assertEquals(1, reasons(state.with(reservation().users("gone_1").build()), "").size());
    assertEquals(1, reasons(state.with(reservation().groups("gone_1").build()), "").size());
  }

  private static Reservation.Builder reservation() {
    return Reservation.builder().name(ReservationName.of("r"));
  }

  private static ClusterState with(String name, String value) {
    ClusterConfig config =
        ClusterConfig.builder()
            .accountingStorageEnforce(1)
            .parameters(List.of(Parameter.builder().name(name).value(value).build()))
            .build();
    return ClusterState.builder().config(config).build();
  }
}
