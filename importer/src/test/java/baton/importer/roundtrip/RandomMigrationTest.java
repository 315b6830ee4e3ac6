package baton.importer.roundtrip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.scheduler.RandomSite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A handback and a takeover change nothing in a random cluster (invariant I6). */
class RandomMigrationTest {
  private static final int MIGRATIONS = 3;
  private static final List<RandomSite> SITES = List.of(RandomSite.values());

  /**
   * A cancelled dependent job with a past begin time, a release during a manual suspension, and a
   * job that awaits its turn behind a completing one.
   */
  private static final List<Long> FAULT_SEEDS = List.of(300L, 431L, 532L);

  @TempDir Path directory;

  /** Fixed, so that a rare fault does not fail an unrelated change. Vary them to search. */
  static LongStream seeds() {
    return LongStream.concat(LongStream.range(1, 9), FAULT_SEEDS.stream().mapToLong(seed -> seed));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void jobsReservationsAllocationsAndTheNextPlanStayTheSame(long seed) throws IOException {
    RandomSite site = SITES.get(Math.floorMod(seed, SITES.size()));
    RandomLife life = new RandomLife(seed, site);
    Fixture cluster = life.cluster();
    Migrations migrations = new Migrations(cluster, directory);
    for (int i = 0; i < MIGRATIONS; i++) {
      life.goOn();
      Map<String, Object> before = Observation.of(cluster.state(), cluster.now());
      assertEquals(List.of(), migrations.thereAndBack());
      Map<String, Object> after = Observation.of(cluster.state(), cluster.now());
      assertEquals(before.keySet(), after.keySet());
      before.forEach((subject, seen) -> assertEquals(seen, after.get(subject), subject));
    }
  }
}
