package baton.controller.startup;

import baton.controller.conf.AuthPlugins;
import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.ConfOutcome;
import baton.controller.conf.ConfigFiles;
import baton.controller.conf.ControllerHost;
import baton.controller.conf.NodeLineReader;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.SystemGroups;
import baton.controller.conf.SystemUsers;
import baton.controller.conf.shown.ShownConfiguration;
import baton.controller.host.StartRefused;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.machine.ConfStamp;
import baton.controller.query.Requester;
import baton.controller.rpc.handler.MemberGate;
import baton.controller.rpc.handler.SharedConfiguration;
import baton.controller.rpc.handler.TunedSetting;
import baton.controller.snapshot.Digests;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.conf.ConfProblem;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.ConfigResponse;
import baton.protocol.net.OwnHost;
import baton.protocol.net.server.UnansweredReports;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configuration files as last read. Thread-safe. */
public final class LoadedConfiguration implements SharedConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(LoadedConfiguration.class);

  /** Of this machine, without a domain. */
  public static final String HOSTNAME = hostname();

  /** Changes of flags that are remembered. */
  private static final int MOST_TUNED = 1000;

  /** Says that the log level is that of the start again. */
  private static final int LEVEL_OF_START = -1;

  private final Path slurmConf;
  private volatile IntConsumer debugLevel = level -> {};
  private final List<Runnable> reloaded = new CopyOnWriteArrayList<>();
  private volatile String slurmVersion;
  private volatile Loaded loaded;
  private volatile Set<String> told = Set.of();

  /** What was set by hand since, oldest first. */
  private final List<TunedSetting> tuned = new CopyOnWriteArrayList<>();

  /** All that was read at one time. */
  private record Loaded(SlurmConf conf, ConfigFiles files, ClusterConfig config) {}

  private LoadedConfiguration(Path slurmConf, String slurmVersion) {
    this.slurmConf = slurmConf;
    this.slurmVersion = slurmVersion;
  }

  /**
   * Reads the files.
   *
   * @param slurmVersion the version to stand in for, as {@code 22.05.8}; of a release that is known
   * @throws StartRefused with the faults, by file and line
   */
  public static LoadedConfiguration read(Path slurmConf, String slurmVersion) throws StartRefused {
    LoadedConfiguration configuration = new LoadedConfiguration(slurmConf, slurmVersion);
    configuration.reload();
    return configuration;
  }

  /**
   * Reads the files again; what was read before stays when that fails.
   *
   * @throws StartRefused with the faults, by file and line
   */
  public void reload() throws StartRefused {
    Release release = ControllerOptions.releaseOf(slurmVersion).orElseThrow();
    ConfOutcome outcome = load(slurmConf, release);
    for (ConfProblem problem : news(outcome.problems())) {
      switch (problem.severity()) {
        case ERROR -> LOG.debug("{}", problem); // whoever asked is told, and says it
        case WARNING -> LOG.warn("{}", problem);
        case NOTE -> LOG.info("{}", problem);
      }
    }
    SlurmConf conf = usable(outcome);
    requireKnownPlugins(conf);
    requireSamePlugins(conf);
    loaded = new Loaded(conf, ConfigFiles.read(conf), ClusterConfigs.of(conf, new SystemGroups()));
    tuned.clear();
    debugLevel.accept(LEVEL_OF_START);
    reloaded.forEach(Runnable::run);
  }

  /** Runs {@code listener} each time the files have been read again. */
  public void onReload(Runnable listener) {
    reloaded.add(listener);
  }

  /** Returns an action that restores the files as they are loaded now. */
  Runnable checkpoint() {
    Loaded now = loaded;
    return () -> loaded = now;
  }

  /** The files are read again and again while they are awaited: what was said is not repeated. */
  private List<ConfProblem> news(List<ConfProblem> problems) {
    Set<String> before = told;
    told = problems.stream().map(ConfProblem::toString).collect(Collectors.toUnmodifiableSet());
    return problems.stream().filter(problem -> !before.contains(problem.toString())).toList();
  }

  /**
   * Stands in for another version, once the files are read again.
   *
   * @param version of a release that is known
   */
  public void emulate(String version) {
    slurmVersion = version;
  }

  /** The version that this controller emulates now. */
  public String slurmVersion() {
    return slurmVersion;
  }

  /** Nobody could be answered else, and nobody would be told why. */
  private static void requireKnownPlugins(SlurmConf conf) throws StartRefused {
    Optional<String> key = AuthPlugins.unsupportedKey(conf);
    if (key.isPresent()) {
      throw refusal(conf, key.get(), "Baton supports only munge, none and, from 23.11, slurm");
    }
  }

  /** Else the file would name one plugin while the controller accepts another. */
  private void requireSamePlugins(SlurmConf conf) throws StartRefused {
    AuthPlugins named = AuthPlugins.of(conf);
    AuthPlugins used = loaded == null ? named : AuthPlugins.of(loaded.conf());
    if (!named.equals(used)) {
      String key = named.auth() == used.auth() ? "CredType" : "AuthType";
      throw refusal(conf, key, "restart the controllers to change this plugin");
    }
  }

  /** For the agents, which distribute no other key than munge's. */
  public static void requireMunge(SlurmConf conf) throws StartRefused {
    requireKnownPlugins(conf);
    AuthPlugins named = AuthPlugins.of(conf);
    if (named.auth() != AuthPlugin.MUNGE || named.cred() != AuthPlugin.MUNGE) {
      String key = named.auth() == AuthPlugin.MUNGE ? "CredType" : "AuthType";
      throw refusal(conf, key, "a cluster that agents manage must use munge");
    }
  }

  private static StartRefused refusal(SlurmConf conf, String key, String why) {
    String place =
        conf.placedSettings().stream()
            .filter(setting -> setting.key().equals(key))
            .map(setting -> setting.file() + ":" + setting.line())
            .findFirst()
            .orElse(conf.file().toString());
    String value = conf.values().text(key, conf.release());
    return new StartRefused(true, List.of(place + ": error: " + key + "=" + value + ": " + why));
  }

  /**
   * Reads slurm.conf for a command, which has nothing to say about what is not honoured.
   *
   * @throws StartRefused with the faults, by file and line
   */
  public static SlurmConf quietly(Path file, Release release) throws StartRefused {
    return usable(load(file, release));
  }

  /** The same where the cluster's release is not known yet. */
  public static SlurmConf ofAnyRelease(Path file) throws StartRefused {
    return usable(SlurmConf.loadAny(file, host()));
  }

  /** The same where the cluster is known to be of {@code oldest} or a later release. */
  public static SlurmConf ofAnyRelease(Path file, Release oldest) throws StartRefused {
    return usable(SlurmConf.loadAny(file, oldest, host()));
  }

  private static ConfOutcome load(Path file, Release release) {
    return SlurmConf.load(file, release, host());
  }

  private static SlurmConf.Host host() {
    return new SlurmConf.Host(HOSTNAME, new SystemUsers());
  }

  private static SlurmConf usable(ConfOutcome outcome) throws StartRefused {
    if (outcome instanceof ConfOutcome.Loaded good) {
      return good.conf();
    }
    throw new StartRefused(
        true,
        outcome.problems().stream()
            .filter(problem -> problem.severity() == ConfProblem.Severity.ERROR)
            .map(ConfProblem::toString)
            .toList());
  }

  /** What slurm.conf says. */
  public SlurmConf conf() {
    return loaded.conf();
  }

  /**
   * A key with a secret, as this host's file has it now; null for none. Secrets are not replicated,
   * so a reconfigure that changes nothing else makes no other controller reload.
   */
  public String secret(String key) {
    SlurmConf last = conf();
    SlurmConf current =
        load(slurmConf, last.release()) instanceof ConfOutcome.Loaded good ? good.conf() : last;
    return current.values().text(key, current.release());
  }

  /** The text of slurm.conf as it was loaded. */
  public String text() {
    return loaded.files().slurmConf();
  }

  /** What clients and nodes know of the controllers. */
  public MemberGate.Controllers controllers() {
    SlurmConf conf = conf();
    List<ControllerHost> hosts = conf.controllers();
    return new MemberGate.Controllers(
        new UnansweredReports.Search(
            conf.messageTimeout(), conf.slurmctldTimeout(), Math.max(1, hosts.size())),
        !hosts.isEmpty() && hosts.get(0).name().equals(HOSTNAME));
  }

  /** SHA-256 of slurm.conf as it is on disk now; empty if it cannot be read. */
  String digest() {
    try {
      return Digests.sha256Hex(Files.readAllBytes(slurmConf));
    } catch (IOException unreadable) {
      return "";
    }
  }

  /** The {@link ConfStamp} of slurm.conf as it is on disk now; empty if it cannot be read. */
  String stamp() {
    try {
      return ConfStamp.in(Files.readString(slurmConf, StandardCharsets.ISO_8859_1));
    } catch (IOException unreadable) {
      return "";
    }
  }

  /** The same as the cluster's state has it. */
  public ClusterConfig config() {
    return loaded.config();
  }

  @Override
  public ClusterConfiguration shown(ClusterFacts facts, Requester requester) {
    Loaded now = loaded;
    ClusterConfiguration.Builder shown =
        ShownConfiguration.of(
            now.conf(),
            now.files(),
            requester.release(),
            new ShownConfiguration.Facts(
                requester.asOf(), facts.bootTime(), facts.nextJobId(), slurmVersion))
            .toBuilder();
    tuned.forEach(setting -> apply(setting, shown));
    return shown.build();
  }

  @Override
  public NodeLineReader nodeLineReader() {
    return conf().nodeLineReader();
  }

  @Override
  public boolean isTuned() {
    return !tuned.isEmpty();
  }

  private static void apply(TunedSetting setting, ClusterConfiguration.Builder shown) {
    if (setting instanceof TunedSetting.DebugLevel debug) {
      shown.slurmctldDebug(debug.level());
    } else if (setting instanceof TunedSetting.DebugFlags flags) {
      shown.debugFlags((shown.build().debugFlags() | flags.set()) & ~flags.clear());
    } else if (setting instanceof TunedSetting.FairShareDampening dampening) {
      shown.fairShareDampeningFactor(dampening.factor());
    }
  }

  @Override
  public void tuned(TunedSetting setting) {
    if (!(setting instanceof TunedSetting.DebugFlags)) {
      tuned.removeIf(other -> other.getClass() == setting.getClass());
    } else if (tuned.size() >= MOST_TUNED) {
      tuned.remove(0);
    }
    tuned.add(setting);
    if (setting instanceof TunedSetting.DebugLevel debug) {
      debugLevel.accept(debug.level());
    }
  }

  /**
   * Told when {@code scontrol setdebug} or a reconfiguration changes how much is logged.
   *
   * @param change given the level as Slurm counts them; -1 for that of the start
   */
  public void onDebugLevel(IntConsumer change) {
    debugLevel = change;
  }

  @Override
  public ConfigResponse files(Release release, boolean node) {
    return loaded.files().answer(release, node);
  }

  private static String hostname() {
    try {
      String name = OwnHost.name();
      int dot = name.indexOf('.');
      return dot < 0 ? name : name.substring(0, dot);
    } catch (IOException e) {
      return "localhost";
    }
  }
}
