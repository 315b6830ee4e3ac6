package baton.controller.rules.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.resource.Counts;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.tres.OriginalRequest;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.Optional;

/**
 * MaxMemPerNode and MaxMemPerCPU, of the partition or else of the cluster. A job that wants more
 * memory for a CPU than there may be gets more CPUs instead; one that wants more of a node than
 * there may be cannot run.
 */
public final class MemoryLimits {
  private static final int MOST_CPUS = 0xfffd;

  private final JobRequest request;
  private final Partition partition;
  private final NodeDefinition first;
  private final int wholeNodeCpus;
  private final long limitMiB;
  private final boolean tasksGrow;
  private final boolean nodesAreTasks;

  private MemoryLimits(
      JobRequest request,
      Partition partition,
      NodeDefinition first,
      int wholeNodeCpus,
      long limitMiB,
      boolean tasksGrow,
      boolean nodesAreTasks) {
    this.request = request;
    this.partition = partition;
    this.first = first;
    this.wholeNodeCpus = wholeNodeCpus;
    this.limitMiB = limitMiB;
    this.tasksGrow = tasksGrow;
    this.nodesAreTasks = nodesAreTasks;
  }

  /**
   * The request as the limit in force shapes it.
   *
   * @param state of whose nodes the partition's first one stands for all
   * @return empty if the limit is exceeded
   */
  public static Optional<JobRequest> within(
      JobRequest stored, Partition partition, ClusterState state) {
    ClusterConfig config = state.config();
    boolean current = state.facts().format().atLeast(Format.V5);
    long limitMiB = limitMiB(state, partition);
    boolean perCpu =
        hasOwnLimit(state, partition) ? partition.maxMemoryPerCpu() : config.maxMemoryPerCpu();
    if (perCpu && stored.originalSize() != null && stored.originalSize().limitMiB() == limitMiB) {
      return Optional.of(stored);
    }
    JobRequest request = OriginalRequest.of(stored);
    if (limitMiB == 0
        || (current && isUnlimited(limitMiB))
        || request.memoryMiB() == NoVal.NO_VAL64) {
      return Optional.of(request);
    }
    NodeDefinition first = first(partition, state.nodes());
    boolean tasksGrow = Behaviour.MEMORY_ENLARGES_TASKS.in(EmulatedRelease.of(config));
    // before, a job without tasks counted as one with a task on each node
    boolean nodesAreTasks = !current;
    int wholeNodeCpus =
        current && Behaviour.MEMORY_LIMITS_COUNT_THE_LARGEST_NODE.in(EmulatedRelease.of(config))
            ? state.totalsOf(partition.name()).mostCpus()
            : first.cpus();
    MemoryLimits limits =
        new MemoryLimits(
            request, partition, first, wholeNodeCpus, limitMiB, tasksGrow, nodesAreTasks);
    if (perCpu) {
      // FitRule.ADDED_CPUS_COUNT_ON_WHOLE_NODES
      if (current && limits.hasAddedCpus()) {
        return Optional.of(request);
      }
      Optional<JobRequest> shaped =
          request.memoryPerCpu() ? Optional.of(limits.fewerForEach()) : limits.moreCpus();
      return shaped
          .map(limits::counted)
          .map(more ->
              current && !more.equals(request)
                  ? OriginalRequest.keptIn(more, request, limitMiB)
                  : more);
    }
    long wanted = limits.ofNode() * (request.memoryPerCpu() ? limits.cpusOfNode() : 1);
    return wanted <= limitMiB ? Optional.of(request) : Optional.empty();
  }

  /** The original request, marked so that {@link #within} adds no CPUs in this partition. */
  static JobRequest exempt(JobRequest stored, Partition partition, ClusterState state) {
    JobRequest original = OriginalRequest.of(stored);
    return OriginalRequest.keptIn(original, original, limitMiB(state, partition));
  }

  private static long limitMiB(ClusterState state, Partition partition) {
    return hasOwnLimit(state, partition) ? partition.maxMemoryMiB() : state.config().maxMemoryMiB();
  }

  /** A partition's MaxMemPerCPU=0 lifts the cluster's limit; its MaxMemPerNode=0 says nothing. */
  private static boolean hasOwnLimit(ClusterState state, Partition partition) {
    return partition.maxMemoryMiB() != 0
        || (partition.maxMemoryPerCpu() && state.facts().format().atLeast(Format.V5));
  }

  /** UNLIMITED has all bits set; on the wire the top one is taken for "per CPU". */
  public static boolean isUnlimited(long mebibytes) {
    return mebibytes == -1 || mebibytes == Long.MAX_VALUE;
  }

  private static NodeDefinition first(Partition partition, SortedTable<NodeName, Node> nodes) {
    return partition.members().isEmpty()
        ? NodeDefinition.builder().build()
        : nodes
            .get(partition.members().get(0))
            .map(Node::definition)
            .orElseGet(() -> NodeDefinition.builder().build());
  }

