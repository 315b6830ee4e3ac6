package baton.controller.rules.attempt;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.error.SlurmError;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tells busy nodes from unavailable ones, for a new job that fits its idle partition. It counts
 * whole nodes and selects no cores, so it needs no copy of the cluster.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_scheduler.c, _pick_best_nodes().
 */
public final class NodeTrial {
  /** Most jobs fit the first few nodes, and the others need not be read. */
  private static final int FIRST_NODES = 64;

  private static final int MOST_SEARCHED_NODES = 256;

  private static final String TOO_FEW_NODES = "Nodes required for job are DOWN, DRAINED";

  private final ClusterState state;
  private final Job job;
  private final Instant now;
  private final JobRequest request;
  private final Partition partition;
  private final ReservedNodes reserved;
  private final List<NodeName> named;
  private final NodeExclusivity exclusivity;
  private final PreemptionPolicy preemption;

  public NodeTrial(ClusterState state, Job job, Partition partition, Instant now) {
    this.state = state;
    this.job = job;
    this.now = now;
    this.request = job.request();
    this.partition = partition;
    this.reserved = ReservedNodes.forTimeLimit(state, job, partition, now, now);
    this.named = RequiredNodes.needed(state, request);
    this.exclusivity = new NodeExclusivity(state);
    this.preemption = PreemptionPolicy.of(state);
  }

  /** False if a command about one job must not search this many nodes for open ones. */
  public static boolean isAffordable(Partition partition) {
    return partition.members().size() <= MOST_SEARCHED_NODES;
  }

  /** True if a job has had no trial, and gets none while so few nodes of each partition are up. */
  public static boolean staysUntried(ClusterState state, Job job) {
    return job.trialNodes() == 0 && getsNoTrial(state, job);
  }

  /** True if slurmctld's scheduler selects nothing, because each partition has too few nodes up. */
  public static boolean getsNoTrial(ClusterState state, Job job) {
    long wanted = Math.max(1, job.request().minNodes());
    return job.request().partitions().stream().allMatch(name -> hasFewerUp(state, name, wanted));
  }

  /** What a job shows whose turn ends before the selection, because too few nodes are left. */
  public static String tooFewNodesText(boolean someReboot) {
    return TOO_FEW_NODES
        + (someReboot ? ", REBOOTING" : "")
        + " or reserved for jobs in higher priority partitions";
  }

  /** True if the turn in the job's only partition has ended with {@link #tooFewNodesText}. */
  public static boolean foundTooFewNodes(Job job) {
    return job.request().partitions().size() == 1
        && job.stateDescription() != null
        && job.stateDescription().startsWith(TOO_FEW_NODES);
  }

  private static boolean hasFewerUp(ClusterState state, PartitionName name, long wanted) {
    return state
        .partitions()
        .get(name)
        .filter(NodeTrial::isAffordable)
        .map(partition -> partition.members().stream().filter(node -> isUp(state, node)))
        .filter(up -> up.limit(wanted).count() < wanted)
        .isPresent();
  }

  private static boolean isUp(ClusterState state, NodeName name) {
    return state
        .nodes()
        .get(name)
        .filter(node -> NodeLifecycle.isAvailable(state, node))
        .isPresent();
  }

  /** True if a required node is outside the partition, too small, or lacks a feature. */
  public static boolean namesWrongNode(
      ClusterState state, JobRequest request, Partition partition) {
    return RequiredNodes.needed(state, request).stream()
        .anyMatch(node ->
            !state.has(partition.name(), node)
                || !anySuits(state, request, partition, List.of(node)));
  }

  private static boolean anySuits(
      ClusterState state, JobRequest request, Partition partition, List<NodeName> nodes) {
    Feasibility.Infeasible unfit = new Feasibility(state).check(request, partition, nodes);
    return unfit == null || !unfit.nowhere();
  }

  /** True if no number of nodes satisfies both the request and the partition. */
  public static boolean hasNoNodeCount(JobRequest request, Partition partition) {
    long asked = request.maxNodes() == 0 ? Long.MAX_VALUE : request.maxNodes();
    return Math.min(asked, partition.maxNodes())
        < Math.max(request.minNodes(), partition.minNodes());
  }

  /** SLURM_SUCCESS if enough nodes are open to the job, however few of their cores are free. */
  public SlurmError result() {
    return fits(this::isOpen) ? SlurmError.SLURM_SUCCESS : failure();
  }

