package baton.controller.main;

import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.clock.WorkerRunner;
import baton.controller.conf.SystemGroups;
import baton.controller.dispatch.Dispatcher;
import baton.controller.dispatch.client.ClientChannel;
import baton.controller.dispatch.client.ClientWatch;
import baton.controller.dispatch.credential.NameService;
import baton.controller.dispatch.jobcomp.CompletedJobs;
import baton.controller.dispatch.jobcomp.JobCompAgent;
import baton.controller.dispatch.jobcomp.JobCompSinks;
import baton.controller.dispatch.jobcomp.SinkHost;
import baton.controller.dispatch.monitor.EnergyPoll;
import baton.controller.dispatch.monitor.NodeWatch;
import baton.controller.dispatch.node.NodeAccess;
import baton.controller.dispatch.script.PrimaryPrograms;
import baton.controller.dispatch.script.ProcessScripts;
import baton.controller.dispatch.script.ScriptRunner;
import baton.controller.fault.Quarantine;
import baton.controller.host.PrivateFiles;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.WorkerContext;
import baton.controller.leader.GroupWatch;
import baton.controller.leader.SchedulerWorker;
import baton.controller.leader.TimerWorker;
import baton.controller.lua.LuaHost;
import baton.controller.process.OwnSession;
import baton.controller.scheduler.Scheduler;
import baton.controller.startup.LoadedConfiguration;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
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
final class LeaderWorkers implements AutoCloseable {
  private static final Duration REST = Duration.ofMillis(200);
  private static final long IDLE_SECONDS = 10;

  private final Quarantine quarantine;
  private final Deque<WorkerRunner> runners = new ArrayDeque<>();
  private final ThreadPoolExecutor scripts = scriptThreads();
  private final NodeWatch watch;
  private final Dispatcher dispatcher;
  private final SchedulerWorker scheduler;
  private final TimerWorker clock;
  private final JobCompAgent jobComp;

  /** Starts them all; they rest while this controller does not lead. */
  LeaderWorkers(
      LoadedConfiguration configuration,
      WorkerContext context,
      NodeAccess nodes,
      ClientChannel clients,
      Path data) {
    this.quarantine = context.quarantine();
    ClusterLog log = context.log();
    TimeSource time = context.time();
    WakeSignal watchBell = new WakeSignal();
    watch =
        new NodeWatch(
            log,
            nodes.channel(),
            nodes.targets(),
            () -> configuration.conf().healthCheck(),
            time,
            watchBell,
            quarantine);
    ScriptRunner programs =
        new ProcessScripts(scripts, configuration.conf().file(), LeaderWorkers::startSiteProgram);
    WakeSignal dispatchBell = new WakeSignal();
    dispatcher = new Dispatcher(context, nodes, clients, programs, dispatchBell, watch::ask);
    WakeSignal scheduleBell = new WakeSignal();
    scheduler = new SchedulerWorker(log, Scheduler::plan, time, scheduleBell, quarantine);
    GroupWatch groups =
        new GroupWatch(
            log,
            new SystemGroups(),
            () -> configuration.conf().groupUpdates(),
            SystemGroups::changed,
            time,
            quarantine);
    WakeSignal clockBell = new WakeSignal();
    WakeSignal clientBell = new WakeSignal();
    run(watch, watchBell);
    run(dispatcher, dispatchBell);
    run(scheduler, scheduleBell);
    clock = new TimerWorker(log, time, ZoneId.systemDefault(), clockBell, quarantine);
    run(clock, clockBell);
    run(new ClientWatch(log, clients, time, clientBell, quarantine), clientBell);
    run(groups, new WakeSignal());
    run(new EnergyPoll(context, nodes.channel(), nodes.targets()));
    run(new PrimaryPrograms(log::state, log::isLeader, programs, time));
    jobComp =
        new JobCompAgent(
            context,
            sinks(configuration, context, data)::of,
            new CompletedJobs(log, new NameService(time))::of,
            Background.threads("jobcomp-sink"));
    run(jobComp);
  }

  private JobCompSinks sinks(LoadedConfiguration configuration, WorkerContext context, Path data) {
    Path slurmConf = configuration.conf().file();
    return new JobCompSinks(
        new ProcessScripts(
            scripts, slurmConf, program -> startSiteProgram(program.directory(new File("/tmp")))),
        context,
        new SinkHost(
            configuration::secret,
            LeaderWorkers::startSiteProgram,
            LuaHost.of(slurmConf, data, PrivateFiles::start)));
  }

  private static Process startSiteProgram(ProcessBuilder program) throws IOException {
    return PrivateFiles.start(OwnSession.of(program));
  }

  private void run(Worker worker, WakeSignal bell) {
    bell.connect(run(worker)::wakeUp);
  }

  /** Runs one more on a thread of its own, until all are closed. */
  WorkerRunner run(Worker worker) {
    WorkerRunner runner = new WorkerRunner(worker, REST, quarantine);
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

  JobCompAgent jobComp() {
    return jobComp;
  }

  TimerWorker clock() {
    return clock;
  }

  SchedulerWorker scheduler() {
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
