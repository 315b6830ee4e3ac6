package baton.controller.model;

import baton.controller.model.collection.SortedTable;
import baton.controller.model.topology.NodeLocation;
import baton.controller.model.topology.NodeLookup;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyDraft;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster's topologies, derived from the configuration and each node's {@code Topology=}.
 * Immutable. They are resolved at first use, so a command that moves many nodes pays once.
 */
public final class TopologyIndex {
  private static final List<TopologyDefinition> UNCONFIGURED =
      List.of(TopologyDefinition.builder().plugin(Topology.FLAT).build());

  public static final TopologyIndex NONE =
      new TopologyIndex(List.of(), List.of(), SortedTable.empty(), false);

  private final List<TopologyDefinition> definitions;
  private final List<NodeDefinition> nodes;
  private final SortedTable<NodeName, String> locations;

  /** True if a {@code Topology=} moves its node only in the topologies that it names. */
  private final boolean sparesUnnamed;

  /** Threads may race to set this: they compute equal values. */
  private volatile Resolved resolved;

  private record Resolved(List<Topology> topologies, List<NodeName> misplaced) {}

  private TopologyIndex(
      List<TopologyDefinition> definitions,
      List<NodeDefinition> nodes,
      SortedTable<NodeName, String> locations,
      boolean sparesUnnamed) {
    this.sparesUnnamed = sparesUnnamed;
    this.definitions = definitions.isEmpty() ? UNCONFIGURED : definitions;
    this.nodes = nodes;
    this.locations = locations;
  }

  public static TopologyIndex of(ClusterConfig config, Iterable<Node> nodes) {
    TopologyIndex index = NONE.with(config);
    for (Node node : nodes) {
      index = index.with(node);
    }
    return index;
  }

  /** Finds these nodes by the names that a topology file gives them. */
  public static NodeLookup lookupOf(List<NodeDefinition> nodes) {
    return new NodeLookup(nodes, node -> node.name().value(), NodeDefinition::hostName);
  }

  /** The same node locations under another configuration. */
  public TopologyIndex with(ClusterConfig config) {
    boolean spares =
        Release.ofLabel(config.release())
            .filter(Behaviour.NODES_STAY_IN_UNNAMED_TOPOLOGIES::in)
            .isPresent();
    return new TopologyIndex(config.topologies(), config.nodes(), locations, spares);
  }

  /** With the location that a node has now. */
  public TopologyIndex with(Node node) {
    return with(node.name(), locationOf(node));
  }

  /** With a node's {@code Topology=}; null leaves the node where the file puts it. */
  public TopologyIndex with(NodeName node, String location) {
    if (Objects.equals(locations.get(node).orElse(null), location)) {
      return this;
    }
    return new TopologyIndex(
        definitions,
        nodes,
        location == null ? locations.without(node) : locations.with(node, location),
        sparesUnnamed);
  }

  /** The {@code Topology=} in force: null if the file places the node, empty for no unit. */
  public static String locationOf(Node node) {
    return node.topology() == null ? node.definition().topology() : node.topology();
  }

  /** Whether a location can be full: a ring, or a cell of a torus. It resolves nothing. */
  public boolean limitsNodesPerLocation() {
    return definitions.stream()
        .anyMatch(one -> Topology.RING.equals(one.plugin()) || Topology.TORUS.equals(one.plugin()));
  }

  /** Whether some node has exactly this {@code Topology=}. It resolves nothing. */
  public boolean hasNodeAt(String location) {
    return locations.values().contains(location);
  }

  /** Every topology, the cluster's default first; never empty. */
  public List<Topology> all() {
    return resolved().topologies();
  }

  /** The topology with that name, or the cluster's default for null. */
  public Optional<Topology> named(String name) {
    return all().stream()
        .filter(one -> name == null || name.equals(one.definition().name()))
        .findFirst();
  }

  /** The nodes whose {@code Topology=} names no place that they can have. */
  public List<NodeName> misplaced() {
    return resolved().misplaced();
  }

  private Resolved resolved() {
    Resolved known = resolved;
    if (known == null) {
      known = resolve();
      resolved = known;
    }
    return known;
  }

  private Resolved resolve() {
    if (definitions.equals(UNCONFIGURED) && locations.size() == 0) {
      return new Resolved(List.of(new Topology.Flat(definitions.get(0))), List.of());
    }
    NodeLookup lookup = lookupOf(nodes);
    List<TopologyDraft> drafts =
        definitions.stream().map(one -> TopologyDraft.of(one, lookup)).toList();
    Map<String, TopologyDraft> byName = new HashMap<>();
    drafts.forEach(draft -> byName.putIfAbsent(draft.name(), draft));
    BitSet moved = new BitSet();
    for (int i = 0; i < nodes.size(); i++) {
      moved.set(i, locations.get(nodes.get(i).name()).isPresent());
    }
    drafts.forEach(draft -> draft.remove(leaving(draft, moved)));
    // All switches come first: a node may name one that a later node's path creates.
    moved.stream()
        .boxed()
        .flatMap(node -> locationsOf(node).stream())
        .filter(location -> byName.containsKey(location.topology()))
        .forEach(location -> byName.get(location.topology()).extend(location.path()));
    Set<NodeName> misplaced = new LinkedHashSet<>();
    for (int node : moved.stream().toArray()) {
      for (NodeLocation location : locationsOf(node)) {
        TopologyDraft draft = byName.get(location.topology());
        if (draft == null || !draft.add(node, location.path())) {
          misplaced.add(nodes.get(node).name());
        }
      }
    }
    return new Resolved(drafts.stream().map(TopologyDraft::build).toList(), List.copyOf(misplaced));
  }

  /** The moved nodes that lose their place in this topology. An empty text leaves all. */
  private BitSet leaving(TopologyDraft draft, BitSet moved) {
    if (!sparesUnnamed) {
      return moved;
    }
    BitSet leaving = new BitSet();
    for (int node : moved.stream().toArray()) {
      Collection<NodeLocation> named = locationsOf(node);
      leaving.set(
          node,
          named.isEmpty() || named.stream().anyMatch(one -> one.topology().equals(draft.name())));
    }
    return leaving;
  }

  /** If a node names a topology twice, the last item counts. */
  private Collection<NodeLocation> locationsOf(int node) {
    Map<String, NodeLocation> last = new LinkedHashMap<>();
    NodeLocation.parse(locations.require(nodes.get(node).name()))
        .forEach(one -> last.put(one.topology(), one));
    return last.values();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TopologyIndex index
        && definitions.equals(index.definitions)
        && nodes.equals(index.nodes)
        && locations.equals(index.locations)
        && sparesUnnamed == index.sparesUnnamed;
  }

  @Override
  public int hashCode() {
    return Objects.hash(definitions, nodes, locations, sparesUnnamed);
  }
}
