package baton.controller.scheduler;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.Behaviour;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * What jobs in front of the queue wait for: a partition, nodes that they have named, or those of a
 * reservation. It is for them first. Lives within one planning.
 */
final class BlockedPartitions {
  private final ClusterState snapshot;
  private final Set<PartitionName> blocked = new HashSet<>();
  private final BitSet blockedNodes = new BitSet();
  private final Map<PartitionName, Boolean> overlapping = new HashMap<>();
  private final Map<PartitionName, Integer> left = new HashMap<>();
  private final Set<String> reservations = new HashSet<>();
  private final Set<String> futureReservations = new HashSet<>();
  private final Set<NodeList> triedLists = new HashSet<>();
  private final Set<NodeList> blockedLists = new HashSet<>();
  private final BitSet named = new BitSet();
  private boolean everything;
  private boolean hasUnguardedSlots;

  private record NodeList(String nodes, long minNodes) {}

  BlockedPartitions(ClusterState snapshot) {
    this.snapshot = snapshot;
  }

  /** A job in front waits for this partition. */
  boolean has(Partition partition) {
    return everything || blocked.contains(partition.name());
  }

  /** Notes that a job in front may get a slot on nodes that it does not block. */
  void addUnguardedSlot() {
    hasUnguardedSlots = true;
  }

  boolean hasUnguardedSlots() {
    return hasUnguardedSlots;
  }

  /** Leaves all later jobs to backfill. */
  void blockEverything() {
    everything = true;
  }

  /** A job in front waits for this partition, or for one that has nodes in common. */
  boolean overlaps(Partition partition) {
    return has(partition)
        || overlapping.computeIfAbsent(
            partition.name(), name -> places(partition.members()).anyMatch(blockedNodes::get));
  }

  /** A job in front waits for nodes of the same reservation. */
  boolean hasReservationOf(JobRequest request) {
    return everything || reservations.contains(request.reservation());
  }

  /** Nodes that are for jobs in front which have named them, by their places. */
  BitSet named() {
    return named;
  }

  /** All nodes that jobs in front wait for, by their places. The caller may change the set. */
  BitSet awaited() {
    BitSet all = (BitSet) named.clone();
    all.or(blockedNodes);
    return all;
  }

  /**
   * A job that names all its nodes, or has a reservation, waits for those nodes alone.
   *
   * @param mayBlockPartition false if the job is too young, or its priority too low
   */
  void block(JobRequest request, Partition partition, boolean mayBlockPartition) {
    if (blockNamed(request)) {
      return;
    }
    if (request.reservation() == null) {
      if (mayBlockPartition) {
        block(partition);
      }
    } else {
      reservations.add(request.reservation());
      if (mayBlockPartition
          && Behaviour.FLEXIBLE_JOBS_BLOCK_PARTITIONS.in(EmulatedRelease.of(snapshot.config()))
          && Reservations.namedBy(snapshot.reservations(), request)
              .anyMatch(BlockedPartitions::reachesBeyond)) {
        block(partition, reservedNodes());
      }
    }
  }

  /** Blocks the nodes of a job that names all that it needs; false for any other job. */
  private boolean blockNamed(JobRequest request) {
    BitSet own = new BitSet();
    List<NodeName> hosts = RequiredNodes.needed(snapshot, request);
    for (NodeName host : hosts) {
      int place = snapshot.order().indexOf(host);
      if (place >= 0) {
        own.set(place);
      }
    }
    boolean namesAll = !own.isEmpty() && own.cardinality() >= request.minNodes();
    if (namesAll) {
      hosts.forEach(this::block);
    }
    return namesAll;
  }

  /** The same, unless the job misses one of them. Each list needs one look: no node comes back. */
  void blockNamedIfLeft(JobRequest request) {
    if (request.requiredNodes() != null
        && triedLists.add(new NodeList(request.requiredNodes(), request.minNodes()))
        && RequiredNodes.needed(snapshot, request).stream().allMatch(this::isLeft)) {
      blockNamed(request);
    }
  }

  /** The same, whatever the state of the nodes. */
  void blockNamedEvenIfMissing(JobRequest request) {
    if (request.requiredNodes() != null
        && blockedLists.add(new NodeList(request.requiredNodes(), request.minNodes()))) {
      blockNamed(request);
    }
  }

  /** Blocks the nodes of a reservation that has not begun, as if the job had named them. */
  void blockReservedNodes(JobRequest request) {
    if (futureReservations.add(request.reservation())) {
      Reservations.namedBy(snapshot.reservations(), request)
          .forEach(one -> one.nodes().forEach(this::block));
    }
  }

  /** Corrects the counts: counting again would read all nodes for each job that names some. */
  private void block(NodeName name) {
    int place = snapshot.order().indexOf(name);
    if (place < 0) {
      return;
    }
    if (isLeft(name)) {
      left.replaceAll((partition, count) -> snapshot.has(partition, name) ? count - 1 : count);
    }
    named.set(place);
  }

  /** True if its jobs may run on nodes that are not reserved. */
  private static boolean reachesBeyond(Reservation reservation) {
    return Reservations.hasAny(reservation, ReservationFlag.FLEXIBLE, ReservationFlag.ANY_NODES);
  }

  /** A heterogeneous job waits for the partitions and reservations of all its components. */
  void block(HetPlacement.Attempt waiting) {
    waiting.open().forEach(this::block);
    if (!waiting.open().isEmpty()) {
      waiting.components().stream()
          .map(job -> job.request().reservation())
          .filter(Objects::nonNull)
          .forEach(reservations::add);
    }
  }

  /** True if jobs in front already wait for all that this heterogeneous job would block. */
  boolean covers(HetPlacement.Attempt waiting) {
    return waiting.open().stream().allMatch(this::has)
        && waiting.components().stream()
            .map(Job::request)
            .allMatch(request -> request.reservation() == null || hasReservationOf(request));
  }

  /** How many nodes of a partition are in order, and not first for others. */
  int nodesLeft(Partition partition) {
    return left.computeIfAbsent(partition.name(), name -> count(partition));
  }

  private int count(Partition partition) {
    return (int) partition.members().stream().filter(this::isLeft).count();
  }

  private boolean isLeft(NodeName name) {
    Node node = snapshot.nodes().get(name).orElse(null);
    int place = snapshot.order().indexOf(name);
    boolean promised = place >= 0 && (blockedNodes.get(place) || named.get(place));
    return node != null && !promised && NodeLifecycle.isAvailable(snapshot, node);
  }

  private BitSet reservedNodes() {
    BitSet reserved = new BitSet();
    snapshot.reservations().values().forEach(one -> places(one.nodes()).forEach(reserved::set));
    return reserved;
  }

  void block(Partition partition) {
    block(partition, new BitSet());
  }

  private void block(Partition partition, BitSet spared) {
    if (blocked.add(partition.name())) {
      places(partition.members()).filter(place -> !spared.get(place)).forEach(blockedNodes::set);
      overlapping.clear();
      left.clear();
    }
  }

  private IntStream places(List<NodeName> nodes) {
    return nodes.stream().mapToInt(snapshot.order()::indexOf).filter(place -> place >= 0);
  }
}
