package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import java.lang.reflect.Method;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Backfill's tables round a need down to a power of two. A job that fits only when rounded must not
 * cost a pass over the nodes at each job's end.
 */
@Tag("computing")
@ResourceLock(Calls.COUNTER)
final class FragmentedPlanCostTest {
  private static final int NODES = 200;
  private static final int JOBS = 20;
  private static final int LONG_MINUTES = 600;

  @ParameterizedTest
  @CsvSource({"3, 100", "1, 900"})
  void aRoundedNeedCostsAtMostAFewTimesAWholeNode(int cpus, int memoryMiB)
      throws ReflectiveOperationException {
    Method scene =
        new CountingLoader()
            .loadClass(FragmentedPlanCostTest.class.getName())
            .getDeclaredMethod("planning", int.class, int.class);
    scene.setAccessible(true);
    long whole = Calls.of((Runnable) scene.invoke(null, 4, 100));
    long rounded = Calls.of((Runnable) scene.invoke(null, cpus, memoryMiB));
    assertTrue(rounded < 4 * whole, rounded + " calls against " + whole);
  }

  /** Each node has two CPUs and 700 MiB left once its short job has ended. */
  static Runnable planning(int cpus, int memoryMiB) {
    Fixture cluster = Events.cluster(NODES);
    cluster.configure(config -> config.schedulerType("sched/backfill"));
    for (int node = 1; node <= NODES; node++) {
      for (int minutes : new int[] {LONG_MINUTES, node}) {
        cluster.accepted(job(2, 300).requiredNodes("n" + node).timeLimitMinutes(minutes));
      }
    }
    cluster.schedule();
    JobId last = null;
    for (int i = 0; i < JOBS; i++) {
      last = cluster.accepted(job(cpus, memoryMiB).timeLimitMinutes(60 + i));
    }
    cluster.schedule();
    assertEquals(
        Duration.ofMinutes(LONG_MINUTES),
        Duration.between(cluster.now(), cluster.job(last).expectedStart()));
    return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
  }

  private static JobRequest.Builder job(int cpus, int memoryMiB) {
    return Fixture.batch()
        .cpusPerTask(cpus)
        .minCpusPerNode(cpus)
        .minCpus(cpus)
        .memoryMiB(memoryMiB);
  }
}
