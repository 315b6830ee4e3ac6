package baton.importer.unsupported;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.setting.PowerSettings;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.List;

/** Nodes that would not respond, so Baton would set them down and end their jobs. */
public final class UnsupportedNodes {
  private static final long OFF =
      NodeFlag.POWERED_DOWN.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.POWERING_UP.bit()
          | NodeFlag.POWER_DOWN.bit();

  private UnsupportedNodes() {}

  /** Names those that would be set down at once, with what the administrator can do. */
  public static List<Fault> lost(ClusterState state) {
    boolean poweredByHand =
        Behaviour.POWER_BY_HAND_NEEDS_NO_SUSPEND_TIME.in(EmulatedRelease.of(state.config()))
            && !PowerSettings.RESUME_PROGRAM.in(state.config()).isEmpty()
            && PowerSaving.of(state).isEmpty();
    List<Fault> faults = new ArrayList<>();
    for (Node node : state.nodes().values()) {
      if (NodeLifecycle.has(node, NodeFlag.EXTERNAL)) {
        faults.add(fault(node, "is EXTERNAL, and Baton needs a slurmd on every node: delete it"));
      } else if (poweredByHand && NodeLifecycle.hasAny(node, OFF)) {
        faults.add(
            fault(
                node,
                "was powered down by hand, and Baton powers nodes up only with both SuspendProgram"
                    + " and ResumeProgram: set them"));
      }
    }
    return faults;
  }

  private static Fault fault(Node node, String what) {
    return Fault.of(StateFormats.NODES.fileName(), "node " + node.name() + " " + what);
  }
}
