package baton.controller.model;

import baton.controller.model.resource.Resources;
import baton.controller.model.resource.Tres;
import baton.protocol.type.BitString;
import java.util.BitSet;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where stored records and {@link Resources} meet: the value is made from them and written back to
 * them here alone.
 */
public final class NodeResources {
  /** One CPU of CpuSpecList, or several. */
  private static final Pattern RANGE = Pattern.compile("([0-9]{1,6})(?:-([0-9]{1,6}))?");

  private NodeResources() {}

  /** Cores of the whole node. */
  public static int coreCount(NodeDefinition node) {
    return Math.max(1, node.sockets() * node.coresPerSocket());
  }

  /** How many cores a node keeps for its system, by CoreSpecCount or CpuSpecList. */
  public static int keptCoreCount(NodeDefinition node) {
    return node.cpuSpecList() == null ? node.coreSpecCount() : listedCores(node).cardinality();
  }

  /** The CPUs of a node that are left for jobs (CPUEfctv). */
  public static int effectiveCpus(NodeDefinition node) {
    return Math.max(0, node.cpus() - keptCoreCount(node) * cpusOfKeptCore(node));
  }

  /** How many CPUs go with each core that is kept. */
  public static int cpusOfKeptCore(NodeDefinition node) {
    return node.cpus() > coreCount(node) ? Math.max(1, node.threadsPerCore()) : 1;
  }

  /** The cores of the CPUs in CpuSpecList, which the node must have. */
  public static BitSet listedCores(NodeDefinition node) {
    int count = coreCount(node);
    BitSet own = new BitSet(count);
    int each = cpusOfKeptCore(node);
    Matcher range = RANGE.matcher(node.cpuSpecList());
    while (range.find()) {
      int first = Integer.parseInt(range.group(1)) / each;
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2)) / each;
      if (first <= last) {
        own.set(Math.min(first, count), Math.min(last + 1, count));
      }
    }
    return own;
  }

  /** What all of these nodes have, with what is kept for the system. */
  public static Tres of(Collection<NodeDefinition> nodes) {
    long cpus = 0;
    long memoryMiB = 0;
    for (NodeDefinition node : nodes) {
      cpus += node.cpus();
      memoryMiB += node.realMemoryMiB();
    }
    return new Tres(nodes.size(), cpus, memoryMiB);
  }

  /** What a node has, with what is kept for the system. */
  public static Resources of(NodeDefinition node) {
    return new Resources(BitString.full(coreCount(node)), node.cpus(), node.realMemoryMiB());
  }

  /** The same with its generic resources. */
  public static Resources of(Node node) {
    return of(node.definition()).withGres(StoredGres.offered(node.gres()));
  }

  /** What jobs may have of it. */
  public static Resources offeredBy(Node node) {
    return offeredBy(node.definition()).withGres(StoredGres.offered(node.gres()));
  }

  /** What jobs may have of it, but for generic resources. */
  public static Resources offeredBy(NodeDefinition node) {
    long memoryMiB = Math.max(0, node.realMemoryMiB() - node.memorySpecLimitMiB());
    return new Resources(BitString.full(coreCount(node)), node.cpus(), memoryMiB);
  }

  /** What a job holds on one node. */
  public static Resources heldBy(NodeAllocation share) {
    return new Resources(
        orNone(share.cores()), share.cpuCount(), share.memoryMiB(), StoredGres.held(share.gres()));
  }

  /** What a step has there. */
  public static Resources heldBy(StepShare share) {
    int cpus = Math.toIntExact(share.cpuCount());
    return new Resources(
        orNone(share.cores()), cpus, share.memoryMiB(), StoredGres.held(share.gres()));
  }

  /** What a reservation has there. */
  public static Resources heldBy(ReservedCores part) {
    return Resources.ofCores(orNone(part.cores())).withGres(StoredGres.held(part.gres()));
  }

  /** Tells whether it is said which cores a job holds there; none is an answer too. */
  public static boolean namesCores(NodeAllocation share) {
    return share.cores() != null;
  }

  private static BitString orNone(BitString cores) {
    return cores == null ? BitString.EMPTY : cores;
  }

  /** All that a job holds. */
  public static Tres heldBy(Allocation allocation) {
    return Tres.sum(allocation.nodes(), share -> heldBy(share).counted());
  }

  /** All that a step has. */
  public static Tres heldBy(Step step) {
    Tres shares = Tres.sum(step.shares(), share -> heldBy(share).counted());
    return new Tres(shares.nodes(), step.cpuCount(), shares.memoryMiB());
  }

  /** A job's share of a node. */
  public static NodeAllocation.Builder share(NodeName node, Resources held) {
    return NodeAllocation.builder()
        .node(node)
        .cores(held.cores())
        .cpuCount(held.cpus())
        .memoryMiB(held.memoryMiB())
        .gres(StoredGres.of(held.gres()));
  }

  /** A step's share of a node. */
  public static StepShare.Builder stepShare(NodeName node, Resources held) {
    return StepShare.builder()
        .node(node)
        .cores(held.cores())
        .cpuCount(held.cpus())
        .memoryMiB(held.memoryMiB())
        .gres(StoredGres.of(held.gres()));
  }

  /** A reservation's part of a node. */
  public static ReservedCores reserved(NodeName node, Resources held) {
    return ReservedCores.builder()
        .node(node)
        .cores(held.cores())
        .gres(StoredGres.of(held.gres()))
        .build();
  }
}
