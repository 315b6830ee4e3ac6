package baton.controller.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Forecasts, suggestions and verdicts come true in the simulation. {@link ForecastTrialMain} tries
 * more clusters.
 */
class ForecastSimulationTest {
  /**
   * Clusters in which the start depends on the order in which a job's nodes become free (11), jobs
   * end (12), and limits and nodes become free (13), and on a node that returns (24).
   */
  private static final List<Long> SEEDS = List.of(11L, 12L, 13L, 24L);

  @Test
  void whatIsSaidComesTrue() {
    ForecastTrial trial = new ForecastTrial(UnaryOperator.identity());
    SEEDS.forEach(trial::judge);
    assertEquals(List.of(), trial.falsehoods);
    assertEquals(List.of(), trial.misses);
    // to say nothing, or to call every start open, must not pass
    for (String what : List.of("suggestions", "hopeless", "high", "medium")) {
      assertTrue(trial.count(what) >= 10, trial.counts.toString());
    }
  }
}
