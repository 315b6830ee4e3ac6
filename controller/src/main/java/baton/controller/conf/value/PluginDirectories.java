package baton.controller.conf.value;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where Slurm's plugins are if PluginDir does not say. Each build has its own default. */
public final class PluginDirectories {
  /** Those of Debian's packages, SchedMD's packages for Debian, RPMs, and a plain source build. */
  public static final List<String> USUAL =
      List.of(
          "/usr/lib/x86_64-linux-gnu/slurm-wlm",
          "/usr/lib/aarch64-linux-gnu/slurm-wlm",
          "/usr/lib/x86_64-linux-gnu/slurm",
          "/usr/lib/aarch64-linux-gnu/slurm",
          "/usr/lib64/slurm",
          "/usr/local/lib/slurm");

  private PluginDirectories() {}

  /** The first usual directory that holds an installed Slurm, on a host with this root. */
  public static Optional<String> installed(Path root) {
    return USUAL.stream()
        .filter(directory -> Files.exists(root.resolve(directory.substring(1), "auth_munge.so")))
        .findFirst();
  }
}
