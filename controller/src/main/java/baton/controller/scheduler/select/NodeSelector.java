package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.Resources;
import baton.controller.model.topology.SwitchTree;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.EnlargedTasks;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.fit.ImplicitNodes;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.fit.TaskCpus;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.fit.GresOffer;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.NodeRanges;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.rules.placement.Misfit;
import baton.controller.rules.placement.NodeCounts;
import baton.controller.rules.placement.PlacementPolicy;
import baton.controller.rules.placement.SwitchWait;
import baton.controller.rules.preemption.CoreSharing;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.topology.Topologies;
import baton.controller.scheduler.select.NodeOffers.Sharing;
import baton.controller.scheduler.select.strategy.Amount;
import baton.controller.scheduler.select.strategy.ConsecutiveNodeCache;
import baton.controller.scheduler.select.strategy.FeatureChoice;
import baton.controller.scheduler.select.strategy.NodeChoice;
import baton.controller.scheduler.select.strategy.NodeOffer;
import baton.controller.scheduler.select.strategy.OrderedStrategy;
import baton.controller.scheduler.select.strategy.SelectionStrategy;
import baton.controller.scheduler.select.strategy.Tally;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Chooses nodes and cores for one job out of what is free in a span of time. */
public final class NodeSelector {
  private static final long FEWEST_NODES =
      RequestFlag.USE_MIN_NODES.bit() | RequestFlag.IMPLICIT_MAX_NODES.bit();
  private static final int MOST_NODES = 500_000;
  private static final int ANY_COUNT = 0;

  /** The reason's text for a job that lacks nodes, if it names none. */
  public static final String FOR_OTHERS = "ReqNodeNotAvail, May be reserved for other job";

  private final NodePool pool;
  private final JobRequest request;
  private final Partition partition;
  private final RequiredNodes named;
  private final HostList required;
  private final boolean exclusive;
  private final GresRequest gresAsked;
  private final boolean linear;
  private final boolean wantsDevices;
  private final ReservedNodes reserved;
  private final SelectionStrategy strategy;

  /** The tasks of each node under an arbitrary distribution; otherwise empty. */
  private final Map<NodeName, Integer> tasksByNode;

  /** The places of the nodes that are for others, whatever is free there. */
  private final BitSet barred;

  static NodeSelector of(NodePool pool, Job job, Partition partition) {
    return of(pool, job, partition, pool.reserved(job, partition));
  }

  private static NodeSelector of(
      NodePool pool, Job job, Partition partition, ReservedNodes reserved) {
    Asked asked = asked(pool, job, partition);
    return new NodeSelector(pool, asked.request(), asked.partition(), reserved);
  }

  /** What a job asks for in a partition, and that partition within the job's limit on nodes. */
  record Asked(JobRequest request, Partition partition) {}

  static Asked asked(NodePool pool, Job job, Partition partition) {
    Partition allowed = NodeRanges.forSelection(pool.nodes().snapshot(), job, partition);
    return new Asked(requestIn(pool, job, allowed), allowed);
  }

  private static JobRequest requestIn(NodePool pool, Job job, Partition partition) {
    ClusterState state = pool.nodes().snapshot();
    JobRequest sized = RequiredNodes.covered(state, job.request());
    sized = ImplicitNodes.within(state, sized, partition);
    sized = TaskCpus.served(state, PartitionMemory.in(state, partition, sized));
    JobRequest request = RebootChoice.afterDelay(pool, job, sized);
    if (SwitchWait.isOver(job, pool.isIdle() ? Instant.MAX : pool.nodes().now())) {
      request = request.toBuilder().waitForSwitchesSeconds(0).build();
    }
    return NodeRanges.takesFewest(job)
        ? request.toBuilder().bitFlags(request.bitFlags() | RequestFlag.USE_MIN_NODES.bit()).build()
        : request;
  }

  private NodeSelector(
      NodePool pool, JobRequest asked, Partition partition, ReservedNodes reserved) {
    this.reserved = reserved;
    this.pool = pool;
    ClusterConfig config = pool.nodes().snapshot().config();
    this.request = GpuDefaults.onAllThreads(config, GpuDefaults.in(config, partition, asked));
    this.partition = partition;
    this.named = RequiredNodes.of(request);
    this.required = named.all();
    this.tasksByNode = ArbitraryLayout.tasksByNode(request, pool.nodes().placement.release());
    this.exclusive = NodeCapacity.areWholeNodes(config, request, partition);
    this.gresAsked = GresRequest.of(request);

    this.strategy = SelectionStrategies.of(pool, request, partition);
    this.barred = pool.nodes().claims.closed(pool, request, partition, reserved);

    this.linear = LinearFit.applies(config, gresAsked);
    this.wantsDevices = !linear && !gresAsked.isNone();
  }

  /**
   * What was found.
   *
   * @param allocation what the job can have; null if it must wait
   * @param reason why it waits; null if it need not
   * @param text detail of the reason; null for none
   * @param reserved whether it waits for the end, or the beginning, of a reservation
   */
  public record Selected(Allocation allocation, JobReason reason, String text, boolean reserved) {
    private Selected(Allocation allocation, JobReason reason, String text) {
      this(allocation, reason, text, false);
    }
  }

