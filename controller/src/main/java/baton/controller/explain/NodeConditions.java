package baton.controller.explain;

import static baton.controller.explain.Inquiry.condition;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresKind;
import baton.controller.model.resource.Resources;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PlannedOutage;
import baton.controller.rules.node.PoweredNodes;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.tres.JobTres;
import baton.controller.scheduler.UnplaceableJobs;
import baton.controller.scheduler.queue.ExtraFilter;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Why a job gets no nodes of a partition: they are too small, out of service, reserved or busy.
 * Each is found by asking the scheduler's selection again with one obstacle taken away.
 */
final class NodeConditions {
  private final Inquiry inquiry;
  private final ClusterState state;
  private final Job job;
  private final Partition partition;
  private final NodePool present;
  private final ReservationConditions reservations;
  private final List<Node> members;
  private final List<Node> attainable;
  private final List<Node> suitable;
  private final Allocation free;

  NodeConditions(Inquiry inquiry, Job job, Partition partition) {
    this.inquiry = inquiry;
    this.state = inquiry.state;
    this.job = job;
    this.partition = partition;
    this.present =
        inquiry.pool().during(inquiry.now, inquiry.now.plus(RequestShape.time(job, partition)));
    this.members = inquiry.members(partition);
    this.reservations = new ReservationConditions(inquiry, job, partition);
    this.attainable = members.stream().filter(reservations.attainable()).toList();
    this.suitable = inquiry.suitable(job, attainable);
    this.free = NodeSelector.choose(present, job, partition).allocation();
  }

  /** What the job could have at once if no other job waited; null for nothing. */
  Allocation free() {
    return free;
  }

  /**
   * The conditions.
   *
   * @param plain the job without the nodes that its --extra excludes
   */
  List<Condition> all(Job plain) {
    List<Condition> found = new ArrayList<>(reservations.own().stream().toList());
    if (free != null) {
      return new PoweredNodes(state).admits(List.of(free))
          ? found
          : List.of(condition(JobReason.MAX_POWERED_NODES));
    }
    // such a job need not show BadConstraints: it may be behind others, or under select/linear
    if (inquiry.prospect(job, partition).isEmpty()
        && UnplaceableJobs.in(state, inquiry.now, inquiry.pool()).has(job, partition)) {
      return List.of(misfit());
    }
    if (new Feasibility(state).check(job.request(), partition) != null
        && inquiry.prospect(job, partition).isEmpty()) {
      boolean byExtra =
          ExtraFilter.concerns(state, plain)
              && new Feasibility(state).check(plain.request(), partition) == null;
      return List.of(byExtra ? condition(JobReason.CONSTRAINTS) : misfit());
    }
    boolean awaitsOwn = !found.isEmpty();
    boolean lacksNodes = !fitsOn(node -> NodeLifecycle.isAvailable(state, node));
    if (lacksNodes) {
      found.add(
          condition(JobReason.NODE_NOT_AVAILABLE)
              .with(fitsOn(node -> !needsRepair(node)) ? Outlook.YES : Outlook.WHEN_OTHERS_ACT)
              .with(outOfService()));
    }
    if (awaitsOwn) {
      return Collections.unmodifiableList(found);
    }
    Instant end = inquiry.now.plus(RequestShape.time(job, partition));
    ReservedNodes reserved = ReservedNodes.of(state, job, partition, inquiry.now, inquiry.now, end);
    boolean isReserved = reserved.hindrance() != null || reserved.keepsSome();
    boolean fitsUnreserved =
        isReserved
            && job.request().reservation() == null
            && NodeSelector.find(present, job, partition, ReservedNodes.NONE) != null;
    // while too few nodes are in service, the search fails whatever is reserved
    boolean mayBlame =
        !lacksNodes
            || reserved.hindrance() != null
            || suitable.stream().anyMatch(node -> !reserved.isOpen(node.name()));
    boolean lacksUnreserved =
        isReserved
            && mayBlame
            && NodeSelector.find(inquiry.pool().idle(), job, partition, reserved) == null;
    if (fitsUnreserved || lacksUnreserved) {
      Set<NodeName> names = suitable.stream().map(Node::name).collect(Collectors.toSet());
      found.add(reservations.others(names, this::fitsOn));
    }
    boolean waitsForJobs =
        suitable.stream().anyMatch(node -> isBusy(node) && NodeLifecycle.isAvailable(state, node));
    if (!fitsUnreserved && (found.isEmpty() || waitsForJobs)) {
      found.add(busy(reserved, !lacksNodes));
    }
    return Collections.unmodifiableList(found);
  }

