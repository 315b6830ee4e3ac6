package baton.controller.rules.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Resources;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.RestrictedCores;
import baton.controller.rules.gres.fit.GresOffer;
import baton.controller.rules.gres.fit.GresRules;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.SystemCores;
import baton.protocol.type.BitString;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Whether nodes, all idle, have the generic resources that a job asks for. */
final class GresFit {

  private final ClusterConfig config;
  private final JobRequest request;
  private final GresRequest asked;

  /** Cores kept for the system; null where the rules of an earlier format count. */
  private final SystemCores system;

  /** What the nodes so far have of each need. */
  private final Map<GresNeed, LargestSum> found = new HashMap<>();

  private final long mostNodes;
  private final Format format;
  private final CpuFit cpuFit;

  /** Whether each device goes with the CPUs of its tasks. */
  private final boolean paired;

  private GresFit(
      ClusterConfig config, JobRequest request, Format format, long mostNodes, boolean paired) {
    this.paired = paired;
    this.mostNodes = mostNodes;
    this.format = format;
    this.config = config;
    this.request = request;
    this.asked = GresRequest.of(request, format);
    this.cpuFit = CpuFit.of(config);
    this.system = format.atLeast(Format.V5) ? cpuFit.system() : null;
  }

  /**
   * One fit for each way to bind the devices, the plain one last. A selection first pairs them with
   * the CPUs of their tasks, which may give a bound job more sockets. It does so on all of the
   * job's nodes, or on none. Show each node to all fits in turn, because one may suit no node of a
   * large partition.
   *
   * @param mostNodes of how many nodes the devices count together
   */
  static List<GresFit> ways(ClusterState state, JobRequest request, long mostNodes) {
    ClusterConfig config = state.config();
    Format format = state.facts().format();
    GresFit plain = new GresFit(config, request, format, mostNodes, false);
    return mayBePaired(state, request)
        ? List.of(new GresFit(config, request, format, mostNodes, true), plain)
        : List.of(plain);
  }

  private static boolean mayBePaired(ClusterState state, JobRequest request) {
    if (!state.facts().format().atLeast(Format.V5) || GresRequest.asksForNothing(request)) {
      return false;
    }
    GresRules rules = GresRules.of(state.config(), request);
    return rules.bound() && rules.followCores();
  }

  /** CPUs that the request can use of a node that nobody else uses. */
  int idleCpus(Node node, Partition partition, boolean memory) {
    NodeCapacity idle = idle(node, memory);
    if (system == null) {
      return idle.cpus(request);
    }
    if (isLinear()) {
      return LinearFit.cpus(request, node.definition());
    }
    NodeCapacity open = open(idle, partition);
    boolean whole = NodeCapacity.areWholeNodes(config, request, partition);
    if (!whole) {
      open = open.limitedTo(partition.maxCpusPerNode());
    }
    // FitRule.ONLY_WHOLE_TASKS_FIT, ClusterRule.MEMORY_LIMITS_SINGLE_THREADS
    return cpuFit.cpus(
        open, request, asked, partition, SelectPlugin.parameters(config, partition), whole);
  }

  /** FitRule.LINEAR_HAS_ITS_OWN_FIT. */
  private boolean isLinear() {
    return system != null && LinearFit.applies(config, asked);
  }

  /** Without the system's cores, and within FitRule.SOCKETS_KEEP_TO_THE_PARTITION. */
  private NodeCapacity open(NodeCapacity idle, Partition partition) {
    BitString kept = system.keptFrom(request, idle.defined());
    NodeCapacity open = idle.withCores(idle.free().cores().andNot(kept));
    return SelectPlugin.isLinear(config)
        ? open
        : open.limitedPerSocket(config, request, partition, new BitSet());
  }

  /** The node, but for cores that are kept for others. */
  private NodeCapacity idle(Node node, boolean memory) {
    NodeCapacity all = NodeCapacity.idle(node.definition(), memory);
    return request.shareMode() == 0 || node.definition().restrictedCoresPerGpu() == 0
        ? all
        : all.withCores(RestrictedCores.open(node, NodeResources.offeredBy(node), asked).cores());
  }

  /** CPUs that the job can use of a node beside its devices; 0 if the node lacks some. */
  int cpus(Node node, Partition partition, boolean memory) {
    // a partition may have thousands of nodes without devices in front of those with some
    if (!asked.isNone() && node.gres().isEmpty() && !isLinear()) {
      return 0;
    }
    int usable = idleCpus(node, partition, memory);
    if (asked.isNone() || usable == 0) {
      return usable;
    }
    Resources idle = NodeResources.offeredBy(node);
    if (isLinear()) {
      return LinearFit.gres(asked, idle.gres()) == null ? 0 : usable;
    }
    NodeCapacity unrestricted =
        NodeCapacity.idle(node.definition(), false)
            .withCores(RestrictedCores.open(node, idle, asked).cores());
    BitSet cores =
        (system == null ? unrestricted : open(unrestricted, partition)).free().cores().toBitSet();
    // slurmctld lets jobs in that ask for more of a shared device than one has
    GresRules rules = GresRules.of(config, request).withSeveralShared().in(format);
    GresOffer offer = GresOffer.of(node, idle.gres(), asked, rules, cores);
    long memoryMiB =
        !SelectTypeParameter.CR_MEMORY.isIn(config.selectTypeParameters()) ? -1 : idle.memoryMiB();
    // each GPU of a whole node brings its CPUs and memory; before format 5 only those asked for did
    boolean whole =
        format.atLeast(Format.V5) && NodeCapacity.areWholeNodes(config, request, partition);
    if (system != null && !whole) {
      NodeCapacity left = unrestricted.withCores(BitString.of(idle.cores().size(), cores));
      cores = left.forSockets(request).free().cores().toBitSet();
    }
    if (offer == null || !offer.limit(request, usable, memoryMiB, cores, whole)) {
      return 0;
    }
    GresOffer.Share share = offer.share(request, usable, cores, paired);
    if (share == null) {
      return 0;
    }
    for (GresNeed need : asked.needs()) {
      found.computeIfAbsent(need, first -> new LargestSum(mostNodes)).add(share.of(need));
    }
    return share.cpus();
  }

  /** True if these nodes have what the request asks for as a whole. Reads no more than it must. */
  static boolean suffices(
      ClusterState state,
      JobRequest request,
      Partition partition,
      long mostNodes,
      Stream<Node> nodes) {
    List<GresFit> ways = ways(state, request, mostNodes);
    boolean memory = SelectPlugin.allocatesMemory(state.config(), partition);
    return nodes.anyMatch(node ->
        ways.stream().anyMatch(way -> way.cpus(node, partition, memory) > 0 && way.suffices()));
  }

  /** True if the nodes so far have what is asked for as a whole. */
  boolean suffices() {
    return asked.needs().stream()
        .allMatch(need -> need.perJob() <= (found.containsKey(need) ? found.get(need).sum() : 0));
  }
}
