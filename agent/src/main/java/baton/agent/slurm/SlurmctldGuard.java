package baton.agent.slurm;

import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.agent.host.SystemdUnit;
import baton.controller.conf.SlurmConf;
import baton.controller.host.StartRefused;
import baton.controller.model.Ownership;
import baton.controller.startup.LoadedConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Keeps slurmctld from taking a cluster that it has never run. Debian's package enables it, and it
 * would start without state and kill all jobs. It refuses a marked StateSaveLocation (ADR 0039).
 */
public final class SlurmctldGuard {
  private SlurmctldGuard() {}

  /** Whether a slurmctld runs on this machine. */
  public static boolean isRunning() {
    return ProcessHandle.allProcesses()
        .anyMatch(
            one -> one.info().command().filter(path -> path.endsWith("/slurmctld")).isPresent());
  }

  /** Marks the StateSaveLocation, unless a handback may have put the cluster's state there. */
  static void markIfEmpty(SlurmConf conf) throws IOException {
    if (!Files.exists(directory(conf).resolve("job_state"))) {
      mark(conf);
    }
  }

  /** On a machine that gets its first controller, whatever an earlier slurmctld has left there. */
  public static void shutOut() throws IOException {
    try {
      mark(LoadedConfiguration.ofAnyRelease(HostPaths.SLURM_CONF));
    } catch (StartRefused refused) {
      throw new IOException(String.join("; ", refused.lines()), refused);
    }
    if (SystemdUnit.isInCharge()) {
      new SystemdUnit("slurmctld").disable();
    }
  }

  private static Path directory(SlurmConf conf) {
    return Path.of(conf.values().text("StateSaveLocation", conf.release()));
  }

  private static void mark(SlurmConf conf) throws IOException {
    Path directory = directory(conf);
    Path file = directory.resolve("clustername");
    // a takeover or handback manages its own marks
    if (Files.exists(file) && HostFile.read(file).contains("-baton")) {
      return;
    }
    int slurmUser = (int) conf.slurmUser().uid().value();
    if (!Files.isDirectory(directory)) {
      HostFile.directory(directory.getParent(), "rwxr-xr-x", null);
      HostFile.directory(directory, "rwxr-xr-x", null);
      Files.setAttribute(directory, "unix:uid", slurmUser);
    }
    HostFile.write(file, conf.clusterName() + Ownership.MARK, HostFile.PUBLIC);
    Files.setAttribute(file, "unix:uid", slurmUser, LinkOption.NOFOLLOW_LINKS);
  }
}
