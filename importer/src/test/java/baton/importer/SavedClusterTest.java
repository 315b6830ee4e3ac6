package baton.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.Association;
import baton.controller.model.AssociationUsage;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Parameter;
import baton.controller.model.RemoteLicense;
import baton.controller.model.Usages;
import baton.controller.model.accounting.AssociationId;
import baton.importer.map.JobImport.Blobs;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.protocol.message.AssociationManagerResponse;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.AssociationWithUsage;
import baton.protocol.message.LicenseInfo;
import baton.protocol.message.LicenseInfoResponse;
import baton.protocol.state.SavedUsage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A cluster that is only looked at: nothing passes its time, and nothing is counted in it. */
class SavedClusterTest {
  private static final ClusterConfig CONFIG =
      ClusterConfig.builder()
          .clusterName("test")
          .priorityType("priority/multifactor")
          .parameters(
              List.of(
                  Parameter.builder()
                      .name("AccountingStorageType")
                      .value("accounting_storage/slurmdbd")
                      .build()))
          .build();

  /** As sprio shows it of who waits. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void fairShareIsKnown(String release) {
    StateDirectory directory = StateDirectory.open(Fixture.of(release)).orElseThrow();
    ClusterState state =
        SavedCluster.read(
                directory,
                CONFIG,
                Optional.empty(),
                owner -> new Blobs(BlobId.of("00"), BlobId.of("01")),
                Optional.empty())
            .orElseThrow()
            .state();
    Usages usages = state.usages();
    List<Association> users =
        state.accounting().associations().values().stream()
            .filter(one -> one.user() != null)
            .toList();
    assertFalse(users.isEmpty());
    for (Association one : users) {
      assertTrue(usages.associations().require(one.id()).fairShare() > 0, one::toString);
    }
    for (SavedUsage one : StateFiles.read(directory).associationUsage().records()) {
      assertEquals(
          Double.parseDouble(one.usageRaw()),
          usages.of(AssociationId.of(one.id())).billedSeconds(),
          0.001,
          "nothing was counted since");
    }
  }

  @Test
  void licencesOfSlurmdbdAreThoseThatWereTold() {
    LicenseInfo remote = LicenseInfo.builder().name("ans@db").total(5).remote(1).build();
    LicenseInfo local = LicenseInfo.builder().name("matlab").total(2).build();
    QueriedAccounting told =
        new QueriedAccounting(
            AssociationManagerResponse.builder().associations(List.of()).qos(List.of()).build(),
            LicenseInfoResponse.builder().recordCount(2).licenses(List.of(remote, local)).build());
    SavedCluster saved =
        SavedCluster.read(
                StateDirectory.open(Fixture.of("24.11")).orElseThrow(),
                CONFIG,
                Optional.empty(),
                owner -> new Blobs(BlobId.of("00"), BlobId.of("01")),
                Optional.of(told))
            .orElseThrow();
    assertEquals(
        List.of(RemoteLicense.builder().name("ans@db").total(5).build()),
        saved.state().facts().remoteLicenses());
  }

  @Test
  void withoutFairTreeNoFactorIsTold() {
    AssociationId id = AssociationId.of(2);
    AssociationWithUsage alice =
        AssociationWithUsage.builder()
            .record(AssociationRecord.builder().id(2).user("alice").build())
            .build();
    QueriedAccounting told =
        new QueriedAccounting(
            AssociationManagerResponse.builder()
                .associations(List.of(alice))
                .qos(List.of())
                .build(),
            LicenseInfoResponse.builder().build());
    Usages computed =
        ClusterState.empty()
            .usages()
            .with(AssociationUsage.builder().association(id).fairShare(0.5).build());
    assertEquals(0.5, told.ranked(computed).associations().require(id).fairShare());
  }
}
