package baton.dist;

import baton.controller.auth.JwtSettings;
import baton.controller.auth.plugin.Authentication;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.text.PlacedSetting;
import baton.controller.host.StartRefused;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.GroupClient;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.membership.GroupOptions;
import baton.dist.console.ExitCode;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateSource;
import baton.protocol.type.Release;
import baton.shadow.preflight.AuthenticationCheck;
import baton.shadow.preflight.Check;
import baton.shadow.preflight.ControllersCheck;
import baton.shadow.preflight.DiskSpaceCheck;
import baton.shadow.preflight.Finding;
import baton.shadow.preflight.HostCheck;
import baton.shadow.preflight.KeysCheck;
import baton.shadow.preflight.LuaCheck;
import baton.shadow.preflight.NodesCheck;
import baton.shadow.preflight.ResourcesCheck;
import baton.shadow.preflight.SettingsCheck;
import baton.shadow.preflight.StateCheck;
import baton.shadow.preflight.TokenKeysCheck;
import baton.shadow.preflight.Verdict;
import baton.shadow.running.RunningController;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code baton preflight}. */
@Command(
    name = "preflight",
    mixinStandardHelpOptions = true,
    description = {
      "Checks whether Baton can take over this cluster. Run it on the slurmctld host.",
      "It changes nothing. It reads slurm.conf and the saved state, sends slurmctld two client"
          + " queries, and contacts no nodes."
    },
    footer = {
      "",
      "Exit codes: 0 go, 2 wrong usage or a slurm.conf that cannot be read (the message names file"
          + " and line), 3 go with warnings, 4 no-go."
    })
final class PreflightCommand implements Callable<Integer> {
  /** What slurmctld saves is on disk five seconds after it changed. */
  private static final Duration SAVED_WITHIN = Duration.ofSeconds(6);

  @Spec private CommandSpec spec;

  @Mixin private ConfOption slurmConf;

  @Option(
      names = "--state",
      paramLabel = "DIR",
      description = "A copy of StateSaveLocation; default: the directory in slurm.conf.")
  private Path copy;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Baton's data directory, to check its free space.")
  private Path data;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() {
    // The newest release knows all keys; which one runs is known once it was asked.
    Optional<SlurmConf> first = slurmConf.loadAny();
    if (first.isEmpty()) {
      return ExitCode.USAGE;
    }
    Path state = state(first.get());
    Optional<Release> saved =
        StateDirectory.open(StateSource.of(state)).map(StateDirectory::release);
    RunningController running = RunningController.ask(first.get(), saved.orElse(Release.OLDEST));
    Optional<Release> known = running.release().or(() -> saved);
    Release release = known.orElse(first.get().release());
    Optional<SlurmConf> conf = slurmConf.load(release);
    if (conf.isEmpty()) {
      return ExitCode.USAGE;
    }
    List<Finding> findings = new ArrayList<>();
    findings.addAll(new KeysCheck(keys(conf.get()), releases(known)).look());
    for (Check check : checks(conf.get(), running, state)) {
      findings.addAll(check.look());
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      PreflightReport.json(out, findings);
    } else {
      PreflightReport.table(out, findings, Ansi.AUTO);
    }
    out.flush();
    return switch (Verdict.of(findings)) {
      case GO -> ExitCode.DONE;
      case WARN -> ExitCode.DIFFERENT;
      case NO_GO -> ExitCode.UNSAFE;
    };
  }

  private List<Check> checks(SlurmConf conf, RunningController running, Path state) {
    boolean written = copy == null && running.live().isPresent();
    List<Check> checks =
        new ArrayList<>(
            List.of(
                new HostCheck(conf),
                new AuthenticationCheck(conf),
                new TokenKeysCheck(JwtSettings.of(conf)),
                new ControllersCheck(conf, running),
                new NodesCheck(conf, running.nodes()),
                new SettingsCheck(conf.placedSettings()),
                new ResourcesCheck(conf.file()),
                new LuaCheck(conf),
                new StateCheck(conf, state, written ? SAVED_WITHIN : Duration.ZERO)));
    if (data != null) {
      checks.add(new DiskSpaceCheck(data));
      checks.add(this::outdatedCopies);
    }
    return checks;
  }

  /** Where controllers stand by already, each has a slurm.conf of its own. */
  private List<Finding> outdatedCopies() {
    if (!GroupOptions.isMember(data)) {
      return List.of();
    }
    try (Trust trust = Authentication.trust(slurmConf.file())) {
      Map<String, String> status =
          GroupClient.ask(
              GroupClient.addresses(data),
              Map.of(ControlField.OPERATION, ControlField.STATUS),
              trust);
      return GroupReport.outdatedCopies(status).stream()
          .map(copy ->
              new Finding(
                  "controllers",
                  Verdict.WARN,
                  copy,
                  copy,
                  "If that controller starts first after a power failure, it may use that"
                      + " file.",
                  "Copy slurm.conf to that host."))
          .toList();
    } catch (IOException | StartRefused noController) {
      return List.of(); // other checks say so
    }
  }

  private static List<PlacedSetting> keys(SlurmConf conf) {
    List<PlacedSetting> keys = new ArrayList<>(conf.placedSettings());
    keys.addAll(conf.unknownSettings());
    return keys;
  }

  private static Set<Release> releases(Optional<Release> known) {
    return known.<Set<Release>>map(EnumSet::of).orElse(EnumSet.allOf(Release.class));
  }

  private Path state(SlurmConf conf) {
    return copy != null ? copy : Path.of(conf.values().text("StateSaveLocation", conf.release()));
  }
}
