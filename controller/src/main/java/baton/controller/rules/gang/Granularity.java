package baton.controller.rules.gang;

import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Behaviour;
import java.util.BitSet;

/** The resource that two jobs cannot use in the same time slice. */
public enum Granularity {
  NODE,
  SOCKET,
  CORE,
  /** Tasks are not bound to cores, so only the number of CPUs matters. */
  CPU;

  /** The granularity of a partition's jobs; that of the cluster for a null partition. */
  public static Granularity of(ClusterConfig config, Partition partition) {
    int parameters =
        partition == null
            ? config.selectTypeParameters()
            : SelectPlugin.parameters(config, partition);
    if (SelectTypeParameter.CR_CORE.isIn(parameters)) {
      return CORE;
    }
    if (SelectTypeParameter.CR_CPU.isIn(parameters)) {
      boolean byCore =
          Settings.HAS_TASK_PLUGIN.in(config)
              || Behaviour.GANG_NEVER_COUNTS_CPUS.in(EmulatedRelease.of(config));
      return byCore ? CORE : CPU;
    }
    return SelectTypeParameter.CR_SOCKET.isIn(parameters) ? SOCKET : NODE;
  }

  /** True if a job cannot run beside others, which together use {@code busy} of the node. */
  public boolean conflicts(NodeDefinition node, Resources own, Resources busy) {
    return this == CPU
        ? busy.cpus() > 0 && own.cpus() + busy.cpus() > node.cpus()
        : mayConflict(node, own, busy);
  }

  /** False if one job never affects another, whatever else runs on the node. */
  public boolean mayConflict(NodeDefinition node, Resources own, Resources other) {
    return switch (this) {
      case NODE, CPU -> other.cpus() > 0;
      case SOCKET -> sockets(node, own).intersects(sockets(node, other));
      case CORE -> own.cores().intersects(other.cores());
    };
  }

  private static BitSet sockets(NodeDefinition node, Resources held) {
    BitSet sockets = new BitSet();
    held.cores().indices().forEach(core -> sockets.set(core / node.coresPerSocket()));
    return sockets;
  }
}
