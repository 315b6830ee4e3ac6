package baton.dist;

import baton.agent.slurm.ControllerReconciler;
import baton.controller.conf.SlurmConf;
import baton.controller.fault.ProcessFaultHandler;
import baton.controller.host.StartRefused;
import baton.controller.main.Controller;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.MemberName;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.membership.GroupOptions;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.SeenController;
import baton.controller.startup.SlurmVersion;
import baton.controller.web.migration.ShadowFindings;
import baton.dist.console.ExitCode;
import baton.dist.console.HostPort;
import baton.dist.console.Journal;
import baton.dist.console.LogSetup;
import baton.dist.console.Signals;
import baton.dist.console.Version;
import baton.dist.console.WebFlags;
import baton.dist.host.InstalledSlurm;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Release;
import baton.shadow.CockpitReport;
import baton.shadow.running.RunningController;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton controller}. */
@Command(
    name = "controller",
    mixinStandardHelpOptions = true,
    description = {
      "Runs a controller in the foreground, in slurmctld's place.",
      "Prints a line that starts with 'ready' once it is serving. SIGTERM stops it. SIGHUP"
          + " reloads slurm.conf."
    })
final class ControllerCommand implements Callable<Integer> {
  static final String CHECK = "--check";

  /** Below it a busy machine changes its leader all the time. */
  private static final int SHORTEST_ELECTION = 100;

  private static final Logger LOG = LoggerFactory.getLogger(ControllerCommand.class);

  @Spec private CommandSpec spec;

