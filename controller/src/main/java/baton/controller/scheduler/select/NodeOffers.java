package baton.controller.scheduler.select;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Holding;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Resources;
import baton.controller.model.resource.SharedCores;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.RestrictedCores;
import baton.controller.rules.gres.fit.GresOffer;
import baton.controller.rules.gres.fit.GresRules;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.preemption.CoreSharing;
import baton.controller.scheduler.select.strategy.NodeOffer;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Computes what a node of a pool offers to a job. */
final class NodeOffers {
  private NodeOffers() {}

  /**
   * Which cores of oversubscribing jobs one selection may use, without gang scheduling.
   *
   * @param rows how many jobs of its own partition may then hold a core
   * @param lenders the other partitions whose cores count as free
   */
  record Sharing(int rows, Set<PartitionName> lenders) {
    /** Only idle cores. */
    static final Sharing NONE = new Sharing(1, Set.of());

    /** A claim lends its cores only to a job from which the preemptor can borrow them back. */
    boolean borrowsFrom(ClusterState state, Occupation other, Partition taker) {
      PartitionName lender = other.holding().partition();
      return other.shares()
          && lenders.contains(lender)
          && (!other.isClaim()
              || CoreSharing.lends(state, taker.name(), state.partitions().require(lender)));
    }

    /**
     * What a job tries after idle cores, in slurmctld's order. Each step includes those before it:
     * higher tiers, lower tiers from the lowest, its own tier, and last its own partition.
     */
    static List<Sharing> steps(NodePool pool, JobRequest request, Partition partition) {
      if (pool.followsGang() || pool.nodes().rules.wholeNodes()) {
        return List.of(); // OverlapSearch or LinearOffers decides
      }
      ClusterState state = pool.nodes().snapshot();
      boolean crosses = CoreSharing.crossesPartitions(state, request, partition);
      boolean hasRows = sharesCores(pool, request, partition);
      if (!crosses && !hasRows) {
        return List.of();
      }
      List<Sharing> steps = new ArrayList<>();
      Set<PartitionName> lenders = new HashSet<>();
      if (crosses) {
        for (List<PartitionName> group : lendersInOrder(pool.nodes(), partition).values()) {
          lenders.addAll(group);
          steps.add(new Sharing(1, Set.copyOf(lenders)));
        }
      }
      int rows = hasRows ? CoreSharing.rows(state, partition) : 1;
      if (rows > 1) {
        steps.add(new Sharing(rows, lenders));
      }
      return Collections.unmodifiableList(steps);
    }

    private static Map<Integer, List<PartitionName>> lendersInOrder(
        PlannedNodes nodes, Partition taker) {
      Map<Integer, List<PartitionName>> groups = new TreeMap<>();
      for (PartitionName name : nodes.withSharingJobs()) {
        if (CoreSharing.lends(nodes.snapshot(), name, taker)) {
          int tier = nodes.snapshot().partitions().require(name).priorityTier();
          int rank = tier > taker.priorityTier() ? Integer.MIN_VALUE : tier;
          groups.computeIfAbsent(rank, any -> new ArrayList<>()).add(name);
        }
      }
      return groups;
    }
  }

  /**
   * The offer of a node, or null if it can give this job nothing. All that matters of the request
   * here must stand in {@link OfferCache}, which gives other jobs the same answer.
   *
   * @param asked the request's generic resources
   * @param share which cores may be used that others use
   * @param closed what is reserved for others
   */
  static NodeOffer of(
      NodePool pool,
      int place,
      JobRequest request,
      GresRequest asked,
      Partition partition,
      Sharing share,
      Resources closed) {
    if (pool.isFenced(place)
        || pool.runsEpilog(place)
        || pool.nodes().separation.keepsOff(pool, place, request, partition)) {
      return null;
    }
    Node node = pool.nodes().at(place);
    NodeDefinition defined = node.definition();
    ClusterState state = pool.nodes().snapshot();
    ClusterConfig config = state.config();
    if (!Feasibility.isLargeEnough(request, defined)
        || Feasibility.isTooLarge(config, request, partition, defined)) {
      return null;
    }
    boolean exclusive = NodeCapacity.areWholeNodes(config, request, partition);
    if ((exclusive || !asked.isNone()) && !GresInventory.isTold(node)) {
      return null;
    }
    Resources free = pool.nodes().offeredBy(place).minus(closed);
    List<BitString> shared = new ArrayList<>();
    long byPartition = 0;
    boolean untouched = true;
    int rows = share.rows();
    for (Occupation occupation : pool.obstaclesOn(place)) {
      if (!pool.concerns(occupation)) {
        continue;
      }
      Holding other = occupation.holding();
      boolean same = other.partition().equals(partition.name());
      boolean bothShare =
          same ? rows > 1 && occupation.shares() : share.borrowsFrom(state, occupation, partition);
      if (keepsOut(pool, other, request, partition, exclusive, bothShare)) {
        return null;
      }
      Resources taken = occupation.taken();
      untouched &= taken.memoryMiB() == 0;
      // a suspended job that has given up its cores does not count against MaxCPUsPerNode
      byPartition += same && !taken.cores().isEmpty() ? cpusOfCores(other.held(), defined) : 0;
      if (bothShare && same) {
        shared.add(taken.cores());
      }
      free = free.minus(bothShare ? taken.withoutCores() : taken);
    }
    if (free.cores().cardinality() == 0 || (exclusive && !closed.isNothing())) {
      return null;
    }
    if (!shared.isEmpty()) {
      BitString full = SharedCores.full(shared, rows);
      if (exclusive && full.cardinality() > 0) {
        return null;
      }
      free = free.minus(Resources.ofCores(full));
    }
    if (!exclusive) {
      free = RestrictedCores.open(node, free, asked);
    }
    PlannedNodes.Rules rules = pool.nodes().rules;
    if (SelectTypeParameter.CR_SOCKET.isIn(pool.selectParameters(partition))) {
      free = free.withCores(wholeSockets(free.cores(), defined));
    }
    // a socket is whole without the cores that are kept for the system
    free = free.withCores(free.cores().andNot(rules.cpus().system().keptFrom(request, defined)));
    long limit =
        partition.maxCpusPerNode() == NoVal.INFINITE ? Long.MAX_VALUE : partition.maxCpusPerNode();
    NodeCapacity capacity =
        new NodeCapacity(
            defined, free, pool.nodes().allocatesMemory(partition), untouched, byPartition, limit);
    return ofCapacity(pool, place, request, asked, partition, capacity, exclusive);
  }

