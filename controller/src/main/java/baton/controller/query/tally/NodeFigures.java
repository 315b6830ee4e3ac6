package baton.controller.query.tally;

import baton.controller.model.Holding;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeState;
import baton.controller.model.NodeTotals;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.resource.Gres;
import baton.controller.query.NodeAnswers;
import baton.controller.rules.gres.GresCounts;
import baton.protocol.message.NodeInfo;
import java.util.List;
import java.util.function.Function;

/**
 * One node, as an operator sees it.
 *
 * @param base the base state, with MIXED told apart from ALLOCATED
 * @param sharedGpus those of which jobs hold shards or MPS shares; Slurm does not call them
 *     allocated
 */
public record NodeFigures(
    NodeInfo info,
    NodeState base,
    NodeStanding standing,
    List<String> partitions,
    long gpus,
    long allocatedGpus,
    long sharedGpus) {

  static NodeFigures of(NodeInfo info, NodeAnswers.Source source, List<String> partitions) {
    NodeState base = NodeAnswers.baseOf(info);
    long allocatedGpus = 0;
    for (Holding holding : source.holdings()) {
      allocatedGpus += JobSum.gpus(GresCounts.of(holding.held().gres()));
    }
    NodeTotals defined = NodeTotals.of(List.of(source.node().definition()));
    Gres shared =
        NodeResources.offeredBy(source.node()).gres().barredBy(Holding.gresOf(source.holdings()));
    return new NodeFigures(
        info,
        base,
        NodeStanding.of(base, info.nodeState()),
        partitions,
        JobSum.gpus(GresCounts.configured(defined)),
        allocatedGpus,
        JobSum.gpus(GresCounts.of(shared)));
  }

  public String name() {
    return info.nodeName();
  }

  public boolean has(NodeFlag flag) {
    return flag.isIn(info.nodeState());
  }

  /** What {@code sinfo} appends to the state, such as {@code ~} for a node that is switched off. */
  public String suffix() {
    return standing.suffix(info.nodeState());
  }

  /** False if the node is down, drained or not yet there: what is free on it is not idle. */
  public boolean takesJobs() {
    return base != NodeState.DOWN && base != NodeState.FUTURE && !has(NodeFlag.DRAIN);
  }

  public Usage cpus() {
    return usage(info.effectiveCpus(), info.allocatedCpus());
  }

  /** As {@code sinfo} counts: with the CPUs that are kept for the system. */
  public Usage allCpus() {
    return usage(info.cpus(), info.allocatedCpus());
  }

  /** In MiB. */
  public Usage memory() {
    return usage(info.realMemory() - info.memorySpecLimit(), info.allocatedMemory());
  }

  /** As sinfo counts. */
  public Usage gpuUsage() {
    return usage(gpus, allocatedGpus);
  }

  public Usage gpuUsageWithShares() {
    return usage(gpus, allocatedGpus + sharedGpus);
  }

  private Usage usage(long total, long allocated) {
    long free = Math.max(0, total - allocated);
    return takesJobs() ? new Usage(allocated, free, 0) : new Usage(allocated, 0, free);
  }

  /**
   * How much of a resource is in use.
   *
   * @param unavailable free, but on nodes that take no jobs
   */
  public record Usage(long allocated, long idle, long unavailable) {
    public static Usage sum(List<NodeFigures> nodes, Function<NodeFigures, Usage> resource) {
      long allocated = 0;
      long idle = 0;
      long unavailable = 0;
      for (NodeFigures node : nodes) {
        Usage one = resource.apply(node);
        allocated += one.allocated;
        idle += one.idle;
        unavailable += one.unavailable;
      }
      return new Usage(allocated, idle, unavailable);
    }

    public long total() {
      return allocated + idle + unavailable;
    }
  }
}
