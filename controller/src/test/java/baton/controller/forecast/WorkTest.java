package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Association;
import baton.controller.model.PriorityConfig;
import baton.controller.model.accounting.AssociationId;
import baton.controller.rules.limit.LimitedCluster;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Few jobs and nodes make a small answer, which is not timed, only among few associations. */
class WorkTest {
  private static final long UNITS = 10_000;

  private final Fixture cluster = new LimitedCluster().cluster;

  @Test
  void fairSharesOfManyAssociationsAreTimed() {
    cluster.configure(config ->
        config
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().calcPeriodSeconds(300).build()));
    assertFalse(afterAnHour().isSpent());
    addAccounts(300);
    assertTrue(afterAnHour().isSpent());
  }

  @Test
  void aCycleAmongManyAssociationsIsTimed() {
    assertFalse(afterACycle().isSpent());
    addAccounts(1_000);
    assertTrue(afterACycle().isSpent());
  }

  @Test
  void soIsOneAmongManyReservations() {
    for (int i = 1; i <= 200; i++) {
      ReservationChanges changes =
          ReservationChanges.builder()
              .name("course" + i)
              .nodes("n1")
              .accounts("lab")
              .start(cluster.now().plusSeconds(i * 7200L))
              .durationMinutes(60)
              .build();
      cluster.createReservation(changes);
    }
    assertTrue(afterACycle().isSpent());
  }

  private Work afterAnHour() {
    Work late = new Work(UNITS, () -> false);
    Work share = late.share(cluster.state());
    new IdealCluster(cluster.state(), cluster.now(), ZoneOffset.UTC, share, Timing.EXACT)
        .advance(cluster.now().plusSeconds(3600), List.of());
    return late;
  }

  private Work afterACycle() {
    Work late = new Work(UNITS, () -> false);
    assertTrue(late.share(cluster.state()).beginCycle(cluster.state()));
    return late;
  }

  private void addAccounts(int count) {
    List<Association> all = new ArrayList<>(cluster.state().accounting().associations().values());
    for (int i = 0; i < count; i++) {
      all.add(
          Association.builder()
              .id(AssociationId.of(10 + i))
              .parentId(AssociationId.of(1))
              .account("lab" + i)
              .build());
    }
    cluster.apply(AccountingChanged.builder().time(cluster.now()).associations(all).build());
  }
}