  /** What a job can have of a partition now; if nothing, why. */
  public static Selected choose(NodePool pool, Job job, Partition partition) {
    NodeSelector selector = of(pool, job, partition);
    if (selector.mostNodes() < selector.leastNodes()) {
      return new Selected(null, JobReason.PARTITION_NODE_LIMIT, null);
    }
    boolean missesNodes = selector.missesRequiredNodes();
    ReservedNodes reserved = selector.reserved;
    if (reserved.hindrance() != null) {
      return new Selected(null, reserved.hindrance(), reserved.text(), !missesNodes);
    }
    if (missesNodes) {
      return selector.notAvailable(false);
    }
    Allocation allocation = selector.allocateFor(job);
    if (allocation != null) {
      return new Selected(allocation, null, null);
    }
    // who shares nodes is told that others hold the rest of them
    ReservedNodes kept = selector.exclusive ? reserved : reserved.withoutParts();
    if (kept.keepsSome()
        && (selector.namesClosedNode() || !isEverOpen(pool, job, partition, kept))) {
      return selector.findsBusyNodes(kept)
          ? new Selected(null, JobReason.RESOURCES, null)
          : selector.notAvailable(true);
    }
    // nodes that a job names were checked above
    boolean allAvailable =
        pool.nodes().areAvailable(pool.nodes().members(partition)) || selector.namesEnoughNodes();
    boolean idle = allAvailable || of(pool.idle(), job, partition).allocate() != null;
    return idle ? selector.lacksResources() : selector.notAvailable(false);
  }

  /** True if the job needs no node beside those that it names. */
  private boolean namesEnoughNodes() {
    List<NodeName> nodes = required.hosts().stream().map(NodeName::of).toList();
    return !nodes.isEmpty()
        && new Feasibility(pool.nodes().snapshot()).check(request, partition, nodes) == null;
  }

  private Selected lacksResources() {
    Misfit misfit = strategy.misfit();
    boolean explains =
        misfit != null
            && required.isEmpty()
            && Behaviour.TOPOLOGIES_EXPLAIN_WAITS.in(pool.nodes().placement.release());
    return new Selected(null, JobReason.RESOURCES, explains ? misfit.text() : null);
  }

  /**
   * True if not even an idle partition meets the job's {@code --switches}, for which it waits. That
   * says nothing about a later start by another method, as under bf_busy_nodes.
   */
  public static boolean needsMoreSwitches(NodePool pool, Job job, Partition partition) {
    PlacementPolicy policy = pool.nodes().placement;
    return job.request().nodeSwitches() > 0
        && policy.method(job.request(), partition, true)
            == policy.method(job.request(), partition, false)
        && Topologies.of(pool.nodes().snapshot(), partition) instanceof SwitchTree
        && !SwitchWait.isOver(job, pool.nodes().now())
        && findsNothingIdle(pool, job, partition);
  }

  /** Unlike a selection in the idle pool, this one keeps the job's wait for switches. */
  private static boolean findsNothingIdle(NodePool pool, Job job, Partition partition) {
    Asked asked = asked(pool, job, partition);
    return find(pool.idle(), asked.request(), asked.partition(), ReservedNodes.NONE) == null;
  }

  private boolean namesClosedNode() {
    return required.hosts().stream().anyMatch(host -> !reserved.isOpen(NodeName.of(host)));
  }

  /**
   * The reason that slurmctld gives a job that does not start. Unlike {@link #choose}, it counts
   * closed nodes as unavailable, and any busy node as a cause to wait for {@code Resources}.
   */
  public static Selected explain(NodePool pool, Job job, Partition partition) {
    Selected answer = choose(pool, job, partition);
    Selected resources = new Selected(null, JobReason.RESOURCES, null);
    if (answer.allocation() != null) {
      return resources;
    }
    NodeSelector selector = of(pool, job, partition);
    if (selector.reserved.hindrance() != null
        || answer.reason() == JobReason.PARTITION_NODE_LIMIT) {
      return answer;
    }
    Release release = EmulatedRelease.of(pool.nodes().snapshot().config());
    // until it starts, the job does not count as one that takes whole nodes
    boolean lacksCores =
        answer.reserved()
            && Behaviour.WAITING_JOBS_KEEP_THEIR_SHARING.in(release)
            && lacksOnlyReservedCores(pool, job, partition);
    answer = lacksCores ? resources : answer;
    ReservedNodes kept =
        selector.exclusive && !lacksCores ? selector.reserved : selector.reserved.withoutParts();
    if (selector.findsBusyNodes(kept) || selector.passesLinearTrial(kept)) {
      return resources;
    }
    NodePool open = pool.idle().without(pool.closed());
    boolean needsClosedNodes =
        answer.reason() == JobReason.RESOURCES
            && !pool.closed().isEmpty()
            && of(open, job, partition, kept).allocate() == null
            && find(pool.idle(), job, partition) != null;
    return needsClosedNodes ? selector.notAvailable(false) : answer;
  }

