package baton.shadow.takeover;

import baton.controller.auth.plugin.Authentication;
import baton.controller.auth.sack.SackSocket;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.SchedulingStatistics;
import baton.protocol.type.JobId;
import baton.shadow.running.RunningController;
import baton.shadow.takeover.host.Heartbeat;
import baton.shadow.takeover.host.SlurmctldLog;
import baton.shadow.takeover.host.SlurmctldProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/** Stops, starts and probes the site's slurmctld. Not thread-safe. */
final class Slurmctld {
  private static final Duration COMMAND_WITHIN = Duration.ofMinutes(5);
  private static final Duration ANSWER_WITHIN = Duration.ofMinutes(1);

  /** Another that was started in vain may have written to the log too. */
  private static final Duration FATAL_WITHIN = Duration.ofSeconds(3);

  private static final long LOOK_MILLIS = 100;

  private static final long ENDS_MILLIS = 10;

  /** By then it has written its pid file, without which a stop command may not find it. */
  private static final Duration STOPPABLE_AFTER = Duration.ofSeconds(2);

  /** A sign of life comes at least so often. */
  private static final Duration HEARTBEAT = Duration.ofSeconds(30);

  private final Site site;
  private final Supplier<RunningController> answers;
  private final Supplier<RunningController> withNodes;
  private final Function<RunningController.Response, Optional<SchedulingStatistics>> statistics;
  private final Function<RunningController.Response, Optional<List<String>>> reservations;
  private final Interruption interruption = new Interruption();
  private boolean dead;

  Slurmctld(Site site) {
    this(
        site,
        () -> RunningController.look(site.conf(), site.release()),
        () -> RunningController.ask(site.conf(), site.release()),
        live -> RunningController.statistics(site.conf(), live),
        live -> RunningController.reservations(site.conf(), live));
  }

  /**
   * @param answers asks the controllers of slurm.conf
   */
  Slurmctld(Site site, Supplier<RunningController> answers) {
    this(site, answers, answers, _ -> Optional.empty(), _ -> Optional.empty());
  }

  Slurmctld(
      Site site,
      Supplier<RunningController> answers,
      Supplier<RunningController> withNodes,
      Function<RunningController.Response, Optional<SchedulingStatistics>> statistics,
      Function<RunningController.Response, Optional<List<String>>> reservations) {
    this.reservations = reservations;
    this.statistics = statistics;
    this.site = site;
    this.answers = answers;
    this.withNodes = withNodes;
  }

  Interruption interruption() {
    return interruption;
  }

  /** Somebody has made certain that it does not run any more. */
  void isDead() {
    dead = true;
  }

  /** That holds for one move: it may be started again after one that came to nothing. */
  void mayLive() {
    dead = false;
  }

  /** How it is stopped, for people. */
  String way() {
    return site.stop().orElse("a shutdown request");
  }

  /**
   * Stops it, also where it does not answer: it may only be busy. What the command says goes where
   * this process's output goes.
   *
   * @return false if its queue for slurmdbd was waited for in vain
   */
  boolean stop() throws IOException, InterruptedException {
    boolean whole = true;
    if (site.stop().isPresent()) {
      Optional<SlurmctldProcess> process = process();
      try {
        stop(site.stop().get());
      } catch (IOException failure) {
        // such as `kill $(cat FILE)`, where nothing runs
        if (!look().isNobodyThere()) {
          throw failure;
        }
      }
      awaitEnd(process);
    } else {
      Optional<RunningController.Response> live = look().live();
      if (live.isPresent()) {
        whole = new DistantSlurmctld(site).end(live.get());
      } else if (!dead) {
        awaitNoHeartbeat();
      }
      dead = false; // it may be started again
    }
    Optional<String> place = answering();
    if (place.isPresent()) {
      throw new IOException("a controller still answers at " + place.get() + " after: " + way());
    }
    restoreSackDirectory();
    return whole;
  }

  /** systemd removes it with slurmctld's unit, and a controller that stands by is not root. */
  private void restoreSackDirectory() {
    try {
      if (Authentication.servesSack(site.conf())) {
        SackSocket.prepareDirectory(site.conf().slurmUser().uid());
      }
    } catch (IOException readOnly) {
      // no reason to stop the move: the controller warns that it cannot listen
    }
  }