  /** Both by the CPU: as many times the CPUs as one wants too much. */
  private JobRequest fewerForEach() {
    if (request.memoryMiB() <= limitMiB) {
      return request;
    }
    long ratio = ceiling(request.memoryMiB(), limitMiB);
    int perTask = most(NodeCapacity.cpusPerTask(request) * ratio);
    JobRequest.Builder next =
        request.toBuilder().cpusPerTask(perTask).memoryMiB(ceiling(request.memoryMiB(), ratio));
    if (!tasksGiven() && (nodesAreTasks || tasksGrow || request.tasksPerNode() == 0)) {
      next.minCpusPerNode(perTask);
      if (!nodesAreTasks) {
        return next.build();
      }
    }
    long cpus = Counts.kept(tasks() * perTask);
    boolean limited = request.maxCpus() != NoVal.NO_VAL && request.maxCpus() < cpus;
    return next.minCpus(cpus).maxCpus(limited ? cpus : request.maxCpus()).build();
  }

  /**
   * True if the request already has the CPUs that the limit adds for its memory per node. A stored
   * request is checked again and again, and must pass even if the first node has fewer CPUs.
   */
  private boolean hasAddedCpus() {
    if (request.memoryPerCpu()) {
      return false;
    }
    long spare = request.minCpusPerNode() - ceiling(ofNode(), limitMiB);
    return spare == 0 || (spare > 0 && request.addedCpus() > 0);
  }

  /** Memory of the node, limit by the CPU: so many CPUs of each node as carry it. */
  private Optional<JobRequest> moreCpus() {
    long wanted = ofNode();
    long cpus = cpusOfNode();
    JobRequest next = request;
    long least = ceiling(wanted, limitMiB);
    if (request.minCpusPerNode() < least) {
      cpus = Math.max(cpus, least);
      JobRequest.Builder more = request.toBuilder().minCpusPerNode(most(least));
      if (request.tasksPerNode() > 0) {
        more.cpusPerTask(most(ceiling(least, request.tasksPerNode())));
      }
      next = tasksGrow ? largerTasks(least) : more.build();
    }
    return wanted <= limitMiB * cpus ? Optional.of(next) : Optional.empty();
  }

  /** The tasks are to use what a node must give. */
  private JobRequest largerTasks(long least) {
    long perTask;
    long perNode = least;
    long cpus = Math.max(request.minCpus(), least);
    if (request.tasksPerNode() > 0) {
      perTask = ceiling(least, request.tasksPerNode());
      perNode = Math.max(perTask * request.tasksPerNode(), least);
    } else if (tasksGiven() && request.minNodes() > 0) {
      perTask = ceiling(least * request.minNodes(), request.taskCount());
      perNode = perTask * request.taskCount() / request.minNodes();
      cpus = Counts.kept(perNode);
    } else {
      perTask = Math.max(least, NodeCapacity.cpusPerTask(request));
    }
    boolean limited = request.maxCpus() != NoVal.NO_VAL && request.maxCpus() < cpus;
    return request.toBuilder()
        .minCpusPerNode(most(perNode))
        .cpusPerTask(most(perTask))
        .minCpus(cpus)
        .maxCpus(limited ? cpus : request.maxCpus())
        .build();
  }

  /** What the limit added is not told as asked for. */
  private JobRequest counted(JobRequest shaped) {
    long added = NodeCapacity.cpusAsked(shaped) - NodeCapacity.cpusAsked(request);
    return added <= 0
        ? shaped
        : shaped.toBuilder().addedCpus(Counts.kept(request.addedCpus() + added)).build();
  }

  private long ofNode() {
    return request.memoryMiB() == 0
        ? NodeResources.offeredBy(first).memoryMiB()
        : request.memoryMiB();
  }

  private long tasks() {
    return tasksGiven()
        ? request.taskCount()
        : request.minNodes() * Math.max(1, request.tasksPerNode());
  }

  private boolean tasksGiven() {
    return request.taskCount() != NoVal.NO_VAL && request.taskCount() != 0;
  }

  private long cpusOfNode() {
    if (NodeCapacity.isExclusive(request, partition)) {
      return wholeNodeCpus;
    }
    long cpus = Math.max(1, request.tasksPerNode());
    if (request.maxNodes() != 0) {
      cpus = Math.max(cpus, ceiling(tasks(), request.maxNodes()));
    }
    return Math.max(cpus * NodeCapacity.cpusPerTask(request), request.minCpusPerNode());
  }

  private static long ceiling(long dividend, long divisor) {
    return (dividend + divisor - 1) / divisor;
  }

  private static int most(long cpus) {
    return (int) Math.min(MOST_CPUS, cpus);
  }
}
