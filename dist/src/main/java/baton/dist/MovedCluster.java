package baton.dist;

import baton.controller.access.RunningControllers;
import baton.controller.auth.plugin.Authentication;
import baton.controller.conf.SlurmConf;
import baton.controller.host.Privileges;
import baton.controller.host.StartRefused;
import baton.controller.replication.control.GroupClient;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.identity.Trust;
import baton.dist.console.ExitCode;
import baton.dist.console.Json;
import baton.dist.console.Signals;
import baton.dist.host.BootUnits;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.protocol.type.Release;
import baton.shadow.running.RunningController;
import baton.shadow.takeover.Interruption;
import baton.shadow.takeover.Interruption.Runner;
import baton.shadow.takeover.Migration;
import baton.shadow.takeover.MigrationRefused;
import baton.shadow.takeover.Rehearsal;
import baton.shadow.takeover.Site;
import baton.shadow.takeover.SlurmctldRelease;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What {@code baton takeover} and {@code baton handback} have in common. */
final class MovedCluster {
  /** There while systemd runs this host. */
  private static final Path SYSTEMD = Path.of("/run/systemd/system");

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private GroupAccess access;

  @Option(
      names = "--state",
      paramLabel = "DIR",
      description = "The StateSaveLocation, if it is not where slurm.conf says.")
  private Path state;

  @Option(
      names = "--slurm-release",
      paramLabel = "RELEASE",
      description = {
        "The release of the cluster's slurmctld, such as 24.11.",
        "Default: detected from slurmctld or its saved state."
      })
  private String slurmRelease;

  @Option(
      names = "--stop",
      paramLabel = "COMMAND",
      description = {
        "Command that stops slurmctld and waits until it has exited.",
        "Default: systemctl stop slurmctld."
      })
  private String stop;

  @Option(
      names = "--start",
      paramLabel = "COMMAND",
      description = {
        "Command that starts slurmctld; default: systemctl start slurmctld.",
        "$SLURMCTLD_OPTIONS in it expands to -R, which keeps partitions and settings made with"
            + " scontrol. The systemd unit and a plain slurmctld get -R automatically."
      })
  private String start;

  @Option(
      names = "--dry-run",
      description = "Check slurmctld and Baton, and print what would be done.")
  private boolean dryRun;

  /** One of the two directions. */
  @FunctionalInterface
  interface Direction {
    void go(Migration move, boolean dryRun)
        throws IOException, MigrationRefused, InterruptedException;
  }

  /** Moves it to the controllers; returns the exit code. */
  int takeOver(Direction direction) throws InterruptedException {
    return isLed()
        ? on(this::running, withCommands(direction, Runner.CONTROLLERS))
        : ExitCode.FAILED;
  }

  /** Moves it back; returns the exit code. */
  int handBack(Direction direction) throws InterruptedException {
    return isLed() ? on(this::started, withCommands(direction, Runner.SLURMCTLD)) : ExitCode.FAILED;
  }

  /** Says what is missing where too few controllers run, before anything else is looked for. */
  private boolean isLed() {
    try (Trust trust = Authentication.trust(access.slurmConf().file())) {
      Map<String, String> status = GroupClient.awaitLeader(access.addresses(), trust);
      PrintWriter err = spec.commandLine().getErr();
      GroupReport.outdatedCopies(status).forEach(err::println);
      err.flush();
      return true;
    } catch (StartRefused confAtFault) {
      return true; // which is said when it is read for slurmctld's release
    } catch (IOException e) {
      return told(spec.commandLine().getErr(), ExitCode.FAILED, e) == ExitCode.DONE;
    }
  }

  /**
   * @param to who runs the cluster afterwards
   */
  private Work withCommands(Direction direction, Runner to) {
    boolean ownUnits = stop == null && start == null;
    String stopping = stop == null ? "systemctl stop slurmctld" : stop;
    String starting = start == null ? "systemctl start slurmctld" : start;
    Direction withUnits =
        (move, onlyLooks) -> {
          if (!onlyLooks && Files.isDirectory(SYSTEMD)) {
            move.interruption().owes(to, () -> switchUnits(to, ownUnits));
          }
          try {
            direction.go(move, onlyLooks);
            move.interruption().arrives(to); // it may have been there already
          } finally {
            move.interruption().settle();
          }
        };
    return (conf, release, directory) ->
        move(
            new Site(
                conf, release, directory, Optional.of(stopping), Optional.of(starting), ownUnits),
            withUnits);
  }

