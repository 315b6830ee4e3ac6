package baton.controller.query;

import baton.controller.model.ClusterState;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyUnit;
import baton.controller.model.topology.TorusRegion;
import baton.controller.model.topology.TorusShape;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Longs;
import java.util.Objects;
import java.util.regex.Pattern;

/** The YAML that {@code scontrol show topoconf} prints. It has no units from topology.conf. */
public final class TopologyConfigText {
  private static final Pattern NEEDS_QUOTES =
      Pattern.compile("^[\\s#,\\[\\]{}&*!|>'\"%@`]|^[-?]( |$)|:( |$)| #| $");

  private final StringBuilder text = new StringBuilder("%YAML 1.1\n---\n");

  private TopologyConfigText() {}

  public static String of(ClusterState state) {
    TopologyConfigText yaml = new TopologyConfigText();
    boolean hasRings = Behaviour.TOPOLOGIES_INCLUDE_RINGS.in(EmulatedRelease.of(state.config()));
    state.groups().topologies().all().forEach(one -> yaml.topology(one.definition(), hasRings));
    return yaml.text + "...\n";
  }

  private void topology(TopologyDefinition one, boolean hasRings) {
    String plugin = one.fromYaml() ? one.plugin() : "";
    pair("- topology", one.name());
    pair("  cluster_default", one.clusterDefault());
    if (plugin.equals(Topology.BLOCK)) {
      blocks(one);
    } else {
      text.append("  block: {}\n");
    }
    if (one.alphaStepRank()) {
      text.append("  flat:\n    alpha_step_rank: true\n");
    } else if (plugin.equals(Topology.FLAT) || !hasRings) {
      pair("  flat", plugin.equals(Topology.FLAT));
    } else {
      text.append("  flat: {}\n");
    }
    if (plugin.equals(Topology.RING)) {
      rings(one);
    } else if (hasRings) {
      text.append("  ring: {}\n");
    }
    if (plugin.equals(Topology.TORUS)) {
      text.append("  torus3d:\n");
      list("toruses", one.units().size());
      one.units().forEach(this::torus);
    } else if (hasRings) {
      text.append("  torus3d: {}\n");
    }
    if (plugin.equals(Topology.TREE)) {
      switches(one);
    } else {
      text.append("  tree: {}\n");
    }
  }

  private void blocks(TopologyDefinition one) {
    text.append("  block:\n");
    list("block_sizes", one.blockSizes().size());
    for (int i = 0; i < one.blockSizes().size(); i++) {
      text.append("    - ").append(one.blockSizes().get(i)).append('\n');
    }
    list("blocks", one.units().size());
    for (TopologyUnit unit : one.units()) {
      pair("    - block", unit.name());
      pair("      nodes", unit.nodes());
    }
  }

  private void switches(TopologyDefinition one) {
    text.append("  tree:\n");
    list("switches", one.units().size());
    for (TopologyUnit unit : one.units()) {
      pair("    - switch", unit.name());
      pair("      children", unit.children());
      pair("      nodes", unit.nodes());
    }
  }

  private void rings(TopologyDefinition one) {
    text.append("  ring:\n");
    list("rings", one.units().size());
    for (TopologyUnit unit : one.units()) {
      pair("    - ring", unit.name());
      pair("      nodes", unit.nodes());
    }
  }

  private void torus(TopologyUnit unit) {
    pair("    - name", unit.name());
    pair("      nodes", unit.nodes());
    axes("      ", "dims", unit.dims());
    list("  placements", unit.shapes().size());
    for (TorusShape shape : unit.shapes()) {
      axes("      - ", "dims", shape.dims());
      axes("        ", "anchor_seed", shape.seed());
      axes("        ", "anchor_spacing", shape.spacing());
    }
    list("  regions", unit.regions().size());
    for (TorusRegion region : unit.regions()) {
      axes("      - ", "anchor", region.anchor());
      axes("        ", "dims", region.dims());
      pair("        nodes", region.nodes());
    }
  }

  private void axes(String indent, String key, Longs values) {
    pair(indent + key, null);
    for (int axis = 0; axis < values.size(); axis++) {
      pair(" ".repeat(indent.length() + 2) + "xyz".charAt(axis), values.get(axis));
    }
  }

  private void list(String key, int size) {
    text.append("    ").append(key).append(size == 0 ? ": []\n" : ":\n");
  }

  private void pair(String key, Object value) {
    String plain = Objects.toString(value, "");
    String scalar =
        NEEDS_QUOTES.matcher(plain).find() ? "'" + plain.replace("'", "''") + "'" : plain;
    text.append(key).append(scalar.isEmpty() ? ":" : ": ").append(scalar).append('\n');
  }
}
