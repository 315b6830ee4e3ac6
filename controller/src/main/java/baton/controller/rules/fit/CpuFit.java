package baton.controller.rules.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.SystemCores;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.function.ToIntFunction;

/**
 * The CPUs that a job can use of one node under select/cons_tres, before its devices count. The
 * scheduler and the check of submissions share this, so an accepted job can start.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/select/cons_tres.
 *
 * @param wholeTasks whether a node offers no CPUs beyond those that whole tasks fill
 */
public record CpuFit(SystemCores system, boolean wholeTasks) {

  public static CpuFit of(ClusterConfig config) {
    return new CpuFit(
        SystemCores.of(config), Behaviour.NODES_OFFER_WHOLE_TASKS.in(EmulatedRelease.of(config)));
  }

  /**
   * Returns 0 if the node is of no use to the job.
   *
   * @param selectParameters of the partition
   * @param wholeNode whether the job gets all of the node
   */
  public int cpus(
      NodeCapacity capacity,
      JobRequest request,
      GresRequest gres,
      Partition partition,
      int selectParameters,
      boolean wholeNode) {
    ToIntFunction<JobRequest> offer =
        asked -> offered(capacity, asked, gres, partition, selectParameters, wholeNode);
    int cpus = offer.applyAsInt(request);
    if (cpus > 0
        || wholeTasks
        || request.minCpusPerNode() <= 1
        || !gres.isNone()
        || !NodeCapacity.isLimit(request.tasksPerSocket())) {
      return cpus;
    }
    // 22.05 checks the minimum before --ntasks-per-socket takes cores away, so a job may get less
    boolean hasMinimum =
        offer.applyAsInt(request.toBuilder().tasksPerSocket(NoVal.INFINITE16).build()) > 0;
    return hasMinimum ? offer.applyAsInt(request.toBuilder().minCpusPerNode(1).build()) : 0;
  }

  private int offered(
      NodeCapacity capacity,
      JobRequest request,
      GresRequest gres,
      Partition partition,
      int selectParameters,
      boolean wholeNode) {
    boolean countsCores = !wholeTasks && gres.isNone();
    NodeCapacity open = countsCores ? capacity.forSockets(request) : capacity;
    int offered = WholeCores.offered(capacity, request, partition, selectParameters);
    if (offered > 0 && countsCores && NodeCapacity.isLimit(request.tasksPerSocket())) {
      // the limit takes cores away, but no threads of the remaining ones
      JobRequest unlimited =
          request.toBuilder()
              .tasksPerSocket(NoVal.INFINITE16)
              .coresPerSocket(NoVal.NO_VAL16)
              .build();
      offered = WholeCores.offered(open, unlimited, partition, selectParameters);
    }
    int cpus = system.left(request, capacity.defined(), offered);
    // every release drops the CPUs beyond whole tasks when it counts memory for them
    boolean offersSpare = !wholeTasks && !(capacity.memoryCounts() && request.memoryPerCpu());
    if (!wholeNode) {
      cpus = WholeCores.usable(open, request, selectParameters, cpus, offersSpare && countsCores);
    } else if (countsCores) {
      cpus = WholeCores.usableOfWholeNode(open, request, selectParameters, cpus);
    }
    // where devices are wanted, they choose the cores
    if (cpus > 0 && !offersSpare && gres.isNone()) {
      cpus = wholeTasks ? (int) Math.min(cpus, capacity.cpusOfTasks(request, wholeNode)) : cpus;
      int filled = cpus - cpus % NodeCapacity.cpusPerTask(request);
      if (wholeTasks && cpus < request.minCpusPerNode()) {
        return 0;
      }
      cpus = filled < request.minCpusPerNode() ? cpus : filled;
    }
    boolean hasRoom = cpus >= fewestTasks(request) * NodeCapacity.cpusPerTask(request);
    return hasRoom && hasMemoryForMinCpus(capacity, request) ? cpus : 0;
  }

  /** True if {@link #cpus} never counts CPUs beyond those that whole tasks fill. */
  public boolean offersWholeTasks(JobRequest request, GresRequest gres) {
    int perTask = NodeCapacity.cpusPerTask(request);
    return wholeTasks && gres.isNone() && request.minCpusPerNode() % perTask == 0;
  }

  /** The cores that a job may get of a node that it shares. */
  public NodeCapacity cores(
      NodeCapacity capacity, JobRequest request, GresRequest gres, int selectParameters) {
    // devices choose the cores, but only among those that the options for sockets leave
    NodeCapacity left =
        wholeTasks && gres.isNone() ? capacity.forTasks(request) : capacity.forSockets(request);
    // a bound job needs the sockets of its devices, which may not be the first
    boolean bySocket =
        SelectTypeParameter.CR_SOCKET.isIn(selectParameters)
            && !RequestFlag.GRES_ENFORCE_BINDING.isIn(request.bitFlags());
    if (!bySocket) {
      return left;
    }
    NodeCapacity inMemory = WholeCores.socketsInMemory(left, request);
    if (gres.isNone() || inMemory.free().cores().equals(left.free().cores())) {
      return inMemory;
    }
    // the tasks of the sockets that lack memory need cores on the others
    JobRequest unlimited = request.toBuilder().tasksPerSocket(NoVal.INFINITE16).build();
    return WholeCores.socketsInMemory(capacity.forSockets(unlimited), request);
  }

  /** slurmctld takes a limit of tasks per socket or core for a minimum per node, too. */
  private static long fewestTasks(JobRequest request) {
    if (request.overcommit()) {
      return 1;
    }
    if (request.tasksPerNode() > 0) {
      return request.tasksPerNode();
    }
    int limit =
        NodeCapacity.isLimit(request.tasksPerSocket())
            ? request.tasksPerSocket()
            : request.tasksPerCore();
    return NodeCapacity.isLimit(limit) ? limit : 1;
  }

  private static boolean hasMemoryForMinCpus(NodeCapacity capacity, JobRequest request) {
    return !capacity.memoryCounts()
        || !request.memoryPerCpu()
        || request.memoryMiB() * request.minCpusPerNode()
            <= Math.max(0, capacity.free().memoryMiB());
  }
}
