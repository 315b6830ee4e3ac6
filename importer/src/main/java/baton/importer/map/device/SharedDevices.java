package baton.importer.map.device;

import baton.controller.model.ClusterState;
import baton.controller.model.GresGroup;
import baton.controller.model.Node;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.resource.GresKind;
import baton.controller.query.WireGres;
import baton.protocol.state.GresNodeState;
import baton.protocol.state.GresTopology;
import baton.protocol.state.SavedNode;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How nodes divide their GPUs into shards or MPS shares. slurmctld needs this from node_state as it
 * loads a job with shares, before the node can register. Without it, 26.05 kills the job.
 */
public final class SharedDevices {
  private static final String GPU = "gpu";
  private static final Set<Long> SHARES = Set.of(WireGres.id("shard"), WireGres.id("mps"));

  /** The nodes on which a job has shares, or had them until it ended. */
  private final Set<NodeName> used = new HashSet<>();

  private final boolean readsLayouts;

  /**
   * @param release of the slurmctld that is to load
   */
  public SharedDevices(ClusterState state, Release release) {
    readsLayouts = Behaviour.GRES_SHARES_ARE_SHOWN.in(release);
    state.jobs().values().stream()
        .flatMap(job -> job.allocation().stream())
        .flatMap(held -> held.nodes().stream())
        .filter(share -> share.gres().stream().anyMatch(one -> GresKind.isShare(one.name())))
        .forEach(share -> used.add(share.node()));
  }

  /** The record with what slurmctld needs to load the jobs with shares of this node. */
  public SavedNode described(Node now, SavedNode was) {
    SavedNode saved = lacksShares(now, was) ? withDevices(now, was) : was;
    if (!readsLayouts || !used.contains(now.name())) {
      return saved;
    }
    // slurmctld crashes on such a job if its node has a record of shares without their layout, or
    // no saved resource at all.
    List<GresNodeState> kept =
        saved.gresState().stream()
            .filter(one -> !SHARES.contains(one.pluginId()) || one.topologyCount() > 0)
            .toList();
    return saved.toBuilder().gresState(kept.isEmpty() ? List.of(gpuCount(now)) : kept).build();
  }

  private static GresNodeState gpuCount(Node now) {
    long gpus =
        now.gres().stream()
            .filter(one -> GresKind.isGpu(one.name()))
            .mapToLong(NodeGres::count)
            .sum();
    return GresNodeState.builder().pluginId(WireGres.id(GPU)).available(gpus).build();
  }

  /** Baton only assumes an unheard node's devices, so they count only if a job needs some. */
  private boolean lacksShares(Node now, SavedNode saved) {
    Stream<NodeGres> shares = now.gres().stream().filter(SharedDevices::isShare);
    return now.registration().isEmpty()
        ? used.contains(now.name()) && shares.anyMatch(one -> !hasLayout(saved, one))
        : shares.anyMatch(one -> !isIn(saved, one));
  }

  /** The record with the GPUs and shares that Baton knows of the node. */
  private static SavedNode withDevices(Node now, SavedNode saved) {
    List<GresNodeState> all = new ArrayList<>(saved.gresState());
    for (NodeGres gres : now.gres()) {
      if (isShare(gres) || GresKind.isGpu(gres.name())) {
        all.removeIf(one -> one.pluginId() == WireGres.id(gres.name()));
        all.add(of(gres));
      }
    }
    return saved.toBuilder().gresState(all).build();
  }

  private static boolean isShare(NodeGres gres) {
    return GresKind.isShare(gres.name()) && !gres.groups().isEmpty();
  }

  private static boolean hasLayout(SavedNode saved, NodeGres gres) {
    return saved.gresState().stream()
        .anyMatch(one -> one.pluginId() == WireGres.id(gres.name()) && one.topologyCount() > 0);
  }

  private static boolean isIn(SavedNode saved, NodeGres gres) {
    GresNodeState now = of(gres);
    return saved.gresState().stream()
        .filter(one -> one.pluginId() == now.pluginId())
        .anyMatch(one -> one.topologyAvailable().equals(now.topologyAvailable()));
  }

  /** slurmctld counts what is in use from the jobs. */
  private static GresNodeState of(NodeGres gres) {
    List<GresGroup> groups = gres.groups();
    List<String> types = groups.stream().map(GresGroup::type).toList();
    return GresNodeState.builder()
        .pluginId(WireGres.id(gres.name()))
        .configFlags(gres.flags())
        .available(gres.count())
        .bitCount((int) gres.deviceCount())
        .topologyCount(groups.size())
        .topology(
            groups.stream()
                .map(
                    one -> GresTopology.builder().cores(one.cores()).devices(one.devices()).build())
                .toList())
        .topologyAllocated(Longs.owning(new long[groups.size()]))
        .topologyAvailable(Longs.copyOf(groups.stream().map(GresGroup::count).toList()))
        .topologyTypeIds(Longs.copyOf(types.stream().map(WireGres::id).toList()))
        .topologyTypeNames(types)
        .build();
  }
}
