package baton.controller.scheduler.reservation;

import baton.controller.command.ReservationChanges;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.partition.DefaultPartition;
import baton.controller.rules.preemption.CoreSharing;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.reservation.trial.TrialMoments;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds cores and generic resources for a reservation that is not to have whole nodes: from 23.11
 * on as for a job, before that node by node. A pure function; any thread may call it.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c; 22.05 and 23.02
 * src/plugins/select/cons_common.
 */
public final class PartSearch {
  private static final long YEAR_MINUTES = 365L * 24 * 60;
  private static final long MOST_NODES = 500_000;
  private static final int MOST_CPUS = 0xffff;

  private final ClusterState state;
  private final ReservationChanges wanted;
  private final Longs coreCounts;
  private final Instant now;
  private final Reservation draft;

  private PartSearch(ClusterState state, ReservationChanges wanted, Longs coreCounts, Instant now) {
    this.state = state;
    this.wanted = wanted;
    this.coreCounts = Longs.copyOf(coreCounts.stream().filter(count -> count > 0).boxed().toList());
    this.now = now;
    this.draft = draft(wanted, now);
  }

  /**
   * What was found.
   *
   * @param parts one for each node; empty if there is too little
   * @param refusal why the numbers make no sense; null if they do
   */
  public record Found(List<ReservedCores> parts, SlurmError refusal) {
    private static final Found NOTHING = new Found(List.of(), null);
    private static final Found SENSELESS = new Found(List.of(), SlurmError.ESLURM_INVALID_CORE_CNT);
  }

  /**
   * Looks for the parts. Whether the rest of the request makes sense is for others to tell.
   *
   * @param coreCounts up to 23.02: as many cores of one node each; or one number for all
   */
  public static Found of(
      ClusterState state, ReservationChanges wanted, Longs coreCounts, Instant now) {
    return new PartSearch(state, wanted, coreCounts, now).found();
  }

  /** As many cores of one node as a reservation has, for one that must leave its own node. */
  public static List<ReservedCores> replacing(ClusterState state, Reservation one, Instant now) {
    Longs counts = Longs.of(NodeResources.heldBy(one.cores().get(0)).cores().cardinality());
    Reservations.Span span = Reservations.span(one, now);
    ReservationChanges same =
        ReservationChanges.builder()
            .start(span.start())
            .end(span.end())
            .flags(one.flags())
            .partition(one.partition().value())
            .features(one.features())
            .nodeCount(1)
            .coreCount(counts.get(0))
            .build();
    // slurmctld's request names no partition here, so the cluster's default memory counts.
    ClusterState seen =
        state.with(withoutDefaultMemory(state.partitions().require(one.partition())));
    return of(seen, same, counts, now).parts();
  }

  private static Partition withoutDefaultMemory(Partition partition) {
    return partition.toBuilder().defaultMemoryMiB(0).defaultMemoryPerCpu(false).build();
  }

  /** When it is to hold, as far as the search is concerned. */
  private static Reservation draft(ReservationChanges wanted, Instant now) {
    long minutes = wanted.durationMinutes();
    boolean endless = minutes == 0 || minutes == NoVal.NO_VAL || minutes == NoVal.INFINITE;
    long lasts = endless ? YEAR_MINUTES : minutes;
    Instant start = Instants.later(now, wanted.start());
    return Reservation.builder()
        .start(start)
        .end(wanted.end() == null ? start.plusSeconds(60 * lasts) : wanted.end())
        .flags(
            wanted.flags() == NoVal.NO_VAL64 ? 0 : wanted.flags() & ~ReservationFlag.FLOATING.bit())
        .build();
  }

  private Found found() {
    Partition partition = partition();
    if (partition == null) {
      return Found.NOTHING;
    }
    List<NodeName> named = wanted.nodes() == null ? List.of() : named(partition);
    if (named == null) {
      return Found.NOTHING;
    }
    // MinNodes and MaxNodes limit only jobs.
    partition = partition.toBuilder().minNodes(0).maxNodes(NoVal.INFINITE).build();
    if (!named.isEmpty()) {
      // nodes that are named need not be in the partition
      partition = partition.toBuilder().members(named).build();
    }
    long nodes = wanted.nodeCount() == NoVal.NO_VAL ? 0 : wanted.nodeCount();
    boolean asJob = Behaviour.RESERVATIONS_CHOOSE_AS_JOBS.in(EmulatedRelease.of(state.config()));
    if (isCounted() && !isPossible(Math.max(nodes, named.size()), named, asJob)) {
      return Found.SENSELESS;
    }
    ReservedNodes reserved = ReservedNodes.besides(state, draft, now);
    List<ReservedCores> parts = parts(state, partition, named, nodes, reserved, asJob);
    if (parts.isEmpty() && state.facts().format().atLeast(Format.V5)) {
      reserved = ReservedNodes.withShared(state, draft, now);
      parts = parts(state, partition, named, nodes, reserved, asJob);
    }
    if (parts.isEmpty() && (has(ReservationFlag.MAINTENANCE) || has(ReservationFlag.OVERLAP))) {
      parts = parts(state, partition, named, nodes, ReservedNodes.NONE, asJob);
    }
    if (parts.isEmpty() && has(ReservationFlag.MAINTENANCE)) {
      parts = withUnavailableNodes(partition, named, nodes, asJob);
    }
    return new Found(parts, null);
  }

