package baton.dist;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.SystemUsers;
import baton.protocol.conf.ConfProblem;
import baton.protocol.type.Release;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --slurm-conf}, as all commands take it. */
final class ConfOption {
  private static final Path FROM_CONTROLLERS = Path.of("/run/slurm/conf/slurm.conf");

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--slurm-conf",
      paramLabel = "FILE",
      defaultValue = "${env:SLURM_CONF:-/etc/slurm/slurm.conf}",
      description = "The cluster's slurm.conf; default: ${DEFAULT-VALUE}.")
  private Path file;

  /** Where there is no file, slurmd may have had one from the controllers. */
  Path file() {
    return Files.exists(file) || !Files.exists(FROM_CONTROLLERS)
        ? file.toAbsolutePath()
        : FROM_CONTROLLERS;
  }

  /** Reads it for an unknown release; if it cannot be used, its faults are printed. */
  Optional<SlurmConf> loadAny() {
    return loaded(SlurmConf.loadAny(file(), host()));
  }

  /** The same without a word, for who will be told its faults by another. */
  Optional<SlurmConf> tryAny() {
    return SlurmConf.loadAny(file(), host()) instanceof ConfOutcome.Loaded good
        ? Optional.of(good.conf())
        : Optional.empty();
  }

  /** Reads it; if it cannot be used, its faults are printed by file and line. */
  Optional<SlurmConf> load(Release release) {
    return loaded(SlurmConf.load(file(), release, host()));
  }

  private static SlurmConf.Host host() {
    return new SlurmConf.Host("localhost", new SystemUsers());
  }

  private Optional<SlurmConf> loaded(ConfOutcome outcome) {
    if (outcome instanceof ConfOutcome.Loaded good) {
      return Optional.of(good.conf());
    }
    PrintWriter err = spec.commandLine().getErr();
    outcome.problems().stream()
        .filter(problem -> problem.severity() == ConfProblem.Severity.ERROR)
        .forEach(err::println);
    err.flush();
    return Optional.empty();
  }
}
