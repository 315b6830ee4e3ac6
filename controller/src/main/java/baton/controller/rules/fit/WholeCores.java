package baton.controller.rules.fit;

import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import java.util.BitSet;

/**
 * What it means for a job that cores are given whole: tasks leave threads unused, and these cost
 * memory too.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/select/cons_tres.
 */
final class WholeCores {

  private WholeCores() {}

  /**
   * The CPUs that a job's tasks could use of a node. Under CR_CPU a job gets single threads, so
   * memory per CPU need not suffice for all threads of a core.
   *
   * @param selectParameters of the job's partition
   */
  static int offered(
      NodeCapacity capacity, JobRequest request, Partition partition, int selectParameters) {
    boolean byThread =
        !SelectTypeParameter.allocatesCores(selectParameters)
            && capacity.memoryCounts()
            && request.memoryPerCpu()
            && request.memoryMiB() > 0
            && !NodeCapacity.isExclusive(request, partition);
    if (!byThread) {
      return capacity.cpus(request, partition);
    }
    NodeCapacity withoutMemory =
        new NodeCapacity(
            capacity.defined(),
            capacity.free(),
            false,
            capacity.untouchedMemory(),
            capacity.heldByPartition(),
            capacity.limitOfPartition());
    long inMemory = Math.max(0, capacity.free().memoryMiB()) / request.memoryMiB();
    long cpus = Math.min(withoutMemory.cpus(request, partition), inMemory);
    cpus -= cpus % NodeCapacity.cpusPerTask(request);
    return cpus < request.tasksPerNode() ? 0 : (int) cpus;
  }

  /**
   * The CPUs that a job can use of a node, of those that its tasks could.
   *
   * @param selectParameters of the job's partition
   * @param withSpare whether cores count that are too few for another task
   */
  static int usable(
      NodeCapacity capacity,
      JobRequest request,
      int selectParameters,
      int cpus,
      boolean withSpare) {
    if (cpus == 0 || !SelectTypeParameter.allocatesCores(selectParameters)) {
      return cpus;
    }
    int perTask = NodeCapacity.cpusPerTask(request);
    int usable = cpus;
    if (request.tasksPerCore() == 1) {
      long cores = Math.min(capacity.free().cores().cardinality(), inMemory(capacity, request));
      usable = (int) Math.min(cpus, ofSeparateTasks(capacity, request, cores, withSpare));
    }
    if (perTask == 1 && GpuDefaults.usesAllThreads(request, selectParameters)) {
      // slurmctld still counts the memory of a whole core for each CPU
      usable =
          (int) Math.min(cpus, inMemory(capacity, request.toBuilder().tasksPerCore(1).build()));
    }
    if (SelectTypeParameter.CR_SOCKET.isIn(selectParameters)) {
      int ofSocket = capacity.defined().coresPerSocket();
      long cores =
          Math.min(capacity.defined().cpus(), inMemory(capacity, request)) / ofSocket * ofSocket;
      long paid = cores * NodeCapacity.usedOfCore(request, capacity.defined());
      usable = (int) (paid < usable ? paid - paid % perTask : usable);
    }
    long least = NodeCapacity.tasksHere(request) * perTask;
    return usable < cpus && usable < least ? 0 : besideDevices(capacity, request, usable);
  }

  /** The same for a job that gets all of the node. Its tasks share no core there either. */
  static int usableOfWholeNode(
      NodeCapacity capacity, JobRequest request, int selectParameters, int cpus) {
    if (request.tasksPerCore() != 1 || !SelectTypeParameter.allocatesCores(selectParameters)) {
      return cpus;
    }
    long ofTasks = ofSeparateTasks(capacity, request, capacity.free().cores().cardinality(), true);
    return (int) Math.min(cpus, Math.max(ofTasks, request.minCpusPerNode()));
  }

  /** The CPUs that count of so many cores if each task has cores of its own. */
  private static long ofSeparateTasks(
      NodeCapacity capacity, JobRequest request, long cores, boolean withSpare) {
    int perTask = NodeCapacity.cpusPerTask(request);
    int used = NodeCapacity.usedOfCore(request, capacity.defined());
    int ofTask = divideUp(perTask, used);
    return cores / ofTask * perTask + (withSpare ? cores % ofTask * used : 0);
  }

  /** Tasks go round the sockets and get all of each, so those without memory must be left out. */
  static NodeCapacity socketsInMemory(NodeCapacity capacity, JobRequest request) {
    int size = capacity.defined().coresPerSocket();
    BitSet cores = capacity.free().cores().toBitSet();
    int end = 0;
    for (long left = inMemory(capacity, request) / size; left > 0 && end < cores.length(); left--) {
      end = (cores.nextSetBit(end) / size + 1) * size;
    }
    return capacity.withCores(BitString.of(capacity.free().cores().size(), cores.get(0, end)));
  }

  /** The cores that there is memory for. */
  private static long inMemory(NodeCapacity capacity, JobRequest request) {
    if (!capacity.memoryCounts() || !request.memoryPerCpu() || request.memoryMiB() == 0) {
      return Long.MAX_VALUE;
    }
    int threads = NodeCapacity.cpusOfCore(capacity.defined());
    // slurmctld counts all threads for tasks of one CPU, even those that will get no memory
    long ofCore =
        request.tasksPerCore() == 1 && NodeCapacity.cpusPerTask(request) == 1
            ? request.memoryMiB() * threads
            : NodeCapacity.memoryFor(request, capacity.defined(), threads, BitString.full(1));
    return capacity.free().memoryMiB() / ofCore;
  }

  /** Devices on several sockets need a core on each, though a socket's tasks do not fill it. */
  private static int besideDevices(NodeCapacity capacity, JobRequest request, int cpus) {
    boolean limited = request.tasksPerSocket() != NoVal.INFINITE16 && request.tasksPerSocket() != 0;
    if (!limited || GresRequest.of(request).isNone()) {
      return cpus;
    }
    int used = NodeCapacity.usedOfCore(request, capacity.defined());
    int ofSocket = request.tasksPerSocket() * NodeCapacity.cpusPerTask(request);
    int whole = cpus / ofSocket * divideUp(ofSocket, used) * used;
    return Math.max(cpus, Math.min(whole, capacity.freeCpus(request)));
  }

  private static int divideUp(int count, int each) {
    return (count + each - 1) / each;
  }
}
