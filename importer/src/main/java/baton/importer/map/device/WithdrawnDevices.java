package baton.importer.map.device;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.rules.gres.HeldDevices;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.DynamicNodes;
import baton.protocol.state.SavedNode;
import baton.protocol.type.Release;
import java.util.HashSet;
import java.util.Set;

/**
 * Devices that jobs still hold after scontrol or a reconfiguration has changed their node's {@code
 * Gres=}. slurmctld -R prefers the saved text to slurm.conf, and would end these jobs even if
 * slurm.conf has their devices. Without a saved text, it uses slurm.conf.
 */
public final class WithdrawnDevices {
  private final Set<NodeName> nodes = new HashSet<>();

  /**
   * @param release of the slurmctld that is to load
   */
  public WithdrawnDevices(ClusterState state, Release release) {
    state.jobs().values().stream()
        .filter(JobLifecycle::isActive)
        .flatMap(job -> job.allocation().stream())
        .flatMap(held -> held.nodes().stream())
        .forEach(share ->
            state
                .nodes()
                .get(share.node())
                .filter(node -> lacksDevices(node, share, release))
                .ifPresent(node -> nodes.add(node.name())));
  }

  private static boolean lacksDevices(Node node, NodeAllocation share, Release release) {
    return share.gres().stream()
        .anyMatch(held -> !HeldDevices.areIn(node.definition().gres(), held, node.gres(), release));
  }

  /** The record without a text that would end a job. A dynamic node has no other, and keeps it. */
  public SavedNode leftToSlurmConf(Node now, SavedNode saved) {
    return nodes.contains(now.name()) && !DynamicNodes.isDynamic(now.definition())
        ? saved.toBuilder().gres(null).build()
        : saved;
  }
}
