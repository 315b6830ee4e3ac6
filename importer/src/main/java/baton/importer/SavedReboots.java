package baton.importer;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.type.NoVal;
import java.util.function.Consumer;

/** Reboots requested from slurmctld that Baton cannot complete. */
final class SavedReboots {
  private SavedReboots() {}

  /**
   * The state without requests of {@code scontrol reboot}. After slurmctld's death a node that
   * looks idle may run a job that was not saved.
   */
  static ClusterState withoutRequests(ClusterState state, Consumer<Fault> changes) {
    ClusterState next = state;
    for (Node node : state.nodes().values()) {
      if (NodeLifecycle.has(node, NodeFlag.REBOOT_REQUESTED)) {
        long flags = node.flags() & ~NodeFlag.REBOOT_REQUESTED.bit();
        next = next.with(node.toBuilder().flags(flags).nextState(NoVal.NO_VAL).build());
        changes.accept(
            Fault.of(
                StateFormats.NODES.fileName(),
                "node "
                    + node.name()
                    + " will not get its requested reboot"
                    + (NodeLifecycle.has(node, NodeFlag.DRAIN) ? "; it stays drained" : "")));
      }
    }
    return next;
  }
}
