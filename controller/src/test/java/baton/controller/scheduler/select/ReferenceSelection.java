package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.resource.Resources;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Chooses nodes and cores for one job out of what is free in a span of time. */
public final class ReferenceSelection {
  private static final long USE_MIN_NODES = 1 << 9;
  private static final int CORES_OR_SOCKETS = 0x6;
  private static final int MOST_NODES = 500_000;
  private static final String FOR_OTHERS = "ReqNodeNotAvail, May be reserved for other job";

  private final ReferencePool pool;
  private final JobRequest request;
  private final Partition partition;
  private final RequiredNodes named;
  private final HostList required;
  private final boolean exclusive;
  private final ReservedNodes reserved;

  private ReferenceSelection(ReferencePool pool, Job job, Partition partition) {
    this(pool, job.request(), partition, pool.reserved(job, partition));
  }

  private ReferenceSelection(
      ReferencePool pool, JobRequest request, Partition partition, ReservedNodes reserved) {
    this.reserved = reserved;
    this.pool = pool;
    this.request = request;
    this.partition = partition;
    this.named = RequiredNodes.of(request);
    this.required = named.all();
    this.exclusive = ReferenceOffers.isExclusive(pool, request, partition);
  }

  /**
   * What was found.
   *
   * @param allocation what the job can have; null if it must wait
   * @param reason why it waits; null if it need not
   * @param text detail of the reason; null for none
   * @param reserved whether it waits for the end, or the beginning, of a reservation
   */
  public record Answer(Allocation allocation, JobReason reason, String text, boolean reserved) {
    private Answer(Allocation allocation, JobReason reason, String text) {
      this(allocation, reason, text, false);
    }
  }

  /** What a job can have of a partition now; if nothing, why. */
  public static Answer choose(ReferencePool pool, Job job, Partition partition) {
    ReferenceSelection selection = new ReferenceSelection(pool, job, partition);
    if (selection.mostNodes() < selection.leastNodes()) {
      return new Answer(null, JobReason.PARTITION_NODE_LIMIT, null);
    }
    String missing = selection.unavailable(true);
    if (missing != null) {
      return pool.tellsOfOthers() && misses(pool.idle(), job, partition) == null
          ? new Answer(null, JobReason.NODE_NOT_AVAILABLE, FOR_OTHERS)
          : notAvailable(missing);
    }
    ReservedNodes reserved = selection.reserved;
    if (reserved.hindrance() != null) {
      return new Answer(null, reserved.hindrance(), reserved.text(), true);
    }
    Allocation allocation = selection.allocate();
    if (allocation != null) {
      return new Answer(allocation, null, null);
    }
    if (reserved.keepsSome() && !isEverOpen(pool, job, partition, reserved)) {
      return new Answer(null, JobReason.NODE_NOT_AVAILABLE, FOR_OTHERS, true);
    }
    String down = selection.unavailable(false);
    boolean idle =
        down == null || new ReferenceSelection(pool.idle(), job, partition).allocate() != null;
    return idle ? new Answer(null, JobReason.RESOURCES, null) : notAvailable(down);
  }

  /** True if what is not reserved would do, were it idle, or if not even all nodes would. */
  private static boolean isEverOpen(
      ReferencePool pool, Job job, Partition partition, ReservedNodes reserved) {
    ReferencePool idle = pool.idle();
    return new ReferenceSelection(idle, job.request(), partition, reserved).allocate() != null
        || new ReferenceSelection(idle, job, partition).allocate() == null;
  }

  /** Nodes that a job names and that are down or drained; null if it can have them all. */
  public static String misses(ReferencePool pool, Job job, Partition partition) {
    return job.request().requiredNodes() == null
        ? null
        : new ReferenceSelection(pool, job, partition).unavailable(true);
  }

  /** What a job can have of a partition in the pool's span of time; null for nothing. */
  public static Allocation find(ReferencePool pool, Job job, Partition partition) {
    ReferenceSelection selection = new ReferenceSelection(pool, job, partition);
    boolean never =
        selection.mostNodes() < selection.leastNodes() || selection.reserved.hindrance() != null;
    return never ? null : selection.allocate();
  }

  private static Answer notAvailable(String nodes) {
    String text = "ReqNodeNotAvail, UnavailableNodes:" + nodes;
    return new Answer(null, JobReason.NODE_NOT_AVAILABLE, text);
  }

  private Allocation allocate() {
    Allocation own = allocate(false);
    boolean shares = !exclusive && NodeOffer.sharesCores(request, partition);
    return own == null && shares ? allocate(true) : own;
  }

