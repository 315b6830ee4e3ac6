package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.EnlargedTasks;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.scheduler.profile.NodeDemand;
import baton.controller.scheduler.profile.ResourceProfile;
import baton.controller.scheduler.profile.TotalDemand;
import baton.controller.scheduler.profile.TotalDemand.Total;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Lower bounds of what a job needs of each node. One that is too high starves the job. */
final class NodeDemands {
  private NodeDemands() {}

  /** A node with less makes no offer. */
  static NodeDemand forOffer(
      PlannedNodes nodes, JobRequest request, GresRequest gres, Partition partition) {
    return of(nodes, request, gres, partition, 0);
  }

  /** A node with less is in no allocation, even if the job's others are like the largest. */
  static NodeDemand forStart(
      PlannedNodes nodes, JobRequest request, GresRequest gres, Partition partition) {
    long others = NodeSelector.mostNodes(request, partition) - 1L;
    JobRequest last = lastChoice(nodes, request);
    long cpus = needsAllCpus(request) ? last.minCpus() - others * nodes.mostCpus() : 0;
    return of(nodes, last, gres, partition, cpus);
  }

  /** The second choice for enlarged tasks needs more CPUs in all, but may take smaller nodes. */
  private static JobRequest lastChoice(PlannedNodes nodes, JobRequest request) {
    return EnlargedTasks.mayNotFit(nodes.snapshot().config(), request)
        ? EnlargedTasks.asIfAsked(request)
        : request;
  }

  /**
   * What follows from a total such as {@code --gpus}: for each count, how many nodes must have it.
   * They are assumed to be like the largest, and the job's other nodes to lack only one.
   */
  static List<NodeDemand> forTotal(
      PlannedNodes nodes,
      JobRequest request,
      GresRequest gres,
      Partition partition,
      NodeDemand each) {
    long total = devicesPerJob(nodes, gres, each);
    if (total == 0) {
      return List.of();
    }
    long largest = Math.min(total, nodes.mostOf(each.kind()));
    long most = mostNodes(nodes, request, partition);
    List<NodeDemand> demands = new ArrayList<>();
    long known = 0;
    for (long count = Math.min(largest, ResourceProfile.MOST_EXACT_GRES);
        count >= each.gres();
        count--) {
      long missing = total - most * (count - 1);
      long needed = missing <= 0 ? 0 : Math.min(most, (missing - 1) / (largest - count + 1) + 1);
      if (needed > known) {
        demands.add(each.withNodes((int) needed).withGres(each.kind(), count));
        known = needed;
      }
    }
    return Collections.unmodifiableList(demands);
  }

  /**
   * What the job's nodes must have together: their number, CPUs, and a total such as {@code
   * --gpus}.
   */
  static TotalDemand together(
      PlannedNodes nodes, JobRequest request, GresRequest gres, Partition partition) {
    NodeDemand each = forStart(nodes, request, gres, partition);
    List<Total> totals = new ArrayList<>();
    totals.add(Total.ofNodes(each.nodes()));
    if (needsAllCpus(request) && request.minCpus() > 0) {
      totals.add(cpus(nodes, request, gres, partition));
    }
    long devices = devicesPerJob(nodes, gres, each);
    if (devices > 0) {
      totals.add(new Total(devices, (cores, memoryMiB, left) -> left));
    }
    return new TotalDemand(each, mostNodes(nodes, request, partition), totals);
  }

  /**
   * A node contributes only the CPUs for which it has memory, and mostly only whole tasks for which
   * it has devices.
   */
  private static Total cpus(
      PlannedNodes nodes, JobRequest request, GresRequest gres, Partition partition) {
    long ofCore = nodes.cpusOfCore();
    long ofTask = NodeCapacity.cpusPerTask(request);
    if (EnlargedTasks.exceedMinimum(nodes.snapshot().config(), request)) {
      return new Total(request.taskCount(), (cores, memoryMiB, left) -> cores * ofCore / ofTask);
    }
    boolean isPlain = !nodes.rules.wholeNodes() && (gres.isNone() || tasksDecideCpus(request));
    boolean isWhole =
        gres.isNone()
            ? nodes.rules.cpus().offersWholeTasks(request, gres)
            : request.minCpusPerNode() % ofTask == 0;
    boolean inTasks = isPlain && isWhole && request.taskCount() * ofTask == request.minCpus();
    long unit = inTasks ? ofTask : 1;
    long perCpu =
        isPlain && request.memoryPerCpu() && nodes.allocatesMemory(partition)
            ? request.memoryMiB()
            : 0;
    // where a node's minimum is several tasks, it may count with more than its devices serve
    boolean isServed = inTasks && !gres.isNone() && request.minCpusPerNode() <= ofTask;
    long perTask = isServed ? counted(nodes, gres).perTask() : 0;
    return new Total(
        request.minCpus() / unit,
        (cores, memoryMiB, left) ->
            Math.min(
                Math.min(cores * ofCore, timesIn(memoryMiB, perCpu)) / unit,
                timesIn(left, perTask)));
  }