  /** Searches again as if drained nodes took jobs, and then as if down ones did too. */
  private List<ReservedCores> withUnavailableNodes(
      Partition partition, List<NodeName> named, long nodes, boolean asJob) {
    Map<Boolean, List<Node>> byIdleness =
        partition.members().stream()
            .map(state.nodes()::require)
            .filter(node -> !NodeLifecycle.isAvailable(node))
            .collect(Collectors.partitioningBy(node -> node.baseState() == NodeState.IDLE));
    ClusterState seen = state;
    for (List<Node> added : List.of(byIdleness.get(true), byIdleness.get(false))) {
      for (Node node : added) {
        seen = seen.with(node.toBuilder().baseState(NodeState.IDLE).flags(0).build());
      }
      List<ReservedCores> parts =
          added.isEmpty()
              ? List.of()
              : parts(seen, partition, named, nodes, ReservedNodes.NONE, asJob);
      if (!parts.isEmpty()) {
        return parts;
      }
    }
    return List.of();
  }

  private boolean isPossible(long nodes, List<NodeName> named, boolean asJob) {
    return asJob ? cores(named) >= Math.max(1, nodes) : coreCounts.size() >= named.size();
  }

  /** Cores of all nodes: where those of each are meant, and the nodes named, they add up here. */
  private long cores(List<NodeName> named) {
    boolean ofEach = has(ReservationFlag.PER_NODE) && wanted.nodeCount() == NoVal.NO_VAL;
    return wanted.coreCount() * (ofEach ? Math.max(1, named.size()) : 1);
  }

  private List<ReservedCores> parts(
      ClusterState seen,
      Partition partition,
      List<NodeName> named,
      long nodes,
      ReservedNodes reserved,
      boolean asJob) {
    if (!has(ReservationFlag.IGNORE_JOBS)) {
      return besideJobs(seen, partition, named, nodes, reserved, asJob);
    }
    List<ReservedCores> free =
        asJob ? besideJobs(seen, partition, named, nodes, reserved, true) : List.of();
    boolean mustBeFree =
        isCounted()
            && Behaviour.RESERVED_CORES_NEED_FREE_MEMORY.in(EmulatedRelease.of(state.config()));
    if (!free.isEmpty() || mustBeFree) {
      return free;
    }
    ClusterState withoutJobs = seen.toBuilder().jobs(SortedTable.empty()).build();
    return besideJobs(withoutJobs, partition, named, nodes, reserved, asJob);
  }

  private List<ReservedCores> besideJobs(
      ClusterState seen,
      Partition partition,
      List<NodeName> named,
      long nodes,
      ReservedNodes reserved,
      boolean asJob) {
    CoresInOrder cores = new CoresInOrder(seen, draft, reserved);
    if (!asJob) {
      List<NodeName> among = named.isEmpty() ? partition.members() : named;
      return cores.find(among, nodes, coreCounts, has(ReservationFlag.FIRST_CORES));
    }
    JobRequest request = request(partition, named, nodes);
    Allocation found =
        isCounted()
            ? inAnyMode(seen, request, partition, unshared(reserved, cores, partition))
            : NodeSelector.find(
                pool(seen),
                request.toBuilder().excludedNodes(used(cores)).build(),
                partition,
                reserved.withoutCores());
    List<ReservedCores> parts = new ArrayList<>();
    for (NodeAllocation share : found == null ? List.<NodeAllocation>of() : found.nodes()) {
      Resources selected = NodeResources.heldBy(share);
      // an EXCLUSIVE partition adds devices that nobody asked for
      Resources held = wanted.gres() == null ? Resources.ofCores(selected.cores()) : selected;
      parts.add(
          NodeResources.reserved(
              share.node(), isCounted() ? held : besideDevices(held, share.node(), partition)));
    }
    return parts;
  }

