package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.PowerSettings;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * What slurm.conf says of nodes that are powered down while nobody uses them. Made for one command;
 * not for sharing.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/power_save.c.
 */
public final class PowerSaving {

  private final ClusterState state;
  private final ClusterConfig config;
  private final Collection<Partition> partitions;

  /** The partitions with times of their own, by node; null until a time is asked for. */
  private Map<NodeName, List<Partition>> special;

  private PowerSaving(ClusterState state) {
    this.state = state;
    this.config = state.config();
    this.partitions = state.partitions().values();
  }

  /** Empty where nodes are never powered down. */
  public static Optional<PowerSaving> of(ClusterState state) {
    if (!PowerActions.canRun(state, PowerSettings.SUSPEND_PROGRAM, null)
        || !PowerActions.canRun(state, PowerSettings.RESUME_PROGRAM, null)) {
      return Optional.empty();
    }
    PowerSaving saving = new PowerSaving(state);
    return saving.needsNoSuspendTime() || saving.hasSuspendTime()
        ? Optional.of(saving)
        : Optional.empty();
  }

  /** These are also the releases in which a node may have its own SuspendTime. */
  private boolean needsNoSuspendTime() {
    return state.facts().format().atLeast(Format.V5)
        && Behaviour.POWER_BY_HAND_NEEDS_NO_SUSPEND_TIME.in(EmulatedRelease.of(config));
  }

  private boolean hasSuspendTime() {
    return clusterIdle() != NoVal.INFINITE
        || partitions.stream().anyMatch(one -> isSet(one.suspendTimeSeconds()));
  }

  private static boolean isSet(long seconds) {
    return seconds != NoVal.NO_VAL && seconds != NoVal.INFINITE;
  }

  private long clusterIdle() {
    return PowerSettings.SUSPEND_TIME_SECONDS.in(config);
  }

  /**
   * ResumeTimeout: how long each node's reboot may take, also where no power is saved; empty for no
   * limit. Releases that ignore the partitions here take INFINITE for 65,535 s.
   */
  public static Function<NodeName, Optional<Duration>> bootTimes(ClusterState state) {
    if (state.facts().format().atLeast(Format.V5)
        && Behaviour.PARTITIONS_TIME_REBOOTS.in(EmulatedRelease.of(state.config()))) {
      return new PowerSaving(state)::resumeTimeout;
    }
    return node ->
        Optional.of(Duration.ofSeconds(PowerSettings.RESUME_TIMEOUT_SECONDS.in(state.config())));
  }

  /** SuspendTime: how long nobody may have used a node; empty for one that stays up. */
  public Optional<Duration> idleTime(NodeName node) {
    long own =
        state
            .nodes()
            .get(node)
            .map(one -> one.definition().suspendTimeSeconds())
            .orElse(NoVal.NO_VAL);
    long seconds = own == NoVal.NO_VAL ? inheritedIdle(node) : own;
    return seconds == NoVal.INFINITE ? Optional.empty() : Optional.of(Duration.ofSeconds(seconds));
  }

  private long inheritedIdle(NodeName node) {
    long most = NoVal.NO_VAL;
    for (Partition partition : partitionsOf(node)) {
      long own = partition.suspendTimeSeconds();
      if (own != NoVal.NO_VAL) {
        most = most == NoVal.NO_VAL ? own : Math.max(most, own);
      }
    }
    return most == NoVal.NO_VAL ? clusterIdle() : most;
  }

  /** power_save_min_interval: the least time between two power-ups, or two power-downs. */
  public Duration minInterval() {
    return state.facts().format().atLeast(Format.V5)
        ? SlurmctldParameters.POWER_SAVE_MIN_INTERVAL.in(config)
        : Duration.ZERO;
  }

  /**
   * How long a node may take to come up: ResumeTimeout, after the wait for ResumeProgram; empty for
   * no limit.
   */
  public Optional<Duration> upTime(NodeName node) {
    return resumeTimeout(node).map(timeout -> timeout.plus(minInterval()));
  }

  private Optional<Duration> resumeTimeout(NodeName node) {
    Duration timeout =
        longest(node, Partition::resumeTimeoutSeconds, PowerSettings.RESUME_TIMEOUT_SECONDS);
    boolean isEndless =
        timeout.toSeconds() == NoVal.INFINITE16
            && state.facts().format().atLeast(Format.V5)
            && Behaviour.POWER_UPS_MAY_BE_ENDLESS.in(EmulatedRelease.of(config));
    return isEndless ? Optional.empty() : Optional.of(timeout);
  }

  /** SuspendTimeout: how long a node takes to go down. INFINITE is 65,535 s in every release. */
  public Duration downTime(NodeName node) {
    return longest(node, Partition::suspendTimeoutSeconds, PowerSettings.SUSPEND_TIMEOUT_SECONDS);
  }

