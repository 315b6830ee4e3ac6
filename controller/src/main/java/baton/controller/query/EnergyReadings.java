package baton.controller.query;

import baton.controller.model.Node;
import baton.controller.model.NodeEnergy;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.AcctGatherEnergy;
import baton.protocol.type.WireTimes;
import java.util.Optional;

/** A node's energy between the wire and the state. Nodes without a sensor store nothing. */
public final class EnergyReadings {
  private static final NodeEnergy NOTHING_MEASURED = NodeEnergy.builder().build();

  private EnergyReadings() {}

  /** What a slurmd reported; empty for the zeros of a node without an energy plugin. */
  public static Optional<NodeEnergy> of(AcctGatherEnergy reported) {
    NodeEnergy energy =
        NodeEnergy.builder()
            .currentWatts(reported.currentWatts())
            .averageWatts(reported.averageWatts())
            .baseJoules(reported.baseConsumedEnergy())
            .consumedJoules(reported.consumedEnergy())
            .previousJoules(reported.previousConsumedEnergy())
            .pollTime(reported.pollTime() > 0 ? WireTimes.instant(reported.pollTime()) : null)
            .build();
    return energy.equals(NOTHING_MEASURED) ? Optional.empty() : Optional.of(energy);
  }

  /** What clients see. The last reading of a node that is off or lost would inflate their sums. */
  public static Optional<AcctGatherEnergy> shown(Node node) {
    NodeEnergy energy = node.energy();
    if (energy == null
        || NodeLifecycle.has(node, NodeFlag.POWERED_DOWN)
        || (NodeLifecycle.isDown(node) && NodeLifecycle.has(node, NodeFlag.NO_RESPOND))) {
      return Optional.empty();
    }
    return Optional.of(
        AcctGatherEnergy.builder()
            .currentWatts(energy.currentWatts())
            .averageWatts(energy.averageWatts())
            .baseConsumedEnergy(energy.baseJoules())
            .consumedEnergy(energy.consumedJoules())
            .previousConsumedEnergy(energy.previousJoules())
            .pollTime(WireTimes.seconds(energy.pollTime()))
            .build());
  }
}
