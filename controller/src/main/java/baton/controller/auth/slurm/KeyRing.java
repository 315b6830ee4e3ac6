package baton.controller.auth.slurm;

import baton.controller.auth.UnusableKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** The cluster's keys as last read. Thread-safe. */
public final class KeyRing {
  private final Path keyFile;
  private final Path keySet;
  private volatile SlurmKeys keys;
  private volatile String problem;

  /** Reads the files beside slurm.conf, or those that the environment names. Blocks. */
  public KeyRing(Path slurmConf, Map<String, String> environment) {
    this.keyFile = path(environment.get("SLURM_SACK_KEY"), slurmConf, "slurm.key");
    this.keySet = path(environment.get("SLURM_SACK_JWKS"), slurmConf, "slurm.jwks");
    reload();
  }

  private static Path path(String given, Path slurmConf, String name) {
    return given == null ? slurmConf.resolveSibling(name) : Path.of(given);
  }

  /** The file that counts: slurm.jwks if there is one. */
  public Path file() {
    return Files.exists(keySet) ? keySet : keyFile;
  }

  /** Reads the file again. If that fails, the old keys stay and {@link #problem} says why. */
  public synchronized void reload() {
    Path file = file();
    try {
      keys = file.equals(keySet) ? SlurmKeys.ofKeySet(file) : SlurmKeys.ofKeyFile(file);
      problem = null;
    } catch (UnusableKey unusable) {
      problem = "auth/slurm cannot use its key: " + unusable.getMessage();
    }
  }

  /**
   * Follows slurm.jwks between reloads, since only one controller hears of a reconfiguration that
   * leaves slurm.conf as it is. A file that cannot be used changes nothing.
   */
  public synchronized void refresh(Instant now) {
    try {
      if (keys != null && Files.exists(keySet)) {
        keys = keys.following(SlurmKeys.ofKeySet(keySet), now);
      }
    } catch (UnusableKey halfWritten) {
      // a reload would report it
    }
  }

  /** Why the last reload failed. */
  public Optional<String> problem() {
    return Optional.ofNullable(problem);
  }

  Optional<SlurmKeys> keys() {
    return Optional.ofNullable(keys);
  }
}
