package baton.dist;

import baton.agent.host.HostPaths;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.membership.GroupOptions;
import baton.protocol.net.OwnHost;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code baton.yaml}: service settings that slurm.conf has no key for. Its keys are options of
 * {@code baton controller}, and the command line overrides them. Other commands find the running
 * controllers through the data directory that it names.
 */
final class ServiceConf {
  private static final Path INSTALLED = HostPaths.BATON_CONF;
  private static final String DATA = "data";
  private static final String ID = "id";
  private static final String PEERS = "peers";
  private static final Set<String> KEYS =
      Set.of(
          DATA,
          "http",
          "http-cert",
          "http-key",
          "http-behind-proxy",
          "http-url",
          "oidc-issuer",
          "oidc-client-id",
          "oidc-secret-file",
          "oidc-user-claim",
          "oidc-allow-root",
          "listen",
          ID,
          PEERS,
          "standby",
          "shadow-data",
          "slurm-version",
          "snapshot-every",
          "election");
  private static final int PORT = 6900;

  /** Commands to a running group, alone or with commands of their own. */
  private static final List<String> OF_GROUPS =
      List.of("cluster", "agent", "status", "takeover", "handback", "backup");

  private final Path file;
  private final Map<String, String> values = new HashMap<>();

  private ServiceConf(Path file) {
    this.file = file;
  }

  /**
   * Lets the options of commands default to what the file says.
   *
   * @param named the file, for a controller too; else the installed one, for commands alone
   * @throws IOException when it cannot be used; the message names file and line
   */
  static void apply(CommandLine commandLine, Optional<String> named) throws IOException {
    if (named.isEmpty() && !Files.isReadable(INSTALLED)) {
      return;
    }
    ServiceConf conf = read(named.map(Path::of).orElse(INSTALLED));
    Map<String, CommandLine> commands = commandLine.getSubcommands();
    if (named.isPresent() && commands.containsKey("controller")) {
      conf.completeGroup(OwnHost.name());
      commands.get("controller").setDefaultValueProvider(conf.provider(KEYS));
    }
    for (String name : OF_GROUPS) {
      if (commands.containsKey(name)) {
        // it counts for the commands below, too
        commands.get(name).setDefaultValueProvider(conf.provider(Set.of(DATA)));
      }
    }
  }

  /** The installed file, for a controller that only looks whether it would start. */
  static Optional<String> toCheck(List<String> arguments) {
    return arguments.contains(ControllerCommand.CHECK) && Files.isReadable(INSTALLED)
        ? Optional.of(INSTALLED.toString())
        : Optional.empty();
  }

  /** This host's paths, with the settings of its service. */
  static HostPaths installedPaths() {
    return pathsWith(INSTALLED);
  }

  static HostPaths pathsWith(Path file) {
    return HostPaths.DEBIAN.withSettings(
        key -> Files.isReadable(file) ? read(file).value(key) : Optional.empty());
  }

  /** Reads a file. */
  static ServiceConf read(Path file) throws IOException {
    ServiceConf conf = new ServiceConf(file);
    LoadSettings settings = LoadSettings.builder().setLabel(file.toString()).build();
    try (InputStream in = Files.newInputStream(file);
        YamlUnicodeReader text = new YamlUnicodeReader(in)) {
      Optional<Node> root = new Compose(settings).composeReader(text);
      if (root.isPresent()) {
        conf.take(root.get());
      }
      return conf;
    } catch (MarkedYamlEngineException e) {
      throw conf.wrong(e.getProblemMark(), e.getProblem());
    } catch (YamlEngineException e) {
      throw conf.wrong(
          Optional.empty(), String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
    }
  }

  private void take(Node root) throws IOException {
    if (!(root instanceof MappingNode all)) {
      throw wrong(root.getStartMark(), "lines of the form 'key: value' are expected");
    }
    for (NodeTuple entry : all.getValue()) {
      String key = text(entry.getKeyNode()).toLowerCase(Locale.ROOT).replace('_', '-');
      if (!KEYS.contains(key)) {
        throw wrong(
            entry.getKeyNode().getStartMark(),
            "unknown key "
                + key
                + "; valid keys are "
                + String.join(", ", KEYS.stream().sorted().toList()));
      }
      String value =
          key.equals(PEERS) && entry.getValueNode() instanceof MappingNode peers
              ? list(peers)
              : text(entry.getValueNode());
      if (values.put(key, value) != null) {
        throw wrong(entry.getKeyNode().getStartMark(), key + " is set twice");
      }
    }
    values.values().removeIf(String::isEmpty);
  }

  private String list(MappingNode peers) throws IOException {
    StringJoiner list = new StringJoiner(",");
    for (NodeTuple peer : peers.getValue()) {
      list.add(text(peer.getKeyNode()) + "=" + text(peer.getValueNode()));
    }
    return list.toString();
  }

  private String text(Node node) throws IOException {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue().replace('\u00a0', ' ').strip();
    }
    throw wrong(node.getStartMark(), "one value is expected here");
  }

  private IOException wrong(Optional<Mark> where, String what) {
    String line = where.map(mark -> ":" + (mark.getLine() + 1)).orElse("");
    return new IOException(file + line + ": error: " + what);
  }

  /** Who says nothing of others is the first of a group that others may join. */
  void completeGroup(String host) {
    String name = host.replaceFirst("[.].*", "");
    if (!values.containsKey(PEERS)) {
      values.putIfAbsent(ID, isOfOneAlone() ? ReplicationSettings.ALONE : name);
      values.put(PEERS, values.get(ID) + "=" + host + ":" + PORT);
    } else if (!values.containsKey(ID)) {
      PeerAddress.parseList(values.get(PEERS)).orElse(Map.of()).entrySet().stream()
          .filter(peer -> isHere(peer.getValue(), name))
          .findFirst()
          .ifPresent(own -> values.put(ID, own.getKey()));
    }
  }

  /** By the host's name, or by an address of this machine. */
  private static boolean isHere(String address, String name) {
    if (address.replaceFirst("[.:].*", "").equals(name)) {
      return true;
    }
    InetAddress host = PeerAddress.resolve(address).getAddress();
    try {
      return host != null
          && !host.isLoopbackAddress()
          && NetworkInterface.getByInetAddress(host) != null;
    } catch (SocketException notKnown) {
      return false;
    }
  }

  /** Whether there is data, and not of a member: baton import and baton restore make such. */
  private boolean isOfOneAlone() {
    if (!values.containsKey(DATA)) {
      return false;
    }
    Path data = Path.of(values.get(DATA));
    String[] files = data.toFile().list();
    return files != null && files.length > 0 && !GroupOptions.isMember(data);
  }

  Optional<String> value(String key) {
    return Optional.ofNullable(values.get(key));
  }

  private IDefaultValueProvider provider(Set<String> keys) {
    return (ArgSpec argument) ->
        argument instanceof OptionSpec option && keys.contains(key(option))
            ? values.get(key(option))
            : null;
  }

  private static String key(OptionSpec option) {
    return option.longestName().replaceFirst("^--", "");
  }
}
