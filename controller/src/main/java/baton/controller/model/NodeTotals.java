package baton.controller.model;

import baton.controller.model.resource.Tres;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What nodes have together. Immutable.
 *
 * @param tres their number, CPUs and memory, with what is kept for the system
 * @param effectiveCpus their CPUs without those that are kept for the system
 * @param gres how many of them have each text of {@code Gres=}: nodes are alike in large groups
 * @param sizes how many of them have each number of CPUs
 */
public record NodeTotals(
    Tres tres, long effectiveCpus, Map<String, Integer> gres, Map<Integer, Integer> sizes) {
  public static final NodeTotals NONE = new NodeTotals(Tres.NONE, 0, Map.of(), Map.of());

  public NodeTotals {
    gres = Collections.unmodifiableMap(new TreeMap<>(gres));
    sizes = Collections.unmodifiableMap(new TreeMap<>(sizes));
  }

  public static NodeTotals of(Collection<NodeDefinition> nodes) {
    Map<String, Integer> gres = new TreeMap<>();
    Map<Integer, Integer> sizes = new TreeMap<>();
    long effectiveCpus = 0;
    for (NodeDefinition node : nodes) {
      effectiveCpus += effectiveCpus(node);
      count(gres, sizes, node, 1);
    }
    return new NodeTotals(NodeResources.of(nodes), effectiveCpus, gres, sizes);
  }

  /** The CPUs of the largest node; 0 if there is none. */
  public int mostCpus() {
    return sizes.isEmpty() ? 0 : Collections.max(sizes.keySet());
  }

  NodeTotals plus(NodeTotals other) {
    Map<String, Integer> texts = new TreeMap<>(gres);
    other.gres.forEach((text, count) -> texts.merge(text, count, Integer::sum));
    Map<Integer, Integer> cpus = new TreeMap<>(sizes);
    other.sizes.forEach((size, count) -> cpus.merge(size, count, Integer::sum));
    return new NodeTotals(tres.plus(other.tres), effectiveCpus + other.effectiveCpus, texts, cpus);
  }

  /** True if two definitions of a node count alike; null stands for no such node. */
  static boolean countAlike(NodeDefinition one, NodeDefinition other) {
    return one != null
        && other != null
        && one.cpus() == other.cpus()
        && effectiveCpus(one) == effectiveCpus(other)
        && one.realMemoryMiB() == other.realMemoryMiB()
        && Objects.equals(one.gres(), other.gres());
  }

  /** The same once {@code next} has replaced {@code old}; null stands for no such node. */
  NodeTotals with(NodeDefinition old, NodeDefinition next) {
    Tres less = counted(old);
    Tres more = counted(next);
    Map<String, Integer> texts = new TreeMap<>(gres);
    Map<Integer, Integer> cpus = new TreeMap<>(sizes);
    count(texts, cpus, old, -1);
    count(texts, cpus, next, 1);
    return new NodeTotals(
        new Tres(
            tres.nodes() - less.nodes() + more.nodes(),
            tres.cpus() - less.cpus() + more.cpus(),
            tres.memoryMiB() - less.memoryMiB() + more.memoryMiB()),
        effectiveCpus - effectiveCpus(old) + effectiveCpus(next),
        texts,
        cpus);
  }

  private static int effectiveCpus(NodeDefinition node) {
    return node == null ? 0 : NodeResources.effectiveCpus(node);
  }

  private static Tres counted(NodeDefinition node) {
    return node == null ? Tres.NONE : new Tres(1, node.cpus(), node.realMemoryMiB());
  }

  private static void count(
      Map<String, Integer> gres, Map<Integer, Integer> sizes, NodeDefinition node, int by) {
    if (node != null) {
      count(gres, node.gres(), by);
      count(sizes, node.cpus(), by);
    }
  }

  private static <K> void count(Map<K, Integer> counts, K key, int by) {
    if (key != null) {
      counts.merge(key, by, (one, other) -> one + other == 0 ? null : one + other);
    }
  }
}