  /**
   * True if another job has one of the open nodes, and either of the two does not share nodes.
   * slurmctld then says {@code Resources}, even if the open nodes can never be enough. It does not
   * look at nodes that are too small for the job, nor at any if a named one is not open.
   */
  private boolean findsBusyNodes(ReservedNodes kept) {
    return (required.isEmpty() || candidates().allMatch(place -> isOpen(place, kept)))
        && pool.nodes().region(request, partition).nodes().stream()
            .filter(place -> isOpen(place, kept))
            .filter(
                place -> Feasibility.isLargeEnough(request, pool.nodes().at(place).definition()))
            .anyMatch(place -> pool.isTakenNow(place, exclusive, request, partition));
  }

  /**
   * True if the open nodes would do under select/linear, whose trial does not count memory.
   * slurmctld takes a node without enough memory for a busy one.
   */
  private boolean passesLinearTrial(ReservedNodes kept) {
    if (!linear) {
      return false;
    }
    List<NodeName> open =
        pool.nodes().members(partition).stream()
            .filter(place -> isOpen(place, kept))
            .mapToObj(place -> pool.nodes().at(place).name())
            .toList();
    return new Feasibility(pool.nodes().snapshot()).check(request, partition, open) == null;
  }

  private boolean isOpen(int place, ReservedNodes kept) {
    NodeName node = pool.nodes().at(place).name();
    return pool.isOpen(place) && kept.isOpen(node) && !losesWholeNode(kept, node);
  }

  /** A reservation of a few cores closes their node to a job that counts as exclusive. */
  private boolean losesWholeNode(ReservedNodes kept, NodeName node) {
    return request.reservation() == null
        && !kept.closedPart(node).isNothing()
        && (request.shareMode() == 0
            || !Behaviour.WAITING_JOBS_KEEP_THEIR_SHARING.in(pool.nodes().placement.release()));
  }

  /**
   * True if what is not reserved would do, were it idle, or if not even all nodes would. The trial
   * of select/linear counts no memory, so a job that lacks it may still miss the reserved nodes.
   */
  private static boolean isEverOpen(
      NodePool pool, Job job, Partition partition, ReservedNodes reserved) {
    NodePool idle = pool.idle();
    NodeSelector open = of(idle, job, partition, reserved);
    if (open.allocate() != null) {
      return true;
    }
    NodeSelector all = of(idle, job, partition);
    return all.allocate() == null
        && (open.passesLinearTrial(reserved) || !all.passesLinearTrial(all.reserved));
  }

  /**
   * Whether a job that waits for a reservation lacks only cores that it did not ask for. It needs
   * them because its partition allocates whole nodes.
   */
  public static boolean lacksOnlyReservedCores(NodePool pool, Job job, Partition partition) {
    ReservedNodes reserved = pool.reserved(job, partition);
    return partition.maxShare() == 0
        && job.request().shareMode() != 0
        && reserved.hindrance() == null
        && isEverOpen(pool, job, partition, reserved.withoutParts());
  }

  /**
   * Whether a job that finds no free nodes waits for resources although it is at a limit on nodes:
   * those that count already would do. Before 24.11, it must have named them.
   */
  public static boolean awaitsCountedNodes(
      NodePool pool, Job job, Partition partition, NodeLimit reached) {
    ClusterState state = pool.nodes().snapshot();
    return (Behaviour.BUSY_NODES_COUNT_ONCE.in(EmulatedRelease.of(state.config()))
            || RequiredNodes.namesAll(state, job.request()))
        && find(pool.idle().without(reached.others()), job, partition) != null
        && find(pool, job, partition) == null;
  }

  /** True if a reservation keeps some of the partition from a job that has none. */
  public static boolean meetsReservation(NodePool pool, Job job, Partition partition) {
    ReservedNodes reserved = pool.reserved(job, partition);
    return job.request().reservation() == null
        && reserved.keepsSome()
        && partition.members().stream()
            .anyMatch(node -> !reserved.isOpen(node) || !reserved.closedPart(node).isNothing());
  }

  /** True if a job names a node that is down or drained. */
  public static boolean misses(NodePool pool, Job job, Partition partition) {
    return job.request().requiredNodes() != null && of(pool, job, partition).missesRequiredNodes();
  }

  /** True if a job that its own reservation does not hinder names a node that is for others. */
  public static boolean namesReservedNode(NodePool pool, Job job, Partition partition) {
    NodeSelector selector = of(pool, job, partition);
    return selector.reserved.hindrance() == null && selector.namesClosedNode();
  }

  /** The reason's text for a job that needs nodes that are down or drained. */
  public static String missing(NodePool pool, Job job, Partition partition) {
    return of(pool, job, partition).notAvailable(false).text();
  }

  /** What a job can have of a partition in the pool's span of time; null for nothing. */
  public static Allocation find(NodePool pool, Job job, Partition partition) {
    return find(pool, job, partition, pool.reserved(job, partition));
  }

  /** The same if no job ran. Unlike in an idle pool, closed and reserved nodes stay so. */
  public static Allocation findOnceFree(NodePool pool, Job job, Partition partition) {
    return find(pool.idle().without(pool.closed()), job, partition, pool.reserved(job, partition));
  }

