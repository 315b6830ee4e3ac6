package baton.controller.rules.fit;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TorusLayout;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.placement.Candidate;
import baton.controller.rules.placement.CountedDemand;
import baton.controller.rules.placement.CountedDemand.IdleNode;
import baton.controller.rules.placement.Misfit;
import baton.controller.rules.placement.NodeCounts;
import baton.controller.rules.placement.Placement;
import baton.controller.rules.placement.PlacementPolicy;
import baton.controller.rules.placement.SmallNodes;
import baton.controller.rules.placement.Supply;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.topology.Topologies;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Whether a switch or block could hold a request, were all nodes idle. */
final class TopologyFit {
  /** Of a list of node counts, so many are tried from the smallest. */
  private static final int MOST_COUNTS = 64;

  private final ClusterState state;
  private final JobRequest request;
  private final Partition partition;
  private final int least;
  private final int most;

  /** Null if no topology binds the request. */
  private final Placement placement;

  private final boolean refusesList;
  private final List<IdleNode> nodes = new ArrayList<>();
  private int nextTrial;
  private Misfit misfit;

  TopologyFit(
      ClusterState state,
      JobRequest request,
      Partition partition,
      List<NodeName> among,
      long least,
      long most) {
    this.state = state;
    this.request = request;
    this.partition = partition;
    this.least = (int) Math.min(Integer.MAX_VALUE, least);
    this.most = (int) Math.min(Integer.MAX_VALUE, most);
    // FitRule.TOPOLOGIES_BIND_JOBS
    boolean sinceV5 = state.facts().format().atLeast(Format.V5);
    this.refusesList =
        sinceV5
            && ArbitraryLayout.isAskedBy(request)
            && new PlacementPolicy(state).refusesList(request, partition);
    boolean isBound = sinceV5 && !(Topologies.of(state, partition) instanceof Topology.Flat);
    this.placement = isBound ? new PlacementPolicy(state).binding(request, partition, among) : null;
    if (placement != null
        && request.segmentSize() > 0
        && Topologies.of(state, partition) instanceof TorusLayout) {
      // Segments may fit some of the nodes, but block each other on all, as the scheduler sees
      // them.
      nextTrial = Integer.MAX_VALUE;
    }
  }

  void add(int place, int cpus) {
    if (placement != null || refusesList) {
      nodes.add(new IdleNode(place, cpus, 0));
    }
  }

  /** Tries only when the nodes have doubled, so all trials together take linear time. */
  boolean sufficesAlready() {
    if (nodes.size() < nextTrial) {
      return false;
    }
    nextTrial = 2 * nodes.size();
    return suffices();
  }

  boolean suffices() {
    if (placement == null && !refusesList) {
      return true;
    }
    nodes.sort(Comparator.comparingInt(IdleNode::index));
    Set<Integer> required = new HashSet<>();
    RequiredNodes.of(request)
        .all()
        .hosts()
        .forEach(host -> required.add(state.order().indexOf(NodeName.of(host))));
    misfit = null;
    if (nodes.size() < least
        || nodes.stream().filter(node -> required.contains(node.index())).count()
            < required.size()) {
      return false;
    }
    if (refusesList) {
      misfit = Misfit.UNSUPPORTED;
      return false;
    }
    NodeCounts listed = NodeCounts.of(request).orElse(null);
    return listed == null
        ? holds(required, least, most)
        : Arrays.stream(listed.between(Math.max(least, fewestForCpus()), most))
            .limit(MOST_COUNTS)
            .anyMatch(count -> holds(required, count, count));
  }

  private int fewestForCpus() {
    return (int)
        Math.min(most, minCpus() / nodes.stream().mapToInt(IdleNode::cpus).max().orElse(1));
  }

  private long minCpus() {
    return request.overcommit() ? 0 : request.minCpus();
  }

  private boolean holds(Set<Integer> required, int minNodes, int maxNodes) {
    Predicate<IntStream> gres = GresRequest.asksForNothing(request) ? null : this::hasGres;
    List<IdleNode> rest = nodes;
    do {
      misfit =
          placement.place(
              new CountedDemand(required, minNodes, maxNodes, minCpus(), gres),
              Supply.of(placement.units(), rest));
      rest =
          misfit != null && misfit.blamesSmallNodes()
              ? SmallNodes.without(rest, Candidate::cpus, required, minNodes)
              : null;
    } while (rest != null);
    return misfit == null;
  }

  private boolean hasGres(IntStream places) {
    Stream<Node> chosen =
        places.mapToObj(place -> state.nodes().require(state.order().names().get(place)));
    return GresFit.suffices(state, request, partition, most, chosen);
  }

  /** The error for a request that the nodes cannot hold, for this or any other cause. */
  SlurmError error() {
    Release release = EmulatedRelease.of(state.config());
    if (suffices() || !Behaviour.TOPOLOGIES_HAVE_THEIR_OWN_ERROR.in(release)) {
      return SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
    }
    if (misfit == Misfit.UNSUPPORTED) {
      return SlurmError.ESLURM_NOT_SUPPORTED;
    }
    boolean blamesTopology =
        misfit == Misfit.IMPOSSIBLE
            || (misfit == Misfit.NO_SWITCH
                && !Behaviour.TOPOLOGIES_EXPLAIN_WAITS.in(release)
                && !Settings.DRAGONFLY.in(state.config()));
    return blamesTopology
        ? SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE
        : SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
  }

  /** True if the job's method obeys --contiguous (FitRule.CONTIGUOUS_JOBS_HAVE_NO_GAPS). */
  boolean isContiguous() {
    return request.contiguous()
        && placement == null
        && state.facts().format().atLeast(Format.V5)
        && new PlacementPolicy(state).method(request, partition, false)
            == PlacementPolicy.Method.CONSECUTIVE;
  }
}
