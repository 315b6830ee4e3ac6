package baton.controller.rules.gres;

import baton.controller.model.HeldGres;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeTotals;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** How much of each generic resource somebody asks for, holds or has, over all nodes. */
public final class GresCounts {
  private GresCounts() {}

  /** What a job asks for at least. */
  public static Map<GresKind, Long> asked(JobRequest job) {
    GresRequest asked = GresRequest.of(job);
    if (asked.isNone()) {
      return Map.of();
    }
    Map<GresKind, Long> counts = new LinkedHashMap<>();
    asked.needs().forEach(need -> counts.merge(need.kind(), need.total(job), Long::sum));
    return Collections.unmodifiableMap(counts);
  }

  /**
   * What is held on several nodes.
   *
   * @param held by node
   */
  public static Map<GresKind, Long> held(Collection<? extends Collection<HeldGres>> held) {
    Map<GresKind, Long> counts = new LinkedHashMap<>();
    for (Collection<HeldGres> here : held) {
      for (HeldGres one : here) {
        long count = one.count() == GresAmount.UNCOUNTED ? 0 : one.count();
        counts.merge(new GresKind(one.name(), one.type()), count, Long::sum);
      }
    }
    return counts;
  }

  /**
   * What a job counts for that takes a whole node. Parts of GPUs count only if it holds some, and
   * stand for their GPUs. Of an explicit resource, only what it holds counts.
   *
   * @param node null if it is gone
   */
  public static Map<GresKind, Long> ofWholeNode(Node node, List<HeldGres> held) {
    Map<GresKind, Long> counts = held(List.of(held));
    if (node == null) {
      return counts;
    }
    boolean holdsParts = held.stream().anyMatch(one -> GresKind.isShare(one.name()));
    Map<GresKind, Long> offered = of(NodeResources.offeredBy(node).gres());
    for (NodeGres one : node.gres()) {
      String name = one.name();
      boolean comes =
          GresKind.isShare(name)
              ? held.stream().anyMatch(own -> own.name().equals(name))
              : !(GresKind.isGpu(name) && holdsParts);
      if (comes && !GresFlag.EXPLICIT.isIn(one.flags())) {
        counts.keySet().removeIf(kind -> kind.name().equals(name));
        offered.entrySet().stream()
            .filter(entry -> entry.getKey().name().equals(name))
            .forEach(entry -> counts.put(entry.getKey(), entry.getValue()));
      }
    }
    return counts;
  }

  /** What somebody holds of one node. */
  public static Map<GresKind, Long> of(Gres held) {
    Map<GresKind, Long> counts = new LinkedHashMap<>();
    held.amounts().forEach((kind, amount) -> counts.put(kind, Math.max(0, amount.count())));
    return counts;
  }

  /** What nodes have by slurm.conf. */
  public static Map<GresKind, Long> configured(NodeTotals totals) {
    Map<GresKind, Long> counts = new LinkedHashMap<>();
    totals
        .gres()
        .forEach((text, nodes) ->
            configured(text)
                .forEach((kind, count) -> counts.merge(kind, count * nodes, Long::sum)));
    return counts;
  }

  private static Map<GresKind, Long> configured(String text) {
    Map<GresKind, Long> counts = new LinkedHashMap<>();
    for (String name : ConfiguredGres.namesIn(text)) {
      ConfiguredGres here = ConfiguredGres.of(text, name);
      here.types().forEach((type, count) -> counts.put(new GresKind(name, type), count));
      long untyped = here.count() - here.types().values().stream().mapToLong(i -> i).sum();
      if (untyped > 0) {
        counts.merge(new GresKind(name, null), untyped, Long::sum);
      }
    }
    return counts;
  }
}
