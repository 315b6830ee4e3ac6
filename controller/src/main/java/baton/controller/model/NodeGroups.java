package baton.controller.model;

import baton.controller.model.collection.SortedTable;
import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What groups of nodes have: derived from nodes and partitions, so that nobody goes through all of
 * them for one job. Immutable.
 *
 * @param all what those of the configuration have together
 * @param kinds those of the configuration, by what they have
 * @param partitions the nodes of each partition
 * @param features how often nodes have each feature, active or available
 * @param knownFeatures the same with the features that nodes are defined with, but have lost
 * @param activeFeatures how many nodes have each feature active
 * @param topologies the nodes of each switch and block
 */
public record NodeGroups(
    NodeTotals all,
    List<Kind> kinds,
    SortedTable<PartitionName, Members> partitions,
    SortedTable<String, Integer> features,
    SortedTable<String, Integer> knownFeatures,
    SortedTable<String, Integer> activeFeatures,
    TopologyIndex topologies) {
  public static final NodeGroups NONE =
      new NodeGroups(
          NodeTotals.NONE,
          List.of(),
          SortedTable.empty(),
          SortedTable.empty(),
          SortedTable.empty(),
          SortedTable.empty(),
          TopologyIndex.NONE);

  /**
   * The nodes of a partition.
   *
   * @param places where they stand in the cluster's order
   * @param totals what they have together as they are defined now
   */
  public record Members(BitString places, NodeTotals totals) {
    private static Members of(
        NodeOrder order, SortedTable<NodeName, Node> nodes, Partition partition) {
      return new Members(BitString.EMPTY, NodeTotals.NONE).plus(order, nodes, partition.members());
    }

    private Members plus(NodeOrder order, SortedTable<NodeName, Node> nodes, List<NodeName> added) {
      BitSet grown = places.toBitSet();
      List<NodeDefinition> there = new ArrayList<>();
      for (NodeName name : added) {
        int place = order.indexOf(name);
        // one that is no longer configured counts for nothing, though a job may still have it
        if (place >= 0) {
          grown.set(place);
          nodes.get(name).map(Node::definition).ifPresent(there::add);
        }
      }
      return new Members(BitString.of(order.size(), grown), totals.plus(NodeTotals.of(there)));
    }
  }

  /**
   * Configured nodes with equal CPUs, memory and generic resources. Most clusters have few kinds.
   *
   * @param sample the first of them
   * @param first where that one stands in the cluster's order
   * @param places where they stand, counted from the first. If all nodes differ, sets that began at
   *     the cluster's first node would grow with the square of their number.
   */
  public record Kind(NodeDefinition sample, int first, BitString places) {
    private record Size(int cpus, int effectiveCpus, long memoryMiB, String gres) {}

    private static List<Kind> of(List<NodeDefinition> nodes) {
      record Found(NodeDefinition sample, int first, BitSet places) {}
      Map<Size, Found> kinds = new LinkedHashMap<>();
      int place = 0;
      for (NodeDefinition node : nodes) {
        Size size =
            new Size(
                node.cpus(), NodeResources.effectiveCpus(node), node.realMemoryMiB(), node.gres());
        int here = place++;
        Found kind = kinds.computeIfAbsent(size, _ -> new Found(node, here, new BitSet()));
        kind.places().set(here - kind.first());
      }
      return kinds.values().stream()
          .map(one ->
              new Kind(
                  one.sample(), one.first(), BitString.of(one.places().length(), one.places())))
          .toList();
    }
  }

  static NodeGroups of(
      ClusterConfig config,
      NodeOrder order,
      SortedTable<NodeName, Node> nodes,
      Iterable<Partition> partitions) {
    Map<PartitionName, Members> members = new TreeMap<>();
    for (Partition partition : partitions) {
      members.put(partition.name(), Members.of(order, nodes, partition));
    }
    Map<String, Integer> features = new TreeMap<>();
    Map<String, Integer> known = new TreeMap<>();
    Map<String, Integer> active = new TreeMap<>();
    for (Node node : nodes.values()) {
      knownFeaturesOf(node).forEach(name -> known.merge(name, 1, Integer::sum));
      featuresOf(node).forEach(name -> features.merge(name, 1, Integer::sum));
      activeFeaturesOf(node).forEach(name -> active.merge(name, 1, Integer::sum));
    }
    return new NodeGroups(
        NodeTotals.of(config.nodes()),
        Kind.of(config.nodes()),
        SortedTable.copyOf(members),
        SortedTable.copyOf(features),
        SortedTable.copyOf(known),
        SortedTable.copyOf(active),
        TopologyIndex.of(config, nodes.values()));
  }

  /** True if some node is defined with the feature, whether or not it still has it. */
  public boolean definesFeature(String name) {
    return knownFeatures.get(name).orElse(0) > features.get(name).orElse(0);
  }

  static boolean startsWith(List<NodeName> names, List<NodeName> first) {
    return names.size() >= first.size() && names.subList(0, first.size()).equals(first);
  }

  /** False if the partition lists a node that is not configured. */
  boolean placesAllOf(Partition partition) {
    return partitions.require(partition.name()).places().cardinality()
        == partition.members().size();
  }

  /** The groups with another configuration, in which the partitions' nodes keep their places. */
  NodeGroups with(ClusterConfig config) {
    Map<PartitionName, Members> resized = new TreeMap<>();
    for (Map.Entry<PartitionName, Members> one : partitions.entries()) {
      BitString places = BitString.of(config.nodes().size(), one.getValue().places().toBitSet());
      resized.put(one.getKey(), new Members(places, one.getValue().totals()));
    }
    return new NodeGroups(
        NodeTotals.of(config.nodes()),
        Kind.of(config.nodes()),
        SortedTable.copyOf(resized),
        features,
        knownFeatures,
        activeFeatures,
        topologies.with(config));
  }

  /**
   * The groups once {@code next} has replaced {@code old}.
   *
   * @param old null for a new one
   */
  NodeGroups with(
      NodeOrder order, SortedTable<NodeName, Node> nodes, Partition old, Partition next) {
    List<NodeName> names = next.members();
    if (old != null && old.members().equals(names)) {
      return this;
    }
    Members members =
        old != null && startsWith(names, old.members())
            ? partitions
                .require(next.name())
                .plus(order, nodes, names.subList(old.members().size(), names.size()))
            : Members.of(order, nodes, next);
    return new NodeGroups(
        all,
        kinds,
        partitions.with(next.name(), members),
        features,
        knownFeatures,
        activeFeatures,
        topologies);
  }

  NodeGroups without(PartitionName name) {
    return new NodeGroups(
        all, kinds, partitions.without(name), features, knownFeatures, activeFeatures, topologies);
  }

  /** The groups once {@code next} has replaced {@code old}; null stands for no such node. */
  NodeGroups with(NodeOrder order, Node old, Node next) {
    NodeDefinition before = old == null ? null : old.definition();
    NodeDefinition after = next == null ? null : next.definition();
    boolean same = NodeTotals.countAlike(before, after);
    boolean sameFeatures =
        old != null
            && next != null
            && Objects.equals(before.features(), after.features())
            && Objects.equals(old.featuresActive(), next.featuresActive())
            && Objects.equals(old.featuresAvailable(), next.featuresAvailable());
    if (same
        && sameFeatures
        && Objects.equals(TopologyIndex.locationOf(old), TopologyIndex.locationOf(next))) {
      return this;
    }
    int place = order.indexOf((next == null ? old : next).name());
    return new NodeGroups(
        all,
        kinds,
        same || place < 0 ? partitions : replaced(place, before, after),
        sameFeatures ? features : recounted(features, featuresOf(old), featuresOf(next)),
        sameFeatures
            ? knownFeatures
            : recounted(knownFeatures, knownFeaturesOf(old), knownFeaturesOf(next)),
        sameFeatures
            ? activeFeatures
            : recounted(activeFeatures, activeFeaturesOf(old), activeFeaturesOf(next)),
        next == null ? topologies.with(old.name(), null) : topologies.with(next));
  }

  private SortedTable<PartitionName, Members> replaced(
      int place, NodeDefinition before, NodeDefinition after) {
    SortedTable<PartitionName, Members> changed = partitions;
    for (Map.Entry<PartitionName, Members> one : partitions.entries()) {
      Members members = one.getValue();
      if (members.places().get(place)) {
        changed =
            changed.with(
                one.getKey(), new Members(members.places(), members.totals().with(before, after)));
      }
    }
    return changed;
  }

  private static SortedTable<String, Integer> recounted(
      SortedTable<String, Integer> features, List<String> before, List<String> after) {
    return counted(counted(features, before, -1), after, 1);
  }

  private static SortedTable<String, Integer> counted(
      SortedTable<String, Integer> features, List<String> names, int by) {
    SortedTable<String, Integer> counts = features;
    for (String name : names) {
      int count = counts.get(name).orElse(0) + by;
      counts = count == 0 ? counts.without(name) : counts.with(name, count);
    }
    return counts;
  }

  private static List<String> knownFeaturesOf(Node node) {
    List<String> names = featuresOf(node);
    if (node != null && node.definition().features() != null) {
      names.addAll(Arrays.asList(node.definition().features().split(",", -1)));
    }
    return names;
  }

  private static List<String> activeFeaturesOf(Node node) {
    return node == null || node.featuresActive() == null
        ? List.of()
        : Arrays.asList(node.featuresActive().split(",", -1));
  }

  private static List<String> featuresOf(Node node) {
    List<String> names = new ArrayList<>(activeFeaturesOf(node));
    if (node != null && node.featuresAvailable() != null) {
      names.addAll(Arrays.asList(node.featuresAvailable().split(",", -1)));
    }
    return names;
  }
}
