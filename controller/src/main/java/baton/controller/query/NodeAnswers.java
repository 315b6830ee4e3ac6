package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.TresKind;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.Resources;
import baton.controller.model.resource.Tres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GresCounts;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.gres.GresText;
import baton.controller.rules.gres.RestrictedCores;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.node.SystemCores;
import baton.controller.rules.topology.Topologies;
import baton.controller.rules.tres.ConfiguredTres;
import baton.controller.rules.tres.NodeBilling;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresText;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.type.WireTimes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Nodes as {@code sinfo} and {@code scontrol show node} see them.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_mgr.c, src/plugins/select/cons_tres.
 */
public final class NodeAnswers {

  /** Stands up to 24.05 in the place of a node that the asker does not see. */
  private static final NodeInfo BLANK =
      NodeInfo.builder()
          .nextState(0)
          .owner(Uid.ROOT)
          .cpuLoad(0)
          .freeMemory(0)
          .reasonUserId(Uid.ROOT)
          .extSensorsConsumedEnergy(0)
          .extSensorsTemperature(0)
          .extSensorsCurrentWatts(0)
          .build();

  private NodeAnswers() {}

  /** True if PrivateData withholds nodes from the asker. */
  public static boolean denied(ClusterState state, Requester requester) {
    return new Visibility(state, requester).nodesDenied();
  }

  /** All places of the node table. */
  public static NodeInfoResponse all(ClusterState state, Requester requester, Failures failures) {
    Rows rows = new Rows(state, requester, failures);
    BitSet sent = rows.sent();
    return NodeInfoResponse.builder()
        .recordCount(state.order().size())
        .lastUpdate(requester.asOf().getEpochSecond())
        .hiddenNodes(rows.hidden(sent))
        .nodes(sent.stream().mapToObj(rows::info).toList())
        .build();
  }

  /** What all rows depend on, besides the asker's release and flags. */
  public record Shared(
      ClusterConfig config, List<Partition> partitions, List<TresKind> tres, Format format) {
    public static Shared of(ClusterState state) {
      return new Shared(
          state.config(),
          List.copyOf(state.partitions().values()),
          state.accounting().tres(),
          state.facts().format());
    }
  }

  /**
   * What one row depends on besides {@link Shared}: equal sources give equal rows.
   *
   * @param node null if the asker sees none at this place
   * @param jobStates one for each holding
   */
  public record Source(
      Node node,
      List<Holding> holdings,
      List<JobState> jobStates,
      long flags,
      boolean planned,
      String reservation) {
    private static final Source NONE = new Source(null, List.of(), List.of(), 0, false, null);
  }

  /** The node table row by row, for a caller that keeps the rows that have not changed. */
  public static final class Rows {
    private final ClusterState state;
    private final Requester requester;
    private final Failures failures;
    private final NodeMarks marks;

    /** By place; null where the asker sees none. */
    private final List<Node> nodes = new ArrayList<>();

    public Rows(ClusterState state, Requester requester, Failures failures) {
      this.state = state;
      this.requester = requester;
      this.failures = failures;
      this.marks = NodeMarks.of(state, failures);
      Visibility visibility = new Visibility(state, requester);
      for (NodeName name : state.order().names()) {
        Node node = state.nodes().get(name).orElse(null);
        boolean shows =
            node != null
                && visibility.shows(name)
                && isKnown(node, requester)
                && !isHiddenCloud(state, node);
        nodes.add(shows ? node : null);
      }
    }

    /** The places that have a row in the answer. */
    public BitSet sent() {
      boolean blanks = Behaviour.NODE_TABLE_HAS_BLANKS.in(requester.release());
      BitSet sent = new BitSet(nodes.size());
      for (int place = 0; place < nodes.size(); place++) {
        sent.set(place, blanks || nodes.get(place) != null);
      }
      return sent;
    }

    /** The other places. */
    public BitString hidden(BitSet sent) {
      BitSet hidden = (BitSet) sent.clone();
      hidden.flip(0, nodes.size());
      return BitString.of(nodes.size(), hidden);
    }

    public Source source(int place) {
      Node node = nodes.get(place);
      if (node == null) {
        return Source.NONE;
      }
      List<Holding> holdings = state.holdingsOn(state.order().names().get(place));
      List<JobState> jobStates = new ArrayList<>(holdings.size());
      for (Holding holding : holdings) {
        jobStates.add(state.jobs().get(holding.jobId()).map(Job::state).orElse(null));
      }
      return new Source(
          node,
          holdings,
          jobStates,
          marks.flags(place),
          marks.planned().get(place),
          marks.reservations().get(place));
    }

