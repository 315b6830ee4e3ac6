package baton.controller.scheduler.select;

import baton.controller.model.Holding;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.resource.Resources;
import baton.controller.model.resource.SharedCores;
import baton.controller.rules.fit.WholeCores;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;

/** What nodes can give a job, found out from all that is held there. */
final class ReferenceOffers {
  private static final int FORCE = 0x8000;
  private static final int SOCKETS = 0x2;

  private ReferenceOffers() {}

  /**
   * The offer of a node, or null if it can give this job nothing.
   *
   * @param share whether cores may be used that others of the partition use
   * @param closed what is reserved for others
   */
  static NodeOffer of(
      ReferencePool pool,
      Node node,
      JobRequest request,
      Partition partition,
      boolean share,
      Resources closed) {
    if (pool.isFenced(node.name())) {
      return null;
    }
    NodeDefinition defined = node.definition();
    List<Holding> held = pool.heldOn(node.name());
    boolean alone = held.stream().allMatch(Holding::suspended);
    boolean exclusive = isExclusive(pool, request, partition);
    if (exclusive && !(alone && closed.isNothing())) {
      return null;
    }
    Resources free = NodeResources.offeredBy(defined).minus(closed);
    List<BitString> shared = new ArrayList<>();
    long byPartition = 0;
    boolean untouched = true;
    int rows = share ? Math.max(1, partition.maxShare() & ~FORCE) : 1;
    for (Holding other : held) {
      if (NodeOffer.excludes(other, request, partition)) {
        return null;
      }
      Resources taken = pool.takenBy(other, defined);
      untouched &= taken.memoryMiB() == 0;
      boolean same = other.partition().equals(partition.name());
      byPartition += same ? other.held().cpus() : 0;
      if (same && rows > 1 && pool.shares(other)) {
        shared.add(taken.cores());
        taken = taken.withoutCores();
      }
      free = free.minus(taken);
    }
    if (!shared.isEmpty()) {
      free = free.minus(Resources.ofCores(SharedCores.full(shared, rows)));
    }
    if ((pool.selectParameters(partition) & SOCKETS) != 0) {
      free = free.withCores(NodeOffer.wholeSockets(free.cores(), defined));
    }
    long limit =
        partition.maxCpusPerNode() == NoVal.INFINITE ? Long.MAX_VALUE : partition.maxCpusPerNode();
    NodeCapacity capacity =
        new NodeCapacity(defined, free, pool.memoryIsConsumed(), untouched, byPartition, limit);
    int cpus = capacity.cpus(request);
    if (!exclusive) {
      cpus = WholeCores.usable(capacity, request, pool.selectParameters(partition), cpus);
    }
    if (pool.offersWholeTasks() && !exclusive) {
      capacity = capacity.forTasks(request);
      cpus = Math.min(cpus, capacity.freeCpus(request));
      cpus = cpus < request.minCpusPerNode() ? 0 : cpus;
    }
    return cpus == 0
        ? null
        : new NodeOffer(
            node, pool.orderOf(node.name()), capacity, cpus, null, null, capacity.free().cores());
  }

  /** True if the job gets whole nodes. */
  static boolean isExclusive(ReferencePool pool, JobRequest request, Partition partition) {
    return pool.wholeNodesOnly() || partition.maxShare() == 0 || request.shareMode() == 0;
  }
}
