package baton.importer.map;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.TopologyIndex;
import baton.controller.model.collection.SortedTable;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.topology.NodeRanks;
import baton.protocol.state.SavedNode;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NaturalOrder;
import baton.protocol.type.Release;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The order in which slurmctld counts nodes. What it saves of each node of a job is a list in this
 * order, whatever that of the host list beside it.
 */
public final class NodeTable {

  private NodeTable() {}

  /**
   * The nodes of a host list in the table's order; by name, if slurm.conf does not have all of them
   * any more.
   *
   * @throws Unmappable if it is none
   */
  static List<NodeName> nodes(String list, NodeOrder order) {
    List<NodeName> nodes = Conversion.nodes(list);
    boolean known = nodes.stream().allMatch(node -> order.indexOf(node) >= 0);
    return nodes.stream()
        .sorted(
            known
                ? Comparator.comparingInt(order::indexOf)
                : Comparator.comparing(NodeName::value, NaturalOrder::compare))
        .toList();
  }

  /**
   * The table of the slurmctld that saved these nodes, which it does in the table's order. That
   * depends on when dynamic nodes came and on whether it has restarted since.
   *
   * @param places of the nodes in node_state; others follow
   */
  static NodeOrder asSaved(ClusterConfig config, Map<NodeName, Integer> places) {
    List<NodeDefinition> nodes =
        config.nodes().stream()
            .sorted(
                Comparator.comparingInt(node -> places.getOrDefault(node.name(), places.size())))
            .toList();
    return NodeOrder.of(config.toBuilder().nodes(nodes).build());
  }

  /**
   * The same cluster with its nodes in the table's order: a job that runs since they stood in
   * another holds what it does on each of them.
   *
   * @param release of the slurmctld that is to load
   * @param saved node_state as it was; the export keeps its order
   */
  static ClusterState counted(ClusterState state, Release release, List<SavedNode> saved) {
    ClusterConfig config =
        state.config().toBuilder()
            .nodes(loaded(state.config(), release, withoutReplaced(state, saved)))
            .build();
    NodeOrder order = NodeOrder.of(config);
    SortedTable<JobId, Job> jobs = state.jobs();
    boolean same = order.equals(state.order());
    for (Job job : state.jobs().values()) {
      for (Allocation held : job.allocation()) {
        List<NodeAllocation> shares = order.sorted(held.nodes());
        if (!shares.equals(held.nodes())) {
          Allocation counted = held.toBuilder().nodes(shares).build();
          same = false;
          jobs = jobs.with(job.id(), job.toBuilder().allocation(List.of(counted)).build());
        }
      }
    }
    return same ? state : state.toBuilder().config(config).jobs(jobs).build();
  }

  /**
   * Running jobs whose script is on their first node by Baton's order, and not by the table's.
   *
   * @param release of the slurmctld that is to load
   * @param saved node_state as it was
   */
  public static List<JobId> withDisplacedScripts(
      ClusterState state, Release release, List<SavedNode> saved) {
    NodeOrder table =
        NodeOrder.of(
            state.config().toBuilder()
                .nodes(loaded(state.config(), release, withoutReplaced(state, saved)))
                .build());
    return state.jobs().values().stream()
        .filter(JobLifecycle::isActive)
        .filter(job -> job.request().batch())
        .filter(job ->
            (startedOnFirstNode(job) || isScriptFirst(job, state.order()))
                && !isScriptFirst(job, table))
        .map(Job::id)
        .toList();
  }

  /** An allocation keeps its order when a reconfigure changes the node ranks. */
  private static boolean startedOnFirstNode(Job job) {
    return job.allocation().stream()
        .flatMap(held -> held.nodes().stream())
        .limit(1)
        .anyMatch(share -> share.node().equals(job.batchHost()));
  }

  /**
   * Drops the records whose names now belong to new dynamic nodes, which may have other hardware.
   */
  static List<SavedNode> withoutReplaced(ClusterState state, List<SavedNode> saved) {
    Set<String> created =
        state.nodes().values().stream()
            .filter(Node::createdAtRuntime)
            .map(node -> node.name().value())
            .collect(Collectors.toSet());
    return saved.stream().filter(node -> !created.contains(node.nodeName())).toList();
  }

  private static boolean isScriptFirst(Job job, NodeOrder order) {
    return job.allocation().stream()
        .flatMap(held -> order.sorted(held.nodes()).stream())
        .limit(1)
        .allMatch(share -> share.node().equals(job.batchHost()));
  }

  /** slurmctld sorts the nodes of slurm.conf, and appends dynamic ones as it reads node_state. */
  private static List<NodeDefinition> loaded(
      ClusterConfig config, Release release, List<SavedNode> saved) {
    Comparator<NodeDefinition> sorted =
        Comparator.comparing(
            node -> node.name().value(),
            NodeRanks.order(
                    release,
                    config.topologies(),
                    Settings.TOPOLOGY_PARAM.in(config),
                    () -> TopologyIndex.lookupOf(config.nodes()))
                .orElseGet(() -> NodeOrder.ofTable(release, Settings.TOPOLOGY_PLUGIN.in(config))));
    Map<String, Integer> places = new HashMap<>();
    saved.forEach(node -> places.putIfAbsent(node.nodeName(), places.size()));
    Comparator<NodeDefinition> asSaved =
        Comparator.comparingInt(node -> places.getOrDefault(node.name().value(), places.size()));
    if (config.topologies().isEmpty()
        && (Settings.SWITCH_AS_NODE_RANK.in(config) || Settings.BLOCK_AS_NODE_RANK.in(config))) {
      // A configuration from before format 5 has no topology: assume the table of the takeover.
      return config.nodes().stream().sorted(asSaved.thenComparing(sorted)).toList();
    }
    if (Behaviour.STARTS_SORT_DYNAMIC_NODES.in(release)) {
      return config.nodes().stream().sorted(sorted).toList();
    }
    return Stream.concat(
            config.nodes().stream().filter(node -> !DynamicNodes.isDynamic(node)).sorted(sorted),
            DynamicNodes.of(config).stream().sorted(asSaved))
        .toList();
  }
}
