package baton.controller.sim;

import baton.controller.apply.change.Delta;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.conf.value.HealthCheck;
import baton.controller.dispatch.Dispatcher;
import baton.controller.dispatch.client.ClientWatch;
import baton.controller.dispatch.monitor.NodeWatch;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeAccess;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.WorkerContext;
import baton.controller.leader.SchedulerWorker;
import baton.controller.leader.TimerWorker;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.replication.state.StateFollower;
import baton.controller.scheduler.Scheduler;
import baton.protocol.message.Identity;
import baton.protocol.type.Longs;
import java.net.InetAddress;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The agents of one controller, each called as its runner would: when it is rung, and at times. */
final class Agents {
  private static final long REST = 500 * Timeline.MILLI;
  private static final long LONGEST_WAKING = 2 * Timeline.MILLI;

  private final ControllerLife life;
  private final List<Runner> runners = new ArrayList<>();
  private final NodeWatch watch;

  /** {@code log} is the way to the log that the agents have. */
  Agents(ControllerLife life, ClusterLog log, Consumer<StateFollower<ClusterState, Delta>> follow) {
    this.life = life;
    Quarantine quarantine = life.quarantine();
    ControllerMachine.World world = life.machine().world();
    NodeTargets targets =
        new NodeTargets(new LookupCache<>(InetAddress::getByName, life.clock(), Runnable::run));
    WakeSignal watchBell = new WakeSignal();
    HealthCheck none = new HealthCheck(null, Duration.ZERO, Set.of());
    watch =
        new NodeWatch(
            world.plant().logOf("node-watch", log),
            world.nodeChannel(life),
            targets,
            () -> none,
            life.clock(),
            watchBell,
            quarantine);
    WakeSignal dispatchBell = new WakeSignal();
    Dispatcher dispatcher =
        new Dispatcher(
            new WorkerContext(log, life.clock(), quarantine),
            new NodeAccess(
                world.nodeChannel(life),
                targets,
                job -> {
                  world.moments().lookedUp(life);
                  return Identity.builder()
                      .userId(job.userId())
                      .groupId(job.groupId())
                      .groupIds(Longs.of(job.groupId().value()))
                      .build();
                }),
            world.clientChannel(life),
            world.programs(life),
            dispatchBell,
            watch::ask);
    WakeSignal scheduleBell = new WakeSignal();
    SchedulerWorker scheduler =
        new SchedulerWorker(
            new SlowPlans(log, life),
            world.plant().planner(Scheduler::plan),
            life.clock(),
            scheduleBell,
            quarantine);
    WakeSignal clockBell = new WakeSignal();
    WakeSignal clientBell = new WakeSignal();
    add(watch, watchBell);
    add(dispatcher, dispatchBell);
    add(scheduler, scheduleBell);
    ClusterLog clocks = world.plant().logOf("clock", log);
    add(new TimerWorker(clocks, life.clock(), ZoneOffset.UTC, clockBell, quarantine), clockBell);
    add(
        new ClientWatch(log, world.clientChannel(life), life.clock(), clientBell, quarantine),
        clientBell);
    ClusterLog records = world.plant().logOf("slurmdbd", log);
    world
        .plant()
        .slurmdbd()
        .ifPresent(dbd -> add(new AccountingSender(life, records, dbd), new WakeSignal()));
    follow.accept(dispatcher);
    follow.accept(scheduler);
  }

  private void add(Worker worker, WakeSignal bell) {
    Runner runner = new Runner(worker);
    runners.add(runner);
    bell.connect(runner::ring);
  }

  void start() {
    runners.forEach(Runner::ring);
    life.after(REST, this::start);
  }

  /** A node says that a launch of it came twice. */
  void doubtLaunch(NodeName node, Duration wait) {
    watch.askLater(node, wait);
  }

  /** Calls one agent as long as it finds something to do. */
  private final class Runner {
    private final Worker worker;
    private boolean planned;

    Runner(Worker worker) {
      this.worker = worker;
    }

    void ring() {
      if (!planned) {
        planned = true;
        life.after(life.chance().between(0, LONGEST_WAKING), this::work);
      }
    }

    private void work() {
      planned = false;
      if (worker.doWork() > 0) {
        ring();
      }
    }
  }
}
