package baton.controller.conf;

import baton.controller.conf.text.ConfTable;
import baton.controller.conf.text.ConfValues;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.conf.ConfProblem;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * What a user's command needs of slurm.conf to reach the controllers. Reading it looks up no user
 * and no host, expands no node list, and opens no other configuration file.
 *
 * @param controllers the primary first
 * @param port the first of SlurmctldPort
 * @param authInfo empty if it is not set
 */
public record ClientConf(
    String clusterName,
    List<ControllerHost> controllers,
    int port,
    AuthPlugin auth,
    String authInfo,
    Duration messageTimeout,
    boolean httpDisabled) {

  /**
   * Faults elsewhere in the file, such as an include that only root can read, do not matter.
   *
   * @throws IOException if the file names no controller or no valid port
   */
  public static ClientConf read(Path file) throws IOException {
    Release release = Release.NEWEST;
    ConfProblems reading = new ConfProblems();
    ConfTable table = new ConfTable(reading);
    new ConfReader(reading, table, release).read(file);
    ConfValues values = new ConfValues(table);
    ConfProblems needed = new ConfProblems();
    ConfChecks checks = new ConfChecks(needed, file, table, values, release);
    List<ControllerHost> controllers = List.copyOf(checks.controllers("localhost"));
    int port = checks.controllerPorts().first();
    if (needed.refused() || controllers.isEmpty()) {
      throw new IOException(
          firstError(controllers.isEmpty() && reading.refused() ? reading : needed));
    }
    return new ClientConf(
        Objects.requireNonNullElse(values.set("ClusterName"), "").toLowerCase(Locale.ROOT),
        controllers,
        port,
        AuthPlugins.named(values.text("AuthType", release), release).orElse(AuthPlugin.MUNGE),
        Objects.requireNonNullElse(values.set("AuthInfo"), ""),
        Duration.ofSeconds(values.number("MessageTimeout", release)),
        disablesHttp(values));
  }

  /** Whether CommunicationParameters turns off HTTP on the Slurm port. */
  public static boolean disablesHttp(ConfValues values) {
    String parameters = values.set("CommunicationParameters");
    return parameters != null && parameters.toLowerCase(Locale.ROOT).contains("disable_http");
  }

  private static String firstError(ConfProblems problems) {
    return problems.all().stream()
        .filter(problem -> problem.severity() == ConfProblem.Severity.ERROR)
        .map(ConfProblem::toString)
        .findFirst()
        .orElse("SlurmctldHost is not set");
  }
}
