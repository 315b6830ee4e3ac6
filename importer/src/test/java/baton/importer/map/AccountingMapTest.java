package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.Accounting;
import baton.controller.model.AssociationUsage;
import baton.controller.model.Job;
import baton.controller.model.QosUsage;
import baton.controller.model.Usage;
import baton.controller.model.Usages;
import baton.controller.model.accounting.QosId;
import baton.importer.Fixture;
import baton.importer.map.accounting.AccountingMap;
import baton.importer.map.accounting.UsageMap;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.protocol.state.SavedUsage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What slurmctld knew of accounts, and what they had used. */
class AccountingMapTest {
  private static StateFiles files(String release) {
    return StateFiles.read(StateDirectory.open(Fixture.of(release)).orElseThrow());
  }

  private static Accounting accounting(StateFiles files) {
    return AccountingMap.of(files.tres().records(), files.associations().records());
  }

  /** Else they would wait for slurmdbd, and new ones be refused. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void whomJobsCountForIsKnownAtOnce(String release) {
    Accounting accounting = accounting(files(release));
    List<Job> jobs = List.copyOf(ImportedFixture.of(release).state().jobs().values());
    assertFalse(jobs.isEmpty());
    for (Job job : jobs) {
      assertTrue(accounting.associations().contains(job.associationId()), job::toString);
      assertTrue(accounting.qos().contains(job.qosId()), job::toString);
      assertEquals(
          job.associationId(),
          accounting
              .association(job.request().userId(), job.request().account(), job.partition())
              .orElseThrow()
              .id());
    }
    assertTrue(accounting.tres("cpu", null).isPresent());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void whatWasUsedComesBackAsItWas(String release) {
    List<SavedUsage> saved = files(release).associationUsage().records();
    Usages usages = Usages.NONE;
    for (AssociationUsage one : UsageMap.ofAssociations(saved)) {
      usages = usages.with(one);
    }
    for (QosUsage one : UsageMap.ofQos(files(release).qosUsage().records())) {
      usages = usages.with(one);
    }
    assertFalse(usages.associations().isEmpty());
    assertFalse(usages.qos().isEmpty());
    List<AssociationUsage> again = UsageMap.ofAssociations(UsageMap.savedAssociations(usages));
    assertEquals(List.copyOf(usages.associations().values()), again);
  }

  @Test
  void moreWallTimeThanTheFileHoldsGoesBackAsTheMost() {
    Usage much = Usage.builder().wallSeconds(1e10).build();
    Usages usages = Usages.NONE.with(QosUsage.builder().qos(QosId.of(1)).usage(much).build());
    assertEquals(0xffffffffL, UsageMap.savedQos(usages).get(0).groupUsedWall());
  }
}
