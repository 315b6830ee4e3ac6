package baton.controller.rules.gres;

import baton.controller.model.ClusterConfig;
import baton.controller.model.GresLine;
import baton.controller.model.NodeDefinition;
import baton.controller.model.resource.GresKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a powered-down node will tell of when it registers for the first time: its devices by the
 * controllers' gres.conf, or else as far as slurm.conf lets one know. That has GPUs in the order of
 * their types, and does not say which cores are near them.
 */
final class CloudGres {
  private CloudGres() {}

  static List<GresLine> of(ClusterConfig config, NodeDefinition node) {
    long gpus = ConfiguredGres.of(node.gres(), "gpu").count();
    List<GresLine> lines = new ArrayList<>();
    for (String name : ConfiguredGres.names(config)) {
      ConfiguredGres configured = ConfiguredGres.of(node.gres(), name);
      if (configured.count() == 0) {
        continue;
      }
      if (GresKind.isShare(name)) {
        for (long i = 0; i < Math.min(gpus, GresInventory.MOST_DEVICES); i++) {
          lines.add(line(name, null, configured.count() / gpus));
        }
        continue;
      }
      List<GresLine> known =
          node.gresLines().stream().filter(line -> line.name().equals(name)).toList();
      if (!known.isEmpty()) {
        lines.addAll(known);
        continue;
      }
      long typed = 0;
      for (Map.Entry<String, Long> type : configured.types().entrySet()) {
        lines.add(line(name, type.getKey(), type.getValue()));
        typed += type.getValue();
      }
      if (configured.count() > typed) {
        lines.add(line(name, null, configured.count() - typed));
      }
    }
    return lines;
  }

  /**
   * Returns the node without lines of gres.conf that disagree with its {@code Gres=}. The
   * controllers' file need not be the node's, and devices given out by a wrong one would not fit
   * what the node registers. The rest is in the order of the types there, as slurmd numbers it.
   */
  static NodeDefinition checked(NodeDefinition node) {
    return node.toBuilder()
        .gresLines(
            node.gresLines().stream()
                .filter(line -> agree(node, line.name()))
                .sorted(Comparator.comparingInt(line -> placeOfType(node, line)))
                .toList())
        .build();
  }

  private static int placeOfType(NodeDefinition node, GresLine line) {
    return new ArrayList<>(ConfiguredGres.of(node.gres(), line.name()).types().keySet())
        .indexOf(line.type());
  }

  private static boolean agree(NodeDefinition node, String name) {
    ConfiguredGres configured = ConfiguredGres.of(node.gres(), name);
    long count = 0;
    Map<String, Long> types = new HashMap<>();
    for (GresLine line : node.gresLines()) {
      if (line.name().equals(name)) {
        count += line.count();
        types.merge(line.type(), line.count(), Long::sum);
      }
    }
    return count == configured.count()
        && types.entrySet().containsAll(configured.types().entrySet());
  }

  private static GresLine line(String name, String type, long count) {
    boolean devices = GresKind.isGpu(name) || GresKind.isShare(name);
    return GresLine.builder()
        .name(name)
        .type(type)
        .count(count)
        .flags(
            (devices ? GresFlag.HAS_FILE.bit() : 0) | (type == null ? 0 : GresFlag.HAS_TYPE.bit()))
        .build();
  }
}