  private void switchUnits(Runner to, boolean ownUnits) {
    boolean mayChange = ownUnits && new UnixSystem().getUid() == 0;
    BootUnits units = new BootUnits("systemctl");
    try {
      (to == Runner.SLURMCTLD
              ? units.move("baton", "slurmctld", mayChange)
              : units.move("slurmctld", "baton", mayChange))
          .forEach(this::tell);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Takes it over where slurmctld runs on another host: unless a command is given it is asked to
   * end, and others start it. Clients seal for SlurmUser what they send to a controller, so this
   * becomes him.
   */
  int takeOverFromAfar(Direction direction) throws InterruptedException {
    return on(
        this::running,
        (conf, release, directory) -> {
          Privileges.become(conf.slurmUser());
          return move(
              new Site(
                  conf,
                  release,
                  directory,
                  Optional.ofNullable(stop),
                  Optional.ofNullable(start),
                  false),
              direction);
        });
  }

  private int move(Site site, Direction direction)
      throws IOException, MigrationRefused, StartRefused, InterruptedException {
    try (RunningControllers controllers =
        RunningControllers.open(access.addresses(), access.slurmConf().file(), site.release())) {
      Migration move = new Migration(controllers, site, this::tell);
      Interruption interruption = move.interruption();
      for (String signal : List.of("INT", "TERM", "HUP")) {
        Signals.on(signal, () -> interrupt(interruption));
      }
      direction.go(move, dryRun);
      return ExitCode.DONE;
    }
  }

  private void interrupt(Interruption interruption) {
    Interruption.Reply reply = interruption.signal();
    PrintWriter err = spec.commandLine().getErr();
    err.println(reply.text());
    err.flush();
    if (reply.ends()) {
      Runtime.getRuntime().halt(ExitCode.FAILED); // the main thread may hold what an exit waits for
    }
  }

  /**
   * Plays both directions on copies; no controllers are needed.
   *
   * @param withoutLost whether to go on without what cannot be taken over
   */
  int rehearse(boolean withoutLost) throws InterruptedException {
    return on(
        this::running,
        (conf, release, directory) -> {
          Site site = new Site(conf, release, directory, Optional.empty(), Optional.empty(), false);
          PrintWriter out = spec.commandLine().getOut();
          Path file = access.slurmConf().file();
          return new Rehearsal(site, file, Baton.class, withoutLost, out).run() == 0
              ? ExitCode.DONE
              : ExitCode.FAILED;
        });
  }

  /** Something to do with slurmctld's side; returns the exit code. */
  @FunctionalInterface
  private interface Work {
    int on(SlurmConf conf, Release release, Path directory)
        throws IOException, MigrationRefused, StartRefused, InterruptedException;
  }

  /** Tells the release of slurmctld. */
  @FunctionalInterface
  private interface Locator {
    Release release(SlurmConf conf, Optional<Release> told, Optional<Release> saved)
        throws MigrationRefused, InterruptedException;
  }

  private Release running(SlurmConf conf, Optional<Release> told, Optional<Release> saved)
      throws MigrationRefused {
    Optional<Release> answering =
        RunningController.look(conf, saved.or(() -> told).orElse(Release.OLDEST))
            .release()
            .filter(release -> !Site.isElsewhere(place(conf)));
    return SlurmctldRelease.toTakeOver(told, answering, saved);
  }

  private Path place(SlurmConf conf) {
    return state == null ? Path.of(conf.values().text("StateSaveLocation", Release.NEWEST)) : state;
  }

  private Release started(SlurmConf conf, Optional<Release> told, Optional<Release> saved)
      throws MigrationRefused, InterruptedException {
    Optional<Release> program = SlurmctldRelease.ofProgram(Optional.ofNullable(start));
    return SlurmctldRelease.toHandBack(told, program, saved);
  }

  private int on(Locator finding, Work work) throws InterruptedException {
    PrintWriter err = spec.commandLine().getErr();
    Optional<Release> told = Optional.ofNullable(slurmRelease).map(this::release);
    Optional<SlurmConf> first = access.slurmConf().loadAny();
    if (first.isEmpty()) {
      return ExitCode.USAGE;
    }
    Path directory = place(first.get());
    if (!Site.isPlace(directory)) {
      throw new ParameterException(spec.commandLine(), directory + " is not a directory");
    }
    try {
      Path place = directory.toRealPath();
      Optional<Release> saved =
          StateDirectory.open(StateSource.of(place)).map(StateDirectory::release);
      Release release = finding.release(first.get(), told, saved);
      Optional<SlurmConf> conf = access.slurmConf().load(release);
      return conf.isEmpty() ? ExitCode.USAGE : work.on(conf.get(), release, place);
    } catch (MigrationRefused refused) {
      return told(err, ExitCode.UNSAFE, refused);
    } catch (StartRefused refused) {
      return told(err, ExitCode.USAGE, refused);
    } catch (IOException e) {
      return told(err, ExitCode.FAILED, e);
    }
  }

  private Release release(String label) {
    return Release.ofLabel(label)
        .orElseThrow(() ->
            new ParameterException(
                spec.commandLine(), "--slurm-release: unsupported Slurm release " + label));
  }

  private void tell(String step) {
    PrintWriter out = spec.commandLine().getOut();
    if (access.json()) {
      Json.print(out, json -> json.writeStringProperty("step", step));
    } else {
      out.println(step);
    }
    out.flush();
  }

  private static int told(PrintWriter err, int code, Exception why) {
    err.println(FailureText.of(why));
    err.flush();
    return code;
  }
}
