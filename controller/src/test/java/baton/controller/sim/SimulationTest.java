package baton.controller.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Seeds that are always the same, seeds that never are, and bugs that must be found. */
@Order(1)
@Tag("computing")
final class SimulationTest {
  private static final int FIXED = Integer.getInteger("simulation.fixed", 900);
  private static final int FRESH = Integer.getInteger("simulation.fresh", 10);
  private static final int MOST_SEEDS_FOR_A_PLANT = 2000;
  private static final int SEEDS_FOR_A_CONTAINED_BUG = 20;

  @Test
  void theSameSeedIsTheSameRun() {
    for (long seed : List.of(2L, 6L, 14L, 59L, 159L)) {
      Simulation.Result first = Simulation.run(seed, Plant.NONE, false);
      assertEquals(first.digest(), Simulation.run(seed, Plant.NONE, true).digest(), "seed " + seed);
      assertNotEquals(first.digest(), Simulation.run(seed + 1, Plant.NONE, false).digest());
    }
  }

  @Test
  void fixedSeedsAreWell() {
    runAll(1, FIXED);
  }

  @Test
  void freshSeedsAreWell() {
    runAll(System.currentTimeMillis() % 1_000_000_000 * 1000, FRESH);
  }

  @Test
  void someSeedsPreemptAndSuspend() {
    assertTrue(firstRuns().anyMatch(result -> result.preemptions() > 0));
    assertTrue(firstRuns().anyMatch(result -> result.suspensions() > 0));
  }

  @Test
  void someSeedsWakeNodes() {
    assertTrue(firstRuns().anyMatch(result -> result.wakes() > 0));
  }

  @Test
  void someSeedsStartHeterogeneousJobs() {
    assertTrue(firstRuns().anyMatch(result -> result.hetStarts() > 0));
  }

  @Test
  void someSeedsStartStepsAndLetThemWait() {
    assertTrue(firstRuns().anyMatch(result -> result.stepStarts() > 0 && result.stepWaits() > 0));
  }

  @Test
  void someSeedsShareCoresAcrossPartitions() {
    assertTrue(
        LongStream.iterate(4, seed -> seed <= 1000, seed -> seed + 5)
            .anyMatch(seed -> Simulation.run(seed, Plant.NONE, false).borrowings() > 0));
  }

  private static Stream<Simulation.Result> firstRuns() {
    return LongStream.rangeClosed(1, 50).mapToObj(seed -> Simulation.run(seed, Plant.NONE, false));
  }

  /** On all cores: nobody else's test takes so long. */
  private static void runAll(long first, int count) {
    long scripts =
        LongStream.range(first, first + count).parallel().map(SimulationTest::runWell).sum();
    assertTrue(scripts >= count, "hardly a script was run: " + scripts);
  }

  /** Returns how many scripts were run. */
  private static long runWell(long seed) {
    Simulation.Result result = Simulation.run(seed, Plant.NONE, false);
    assertNull(result.violation(), () -> "replay: bin/tools/simulate --seed " + seed + " --trace");
    return result.scripts();
  }

  @ParameterizedTest
  @EnumSource(Plants.class)
  void eachPlantedBugIsFound(Plants plant) {
    // another seed finds it when the simulation has changed
    long last = plant.seed() + MOST_SEEDS_FOR_A_PLANT;
    long seed = plant.seed();
    while (Simulation.run(seed, plant.make(), false).violation() == null) {
      seed++;
      assertTrue(seed <= last, plant + " is not found");
    }
  }

  @ParameterizedTest
  @EnumSource(ContainedPlants.class)
  void aBugCostsTheRecordThatItIsAbout(ContainedPlants plant) {
    int named = 0;
    for (long seed = 1; seed <= SEEDS_FOR_A_CONTAINED_BUG; seed++) {
      Plant planted = plant.make();
      Simulation.Result result = Simulation.run(seed, planted, false);
      assertNull(result.violation(), plant + " with seed " + seed);
      named += planted.named();
    }
    assertTrue(named >= SEEDS_FOR_A_CONTAINED_BUG / 2, "it was hardly met: " + named);
  }
}
