package baton.controller.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.job.JobLifecycle;
import org.junit.jupiter.api.Test;

/** {@link ForecastTrial} notices answers that are wrong. */
class ForecastPlantTest {
  @Test
  void lateEndsAndImaginedHoldsAreFound() {
    ForecastTrial trial = new ForecastTrial(ForecastPlantTest::distorted);
    trial.judge(1);
    assertTrue(trial.misses.stream().anyMatch(miss -> miss.contains(" s late")));
    assertTrue(trial.falsehoods.stream().anyMatch(one -> one.contains("called hopeless")));
  }

  /** Running jobs seem to end two minutes later, and every second waiting one seems to be held. */
  private static ClusterState distorted(ClusterState sound) {
    ClusterState state = sound;
    for (Job job : sound.jobs().values()) {
      if (JobLifecycle.isRunning(job)) {
        state = state.with(job.toBuilder().endTime(job.endTime().plusSeconds(120)).build());
      } else if (job.id().value() % 2 == 0) {
        state = state.with(job.toBuilder().priority(0).reason(JobReason.HELD_BY_USER).build());
      }
    }
    return state;
  }
}