  @Mixin private ConfOption slurmConf;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "Directory for log, snapshots, scripts and environments; created if missing.")
  private Path data;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:8080",
      description = "Address for the page, the API, health and metrics; default: ${DEFAULT-VALUE}.")
  private String http;

  @Mixin private WebFlags web;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "Address for clients and nodes; default: the ports in slurm.conf.")
  private String listen;

  @Option(names = "--id", paramLabel = "ID", description = "This controller's ID in --peers.")
  private String id;

  @Option(
      names = "--peers",
      paramLabel = "ID=HOST:PORT,...",
      description = {
        "All controllers of the cluster. Use the same list on each; they form a group"
            + " automatically.",
        "PORT is the peer port. The first start saves the list in the data directory."
      })
  private String peers;

  @Option(
      names = "--join",
      paramLabel = "TOKEN",
      description = {
        "Join a group with the token from 'baton cluster add'.",
        "Other users can see the token in the process list, so prefer --join-file."
      })
  private String join;

  @Option(
      names = "--join-file",
      paramLabel = "FILE",
      description = {
        "Read the join token from a file; - for standard input.",
        "Ignored once this controller has joined."
      })
  private Path joinFile;

  @Option(
      names = "--standby",
      fallbackValue = "true", // or the switch would invert "standby: true" of baton.yaml
      description = {
        "Start in standby next to a running slurmctld. Serve no requests until baton takeover.",
        "Applies to the first start only. Later starts use the saved state."
      })
  private boolean standby;

  @Option(
      names = "--shadow-data",
      paramLabel = "DIR",
      description = {
        "Data directory of baton shadow on this host. The live page shows its report.",
        "Default: " + ShadowFindings.Source.DEFAULT_DIRECTORY + "."
      })
  private Path shadowData = Path.of(ShadowFindings.Source.DEFAULT_DIRECTORY);

  @Option(
      names = "--snapshot-every",
      paramLabel = "CHANGES",
      description = {
        "Write a snapshot after this many changes. The log is kept back to the previous one.",
        "Default: " + ReplicationSettings.SNAPSHOT_COMMANDS + "."
      })
  private long snapshotEvery = ReplicationSettings.SNAPSHOT_COMMANDS;

  @Option(
      names = "--election",
      paramLabel = "MILLIS",
      defaultValue = "${env:BATON_ELECTION:-" + ReplicationSettings.ELECTION_MILLIS + "}",
      description = {
        "Elect a new leader after the leader is silent for 0.4 to 2 times this long. Use the"
            + " same value on each controller. Increase it if machines or networks stall.",
        "Default: BATON_ELECTION, else " + ReplicationSettings.ELECTION_MILLIS + "."
      })
  private int election;

  @Option(
      names = "--slurm-version",
      paramLabel = "VERSION",
      description = {
        "The Slurm version to emulate.",
        "Default: the version that Baton took over from (with --standby, that of the cluster's"
            + " slurmctld), else that of the installed slurmctld or slurmd, else "
            + SlurmVersion.DEFAULT
            + ". The last two yield to a newer release of the cluster."
      })
  private String slurmVersion;

  @Option(
      names = CHECK,
      description = {
        "Check these options and slurm.conf, then exit.",
        "Without BATON_CONF it checks /etc/baton/baton.yaml, as the service reads it."
      })
  private boolean check;

  /** Where that was found; null if it was told. */
  private EmulatedReleaseProbe found;

  private boolean versionAssumed;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    if (check) {
      return check(out);
    }
    CountDownLatch stopped = new CountDownLatch(1);
    // An unhandled SIGHUP ends the JVM. One that arrives during startup takes effect after it.
    CompletableFuture<Controller> started = new CompletableFuture<>();
    Signals.on("HUP", () -> reconfigure(started));
    Signals.onUsr2(
        () -> Optional.ofNullable(started.getNow(null)).ifPresent(Controller::reopenLogs));
    try (Controller controller =
        Controller.start(
            options(),
            web.options(),
            new CockpitReport(shadowData.toAbsolutePath()),
            new ProcessFaultHandler(),
            stopped::countDown)) {
      Signals.on("TERM", stopped::countDown);
      Signals.on("INT", stopped::countDown);
      started.complete(controller);
      controller.onLogLevel(LogSetup::changeLevel);
      if (found != null) {
        found.follow(controller);
      }
      LOG.info("Baton {} has started", Version.NUMBER);
      out.println("ready: " + controller.description());
      out.flush();
      stopped.await();
      LOG.info("stopping");
      controller.rival().ifPresent(err::println);
      err.flush();
      return controller.rival().isPresent() ? ExitCode.FAILED : ExitCode.DONE;
    } catch (StartRefused refused) {
      refused.lines().forEach(line -> err.print(forLog(line)));
      err.flush();
      return refused.isWrongConfiguration() ? ExitCode.USAGE : ExitCode.FAILED;
    }
  }

  /** What is wrong is said by file and line, or by option. */
  private int check(PrintWriter out) {
    Map<String, String> group = peers();
    var _ = (int) snapshots() + elections();
    HostPort.parse(spec, "--http", http);
    web.check();
    HostPort.parse(spec, "--listen", listen);
    if (slurmVersion != null) {
      requireKnown(slurmVersion);
    }
    Optional<SlurmConf> conf = slurmConf.loadAny();
    if (conf.isEmpty()) {
      return ExitCode.USAGE;
    }
    out.printf(
        "%s and the options can be used: cluster %s, data in %s, %s%n",
        slurmConf.file(),
        conf.get().clusterName(),
        data,
        group.size() < 2 ? "one controller" : "controller " + id + " of " + group.keySet());
    out.flush();
    return ExitCode.DONE;
  }

  private static String forLog(String line) {
    return Journal.isStandardError()
        ? Journal.withPriority(Journal.ERROR, line)
        : line + System.lineSeparator();
  }

  private static void reconfigure(CompletionStage<Controller> controller) {
    var _ =
        controller
            .thenCompose(Controller::reload)
            .thenAccept(outcome -> {
              if (outcome == SlurmError.SLURM_SUCCESS) {
                LOG.info("slurm.conf was reloaded and applied");
              } else {
                LOG.error(
                    "slurm.conf could not be reloaded. Fix the error logged above, then run"
                        + " scontrol reconfigure, which reports the result");
              }
            });
  }

  private ControllerOptions options() {
    if (slurmVersion == null) {
      slurmVersion = stoodInFor();
    }
    requireKnown(slurmVersion);
    return new ControllerOptions(
        slurmConf.file(),
        data.toAbsolutePath(),
        HostPort.parse(spec, "--http", http),
        HostPort.parse(spec, "--listen", listen),
        Optional.ofNullable(id),
        peersForStart(),
        token(),
        snapshots(),
        elections(),
        standby,
        this::controllers,
        slurmVersion,
        versionAssumed);
  }

  /** A controller that is alone in its list founds a group if its data is gone. */
  private Map<String, String> peersForStart() {
    Map<String, String> all = peers();
    try {
      if (all.size() != 1
          || join != null
          || joinFile != null
          || !ControllerReconciler.mayOnlyJoin(
              data.toAbsolutePath(), ServiceConf.installedPaths())) {
        return all;
      }
    } catch (IOException e) {
      throw new ParameterException(spec.commandLine(), FailureText.of(e), e);
    }
    if (!GroupOptions.isMember(data)) {
      throw new ParameterException(
          spec.commandLine(),
          data
              + " is empty, and a new group would kill this cluster's jobs. The agent starts"
              + " this controller when another one answers. If all are lost: baton restore");
    }
    return Map.of();
  }

  private void requireKnown(String version) {
    if (ControllerOptions.releaseOf(version).isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--slurm-version: unsupported Slurm version " + version);
    }
  }

  private Optional<String> token() {
    if (joinFile == null || GroupOptions.isMember(data)) {
      return Optional.ofNullable(join);
    }
    try (InputStream in =
        joinFile.toString().equals("-") ? System.in : Files.newInputStream(joinFile)) {
      return Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
    } catch (IOException e) {
      throw new ParameterException(
          spec.commandLine(),
          "--join-file: " + joinFile + " cannot be read: " + FailureText.of(e),
          e);
    }
  }

  private List<SeenController> controllers(SlurmConf conf) {
    Release release = ControllerOptions.releaseOf(slurmVersion).orElseThrow();
    return RunningController.look(conf, release).seen(conf);
  }

  private String stoodInFor() {
    try {
      if (standby) {
        found = new EmulatedReleaseProbe(data, slurmConf);
        versionAssumed = found.isAssumed();
        return found.version();
      }
      Optional<String> remembered = SlurmVersion.rememberedIn(data);
      versionAssumed = remembered.isEmpty();
      return remembered.orElseGet(InstalledSlurm::version);
    } catch (IOException e) {
      throw new ParameterException(spec.commandLine(), FailureText.of(e));
    }
  }

  private long snapshots() {
    if (snapshotEvery < 1) {
      throw new ParameterException(
          spec.commandLine(), "--snapshot-every must be 1 or more, not " + snapshotEvery);
    }
    return snapshotEvery;
  }

  private int elections() {
    if (election < SHORTEST_ELECTION || election > ReplicationSettings.LONGEST_ELECTION_MILLIS) {
      throw new ParameterException(
          spec.commandLine(),
          "--election must be %d to %d milliseconds, not %d"
              .formatted(SHORTEST_ELECTION, ReplicationSettings.LONGEST_ELECTION_MILLIS, election));
    }
    return election;
  }

  private Map<String, String> peers() {
    if (id != null && !MemberName.isId(id)) {
      throw new ParameterException(
          spec.commandLine(), "--id may contain only letters, digits, - and _: " + id);
    }
    if (peers == null) {
      return Map.of();
    }
    Map<String, String> all =
        PeerAddress.parseList(peers)
            .orElseThrow(() ->
                new ParameterException(
                    spec.commandLine(), "--peers must be ID=HOST:PORT,..., not " + peers));
    if (id == null || !all.containsKey(id)) {
      throw new ParameterException(spec.commandLine(), "--peers needs an --id that is in the list");
    }
    return all;
  }
}