    public NodeInfo info(int place) {
      Node node = nodes.get(place);
      return node == null ? BLANK : shown(state, node, requester, marks, place, failures);
    }
  }

  /** One node by name, the first without a name; no record if there is none to be seen. */
  public static NodeInfoResponse single(
      ClusterState state, Requester requester, String name, Failures failures) {
    Visibility visibility = new Visibility(state, requester);
    NodeName asked = null;
    if (name != null && !name.isEmpty()) {
      asked = NodeName.of(name);
    } else if (state.order().size() > 0) {
      asked = state.order().names().get(0);
    }
    Node node = asked == null ? null : state.nodes().get(asked).orElse(null);
    List<NodeInfo> shown = new ArrayList<>();
    if (node != null && visibility.shows(asked) && isKnown(node, requester)) {
      NodeMarks marks = NodeMarks.of(state, failures);
      shown.add(shown(state, node, requester, marks, state.order().indexOf(asked), failures));
    }
    return NodeInfoResponse.builder()
        .recordCount(shown.size())
        .lastUpdate(requester.asOf().getEpochSecond())
        .nodes(shown)
        .build();
  }

  /** True if {@code sinfo} lists the node for those who may see it. */
  public static boolean isListed(ClusterState state, Node node) {
    return node.baseState() != NodeState.FUTURE && !isHiddenCloud(state, node);
  }

  /**
   * The node's state and flags as clients print them, MIXED included. Reservations and plans add no
   * flags here, so that it costs only as much as the node has jobs.
   */
  public static long stateOf(ClusterState state, Node node) {
    Resources used = Resources.NONE;
    boolean running = false;
    boolean completing = false;
    for (Holding holding : state.holdingsOn(node.name())) {
      Job job = state.jobs().require(holding.jobId());
      running |= JobLifecycle.isRunning(job);
      completing |= !JobLifecycle.isActive(job);
      used = JobLifecycle.isActive(job) ? used.plus(usedBy(holding, node)) : used;
    }
    long shown =
        shownState(node, running, completing)
            & ~ChangeableFeatures.hiddenFlags(state, node, EmulatedRelease.of(state.config()));
    long effective = NodeResources.effectiveCpus(node.definition());
    long cpus = allocatedCpus(state, node.definition(), used);
    if (SelectPlugin.isLinear(state.config())) {
      cpus = running || completing ? effective : 0;
    }
    return (shown & ~NodeFlag.BASE_STATE)
        | baseOf(shown, cpus, effective, used.memoryMiB()).value();
  }

  /** The base state as clients print it. The wire has no MIXED: they derive it from the usage. */
  public static NodeState baseOf(NodeInfo info) {
    return baseOf(
        info.nodeState(), info.allocatedCpus(), info.effectiveCpus(), info.allocatedMemory());
  }

  private static NodeState baseOf(long shown, long usedCpus, long cpus, long usedMemory) {
    NodeState base = NodeState.of(shown & NodeFlag.BASE_STATE);
    boolean isUp = base != NodeState.DOWN && base != NodeState.FUTURE;
    boolean isUsed = usedCpus > 0 || usedMemory > 0;
    return isUp && isUsed && usedCpus < cpus ? NodeState.MIXED : base;
  }

  private static boolean isKnown(Node node, Requester requester) {
    return node.baseState() != NodeState.FUTURE || requester.future();
  }

  /** Only slurmctld 22.05 hides nodes of the cloud that are off, and can be told not to. */
  private static boolean isHiddenCloud(ClusterState state, Node node) {
    long off = NodeFlag.CLOUD.bit() | NodeFlag.POWERED_DOWN.bit();
    return (node.flags() & off) == off
        && Behaviour.KNOWS_PRIVATE_CLOUD.in(EmulatedRelease.of(state.config()))
        && !PrivateDataFlag.CLOUD_NODES.isIn(state.config().privateData());
  }

  /** A node whose record makes this throw is shown with its name and its state alone. */
  private static NodeInfo shown(
      ClusterState state,
      Node node,
      Requester requester,
      NodeMarks marks,
      int place,
      Failures failures) {
    try {
      return of(state, node, requester, marks, place);
    } catch (RuntimeException | StackOverflowError cause) {
      failures.add("showing node", node.name(), node, cause);
      return BLANK.toBuilder()
          .nodeName(node.name().value())
          .nodeHostname(node.name().value())
          .nodeState(node.baseState().value() | node.flags())
          .reason("its record cannot be shown: see the log of the controllers")
          .build();
    }
  }

