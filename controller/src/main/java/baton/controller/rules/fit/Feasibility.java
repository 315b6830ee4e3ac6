package baton.controller.rules.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.LargeSets;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.SystemCores;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.placement.NodeCounts;
import baton.controller.rules.placement.PlacementPolicy;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Whether the nodes of a partition could ever hold a request, were they all idle and up. */
public record Feasibility(ClusterState state) {

  private static final int MOST_RANKED = 8;

  /**
   * Why no partition could ever run the job.
   *
   * @param text what slurmctld tells the client besides; null for nothing
   * @param nowhere true if no node has the features and the size that it asks of each; tasks and
   *     GRES do not count
   */
  public record Infeasible(SlurmError error, String text, boolean nowhere) {
    /** True if the nodes would do, but for the method that places the job. */
    public boolean isOfTopology() {
      return error == SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE
          || error == SlurmError.ESLURM_NOT_SUPPORTED;
    }
  }

  /** Null if one of the request's partitions could run it. */
  public Infeasible check(JobRequest request) {
    if (request.minNodes() == 0) {
      return new Infeasible(SlurmError.ESLURM_INVALID_NODE_COUNT, null, false);
    }
    Infeasible last = null;
    for (PartitionName name : request.partitions()) {
      last = check(request, state.partitions().require(name));
      if (last == null) {
        return null;
      }
    }
    return last;
  }

  /**
   * Null if the partition's nodes could run it. Looks at those that the request names, and at
   * others only where these may not do.
   */
  public Infeasible check(JobRequest request, Partition partition) {
    RequiredNodes named = RequiredNodes.of(RequiredNodes.covered(state, request));
    if (named.all().isEmpty() && named.any().isEmpty()) {
      return check(request, partition, partition.members());
    }
    List<NodeName> own =
        Stream.of(named.all(), named.any())
            .flatMap(list -> list.hosts().stream())
            .map(NodeName::of)
            .filter(node -> state.has(partition.name(), node))
            .sorted(Comparator.comparingInt(state.order()::indexOf))
            .toList();
    Infeasible verdict = check(request, partition, own);
    // more nodes can only add to what is enough, unless some of a kind are counted out
    boolean isLast =
        !named.any().isEmpty()
            || (verdict == null && Constraints.of(request.features()).counts().isEmpty());
    return isLast ? verdict : check(request, partition, partition.members());
  }

  /** Null if some of the partition's nodes could run it. */
  public Infeasible check(JobRequest asked, Partition partition, List<NodeName> among) {
    ClusterConfig config = state.config();
    JobRequest there = PartitionMemory.in(state, partition, RequiredNodes.covered(state, asked));
    JobRequest request = asSelected(there, partition);
    Infeasible verdict = checkAsIs(request, partition, among);
    // FitRule.ONLY_WHOLE_TASKS_FIT
    if (verdict != null || !EnlargedTasks.exceedMinimum(config, request)) {
      return verdict;
    }
    for (JobRequest choice : EnlargedTasks.laterChoices(request)) {
      verdict = checkAsIs(choice, partition, among);
      if (verdict == null) {
        break;
      }
    }
    return verdict;
  }

  /**
   * True if the partition could run it on no more than MaxNodes. The other checks trust a range
   * that exceeds MaxNodes, because a QOS may lift that limit.
   */
  public boolean fitsMaxNodes(JobRequest request, Partition partition) {
    JobRequest cut =
        request.toBuilder().maxNodes(Math.min(request.maxNodes(), partition.maxNodes())).build();
    return NodeCapacity.nodesForTasks(request) <= partition.maxNodes()
        && check(cut, partition) == null;
  }

  /** What the nodes so far offer with one way to bind the devices. */
  private record Way(GresFit gres, FeatureFit fit, TopologyFit near) {
    void add(Node node, int usable, int place) {
      fit.add(node, usable, place);
      near.add(place, usable);
    }

    boolean sufficesAlready(long leastNodes, long minCpus) {
      return fit.sufficesAlready(leastNodes, minCpus) && gres.suffices() && near.sufficesAlready();
    }

    boolean suffices(long leastNodes, long mostNodes, long minCpus) {
      return fit.suffices(leastNodes, mostNodes, minCpus) && gres.suffices() && near.suffices();
    }
  }