  /**
   * A job could get shared cores and those of suspended jobs. A reservation gets them only with
   * IGNORE_JOBS.
   */
  private ReservedNodes unshared(ReservedNodes reserved, CoresInOrder cores, Partition partition) {
    if (has(ReservationFlag.IGNORE_JOBS)) {
      return reserved;
    }
    boolean shares =
        OverSubscribeFlag.jobCount(partition.maxShare()) > 1
            || CoreSharing.crossesPartitions(state, JobRequest.DEFAULT, partition);
    Map<NodeName, BitString> used =
        cores.used(partition.members(), holding -> shares || holding.suspended());
    return used.isEmpty() ? reserved : reserved.alsoWithout(used);
  }

  /**
   * FORCE keeps a job off nodes with jobs that do not oversubscribe. A release that takes the
   * soonest room looks beyond their ends, and so finds the free cores beside them.
   */
  private Allocation inAnyMode(
      ClusterState seen, JobRequest request, Partition partition, ReservedNodes reserved) {
    Allocation found = withMemory(seen, request, partition, reserved);
    if (found != null
        || !OverSubscribeFlag.FORCE.isIn(partition.maxShare())
        || has(ReservationFlag.IGNORE_JOBS)
        || !Behaviour.RESERVATIONS_TAKE_THE_SOONEST_ROOM.in(EmulatedRelease.of(state.config()))) {
      return found;
    }
    ClusterState plain = seen.with(withoutSharing(seen.partitions().require(partition.name())));
    return withMemory(plain, request, withoutSharing(partition), reserved);
  }

  private static Partition withoutSharing(Partition partition) {
    return partition.toBuilder().maxShare(1).build();
  }

  /**
   * It reserves no memory, but slurmctld looks for the default amount beside its cores. Older
   * releases are content if jobs will free that memory some day.
   */
  private Allocation withMemory(
      ClusterState seen, JobRequest request, Partition partition, ReservedNodes reserved) {
    // Only a partition that the request names overrides the cluster's default.
    Partition defaults = wanted.partition() == null ? withoutDefaultMemory(partition) : partition;
    JobRequest usual =
        wanted.gres() == null ? PartitionMemory.defaultOf(state, defaults, request) : request;
    Allocation found = soonest(seen, usual, partition, reserved);
    if (found != null
        || Behaviour.RESERVED_CORES_NEED_FREE_MEMORY.in(EmulatedRelease.of(state.config()))
        || NodeSelector.find(pool(seen).idle(), usual, partition, reserved) == null) {
      return found;
    }
    JobRequest noMemory = request.toBuilder().memoryMiB(0).memoryPerCpu(true).build();
    return soonest(seen, noMemory, partition, reserved);
  }

  /** Only with IGNORE_JOBS may it get the cores of jobs that end after its start. */
  private Allocation soonest(
      ClusterState seen, JobRequest request, Partition partition, ReservedNodes reserved) {
    List<Instant> moments =
        TrialMoments.on(seen, partition.members()).stream()
            .filter(moment -> moment.isBefore(draft.start()) || has(ReservationFlag.IGNORE_JOBS))
            .toList();
    Function<Instant, Allocation> at =
        moment -> counted(seen, one -> poolAt(one, moment), request, partition, reserved);
    // Each search passes over all nodes. If the last moment has no room, no earlier one has.
    Allocation latest = moments.isEmpty() ? null : at.apply(moments.getLast());
    if (latest == null) {
      return counted(seen, this::pool, request, partition, reserved);
    }
    return moments.stream()
        .limit(moments.size() - 1)
        .map(at)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(latest);
  }

  private NodePool poolAt(ClusterState seen, Instant moment) {
    return pool(seen)
        .besidesWhatRuns(draft.start(), draft.end())
        .withoutJobs(id -> TrialMoments.hasEnded(seen, id, moment));
  }

  private NodePool pool(ClusterState seen) {
    return NodePool.forReservation(seen, now).during(draft.start(), draft.end());
  }

  /**
   * Unlike a job, a reservation may get free cores beside another partition's oversubscribing jobs.
   * One that begins now gets those last.
   */
  private Allocation counted(
      ClusterState seen,
      Function<ClusterState, NodePool> pools,
      JobRequest request,
      Partition partition,
      ReservedNodes reserved) {
    boolean mayMix =
        Behaviour.ONLY_SHARING_SEPARATES_PARTITIONS.in(EmulatedRelease.of(state.config()));
    Allocation apart =
        mayMix && draft.start().isAfter(now)
            ? null
            : NodeSelector.find(pools.apply(seen), request, partition, reserved);
    return apart != null || !mayMix
        ? apart
        : NodeSelector.find(
            pools.apply(sharingOnlyIn(seen, partition)), request, partition, reserved);
  }

