package baton.importer.map.device;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Gres;
import baton.controller.query.WireGres;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.state.SavedNode;
import java.util.HashSet;
import java.util.Set;

/**
 * Nodes with free devices of which slurmctld learns the details only when they register: 22.05
 * saves none. Started with -R, slurmctld would use such a node at once, and start jobs there
 * without the devices that they asked for. It leaves a node alone that is saved as not responding.
 */
public final class UnsavedDevices {
  private final ClusterState state;

  /** A reservation that did not name its nodes gives up those that do not respond, for good. */
  private final Set<NodeName> replaceable = new HashSet<>();

  public UnsavedDevices(ClusterState state) {
    this.state = state;
    state.reservations().values().stream()
        .filter(one -> !Reservations.has(one, ReservationFlag.NAMED_NODES))
        .filter(one -> !Reservations.has(one, ReservationFlag.STATIC))
        .forEach(one -> replaceable.addAll(one.nodes()));
  }

  /** Whether a node is to be saved as not responding. */
  public boolean mustRegisterFirst(Node now, SavedNode saved) {
    if (now.registration().isEmpty()
        || !NodeLifecycle.isAvailable(now)
        || replaceable.contains(now.name())) {
      return false;
    }
    Gres held =
        state.holdingsOn(now.name()).stream()
            .map(holding -> holding.held().gres())
            .reduce(Gres.NONE, Gres::plus);
    return now.gres().stream()
        .filter(gres -> !gres.groups().isEmpty())
        .filter(gres -> held.devices(gres.name()).toBitSet().cardinality() < gres.deviceCount())
        .map(gres -> WireGres.id(gres.name()))
        .anyMatch(id ->
            saved.gresState().stream()
                .noneMatch(one -> one.pluginId() == id && one.topologyCount() > 0));
  }
}
