package baton.importer;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Parameter;
import baton.controller.rules.node.SuspendExclusion;
import baton.importer.read.StateFile;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.state.NodeStateHeader;
import baton.protocol.state.SavedNode;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;

/**
 * The settings that keep nodes from being powered down. scontrol can change them, so slurmctld
 * saves them, and with {@code -R} prefers the saved values, even empty ones.
 *
 * <p>Source: 23.02-26.05 src/slurmctld/node_mgr.c.
 */
final class PowerExceptions {
  private PowerExceptions() {}

  /** The header with the values in force, where the release saves them. */
  static NodeStateHeader exported(NodeStateHeader was, ClusterState state, Release release) {
    if (!Behaviour.POWER_EXCEPTIONS_ARE_SAVED.in(release)) {
      return was;
    }
    return was.toBuilder()
        .suspendExcludedNodes(SuspendExclusion.NODES.packed(state))
        .suspendExcludedPartitions(SuspendExclusion.PARTITIONS.packed(state))
        .suspendExcludedStates(SuspendExclusion.STATES.packed(state))
        .build();
  }

  /** The settings that slurmctld had with another value than slurm.conf. */
  static List<Parameter> imported(
      StateFile<NodeStateHeader, SavedNode> saved, ClusterConfig config) {
    if (saved.header().isEmpty()
        || saved.release().filter(Behaviour.POWER_EXCEPTIONS_ARE_SAVED::in).isEmpty()) {
      return List.of();
    }
    NodeStateHeader header = saved.header().get();
    return SuspendExclusion.overrides(
        config,
        key ->
            switch (key) {
              case NODES -> header.suspendExcludedNodes();
              case PARTITIONS -> header.suspendExcludedPartitions();
              case STATES -> header.suspendExcludedStates();
            });
  }

  /** Names them, since the administrator may expect slurm.conf to apply. */
  static List<Fault> notices(StateFile<NodeStateHeader, SavedNode> saved, ClusterConfig config) {
    return imported(saved, config).stream()
        .map(one ->
            Fault.of(
                StateFormats.NODES.fileName(),
                "slurmctld has %s=%s, which overrides slurm.conf until the next scontrol reconfigure"
                    .formatted(one.name(), one.value())))
        .toList();
  }
}
