package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.scheduler.RandomCluster;
import baton.controller.scheduler.RandomReservations;
import baton.controller.scheduler.RandomSite;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/** Random jobs wait and run while reservations are made, changed and deleted, begin and end. */
final class ReservedQueueTest {
  /** Fixed for the same reason as in {@link StarvationTest}. */
  private static final String SEED = "1";

  private static final int ROUNDS = 4;
  private static final Duration ROUND = Duration.ofHours(2);

  /** Most jobs still run when the next ones arrive. */
  private static final Duration SHORT_ROUND = Duration.ofMinutes(8);

  /** Each weekly reservation comes again in this time. */
  private static final Duration LAST_ROUND = Duration.ofDays(8);

  @Property(tries = 60, seed = SEED, shrinking = ShrinkingMode.OFF)
  void reservationsAreKeptAndHarmNoJob(@ForAll long seed) {
    TimedCluster.Observer audit = new ReservationHarm();
    TimedCluster.run(submitJobs(seed, audit), LAST_ROUND, audit);
  }

  @Property(tries = 60, seed = SEED, shrinking = ShrinkingMode.OFF)
  void aJobStartsIfItsReservationHasRoom(@ForAll long seed) {
    TimedCluster.Observer audit = new ReservationWaits();
    assertNoneStarves(submitJobs(seed, audit));
  }

  @Property(tries = 30, seed = SEED, shrinking = ShrinkingMode.OFF)
  void preemptionAndTimeSlicesKeepToReservations(@ForAll long seed) {
    RandomPolicy policy = new RandomPolicy(seed);
    RandomCluster cluster = new RandomCluster(seed, policy::configure);
    RandomReservations reservations =
        new RandomReservations(cluster, new Random(new Random(seed).nextLong()));
    Fixture fixture = cluster.fixture();
    TimedCluster.Observer harm = new ReservationHarm();
    for (int round = 0; round < 2 * ROUNDS; round++) {
      reservations.liveOn();
      cluster.liveOn();
      policy.assignQos(fixture);
      // an administrator or a new job may take a preemptor's room, so each round is judged alone
      TimedCluster.run(fixture, SHORT_ROUND, harm, new VainPreemptions());
    }
    TimedCluster.run(fixture, ROUND, harm, new VainPreemptions());
    assertNoneStarves(fixture);
  }

  private static void assertNoneStarves(Fixture fixture) {
    // without backfill, a job that awaits a drained node holds up its partition
    if (fixture.state().config().schedulerType().endsWith("backfill")) {
      assertEquals(List.of(), QueueRun.of(fixture).starved());
    }
  }

  private static Fixture submitJobs(long seed, TimedCluster.Observer audit) {
    Random random = new Random(new Random(seed).nextLong());
    RandomSite site = random.nextInt(5) == 0 ? RandomSite.LINEAR : RandomSite.DEFAULT;
    RandomCluster cluster = new RandomCluster(seed, site::configure);
    RandomReservations reservations = new RandomReservations(cluster, random);
    for (int round = 0; round < ROUNDS; round++) {
      reservations.liveOn();
      cluster.liveOn();
      TimedCluster.run(cluster.fixture(), ROUND, audit);
    }
    return cluster.fixture();
  }
}
