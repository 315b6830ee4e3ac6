package baton.dist;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.SystemUsers;
import baton.protocol.conf.ConfProblem;
import baton.protocol.type.Release;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  /**
   * Reads it as the newest release does, or else as the oldest, which seeks some files elsewhere;
   * if neither can use it, its faults are printed by file and line.
   */
  Optional<SlurmConf> loadAny() {
    Optional<SlurmConf> usable = tryAny();
    return usable.isPresent() ? usable : loaded(outcome(Release.NEWEST));
  }

  /** The same without a word, for who will be told its faults by another. */
  Optional<SlurmConf> tryAny() {
    for (Release release : List.of(Release.NEWEST, Release.OLDEST)) {
      if (outcome(release) instanceof ConfOutcome.Loaded good) {
        return Optional.of(good.conf());
      }
    }
    return Optional.empty();
  }

  /** Reads it; if it cannot be used, its faults are printed by file and line. */
  Optional<SlurmConf> load(Release release) {
    return loaded(outcome(release));
  }

  private ConfOutcome outcome(Release release) {
    return SlurmConf.load(file(), release, new SlurmConf.Host("localhost", new SystemUsers()));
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