  /**
   * True if a job's devices bring no CPUs, cores or memory. In every release, a node then offers
   * only the CPUs of whole tasks beside them ({@code CoreBinding}).
   */
  private static boolean tasksDecideCpus(JobRequest request) {
    return request.cpusPerTres() == null
        && request.memoryPerTres() == null
        && !RequestFlag.GRES_ENFORCE_BINDING.isIn(request.bitFlags());
  }

  /** Unlimited if nothing is needed. */
  private static long timesIn(long available, long needed) {
    return needed == 0 ? Long.MAX_VALUE : available / needed;
  }

  /** A total such as {@code --gpus} of the resource that is counted; 0 for none. */
  private static long devicesPerJob(PlannedNodes nodes, GresRequest gres, NodeDemand each) {
    return each.kind() == null ? 0 : counted(nodes, gres).perJob();
  }

  private static boolean needsAllCpus(JobRequest request) {
    return !request.overcommit() && !ArbitraryLayout.isAskedBy(request);
  }

  /** The nodes of counted features may come on top of those that the tasks allow. */
  private static long mostNodes(PlannedNodes nodes, JobRequest request, Partition partition) {
    long allowed = NodeSelector.mostNodes(request, partition);
    int least = NodeSelector.leastNodes(request, partition);
    return Constraints.of(request.features()).counts().isEmpty()
        ? Math.min(allowed, TaskCount.mostNodes(nodes.snapshot(), request, least))
        : allowed;
  }

  private static NodeDemand of(
      PlannedNodes nodes,
      JobRequest request,
      GresRequest gres,
      Partition partition,
      long leastCpus) {
    NodeDemand demand =
        new NodeDemand(
            NodeSelector.leastNodes(request, partition),
            cores(nodes, request, partition, leastCpus),
            nodes.allocatesMemory(partition) ? memoryMiB(nodes, request) : 0);
    GresNeed need = counted(nodes, gres);
    return need == null
        ? demand
        : demand.withGres(nodes.countedAs(need.kind()), need.onEachNode(request));
  }

  private static int cores(
      PlannedNodes nodes, JobRequest request, Partition partition, long leastCpus) {
    if (NodeCapacity.isExclusive(request, partition)
        && !nodes.rules.wholeNodes()
        && !OverSubscribeFlag.FORCE.isIn(partition.maxShare())) {
      return NodeDemand.ALL_CORES;
    }
    long ofTasks = (long) Math.max(1, request.tasksPerNode()) * NodeCapacity.cpusPerTask(request);
    long cpus = Math.max(leastCpus, Math.max(ofTasks, request.minCpusPerNode()));
    return (int) ((cpus + nodes.cpusOfCore() - 1) / nodes.cpusOfCore());
  }

  private static long memoryMiB(PlannedNodes nodes, JobRequest request) {
    boolean linear = nodes.rules.wholeNodes();
    if (NodeCapacity.wantsAllMemory(request)) {
      return linear || NodeCapacity.takesMemoryOfDevices(request) ? 1 : NodeDemand.ALL_MEMORY;
    }
    long cpus =
        Math.max(Math.max(1, request.tasksPerNode()), linear ? 0 : request.minCpusPerNode());
    return request.memoryMiB() * (request.memoryPerCpu() ? cpus : 1);
  }

  /** GPUs are usually the scarcest. Null for none, and where every job gets whole nodes. */
  private static GresNeed counted(PlannedNodes nodes, GresRequest gres) {
    return nodes.rules.wholeNodes() || gres.isNone()
        ? null
        : gres.needs().stream()
            .min(Comparator.comparing(need -> !GresKind.isGpu(need.kind().name())))
            .orElse(null);
  }
}