  private List<Way> ways(
      JobRequest request,
      Partition partition,
      List<NodeName> among,
      HostList required,
      long least,
      long counted) {
    boolean sinceV5 = state.facts().format().atLeast(Format.V5);
    long withTasks =
        sinceV5 ? Math.min(counted, TaskCount.mostNodes(state, request, least)) : counted;
    List<Way> ways = new ArrayList<>();
    for (GresFit gres : GresFit.ways(state, request, withTasks)) {
      TopologyFit near = new TopologyFit(state, request, partition, among, least, counted);
      FeatureFit fit =
          new FeatureFit(
              Constraints.of(request.features()),
              LargeSets.copyOf(required.hosts()),
              NodeCounts.of(request).orElse(null),
              counted,
              near.isContiguous(),
              namesLimitAlternatives());
      ways.add(new Way(gres, fit, near));
    }
    return ways;
  }

  private Infeasible checkAsIs(JobRequest request, Partition partition, List<NodeName> among) {
    ClusterConfig config = state.config();
    Set<String> excluded = excluded(request);
    RequiredNodes named = RequiredNodes.of(request);
    HostList required = named.all();
    FeatureRequest features = FeatureRequest.of(config, request);
    boolean memory = allocatesMemory(partition);
    long least = leastNodes(request, partition);
    long most = mostNodes(request, partition, required.hosts().size());
    boolean sinceV5 = state.facts().format().atLeast(Format.V5);
    // before format 5 the CPUs of more nodes than the job may have let it in
    long allowed = request.maxNodes() != 0 ? most : partition.maxNodes();
    long counted = sinceV5 ? Math.max(allowed, least) : Long.MAX_VALUE;
    List<Way> ways = ways(request, partition, among, required, least, counted);
    long minCpus = leastCpus(request);
    boolean hasRoom = !sinceV5 || allowsNodesForTasks(request);
    Map<NodeName, Integer> listed = listedTasks(request);
    Node blamed = null;
    boolean hasLargeNode = false;
    for (NodeName name : among) {
      Node node = state.nodes().get(name).orElse(null);
      if (node == null
          || !named.allows(name.value())
          || excluded.contains(name.value())
          || !features.accepts(node)) {
        continue;
      }
      if (blamedFor(request, node.definition()) != null) {
        blamed = lastByWeight(blamed, node);
        continue;
      }
      hasLargeNode = true;
      // FitRule.WHOLE_NODES_KEEP_TO_THE_PARTITION
      if (sinceV5 && isTooLarge(config, request, partition, node.definition())) {
        continue;
      }
      for (Way way : ways) {
        int usable = way.gres().cpus(node, partition, memory);
        if (usable > 0 && ArbitraryLayout.fits(request, listed.get(name), usable)) {
          way.add(node, usable, state.order().indexOf(name));
          if (hasRoom && way.sufficesAlready(least, minCpus)) {
            return null;
          }
        }
      }
    }
    for (Way way : ways) {
      if (hasRoom
          && way.suffices(least, Math.min(most, counted), minCpus)
          && holdsCounts(request, partition, way.fit(), way.near(), counted)) {
        return null;
      }
    }
    Way plain = ways.getLast();
    // SubmissionRule.SIZE_IS_BLAMED_ONLY_IF_NO_NODE_HAS_IT
    boolean nowhere = sinceV5 ? !hasLargeNode : plain.fit().isEmpty();
    String text = nowhere && blamed != null ? blamedFor(request, blamed.definition()) : null;
    return new Infeasible(plain.near().error(), text, nowhere);
  }

  /** SubmissionRule.HEAVIEST_NODE_IS_BLAMED. The earlier node may be null. */
  private Node lastByWeight(Node earlier, Node next) {
    boolean isHeavier = earlier != null && earlier.weight() > next.weight();
    return isHeavier && state.facts().format().atLeast(Format.V5) ? earlier : next;
  }

  /** FitRule.NAMED_NODES_LIMIT_ALTERNATIVES. With helpers, a reboot may change their features. */
  private boolean namesLimitAlternatives() {
    return state.facts().format().atLeast(Format.V5) && state.config().featureHelpers() == null;
  }

  /** MaxMemPerCPU raises the minimum even of overcommitted tasks, and a selection must meet it. */
  private static long leastCpus(JobRequest request) {
    boolean isRaised =
        request.originalSize() != null && request.minCpus() > request.originalSize().minCpus();
    return request.overcommit() && !isRaised ? 0 : request.minCpus();
  }

