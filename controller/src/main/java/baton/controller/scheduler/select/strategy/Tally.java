package baton.controller.scheduler.select.strategy;

import baton.controller.model.JobRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.placement.Demand;
import baton.protocol.type.NoVal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The nodes that a job has taken during one selection, and what it still lacks. */
public final class Tally implements Demand<NodeOffer> {
  private final JobRequest request;
  private final boolean exclusive;
  private final Set<Integer> required;
  private final int minNodes;
  private final int maxNodes;
  private final int wantedNodes;
  private final GresQuota gres;

  /** CPUs taken, by the node's place in the cluster, in the order of taking. */
  private final Map<Integer, Integer> taken = new LinkedHashMap<>();

  private long missingCpus;
  private long mostCpus;
  private int missingNodes;
  private int minMissingNodes;
  private int nodesLeft;

  /** The wanted nodes of this attempt. */
  private int target;

  /** Generic resources of the whole job are due only with the last segment. */
  private boolean moreSegments;

  /**
   * @param required the places of the nodes that the job must have
   * @param wantedNodes how many nodes the job takes if they are free
   */
  public Tally(
      JobRequest request,
      boolean exclusive,
      Set<Integer> required,
      int minNodes,
      int maxNodes,
      int wantedNodes) {
    this.request = request;
    this.exclusive = exclusive;
    this.required = required;
    this.minNodes = minNodes;
    this.maxNodes = maxNodes;
    this.wantedNodes = wantedNodes;
    this.gres = new GresQuota(request);
  }

  public JobRequest request() {
    return request;
  }

  GresQuota gres() {
    return gres;
  }

  @Override
  public Set<Integer> required() {
    return required;
  }

  public boolean isRequired(NodeOffer offer) {
    return !required.isEmpty() && required.contains(offer.index());
  }

  @Override
  public int minNodes() {
    return minNodes;
  }

  public int maxNodes() {
    return maxNodes;
  }

  public int wantedNodes() {
    return wantedNodes;
  }

  @Override
  public Map<Integer, Integer> taken() {
    return taken;
  }

  @Override
  public long missingCpus() {
    return missingCpus;
  }

  @Override
  public int missingNodes() {
    return missingNodes;
  }

  @Override
  public int nodesLeft() {
    return nodesLeft;
  }

  /** Returns all nodes, for a new attempt. */
  public void begin() {
    restart(wantedNodes);
  }

  @Override
  public void beginSegment(int number, int count) {
    moreSegments = number < count - 1;
    missingNodes = minNodes / count;
    minMissingNodes = missingNodes;
    nodesLeft = maxNodes / count;
    missingCpus = request.minCpus() / count;
    if (!moreSegments) {
      long found = taken.values().stream().mapToLong(Integer::longValue).sum();
      missingCpus = Math.max(missingCpus, request.minCpus() - found);
    }
    // TaskLayout then spreads the tasks evenly over all segments
    mostCpus = Integer.MAX_VALUE;
  }

  @Override
  public boolean findsGres(Supplier<List<NodeOffer>> nodes) {
    return gres.isNone() || moreSegments || gres.suffice(nodes.get());
  }

  @Override
  public void restart(int mostWanted) {
    target = Math.min(wantedNodes, mostWanted);
    moreSegments = false;
    taken.clear();
    missingCpus = request.minCpus();
    mostCpus = request.maxCpus() != NoVal.NO_VAL ? request.maxCpus() : missingCpus;
    missingNodes = gres.isNone() ? Math.max(minNodes, target) : Math.min(minNodes, target);
    mostCpus = Math.max(mostCpus, gres.cpus(missingNodes));
    gres.begin();
    minMissingNodes = minNodes;
    nodesLeft = maxNodes;
  }

  @Override
  public boolean isMet() {
    return missingNodes <= 0 && missingCpus <= 0 && (moreSegments || gres.isMet());
  }

  @Override
  public boolean hasMinimum() {
    return missingCpus <= 0 && minMissingNodes <= 0 && (moreSegments || gres.isMet());
  }

  @Override
  public boolean enoughNodes(int available) {
    int needed = target > minNodes ? missingNodes + minNodes - target : missingNodes;
    return available >= needed;
  }

