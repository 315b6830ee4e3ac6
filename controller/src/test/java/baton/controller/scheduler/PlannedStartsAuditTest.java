package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobStart;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresRequest;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Checks what each planned job gets against its request, without the scheduler's own rules. */
final class PlannedStartsAuditTest {
  /** Faults are rare, so one would fail the build of an unrelated change. Vary it to search. */
  private static final String SEED = "1";

  private static final int ROUNDS = 6;

  @Property(tries = 500, seed = SEED)
  void eachJobGetsWhatItAskedFor(@ForAll long seed, @ForAll RandomSite site) {
    RandomCluster cluster = new RandomCluster(seed, site::configure);
    Random random = new Random(seed);
    cluster.addOptions(request -> withCpus(request, random));
    Fixture fixture = cluster.fixture();
    for (int round = 0; round < ROUNDS; round++) {
      cluster.liveOn();
      for (JobStart start : fixture.schedule().starts()) {
        Job job = fixture.job(start.jobId());
        // the next plan would repeat a start that apply drops, and so on for ever
        assertNotEquals(JobState.PENDING, job.state());
        List<NodeAllocation> shares = job.allocation().get(0).nodes();
        List<NodeName> nodes = shares.stream().map(NodeAllocation::node).toList();
        assertTrue(nodes.stream().allMatch(node -> fixture.state().has(job.partition(), node)));
        checkNodes(job.request(), nodes);
        checkFeatures(fixture.state(), job.request(), nodes);
        checkGpus(job.request(), shares);
        checkTasks(job.request(), shares);
        checkMinCpus(fixture.state(), job.request(), shares);
      }
    }
  }

  /** Adds --mincpus and --cpus-per-gpu, which the cluster's own jobs lack. */
  private static JobRequest.Builder withCpus(JobRequest.Builder request, Random random) {
    if (random.nextInt(4) > 0) {
      return request;
    }
    request.minCpusPerNode(2 + random.nextInt(3));
    if (random.nextBoolean()) {
      return request;
    }
    request.taskCount(NoVal.NO_VAL).tasksPerNode(0).cpusPerTask(NoVal.NO_VAL16);
    request.minCpus(request.minNodes()).tresPerTask(null).tresPerNode(null).tresPerJob(null);
    request.cpusPerTres("gres/gpu:" + (1 + random.nextInt(2)));
    return random.nextBoolean()
        ? request.tresPerNode("gres/gpu:1")
        : request.tresPerJob("gres/gpu:" + request.minNodes());
  }

  /**
   * slurmctld does not keep --mincpus on each node either. It divides the nodes' sum into whole
   * tasks. From 24.11 a number of tasks replaces that sum, and before 24.11 GPUs may reduce it.
   */
  private static void checkMinCpus(
      ClusterState state, JobRequest request, List<NodeAllocation> shares) {
    boolean mayBeFewer =
        EmulatedRelease.of(state.config()).compareTo(Release.V24_11) >= 0
            ? request.taskCount() != NoVal.NO_VAL
            : !GresRequest.asksForNothing(request) || request.tasksPerNode() > 0;
    int perTask = request.cpusPerTask() == NoVal.NO_VAL16 ? 1 : request.cpusPerTask();
    int least = shares.size() * request.minCpusPerNode() / perTask * perTask;
    assertTrue(mayBeFewer || shares.stream().mapToInt(NodeAllocation::cpuCount).sum() >= least);
  }

  private static void checkNodes(JobRequest request, List<NodeName> nodes) {
    assertTrue(nodes.size() >= request.minNodes());
    assertTrue(request.maxNodes() == 0 || nodes.size() <= request.maxNodes());
    List<String> names = nodes.stream().map(NodeName::value).toList();
    assertTrue(request.requiredNodes() == null || names.contains(request.requiredNodes()));
    assertFalse(request.excludedNodes() != null && names.contains(request.excludedNodes()));
  }

  /** As in slurmctld, --prefer replaces --constraint. */
  private static void checkFeatures(ClusterState state, JobRequest request, List<NodeName> nodes) {
    List<String> features =
        nodes.stream().map(node -> state.nodes().require(node).definition().features()).toList();
    assertTrue(
        request.features() == null
            || satisfies(features, request.features())
            || (request.prefer() != null && satisfies(features, request.prefer())));
  }

  private static boolean satisfies(List<String> features, String constraint) {
    long withA = features.stream().filter(ofNode -> ofNode.contains("a")).count();
    long withB = features.stream().filter(ofNode -> ofNode.contains("b")).count();
    int all = features.size();
    return switch (constraint) {
      case "a" -> withA == all;
      case "b" -> withB == all;
      case "a&b" -> withA == all && withB == all;
      case "a|b" -> features.stream().noneMatch(String::isEmpty);
      case "[a|b]" -> withA == all || withB == all;
      case "a*2" -> withA >= 2;
      case "[a*1&b*1]" -> withA >= 1 && withB >= 1;
      default -> throw new AssertionError("no check for " + constraint);
    };
  }

  private static void checkGpus(JobRequest request, List<NodeAllocation> shares) {
    assertTrue(
        shares.stream().mapToInt(PlannedStartsAuditTest::gpus).sum()
            >= count(request.tresPerJob()));
    assertTrue(shares.stream().allMatch(share -> gpus(share) >= count(request.tresPerNode())));
  }

  /** A task needs its CPUs and its GPUs on one node. */
  private static void checkTasks(JobRequest request, List<NodeAllocation> shares) {
    int cpusPerTask = request.cpusPerTask() == NoVal.NO_VAL16 ? 1 : request.cpusPerTask();
    int gpusPerTask = count(request.tresPerTask());
    int room = 0;
    for (NodeAllocation share : shares) {
      int byCpus = share.cpuCount() / cpusPerTask;
      room += gpusPerTask == 0 ? byCpus : Math.min(byCpus, gpus(share) / gpusPerTask);
    }
    assertTrue(request.taskCount() == NoVal.NO_VAL || room >= request.taskCount());
  }

  private static int gpus(NodeAllocation share) {
    return NodeResources.heldBy(share).gres().devices("gpu").cardinality();
  }

  private static int count(String tres) {
    return tres == null ? 0 : Integer.parseInt(tres.substring(tres.lastIndexOf(':') + 1));
  }
}