  private static ClusterState sharingOnlyIn(ClusterState seen, Partition own) {
    ClusterState plain = seen;
    for (Partition other : seen.partitions().values()) {
      int forced = other.maxShare() & OverSubscribeFlag.FORCE.bit();
      if (other.maxShare() - forced > 1 && !other.name().equals(own.name())) {
        plain = plain.with(other.toBuilder().maxShare(forced | 1).build());
      }
    }
    return plain;
  }

  /**
   * The cores for a reservation of only devices. Another such reservation may have them too. Where
   * it does not get all, it gets what a job of one task would, or its jobs could not start.
   */
  private Resources besideDevices(Resources held, NodeName node, Partition partition) {
    int size = held.cores().size();
    if (Behaviour.RESERVED_GRES_BRING_ALL_CORES.in(EmulatedRelease.of(state.config()))) {
      return held.withCores(BitString.full(size));
    }
    if (partition.maxShare() == 0) {
      return held;
    }
    int unit =
        SelectTypeParameter.CR_SOCKET.isIn(SelectPlugin.parameters(state.config(), partition))
            ? state.nodes().require(node).definition().coresPerSocket()
            : 1;
    int first = held.cores().indices().findFirst().orElse(0) / unit;
    BitSet kept = new BitSet();
    held.cores().indices().filter(core -> core / unit == first).forEach(kept::set);
    return held.withCores(BitString.of(size, kept));
  }

  private boolean isCounted() {
    return wanted.coreCount() != NoVal.NO_VAL;
  }

  /** Nodes that jobs will still use; null for none. */
  private String used(CoresInOrder cores) {
    List<NodeName> used = state.order().names().stream().filter(cores::isUsed).toList();
    return used.isEmpty() ? null : NodeLists.text(state.order(), used);
  }

  /** A job of one task on each core, with devices beside them. */
  private JobRequest request(Partition partition, List<NodeName> named, long count) {
    long nodes = Math.max(count, named.size());
    boolean counted = isCounted();
    boolean perNode = has(ReservationFlag.PER_NODE);
    long cores = counted ? cores(named) : Math.max(1, nodes);
    JobRequest.Builder request =
        JobRequest.builder()
            .partitions(List.of(partition.name()))
            .minNodes(Math.max(1, nodes))
            .maxNodes(nodes == 0 && spreads() ? MOST_NODES : nodes)
            .minCpus(cores)
            .cpusPerTask(1)
            .tasksPerCore(1)
            .threadsPerCore(1)
            .memoryMiB(1)
            .features(
                wanted.features() == null || wanted.features().isEmpty() ? null : wanted.features())
            .requiredNodes(named.isEmpty() ? null : NodeLists.text(state.order(), named));
    if (counted) {
      request.taskCount(cores);
    }
    if (counted && perNode && nodes > 0) {
      int each = (int) Math.min(MOST_CPUS, cores / nodes);
      request.minCpusPerNode(each).tasksPerNode(each);
    }
    if (wanted.gres() != null) {
      request.bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit());
      request.tresPerNode(perNode ? wanted.gres() : null);
      request.tresPerJob(perNode ? null : wanted.gres());
    }
    return request.build();
  }

  private boolean spreads() {
    return Behaviour.RESERVATIONS_SPREAD.in(EmulatedRelease.of(state.config()));
  }

  private boolean has(ReservationFlag flag) {
    return flag.isIn(draft.flags());
  }

  /** The one that was named, or the default one; null if there is none. */
  private Partition partition() {
    PartitionName name =
        wanted.partition() == null || wanted.partition().isEmpty()
            ? ReservationAccess.firstPartition(state, wanted.allowedPartitions())
            : PartitionName.of(wanted.partition());
    return name == null
        ? DefaultPartition.among(state.partitions())
        : state.partitions().get(name).orElse(null);
  }

  /** The nodes by name; null if there is none of a name. */
  private List<NodeName> named(Partition partition) {
    if (wanted.nodes().equalsIgnoreCase("ALL")) {
      return has(ReservationFlag.PARTITION_NODES) ? partition.members() : state.order().names();
    }
    try {
      List<NodeName> names =
          HostList.parse(wanted.nodes()).unique().hosts().stream().map(NodeName::of).toList();
      return names.stream().allMatch(name -> state.order().indexOf(name) >= 0) ? names : null;
    } catch (HostListException broken) {
      return null;
    }
  }
}
