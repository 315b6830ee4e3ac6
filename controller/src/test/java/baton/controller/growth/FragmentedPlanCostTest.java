package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
    fillAllButFourForLong(cluster);
    JobId id =
        cluster.accepted(Fixture.batch().minNodes(minNodes).minCpus(13).timeLimitMinutes(60));
    cluster.schedule();
    assertEquals(
        Duration.ofMinutes(40), Duration.between(cluster.now(), cluster.job(id).expectedStart()));
    return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
  }

  /** Each job asks for other memory, so no two share a search. None has a failed selection. */
  @ParameterizedTest
  @ValueSource(strings = {"[a|b]", "b*1"})
  void featuresCostNoPassOverAllNodes(String features) throws ReflectiveOperationException {
    long perJob = callsPerJob(features);
    long plain = callsPerJob("b");
    assertTrue(perJob - plain < MANY_NODES, perJob + " calls against " + plain);
  }

  private static long callsPerJob(String features) throws ReflectiveOperationException {
    Method scene =
        CountingLoader.countedMethod(
            FragmentedPlanCostTest.class, "planningOnTheLastNodes", String.class, int.class);
    long few = Calls.of((Runnable) scene.invoke(null, features, JOBS));
    long more = Calls.of((Runnable) scene.invoke(null, features, 2 * JOBS));
    return (more - few) / JOBS;
  }

  /** Half of the nodes have a, and half have b. Only the last four become free soon. */
  static Runnable planningOnTheLastNodes(String features, int jobs) {
    Fixture cluster = Events.cluster(MANY_NODES);
    List<NodeDefinition> nodes = new ArrayList<>();
    for (NodeDefinition node : cluster.state().config().nodes()) {
      nodes.add(node.toBuilder().features(nodes.size() < MANY_NODES / 2 ? "a" : "b").build());
    }
    cluster.configure(config -> config.schedulerType("sched/backfill").nodes(nodes));
    fillAllButFourForLong(cluster);
    JobId last = null;
    for (int i = 0; i < jobs; i++) {
      last = cluster.accepted(job(4, 130 + i).features(features).timeLimitMinutes(10 + i));
    }
    cluster.schedule();
    Duration wait = Duration.between(cluster.now(), cluster.job(last).expectedStart());
    assertTrue(wait.toMinutes() < LONG_MINUTES, wait.toString());
    return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
  }

  /** The four become free after 10, 20, 30 and 40 minutes. */
  private static void fillAllButFourForLong(Fixture cluster) {
    int others = MANY_NODES - 4;
    cluster.accepted(
        job(4, 100).minNodes(others).minCpus(4L * others).timeLimitMinutes(LONG_MINUTES));
    for (int minutes = 10; minutes <= 40; minutes += 10) {
      cluster.accepted(job(4, 100).timeLimitMinutes(minutes));
    }
    cluster.schedule();
  }

  private static JobRequest.Builder job(int cpus, int memoryMiB) {
    return Fixture.batch()
        .cpusPerTask(cpus)
        .minCpusPerNode(cpus)
        .minCpus(cpus)
        .memoryMiB(memoryMiB);
  }
}
