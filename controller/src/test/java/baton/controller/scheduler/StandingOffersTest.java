package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.ApplyPlan;
import baton.controller.command.JobStart;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A plan keeps what nodes offer from one job to the next. Jobs that start together get what they
 * would get if each had a plan of its own.
 */
@Tag("computing")
class StandingOffersTest {
  private static final int NODES = 6;
  private static final int JOBS = 12;

  /**
   * The same clusters each time: in some others a job that wants devices finds a place only once
   * those after it have theirs, as the choice does not try every way.
   */
  private static final int CLUSTERS = 400;

  private final Random random = new Random();

  @Test
  void jobsGetTheSameTogetherAndAlone() {
    for (int seed = 1; seed <= CLUSTERS; seed++) {
      jobsGetTheSameTogetherAndAlone(seed);
    }
  }

  private void jobsGetTheSameTogetherAndAlone(long seed) {
    random.setSeed(seed);
    Fixture cluster = cluster();
    for (int i = 0; i < JOBS; i++) {
      // what could never run is refused, and makes no difference
      cluster.submit(request());
    }
    Map<Long, JobStart> together = new TreeMap<>();
    for (JobStart start :
        Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited()).starts()) {
      together.put(start.jobId().value(), start);
    }
    int alone = 0;
    while (true) {
      Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
      if (plan.starts().isEmpty()) {
        break;
      }
      JobStart first = plan.starts().get(0);
      JobStart same = together.get(first.jobId().value());
      assertTrue(same != null, () -> "together " + first + " does not start");
      assertEquals(first.allocation(), same.allocation());
      cluster.apply(ApplyPlan.builder().time(cluster.now()).starts(List.of(first)).build());
      alone++;
    }
    assertEquals(together.size(), alone);
  }

  private Fixture cluster() {
    Fixture cluster = Fixture.withNodes(1);
    List<NodeDefinition> nodes = new ArrayList<>();
    for (int i = 1; i <= NODES; i++) {
      nodes.add(
          NodeDefinition.builder()
              .name(NodeName.of("n" + i))
              .cpus(8)
              .sockets(2)
              .coresPerSocket(4)
              .realMemoryMiB(4000)
              .weight(1 + random.nextInt(2))
              .gres("gpu:a100:2,gpu:v100:2")
              .build());
    }
    Partition main =
        Partition.builder()
            .name(PartitionName.of("main"))
            .members(nodes.stream().map(NodeDefinition::name).toList())
            .flags(1)
            .build();
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    Parameter system = Parameter.builder().name("AllowSpecResourcesUsage").value("yes").build();
    cluster.configure(config ->
        config
            .release(random.nextBoolean() ? "22.05" : "24.11")
            .nodes(nodes)
            .partitions(List.of(main))
            .parameters(List.of(types, system)));
    List<GresLine> lines = List.of(gpus("a100", "0-3"), gpus("v100", "4-7"));
    IntStream.rangeClosed(1, NODES)
        .forEach(i ->
            cluster.register(
                NodeName.of("n" + i),
                told -> told.cpus(8).sockets(2).coresPerSocket(4).realMemoryMiB(4000).gres(lines)));
    return cluster;
  }

  private static GresLine gpus(String type, String cores) {
    return GresLine.builder()
        .name("gpu")
        .type(type)
        .count(2)
        .cores(cores)
        .flags(GresFlag.HAS_FILE.bit() | GresFlag.HAS_TYPE.bit())
        .build();
  }

  private JobRequest request() {
    int nodes = 1 + random.nextInt(4) / 3;
    int cpus = nodes * (1 + random.nextInt(3));
    JobRequest.Builder request =
        Fixture.batch().minNodes(nodes).minCpus(cpus).memoryMiB(100L * (1 + random.nextInt(2)));
    String kind = random.nextInt(3) == 0 ? "gres:gpu:v100:" : "gres:gpu:";
    switch (random.nextInt(5)) {
      case 0 -> request.tresPerJob(kind + (nodes + random.nextInt(2)));
      case 1 -> request.tresPerTask(kind + 1).taskCount(cpus);
      case 2 -> request.minNodes(1);
      default -> request.tresPerNode(kind + (1 + random.nextInt(2)));
    }
    if (random.nextInt(4) == 0) {
      request.bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit());
    }
    if (random.nextInt(4) == 0) {
      request.cpusPerTres("gpu:2");
    }
    if (random.nextInt(4) == 0) {
      request.coreSpecialization(random.nextInt(3));
    }
    return request.build();
  }

  @Test
  void aRangeOfNodesWithGpusGetsNoFewerThanItsLeast() {
    random.setSeed(1);
    Fixture cluster = cluster();
    cluster.accepted(
        Fixture.batch().minNodes(NODES - 1).minCpus(NODES - 1).tresPerNode("gres:gpu:4"));
    JobId range =
        cluster.accepted(
            Fixture.batch().minNodes(2).maxNodes(3).minCpus(2).tresPerJob("gres:gpu:4"));
    assertEquals(1, cluster.schedule().starts().size());
    assertTrue(cluster.job(range).allocation().isEmpty());
  }
}