  private Allocation allocate(boolean share) {
    List<NodeOffer> offers = offers(share);
    Set<Integer> places = new HashSet<>();
    for (String host : required.hosts()) {
      places.add(pool.orderOf(NodeName.of(host)));
    }
    Constraints constraints = Constraints.of(request.features());
    FeatureChoice features = new FeatureChoice(pool::featuresOf, constraints, exclusive, offers);
    int most = mostNodes();
    Set<Integer> counted = features.counted(request, most);
    if (counted == null) {
      return null;
    }
    JobRequest sized = request;
    int least = leastNodes();
    if (!counted.isEmpty()) {
      places.addAll(counted);
      least = Math.max(least, places.size());
      long minCpus = Math.max(request.minCpus(), places.size());
      sized = request.toBuilder().minCpus(minCpus).build();
      if (least > most) {
        return null;
      }
    }
    boolean upTo = request.maxNodes() != 0 && (request.bitFlags() & USE_MIN_NODES) == 0;
    int wanted = upTo ? most : least;
    if (request.tasksPerNode() > 0 && request.taskCount() != NoVal.NO_VAL) {
      long forTasks = (request.taskCount() + request.tasksPerNode() - 1) / request.tasksPerNode();
      least = (int) Math.max(least, Math.min(MOST_NODES, forTasks));
    }
    most = (int) Math.min(most, TaskCount.mostNodes(pool.snapshot(), request, least));
    Map<Integer, Integer> taken =
        features.choose(sized, places, least, most, Math.max(wanted, least));
    return taken == null ? null : allocation(sized, offers, taken);
  }

  private Allocation allocation(
      JobRequest sized, List<NodeOffer> offers, Map<Integer, Integer> taken) {
    List<NodeOffer> chosen =
        offers.stream().filter(offer -> taken.containsKey(offer.index())).toList();
    int[] available = chosen.stream().mapToInt(offer -> taken.get(offer.index())).toArray();
    TaskLayout layout =
        new TaskLayout(sized, chosen, available, TaskCount.isLaidOut(pool.snapshot(), request));
    List<NodeAllocation> shares = new ArrayList<>();
    for (int n = 0; n < chosen.size(); n++) {
      NodeAllocation share = give(chosen.get(n), layout.cpus[n], layout.taskCount(n));
      if (share == null) {
        return null;
      }
      shares.add(share);
    }
    int mode = request.shareMode();
    return Allocation.builder()
        .nodes(shares)
        .wholeNode(exclusive ? 1 : mode == 2 || mode == 3 ? mode : 0)
        .memoryPerCpu(request.memoryPerCpu())
        .oversubscribed(NodeOffer.sharesCores(request, partition))
        .build();
  }

  /** Cores and memory of one node; null if whole cores would take more memory than there is. */
  private NodeAllocation give(NodeOffer offer, int cpus, int tasks) {
    NodeDefinition defined = offer.node().definition();
    int parameters = pool.selectParameters(partition);
    Resources free = offer.capacity().free();
    BitString cores =
        exclusive ? free.cores() : CoreChoice.choose(request, offer.capacity(), cpus, parameters);
    boolean byCpu = !exclusive && (parameters & CORES_OR_SOCKETS) == 0;
    int given = byCpu ? cpus : cores.cardinality() * NodeCapacity.cpusOfCore(defined);
    long memory =
        pool.memoryIsConsumed() ? NodeCapacity.memoryFor(request, defined, given, cores) : 0;
    Resources share = new Resources(cores, given, memory);
    return share.withoutCores().fitsIn(free.withoutCores())
        ? NodeResources.share(offer.node().name(), share).taskCount(tasks).build()
        : null;
  }

  private List<NodeOffer> offers(boolean share) {
    HostList excluded = hosts(request.excludedNodes());
    Constraints wanted = Constraints.of(request.features());
    List<NodeOffer> offers = new ArrayList<>();
    for (NodeName name : partition.members()) {
      Node node = pool.node(name);
      if (node == null || !NodeLifecycle.isAvailable(node) || excluded.contains(name.value())) {
        continue;
      }
      if (!named.allows(name.value()) || !reserved.isOpen(name) || pool.isClosed(name)) {
        continue;
      }
      if (!wanted.isNone() && !wanted.accepts(pool.featuresOf(node))) {
        continue;
      }
      NodeOffer offer =
          ReferenceOffers.of(pool, node, request, partition, share, reserved.closedPart(name));
      if (offer != null) {
        offers.add(offer);
      }
    }
    return offers;
  }

  /** The partition's nodes, or the required ones, that are down or drained; null for none. */
  private String unavailable(boolean onlyRequired) {
    if (onlyRequired && required.isEmpty()) {
      return null;
    }
    List<String> names = new ArrayList<>();
    for (NodeName name : partition.members()) {
      Node node = pool.node(name);
      boolean asked = required.isEmpty() || required.contains(name.value());
      boolean closed = onlyRequired && pool.isClosed(name);
      if (asked && node != null && (closed || !NodeLifecycle.isAvailable(node))) {
        names.add(name.value());
      }
    }
    return names.isEmpty() ? null : HostList.of(names).ranged();
  }

  private int leastNodes() {
    return (int)
        Math.min(MOST_NODES, Math.max(1, Math.max(request.minNodes(), partition.minNodes())));
  }

  private int mostNodes() {
    long asked = request.maxNodes() == 0 ? MOST_NODES : request.maxNodes();
    return (int) Math.min(MOST_NODES, Math.min(partition.maxNodes(), asked));
  }

  private static HostList hosts(String expression) {
    if (expression == null) {
      return HostList.empty();
    }
    try {
      return HostList.parse(expression).unique();
    } catch (HostListException broken) {
      throw new IllegalStateException("accepted a job with the host list " + expression, broken);
    }
  }
}
