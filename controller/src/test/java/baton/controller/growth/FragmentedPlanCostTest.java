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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What backfill spends on the times at which a job does not fit. */
@Tag("computing")
@ResourceLock(Calls.COUNTER)
final class FragmentedPlanCostTest {
  private static final int NODES = 200;
  private static final int MANY_NODES = 2000;
  private static final int JOBS = 20;
  private static final int LONG_MINUTES = 600;

  /** The tables round a need down to a power of two, so these jobs seem to fit at each end. */
  @ParameterizedTest
  @CsvSource({"3, 100", "1, 900"})
  void aRoundedNeedCostsAtMostAFewTimesAWholeNode(int cpus, int memoryMiB)
      throws ReflectiveOperationException {
    Method scene =
        CountingLoader.countedMethod(
            FragmentedPlanCostTest.class, "planning", int.class, int.class);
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

  /** A job of 13 CPUs fails with one, two and three free nodes. One that asks for four does not. */
  @Test
  void aFewFailuresOnFewNodesCostNoPassOverAll() throws ReflectiveOperationException {
    Method scene =
        CountingLoader.countedMethod(FragmentedPlanCostTest.class, "planningOnFewNodes", int.class);
    long direct = Calls.of((Runnable) scene.invoke(null, 4));
    long failing = Calls.of((Runnable) scene.invoke(null, 1));
    assertTrue(failing - direct < 5 * MANY_NODES, failing + " calls against " + direct);
  }

  static Runnable planningOnFewNodes(int minNodes) {
    Fixture cluster = Events.cluster(MANY_NODES);
    cluster.configure(config -> config.schedulerType("sched/backfill"));
    int others = MANY_NODES - 4;
    cluster.accepted(
        job(4, 100).minNodes(others).minCpus(4L * others).timeLimitMinutes(LONG_MINUTES));
    for (int minutes = 10; minutes <= 40; minutes += 10) {
      cluster.accepted(job(4, 100).timeLimitMinutes(minutes));
    }
    cluster.schedule();
    JobId id =
        cluster.accepted(Fixture.batch().minNodes(minNodes).minCpus(13).timeLimitMinutes(60));
    cluster.schedule();
    assertEquals(
        Duration.ofMinutes(40), Duration.between(cluster.now(), cluster.job(id).expectedStart()));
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