  private boolean fitsOn(Predicate<Node> usable) {
    List<NodeName> names = attainable.stream().filter(usable).map(Node::name).toList();
    return names.size() == attainable.size()
        || new Feasibility(state).check(job.request(), partition, names) == null;
  }

  private Condition misfit() {
    return inquiry.showsNodes(partition)
        ? condition(
                JobReason.BAD_CONSTRAINTS,
                "No nodes of partition %s could run the job, even if all were idle."
                    .formatted(partition.name().value()))
            .with(Misfits.of(state, job.request(), partition, members))
        : condition(JobReason.BAD_CONSTRAINTS);
  }

  /** False for a node that is up, or returns by itself: from a reboot, a power-down or a drain. */
  private static boolean needsRepair(Node node) {
    return !PlannedOutage.endsByItself(node)
        && !PlannedOutage.isResumedInTime(node)
        && (node.baseState() != NodeState.IDLE
            || NodeLifecycle.hasAny(
                node, NodeFlag.DRAIN, NodeFlag.FAIL, NodeFlag.INVALID_REGISTRATION)
            || NodeLifecycle.hasAny(node, NodeFlag.REBOOT_REQUESTED, NodeFlag.REBOOT_ISSUED)
            || (NodeLifecycle.has(node, NodeFlag.NO_RESPOND)
                && !NodeLifecycle.hasAny(node, NodeFlag.POWERING_UP, NodeFlag.POWERING_DOWN)));
  }

  /** Nodes with the same state and reason share a line. */
  private List<String> outOfService() {
    if (!inquiry.showsNodes(partition)) {
      return List.of();
    }
    Map<String, List<String>> byCause = new LinkedHashMap<>();
    for (Node node : suitable) {
      if (!NodeLifecycle.isAvailable(state, node) && node.baseState() != NodeState.FUTURE) {
        String cause = trouble(node) + (node.reason() == null ? "" : " (" + node.reason() + ")");
        if (PlannedOutage.isResumedInTime(node)) {
          cause += ", resumes " + Words.when(node.resumeAfter(), inquiry.now);
        }
        byCause.computeIfAbsent(cause, key -> new ArrayList<>()).add(node.name().value());
      }
    }
    return Words.some(
        byCause.entrySet().stream()
            .map(one -> HostList.of(one.getValue()).ranged() + ": " + one.getKey()),
        byCause.size());
  }

  private static String trouble(Node node) {
    if (NodeLifecycle.hasAny(node, NodeFlag.REBOOT_REQUESTED, NodeFlag.REBOOT_ISSUED)) {
      return PlannedOutage.endsByItself(node) ? "rebooting" : "rebooting, and then out of service";
    }
    if (NodeLifecycle.isDown(node)) {
      return "down";
    }
    if (NodeLifecycle.hasAny(node, NodeFlag.DRAIN, NodeFlag.FAIL, NodeFlag.INVALID_REGISTRATION)) {
      return "drained";
    }
    return NodeLifecycle.hasAny(node, NodeFlag.POWER_DOWN, NodeFlag.POWERING_DOWN)
        ? "powering down"
        : "not responding";
  }

  private boolean isBusy(Node node) {
    return !state.holdingsOn(node.name()).isEmpty();
  }