  /**
   * Stops one that may still be starting. It forgets a signal that comes before it is up, serves
   * on, and is killed without saving what it accepted. So it is asked again as soon as it answers.
   */
  void stopStarting() throws IOException, InterruptedException {
    stopStarting(new DistantSlurmctld(site)::ask);
  }

  /** Asks a slurmctld that answers to end. */
  @FunctionalInterface
  interface Shutdown {
    void ask(RunningController.Response live) throws IOException;
  }

  void stopStarting(Shutdown shutdown) throws IOException, InterruptedException {
    if (site.stop().isEmpty() || answering().isPresent()) {
      stop();
      return;
    }
    AtomicBoolean stopped = new AtomicBoolean();
    Thread asker = new Thread(() -> askUntil(stopped, shutdown), "slurmctld-shutdown");
    asker.setDaemon(true);
    asker.start();
    try {
      stop();
    } finally {
      stopped.set(true);
      asker.join(); // whoever answers later is one of the controllers
    }
  }

  private void askUntil(AtomicBoolean stopped, Shutdown shutdown) {
    while (!stopped.get()) {
      try {
        Optional<RunningController.Response> live = look().live();
        if (live.isPresent()) {
          shutdown.ask(live.get());
          return;
        }
      } catch (IOException notYet) {
        // it is asked again, unless it has ended meanwhile
      }
      LockSupport.parkNanos(Duration.ofMillis(LOOK_MILLIS).toNanos());
    }
  }

  private static void stop(String command) throws IOException, InterruptedException {
    Optional<SlurmctldUnit> unit = SlurmctldUnit.of(command, "systemctl", SlurmctldUnit.DROP_INS);
    if (unit.isPresent()) {
      unit.get().stop(Slurmctld::run);
    } else {
      run(new ProcessBuilder("/bin/sh", "-c", command));
    }
  }

  /** The one that runs here, if it has left its number. */
  private Optional<SlurmctldProcess> process() {
    String file = site.conf().values().text("SlurmctldPidFile", site.release());
    return SlurmctldProcess.of(Path.of(file));
  }

