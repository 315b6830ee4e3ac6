package baton.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.notice.Triggers;
import baton.controller.command.ImportState;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Parameter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.read.StateFiles;
import baton.protocol.message.AccountingClusterResource;
import baton.protocol.message.AccountingResource;
import baton.protocol.state.AccountingSection;
import baton.protocol.state.AccountingStateHeader;
import baton.protocol.state.SavedTrigger;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuxiliaryStateTest {
  /** Until slurmdbd answered, {@code sbatch -L mat@db} was refused. */
  @Test
  void licencesThatSlurmdbdKeepsAreKnownAtOnce() {
    AccountingResource licence =
        AccountingResource.builder()
            .name("mat")
            .server("db")
            .type(1)
            .count(10)
            .flags(0)
            .cluster(AccountingClusterResource.builder().cluster("site").allowed(50).build())
            .build();
    StateDirectory directory = StateDirectory.open(Fixture.of("24.11")).orElseThrow();
    StateFiles files =
        with(
            StateFiles.read(directory),
            AccountingSection.builder().resources(List.of(licence)).build());
    Parameter slurmdbd =
        Parameter.builder()
            .name("AccountingStorageType")
            .value("accounting_storage/slurmdbd")
            .build();
    ClusterConfig config =
        ClusterConfig.builder().clusterName("site").parameters(List.of(slurmdbd)).build();
    assertEquals(
        List.of("mat@db:5"),
        AuxiliaryState.of(directory, files, ClusterState.builder().config(config).build())
            .accounting()
            .stream()
            .flatMap(lists -> lists.licenses().stream())
            .map(one -> one.name() + ":" + one.total())
            .toList());
  }

  /** After a handback, strigger --clear --id would remove both. */
  @Test
  void aNewTriggerDoesNotGetTheIdOfOneThatIsOnlyKept() {
    StateDirectory directory = StateDirectory.open(Fixture.of("24.11")).orElseThrow();
    StateFiles saved = StateFiles.read(directory);
    SavedTrigger ofSlurmctld = SavedTrigger.builder().triggerId(9).resourceType(3).build();
    var was = saved.triggers();
    StateFiles files =
        new StateFiles(
            saved.clusterName(),
            saved.nodes(),
            saved.partitions(),
            saved.reservations(),
            new StateFile<>(was.path(), was.release(), was.header(), List.of(ofSlurmctld), 1),
            saved.tres(),
            saved.associations(),
            saved.associationUsage(),
            saved.qosUsage());
    ImportState last = AuxiliaryState.of(directory, files, ClusterState.empty()).counters();
    assertEquals(9, Triggers.lastId(last).value());
  }

  private static StateFiles with(StateFiles saved, AccountingSection section) {
    StateFile<AccountingStateHeader, AccountingSection> was = saved.associations();
    return new StateFiles(
        saved.clusterName(),
        saved.nodes(),
        saved.partitions(),
        saved.reservations(),
        saved.triggers(),
        saved.tres(),
        new StateFile<>(was.path(), was.release(), was.header(), List.of(section), 1),
        saved.associationUsage(),
        saved.qosUsage());
  }
}
