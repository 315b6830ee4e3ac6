package baton.controller.dispatch.monitor;

import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodesResponded;
import baton.controller.dispatch.node.GuardedNodeChannel;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.EnergyReadings;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.setting.Settings;
import baton.protocol.message.AcctGatherNodeResponse;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Asks the nodes for their energy use every AcctGatherNodeFreq, on the leader. Only readings that
 * have changed enter the log. Nodes that do not answer are left to {@link NodeWatch}.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/ping_nodes.c.
 */
public final class EnergyPoll implements Worker {
  private static final String TASK = "reading the energy of node";
  private static final long NOT_TO_BE_ASKED =
      NodeWatch.NOT_TO_BE_ASKED | NodeFlag.NO_RESPOND.bit() | NodeFlag.INVALID_REGISTRATION.bit();

  private final ClusterLog log;
  private final TimeSource time;
  private final Quarantine quarantine;
  private final NodeChannel channel;
  private final NodeTargets targets;
  private final Submitter submitter;
  private final Set<NodeName> underWay = new HashSet<>();
  private final List<NodeResponse> readings = new ArrayList<>();
  private long askedNanos;

  public EnergyPoll(WorkerContext context, NodeChannel channel, NodeTargets targets) {
    this.log = context.log();
    this.time = context.time();
    this.quarantine = context.quarantine();
    this.channel = new GuardedNodeChannel(channel, quarantine);
    this.targets = targets;
    // Answers wake nobody: those that arrive during one rest share a command.
    this.submitter = new Submitter(log, new WakeSignal());
    this.askedNanos = time.monotonicNanos();
  }

  @Override
  public String roleName() {
    return "energy-poll";
  }

  @Override
  public int doWork() {
    submitter.takeUp();
    if (log.isLeader()) {
      commitReadings();
      askIfDue(log.state());
    }
    readings.clear();
    return 0;
  }

  private void askIfDue(ClusterState state) {
    Duration interval = Settings.ACCT_GATHER_NODE_FREQ.in(state.config());
    long now = time.monotonicNanos();
    if (interval.isZero() || now - askedNanos < interval.toNanos()) {
      return;
    }
    askedNanos = now;
    List<NodeTarget> nodes = new ArrayList<>();
    quarantine.each(
        TASK,
        state.nodes().values(),
        Node::name,
        node -> {
          if (!node.registration().isEmpty() && !NodeLifecycle.hasAny(node, NOT_TO_BE_ASKED)) {
            targets
                .target(state, node.name())
                .filter(found -> underWay.add(node.name()))
                .ifPresent(nodes::add);
          }
        });
    if (!nodes.isEmpty()) {
      channel.sendToAll(
          nodes,
          Message.empty(MessageType.REQUEST_ACCT_GATHER_UPDATE),
          (node, outcome) -> submitter.post(() -> answered(NodeName.of(node.name()), outcome)));
    }
  }

  private void answered(NodeName name, SendOutcome outcome) {
    underWay.remove(name);
    if (outcome instanceof Replied reply
        && reply.body() instanceof AcctGatherNodeResponse response
        && !response.sensors().isEmpty()) {
      // slurmd sends the sum of its sensors as the only one
      EnergyReadings.of(response.sensors().get(0))
          .filter(energy ->
              !log.state().nodes().get(name).map(Node::energy).equals(Optional.of(energy)))
          .map(energy -> NodeResponse.builder().node(name).energy(energy).build())
          .ifPresent(readings::add);
    }
  }

  private void commitReadings() {
    if (!readings.isEmpty()) {
      submitter.submitAll(
          List.copyOf(readings),
          NodeResponse::node,
          part -> NodesResponded.builder().time(log.now()).nodes(part).build(),
          (part, committed) -> {},
          (one, why) -> quarantine.failed(TASK, one.node(), null, why));
    }
  }
}
