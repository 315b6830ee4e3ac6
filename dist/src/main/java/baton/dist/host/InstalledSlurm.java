package baton.dist.host;

import baton.controller.process.Programs;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.SlurmVersion;
import baton.protocol.type.Release;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the installed Slurm version, which a controller emulates if it took over no cluster.
 * slurmdbd rejects releases much older or newer than its own.
 */
public final class InstalledSlurm {
  /** They tell it without a slurm.conf, and others do not. */
  private static final List<String> PROGRAMS = List.of("slurmctld", "slurmd");

  private static final Logger LOG = LoggerFactory.getLogger(InstalledSlurm.class);

  private InstalledSlurm() {}

  /** Its version, as {@code 24.11.5}; the usual one where none is installed. */
  public static String version() {
    return PROGRAMS.stream()
        .flatMap(program -> version(program).stream())
        .findFirst()
        .map(InstalledSlurm::nearest)
        .orElse(SlurmVersion.DEFAULT);
  }

  /**
   * The same version; or, of a release that is not known here, the nearest that is. Slurm's
   * programs know some releases before their own, and so may still talk to that.
   */
  static String nearest(String installed) {
    if (ControllerOptions.releaseOf(installed).isPresent()) {
      return installed;
    }
    Release nearest =
        installed.compareTo(Release.OLDEST.label()) < 0 ? Release.OLDEST : Release.NEWEST;
    LOG.warn(
        "the installed Slurm {} is not supported (supported: {} to {}). Baton emulates {}. To"
            + " change that, set slurm-version in baton.yaml or use --slurm-version",
        installed,
        Release.OLDEST,
        Release.NEWEST,
        nearest);
    return nearest + ".0";
  }

  private static Optional<String> version(String program) {
    try {
      String said = Programs.run(program, "-V").output().strip();
      return Optional.of(said.substring(said.lastIndexOf(' ') + 1))
          .filter(version -> version.matches("[0-9]{2}\\.[0-9]{2}\\..*"));
    } catch (IOException notInstalled) {
      return Optional.empty();
    }
  }
}
