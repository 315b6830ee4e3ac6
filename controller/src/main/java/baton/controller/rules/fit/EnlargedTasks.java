package baton.controller.rules.fit;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.resource.Counts;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.stream.Stream;

/**
 * A job whose tasks MaxMemPerCPU has enlarged for its memory per node. Its minimum of CPUs is then
 * that of one node, so nodes that meet it may not hold its tasks. From 24.11, slurmctld does not
 * start the job on those, and chooses no others. Baton chooses again, with CPUs for all tasks.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/slurmctld/job_mgr.c and
 * src/plugins/select/cons_tres/dist_tasks.c.
 */
public final class EnlargedTasks {
  private EnlargedTasks() {}

  /** True if the limit has left the request with fewer CPUs than its tasks need. */
  public static boolean exceedMinimum(ClusterConfig config, JobRequest request) {
    return mayNotFit(config, request) && request.minCpus() < NodeCapacity.cpusAsked(request);
  }

  /** Also true if the CPUs of the request's devices may not divide into its tasks. */
  public static boolean mayNotFit(ClusterConfig config, JobRequest request) {
    return request.originalSize() != null
        && !request.overcommit()
        && request.taskCount() != NoVal.NO_VAL
        && (request.minCpus() < NodeCapacity.cpusAsked(request) || request.cpusPerTres() != null)
        && Behaviour.GIVEN_TASKS_ARE_LAID_OUT.in(EmulatedRelease.of(config))
        && !SelectPlugin.isLinear(config);
  }

  /** The request, and then its {@link #laterChoices}. */
  public static List<JobRequest> choices(JobRequest request) {
    return Stream.concat(Stream.of(request), laterChoices(request).stream()).toList();
  }

  /** The last drops the CPUs per device, which limit the tasks of each node. */
  static List<JobRequest> laterChoices(JobRequest request) {
    JobRequest asked = asIfAsked(request);
    return request.cpusPerTres() == null
        ? List.of(asked)
        : List.of(asked, asked.toBuilder().cpusPerTres(null).build());
  }

  /** False for null. */
  public static boolean fitIn(Allocation allocation, JobRequest request) {
    return allocation != null
        && allocation.nodes().stream().mapToLong(share -> tasksOn(share, request)).sum()
            >= request.taskCount();
  }

  /** A layout may count on the minimum of a node where binding has left fewer CPUs. */
  private static long tasksOn(NodeAllocation share, JobRequest request) {
    int whole = NodeResources.heldBy(share).cpus() / NodeCapacity.cpusPerTask(request);
    return Math.min(share.taskCount(), Math.max(1, whole));
  }

  /**
   * The request as if its owner had asked for tasks of this size. It must not be stored.
   *
   * @param request with the defaults of its partition
   */
  public static JobRequest asIfAsked(JobRequest request) {
    int perTask = NodeCapacity.cpusPerTask(request);
    long cpus = Counts.kept(NodeCapacity.cpusAsked(request));
    // a node offers only whole tasks if its minimum is a number of them
    int perNode = Math.max(1, request.minCpusPerNode() / perTask) * perTask;
    return request.toBuilder()
        .originalSize(null)
        .cpusPerTask(perTask)
        .minCpusPerNode(perNode)
        .minCpus(cpus)
        .maxCpus(
            request.maxCpus() == NoVal.NO_VAL ? NoVal.NO_VAL : Math.max(cpus, request.maxCpus()))
        .build();
  }
}