  /** NodeRule.COUNTED_NODES_FIT_ALONE. */
  private boolean holdsCounts(
      JobRequest request, Partition partition, FeatureFit fit, TopologyFit near, long mostNodes) {
    return !state.facts().format().atLeast(Format.V5)
        || fit.holdsEachCount(
            near.isContiguous(),
            (count, nodes) ->
                GresRequest.asksForNothing(request)
                    || GresFit.suffices(state, count.partOf(request), partition, mostNodes, nodes));
  }

  /**
   * True if the job names a node that is down, drained or reserved, and no named node is wrong for
   * it. slurmctld then lets the job wait without asking whether it could ever run. It only checks
   * first that the job may have enough nodes for its counted features.
   */
  public boolean awaitsNamedNode(Job job, Partition partition, Instant now) {
    if (job.request().requiredNodes() == null) {
      return false;
    }
    JobRequest request =
        PartitionMemory.in(state, partition, RequiredNodes.covered(state, job.request()));
    ReservedNodes reserved = ReservedNodes.forTimeLimit(state, job, partition, now, now);
    FeatureRequest features = FeatureRequest.of(state.config(), request);
    boolean awaits = reserved.hindrance() == JobReason.NODE_NOT_AVAILABLE;
    List<String> named = RequiredNodes.of(request).all().hosts();
    for (String host : named) {
      Node node = state.nodes().get(NodeName.of(host)).orElse(null);
      if (node == null
          || !state.has(partition.name(), node.name())
          || !features.accepts(node)
          || blamedFor(request, node.definition()) != null) {
        return false;
      }
      awaits |= !NodeLifecycle.isAvailable(state, node) || !reserved.isOpen(node.name());
    }
    return awaits && !named.isEmpty() && !countsExceedNodes(request, partition, named.size());
  }

  /** FitRule.COUNTS_PRECEDE_NAMED_NODES. */
  private boolean countsExceedNodes(JobRequest request, Partition partition, int named) {
    long counted = Constraints.of(request.features()).leastCountedNodes();
    return state.facts().format().atLeast(Format.V5)
        && counted > 0
        && counted > mostNodes(request, partition, named);
  }

  /** True if the request excludes a node that it must have. */
  public boolean excludesNamedNode(JobRequest request) {
    Set<String> excluded = excluded(request);
    return RequiredNodes.needed(state, request).stream()
        .anyMatch(node -> excluded.contains(node.value()));
  }

  private static boolean allowsNodesForTasks(JobRequest request) {
    return request.maxNodes() == 0 || NodeCapacity.nodesForTasks(request) <= request.maxNodes();
  }

  /** The tasks of each node under an arbitrary distribution (FitRule.ONLY_WHOLE_TASKS_FIT). */
  private Map<NodeName, Integer> listedTasks(JobRequest request) {
    return state.facts().format().atLeast(Format.V5)
        ? ArbitraryLayout.tasksByNode(request, EmulatedRelease.of(state.config()))
        : Map.of();
  }

  /** FitRule.PARTITIONS_CHOOSE_TO_ALLOCATE_MEMORY. */
  private boolean allocatesMemory(Partition partition) {
    return state.facts().format().atLeast(Format.V5)
        ? SelectPlugin.allocatesMemory(state.config(), partition)
        : SelectTypeParameter.CR_MEMORY.isIn(state.config().selectTypeParameters());
  }

  /**
   * The request as the scheduler selects for it (FitRule.CPUS_OF_GPUS_MAY_BE_THREADS and
   * ONLY_WHOLE_TASKS_FIT).
   */
  private JobRequest asSelected(JobRequest request, Partition partition) {
    ClusterConfig config = state.config();
    if (!state.facts().format().atLeast(Format.V5)) {
      return GpuDefaults.in(config, partition, request);
    }
    JobRequest served = TaskCpus.served(state, request);
    return GpuDefaults.onAllThreads(config, GpuDefaults.in(config, partition, served));
  }

  private static Set<String> excluded(JobRequest accepted) {
    try {
      return new HashSet<>(HostList.parse(accepted.excludedNodes()).hosts());
    } catch (HostListException broken) {
      throw new IllegalStateException(
          "accepted a job with the host list " + accepted.excludedNodes(), broken);
    }
  }

