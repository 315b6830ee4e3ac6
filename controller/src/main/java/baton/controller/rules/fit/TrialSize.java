package baton.controller.rules.fit;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.topology.BlockLayout;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.topology.Topologies;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The number of nodes that clients show for a pending job. slurmctld selects nodes on trial at
 * submission and at the head of the queue. Baton counts the first idle nodes that would suffice.
 */
public final class TrialSize {
  private TrialSize() {}

  /**
   * Looks at nodes only if the request leaves their number open.
   *
   * @param fewest whether the job takes the start of its range, although it did not ask for that
   * @param earlier the size of the last trial; 0 for none
   * @param available the nodes to select from; if too few are open, empty, and all nodes count
   */
  public static long of(
      ClusterState state,
      JobRequest asked,
      Partition partition,
      boolean fewest,
      long earlier,
      Supplier<Optional<Predicate<NodeName>>> available) {
    JobRequest request = RequiredNodes.covered(state, asked);
    if (partition == null || request.maxNodes() == request.minNodes()) {
      return request.minNodes();
    }
    // a trial that fails at a counted feature selects nothing
    if (countedByFeatures(request) > 0 && available.get().isEmpty()) {
      return Math.max(earlier, request.minNodes());
    }
    long least = Math.max(request.minNodes(), countedByFeatures(request));
    long most = Math.min(partition.maxNodes(), TaskCount.mostNodes(state, request, least));
    most = Math.max(least, request.maxNodes() == 0 ? most : Math.min(most, request.maxNodes()));
    boolean takesMost =
        request.maxNodes() != 0
            && !fewest
            && !(Topologies.of(state, partition) instanceof BlockLayout
                && request.nodeCounts() == null)
            && countedByFeatures(request) == 0
            && request.tresPerJob() == null
            && !RequestFlag.USE_MIN_NODES.isIn(request.bitFlags())
            && !RequestFlag.IMPLICIT_MAX_NODES.isIn(request.bitFlags());
    boolean mayNeedMore =
        request.minCpus() > least * NodeCapacity.cpusPerTask(request)
            || request.tresPerJob() != null;
    if (least == most || !(takesMost || mayNeedMore)) {
      return least;
    }
    JobRequest tried = takesMost ? request.toBuilder().minNodes(most).build() : request;
    // with the raised minimum, a list to choose from would read as nodes to add others to
    RequiredNodes named = RequiredNodes.of(request);
    Predicate<NodeName> isOpen =
        available.get().orElse(node -> true).and(node -> named.allows(node.value()));
    List<NodeName> among = candidates(state, request, partition);
    long found =
        new Feasibility(state)
            .nodesNeeded(
                tried,
                partition,
                ofOneAlternative(state, request, partition, among, isOpen),
                isOpen);
    return Math.max(least, Math.min(most, found));
  }

  /** Under {@code [a|b]}, the nodes of the first alternative that suffices. Otherwise all. */
  private static List<NodeName> ofOneAlternative(
      ClusterState state,
      JobRequest request,
      Partition partition,
      List<NodeName> among,
      Predicate<NodeName> isOpen) {
    Constraints wanted = Constraints.of(request.features());
    for (int i = 0; wanted.wantsOneOfAll() && i < wanted.alternatives(); i++) {
      int alternative = i;
      List<NodeName> alike =
          among.stream()
              .flatMap(name -> state.nodes().get(name).stream())
              .filter(node -> wanted.isOf(alternative, NodeLifecycle.activeFeatures(node)))
              .map(Node::name)
              .filter(isOpen)
              .toList();
      if (new Feasibility(state).check(request, partition, alike) == null) {
        return alike;
      }
    }
    return among;
  }

  /** The partition's nodes, or those of them in a reservation that confines the job. */
  private static List<NodeName> candidates(
      ClusterState state, JobRequest request, Partition partition) {
    return Reservations.namedBy(state.reservations(), request)
        .findFirst()
        .filter(
            one -> !Reservations.hasAny(one, ReservationFlag.FLEXIBLE, ReservationFlag.ANY_NODES))
        .map(one -> one.nodes().stream().filter(node -> state.has(partition.name(), node)).toList())
        .orElse(partition.members());
  }

  private static long countedByFeatures(JobRequest request) {
    return Constraints.of(request.features()).counts().stream()
        .mapToLong(Constraints.Count::nodes)
        .sum();
  }
}
