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
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * How nodes divide their GPUs into shards or MPS shares. slurmctld needs this from node_state as it
 * loads a job with shares, before the node can register. Without it, 26.05 kills the job.
 */
public final class SharedDevices {
  private static final String GPU = "gpu";

  /** The nodes on which a job has shares, or had them until it ended. */
  private final Set<NodeName> used = new HashSet<>();

  public SharedDevices(ClusterState state) {
    state.jobs().values().stream()
        .flatMap(job -> job.allocation().stream())
        .flatMap(held -> held.nodes().stream())
        .filter(share -> share.gres().stream().anyMatch(one -> GresKind.isShare(one.name())))
        .forEach(share -> used.add(share.node()));
  }

  /** The record with what slurmctld needs to load the jobs with shares of this node. */
  public SavedNode described(Node now, SavedNode was) {
    SavedNode saved = withReported(now, was);
    if (!saved.gresState().isEmpty() || !used.contains(now.name())) {
      return saved;
    }
    // From 23.11, slurmctld crashes on such a job if its node has no saved resource at all.
    long gpus =
        now.gres().stream()
            .filter(one -> GresKind.isGpu(one.name()))
            .mapToLong(NodeGres::count)
            .sum();
    GresNodeState counted =
        GresNodeState.builder().pluginId(WireGres.id(GPU)).available(gpus).build();
    return saved.toBuilder().gresState(List.of(counted)).build();
  }

  /** The record with the devices that the node has reported, if it lacks its shares. */
  private static SavedNode withReported(Node now, SavedNode saved) {
    List<NodeGres> shares = now.gres().stream().filter(SharedDevices::isShare).toList();
    if (now.registration().isEmpty() || shares.stream().allMatch(one -> isIn(saved, one))) {
      return saved;
    }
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
