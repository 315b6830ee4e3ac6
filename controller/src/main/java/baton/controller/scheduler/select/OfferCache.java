package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.scheduler.profile.ResourceProfile.Region;
import baton.controller.scheduler.select.NodeOffers.Sharing;
import baton.controller.scheduler.select.strategy.ConsecutiveNodeCache;
import baton.controller.scheduler.select.strategy.NodeOffer;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * What nodes offer now to jobs that ask alike, and whose time limits reach the same later places.
 * Lives within one planning; not for sharing between threads.
 */
final class OfferCache {
  /** Ways to ask of which the offers are kept. */
  private static final int MOST = 256;

  /** Each way takes some 50 bytes for every node. */
  private static final int MOST_OFFERS = 1_500_000;

  private final int nodes;
  private final NodeExclusivity exclusivity;
  private final Map<Key, ConsecutiveNodeCache> known =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, ConsecutiveNodeCache> eldest) {
          return size() > MOST || (long) size() * nodes > MOST_OFFERS;
        }
      };

  /** When the places begin that the plan has given out for later. */
  private final NavigableSet<Instant> laterStarts = new TreeSet<>();

  private boolean haveUsers;

  /**
   * All that {@link NodeOffers#of} asks of a request that wants no devices.
   *
   * @param user null where a node may be shared by all
   */
  private record Asked(
      Uid user,
      String label,
      int shareMode,
      long tasksHere,
      long tasksPerNode,
      int cpusPerTask,
      int tasksPerCore,
      int threadsPerCore,
      int tasksPerSocket,
      int coresPerSocket,
      int socketsPerNode,
      long leastCpus,
      int coreSpecialization,
      boolean addsCpus,
      boolean overcommit,
      long diskMiB,
      long memoryMiB,
      boolean memoryPerCpu) {
    static Asked of(JobRequest request, boolean byUser) {
      return new Asked(
          byUser ? request.userId() : null,
          request.mcsLabel(),
          request.shareMode(),
          NodeCapacity.tasksHere(request),
          request.tasksPerNode(),
          request.cpusPerTask(),
          request.tasksPerCore(),
          request.threadsPerCore(),
          request.tasksPerSocket(),
          request.coresPerSocket(),
          request.socketsPerNode(),
          request.minCpusPerNode(),
          request.coreSpecialization(),
          request.addedCpus() > 0,
          request.overcommit(),
          request.minTmpDiskMiB(),
          request.memoryMiB(),
          request.memoryPerCpu());
    }
  }

  /**
   * What else matters of one that wants some.
   *
   * @param near whether it is to have only cores near them
   */
  private record Devices(
      boolean near,
      String perNode,
      String perJob,
      String perTask,
      String perSocket,
      String cpusPerDevice,
      String memoryPerDevice,
      boolean noOtherMemory,
      int tasksPerGpu,
      long tasks,
      long minCpus,
      long minNodes,
      long maxNodes,
      boolean bound,
      boolean oneTaskPerDevice) {
    static Devices of(JobRequest request, boolean near) {
      return new Devices(
          near,
          request.tresPerNode(),
          request.tresPerJob(),
          request.tresPerTask(),
          request.tresPerSocket(),
          request.cpusPerTres(),
          request.memoryPerTres(),
          NodeCapacity.takesMemoryOfDevices(request),
          request.tasksPerGpu(),
          request.taskCount(),
          request.minCpus(),
          request.minNodes(),
          request.maxNodes(),
          RequestFlag.GRES_ENFORCE_BINDING.isIn(request.bitFlags()),
          RequestFlag.ONE_TASK_PER_SHARING.isIn(request.bitFlags()));
    }
  }

  /**
   * Who may have the same nodes and asks the same of each.
   *
   * @param region which of a partition's nodes do
   * @param reserved what reservations leave of them
   * @param closed those that others wait for, by their places
   * @param devices null for none
   * @param overlap null for none
   * @param reach the last of the later starts that the job would still run at; null for none
   */
  private record Key(
      Region region,
      ReservedNodes reserved,
      BitSet closed,
      Asked asked,
      Sharing share,
      Devices devices,
      Overlap.Key overlap,
      Instant reach) {
    /** One that stays as it is: who waits for which nodes changes within a plan. */
    Key kept() {
      return new Key(
          region, reserved, (BitSet) closed.clone(), asked, share, devices, overlap, reach);
    }
  }

  /** {@code nodes} is how many the cluster has. */
  OfferCache(int nodes, NodeExclusivity exclusivity) {
    this.exclusivity = exclusivity;
    this.nodes = nodes;
  }

  /** Somebody has something of a node. */
  void taken(int place, Occupation by, boolean isLater) {
    haveUsers |= exclusivity.ownsNode(by.holding());
    if (!isLater) {
      known.values().forEach(offers -> offers.taken(place));
      return;
    }
    laterStarts.add(by.from());
    known.forEach((key, offers) -> {
      if (key.reach() != null && offers.at(place) != null && !by.from().isAfter(key.reach())) {
        offers.taken(place);
      }
    });
  }

  /**
   * What nodes offer to a request.
   *
   * @param pool says when the job would end, and what it may overlap
   * @param forUser whether nodes are for one user at a time, by the request or its partition
   * @param share which cores of others it may use
   * @param near whether it is to have only cores near its devices
   * @param first looks at all nodes, if nobody has asked alike before
   * @param anew looks at one node
   */
  ConsecutiveNodeCache of(
      JobRequest request,
      NodePool pool,
      boolean forUser,
      Sharing share,
      boolean near,
      Region region,
      ReservedNodes reserved,
      BitSet closed,
      Supplier<List<NodeOffer>> first,
      IntFunction<NodeOffer> anew) {
    boolean plain = GresRequest.asksForNothing(request);
    Key key =
        new Key(
            region,
            reserved,
            closed,
            Asked.of(request, forUser || haveUsers),
            share,
            plain ? null : Devices.of(request, near),
            pool.overlapKey(),
            laterStarts.lower(pool.until()));
    ConsecutiveNodeCache offers = known.get(key);
    if (offers == null) {
      offers = new ConsecutiveNodeCache(nodes, first.get());
      known.put(key.kept(), offers);
    }
    offers.refresh(anew);
    return offers;
  }
}
