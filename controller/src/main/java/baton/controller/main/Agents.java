package baton.controller.main;

import baton.controller.clock.Agent;
import baton.controller.clock.AgentRunner;
import baton.controller.clock.Doorbell;
import baton.controller.clock.TimeSource;
import baton.controller.conf.SystemGroups;
import baton.controller.dispatch.Dispatcher;
import baton.controller.dispatch.client.ClientChannel;
import baton.controller.dispatch.client.ClientWatch;
import baton.controller.dispatch.credential.JobOwners;
import baton.controller.dispatch.node.NodeChannel;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.dispatch.node.NodeWatch;
import baton.controller.dispatch.script.ProcessScripts;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ReplicatorLog;
import baton.controller.leader.ClockAgent;
import baton.controller.leader.GroupWatch;
import baton.controller.leader.SchedulerAgent;
import baton.controller.scheduler.Scheduler;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * What a controller that leads does of itself: it plans, sends, looks after nodes and clients, and
 * tells the time. Each agent has a thread.
 */
final class Agents implements AutoCloseable {
  private static final Duration REST = Duration.ofMillis(200);
  private static final long IDLE_SECONDS = 10;

  private final Quarantine quarantine;
  private final Deque<AgentRunner> runners = new ArrayDeque<>();
  private final ThreadPoolExecutor scripts = scriptThreads();
  private final NodeWatch watch;
  private final Dispatcher dispatcher;
  private final SchedulerAgent scheduler;
  private final ClockAgent clock;

  /** Starts them all; they rest while this controller does not lead. */
  Agents(
      LoadedConfiguration configuration,
      ReplicatorLog log,
      NodeChannel nodes,
      ClientChannel clients,
      NodeTargets targets,
      JobOwners owners,
      TimeSource time,
      Quarantine quarantine) {
    this.quarantine = quarantine;
    Doorbell watchBell = new Doorbell();
    watch =
        new NodeWatch(
            log,
            nodes,
            targets,
            () -> configuration.conf().healthCheck(),
            time,
            watchBell,
            quarantine);
    Doorbell dispatchBell = new Doorbell();
    dispatcher =
        new Dispatcher(
            log,
            nodes,
            clients,
            targets,
            owners,
            new ProcessScripts(scripts, configuration.conf().file(), PrivateData::start),
            time,
            dispatchBell,
            watch::ask,
            quarantine);
    Doorbell scheduleBell = new Doorbell();
    scheduler = new SchedulerAgent(log, Scheduler::plan, time, scheduleBell, quarantine);
    GroupWatch groups =
        new GroupWatch(
            log,
            new SystemGroups(),
            () -> configuration.conf().groupUpdates(),
            SystemGroups::changed,
            time,
            quarantine);
    Doorbell clockBell = new Doorbell();
    Doorbell clientBell = new Doorbell();
    run(watch, watchBell);
    run(dispatcher, dispatchBell);
    run(scheduler, scheduleBell);
    clock = new ClockAgent(log, time, ZoneId.systemDefault(), clockBell, quarantine);
    run(clock, clockBell);
    run(new ClientWatch(log, clients, time, clientBell, quarantine), clientBell);
    run(groups, new Doorbell());
  }

  private void run(Agent agent, Doorbell bell) {
    bell.connect(run(agent)::wakeUp);
  }

  /** Runs one more on a thread of its own, until all are closed. */
  AgentRunner run(Agent agent) {
    AgentRunner runner = new AgentRunner(agent, REST, quarantine);
    runner.start();
    runners.push(runner);
    return runner;
  }

  /** Programs run each on a thread of its own. The dispatcher bounds how many run at once. */
  private static ThreadPoolExecutor scriptThreads() {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        work -> {
          Thread thread = new Thread(work, "script");
          thread.setDaemon(true);
          return thread;
        });
  }

  NodeWatch watch() {
    return watch;
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  ClockAgent clock() {
    return clock;
  }

  SchedulerAgent scheduler() {
    return scheduler;
  }

  /** Stops them in the reverse order, and then what they had running. */
  @Override
  public void close() {
    while (!runners.isEmpty()) {
      runners.pop().close();
    }
    scripts.shutdownNow();
  }
}