  private static NodeInfo of(
      ClusterState state, Node node, Requester requester, NodeMarks marks, int place) {
    NodeInfo.Builder info = NodeInfo.builder();
    defined(SystemCores.of(state.config()), node.definition(), info);
    restricted(node, info);
    registered(node, EmulatedRelease.of(state.config()), info);
    standing(node, info);
    info.tres(configured(state, node.definition(), marks.billing()));
    used(state, node, marks.exclusivity(), info);
    gres(state, node, requester, info);
    info.suspendTime(marks.suspendTime(node.name()))
        .reservationName(marks.reservations().get(place));
    NodeInfo shown = info.gresDrained(requester.detail() ? "N/A" : null).build();
    boolean planned = marks.planned().get(place) && isPartlyFree(shown, requester);
    long flags = marks.flags(place) | (planned ? NodeFlag.PLANNED.bit() : 0);
    return flags == 0 ? shown : shown.toBuilder().nodeState(shown.nodeState() | flags).build();
  }

  /** What is in use is told with the details alone. */
  private static void gres(
      ClusterState state, Node node, Requester requester, NodeInfo.Builder info) {
    info.gres(GresText.ofNode(node.gres(), node.definition(), requester.release()));
    List<String> names = GresInventory.names(state.config());
    if (requester.detail() && !names.isEmpty()) {
      Gres used = Gres.NONE;
      for (Holding holding : state.holdingsOn(node.name())) {
        used = used.plus(holding.held().gres());
      }
      info.gresUsed(GresText.used(node.gres(), names, used, requester.release()));
    }
  }

  private static void restricted(Node node, NodeInfo.Builder info) {
    BitSet cores = new BitSet();
    int all = NodeResources.coreCount(node.definition());
    for (RestrictedCores.Kept kept : RestrictedCores.of(node.definition(), node.gres()).kept()) {
      cores.or(kept.cores().toBitSet());
    }
    info.restrictedCoresPerGpu(node.definition().restrictedCoresPerGpu())
        .gpuSpec(cores.isEmpty() ? null : BitString.of(all, cores).ranges());
  }

  private static void defined(SystemCores system, NodeDefinition node, NodeInfo.Builder info) {
    info.nodeName(node.name().value())
        .nodeHostname(node.hostName())
        .nodeAddress(node.address())
        .broadcastAddress(node.bcastAddress())
        .port(node.port())
        .cpus(node.cpus())
        .boards(node.boards())
        .sockets(node.sockets())
        .cores(node.coresPerSocket())
        .threads(node.threadsPerCore())
        .realMemory(node.realMemoryMiB())
        .temporaryDisk(node.tmpDiskMiB())
        .coreSpecCount(NodeResources.keptCoreCount(node))
        .cpuSpecList(system.cpuListOf(node))
        .memorySpecLimit(node.memorySpecLimitMiB())
        .effectiveCpus(NodeResources.effectiveCpus(node))
        .cpuBind(node.cpuBind())
        .extSensorsCurrentWatts(0);
  }

  private static String configured(ClusterState state, NodeDefinition node, NodeBilling billing) {
    return TresText.of(
        ConfiguredTres.ofNode(state, node).onNodes(0),
        OtherTres.ofNodes(state.accounting(), List.of(node)),
        billing.of(node));
  }

  private static void registered(Node node, Release release, NodeInfo.Builder info) {
    boolean isZero = node.cpuLoad() == NoVal.NO_VAL && Behaviour.UNKNOWN_LOADS_ARE_ZERO.in(release);
    info.cpuLoad(isZero ? 0 : node.cpuLoad()).freeMemory(node.freeMemoryMiB());
    EnergyReadings.shown(node).ifPresent(info::energy);
    if (!node.registration().isEmpty()) {
      NodeRegistration told = node.registration().get(0);
      info.version(told.version())
          .architecture(told.architecture())
          .os(told.operatingSystem())
          .bootTime(WireTimes.seconds(told.bootTime()))
          .slurmdStartTime(WireTimes.seconds(told.slurmdStartTime()));
    }
  }

  /** Up to 24.05 a node is planned for only as long as no job runs there. */
  private static boolean isPartlyFree(NodeInfo node, Requester requester) {
    long base = node.nodeState() & NodeFlag.BASE_STATE;
    boolean idle = base == NodeState.IDLE.value();
    boolean mixed =
        base == NodeState.ALLOCATED.value()
            && node.allocatedCpus() > 0
            && node.allocatedCpus() < node.effectiveCpus();
    return idle || (mixed && Behaviour.BUSY_NODES_MAY_BE_PLANNED.in(requester.release()));
  }