  /** What a job can have within what reservations leave at another time. */
  public static Allocation find(
      NodePool pool, Job job, Partition partition, ReservedNodes reserved) {
    NodeSelector selector = of(pool, job, partition, reserved);
    boolean never =
        selector.mostNodes() < selector.leastNodes() || selector.reserved.hindrance() != null;
    return never ? null : selector.allocateFor(job);
  }

  /**
   * The same for a request that no job makes.
   *
   * @param reserved what reservations leave
   */
  public static Allocation find(
      NodePool pool, JobRequest request, Partition partition, ReservedNodes reserved) {
    NodeSelector selector = new NodeSelector(pool, request, partition, reserved);
    return selector.mostNodes() < selector.leastNodes() ? null : selector.allocate();
  }

  /** Like slurmctld, names the unavailable nodes even if a reservation is the real obstacle. */
  private Selected notAvailable(boolean waitsForReservation) {
    ClusterConfig config = pool.nodes().snapshot().config();
    boolean onlyDown = Behaviour.REASONS_NAME_ONLY_DOWN_NODES.in(EmulatedRelease.of(config));
    IntStream missing =
        required.isEmpty()
            ? pool.notOpen(pool.nodes().members(partition)).stream()
            : candidates().filter(place -> !pool.isOpen(place));
    List<String> names =
        missing
            .mapToObj(pool.nodes()::at)
            .filter(node ->
                onlyDown
                    ? NodeLifecycle.isDown(node) && !NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED)
                    : node.baseState() != NodeState.FUTURE)
            .map(node -> node.name().value())
            .toList();
    String text =
        names.isEmpty()
            ? FOR_OTHERS
            : "ReqNodeNotAvail, UnavailableNodes:" + HostList.of(names).ranged();
    return new Selected(null, JobReason.NODE_NOT_AVAILABLE, text, waitsForReservation);
  }

  private Allocation allocateFor(Job job) {
    return job.clearedRooms().isEmpty() || !pool.beginsNow()
        ? allocateOrOverlap(job)
        : pool.nodes()
            .clearedRooms
            .allocate(
                pool, job, partition, part -> allocateIn(part, job), () -> allocateOrOverlap(job));
  }

  private Allocation allocateOrOverlap(Job job) {
    Allocation idle = allocate();
    return idle != null
        ? idle
        : OverlapSearch.find(pool, job, partition, wider -> allocateIn(wider, job));
  }

  /** The reservations stay: an estimate's are not those of its pool's span of time. */
  private Allocation allocateIn(NodePool other, Job job) {
    return of(other, job, partition, reserved).allocate();
  }

  private boolean mayReboot() {
    ClusterConfig config = pool.nodes().snapshot().config();
    return request.reboot()
        || (config.featureHelpers() != null && FeatureRequest.of(config, request).mayReboot());
  }

  private Allocation allocate() {
    return mayReboot()
        ? RebootChoice.allocate(
            pool,
            request,
            partition,
            open -> new NodeSelector(open, request, partition, reserved).allocateInPool())
        : allocateInPool();
  }

  private Allocation allocateInPool() {
    Allocation any = allocateAnywhere();
    ReservedNodes first = any == null ? null : reserved.firstChoice().orElse(null);
    Allocation own =
        first == null ? null : new NodeSelector(pool, request, partition, first).allocateAnywhere();
    // a job that takes a range of nodes wants as many as there are
    boolean isRange =
        request.maxNodes() > request.minNodes() && (request.bitFlags() & FEWEST_NODES) == 0;
    return own == null || (isRange && own.nodes().size() < any.nodes().size()) || awaitsBoot(own)
        ? any
        : own;
  }

  private boolean awaitsBoot(Allocation allocation) {
    PlannedNodes nodes = pool.nodes();
    return allocation.nodes().stream()
        .mapToInt(share -> nodes.placeOf(share.node()))
        .anyMatch(nodes.weighed::ignoresReservation);
  }

  private Allocation allocateAnywhere() {
    if (!EnlargedTasks.mayNotFit(pool.nodes().snapshot().config(), request)) {
      return allocateAsIs();
    }
    for (Iterator<JobRequest> rest = EnlargedTasks.choices(request).iterator(); rest.hasNext(); ) {
      JobRequest choice = rest.next();
      Allocation found = new NodeSelector(pool, choice, partition, reserved).allocateAsIs();
      if (EnlargedTasks.fitIn(found, request)) {
        return found;
      }
      // a job that only finds its nodes busy or reserved waits for them, as in slurmctld
      if (found == null && rest.hasNext() && EnlargedTasks.fitIn(allocateAtBest(choice), request)) {
        return null;
      }
    }
    return null;
  }

  private Allocation allocateAtBest(JobRequest choice) {
    ReservedNodes own = ReservedNodes.withinOwn(pool.nodes().snapshot(), request);
    return new NodeSelector(pool.idle(), choice, partition, own).allocateAsIs();
  }

  private Allocation allocateAsIs() {
    NodeCounts listed = NodeCounts.of(request).orElse(null);
    if (listed != null) {
      return allocate(listed);
    }
    Allocation own = allocate(Sharing.NONE);
    return own == null ? allocateShared() : own;
  }

  private Allocation allocateShared() {
    List<Sharing> steps = sharingSteps();
    // Most jobs that get here must wait, and one selection shows that.
    Allocation any = steps.isEmpty() ? null : allocate(steps.getLast());
    for (int step = 0; any != null && step < steps.size() - 1; step++) {
      Allocation found = allocate(steps.get(step));
      if (found != null) {
        return found;
      }
    }
    return any;
  }

  private List<Sharing> sharingSteps() {
    return Sharing.steps(pool, request, partition);
  }

  /** The largest listed number of nodes that fits, even where a smaller would need no sharing. */
  private Allocation allocate(NodeCounts listed) {
    List<Way> ways = new ArrayList<>();
    List<Sharing> steps = new ArrayList<>(sharingSteps());
    steps.add(0, Sharing.NONE);
    for (Sharing share : steps) {
      if (wantsDevices) {
        ways.add(way(share, true));
      }
      ways.add(way(share, false));
    }
    Numbers numbers = numbers(Math.max(leastNodes(), required.size()));
    int offered = ways.stream().mapToInt(way -> way.offers().size()).max().orElseThrow();
    int forCpus = ways.stream().map(Way::offers).mapToInt(this::fewestForCpus).min().orElseThrow();
    return CountSearch.largest(
        listed.between(Math.max(numbers.least(), forCpus), Math.min(numbers.most(), offered)),
        count ->
            ways.stream()
                .map(way -> allocate(way, count))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null));
  }

  /** With fewer of these nodes the job lacks CPUs; more than there are if it does with all. */
  private int fewestForCpus(List<NodeOffer> offers) {
    long cpus = request.overcommit() ? 0 : request.minCpus();
    return Math.min(
        offers.size() + 1, new Amount(cpus, NodeOffer::cpus).fewestNodes(offers, Set.of()));
  }

  private Allocation allocate(Sharing share) {
    // one busy named node decides, so the offers of all others are not needed
    if (!required.isEmpty()
        && !pool.nodes().exhaustive
        && candidates().anyMatch(place -> offer(place, share, Resources.NONE) == null)) {
      return null;
    }
    // cores near the devices if that goes, else any
    Allocation near = wantsDevices ? allocate(share, true) : null;
    return near == null ? allocate(share, false) : near;
  }

  private Allocation allocate(Sharing share, boolean near) {
    ConsecutiveNodeCache standing = standing(share, near);
    Allocation first = standing != null && isAboutNumbers() ? allocate(standing) : null;
    return first == null ? allocate(way(share, near), ANY_COUNT) : first;
  }

  /** What nodes offer with or without shared cores, and with any cores or those near devices. */
  private record Way(Sharing share, boolean near, List<NodeOffer> offers) {}

  private Way way(Sharing share, boolean near) {
    return new Way(share, near, offers(share, near));
  }

  /** How many devices a node offers depends on the nodes and tasks that are asked for. */
  private List<NodeOffer> offersTo(JobRequest part, Way way) {
    return wantsDevices
        ? at(
            new NodeSelector(pool, part, partition, reserved).offers(way.share(), way.near()),
            way.offers().stream().map(NodeOffer::index).collect(Collectors.toSet()))
        : way.offers();
  }

  /** What each node can give beside devices, in the cluster's node order. */
  private List<NodeOffer> offers(Sharing share, boolean near) {
    ConsecutiveNodeCache standing = standing(share, near);
    return standing == null ? bound(offers(share), near) : standing.all();
  }

  private List<NodeOffer> bound(List<NodeOffer> offers, boolean near) {
    if (!wantsDevices) {
      return offers;
    }
    // idle nodes that are built alike share their GresOffer, and are bound once
    IdentityHashMap<GresOffer, Optional<NodeOffer>> known = new IdentityHashMap<>();
    List<NodeOffer> bound = new ArrayList<>();
    for (NodeOffer offer : offers) {
      known
          .computeIfAbsent(offer.gres(), any -> Optional.ofNullable(offer.bound(request, near)))
          .ifPresent(twin -> bound.add(twin.ofTwin(offer.node(), offer.index())));
    }
    return bound;
  }

  /** What nodes offer to all who ask alike; null where each is to be looked at for this job. */
  private ConsecutiveNodeCache standing(Sharing share, boolean near) {
    if (!reserved.leavesEqualWholeNodes()
        || mayReboot()
        || pool.isConfined()
        || !(pool.isNow() || pool.isIdle())
        || pool.nodes().exhaustive) {
      return null;
    }
    OfferCache cache = pool.isIdle() ? pool.nodes().idleOffers : pool.nodes().offers;
    return cache.of(
        request,
        pool,
        NodeExclusivity.ownsNode(request, partition),
        share,
        near,
        pool.nodes().region(request, partition),
        reserved,
        barred,
        () -> bound(offers(share), near),
        place -> anew(place, share, near));
  }

  private NodeOffer anew(int place, Sharing share, boolean near) {
    boolean isMeant =
        pool.nodes().region(request, partition).nodes().get(place)
            && !barred.get(place)
            && reserved.isOpen(pool.nodes().at(place).name());
    NodeOffer offer = isMeant ? offer(place, share, Resources.NONE) : null;
    return offer == null || !wantsDevices ? offer : offer.bound(request, near);
  }

  /** True if one choice will do, and it does not matter which of its possible nodes a job gets. */
  private boolean isAboutNumbers() {
    Constraints wanted = Constraints.of(request.features());
    return required.isEmpty()
        && wanted.counts().isEmpty()
        && wanted.alternatives() == 0
        && spreadNodes(mostNodes()) <= leastNodes();
  }

  /** By the first choice of nodes; null if that does not do. */
  private Allocation allocate(ConsecutiveNodeCache runs) {
    Numbers numbers = numbers(leastNodes());
    Map<Integer, Integer> taken =
        new NodeChoice(
                strategy,
                new Tally(
                    request,
                    exclusive,
                    Set.of(),
                    numbers.least(),
                    numbers.most(),
                    numbers.wanted()))
            .choose(runs);
    return taken == null
        ? null
        : allocation(request, taken.keySet().stream().sorted().map(runs::at).toList(), taken);
  }

  /**
   * Gives each listed node the CPUs for its tasks; null if one lacks them.
   *
   * @param forDevices the CPUs that the job has taken beside its devices, by place in the cluster
   */
  private Allocation allocateListed(List<NodeOffer> offers, Map<Integer, Integer> forDevices) {
    Map<Integer, Integer> taken = new LinkedHashMap<>(forDevices);
    int missing = tasksByNode.size();
    for (NodeOffer offer : offers) {
      Integer tasks = tasksByNode.get(offer.node().name());
      if (tasks != null && ArbitraryLayout.fits(request, tasks, offer.cpus())) {
        // even overcommitted tasks get the other threads of the first one's core
        int threads = Math.min(offer.cpus(), NodeCapacity.cpusOfCore(offer.node().definition()));
        long cpus = Math.max(ArbitraryLayout.cpus(request, tasks), Math.min(tasks, threads));
        taken.merge(offer.index(), (int) cpus, Math::max);
        missing--;
      }
    }
    return missing == 0 ? allocation(request, at(offers, taken.keySet()), taken) : null;
  }

  /**
   * @param count of nodes that it must be; {@link #ANY_COUNT} for as the job's least and most say
   */
  private Allocation allocate(Way way, int count) {
    List<NodeOffer> offers = way.offers();
    int most = count == ANY_COUNT ? mostNodes() : count;

    if (!tasksByNode.isEmpty()
        && pool.nodes().placement.refusesList(request, partition, tasksByNode.keySet())) {
      return null;
    }
    // where devices are wanted, they decide how many CPUs a node gives
    if (!tasksByNode.isEmpty() && !wantsDevices) {
      return allocateListed(offers, Map.of());
    }
    Set<Integer> places = new HashSet<>();
    for (String host : required.hosts()) {
      places.add(pool.nodes().placeOf(NodeName.of(host)));
    }
    Constraints constraints = Constraints.of(request.features());
    FeatureChoice features =
        new FeatureChoice(pool.nodes()::featuresOf, constraints, exclusive, strategy, offers);
    Set<Integer> counted = features.counted(request, most, part -> offersTo(part, way));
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
    Numbers numbers = count == ANY_COUNT ? numbers(least) : new Numbers(count, count, count);
    // counted features make slurmctld take the fewest nodes of a range
    int wanted = counted.isEmpty() ? numbers.wanted() : numbers.least();
    int spread = Math.min(spreadNodes(numbers.most()), offers.size());
    Map<Integer, Integer> taken =
        spread > numbers.least() ? features.choose(sized, places, spread, spread, spread) : null;
    if (taken == null) {
      taken = features.choose(sized, places, numbers.least(), numbers.most(), wanted);
    }
    if (taken == null) {
      return null;
    }
    return tasksByNode.isEmpty()
        ? allocation(sized, at(offers, taken.keySet()), taken)
        : allocateListed(offers, taken);
  }

  /**
   * The nodes that --spread-job tries first for a job with --gpus, which otherwise stops at the
   * first nodes that have them; 0 for no say. Each node gets a device.
   */
  private int spreadNodes(int most) {
    if (!OrderedStrategy.SPREAD.equals(strategy)
        || !Behaviour.SPREAD_JOBS_ARE_EVEN.in(pool.nodes().placement.release())) {
      return 0;
    }
    return gresAsked.needs().stream()
        .filter(need -> need.perJob() > 0)
        .mapToInt(need -> (int) Math.min(most, need.perJob()))
        .min()
        .orElse(0);
  }

  private static List<NodeOffer> at(List<NodeOffer> offers, Set<Integer> places) {
    BitSet wanted = new BitSet();
    places.forEach(wanted::set);
    return offers.stream().filter(offer -> wanted.get(offer.index())).limit(places.size()).toList();
  }

  /** How many nodes the job is to have. */
  private record Numbers(int least, int most, int wanted) {}

  private Numbers numbers(int atLeast) {
    int least = atLeast;
    int most = mostNodes();
    boolean upTo = request.maxNodes() != 0 && (request.bitFlags() & FEWEST_NODES) == 0;
    int wanted = upTo ? most : least;
    if (request.tasksPerNode() > 0 && request.taskCount() != NoVal.NO_VAL) {
      long forTasks = (request.taskCount() + request.tasksPerNode() - 1) / request.tasksPerNode();
      least = (int) Math.max(least, Math.min(MOST_NODES, forTasks));
    }
    if (!linear || request.tasksPerNode() == 0) {
      most = (int) Math.min(most, TaskCount.mostNodes(pool.nodes().snapshot(), request, least));
    }
    if (strategy instanceof OrderedStrategy) {
      most = (int) Math.min(most, TaskCount.mostNodesInOrder(request, least));
    }
    return new Numbers(least, most, Math.max(wanted, least));
  }

  private Allocation allocation(
      JobRequest sized, List<NodeOffer> chosen, Map<Integer, Integer> taken) {
    Map<Integer, Integer> cpus = cpuShares(sized, chosen, taken);
    int[] available = chosen.stream().mapToInt(offer -> cpus.get(offer.index())).toArray();
    boolean asGiven = TaskCount.isLaidOut(pool.nodes().snapshot(), request);
    Map<NodeName, Integer> listed = tasksByNode;
    boolean settles = Behaviour.GRES_TOTALS_SETTLE_TASKS.in(pool.nodes().placement.release());
    if (listed.isEmpty() && settles && wantsDevices && !exclusive && !linear) {
      Map<NodeName, Integer> inOrder = new LinkedHashMap<>();
      taken.keySet().forEach(place -> inOrder.put(pool.nodes().at(place).name(), cpus.get(place)));
      listed = TaskLayout.besideDevices(sized, inOrder);
    }
    TaskLayout layout = new TaskLayout(sized, chosen, available, asGiven, listed);
    if (linear) {
      return LinearOffers.allocation(request, partition, chosen, layout);
    }
    GivenGres gres = new GivenGres(pool.nodes().snapshot().config(), request, exclusive);
    List<BitString> cores = new ArrayList<>();
    for (int n = 0; n < chosen.size(); n++) {
      cores.add(coresOf(chosen.get(n), layout.cpus[n]));
    }
    List<Gres> devices = gres.on(chosen, cores, layout.tasksWithDevices(), taken.keySet());
    if (devices == null) {
      return null;
    }
    List<NodeAllocation> shares = new ArrayList<>();
    for (int n = 0; n < chosen.size(); n++) {
      Resources given = give(chosen.get(n), layout.cpus[n], cores.get(n), devices.get(n));
      if (given == null) {
        return null;
      }
      NodeName name = chosen.get(n).node().name();
      shares.add(NodeResources.share(name, given).taskCount(layout.taskCount(n)).build());
    }
    int mode = request.shareMode();
    return Allocation.builder()
        .nodes(shares)
        .wholeNode(exclusive ? 1 : wholeNode(mode))
        .memoryPerCpu(request.memoryPerCpu())
        .oversubscribed(
            NodeOffers.sharesCores(pool, request, partition)
                || CoreSharing.crossesPartitions(pool.nodes().snapshot(), request, partition))
        .build();
  }

  private Map<Integer, Integer> cpuShares(
      JobRequest sized, List<NodeOffer> chosen, Map<Integer, Integer> taken) {
    if (chosen.size() == 1
        || exclusive
        || !tasksByNode.isEmpty()
        || request.cpusPerTres() != null) {
      return taken;
    }
    boolean bySocket = SelectTypeParameter.CR_SOCKET.isIn(pool.selectParameters(partition));
    if (OrderedStrategy.SPREAD.equals(strategy)
        && !wantsDevices
        && !request.overcommit()
        && Behaviour.SPREAD_JOBS_ARE_EVEN.in(pool.nodes().placement.release())) {
      return new CpuShares(sized, chosen, leastNodes(), bySocket).spread(taken);
    }
    if (!bySocket) {
      return taken;
    }
    Map<Integer, NodeOffer> byPlace = new HashMap<>();
    chosen.forEach(offer -> byPlace.put(offer.index(), offer));
    List<NodeOffer> inOrder = taken.keySet().stream().map(byPlace::get).toList();
    return new CpuShares(sized, inOrder, leastNodes(), bySocket).packed(taken);
  }

  private static int wholeNode(int shareMode) {
    return switch (shareMode) {
      case ShareMode.FOR_USER, ShareMode.FOR_LABEL -> shareMode;
      case ShareMode.FOR_TOPOLOGY -> ExclusiveBlocks.WHOLE_TOPO;
      default -> 0;
    };
  }

  private BitString coresOf(NodeOffer offer, int cpus) {
    int parameters = pool.selectParameters(partition);
    return exclusive
        ? offer.allCores()
        : CoreChoice.choose(request, offer.capacity(), cpus, parameters);
  }

  /** What the job has of one node; null if whole cores would take more memory than there is. */
  private Resources give(NodeOffer offer, int cpus, BitString cores, Gres gres) {
    NodeDefinition defined = offer.node().definition();
    boolean byCpu =
        !exclusive && !SelectTypeParameter.allocatesCores(pool.selectParameters(partition));
    int given = byCpu ? cpus : cores.cardinality() * NodeCapacity.cpusOfCore(defined);
    // cores that are kept for the system come without memory
    boolean system = request.coreSpecialization() != NoVal.NO_VAL16;
    long memory = 0;
    if (pool.nodes().allocatesMemory(partition)) {
      memory =
          NodeCapacity.takesMemoryOfDevices(request)
              ? GivenGres.memoryMiB(request, exclusive ? GivenGres.whole(offer, request) : gres)
              : NodeCapacity.memoryFor(request, defined, system ? offer.cpus() : given, cores);
    }
    Resources share = new Resources(cores, given, memory, gres);
    return share.withoutCores().fitsIn(offer.capacity().free().withoutCores()) ? share : null;
  }

  /** What each node can give, in the cluster's node order. */
  private List<NodeOffer> offers(Sharing share) {
    PlannedNodes nodes = pool.nodes();
    // one that has too little for a job of one node still stands between others
    BitSet open =
        pool.open(request, partition, NodeDemands.forOffer(nodes, request, gresAsked, partition));
    open.andNot(barred);
    List<NodeOffer> offers = new ArrayList<>();
    // by the kind of node: when a wide job ends, thousands offer the same
    Map<Integer, NodeOffer> ofVacant = new HashMap<>();
    for (int place = open.nextSetBit(0); place >= 0; place = open.nextSetBit(place + 1)) {
      Node node = nodes.at(place);
      boolean kept = reserved.keepsSome();
      if (kept && !reserved.isOpen(node.name())) {
        continue;
      }
      Resources closed = kept ? reserved.closedPart(node.name()) : Resources.NONE;
      NodeOffer offer;
      if (pool.isConfined() && !exclusive && !linear) {
        offer = offer(place, share, closed.plus(pool.outsideRoom(place)));
      } else if ((!kept || closed.isNothing()) && pool.isVacant(place) && !nodes.exhaustive) {
        int kind = nodes.kindOf(place);
        if (!ofVacant.containsKey(kind)) {
          ofVacant.put(kind, offer(place, share, Resources.NONE));
        }
        NodeOffer twin = ofVacant.get(kind);
        offer = twin == null ? null : twin.ofTwin(nodes.weighed.at(place), place);
      } else {
        offer = offer(place, share, closed);
      }
      if (offer != null) {
        boolean isOutside =
            reserved.isSecondChoice(node.name()) && !nodes.weighed.ignoresReservation(place);
        offers.add(isOutside ? offer.outsideReservation() : offer);
      }
    }
    return offers;
  }

  /** The CPUs that one node could contribute to the job; 0 if it is of no use. */
  int usableCpus(int place) {
    NodeName name = pool.nodes().at(place).name();
    List<Sharing> steps = sharingSteps();
    Sharing widest = steps.isEmpty() ? Sharing.NONE : steps.getLast();
    NodeOffer offer =
        reserved.isOpen(name) ? offer(place, widest, reserved.closedPart(name)) : null;
    return offer == null || (mostNodes() == 1 && !maySuffice(1, offer.cpus())) ? 0 : offer.cpus();
  }

  /** False if the job certainly needs more than so many nodes with so many usable CPUs. */
  boolean maySuffice(int nodes, long cpus) {
    return nodes >= leastNodes()
        && (request.overcommit() || wantsDevices || cpus >= request.minCpus());
  }

  private NodeOffer offer(int place, Sharing share, Resources closed) {
    return linear
        ? LinearOffers.of(pool, place, request, partition, closed)
        : NodeOffers.of(pool, place, request, gresAsked, partition, share, closed);
  }

  private boolean missesRequiredNodes() {
    return !required.isEmpty() && !candidates().allMatch(pool::isOpen);
  }

  /** The places of the partition's nodes, or of the required ones among them, in order. */
  private IntStream candidates() {
    BitSet members = pool.nodes().members(partition);
    return required.isEmpty()
        ? members.stream()
        : required.hosts().stream()
            .mapToInt(host -> pool.nodes().placeOf(NodeName.of(host)))
            .filter(place -> place >= 0 && members.get(place))
            .sorted()
            .distinct();
  }

  private int leastNodes() {
    return leastNodes(request, partition);
  }

  static int leastNodes(JobRequest request, Partition partition) {
    return (int)
        Math.min(MOST_NODES, Math.max(1, Math.max(request.minNodes(), partition.minNodes())));
  }

  private int mostNodes() {
    return mostNodes(request, partition);
  }

  static int mostNodes(JobRequest request, Partition partition) {
    long asked = request.maxNodes() == 0 ? MOST_NODES : request.maxNodes();
    return (int) Math.min(MOST_NODES, Math.min(partition.maxNodes(), asked));
  }

  /** The hosts of an accepted job's list; none for null. */
  public static HostList hosts(String expression) {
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