  /** It closes its port first and saves its state last; the command may not wait for that. */
  private static void awaitEnd(Optional<SlurmctldProcess> process)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + COMMAND_WITHIN.toNanos();
    while (process.filter(SlurmctldProcess::runs).isPresent()) {
      if (System.nanoTime() - end > 0) {
        throw new IOException("slurmctld is still running as process " + process.get().pid());
      }
      Thread.sleep(ENDS_MILLIS);
    }
  }

  /** Who is silent on another host may be alive, and go on when it is taken for dead. */
  private void awaitNoHeartbeat() throws IOException, InterruptedException {
    Optional<Instant> last = Heartbeat.last(site.state());
    Thread.sleep(beatsWithin(site).toMillis());
    if (last.isEmpty() || !Heartbeat.last(site.state()).equals(last)) {
      throw new IOException(
          "slurmctld does not answer, but "
              + (last.isEmpty()
                  ? "it may still be running: " + site.state() + " has no heartbeat"
                  : "it is still running: it updates its heartbeat file"));
    }
  }

  /** One that lives writes its heartbeat anew in this time. */
  static Duration beatsWithin(Site site) {
    Duration quarter = site.conf().slurmctldTimeout().dividedBy(4);
    return (quarter.compareTo(HEARTBEAT) < 0 ? quarter : HEARTBEAT).plusSeconds(2);
  }

  /** What becomes of it when a move has failed, for people. */
  String again() {
    return site.start().isPresent()
        ? "which runs again"
        : "which you must restart on its host if it has exited";
  }

  /** Whether it goes on with all that it is given, not with the partitions of slurm.conf. */
  boolean keepsAll() throws InterruptedException {
    return site.start().isPresent()
        && site.canKeepAll()
        && new StartCommand(site.start().get(), Slurmctld::run).keepsAll();
  }

  /**
   * Starts it, and waits until it answers; does nothing where that is left to others.
   *
   * @throws IOException if it does not, with what it says itself
   */
  void start() throws IOException, InterruptedException {
    if (site.start().isEmpty()) {
      return;
    }
    String start = site.start().get();
    SlurmctldLog log = SlurmctldLog.from(site.conf(), site.release());
    try {
      StartCommand command =
          new StartCommand(start, site.ownUnits() ? this::runUntilInterrupted : Slurmctld::run);
      if (site.canKeepAll()) {
        command.run();
      } else {
        command.runPlain();
      }
    } catch (IOException failure) {
      throw new IOException(
          "slurmctld does not start: " + failure.getMessage() + ". " + log.end(), failure);
    }
    long began = System.nanoTime();
    Duration patience = ANSWER_WITHIN;
    while (answering().isEmpty()) {
      if (patience.equals(ANSWER_WITHIN) && log.isFatal()) {
        patience = Duration.ofNanos(System.nanoTime() - began).plus(FATAL_WITHIN);
      }
      if (System.nanoTime() - began > patience.toNanos()) {
        throw new IOException(
            "slurmctld does not answer %d s after: %s. %s"
                .formatted(patience.toSeconds(), start, log.end()));
      }
      if (System.nanoTime() - began > STOPPABLE_AFTER.toNanos()) {
        interruption.check();
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /** Where a controller of slurm.conf answers; empty if none does. */
  Optional<String> answering() {
    return look().live().map(RunningController.Response::place);
  }

  /** The id that it would give next; empty if it does not answer. */
  Optional<JobId> nextJobId() {
    return look()
        .live()
        .flatMap(RunningController.Response::configuration)
        .map(ClusterConfiguration::nextJobId);
  }

  /** What all controllers of slurm.conf answer. */
  RunningController look() {
    return answers.get();
  }

  /** What sdiag would show; empty if it does not tell. */
  Optional<SchedulingStatistics> statistics(RunningController.Response live) {
    return statistics.apply(live);
  }

  /** The names of its reservations; empty if it does not tell. */
  Optional<List<String>> reservations() {
    return look().live().flatMap(reservations);
  }

  /** Its nodes as it shows them now; empty if it does not tell. */
  Optional<NodeInfoResponse> nodes() {
    return withNodes.get().nodes();
  }

  private static void run(ProcessBuilder command) throws IOException, InterruptedException {
    run(command, () -> {});
  }

  /** For systemd: what it starts still it stops when it is told to. */
  private void runUntilInterrupted(ProcessBuilder command)
      throws IOException, InterruptedException {
    run(command, interruption::check);
  }

  /** Whether to wait on. */
  @FunctionalInterface
  private interface Check {
    void goOn() throws IOException;
  }

  private static void run(ProcessBuilder command, Check check)
      throws IOException, InterruptedException {
    String line = command.command().getLast();
    Process process = command.command(deafToTerminal(command.command())).inheritIO().start();
    long end = System.nanoTime() + COMMAND_WITHIN.toNanos();
    while (!process.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
      if (System.nanoTime() - end > 0) {
        process.destroy();
        throw new IOException(
            "command did not finish within " + COMMAND_WITHIN.toMinutes() + " minutes: " + line);
      }
      check.goOn();
    }
    if (process.exitValue() != 0) {
      throw new IOException("exit code " + process.exitValue() + " from command: " + line);
    }
  }

  /** Ctrl-C is for this process, which finds a way out; a stop cut short would leave it unknown. */
  private static List<String> deafToTerminal(List<String> command) {
    List<String> all = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "sh"));
    all.addAll(command);
    return all;
  }

  /** Without the first host's address a controller that runs there would seem to be silent. */
  static void requireAddress(RunningController seen) throws MigrationRefused {
    requireAddresses(seen.answers().stream().limit(1).toList());
  }

  static void requireAddresses(List<RunningController.Response> hosts) throws MigrationRefused {
    for (RunningController.Response host : hosts) {
      if (host.address().isUnresolved()) {
        throw new MigrationRefused(
            "this host cannot look up SlurmctldHost "
                + host.address().getHostString()
                + ", so it cannot check what runs there. Check DNS or /etc/hosts, or remove the"
                + " host from slurm.conf if it no longer exists. Then run this command again");
      }
    }
  }
}
