package baton.agent.munge;

import baton.agent.host.Daemon;
import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.agent.host.PidFileDaemon;
import baton.agent.host.SystemdUnit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** How munged is run: as the machine's service, and beside it while the key changes. */
final class Munged {
  static final String USER = "munge";
  private static final String VISIBLE = "rwxr-xr-x";

  private Munged() {}

  private static List<String> asMunge(String... options) {
    List<String> command =
        new java.util.ArrayList<>(
            List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups", "munged"));
    command.addAll(List.of(options));
    return command;
  }

  /** The machine's own. */
  static Daemon service(Path log) throws IOException {
    if (SystemdUnit.isInCharge()) {
      return new SystemdUnit("munge");
    }
    HostFile.directory(HostPaths.MUNGE_RUN, VISIBLE, USER);
    HostFile.directory(Path.of("/var/log/munge"), "rwx------", USER);
    HostFile.directory(Path.of("/var/lib/munge"), "rwx------", USER);
    return new PidFileDaemon(
        "munged",
        asMunge("--num-threads=10"),
        Map.of(),
        HostPaths.MUNGE_RUN.resolve("munged.pid"),
        true,
        log.resolve("munged.log"));
  }

  /** One with another key, that clients do not see. */
  static Daemon aside(Path directory, Path key, Path log) {
    return new PidFileDaemon(
        "munged with the next key",
        asMunge(
            "--num-threads=10",
            "--key-file=" + key,
            "--socket=" + directory.resolve("new"),
            "--pid-file=" + directory.resolve("new.pid"),
            "--log-file=" + directory.resolve("new.log"),
            "--seed-file=" + directory.resolve("new.seed")),
        Map.of(),
        directory.resolve("new.pid"),
        true,
        log.resolve("munged.log"));
  }
}
