package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import java.util.BitSet;

/**
 * What a node has left, and how many CPUs of that a request can use. CPUs are counted as Slurm
 * declares them; cores are given whole.
 *
 * @param defined the node
 * @param free what nobody holds
 * @param memoryCounts whether memory is given out at all
 * @param untouchedMemory whether nobody holds any of the memory
 * @param heldByPartition CPUs that the job's partition holds there already
 * @param limitOfPartition MaxCPUsPerNode
 */
public record NodeCapacity(
    NodeDefinition defined,
    Resources free,
    boolean memoryCounts,
    boolean untouchedMemory,
    long heldByPartition,
    long limitOfPartition) {

  /** The node when nobody uses it. */
  public static NodeCapacity idle(NodeDefinition defined, boolean memoryCounts) {
    Resources all = NodeResources.offeredBy(defined);
    return new NodeCapacity(defined, all, memoryCounts, true, 0, NoVal.INFINITE);
  }

  /** CPUs of one core; one where the node is declared with fewer CPUs than threads. */
  public static int cpusOfCore(NodeDefinition defined) {
    return Math.max(1, defined.cpus() / NodeResources.coreCount(defined));
  }

  /** True for nothing per node, as with {@code --mem=0}. Nothing per CPU is no memory. */
  public static boolean wantsAllMemory(JobRequest request) {
    return request.memoryMiB() == 0 && !request.memoryPerCpu();
  }

  /** Whether a job gets the memory that comes with its devices, and no other. */
  public static boolean takesMemoryOfDevices(JobRequest request) {
    return request.memoryMiB() == 0
        && request.memoryPerTres() != null
        && !RequestFlag.MEMORY_GIVEN.isIn(request.bitFlags());
  }

  /** Memory that comes with so many CPUs on these cores of a node. */
  public static long memoryFor(
      JobRequest request, NodeDefinition defined, int cpus, BitString cores) {
    if (wantsAllMemory(request)) {
      return NodeResources.offeredBy(defined).memoryMiB();
    }
    if (!request.memoryPerCpu()) {
      return request.memoryMiB();
    }
    return request.memoryMiB() * usable(request, cpus, cores);
  }

  /**
   * So many CPUs on these cores, less the threads that came with their core and were not asked for.
   * Where CPUs are given one by one (CR_CPU) there are none such.
   */
  public static int usable(JobRequest request, int cpus, BitString cores) {
    int asked = request.threadsPerCore();
    long most = asked == NoVal.NO_VAL16 ? 0 : (long) asked * cores.cardinality();
    return most == 0 ? cpus : (int) Math.min(cpus, most);
  }

  /** CPUs of one core that this request uses. */
  public static int usedOfCore(JobRequest request, NodeDefinition defined) {
    int used = cpusOfCore(defined);
    if (request.tasksPerCore() != NoVal.INFINITE16 && request.tasksPerCore() != 0) {
      used = Math.min(used, request.tasksPerCore() * cpusPerTask(request));
    }
    if (request.threadsPerCore() != NoVal.NO_VAL16 && request.threadsPerCore() != 0) {
      used = Math.min(used, request.threadsPerCore());
    }
    return used;
  }

  public static int cpusPerTask(JobRequest request) {
    return request.cpusPerTask() == NoVal.NO_VAL16 ? 1 : Math.max(1, request.cpusPerTask());
  }

  /** The fewest CPUs of the whole request, and as many as its tasks need. */
  public static long cpusAsked(JobRequest request) {
    boolean given = request.taskCount() != NoVal.NO_VAL && request.taskCount() != 0;
    long ofTasks = given && !request.overcommit() ? request.taskCount() * cpusPerTask(request) : 0;
    return Math.max(request.minCpus(), ofTasks);
  }

  /** Whether a number of tasks per socket or core is set. */
  public static boolean isLimit(int tasks) {
    return tasks > 0 && tasks < NoVal.NO_VAL16;
  }

  /** The CPUs that whole tasks fill. --ntasks-per-node does not limit those of a whole node. */
  public long cpusOfTasks(JobRequest request, boolean wholeNode) {
    int used = usedOfCore(request, defined);
    int perTask = cpusPerTask(request);
    long cpus = 0;
    long tasks = 0;
    for (int socket = 0; socket < defined.sockets(); socket++) {
      long here = (long) usableCores(request, socket) * used;
      cpus += here;
      tasks += isLimit(request.tasksPerSocket()) ? Math.min(here, request.tasksPerSocket()) : here;
    }
    if (request.tasksPerCore() == 1 && perTask > used) {
      tasks = Math.min(tasks, cpus / used / coresFor(request, defined, perTask));
    } else if (request.tasksPerNode() > 0 && !wholeNode) {
      tasks = Math.min(tasks, request.tasksPerNode());
    }
    long filled = Math.min(tasks, cpus / perTask) * perTask;
    return request.addedCpus() > 0 ? Math.max(filled, request.minCpusPerNode()) : filled;
  }

  /** The cores that so many CPUs take. With one task on a core, no two tasks share one. */
  public static int coresFor(JobRequest request, NodeDefinition node, int cpus) {
    int used = usedOfCore(request, node);
    int unit = request.tasksPerCore() == 1 ? cpusPerTask(request) : used;
    return cpus / unit * ((unit + used - 1) / used) + (cpus % unit + used - 1) / used;
  }

  /** A socket with fewer free cores than --cores-per-socket has none for the job. */
  private int usableCores(JobRequest request, int socket) {
    int cores = freeOf(socket);
    return request.coresPerSocket() != NoVal.NO_VAL16 && cores < request.coresPerSocket()
        ? 0
        : cores;
  }

  /** The same without the cores that --cores-per-socket and --ntasks-per-socket rule out. */
  public NodeCapacity forSockets(JobRequest request) {
    boolean limited = isLimit(request.tasksPerSocket());
    if (!limited && request.coresPerSocket() == NoVal.NO_VAL16) {
      return this;
    }
    long cpus = limited ? (long) request.tasksPerSocket() * cpusPerTask(request) : defined.cpus();
    int most = coresFor(request, defined, (int) Math.min(cpus, defined.cpus()));
    BitSet usable = new BitSet();
    for (int socket = 0; socket < defined.sockets(); socket++) {
      first(usable, socket, Math.min(most, usableCores(request, socket)));
    }
    return withCores(BitString.of(free.cores().size(), usable));
  }

  /** The same without the cores that whole tasks would not fill: of those left, the first. */
  public NodeCapacity forTasks(JobRequest request) {
    int cores = coresFor(request, defined, (int) cpusOfTasks(request, false));
    BitSet usable = forSockets(request).free.cores().toBitSet();
    while (usable.cardinality() > cores) {
      usable.clear(usable.length() - 1);
    }
    return withCores(BitString.of(free.cores().size(), usable));
  }

  /** The same with other free cores. */
  public NodeCapacity withCores(BitString cores) {
    return new NodeCapacity(
        defined,
        free.withCores(cores),
        memoryCounts,
        untouchedMemory,
        heldByPartition,
        limitOfPartition);
  }

  /** The same for a partition with this MaxCPUsPerNode. */
  public NodeCapacity limitedTo(long cpus) {
    return new NodeCapacity(defined, free, memoryCounts, untouchedMemory, heldByPartition, cpus);
  }

  /**
   * The same under MaxCPUsPerSocket. Like slurmctld, it closes a socket once the partition has
   * reached the limit there. So the last job may take the partition beyond it. An exclusive job
   * counts only the {@link #mostCpusOfSocket} too, but gets all cores, and needs memory for all.
   *
   * @param ofPartition the cores of the partition's jobs; those that are free to share do not count
   */
  public NodeCapacity limitedPerSocket(
      ClusterConfig config, JobRequest request, Partition partition, BitSet ofPartition) {
    long cpus = partition.maxCpusPerSocket();
    if (cpus == NoVal.INFINITE) {
      return this;
    }
    if (isExclusive(request, partition) && cpus(request, partition) == 0) {
      return withCores(BitString.of(free.cores().size(), new BitSet()));
    }
    BitSet held = (BitSet) ofPartition.clone();
    held.andNot(free.cores().toBitSet());
    int threads = cpusOfCore(defined);
    BitSet usable = new BitSet();
    for (int socket = 0; socket < defined.sockets(); socket++) {
      int first = socket * defined.coresPerSocket();
      if ((long) held.get(first, first + defined.coresPerSocket()).cardinality() * threads < cpus) {
        first(usable, socket, mostCpusOfSocket(config, partition) / threads);
      }
    }
    return withCores(BitString.of(free.cores().size(), usable));
  }

  /** The CPUs that one job may count of a socket that MaxCPUsPerSocket has not closed. */
  public static long mostCpusOfSocket(ClusterConfig config, Partition partition) {
    return Behaviour.SOCKET_LIMITS_CAP_EACH_JOB.in(EmulatedRelease.of(config))
        ? partition.maxCpusPerSocket()
        : NoVal.INFINITE;
  }

  /** All CPUs of the free cores that the request could use. */
  public int freeCpus(JobRequest request) {
    return free.cores().cardinality() * usedOfCore(request, defined);
  }

  /** Adds the first free cores of a socket. */
  private void first(BitSet usable, int socket, long most) {
    int end = (socket + 1) * defined.coresPerSocket();
    long left = most;
    for (int core = socket * defined.coresPerSocket(); core < end && left > 0; core++) {
      if (free.cores().get(core)) {
        usable.set(core);
        left--;
      }
    }
  }

  /** The CPUs that the request can use here; 0 if it can use none. */
  public int cpus(JobRequest request) {
    return cpus(request, request.shareMode() == 0);
  }

  /** The same in a partition. With OverSubscribe=EXCLUSIVE, every CPU needs its memory. */
  public int cpus(JobRequest request, Partition partition) {
    return cpus(request, isExclusive(request, partition));
  }

  private int cpus(JobRequest request, boolean whole) {
    long usable = 0;
    long tasks = 0;
    int sockets = 0;
    int used = usedOfCore(request, defined);
    boolean socketLimit =
        request.tasksPerSocket() != NoVal.INFINITE16 && request.tasksPerSocket() != 0;
    long perSocket = (long) request.tasksPerSocket() * cpusPerTask(request);
    int least = request.coresPerSocket() == NoVal.NO_VAL16 ? 1 : request.coresPerSocket();
    for (int socket = 0; socket < defined.sockets(); socket++) {
      int cores = freeOf(socket);
      if (cores < Math.max(1, least)) {
        continue;
      }
      sockets++;
      long cpus = (long) cores * used;
      tasks += socketLimit ? Math.min(cpus, request.tasksPerSocket()) : cpus;
      usable += socketLimit ? Math.min(cpus, perSocket) : cpus;
    }
    usable = Math.min(usable, limitOfPartition - heldByPartition);
    int minSockets = request.socketsPerNode() == NoVal.NO_VAL16 ? 0 : request.socketsPerNode();
    if (sockets < minSockets || usable < Math.max(1, request.minCpusPerNode())) {
      return 0;
    }
    if (request.tasksPerNode() > 0 && tasks < request.tasksPerNode() && !request.overcommit()) {
      return 0;
    }
    long tasksHere = tasksHere(request);
    return usable < tasksHere * cpusPerTask(request) ? 0 : (int) inMemory(request, usable, whole);
  }

  private int freeOf(int socket) {
    int first = socket * defined.coresPerSocket();
    return free.cores().cardinality(first, first + defined.coresPerSocket());
  }

  /** The nodes that the tasks fill under --ntasks-per-node; 0 for no say. */
  public static long nodesForTasks(JobRequest request) {
    return request.tasksPerNode() > 0 && request.taskCount() != NoVal.NO_VAL
        ? (request.taskCount() + request.tasksPerNode() - 1) / request.tasksPerNode()
        : 0;
  }

  /** Tasks that must find room on each node. */
  public static long tasksHere(JobRequest request) {
    if (request.tasksPerNode() > 0) {
      return request.tasksPerNode();
    }
    boolean all =
        !request.overcommit() && request.maxNodes() == 1 && request.taskCount() != NoVal.NO_VAL;
    return all ? request.taskCount() : 1;
  }

  private long inMemory(JobRequest request, long cpus, boolean whole) {
    if (!memoryCounts) {
      return cpus;
    }
    if (wantsAllMemory(request)) {
      return untouchedMemory || takesMemoryOfDevices(request) ? cpus : 0;
    }
    if (!request.memoryPerCpu()) {
      return request.memoryMiB() > free.memoryMiB() ? 0 : cpus;
    }
    if (whole) {
      return request.memoryMiB() * cpus > free.memoryMiB() ? 0 : cpus;
    }
    int unit = usedOfCore(request, defined);
    long left = cpus;
    while (left > 0 && request.memoryMiB() * left > free.memoryMiB()) {
      left = left >= unit ? left - unit : 0;
    }
    if (cpusPerTask(request) > 1) {
      left -= left % cpusPerTask(request);
    }
    return left < request.tasksPerNode() ? 0 : left;
  }

  /** True if a job or its partition asks for whole nodes, whatever the select plugin is. */
  public static boolean isExclusive(JobRequest request, Partition partition) {
    return partition.maxShare() == 0 || request.shareMode() == 0;
  }

  /** True if a job gets all of each of its nodes in a partition, as under select/linear all do. */
  public static boolean areWholeNodes(
      ClusterConfig config, JobRequest request, Partition partition) {
    return isExclusive(request, partition) || SelectPlugin.isLinear(config);
  }
}
