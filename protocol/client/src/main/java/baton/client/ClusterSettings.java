package baton.client;

import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.conf.KeyValue;
import baton.protocol.type.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a client needs of slurm.conf.
 *
 * @param slurmUser empty without a file
 */
record ClusterSettings(
    List<ControllerAddress> controllers,
    String authType,
    String authInfo,
    Optional<String> slurmUser,
    Duration messageTimeout,
    Duration connectTimeout) {
  static final ClusterSettings DEFAULTS =
      new ClusterSettings(
          List.of(),
          "auth/munge",
          "",
          Optional.empty(),
          Duration.ofSeconds(10),
          Duration.ofSeconds(2));

  private static final int DEFAULT_PORT = 6817;
  private static final Pattern HOST_WITH_ADDRESS = Pattern.compile("[^()]+\\(([^()]+)\\)");

  /** The second is where slurmd and sackd keep the file of a configless cluster. */
  private static final List<Path> USUAL_FILES =
      List.of(Path.of("/etc/slurm/slurm.conf"), Path.of("/run/slurm/conf/slurm.conf"));

  static Path find(Map<String, String> environment) throws SlurmException {
    return Optional.ofNullable(environment.get("SLURM_CONF"))
        .map(Path::of)
        .or(() -> USUAL_FILES.stream().filter(Files::exists).findFirst())
        .orElseThrow(
            () ->
                new SlurmException(
                    "There is no "
                        + USUAL_FILES.get(0)
                        + ". Set SLURM_CONF, or name a controller."));
  }

  /** An include that only root can read does not matter if the rest names a controller. */
  static ClusterSettings read(Path file) throws SlurmException {
    ConfProblems problems = new ConfProblems();
    Keys keys = new Keys();
    new ConfReader(problems, keys, Release.NEWEST).read(file);
    List<String> hosts = keys.controllerHosts();
    if (hosts.isEmpty()) {
      throw new SlurmException(
          problems.refused()
              ? problems.all().get(0).toString()
              : file + ": SlurmctldHost is not set");
    }
    try {
      int port = keys.number("SlurmctldPort").orElse(DEFAULT_PORT);
      return new ClusterSettings(
          hosts.stream().map(host -> new ControllerAddress(host, port)).toList(),
          keys.last("AuthType").orElse(DEFAULTS.authType),
          keys.last("AuthInfo").orElse(""),
          keys.last("SlurmUser").or(() -> Optional.of("root")),
          keys.number("MessageTimeout").map(Duration::ofSeconds).orElse(DEFAULTS.messageTimeout),
          keys.number("TCPTimeout").map(Duration::ofSeconds).orElse(DEFAULTS.connectTimeout));
    } catch (IllegalArgumentException wrong) {
      throw new SlurmException(file + ": " + wrong.getMessage());
    }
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
      return Optional.ofNullable(values.get(key)).map(all -> all.get(all.size() - 1));
    }

    /** Of a range, the first. */
    Optional<Integer> number(String key) {
      Optional<String> text = last(key);
      if (text.isPresent() && !text.get().matches("[1-9]\\d{0,4}(-\\d+)?")) {
        throw new IllegalArgumentException(key + "=" + text.get() + " is not a positive number");
      }
      return text.map(digits -> Integer.valueOf(digits.replaceFirst("-.*", "")));
    }

    List<String> controllerHosts() {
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
      Matcher both = HOST_WITH_ADDRESS.matcher(host);
      return both.matches() ? both.group(1) : host;
    }
  }
}
