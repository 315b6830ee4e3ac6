package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.protocol.type.JobId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Takes running jobs off their nodes one by one, on paper, to find how many must go before a
 * pending job fits. Each removal examines only that job's nodes, and a selection examines only
 * nodes that offer something. So the cost follows the number of removals, not the size of the
 * cluster.
 */
public final class Clearance {
  private final NodePool pool;
  private final Job job;
  private final Partition partition;
  private final Predicate<JobId> leaving;
  private final NodeSelector selector;
  private final BitSet allowed;
  private final Map<JobId, Integer> turnOfJob = new HashMap<>();
  private final Map<Integer, Integer> cpusOfNode = new HashMap<>();
  private final BitSet useful = new BitSet();
  private long cpus;
  private int removals;

  /**
   * @param leaving jobs that count as gone from the start
   * @param promising includes all nodes that offer something before any removal
   */
  public Clearance(
      NodePool pool, Job job, Partition partition, Predicate<JobId> leaving, BitSet promising) {
    this.pool = pool;
    this.job = job;
    this.partition = partition;
    this.leaving = leaving;
    this.selector =
        NodeSelector.of(pool.withoutJobs(leaving.or(turnOfJob::containsKey)), job, partition);
    this.allowed =
        (BitSet)
            pool.nodes()
                .region(NodeSelector.asked(pool, job, partition).request(), partition)
                .nodes()
                .clone();
    allowed.andNot(pool.closed());
    promising.stream().forEach(this::examine);
  }

  /** The nodes on which running jobs leave some core, by their places. */
  public static BitSet nodesWithRoom(NodePool pool) {
    BitSet nodes = (BitSet) pool.nodes().full().clone();
    nodes.flip(0, pool.nodes().count());
    return nodes;
  }

  /** True if the job could use one of these nodes, were it idle. */
  public boolean wantsAny(int[] places) {
    for (int place : places) {
      if (allowed.get(place)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Removes one job, or all components of a heterogeneous one, from the nodes at these places.
   *
   * @return how many of those nodes offer something now
   */
  public int remove(List<Job> components, int[] places) {
    components.forEach(component -> turnOfJob.put(component.id(), removals));
    removals++;
    int offering = 0;
    for (int place : places) {
      examine(place);
      offering += useful.get(place) ? 1 : 0;
    }
    return offering;
  }

  private void examine(int place) {
    int usable = allowed.get(place) ? selector.usableCpus(place) : 0;
    if (usable > 0) {
      useful.set(place);
      cpus += usable - Objects.requireNonNullElse(cpusOfNode.put(place, usable), 0);
    }
  }

  /** The nodes that offer something so far, as a copy. */
  public BitSet usefulNodes() {
    return (BitSet) useful.clone();
  }

  /** False if the removals so far are certainly too few. */
  public boolean maySuffice() {
    return selector.maySuffice(cpusOfNode.size(), cpus);
  }

  /** What the job gets after the first {@code count} removals; null for nothing. */
  public Allocation allocationAfter(int count) {
    Predicate<JobId> gone = leaving.or(id -> turnOfJob.getOrDefault(id, count) < count);
    NodePool cleared = pool.withoutJobs(gone);
    Allocation found = findOn(cleared, usefulNodes());
    // A run of nodes may bridge one that it does not use, and no claim would keep that one free.
    return found != null && job.request().contiguous()
        ? findOn(cleared, pool.nodes().placesOf(found))
        : found;
  }

  private Allocation findOn(NodePool cleared, BitSet places) {
    BitSet others = new BitSet();
    others.set(0, pool.nodes().count());
    others.andNot(places);
    return NodeSelector.find(cleared.without(others), job, partition);
  }
}
