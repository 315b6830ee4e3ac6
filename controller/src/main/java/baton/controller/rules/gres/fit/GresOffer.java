package baton.controller.rules.gres.fit;

import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.resource.Gres;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * What one node can give one job of the generic resources that it asks for.
 *
 * <p>Source of the behaviour: 22.05-26.05 gres_select_filter.c.
 */
public final class GresOffer {
  private static final int MOST_COUNTED = 0xff;

  private final NodeDefinition node;
  private final GresRules rules;
  private final NodeStock stock;
  private final List<SocketGres> parts;
  private int nearGpus;
  private boolean isWhole;

  private GresOffer(NodeDefinition node, GresRules rules, NodeStock stock, List<SocketGres> parts) {
    this.node = node;
    this.rules = rules;
    this.stock = stock;
    this.parts = parts;
  }

  /**
   * Cores for the job, and what it can have beside them.
   *
   * @param cores the cores
   * @param cpus CPUs of them that it can use
   * @param leastCpus CPUs that it must have there; 0 for no say
   * @param mostTasks tasks that its devices serve; 0 for no limit
   * @param near whether only cores near the devices are among them, though others would do
   */
  public record Share(
      BitSet cores, int cpus, int leastCpus, long mostTasks, boolean near, List<SocketGres> gres) {
    /** How much of one thing the job can have here: {@code need} in the order of the request. */
    public long of(GresNeed need) {
      // no stream, because each retry of a selection asks every node
      long total = 0;
      for (SocketGres one : gres) {
        total += one.need.equals(need) ? one.total : 0;
      }
      return total;
    }
  }

  /**
   * What there is.
   *
   * @param free what nobody holds of the node's generic resources
   * @param cores free ones; some may be taken away
   * @return null if the node has too little
   */
  public static GresOffer of(
      Node node, Gres free, GresRequest request, GresRules rules, BitSet cores) {
    NodeStock stock = new NodeStock(node.gres(), free);
    List<SocketGres> parts = new ArrayList<>();
    for (GresNeed need : request.needs()) {
      SocketGres part = SocketGres.of(stock, need, node.definition(), cores, rules);
      if (part == null) {
        return null;
      }
      parts.add(part);
    }
    return new GresOffer(node.definition(), rules, stock, parts);
  }

  /**
   * Takes away what the job cannot use for want of CPUs or memory.
   *
   * @param cpus that it could use
   * @param memoryMiB free memory; negative where it is not given out
   * @param whole whether the job gets the whole node
   * @return false if too little is left
   */
  public boolean limit(JobRequest request, int cpus, long memoryMiB, BitSet cores, boolean whole) {
    int near = 0;
    for (SocketGres part : parts) {
      if (!limit(part, request, cpus, memoryMiB, cores, whole)) {
        return false;
      }
      if (part.isGpu()) {
        long count = part.total - part.farFrom(cores, node.coresPerSocket());
        near += (int) (part.most > 0 ? Math.min(count, part.most) : count);
      }
    }
    nearGpus = Math.min(near, MOST_COUNTED);
    isWhole = whole;
    return true;
  }

  private boolean limit(
      SocketGres part, JobRequest request, int cpus, long memoryMiB, BitSet cores, boolean whole) {
    GresNeed need = part.need;
    long least = Math.max(whole ? part.total : 0, need.onEachNode(request));
    int cpusEach = part.cpusEach(NodeCapacity.cpusPerTask(request));
    long served = cpusEach == 0 ? Long.MAX_VALUE : cpus / cpusEach;
    if (served == 0 || need.perNode() > served || need.perTask() > served) {
      return false;
    }
    if (need.memoryMiBEach() > 0 && memoryMiB >= 0) {
      long fit = memoryMiB / need.memoryMiBEach();
      if (fit == 0) {
        return false;
      }
      part.most = fit;
      part.total = Math.min(part.total, fit);
    }
    if (rules.bound()) {
      part.dropFarFrom(cores, node.coresPerSocket());
    }
    if (!whole) {
      part.limitTo(need.perNode() > 0 ? need.perNode() : need.perJob());
    }
    if (cpusEach > 0 && (need.tasksEach() == 0 || !whole)) {
      part.limitTo((long) cores.cardinality() * NodeCapacity.cpusOfCore(node) / cpusEach);
    }
    return part.total >= least && (part.most == 0 || part.most >= least);
  }

  /**
   * True if a job gets the cores that binding has left to it, though its tasks need fewer. Up to
   * 24.05 that takes a known number of tasks on the node. Under a limit of tasks per core, binding
   * leaves all cores, which a job with fewer tasks has no use for.
   */
  public boolean bringsCores(JobRequest request) {
    boolean known =
        request.tasksPerNode() > 0
            || (request.maxNodes() == 1 && request.taskCount() != NoVal.NO_VAL);
    boolean perCore = request.tasksPerCore() != NoVal.INFINITE16 && request.tasksPerCore() != 0;
    boolean leavesAll =
        perCore && request.tasksPerNode() == 0 && request.taskCount() != NoVal.NO_VAL;
    return rules.bound()
        && !leavesAll
        && (Behaviour.GRES_KEEP_THEIR_CPUS.in(rules.release()) || known);
  }

  /** From 24.05, a node's CPUs per device are settled before the job's other nodes are known. */
  public boolean bringsCpus() {
    return rules.followCores() && parts.stream().anyMatch(part -> part.need.cpusEach() > 0);
  }

  /**
   * True if the job gets the CPUs of all devices that it could have here, even if it needs fewer or
   * overcommits.
   */
  public boolean keepsCpus() {
    return Behaviour.GRES_KEEP_THEIR_CPUS.in(rules.release())
        && parts.stream().anyMatch(part -> part.need.cpusEach() > 0);
  }

  /** True if a node's tasks are settled as it is taken, and the devices bring no CPUs. */
  public boolean settlesTasks() {
    return Behaviour.GRES_TOTALS_SETTLE_TASKS.in(rules.release())
        && parts.stream().anyMatch(part -> part.need.perJob() > 0)
        && parts.stream().noneMatch(part -> part.need.cpusEach() > 0);
  }

  /** True if CR_ONE_TASK_PER_CORE limits the job's tasks, but not the CPUs of its devices. */
  public boolean usesAllThreads(JobRequest request) {
    return GpuDefaults.usesAllThreads(request, rules.selectParameters());
  }

  /** GPUs beside free cores: nodes with more of them come first. */
  public int nearGpus() {
    return nearGpus;
  }

  /**
   * Chooses cores.
   *
   * @param cpus that the job could use
   * @param near whether it is to have only cores near its devices, if it need not
   * @return null if there are too few
   */
  public Share share(JobRequest request, int cpus, BitSet cores, boolean near) {
    CoreBinding.Bound bound =
        new RichestSockets(request, node, rules).bind(cpus, cores, parts, near, isWhole);
    if (bound == null) {
      bound = CoreBinding.of(request, node, rules, cpus, cores, parts, near, isWhole);
    }
    if (bound == null) {
      return null;
    }
    long mostTasks = 0;
    for (SocketGres one : bound.gres()) {
      long served = one.need.perTask() == 0 ? 0 : one.total / one.need.perTask();
      mostTasks = mostTasks == 0 || (served > 0 && served < mostTasks) ? served : mostTasks;
    }
    return new Share(bound.cores(), bound.cpus(), bound.leastCpus(), mostTasks, near, bound.gres());
  }

  NodeDefinition node() {
    return node;
  }

  NodeStock stock() {
    return stock;
  }
}
