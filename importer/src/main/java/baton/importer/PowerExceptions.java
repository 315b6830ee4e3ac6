package baton.importer;

import baton.controller.model.ClusterConfig;
import baton.controller.rules.setting.PowerSettings;
import baton.controller.rules.setting.Setting;
import baton.importer.read.StateFile;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.state.NodeStateHeader;
import baton.protocol.state.SavedNode;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * The settings that keep nodes from being powered down. scontrol can change them, so slurmctld
 * saves them, and with {@code -R} prefers the saved values, even empty ones. Baton follows
 * slurm.conf alone.
 *
 * <p>Source: 23.02-26.05 src/slurmctld/node_mgr.c.
 */
final class PowerExceptions {
  private record SavedSetting(Setting<String> key, Function<NodeStateHeader, String> value) {}

  private static final SavedSetting NODES =
      new SavedSetting(PowerSettings.SUSPEND_EXC_NODES, NodeStateHeader::suspendExcludedNodes);
  private static final SavedSetting PARTITIONS =
      new SavedSetting(PowerSettings.SUSPEND_EXC_PARTS, NodeStateHeader::suspendExcludedPartitions);
  private static final SavedSetting STATES =
      new SavedSetting(PowerSettings.SUSPEND_EXC_STATES, NodeStateHeader::suspendExcludedStates);

  private PowerExceptions() {}

  /** The header with the values of slurm.conf, where the release saves them. */
  static NodeStateHeader configured(NodeStateHeader was, ClusterConfig config, Release release) {
    if (!Behaviour.POWER_EXCEPTIONS_ARE_SAVED.in(release)) {
      return was;
    }
    return was.toBuilder()
        .suspendExcludedNodes(configured(NODES, config))
        .suspendExcludedPartitions(configured(PARTITIONS, config))
        .suspendExcludedStates(configured(STATES, config))
        .build();
  }

  /** Null if it is not set. */
  private static String configured(SavedSetting setting, ClusterConfig config) {
    String value = setting.key().in(config);
    return value.isEmpty() ? null : value;
  }

  /** Names each setting that slurmctld had with another value than slurm.conf. */
  static List<Fault> dropped(StateFile<NodeStateHeader, SavedNode> saved, ClusterConfig config) {
    if (saved.header().isEmpty()
        || saved.release().filter(Behaviour.POWER_EXCEPTIONS_ARE_SAVED::in).isEmpty()) {
      return List.of();
    }
    NodeStateHeader header = saved.header().get();
    return List.of(NODES, PARTITIONS, STATES).stream()
        .filter(one -> !value(one, header).equals(one.key().in(config)))
        .map(
            one ->
                Fault.of(
                    StateFormats.NODES.fileName(),
                    "slurmctld has %s=%s, and Baton powers nodes down as slurm.conf says: to keep the value, put it there"
                        .formatted(one.key().name(), value(one, header))))
        .toList();
  }

  private static String value(SavedSetting setting, NodeStateHeader header) {
    return Objects.requireNonNullElse(setting.value().apply(header), "");
  }
}