  private boolean takesNodesInOrder(JobRequest request, Partition partition) {
    PlacementPolicy.Method method = new PlacementPolicy(state).method(request, partition, false);
    return method == PlacementPolicy.Method.LEAST_LOADED || method == PlacementPolicy.Method.SPREAD;
  }

  /** No node goes without a task, so larger numbers of a list are of no use. */
  private long mostListed(JobRequest request, Partition partition) {
    boolean inOrder =
        takesNodesInOrder(request, partition)
            && new PlacementPolicy(state).blocks(request, partition) == null;
    return inOrder
        ? TaskCount.mostNodesInOrder(request, request.minNodes())
        : TaskCount.mostNodes(state, request, request.minNodes());
  }

  private long mostNodes(JobRequest request, Partition partition, int named) {
    if (request.maxNodes() != 0) {
      return request.nodeCounts() != null
          ? Math.min(request.maxNodes(), mostListed(request, partition))
          : request.maxNodes();
    }
    boolean byTasks =
        !Constraints.of(request.features()).isNone()
            && ImplicitNodes.apply(request, EmulatedRelease.of(state.config()));
    return byTasks ? Math.max(ImplicitNodes.limit(request), named) : Long.MAX_VALUE;
  }

  private static long leastNodes(JobRequest request, Partition partition) {
    long least = Math.max(1, Math.max(request.minNodes(), partition.minNodes()));
    return Math.max(least, NodeCapacity.nodesForTasks(request));
  }

  /**
   * How many of these idle nodes hold a request, taken by preference after those that it names. All
   * usable ones are counted if they do not suffice.
   */
  long nodesNeeded(
      JobRequest asked, Partition partition, List<NodeName> among, Predicate<NodeName> isOpen) {
    ClusterConfig config = state.config();
    JobRequest request = asSelected(PartitionMemory.in(state, partition, asked), partition);
    RequiredNodes named = RequiredNodes.of(request);
    Set<String> skipped = excluded(request);
    FeatureRequest features = FeatureRequest.of(config, request);
    List<Tally> tallies =
        GresFit.ways(state, request, Long.MAX_VALUE).stream().map(Tally::new).toList();
    Tally plain = tallies.getLast();
    long least = leastNodes(request, partition);
    boolean memory = allocatesMemory(partition);
    long minCpus = request.overcommit() ? 0 : request.minCpus();
    for (List<NodeName> names :
        List.of(
            named.all().hosts().stream().map(NodeName::of).toList(),
            preferred(request, partition, plain.gres, among, named.all()),
            among)) {
      for (NodeName name : names) {
        Node node = state.nodes().get(name).orElse(null);
        if (node == null
            || !named.allows(name.value())
            || !features.accepts(node)
            || !isLargeEnough(request, node.definition())
            || !isOpen.test(name)
            || !skipped.add(name.value())) {
          continue;
        }
        for (Tally tally : tallies) {
          int usable = tally.gres.cpus(node, partition, memory);
          tally.nodes += usable > 0 ? 1 : 0;
          tally.cpus += usable;
          if (tally.nodes >= least && tally.cpus >= minCpus && tally.gres.suffices()) {
            return tally.nodes;
          }
        }
      }
    }
    return plain.nodes;
  }

  /** The usable nodes so far, with one way to bind the devices. */
  private static final class Tally {
    final GresFit gres;
    long nodes;
    long cpus;

    Tally(GresFit gres) {
      this.gres = gres;
    }
  }

  /**
   * The first of these nodes as a selection would rank them: by weight, by GPUs, and then by the
   * job's method. A submission cannot afford to sort all.
   */
  private List<NodeName> preferred(
      JobRequest request, Partition partition, GresFit gres, List<NodeName> among, HostList named) {
    long gpus =
        GresRequest.of(request).needs().stream()
            .filter(need -> GresKind.isGpu(need.kind().name()))
            .mapToLong(need -> need.perNode() > 0 ? 0 : need.total(request))
            .sum();
    boolean memory = allocatesMemory(partition);
    int cpusOfGpu =
        GresRequest.of(request).needs().stream().mapToInt(GresNeed::cpusEach).max().orElse(0);
    ToLongFunction<Node> served =
        node -> cpusOfGpu == 0 ? gpus : Math.min(gpus, node.definition().cpus() / cpusOfGpu);
    boolean inOrder = takesNodesInOrder(request, partition);
    Comparator<Node> bestFit =
        named.isEmpty()
            ? Comparator.comparing(
                node -> gres.idleCpus(node, partition, memory) < request.minCpus())
            : outwardsFrom(named);
    Comparator<Node> rank =
        Comparator.<Node>comparingLong(Node::weight)
            .thenComparingLong(node -> -Math.min(served.applyAsLong(node), gpusOf(node)));
    return among.stream()
        .limit(MOST_RANKED)
        .flatMap(name -> state.nodes().get(name).stream())
        .sorted(inOrder ? rank : rank.thenComparing(bestFit))
        .map(Node::name)
        .toList();
  }