  private Condition busy(ReservedNodes reserved, boolean namesOutages) {
    if (!inquiry.showsNodes(partition)) {
      return condition(JobReason.RESOURCES);
    }
    List<Node> open =
        suitable.stream()
            .filter(node -> NodeLifecycle.isAvailable(state, node))
            .filter(node -> job.request().reservation() == null || reserved.isOpen(node.name()))
            .toList();
    Optional<Allocation> prospect = inquiry.prospect(job, partition);
    JobTres need =
        prospect
            .map(likely -> JobTres.of(state, job, partition, likely))
            .orElseGet(() -> JobTres.asked(state, job.request(), partition));
    List<String> lines = new ArrayList<>();
    lines.add(
        "idle: %s of %s"
            .formatted(
                Words.number(open.stream().filter(node -> !isBusy(node)).count()),
                Words.count(open.size(), "suitable node")));
    lines.add(
        "free on these nodes: "
            + amounts(
                kind -> left(open, one -> Misfits.count(one.gres(), kind)) - barred(open, kind),
                open.stream().mapToLong(this::freeCpus).sum(),
                need.tres().memoryMiB() == 0 ? -1 : left(open, Resources::memoryMiB)));
    if (inquiry.showsSettings(partition)
        && open.stream().anyMatch(node -> partition.maxCpusPerNode() < node.definition().cpus())) {
      lines.add(
          "partition %s may use %s of each node (MaxCPUsPerNode)"
              .formatted(partition.name().value(), Words.count(partition.maxCpusPerNode(), "CPU")));
    }
    firstToEnd(open).ifPresent(lines::add);
    if (namesOutages) {
      lines.addAll(outOfService());
    }
    Map<GresKind, Long> gres = new HashMap<>();
    GresRequest.of(job.request())
        .needs()
        .forEach(one -> gres.put(one.kind(), one.total(job.request())));
    // without a selection, only the least number of nodes is known
    boolean mayNeedMore =
        prospect.isEmpty()
            && job.request().maxNodes() != need.tres().nodes()
            && need.tres().cpus() > need.tres().nodes();
    String text =
        "The job needs %s on %s, and that much is not free."
            .formatted(
                amounts(
                    gres::get,
                    need.tres().cpus(),
                    need.tres().memoryMiB() == 0 ? -1 : need.tres().memoryMiB()),
                Words.count(need.tres().nodes(), "node") + (mayNeedMore ? " or more" : ""));
    return condition(JobReason.RESOURCES, text).with(lines);
  }

  /** CPUs, the job's kinds of GRES, and memory unless it is negative. */
  private String amounts(ToLongFunction<GresKind> gres, long cpus, long memoryMiB) {
    List<String> parts = new ArrayList<>(List.of(Words.count(cpus, "CPU")));
    if (memoryMiB >= 0) {
      parts.add(Words.memory(memoryMiB) + " of memory");
    }
    for (GresNeed need : GresRequest.of(job.request()).needs()) {
      long count = gres.applyAsLong(need.kind());
      if (count < Integer.MAX_VALUE) {
        parts.add(Words.number(count) + " " + need.kind());
      }
    }
    return String.join(", ", parts);
  }

  /** Without those that the node keeps for its system, or that the partition may not use. */
  private long freeCpus(Node node) {
    Resources taken = Resources.NONE;
    Resources ofPartition = Resources.NONE;
    for (Holding holding : state.holdingsOn(node.name())) {
      taken = taken.plus(holding.taken());
      if (holding.partition().equals(partition.name())) {
        ofPartition = ofPartition.plus(holding.held());
      }
    }
    long free = NodeResources.effectiveCpus(node.definition()) - distinctCpus(node, taken);
    long allowed = inquiry.showsSettings(partition) ? partition.maxCpusPerNode() : NoVal.INFINITE;
    return Math.max(0, Math.min(free, allowed - distinctCpus(node, ofPartition)));
  }

  /** A core counts once, however many jobs share it. */
  private static long distinctCpus(Node node, Resources sum) {
    long ofCores =
        (long) sum.cores().cardinality() * NodeResources.cpusOfKeptCore(node.definition());
    return sum.cores().isEmpty() ? sum.cpus() : Math.min(sum.cpus(), ofCores);
  }

  private long left(List<Node> nodes, ToLongFunction<Resources> amount) {
    long left = 0;
    for (Node node : nodes) {
      long held =
          state.holdingsOn(node.name()).stream().map(Holding::taken).mapToLong(amount).sum();
      left += Math.max(0, amount.applyAsLong(NodeResources.offeredBy(node)) - held);
    }
    return left;
  }

  private long barred(List<Node> nodes, GresKind kind) {
    long barred = 0;
    for (Node node : nodes) {
      Gres held = Holding.gresOf(state.holdingsOn(node.name()));
      barred += Misfits.count(NodeResources.offeredBy(node).gres().barredBy(held), kind);
    }
    return barred;
  }

  private Optional<String> firstToEnd(List<Node> nodes) {
    return nodes.stream()
        .flatMap(node -> state.holdingsOn(node.name()).stream())
        .flatMap(holding -> state.jobs().get(holding.jobId()).stream())
        .filter(other -> JobLifecycle.isRunning(other) && Outcome.hasEnd(inquiry, other))
        .filter(inquiry.visibility::shows)
        .min(Comparator.comparing(Job::endTime))
        .map(other ->
            "job %s of %s %s"
                .formatted(
                    Words.id(other), JobWords.user(other), Outcome.comingEnd(inquiry, other)));
  }
}
