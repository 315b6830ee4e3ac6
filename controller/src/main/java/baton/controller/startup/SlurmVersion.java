package baton.controller.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The version of the slurmctld that Baton took over from, such as {@code 24.11.5}, which it
 * emulates by default. Stored as one line in {@code slurm-version} in the data directory.
 */
public final class SlurmVersion {
  /** What a cluster without a past is told. */
  public static final String DEFAULT = "22.05.8";

  private static final String FILE = "slurm-version";
  private static final int LONGEST = 32;

  private SlurmVersion() {}

  /**
   * What the data directory remembers.
   *
   * @throws IOException if it remembers something that is no version
   */
  public static Optional<String> rememberedIn(Path data) throws IOException {
    Path file = data.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    String version = Files.size(file) > LONGEST ? "" : Files.readString(file).strip();
    if (ControllerOptions.releaseOf(version).isEmpty()) {
      throw new IOException(file + " does not contain a supported Slurm version");
    }
    return Optional.of(version);
  }

  /** Lets controllers that start there stand in for that version. */
  public static void remember(Path data, String version) throws IOException {
    Files.writeString(data.resolve(FILE), version + "\n");
  }
}