  /** How long a power program may run; empty for no limit. */
  public Optional<Duration> programLimit() {
    if (!Behaviour.POWER_PROGRAMS_TIME_OUT.in(EmulatedRelease.of(config))
        || PowerSettings.RESUME_TIMEOUT_IS_INFINITE.in(config)) {
      return Optional.empty();
    }
    long ofCluster =
        Math.max(
            PowerSettings.RESUME_TIMEOUT_SECONDS.in(config),
            PowerSettings.SUSPEND_TIMEOUT_SECONDS.in(config));
    int ofPartitions =
        partitions.stream()
            .flatMapToInt(
                one -> IntStream.of(one.resumeTimeoutSeconds(), one.suspendTimeoutSeconds()))
            .filter(seconds -> seconds != NoVal.NO_VAL16)
            .max()
            .orElse(0);
    return Optional.of(Duration.ofSeconds(Math.max(ofCluster, ofPartitions)));
  }

  /** The longest that its partitions state, or else the cluster's. */
  private Duration longest(
      NodeName node, ToIntFunction<Partition> stated, Setting<Long> ofCluster) {
    OptionalInt most =
        partitionsOf(node).stream()
            .mapToInt(stated)
            .filter(seconds -> seconds != NoVal.NO_VAL16)
            .max();
    return Duration.ofSeconds(most.isPresent() ? most.getAsInt() : ofCluster.in(config));
  }

  private List<Partition> partitionsOf(NodeName node) {
    if (special == null) {
      special = new HashMap<>();
      for (Partition one : partitions) {
        if (hasOwnTimes(one)) {
          one.members()
              .forEach(name -> special.computeIfAbsent(name, any -> new ArrayList<>()).add(one));
        }
      }
    }
    return special.getOrDefault(node, List.of());
  }

  private static boolean hasOwnTimes(Partition one) {
    return one.suspendTimeSeconds() != NoVal.NO_VAL
        || one.suspendTimeoutSeconds() != NoVal.NO_VAL16
        || one.resumeTimeoutSeconds() != NoVal.NO_VAL16;
  }

  /** SuspendRate or ResumeRate: nodes a minute; 0 for as many as there are. */
  public int rate(Setting<Long> rate) {
    return rate.in(config).intValue();
  }

  /**
   * SuspendExcNodes, SuspendExcParts and SuspendExcStates: nodes that stay up.
   *
   * @param nodes all nodes, in the cluster's order
   * @param usable those that could take work at once, of which some lists mean only a few
   * @param busy those that are up and run jobs
   * @param knowsSets whether ALL and the name of a NodeSet stand for nodes
   */
  public Set<NodeName> excluded(
      Collection<Node> nodes, Set<NodeName> usable, Set<NodeName> busy, boolean knowsSets) {
    boolean busyCount = Behaviour.BUSY_NODES_COUNT_AS_KEPT_UP.in(EmulatedRelease.of(config));
    Set<NodeName> excluded = new HashSet<>();
    for (String part : parts(SuspendExclusion.NODES.in(state))) {
      int colon = part.lastIndexOf(':');
      boolean some = colon > 0 && part.substring(colon + 1).matches("[0-9]{1,6}");
      String list = some ? part.substring(0, colon) : part;
      List<NodeName> named = knowsSets ? namedOrSet(list) : named(list);
      int count = some ? Integer.parseInt(part.substring(colon + 1)) : named.size();
      if (count == 0 && knowsSets) {
        count = named.size(); // as if it had none
      }
      boolean all = count >= named.size();
      long kept = all || !busyCount ? 0 : named.stream().filter(busy::contains).count();
      named.stream()
          .filter(name -> all || usable.contains(name))
          .limit(Math.max(0, count - kept))
          .forEach(excluded::add);
    }
    for (String name : parts(SuspendExclusion.PARTITIONS.in(state))) {
      partitions.stream()
          .filter(one -> one.name().equals(PartitionName.of(name)))
          .forEach(one -> excluded.addAll(one.members()));
    }
    String states = SuspendExclusion.STATES.in(state).toUpperCase(Locale.ROOT);
    nodes.stream()
        .filter(ExcludedStates.matching(state, parts(states)))
        .map(Node::name)
        .forEach(excluded::add);
    return excluded;
  }

  /** A list between commas that are not in brackets. */
  private static List<String> parts(String list) {
    List<String> parts = new ArrayList<>();
    for (String part : list.split(",(?![^\\[]*\\])", -1)) {
      if (!part.isBlank()) {
        parts.add(part.trim());
      }
    }
    return parts;
  }

  private List<NodeName> namedOrSet(String list) {
    return list.equalsIgnoreCase("ALL")
        ? config.nodes().stream().map(NodeDefinition::name).toList()
        : NodeSets.members(config, list).orElseGet(() -> named(list));
  }

  private static List<NodeName> named(String list) {
    try {
      return HostList.parse(list).hosts().stream().map(NodeName::of).toList();
    } catch (HostListException noList) {
      return List.of();
    }
  }
}