  private static void standing(Node node, NodeInfo.Builder info) {
    info.weight(node.weight())
        .features(node.featuresAvailable())
        .activeFeatures(node.featuresActive())
        .comment(node.comment())
        .extra(node.extra())
        .instanceId(node.instanceId())
        .instanceType(node.instanceType())
        .topology(Topologies.shown(node))
        .reason(node.reason())
        .reasonTime(WireTimes.seconds(node.reasonTime()))
        .reasonUserId(reasonUser(node))
        .resumeAfter(WireTimes.seconds(node.resumeAfter()))
        .nextState(node.nextState())
        .lastBusy(WireTimes.seconds(node.lastBusy()));
  }

  /** A reason of slurm.conf counts as root's. */
  private static Uid reasonUser(Node node) {
    boolean nobodys = node.reasonUid().value() == NoVal.NO_VAL;
    return node.reason() != null && nobodys ? Uid.ROOT : node.reasonUid();
  }

  /**
   * What jobs use. A job that is being cleaned up uses nothing any more but keeps its node in
   * COMPLETING; one that an operator has suspended keeps its memory alone.
   */
  private static void used(
      ClusterState state, Node node, NodeExclusivity exclusivity, NodeInfo.Builder info) {
    Resources used = Resources.NONE;
    boolean running = false;
    boolean completing = false;
    Uid owner = Uid.of(NoVal.NO_VAL);
    String mcsLabel = null;
    for (Holding holding : state.holdingsOn(node.name())) {
      Job job = state.jobs().get(holding.jobId()).orElseThrow();
      boolean holds = JobLifecycle.isActive(job);
      running |= job.state() == JobState.RUNNING;
      completing |= !holds;
      if (holds) {
        used = used.plus(usedBy(holding, node));
        owner = exclusivity.ownsNode(holding) ? holding.userId() : owner;
        mcsLabel = mcsLabel == null ? exclusivity.nodeLabel(holding) : mcsLabel;
      }
    }
    OtherTres others = OtherTres.of(state.accounting(), GresCounts.of(used.gres()));
    int cpus = allocatedCpus(state, node.definition(), used);
    info.allocatedCpus(cpus)
        .allocatedMemory(used.memoryMiB())
        .allocatedTres(TresText.of(new Tres(0, cpus, used.memoryMiB()), others, 0))
        .allocatedTresWeighted((double) cpus)
        .owner(owner)
        .mcsLabel(mcsLabel)
        .nodeState(
            shownState(node, running, completing)
                & ~ChangeableFeatures.hiddenFlags(state, node, EmulatedRelease.of(state.config())));
    if (!running && !completing && SelectPlugin.isLinear(state.config())) {
      // of suspended jobs, select/linear shows only the memory
      info.allocatedCpus(0).allocatedTres(null).allocatedTresWeighted(0.0);
    } else if (SelectPlugin.isLinear(state.config())) {
      // select/linear counts all of a node as allocated
      info.allocatedCpus(node.definition().cpus()).allocatedTres(info.tres());
    }
  }

  /** An exclusive job also keeps others from the cores that it lacks, as with --core-spec. */
  private static Resources usedBy(Holding holding, Node node) {
    return holding.wholeNode() == 1 && !holding.suspended()
        ? holding.taken().withCores(NodeResources.offeredBy(node.definition()).cores())
        : holding.taken();
  }

  /** A core counts once and with all its threads, however many jobs use however few of them. */
  private static int allocatedCpus(ClusterState state, NodeDefinition node, Resources used) {
    if (used.cores().isEmpty() || SelectPlugin.isLinear(state.config())) {
      return Math.min(used.cpus(), node.cpus());
    }
    int cpus = used.cores().cardinality() * NodeResources.cpusOfKeptCore(node);
    return Math.min(cpus, NodeResources.effectiveCpus(node));
  }

  /** ALLOCATED stands for MIXED too: clients tell the two apart by the CPUs in use. */
  private static long shownState(Node node, boolean running, boolean completing) {
    boolean usable = node.baseState() != NodeState.DOWN && node.baseState() != NodeState.FUTURE;
    NodeState base = usable && running ? NodeState.ALLOCATED : node.baseState();
    // BLOCKED follows from the jobs, but a takeover by an earlier version may have stored it
    long stored = node.flags() & ~NodeFlag.BLOCKED.bit();
    long flags = completing ? stored | NodeFlag.COMPLETING.bit() : stored;
    if (usable && completing && !running && base == NodeState.UNKNOWN) {
      base = NodeState.IDLE;
    }
    return base.value() | flags;
  }
}