  /** Best fit goes up from the first required node, and then down. */
  private Comparator<Node> outwardsFrom(HostList named) {
    NodeOrder order = state.order();
    int first =
        named.hosts().stream().mapToInt(host -> order.indexOf(NodeName.of(host))).min().orElse(0);
    return Comparator.comparingInt(node -> {
      int distance = order.indexOf(node.name()) - first;
      return distance >= 0 ? distance : order.size() - distance;
    });
  }

  private static long gpusOf(Node node) {
    return node.gres().stream()
        .filter(one -> GresKind.isGpu(one.name()))
        .mapToLong(NodeGres::count)
        .sum();
  }

  /** True if the node is no smaller than the job wants each of its nodes, whoever else uses it. */
  public static boolean isLargeEnough(JobRequest request, NodeDefinition node) {
    return lacks(request, node, node.cpus()) == null;
  }

  /**
   * True if the job would take the whole node, and its partition may use only a part of it
   * (MaxCPUsPerNode). select/linear does not know that limit.
   */
  public static boolean isTooLarge(
      ClusterConfig config, JobRequest request, Partition partition, NodeDefinition node) {
    boolean isWhole = NodeCapacity.isExclusive(request, partition);
    if (!isWhole || node.cpus() <= partition.maxCpusPerNode() || SelectPlugin.isLinear(config)) {
      return false;
    }
    // whether cores kept for GPUs count depends on the release, and on who else is there
    if (node.restrictedCoresPerGpu() > 0) {
      return false;
    }
    int cores = NodeResources.coreCount(node);
    int threads = Math.max(1, node.cpus() / cores);
    int left = cores - SystemCores.of(config).keptFrom(request, node).cardinality();
    // slurmctld may count only a part of each socket, and then gives all of it
    long ofSocket = NodeCapacity.mostCpusOfSocket(config, partition) / threads;
    long counted = Math.min(left, node.sockets() * ofSocket);
    return counted * threads > partition.maxCpusPerNode();
  }

  /**
   * What slurmctld says that a node lacks. It credits each core with the CPUs of --ntasks-per-core
   * tasks, and finds out only later that they are not there
   * (SubmissionRule.TASKS_PER_CORE_EXCUSE_CPUS).
   */
  private String blamedFor(JobRequest request, NodeDefinition node) {
    boolean credits =
        request.tasksPerCore() != NoVal.INFINITE16 && state.facts().format().atLeast(Format.V5);
    long ofCore = credits ? (long) request.tasksPerCore() * NodeCapacity.cpusPerTask(request) : 0;
    return lacks(request, node, Math.max(node.cpus(), ofCore * NodeResources.coreCount(node)));
  }

  /** The first thing that a node is too small for, in slurmctld's words; null if nothing is. */
  private static String lacks(JobRequest request, NodeDefinition node, long cpus) {
    if (cpus < request.minCpusPerNode()) {
      return "CPU count per node can not be satisfied";
    }
    if (node.realMemoryMiB() < request.memoryMiB()) {
      return "Memory specification can not be satisfied";
    }
    if (node.tmpDiskMiB() < request.minTmpDiskMiB()) {
      return "Temporary disk specification can not be satisfied";
    }
    boolean shape =
        less(node.sockets(), request.socketsPerNode())
            || less(node.coresPerSocket(), request.coresPerSocket())
            || less(node.threadsPerCore(), request.threadsPerCore());
    return shape ? "Socket, core and/or thread specification can not be satisfied" : null;
  }

  private static boolean less(int has, int asked) {
    return asked != NoVal.NO_VAL16 && has < asked;
  }
}
