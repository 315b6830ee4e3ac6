package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backfill skips the times at which CPUs become free, but too few generic resources. */
final class GresBackfillTest {
  private static final int NODES = 40;
  private static final long LONG_MINUTES = 600;
  private static final int MOST_SELECTIONS = 8;

  private final Fixture cluster = Fixture.withNodes(NODES);

  @ParameterizedTest
  @CsvSource({
    "gpu:4,      ,     1, gres/gpu:2,      ,           ",
    "gpu:a100:4, a100, 2, gres/gpu:a100:2, ,           ",
    // slurm.conf may leave the type to gres.conf
    "gpu:4,      a100, 1, gres/gpu:a100:2, ,           ",
    "gpu:4,      ,     1, ,                gres/gpu:2, ",
    "gpu:4,      ,     3, ,                gres/gpu:4, ",
    "gpu:4,      ,     2, ,                ,           gres/gpu:2"
  })
  void aJobIsPlannedWhenItsGpusBecomeFree(
      String configured, String type, int nodes, String perNode, String perJob, String perTask) {
    long flags = GresFlag.HAS_FILE.bit() | (type == null ? 0 : GresFlag.HAS_TYPE.bit());
    equip(configured, GresLine.builder().name("gpu").type(type).count(4).flags(flags).build());
    for (int node = 1; node <= NODES; node++) {
      cluster.accepted(on(node).tresPerNode("gres/gpu:3").timeLimitMinutes(LONG_MINUTES));
      cluster.accepted(on(node).timeLimitMinutes(10L * node));
    }
    cluster.schedule();

    JobId id =
        cluster.accepted(
            ofNodes(nodes).tresPerNode(perNode).tresPerJob(perJob).tresPerTask(perTask));
    Plan plan = cluster.schedule();
    assertEquals(LONG_MINUTES, minutesUntilStart(id));
    assertTrue(plan.tried() <= MOST_SELECTIONS, plan.tried() + " selections");
  }

  /** Two nodes have six CPUs left, but hold only two of the three tasks. */
  @ParameterizedTest
  @CsvSource({"22.05, , gres/gpu:1", "26.05, , gres/gpu:1", "26.05, gres/gpu:1, "})
  void aJobWithGpusIsPlannedWhenWholeTasksFit(String release, String perNode, String perTask) {
    equip("gpu:4", GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build());
    cluster.configure(config -> config.release(release));
    for (int node = 1; node <= NODES; node++) {
      cluster.accepted(on(node).timeLimitMinutes(LONG_MINUTES));
      cluster.accepted(on(node).timeLimitMinutes(10L * node));
    }
    cluster.schedule();

    JobRequest.Builder request = ofNodes(2).taskCount(3).cpusPerTask(2).minCpus(6);
    JobId id = cluster.accepted(request.tresPerNode(perNode).tresPerTask(perTask));
    Plan plan = cluster.schedule();
    assertEquals(LONG_MINUTES, minutesUntilStart(id));
    assertTrue(plan.tried() <= MOST_SELECTIONS, plan.tried() + " selections");
  }

  /** Odd nodes lack the CPUs for a second task, and even ones its GPU. */
  @Test
  void theSameNodeNeedsTheCpusAndTheGpuOfATask() {
    equip("gpu:4", GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build());
    for (int node = 1; node <= NODES; node++) {
      JobRequest.Builder lasting =
          node % 2 == 0 ? on(node).tresPerNode("gres/gpu:3") : on(node).minCpus(3);
      cluster.accepted(lasting.timeLimitMinutes(LONG_MINUTES));
      cluster.accepted(on(node).timeLimitMinutes(10L * node));
    }
    cluster.schedule();

    JobId id = cluster.accepted(ofNodes(2).taskCount(3).minCpus(3).tresPerTask("gres/gpu:1"));
    Plan plan = cluster.schedule();
    assertEquals(LONG_MINUTES, minutesUntilStart(id));
    assertTrue(plan.tried() <= MOST_SELECTIONS, plan.tried() + " selections");
  }

  @ParameterizedTest
  @CsvSource({"tape:no_consume:8G, 10", "tape:8G, 600"})
  void onlyAConsumedResourceDelaysAJob(String configured, long minutes) {
    equip(configured, GresLine.builder().name("tape").count(8L << 30).build());
    for (int node = 1; node <= NODES; node++) {
      cluster.accepted(on(node).tresPerNode("gres/tape:6G").timeLimitMinutes(LONG_MINUTES));
      cluster.accepted(on(node).minCpus(3).timeLimitMinutes(10L * node));
    }
    cluster.schedule();

    JobId id = cluster.accepted(ofNodes(1).tresPerNode("gres/tape:6G"));
    cluster.schedule();
    assertEquals(minutes, minutesUntilStart(id));
  }

