package baton.controller.conf;

import baton.controller.conf.node.ConfiguredNode;
import baton.controller.conf.node.ConfiguredNodeState;
import baton.controller.conf.node.GresConf;
import baton.controller.conf.node.InitialState;
import baton.controller.conf.node.NodeLine;
import baton.controller.conf.node.NodeSetLine;
import baton.controller.conf.node.PartitionLine;
import baton.controller.conf.text.ConfKey;
import baton.controller.conf.text.ConfKeys;
import baton.controller.conf.text.ConfSection;
import baton.controller.conf.value.ConfBits;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeSet;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.collection.LargeSets;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.Words;
import baton.controller.rules.setting.ConfTime;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.MysqlSettings;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replicated part of slurm.conf, on which all replicas must agree. */
public final class ClusterConfigs {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterConfigs.class);
  private static final Set<String> SCRIPTS = Set.of("PrologSlurmctld", "EpilogSlurmctld");
  private static final Set<ConfKey.Type> NUMERIC =
      Set.of(ConfKey.Type.U16, ConfKey.Type.U32, ConfKey.Type.U64);

  private static final long SECONDS_A_MINUTE = 60;
  private final SlurmConf conf;
  private final Release release;
  private final GroupLookup groups;

  /** The name service has not answered. */
  private boolean isSilent;

  /** By AllowGroups: many partitions may name the same large group. */
  private final Map<String, Longs> members = new HashMap<>();

  private final Map<String, Longs> groupIds = new HashMap<>();

  private ClusterConfigs(SlurmConf conf, GroupLookup groups) {
    this.conf = conf;
    this.release = conf.release();
    this.groups = groups;
  }

  /** Who is in a group of slurm.conf. */
  @FunctionalInterface
  public interface GroupLookup {
    /**
     * The users of the groups, by id; a name that is no group has none. May block.
     *
     * @throws NameServiceFailure if nobody can tell
     */
    List<Long> members(List<String> groups);

    /**
     * The ids of the groups; none from a source that knows only members. May block.
     *
     * @throws NameServiceFailure if nobody can tell
     */
    default List<Long> ids(List<String> groups) {
      return List.of();
    }
  }

  public static ClusterConfig of(SlurmConf conf, GroupLookup groups) {
    return new ClusterConfigs(conf, groups).config();
  }

  private ClusterConfig config() {
    ClusterConfig.Builder to =
        ClusterConfig.builder()
            .clusterName(conf.clusterName())
            .release(release.label())
            .slurmUserUid(conf.slurmUser().uid())
            .nodes(nodes())
            .featureHelpers(conf.featureHelpers())
            .topologies(conf.topologies())
            .partitions(conf.partitions().stream().map(this::partition).toList())
            .nodeSets(conf.lines().nodeSets().stream().map(ClusterConfigs::nodeSet).toList())
            .parameters(parameters());
    scheduling(to);
    jobs(to);
    times(to);
    limits(to);
    return to.build();
  }

  private void scheduling(ClusterConfig.Builder to) {
    to.selectType(conf.selectType())
        .selectTypeParameters(SelectTypeParameter.bits(conf.selectTypeParameters()))
        .priorityType(text("PriorityType", "priority/basic"))
        .schedulerType(text("SchedulerType", "sched/backfill"))
        .schedulerParameters(conf.values().set("SchedulerParameters"))
        .preemptMode(conf.preemptMode())
        .priority(priority())
        .mcsPlugin(conf.values().set("MCSPlugin"))
        .privateData(ConfBits.privateData(conf.values().set("PrivateData"), release))
        .accountingStorageEnforce(
            ConfBits.accountingEnforce(conf.values().set("AccountingStorageEnforce")));
  }

  private PriorityConfig priority() {
    return PriorityConfig.builder()
        .calcPeriodSeconds(Math.max(1, minutesAsSeconds("PriorityCalcPeriod")))
        .maxAgeSeconds(Math.max(1, minutesAsSeconds("PriorityMaxAge")))
        .favorSmall(number("PriorityFavorSmall") != 0)
        .flags(ConfBits.priorityFlags(text("PriorityFlags", ""), release))
        .weightAge(number("PriorityWeightAge"))
        .weightJobSize(number("PriorityWeightJobSize"))
        .weightPartition(number("PriorityWeightPartition"))
        .weightTres(conf.values().set("PriorityWeightTRES"))
        .weightAssociation(number("PriorityWeightAssoc"))
        .weightFairShare(number("PriorityWeightFairshare"))
        .weightQos(number("PriorityWeightQOS"))
        .halfLifeSeconds(minutesAsSeconds("PriorityDecayHalfLife"))
        .usageReset(ConfBits.resetPeriod(text("PriorityUsageResetPeriod", "")))
        .dampening((int) Math.max(1, number("FairShareDampeningFactor")))
        .build();
  }

  private long minutesAsSeconds(String key) {
    return ConfTime.minutes(text(key, "0")) * SECONDS_A_MINUTE;
  }

  private void jobs(ClusterConfig.Builder to) {
    to.firstJobId(conf.firstJobId())
        .maxJobId(conf.maxJobId())
        .maxJobCount(conf.maxJobCount())
        .maxArraySize(number("MaxArraySize"))
        .maxStepCount(number("MaxStepCount"))
        .maxTasksPerNode((int) number("MaxTasksPerNode"))
        .maxBatchRequeue(number("MaxBatchRequeue"))
        .jobRequeue(conf.jobRequeue())
        .requeueExit(exitCodes(conf.values().set("RequeueExit")))
        .requeueExitHold(exitCodes(conf.values().set("RequeueExitHold")))
        .killOnBadExit(number("KillOnBadExit") != 0)
        .disableRootJobs(conf.disableRootJobs())
        .prologFlags(PrologFlag.bits(conf.prologFlags()))
        .hasProlog(!conf.values().list("Prolog").isEmpty())
        .hasEpilog(!conf.values().list("Epilog").isEmpty());
  }

  private void times(ClusterConfig.Builder to) {
    to.minJobAgeSeconds(conf.minJobAge().toSeconds())
        .killWaitSeconds((int) conf.killWait().toSeconds())
        .slurmdTimeoutSeconds((int) conf.slurmdTimeout().toSeconds())
        .messageTimeoutSeconds((int) conf.messageTimeout().toSeconds())
        .batchStartTimeoutSeconds((int) conf.batchStartTimeout().toSeconds())
        .completeWaitSeconds((int) conf.completeWait().toSeconds())
        .inactiveLimitSeconds((int) conf.inactiveLimit().toSeconds())
        .overTimeLimitMinutes((int) number("OverTimeLimit"))
        .returnToService(conf.returnToService());
  }

  private void limits(ClusterConfig.Builder to) {
    to.enforcePartLimits(conf.enforcePartLimits().code())
        .defaultMemoryMiB(conf.defaultMemory().mebibytes())
        .defaultMemoryPerCpu(conf.defaultMemory().perCpu())
        .maxMemoryMiB(conf.maxMemory().mebibytes())
        .maxMemoryPerCpu(conf.maxMemory().perCpu());
  }

  private long number(String key) {
    return conf.values().number(key, release);
  }

  private String text(String key, String otherwise) {
    String text = conf.values().text(key, release);
    return text == null ? otherwise : text;
  }

  /** By name; up to 23.11 the last line of a script's key counts, later each of them. */
  private List<Parameter> parameters() {
    List<Parameter> parameters = new ArrayList<>();
    conf.values()
        .all()
        .forEach((name, value) -> {
          boolean each =
              name.equals("PowerAction")
                  || (SCRIPTS.contains(name) && Behaviour.SCRIPT_KEYS_ADD_UP.in(release));
          List<String> all = each ? conf.values().list(name) : List.of(inDecimal(name, value));
          all.forEach(one -> parameters.add(Parameter.builder().name(name).value(one).build()));
        });
    // secrets stay out of the Raft log
    parameters.removeIf(parameter -> parameter.name().equals(MysqlSettings.PASSWORD_KEY));
    parameters.replaceAll(ClusterConfigs::withoutCredentials);
    return parameters;
  }

  private static Parameter withoutCredentials(Parameter given) {
    return given.name().equals(JobCompSettings.LOCATION_KEY)
        ? given.toBuilder().value(JobCompSettings.withoutCredentials(given.value())).build()
        : given;
  }

  /** Numeric keys may be typed as UNLIMITED, 4k or in octal, and a Setting reads only decimals. */
  private String inDecimal(String key, String text) {
    boolean isNumeric =
        ConfKeys.get()
            .find(ConfSection.TOP, key)
            .map(ConfKey::type)
            .filter(NUMERIC::contains)
            .isPresent();
    // an unlimited ResvOverRun is a year, not 65,535 minutes
    boolean isWord = !text.matches("[0-9]*") && !key.equals(Settings.RESV_OVER_RUN.name());
    return isNumeric && (isWord || text.matches("0[0-7]+"))
        ? Long.toUnsignedString(number(key))
        : text;
  }

  private static Longs exitCodes(String ranges) {
    TreeSet<Long> codes = new TreeSet<>();
    for (String range : Words.of(ranges)) {
      int hyphen = range.indexOf('-');
      String low = hyphen < 0 ? range : range.substring(0, hyphen);
      String high = hyphen < 0 ? range : range.substring(hyphen + 1);
      if (low.matches("[0-9]{1,3}") && high.matches("[0-9]{1,3}")) {
        for (long code = Long.parseLong(low); code <= Long.parseLong(high); code++) {
          codes.add(code);
        }
      }
    }
    return Longs.copyOf(codes);
  }

  private List<NodeDefinition> nodes() {
    Map<String, InitialState> states = conf.lines().initialStates();
    return conf.nodes().stream().map(node -> node(node, states.get(node.name()))).toList();
  }

  private NodeDefinition node(ConfiguredNode node, InitialState initial) {
    return definition(
        node,
        initial,
        conf.values().isSet("GresTypes"),
        conf.mayBeOff(node.line()) ? conf.gres() : null);
  }

  /**
   * @param devices null if the node reports its devices before a job needs them
   */
  static NodeDefinition definition(
      ConfiguredNode node, InitialState initial, boolean hasGresTypes, GresConf devices) {
    NodeLine line = node.line();
    return NodeDefinition.builder()
        .name(NodeName.of(node.name()))
        .hostName(node.hostname())
        .address(node.address())
        .bcastAddress(node.broadcastAddress())
        .port(node.port())
        .cpus(line.cpus())
        .boards(line.boards())
        .sockets(line.sockets())
        .coresPerSocket(line.coresPerSocket())
        .threadsPerCore(line.threadsPerCore())
        .coreSpecCount(line.coreSpecCount())
        .cpuSpecList(line.cpuSpecList())
        .memorySpecLimitMiB(line.memSpecLimit().value())
        .realMemoryMiB(line.realMemory().value())
        .tmpDiskMiB(line.tmpDiskMiB())
        .weight(line.weight())
        .topology(line.topology())
        .features(line.features())
        .gres(hasGresTypes ? line.gres() : null) // else slurmctld has none
        .reason(initial.reason())
        .state(state(initial.state()))
        .cpuBind(cpuBind(line.cpuBind()))
        .restrictedCoresPerGpu(line.restrictedCoresPerGpu())
        .suspendTimeSeconds(line.suspendTimeSeconds())
        .gresLines(devices == null ? List.of() : devices.of(node.name()))
        .build();
  }

  private static long state(ConfiguredNodeState state) {
    return switch (state) {
      // allocations are the state's own business, whatever a file says
      case UNKNOWN, ALLOCATED, MIXED -> NodeState.UNKNOWN.value();
      case DOWN -> NodeState.DOWN.value();
      case IDLE -> NodeState.IDLE.value();
      case ERROR -> NodeState.ERROR.value();
      case FUTURE -> NodeState.FUTURE.value();
      case CLOUD -> NodeState.IDLE.value() | NodeFlag.CLOUD.bit() | NodeFlag.POWERED_DOWN.bit();
      case DRAIN -> NodeState.UNKNOWN.value() | NodeFlag.DRAIN.bit();
      case FAIL -> NodeState.IDLE.value() | NodeFlag.FAIL.bit();
    };
  }

  /** CpuBind= as bits (slurm.h, all releases). */
  private static long cpuBind(String text) {
    if (text == null) {
      return 0;
    }
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "thread", "threads" -> 0x2;
      case "core", "cores" -> 0x4;
      case "socket", "sockets" -> 0x8;
      case "ldom", "ldoms" -> 0x10;
      case "none", "no" -> 0x20;
      default -> 0;
    };
  }

  private static NodeSet nodeSet(NodeSetLine line) {
    return NodeSet.builder().name(line.name()).feature(line.feature()).nodes(line.nodes()).build();
  }

  /** True if the nodes are named by more than host names. */
  private static boolean usesNodeSets(PartitionLine line) {
    if (line.nodes() == null || line.nodes().equalsIgnoreCase("ALL")) {
      return line.nodes() != null;
    }
    try {
      return !LargeSets.copyOf(HostList.parse(line.nodes()).hosts())
          .equals(LargeSets.copyOf(line.members()));
    } catch (HostListException notHosts) {
      return true;
    }
  }

  /**
   * Nobody where the name service does not answer ({@link KnownMembers}); it is not asked again.
   */
  private Longs lookUp(String allowGroups) {
    if (isSilent) {
      return Longs.EMPTY;
    }
    try {
      List<Long> found = groups.members(Words.of(allowGroups));
      groupIds.put(allowGroups, Longs.copyOf(groups.ids(Words.of(allowGroups))));
      return GroupMembers.ofPartition(found, conf.slurmUser().uid());
    } catch (NameServiceFailure failure) {
      isSilent = true;
      LOG.warn(
          "The members of AllowGroups cannot be looked up; keeping the last known members." + " {}",
          failure.getMessage());
      return Longs.EMPTY;
    }
  }

  private Partition partition(PartitionLine line) {
    return Partition.builder()
        .name(PartitionName.of(line.name()))
        .nodes(line.members().isEmpty() ? null : HostList.of(line.members()).sorted().ranged())
        .members(line.members().stream().map(NodeName::of).toList())
        .nodeSets(usesNodeSets(line) ? line.nodes() : null)
        .allocNodes(line.allocNodes())
        .allowAccounts(line.allowAccounts())
        .allowGroups(line.allowGroups())
        .allowUids(
            line.allowGroups() == null
                ? Longs.EMPTY
                : members.computeIfAbsent(line.allowGroups(), this::lookUp))
        .allowGids(groupIds.getOrDefault(line.allowGroups(), Longs.EMPTY))
        .allowQos(line.allowQos())
        .denyAccounts(line.denyAccounts())
        .denyQos(line.denyQos())
        .qos(line.qos())
        .alternate(line.alternate())
        .topology(line.topology())
        .billingWeights(line.tresBillingWeights())
        .jobDefaults(line.jobDefaults())
        .flags(line.flags())
        .stateUp(line.state().bits())
        .crType(line.selectTypeParameters())
        .defaultMemoryMiB(line.defaultMemory().mebibytes())
        .defaultMemoryPerCpu(line.defaultMemory().perCpu())
        .maxMemoryMiB(line.maxMemory().mebibytes())
        .maxMemoryPerCpu(line.maxMemory().perCpu())
        .defaultTimeMinutes(line.defaultTimeMinutes())
        .maxTimeMinutes(line.maxTimeMinutes())
        .maxCpusPerNode(line.maxCpusPerNode())
        .maxCpusPerSocket(line.maxCpusPerSocket())
        .minNodes(line.minNodes())
        .maxNodes(line.maxNodes())
        .graceTimeSeconds(line.graceTimeSeconds())
        .overTimeLimitMinutes(line.overTimeLimitMinutes())
        .preemptMode(line.preemptMode())
        .priorityJobFactor(line.priorityJobFactor())
        .priorityTier(line.priorityTier())
        .maxShare(line.share().bits())
        .resumeTimeoutSeconds(line.resumeTimeoutSeconds())
        .suspendTimeoutSeconds(line.suspendTimeoutSeconds())
        .suspendTimeSeconds(line.suspendTimeSeconds())
        .cpuBind(cpuBind(line.cpuBind()))
        .build();
  }
}