  /** True if these nodes, which offer {@code cpus} together, bring the job to its minimum. */
  boolean suffice(List<NodeOffer> offers, long cpus) {
    return cpus >= missingCpus && enoughNodes(offers.size()) && gresSuffice(offers);
  }

  /** True if these nodes have the generic resources that the job lacks. */
  boolean gresSuffice(List<NodeOffer> offers) {
    return gres.suffice(offers);
  }

  /** Takes the required nodes among the offers. */
  void takeRequired(List<NodeOffer> offers) {
    if (!required.isEmpty()) {
      offers.stream().filter(this::isRequired).forEach(this::take);
    }
  }

  /** Takes nodes in this order until it {@link #isDone}. Skips those that the job has. */
  void takeInOrder(Iterable<NodeOffer> offers) {
    for (NodeOffer offer : offers) {
      if (isDone()) {
        return;
      }
      if (!taken.containsKey(offer.index())) {
        take(offer);
      }
    }
  }

  @Override
  public void take(NodeOffer offer) {
    int offered = offer.cpus();
    int cpus = offered;
    if (!exclusive) {
      // Each later node is to have something, too.
      long reserved =
          (long) Math.max(minMissingNodes - 1, 0)
              * NodeCapacity.usedOfCore(request, offer.node().definition());
      long left = mostCpus - reserved;
      if (cpus > left) {
        cpus = (int) Math.max(left, runsOneTask(offer) ? 1 : minimumOn(offer));
        cpus = Math.max(cpus, (int) Math.min(offered, gres.cpusOfNode()));
        cpus = Math.max(cpus, Math.min(offered, hasSecondThread(offer) ? 2 : 1));
        if (offer.keepsCpus()
            || (offer.bringsCores(request) && gres.needsAllOf(offer, minMissingNodes - 1))) {
          cpus = Math.max(cpus, offer.cpusOfDevices(request));
        }
      }
    }
    int ofDevices = gres.isNone() ? cpus : gres.take(offer, cpus);
    boolean keepsCores =
        offer.keepsCpus() && ofDevices <= mostCpus - Math.max(0, minMissingNodes - 1);
    cpus =
        Math.max(
            ofDevices,
            (int) Math.min(cpus, Math.max(forTasks(), keepsCores ? offer.leastCpus() : 0)));
    taken.put(offer.index(), cpus);
    missingCpus -= Math.min(cpus, offer.cpusOfServedTasks(request));
    // what tasks need beyond that must not be missed by the devices of later nodes
    mostCpus -= Math.min(ofDevices, offer.cpusOfServedTasks(request));
    missingNodes--;
    minMissingNodes--;
    nodesLeft--;
  }

  /** Without devices, only --ntasks-per-socket leaves an offer below the minimum, and it wins. */
  private int minimumOn(NodeOffer offer) {
    int least = Math.max(1, request.minCpusPerNode());
    return gres.isNone() ? Math.min(offer.cpus(), least) : least;
  }

  /** Beside a total of devices, --mincpus brings overcommitted tasks no second thread. */
  private boolean runsOneTask(NodeOffer offer) {
    return request.overcommit()
        && request.tresPerTask() == null
        && NodeCapacity.cpusPerTask(request) == 1
        && offer.gres() != null
        && offer.gres().settlesTasks();
  }

  /**
   * With --overcommit a node runs one task. slurmctld puts a second one on the same core if the job
   * asks for several sockets, cores or threads.
   */
  private boolean hasSecondThread(NodeOffer offer) {
    return request.overcommit()
        && NodeCapacity.cpusPerTask(request) == 1
        && NodeCapacity.cpusOfCore(offer.node().definition()) > 1
        && IntStream.of(
                request.socketsPerNode(), request.coresPerSocket(), request.threadsPerCore())
            .anyMatch(count -> count > 1 && count != NoVal.NO_VAL16);
  }

  /**
   * CPUs that a node keeps though its devices bring fewer: those of its own tasks, and once the job
   * has all its devices, all that it lacks.
   */
  private long forTasks() {
    long tasks = request.overcommit() ? 1 : NodeCapacity.tasksHere(request);
    long own = Math.max(tasks * NodeCapacity.cpusPerTask(request), request.minCpusPerNode());
    return gres.isMet() && missingNodes <= 1 ? Math.max(own, missingCpus) : own;
  }
}
