package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.type.Longs;
import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * What a reservation's trial job costs beside a release that has none. {@link EventGrowthTest}
 * allows these events any fixed number of passes over the nodes.
 */
@Tag("computing")
@ResourceLock(Calls.COUNTER)
final class ReservationTrialCostTest {
  private static final int NODES = 1000;
  private static final int JOBS = 20;

  @Test
  void aStartReplacesItsNodeWithoutATrialAmongAllNodes() throws ReflectiveOperationException {
    assertCostsAtMost(6, "replacing", "22.05");
  }

  @Test
  void coresThatAreNeverFreeAreNotSoughtAtEachJobsEnd() throws ReflectiveOperationException {
    assertCostsAtMost(5, "refusing", "26.05");
  }

  private static void assertCostsAtMost(int times, String scene, String plainRelease)
      throws ReflectiveOperationException {
    Method method =
        CountingLoader.countedMethod(ReservationTrialCostTest.class, scene, String.class);
    long plain = Calls.of((Runnable) method.invoke(null, plainRelease));
    long tried = Calls.of((Runnable) method.invoke(null, "24.11"));
    assertTrue(tried < times * plain, tried + " calls against " + plain);
  }

  static Runnable replacing(String release) {
    Fixture cluster = cluster(release);
    cluster.createReservation(
        wish(cluster).nodeCount(JOBS).flags(ReservationFlag.REPLACE.bit()).build());
    for (int i = 0; i < JOBS; i++) {
      cluster.accepted(
          Fixture.batch().userName("alice").reservation("course").minCpus(4).timeLimitMinutes(10));
    }
    return () ->
        assertEquals(
            JOBS,
            Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited()).starts().size());
  }

  static Runnable refusing(String release) {
    Fixture cluster = cluster(release);
    for (int i = 0; i < 14; i++) {
      cluster.accepted(Fixture.batch().timeLimitMinutes(1L << i));
    }
    cluster.schedule();
    ReservationChanges tooMany =
        wish(cluster).start(cluster.now().plusSeconds(1_000_000)).coreCount(5 * NODES).build();
    return () ->
        assertEquals(
            List.of(), PartSearch.of(cluster.state(), tooMany, Longs.of(), cluster.now()).parts());
  }

  private static Fixture cluster(String release) {
    Fixture cluster = Events.cluster(NODES);
    cluster.configure(config -> config.release(release).defaultMemoryMiB(1));
    return cluster;
  }

  private static ReservationChanges.Builder wish(Fixture cluster) {
    return ReservationChanges.builder()
        .name("course")
        .users("alice")
        .start(cluster.now())
        .durationMinutes(60);
  }
}
