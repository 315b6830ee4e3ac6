package baton.controller.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.SignalJob;
import baton.controller.model.job.LongDependency;
import baton.controller.rules.job.Dependencies;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LongDependencyTest {
  private static final int JOBS = 130;
  private static final int SIGKILL = 9;

  /** Ids such as 1, 12 and 123 begin alike, some are named twice, and some conditions fail. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void judgingAPartGivesWhatJudgingTheWholeGives(int seed) {
    Random random = new Random(seed);
    Fixture cluster = Fixture.withNodes(1);
    List<JobId> others = new ArrayList<>();
    List<String> conditions = new ArrayList<>();
    for (int i = 0; i < JOBS; i++) {
      JobId id = cluster.accepted(Fixture.batch().arrayIndexes(i % 20 == 7 ? "1-3" : null));
      others.add(id);
      conditions.add("afterany:" + id);
      if (random.nextInt(10) == 0) {
        conditions.add((seed % 2 == 0 ? "afterok:" : "afternotok:") + id);
      }
    }
    Collections.shuffle(conditions, random);
    Collections.shuffle(others, random);
    JobId last = cluster.accepted(Fixture.batch().dependency(String.join(",", conditions)));
    assertTrue(LongDependency.of(StateIndex.openDependency(cluster.job(last))).isPresent());

    for (JobId id : others) {
      Job before = cluster.job(last);
      cluster.apply(
          SignalJob.builder()
              .time(cluster.now())
              .caller(Fixture.ALICE)
              .jobId(id)
              .signal(SIGKILL)
              .build());

      ClusterState state = cluster.state();
      Dependencies.Parsed whole =
          Dependencies.judge(Dependencies.Known.of(state), before, cluster.now());
      assertEquals(whole.remaining(), cluster.job(last).request().dependency());
      assertEquals(
          whole.never(), cluster.job(last).reason() == JobReason.DEPENDENCY_NEVER_SATISFIED);
      assertEquals(state.toBuilder().jobs(state.jobs()).build().index(), state.index());
    }
    assertEquals(seed % 2 != 0, cluster.job(last).dependencySatisfied());
  }
}
