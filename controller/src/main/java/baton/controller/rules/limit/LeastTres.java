package baton.controller.rules.limit;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.TresKind;
import baton.controller.model.resource.Tres;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresId;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * What a job counts for at least, whichever nodes it gets: as few as the largest allow, and only
 * the smallest. No selection need reach this bound.
 */
final class LeastTres {
  /** So many nodes that offer the same. */
  private record Offer(Amounts each, int nodes) {}

  private final ClusterState state;
  private final Partition partition;
  private final JobRequest request;
  private final Allocation likely;
  private final JobTres asked;
  private final JobTres given;
  private final List<Offer> offers;

  /**
   * For a job in a partition.
   *
   * @param likely one selection for it, which shows how its request is counted
   * @param kinds all nodes that could be among the job's, in groups of equal ones
   */
  LeastTres(
      ClusterState state,
      Job job,
      Partition partition,
      Allocation likely,
      Collection<List<Node>> kinds) {
    this.state = state;
    this.partition = partition;
    this.request = job.request();
    this.likely = likely;
    this.asked = JobTres.asked(state, request, partition);
    this.given = JobTres.judged(state, job, partition, likely);
    this.offers = kinds.stream().map(kind -> new Offer(offer(kind.get(0)), kind.size())).toList();
  }

  JobTres amounts() {
    if (offers.size() == 1 && likely.nodes().size() == 1 && takesOneNode()) {
      return given;
    }
    long nodes = Math.max(request.minNodes(), nodesFor(TresId.CPU));
    for (TresKind kind : asked.others().amounts().keySet()) {
      nodes = Math.max(nodes, nodesFor(kind.id()));
    }
    long fewest = Math.min(nodes, given.tres().nodes());
    return on(fewest, tres -> least(tres, fewest));
  }

  /**
   * The bound for limits per node. More nodes would each hold less of the request, but no less than
   * a whole node.
   */
  JobTres mostSpread() {
    JobTres least = amounts();
    return getsAtMost(least.tres().nodes()) ? least : on(1, tres -> ofWholeNodes(tres, 1));
  }

  private JobTres on(long nodes, LongUnaryOperator amount) {
    Map<TresKind, Long> others = new LinkedHashMap<>();
    for (TresKind kind : given.others().amounts().keySet()) {
      others.put(kind, amount.applyAsLong(kind.id()));
    }
    long cpus = amount.applyAsLong(TresId.CPU);
    return JobTres.billed(
        state, partition, new Tres(nodes, cpus, memoryMiB(nodes, cpus)), new OtherTres(others));
  }

  private boolean getsAtMost(long nodes) {
    boolean isSingle = likely.nodes().size() == 1 && takesOneNode();
    return nodes == request.maxNodes()
        || nodes == partition.members().size()
        || (isSingle && asked.others().amounts().isEmpty());
  }

  private boolean takesOneNode() {
    return request.maxNodes() == 1
        || request.minCpus() == 1
        || request.minCpus() == request.cpusPerTask();
  }

  /** Zero for what nodes do not have, such as a license. */
  private long nodesFor(long tres) {
    long most = offers.stream().mapToLong(offer -> offer.each().of(tres)).max().orElse(0);
    return most <= 0 ? 0 : ((long) asked.of(tres) + most - 1) / most;
  }

  private long least(long tres, long nodes) {
    long ofNodes = ofWholeNodes(tres, nodes);
    return Math.min((long) given.of(tres), Math.max((long) asked.of(tres), ofNodes));
  }

  private long ofWholeNodes(long tres, long nodes) {
    return getsAll(tres) ? ofSmallest(tres, nodes) : 0;
  }

  private boolean getsAll(long tres) {
    return (likely.wholeNode() == 1
            || JobTres.isJudgedByLinearNodes(state, request, partition, likely))
        && isWhole(tres);
  }

  /** True if the likely selection has all that its nodes offer of this. */
  private boolean isWhole(long tres) {
    return (long) given.of(tres)
        == likely.nodes().stream()
            .flatMap(share -> state.nodes().get(share.node()).stream())
            .mapToLong(node -> offer(node).of(tres))
            .sum();
  }

  /** Zero unless it is plainly all of each node's, or so much for each CPU or node. */
  private long memoryMiB(long nodes, long cpus) {
    if (NodeCapacity.wantsAllMemory(request) && isWhole(TresId.MEMORY)) {
      return ofSmallest(TresId.MEMORY, nodes);
    }
    long each = request.memoryMiB();
    Tres counted = given.tres();
    boolean perCpu = request.memoryPerCpu();
    boolean isPlain = counted.memoryMiB() == each * (perCpu ? counted.cpus() : counted.nodes());
    return isPlain ? each * (perCpu ? cpus : nodes) : 0;
  }

  private long ofSmallest(long tres, long nodes) {
    Comparator<Offer> bySize = Comparator.comparingLong(offer -> offer.each().of(tres));
    long sum = 0;
    long left = nodes;
    for (Offer offer : offers.stream().sorted(bySize).toList()) {
      long taken = Math.min(left, offer.nodes());
      sum += taken * offer.each().of(tres);
      left -= taken;
    }
    return sum;
  }

  private Amounts offer(Node node) {
    long memoryMiB = NodeResources.offeredBy(node.definition()).memoryMiB();
    return Amounts.of(
        new Tres(1, NodeResources.effectiveCpus(node.definition()), memoryMiB),
        OtherTres.ofNodes(state.accounting(), List.of(node.definition())),
        0);
  }
}
