package baton.controller.leader;

import baton.controller.apply.change.Delta;
import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.conf.value.HealthCheck;
import baton.controller.dispatch.Dispatcher;
import baton.controller.dispatch.client.ClientChannel;
import baton.controller.dispatch.client.ClientWatch;
import baton.controller.dispatch.monitor.NodeWatch;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeAccess;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterState;
import baton.controller.replication.state.StateFollower;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.Identity;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnCode;
import baton.protocol.net.client.Delivered;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Longs;
import java.net.InetAddress;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** All that a controller does of itself, driven by hand, with nodes that do at once as told. */
public final class LeaderLoops {
  private final List<Worker> agents = new ArrayList<>();
  private final Dispatcher dispatcher;
  private final SchedulerWorker scheduler;

  public LeaderLoops(ClusterLog log, TimeSource time, Quarantine quarantine) {
    NodeTargets targets =
        new NodeTargets(new LookupCache<>(InetAddress::getByName, time, Runnable::run));
    WakeSignal bell = new WakeSignal();
    ClientChannel clients =
        (host, port, release, message, reader, replyExpected, told) -> told.accept(new Delivered());
    HealthCheck none = new HealthCheck(null, Duration.ZERO, Set.of());
    NodeWatch watch = new NodeWatch(log, new Nodes(), targets, () -> none, time, bell, quarantine);
    dispatcher =
        new Dispatcher(
            new WorkerContext(log, time, quarantine),
            new NodeAccess(
                new Nodes(),
                targets,
                job ->
                    Identity.builder()
                        .userId(job.userId())
                        .groupId(job.groupId())
                        .groupIds(Longs.of(2001))
                        .build()),
            clients,
            (command, environment, limit, told) -> () -> {},
            bell,
            watch::ask);
    scheduler = new SchedulerWorker(log, Scheduler::plan, time, bell, quarantine);
    agents.add(watch);
    agents.add(dispatcher);
    agents.add(scheduler);
    agents.add(new TimerWorker(log, time, ZoneOffset.UTC, bell, quarantine));
    agents.add(new ClientWatch(log, clients, time, bell, quarantine));
  }

  /** Lets them follow the state. */
  public void follow(Consumer<StateFollower<ClusterState, Delta>> feed) {
    feed.accept(dispatcher);
    feed.accept(scheduler);
  }

  /** Lets each do what is due; returns how much that was. */
  public int work() {
    return agents.stream().mapToInt(Worker::doWork).sum();
  }

  private static final class Nodes implements NodeChannel {
    private final Map<MessageType, Long> codes = new HashMap<>();

    Nodes() {
      long over = SlurmError.ESLURMD_KILL_JOB_ALREADY_COMPLETE.wireNumber();
      codes.put(MessageType.REQUEST_TERMINATE_JOB, over);
    }

    @Override
    public void send(NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
      ReturnCode code =
          ReturnCode.builder().returnCode(codes.getOrDefault(message.type(), 0L)).build();
      told.accept(
          node, new Replied(node.release(), MessageType.RESPONSE_SLURM_RC, code, Optional.empty()));
    }

    @Override
    public void sendToAll(
        List<NodeTarget> nodes, Message message, BiConsumer<NodeTarget, SendOutcome> each) {
      nodes.forEach(node -> send(node, message, each));
    }
  }
}