  /** The cores that a partition's jobs take of a node, in the pool's span of time. */
  private static BitSet coresOf(NodePool pool, int place, Partition partition) {
    BitSet cores = new BitSet();
    for (Occupation occupation : pool.nodes().occupationsOf(place)) {
      if (pool.concerns(occupation) && occupation.holding().partition().equals(partition.name())) {
        cores.or(occupation.taken().cores().toBitSet());
      }
    }
    return cores;
  }

  /** Under CR_CPU a job may hold one thread of a core. MaxCPUsPerNode counts all of them. */
  private static long cpusOfCores(Resources held, NodeDefinition defined) {
    return Math.max(
        held.cpus(), (long) held.cores().cardinality() * NodeCapacity.cpusOfCore(defined));
  }

  /** The devices and CPUs that the job can use of what is free, or null if they are too few. */
  private static NodeOffer ofCapacity(
      NodePool pool,
      int place,
      JobRequest request,
      GresRequest asked,
      Partition partition,
      NodeCapacity available,
      boolean exclusive) {
    Node node = pool.nodes().weighed.at(place);
    PlannedNodes.Rules rules = pool.nodes().rules;
    NodeCapacity capacity = available;
    if (!rules.wholeNodes() && partition.maxCpusPerSocket() != NoVal.INFINITE) {
      ClusterConfig config = pool.nodes().snapshot().config();
      capacity =
          capacity.limitedPerSocket(config, request, partition, coresOf(pool, place, partition));
    }
    Resources free = capacity.free();
    GresOffer gres = null;
    if (!asked.isNone()) {
      BitSet cores = free.cores().toBitSet();
      GresRules how = GresRules.of(pool.nodes().snapshot().config(), request);
      gres = GresOffer.of(node, free.gres(), asked, how, cores);
      if (gres == null) {
        return null;
      }
      capacity = capacity.withCores(BitString.of(free.cores().size(), cores));
    }
    int parameters = pool.selectParameters(partition);
    int cpus = rules.cpus().cpus(capacity, request, asked, partition, parameters, exclusive);
    if (cpus > 0 && !exclusive) {
      capacity = rules.cpus().cores(capacity, request, asked, parameters);
    }
    boolean enough =
        cpus > 0
            && (gres == null
                || gres.limit(
                    request,
                    cpus,
                    capacity.memoryCounts() ? capacity.free().memoryMiB() : -1,
                    capacity.free().cores().toBitSet(),
                    exclusive));
    BitString allCores = available.free().cores();
    return enough ? new NodeOffer(node, place, capacity, cpus, gres, null, allCores) : null;
  }

  /**
   * A job that takes a whole node can share its cores under FORCE or with a suspended job, but
   * never its devices. Under gang scheduling, {@link OverlapSearch} decides which cores.
   */
  private static boolean keepsOut(
      NodePool pool,
      Holding other,
      JobRequest request,
      Partition partition,
      boolean exclusive,
      boolean bothShare) {
    if (exclusive && other.held().gres().isConsumed()) {
      return true;
    }
    if (bothShare && forceOverridesExclusive(pool) && !Gang.isOn(pool.nodes().snapshot())) {
      return pool.nodes().separates(other, request, partition);
    }
    return (exclusive && !other.suspended()) || excludes(pool, other, request, partition);
  }

  /** FitRule.FORCE_OVERRIDES_EXCLUSIVE. */
  private static boolean forceOverridesExclusive(NodePool pool) {
    return pool.nodes().snapshot().facts().format().atLeast(Format.V5);
  }

  static boolean excludes(NodePool pool, Holding other, JobRequest request, Partition partition) {
    if (other.wholeNode() == 1 && !other.suspended()) {
      return true;
    }
    return pool.nodes().separates(other, request, partition);
  }

  static BitString wholeSockets(BitString free, NodeDefinition defined) {
    int cores = defined.coresPerSocket();
    BitSet whole = free.toBitSet();
    for (int first = 0; first < defined.sockets() * cores; first += cores) {
      if (free.cardinality(first, first + cores) < cores) {
        whole.clear(first, first + cores);
      }
    }
    return BitString.of(free.size(), whole);
  }

  /** True if the job may use cores that others of its partition use. */
  static boolean sharesCores(NodePool pool, JobRequest request, Partition partition) {
    boolean forced = OverSubscribeFlag.FORCE.isIn(partition.maxShare());
    boolean offered = OverSubscribeFlag.jobCount(partition.maxShare()) > 1;
    return offered
        && (forced || request.shareMode() == 1)
        && (request.shareMode() != 0 || forceOverridesExclusive(pool));
  }
}
