package baton.controller.report;

import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Parameter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Where one slurm.conf differs from another, in a few words: an old copy is found by them. */
public final class ConfDifference {
  private static final int MOST_NAMES = 3;

  private ConfDifference() {}

  /** Such as {@code nodes n4, n5; SchedulerParameters}; for two that are not the same. */
  public static String of(ClusterConfig one, ClusterConfig other) {
    List<String> parts = new ArrayList<>();
    add(
        parts,
        "nodes ",
        names(withoutGresConf(one), withoutGresConf(other), node -> node.name().value()));
    if (parts.isEmpty()) {
      add(parts, "gres.conf for ", names(one.nodes(), other.nodes(), node -> node.name().value()));
    }
    add(
        parts,
        "partitions ",
        names(one.partitions(), other.partitions(), partition -> partition.name().value()));
    add(parts, "", names(one.parameters(), other.parameters(), Parameter::name));
    if (!one.topologies().equals(other.topologies())) {
      parts.add("topology.conf or topology.yaml");
    }
    if (!Objects.equals(one.release(), other.release())) {
      parts.add(
          "the emulated Slurm release, "
              + other.release()
              + " instead of "
              + one.release()
              + " (see --slurm-version)");
    }
    return parts.isEmpty() ? "other settings" : String.join("; ", parts);
  }

  private static List<NodeDefinition> withoutGresConf(ClusterConfig config) {
    return config.nodes().stream()
        .map(node -> node.toBuilder().gresLines(List.of()).build())
        .toList();
  }

  private static <T> Set<String> names(List<T> one, List<T> other, Function<T, String> name) {
    Map<String, T> here = byName(one, name);
    Map<String, T> there = byName(other, name);
    Set<String> all = new TreeSet<>(here.keySet());
    all.addAll(there.keySet());
    all.removeIf(key -> Objects.equals(here.get(key), there.get(key)));
    return all;
  }

  private static <T> Map<String, T> byName(List<T> all, Function<T, String> name) {
    Map<String, T> byName = new LinkedHashMap<>();
    all.forEach(one -> byName.put(name.apply(one), one));
    return byName;
  }

  private static void add(List<String> parts, String kind, Set<String> names) {
    if (!names.isEmpty()) {
      parts.add(kind + Samples.withCommas(names, MOST_NAMES));
    }
  }
}