  private void redefineHeldGpus(String configured, String type) {
    GresLine gpus = GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build();
    equip("gpu:4", gpus);
    cluster.accepted(on(1).tresPerNode("gres/gpu:1").timeLimitMinutes(LONG_MINUTES));
    cluster.schedule();
    equip(configured, gpus.toBuilder().type(type).build());
  }

  @Test
  void aNodeWhoseHeldGpusAreWithdrawnStillTakesOtherJobs() {
    redefineHeldGpus(null, null);
    JobId there = cluster.accepted(on(1));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(there).state());
  }

  @Test
  void jobsAvoidANodeWhoseHeldGpusHaveANewType() {
    redefineHeldGpus("gpu:a100:4", "a100");

    JobId anywhere = cluster.accepted(ofNodes(1));
    JobId there = cluster.accepted(on(1));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(anywhere).state());
    assertEquals(LONG_MINUTES, minutesUntilStart(there));
  }

  @ParameterizedTest
  @CsvSource({"gres/gpu:1, PENDING", ", RUNNING"})
  void anExclusiveJobAwaitsTheGpusOfASuspendedOne(String held, JobState expected) {
    equip("gpu:4", GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build());
    JobId first = cluster.accepted(on(1).tresPerNode(held));
    cluster.schedule();
    cluster.suspend(first);
    assertEquals(JobState.SUSPENDED, cluster.job(first).state());

    JobId whole = cluster.accepted(on(1).shareMode(0));
    cluster.schedule();
    assertEquals(expected, cluster.job(whole).state());
  }

  @ParameterizedTest
  @CsvSource({"tape:no_consume:8, RUNNING", "tape:8, PENDING"})
  void onlyAConsumedResourceKeepsAnExclusiveJobAway(String configured, JobState expected) {
    equip(configured, GresLine.builder().name("tape").count(8).build());
    JobId first = cluster.accepted(on(1).tresPerNode("gres/tape:1"));
    cluster.schedule();
    cluster.suspend(first);

    JobId whole = cluster.accepted(on(1).shareMode(0));
    cluster.schedule();
    assertEquals(expected, cluster.job(whole).state());
  }

  @ParameterizedTest
  @CsvSource({"tape:no_consume:8, SUSPENDED, RUNNING", "tape:8, RUNNING, PENDING"})
  void anExclusiveJobSuspendsNoJobThatConsumesAResource(
      String configured, JobState ofLower, JobState ofHigher) {
    equip(configured, GresLine.builder().name("tape").count(8).build());
    Partition main = cluster.state().config().partitions().get(0);
    Partition high =
        main.toBuilder().name(PartitionName.of("high")).flags(0).priorityTier(9).build();
    cluster.configure(
        config -> RandomSite.SUSPENDING.configure(config).partitions(List.of(main, high)));
    JobId lower = cluster.accepted(on(1).tresPerNode("gres/tape:1"));
    cluster.schedule();

    JobId higher = cluster.accepted(on(1).shareMode(0).partitions(List.of(high.name())));
    cluster.schedule();
    assertEquals(ofLower, cluster.job(lower).state());
    assertEquals(ofHigher, cluster.job(higher).state());
  }

  private void equip(String configured, GresLine reported) {
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().gres(configured).build())
            .toList();
    Parameter types = Parameter.builder().name("GresTypes").value(reported.name()).build();
    cluster.configure(config -> config.release("24.11").nodes(nodes).parameters(List.of(types)));
    nodes.forEach(node -> cluster.register(node.name(), told -> told.gres(List.of(reported))));
  }

  private static JobRequest.Builder on(int node) {
    return Fixture.batch().requiredNodes("n" + node).maxNodes(1);
  }

  private static JobRequest.Builder ofNodes(int count) {
    return Fixture.batch()
        .minNodes(count)
        .maxNodes(count)
        .taskCount(count)
        .minCpus(count)
        .timeLimitMinutes(60);
  }

  private long minutesUntilStart(JobId id) {
    return Duration.between(cluster.now(), cluster.job(id).expectedStart()).toMinutes();
  }
}
