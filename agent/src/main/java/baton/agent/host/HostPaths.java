package baton.agent.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where things are on a machine, as Debian has them.
 *
 * @param state what the agent keeps, for root alone
 * @param run what is gone after a restart of the machine
 * @param log where what the agent starts writes to
 * @param settings what baton.yaml says
 */
public record HostPaths(Path state, Path run, Path log, Settings settings) {
  public static final HostPaths DEBIAN =
      new HostPaths(
          Path.of("/var/lib/baton-agent"),
          Path.of("/run/baton-agent"),
          Path.of("/var/log/baton"),
          key -> Optional.empty());

  public static final Path MUNGE_KEY = Path.of("/etc/munge/munge.key");
  public static final Path MUNGE_RUN = Path.of("/run/munge");
  public static final Path SLURM_CONF = Path.of("/etc/slurm/slurm.conf");
  public static final Path BATON_CONF = Path.of("/etc/baton/baton.yaml");

  /** Read at each use, so that an unusable baton.yaml fails only what needs it. */
  public interface Settings {
    Optional<String> value(String key) throws IOException;
  }

  public HostPaths withSettings(Settings other) {
    return new HostPaths(state, run, log, other);
  }

  /** The controller's data directory. */
  public Path data() throws IOException {
    return Path.of(settings.value("data").orElse("/var/lib/baton")).toAbsolutePath().normalize();
  }
}