  /**
   * The nodes that a trial selects from; empty if too few are open to the job now. In a large
   * partition, all count as open.
   *
   * @param hasFailedToStart true after a failed start. Its trial also takes busy nodes, as does one
   *     that finds too few open nodes under preemption.
   */
  public Optional<Predicate<NodeName>> selectableNodes(boolean hasFailedToStart) {
    if (!isAffordable(partition)) {
      return Optional.of(node -> true);
    }
    if (!hasFailedToStart && fits(this::isOpen)) {
      return Optional.of(this::isOpen);
    }
    return fits(name -> isAvailable(name) && !isBusy(name))
        ? Optional.of(this::isAvailable)
        : Optional.empty();
  }

  /** True if enough nodes would be open without reservations. In a large partition, all are. */
  public boolean hasNodesAfterReservations() {
    Predicate<NodeName> isFree = name -> isUp(state, name) && !isBusy(name);
    long wanted = Math.max(1, request.minNodes());
    return !isAffordable(partition)
        || (named.stream().allMatch(isFree)
            && partition.members().stream().filter(isFree).limit(wanted).count() == wanted);
  }

  private boolean isOpen(NodeName name) {
    return isAvailable(name)
        && (state.holdingsOn(name).stream().noneMatch(this::closesNodeToTrial)
            || state.holdingsOn(name).stream().anyMatch(this::reopensNode));
  }

  /** A trial ignores MCS labels. With preemption, it needs no idle nodes either. */
  private boolean closesNodeToTrial(Holding other) {
    return exclusivity.separatesUsers(other, request, partition)
        || (!other.suspended()
            && (isExclusive(other) || (!preemption.isEnabled() && !sharesNodes())));
  }

  /** Only an unshared victim does. A node that a victim keeps for its user stays closed. */
  private boolean reopensNode(Holding other) {
    if (!preemption.isEnabled() || other.suspended()) {
      return false;
    }
    Job victim = state.jobs().require(other.jobId());
    return NodeExclusivity.isUnshared(victim) && preemption.mayPreempt(job, partition, victim, now);
  }

  /** The error for a job that has found no nodes. */
  public SlurmError failure() {
    if (reserved.hindrance() != null) {
      return SlurmError.ESLURM_RESERVATION_BUSY;
    }
    boolean isBusy = !missesNamedNode() && (fits(this::isAvailable) || meetsBusyNode());
    return isBusy ? SlurmError.ESLURM_NODES_BUSY : SlurmError.ESLURM_NODE_NOT_AVAIL;
  }

  /** True if a required node is down, drained or reserved. */
  public boolean missesNamedNode() {
    return !named.stream().allMatch(this::isAvailable);
  }

  /** One busy node decides the error, even if the available nodes can never be enough. */
  private boolean meetsBusyNode() {
    return anySuits(
        state,
        request,
        partition,
        partition.members().stream().filter(node -> isAvailable(node) && isBusy(node)).toList());
  }

  private boolean fits(Predicate<NodeName> isOpen) {
    Feasibility feasibility = new Feasibility(state);
    List<NodeName> first = partition.members().stream().filter(isOpen).limit(FIRST_NODES).toList();
    return feasibility.check(request, partition, first) == null
        || (first.size() == FIRST_NODES
            && feasibility.check(
                    request, partition, partition.members().stream().filter(isOpen).toList())
                == null);
  }

  private boolean isAvailable(NodeName name) {
    boolean needsAllCores = request.shareMode() == 0 && request.reservation() == null;
    return reserved.hindrance() == null
        && reserved.isOpen(name)
        && (!needsAllCores || reserved.closedPart(name).isNothing())
        && isUp(state, name);
  }

  private boolean isBusy(NodeName name) {
    return !preemption.isEnabled() && state.holdingsOn(name).stream().anyMatch(this::closesNode);
  }

  private boolean closesNode(Holding other) {
    return exclusivity.separates(other, request, partition)
        || (!other.suspended() && (!sharesNodes() || isExclusive(other)));
  }

  private boolean isExclusive(Holding other) {
    return other.wholeNode() == 1
        && !state.jobs().require(other.jobId()).allocation().get(0).oversubscribed();
  }

  private boolean sharesNodes() {
    return LinearFit.jobsPerNode(request, partition) > 1
        || !NodeCapacity.areWholeNodes(state.config(), request, partition);
  }
}
