package baton.controller.scheduler.select.strategy;

import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.rules.gres.fit.GresOffer;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.placement.Candidate;
import baton.protocol.type.BitString;

/**
 * What one node can give one job.
 *
 * @param node the node, with the weight that ranks it in this selection
 * @param index its place in the cluster's node order
 * @param capacity what is free there
 * @param cpus CPUs that the job can use there
 * @param gres generic resources; null if it asks for none
 * @param share what it can have of them beside certain cores; null until those are chosen
 * @param allCores the free cores, near its devices or not: what it gets with the whole node
 */
public record NodeOffer(
    Node node,
    int index,
    NodeCapacity capacity,
    int cpus,
    GresOffer gres,
    GresOffer.Share share,
    BitString allCores)
    implements Candidate {
  /** Exceeds every configured weight, so adding it ranks a node behind all others. */
  static final long WEIGHT_CLASS = 1L << 32;

  private static final int MOST_GPUS = 0xff;

  /** Of equal nodes, those with more GPUs beside free cores come first. */
  @Override
  public long weight() {
    return node.weight() * (MOST_GPUS + 1) + MOST_GPUS - (gres == null ? 0 : gres.nearGpus());
  }

  /** The same offer, ranked behind the nodes of the job's FLEX reservation. */
  public NodeOffer outsideReservation() {
    return ofTwin(node.toBuilder().weight(WEIGHT_CLASS + node.weight()).build(), index);
  }

  /** A {@link #weight} without the part that counts GPUs. */
  static long withoutGpus(long weight) {
    return weight / (MOST_GPUS + 1);
  }

  /** The CPUs that the job must have here for its devices; 0 for no say. */
  public int leastCpus() {
    return share == null ? 0 : share.leastCpus();
  }

  /**
   * The part of {@link #leastCpus} that the job can get. Under CR_ONE_TASK_PER_CORE this may exceed
   * {@link #cpus}, which counts the memory of a whole core for each CPU.
   */
  int cpusOfDevices(JobRequest request) {
    boolean countsCores = leastCpus() > cpus && gres.usesAllThreads(request);
    return Math.min(leastCpus(), countsCores ? Math.max(cpus, capacity.cpus(request)) : cpus);
  }

  /** CPUs beyond these serve no task, as the node has no devices for more. */
  public long cpusOfServedTasks(JobRequest request) {
    boolean limited = share != null && share.mostTasks() > 0 && request.cpusPerTres() == null;
    return limited ? share.mostTasks() * NodeCapacity.cpusPerTask(request) : Long.MAX_VALUE;
  }

  /** True if the job gets the cores beside its devices, though its tasks need fewer. */
  boolean bringsCores(JobRequest request) {
    return gres != null && gres.bringsCores(request);
  }

  /**
   * True if the job gets the CPUs of all devices that it could have here, even if it needs fewer.
   */
  boolean keepsCpus() {
    return gres != null && gres.keepsCpus();
  }

  /** True if the CPUs of the devices here are settled before the job's other nodes are known. */
  public boolean bringsCpus() {
    return gres != null && gres.bringsCpus();
  }

  /** True if the job is to have only cores near its devices, though it need not. */
  boolean isNear() {
    return share != null && share.near();
  }

  /**
   * The same with the cores that the job may use beside its devices.
   *
   * @param near whether it is to have only cores near them, if it need not
   * @return null if there are too few
   */
  public NodeOffer bound(JobRequest request, boolean near) {
    GresOffer.Share beside = gres.share(request, cpus, capacity.free().cores().toBitSet(), near);
    if (beside == null) {
      return null;
    }
    BitString cores = BitString.of(capacity.free().cores().size(), beside.cores());
    return new NodeOffer(
        node, index, capacity.withCores(cores), beside.cpus(), gres, beside, allCores);
  }

  /** What another node offers that is built like this one, when nobody uses either. */
  public NodeOffer ofTwin(Node twin, int place) {
    return new NodeOffer(twin, place, capacity, cpus, gres, share, allCores);
  }
}
