package baton.controller.rules.step;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.RunLengths;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * SLURM_TASKS_PER_NODE of a job: its tasks, laid out over its CPUs as those of a step would be. A
 * job that names no number of tasks has as many as fit. Pure; any thread.
 *
 * <p>Source of the behaviour: 26.05 src/slurmctld/job_scheduler.c.
 */
public final class TasksPerNode {

  /** With --overcommit there may be billions: of those beyond a node's CPUs, so many are dealt. */
  private static final int MOST_DEALT_BEYOND = 512;

  private TasksPerNode() {}

  /**
   * The tasks of each node, equal neighbours counted: {@code 2,1(x3)}.
   *
   * @param shares what the job holds, in the order in which its nodes are told
   */
  public static String of(ClusterState state, JobRequest request, List<NodeAllocation> shares) {
    RunLengths runs = new RunLengths();
    Arrays.stream(counts(state, request, shares).orElseGet(() -> asPlanned(shares)))
        .forEach(runs::add);
    return runs.text();
  }

  private static int[] asPlanned(List<NodeAllocation> shares) {
    return shares.stream().mapToInt(share -> Math.max(1, share.taskCount())).toArray();
  }

  /** Empty where CPUs do not decide it. */
  private static Optional<int[]> counts(
      ClusterState state, JobRequest request, List<NodeAllocation> shares) {
    if (shares.isEmpty() || ArbitraryLayout.isAskedBy(request)) {
      return Optional.empty();
    }
    int nodes = shares.size();
    int perTask = NodeCapacity.cpusPerTask(request);
    int[] cpus =
        shares.stream()
            .mapToInt(share ->
                ReportedCpus.lessSpecialized(state, request, share, cpus(state, request, share)))
            .toArray();
    long room = Arrays.stream(cpus).mapToLong(here -> Math.max(1, here / perTask)).sum();
    long tasks = tasks(request, nodes, room);
    long evenly = Math.max(0, (tasks - room) / nodes - MOST_DEALT_BEYOND);
    int dealt = (int) (tasks - evenly * nodes);
    int[] each = new int[nodes];
    Arrays.fill(each, perTask);
    boolean pack = SelectTypeParameter.CR_PACK_NODES.isIn(state.config().selectTypeParameters());
    return TaskMap.of(request.taskDistribution(), request.planeSize(), dealt, cpus, each, pack)
        .map(map -> map.stream().mapToInt(ids -> count(ids, evenly)).toArray());
  }

  private static long tasks(JobRequest request, int nodes, long room) {
    boolean counted = request.taskCount() != NoVal.NO_VAL && request.taskCount() > 0;
    if (request.tasksPerNode() == 0) {
      return counted ? request.taskCount() : room;
    }
    // a number that slurmctld derived is that of the fewest nodes
    boolean given = counted && RequestFlag.TASKS_GIVEN.isIn(request.bitFlags());
    return given ? request.taskCount() : (long) request.tasksPerNode() * nodes;
  }

  private static int count(Longs dealt, long evenly) {
    return (int) Math.min(Integer.MAX_VALUE, dealt.size() + evenly);
  }

  /** Threads that came with their cores but were not asked for run no tasks. */
  private static int cpus(ClusterState state, JobRequest request, NodeAllocation share) {
    int held = NodeResources.heldBy(share).cpus();
    Node node = state.nodes().get(share.node()).orElse(null);
    if (node == null || SelectTypeParameter.CR_CPU.isIn(state.config().selectTypeParameters())) {
      return held;
    }
    int ofCore = NodeCapacity.cpusOfCore(node.definition());
    int asked = request.threadsPerCore();
    return asked > 0 && asked < ofCore ? (held + ofCore - 1) / ofCore * asked : held;
  }
}
