package baton.shadow.preflight;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Looks for hierarchical resources. No key of slurm.conf enables them: their file is enough. */
public final class ResourcesCheck implements Check {
  private final Path file;

  public ResourcesCheck(Path slurmConf) {
    this.file = slurmConf.toAbsolutePath().resolveSibling("resources.yaml");
  }

  @Override
  public List<Finding> look() {
    if (!Files.exists(file)) {
      return List.of();
    }
    return List.of(
        Finding.warn(
            "settings",
            file + " exists",
            "Baton does not support hierarchical resources: it refuses jobs that request them.",
            "List these resources in Licenses= instead."));
  }
}
