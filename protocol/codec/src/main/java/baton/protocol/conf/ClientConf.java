package baton.protocol.conf;

import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a client needs of slurm.conf to reach the controllers. Reading it looks up no user and no
 * host, and expands no node list.
 *
 * @param controllers their addresses, the primary first; as for Slurm's commands, only
 *     SlurmctldAddr if that is set
 * @param port the first of SlurmctldPort
 * @param authInfo empty if it is not set
 * @param slurmUser empty without a file
 */
public record ClientConf(
    String clusterName,
    List<String> controllers,
    int port,
    String authType,
    String authInfo,
    Optional<String> slurmUser,
    Duration messageTimeout,
    Duration connectTimeout,
    boolean httpDisabled) {
  /** For a client without a file. */
  public static final ClientConf DEFAULTS =
      new ClientConf(
          "",
          List.of(),
          6817,
          "auth/munge",
          "",
          Optional.empty(),
          Duration.ofSeconds(10),
          Duration.ofSeconds(2),
          false);

  private static final Pattern HOST = Pattern.compile("([^()]+)(?:\\(([^()]+)\\))?");
  private static final Pattern PORTS = Pattern.compile("0*([1-9]\\d{0,4})(?:-\\d+)?");
  private static final Path INSTALLED = Path.of("/etc/slurm/slurm.conf");

  /** Where slurmd and sackd keep what they fetch in a configless cluster. */
  private static final Path FETCHED = Path.of("/run/slurm/conf/slurm.conf");

  /** The file that Slurm's commands would read. It may not exist. */
  public static Path find(Map<String, String> environment) {
    String named = environment.getOrDefault("SLURM_CONF", "");
    if (!named.isEmpty()) {
      return Path.of(named);
    }
    return Files.exists(INSTALLED) || !Files.exists(FETCHED) ? INSTALLED : FETCHED;
  }

  /**
   * Faults elsewhere in the file, such as an include that only root can read, do not matter.
   *
   * @throws IOException if the file names no controller, or one of these values is malformed
   */
  public static ClientConf read(Path file) throws IOException {
    Reading reading = Reading.ofAnyRelease(file);
    Keys keys = reading.keys();
    try {
      List<String> controllers = keys.controllers();
      if (controllers.isEmpty()) {
        throw new IOException(
            reading.errors().stream().findFirst().orElse(file + ": SlurmctldHost is not set"));
      }
      return new ClientConf(
          keys.last("ClusterName").orElse("").toLowerCase(Locale.ROOT),
          controllers,
          keys.last("SlurmctldPort").map(ClientConf::firstPort).orElse(DEFAULTS.port),
          keys.last("AuthType").orElse(DEFAULTS.authType),
          keys.last("AuthInfo").orElse(""),
          keys.last("SlurmUser").or(() -> Optional.of("root")),
          keys.timeout("MessageTimeout").orElse(DEFAULTS.messageTimeout),
          keys.timeout("TCPTimeout").orElse(DEFAULTS.connectTimeout),
          disablesHttp(keys.last("CommunicationParameters").orElse(null)));
    } catch (IllegalArgumentException wrong) {
      throw new IOException(file + ": " + wrong.getMessage(), wrong);
    }
  }

  /** Whether CommunicationParameters, null if not set, turns off HTTP on the Slurm port. */
  public static boolean disablesHttp(String parameters) {
    return parameters != null && parameters.toLowerCase(Locale.ROOT).contains("disable_http");
  }

  private record Reading(Keys keys, List<String> errors) {
    /** The oldest release seeks a nested include elsewhere. It counts if it finds more. */
    static Reading ofAnyRelease(Path file) {
      Reading newest = of(file, Release.NEWEST);
      if (newest.errors.isEmpty()) {
        return newest;
      }
      Reading oldest = of(file, Release.OLDEST);
      return oldest.errors.size() < newest.errors.size() ? oldest : newest;
    }

    private static Reading of(Path file, Release release) {
      ConfProblems problems = new ConfProblems();
      Keys keys = new Keys();
      new ConfReader(problems, keys, release).read(file);
      return new Reading(
          keys,
          problems.all().stream()
              .filter(problem -> problem.severity() == ConfProblem.Severity.ERROR)
              .map(ConfProblem::toString)
              .toList());
    }
  }

  private static int firstPort(String text) {
    Matcher ports = PORTS.matcher(text);
    if (!ports.matches() || Integer.parseInt(ports.group(1)) > NoVal.INFINITE16) {
      throw new IllegalArgumentException(
          "SlurmctldPort=" + text + " must be a port or a range first-last");
    }
    return Integer.parseInt(ports.group(1));
  }

  private static final class Keys implements ConfReader.Sink {
    private final Map<String, List<String>> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    @Override
    public void take(ConfLine line) {
      KeyValue pair = KeyValue.scan(line.text(), 0);
      while (pair != null) {
        values.computeIfAbsent(pair.key(), any -> new ArrayList<>()).add(pair.value());
        pair = KeyValue.scan(line.text(), pair.end());
      }
    }

    @Override
    public String clusterName() {
      return last("ClusterName").orElse(null);
    }

    Optional<String> last(String key) {
      return Optional.ofNullable(values.get(key))
          .map(all -> all.getLast())
          .filter(value -> !value.isBlank());
    }

    /** At least a second, since nothing could be asked in less. */
    Optional<Duration> timeout(String key) {
      return last(key).map(text -> Duration.ofSeconds(Math.max(1, seconds(key, text))));
    }

    private static long seconds(String key, String text) {
      if (text.equalsIgnoreCase("INFINITE") || text.equalsIgnoreCase("UNLIMITED")) {
        return NoVal.INFINITE16;
      }
      if (!text.matches("\\+?\\d{1,5}")) {
        throw new IllegalArgumentException(key + "=" + text + " must be a number of seconds");
      }
      return Long.parseLong(text);
    }

    List<String> controllers() {
      if (last("SlurmctldAddr").isPresent()) {
        return last("SlurmctldAddr").stream().toList();
      }
      if (values.containsKey("SlurmctldHost")) {
        return values.get("SlurmctldHost").stream().map(Keys::address).toList();
      }
      return Stream.of(
              last("ControlAddr").or(() -> last("ControlMachine")),
              last("BackupAddr").or(() -> last("BackupController")))
          .flatMap(Optional::stream)
          .toList();
    }

    private static String address(String host) {
      Matcher parts = HOST.matcher(host);
      if (!parts.matches()) {
        throw new IllegalArgumentException(
            "SlurmctldHost=" + host + " must be name or name(address)");
      }
      return parts.group(parts.group(2) == null ? 1 : 2);
    }
  }
}
