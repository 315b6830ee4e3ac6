package baton.controller.dispatch.monitor;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeHealthCheck;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.HashSet;
import java.util.Set;

/**
 * The requests of one round of health checks. With health_check_report, they tell each node whether
 * it is in service.
 *
 * <p>Source of the behaviour: 26.05 src/slurmctld/ping_nodes.c.
 */
final class HealthCheckMessages {
  private static final Message PLAIN = Message.empty(MessageType.REQUEST_HEALTH_CHECK);
  private static final Message HEALTHY = report(true);
  private static final Message UNHEALTHY = report(false);

  private final boolean reports;
  private final Set<NodeName> inMaintenance = new HashSet<>();

  HealthCheckMessages(ClusterState state) {
    reports =
        SlurmctldParameters.HEALTH_CHECK_REPORT.in(state.config())
            && Behaviour.KNOWS_HEALTH_CHECK_REPORT.in(EmulatedRelease.of(state.config()));
    if (reports) {
      state.reservations().values().stream()
          .filter(one -> one.begun() && ReservationFlag.MAINTENANCE.isIn(one.flags()))
          .forEach(one -> inMaintenance.addAll(one.nodes()));
    }
  }

  Message to(Node node, Release slurmd) {
    if (!reports || !Behaviour.KNOWS_HEALTH_CHECK_REPORT.in(slurmd)) {
      return PLAIN;
    }
    boolean isOutOfService =
        NodeLifecycle.isDown(node)
            || NodeLifecycle.hasAny(node, NodeFlag.DRAIN, NodeFlag.FAIL)
            || inMaintenance.contains(node.name());
    return isOutOfService ? UNHEALTHY : HEALTHY;
  }

  private static Message report(boolean healthy) {
    return new Message(
        MessageType.REQUEST_NODE_HEALTH_CHECK, NodeHealthCheck.builder().healthy(healthy).build());
  }
}
