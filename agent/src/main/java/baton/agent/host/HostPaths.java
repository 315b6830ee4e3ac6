package baton.agent.host;

import java.nio.file.Path;

/**
 * Where things are on a machine, as Debian has them.
 *
 * @param state what the agent keeps, for root alone
 * @param run what is gone after a restart of the machine
 * @param log where what the agent starts writes to
 * @param data the data directory of the controller
 */
public record HostPaths(Path state, Path run, Path log, Path data) {
  public static final HostPaths DEBIAN =
      new HostPaths(
          Path.of("/var/lib/baton-agent"),
          Path.of("/run/baton-agent"),
          Path.of("/var/log/baton"),
          Path.of("/var/lib/baton"));

  public static final Path MUNGE_KEY = Path.of("/etc/munge/munge.key");
  public static final Path MUNGE_RUN = Path.of("/run/munge");
  public static final Path SLURM_CONF = Path.of("/etc/slurm/slurm.conf");
  public static final Path BATON_CONF = Path.of("/etc/baton/baton.yaml");

  public HostPaths withData(Path other) {
    return new HostPaths(state, run, log, other.toAbsolutePath().normalize());
  }
}
