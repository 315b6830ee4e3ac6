package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A reason depends on the one shown before. If two took turns, the log would grow for ever. */
final class SettledReasonsTest {
  private static final int ROUNDS = 6;
  private static final int MOST_PLANS = 10;

  @Property(tries = 200)
  void plansOfAnUnchangedClusterSoonTellNothing(@ForAll long seed) {
    RandomCluster cluster = new RandomCluster(seed);
    Fixture fixture = cluster.fixture();
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      cluster.hinder();
      Plan plan = fixture.schedule();
      for (int i = 0; i < MOST_PLANS && !plan.waits().isEmpty(); i++) {
        plan = fixture.schedule();
      }
      assertEquals(List.of(), plan.waits());
    }
  }
}
