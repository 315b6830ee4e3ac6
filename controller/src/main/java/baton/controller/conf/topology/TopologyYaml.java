package baton.controller.conf.topology;

import baton.controller.model.flag.Words;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyUnit;
import baton.controller.model.topology.TorusGrid;
import baton.controller.model.topology.TorusRegion;
import baton.controller.model.topology.TorusShape;
import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.conf.ConfText;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Reads topology.yaml. It walks the document's nodes, so that every problem has a line number.
 *
 * <p>Source of the behaviour: 25.05-26.05 src/interfaces/topology.c, src/plugins/data_parser.
 */
final class TopologyYaml {
  private static final int MAX_BYTES = 16 * 1024 * 1024;
  private static final List<String> STRUCTURED =
      List.of(Topology.TREE, Topology.BLOCK, Topology.RING, Topology.TORUS);

  private final Path file;
  private final Release release;
  private final ConfProblems problems;
  private final List<TopologySource> sources = new ArrayList<>();

  TopologyYaml(Path file, Release release, ConfProblems problems) {
    this.file = file;
    this.release = release;
    this.problems = problems;
  }

  List<TopologySource> read() {
    try (InputStream in = Files.newInputStream(file)) {
      parse(in.readNBytes(MAX_BYTES + 1));
    } catch (IOException e) {
      problems.error(file, "cannot read " + file + ": " + ConfReader.reason(e));
    } catch (MarkedYamlEngineException e) {
      problems.error(line(e.getProblemMark()), "invalid YAML: " + e.getProblem());
    } catch (YamlEngineException e) {
      problems.error(file, "invalid YAML: " + e.getMessage());
    }
    if (sources.isEmpty() && !problems.refused()) {
      problems.error(file, "no topology is defined; add one, or remove the file");
    }
    return sources;
  }

  private void parse(byte[] content) {
    String text = new String(content, StandardCharsets.UTF_8);
    if (content.length > MAX_BYTES) {
      problems.error(file, "it is larger than 16 MiB; use ranges such as n[1-100]");
    } else if (text.indexOf(0) >= 0) {
      problems.error(file, "it is in UTF-16 or binary; save it as UTF-8");
    } else {
      new Compose(LoadSettings.builder().setCodePointLimit(MAX_BYTES).build())
          .composeString(text)
          .ifPresent(root -> items(root).forEach(this::topology));
    }
  }

  private void topology(Node node) {
    Map<String, Node> keys =
        keys(node, "topology", "cluster_default", "tree", "block", "flat", "ring", "torus3d");
    // The output of scontrol show topoconf has an empty mapping for each unused type.
    List<String> plugins = new ArrayList<>(STRUCTURED);
    plugins.removeIf(plugin -> isEmpty(keys.get(plugin)));
    Node flat = keys.get(Topology.FLAT);
    boolean hasOptions = flat instanceof MappingNode;
    if (hasOptions ? plugins.isEmpty() || !isEmpty(flat) : isTrue(flat)) {
      plugins.add(Topology.FLAT);
    }
    String name = text(keys.get("topology"));
    if (name == null || plugins.size() != 1) {
      problems.error(
          line(node),
          "each topology needs \"topology: NAME\" and exactly one of tree, block, ring, torus3d and flat");
      return;
    }
    TopologyDefinition header =
        TopologyDefinition.builder()
            .name(name)
            .plugin(plugins.get(0))
            .fromYaml(true)
            .clusterDefault(isTrue(keys.get("cluster_default")))
            .alphaStepRank(
                hasOptions && isTrue(keys(flat, "alpha_step_rank").get("alpha_step_rank")))
            .build();
    TopologySource source = new TopologySource(header, line(node), release, problems);
    sources.add(source);
    if (header.plugin().equals(Topology.TREE)) {
      switches(keys.get(Topology.TREE), source);
    } else if (header.plugin().equals(Topology.BLOCK)) {
      blocks(keys.get(Topology.BLOCK), source);
    } else if (header.plugin().equals(Topology.RING)) {
      namedUnits(keys(keys.get(Topology.RING), "rings").get("rings"), "ring", source);
      source.finish();
    } else if (header.plugin().equals(Topology.TORUS)) {
      items(keys(keys.get(Topology.TORUS), "toruses").get("toruses"))
          .forEach(item -> source.add(line(item), torus(item)));
      source.finish();
    }
  }

  private void switches(Node tree, TopologySource source) {
    for (Node item : items(keys(tree, "switches").get("switches"))) {
      Map<String, Node> keys = keys(item, "switch", "children", "nodes");
      String nodes = text(keys.get("nodes"));
      String children = text(keys.get("children"));
      if (nodes != null && children != null) {
        problems.warning(line(item), "this switch has nodes, so its children are ignored");
      }
      source.add(
          line(item),
          TopologyUnit.builder()
              .name(text(keys.get("switch")))
              .nodes(nodes)
              .children(nodes == null ? children : null)
              .build());
    }
    source.finish();
  }

  private void blocks(Node block, TopologySource source) {
    Map<String, Node> parts = keys(block, "block_sizes", "blocks");
    namedUnits(parts.get("blocks"), "block", source);
    Node sizes = parts.get("block_sizes");
    if (sizes != null) {
      source.blockSizes(
          line(sizes),
          items(sizes).stream().flatMap(size -> Words.of(text(size)).stream()).toList());
    }
    source.finish();
  }

  private void namedUnits(Node list, String nameKey, TopologySource source) {
    for (Node item : items(list)) {
      Map<String, Node> keys = keys(item, nameKey, "nodes");
      source.add(
          line(item),
          TopologyUnit.builder()
              .name(text(keys.get(nameKey)))
              .nodes(text(keys.get("nodes")))
              .build());
    }
  }

  private TopologyUnit torus(Node node) {
    Map<String, Node> keys = keys(node, "name", "nodes", "dims", "placements", "regions");
    return TopologyUnit.builder()
        .name(text(keys.get("name")))
        .nodes(text(keys.get("nodes")))
        .dims(axes(keys.get("dims")))
        .shapes(items(keys.get("placements")).stream().map(this::shape).toList())
        .regions(items(keys.get("regions")).stream().map(this::region).toList())
        .build();
  }

  private TorusShape shape(Node node) {
    Map<String, Node> keys = keys(node, "dims", "anchor_seed", "anchor_spacing");
    Longs dims = axes(keys.get("dims"));
    Longs spacing = axes(keys.get("anchor_spacing"));
    return TorusShape.builder()
        .dims(dims)
        .seed(axes(keys.get("anchor_seed")))
        .spacing(TorusGrid.perAxis(axis -> (spacing.get(axis) == 0 ? dims : spacing).get(axis)))
        .build();
  }

  private TorusRegion region(Node node) {
    Map<String, Node> keys = keys(node, "anchor", "dims", "nodes");
    return TorusRegion.builder()
        .anchor(axes(keys.get("anchor")))
        .dims(axes(keys.get("dims")))
        .nodes(text(keys.get("nodes")))
        .build();
  }

  /** A missing axis is 0. */
  private Longs axes(Node node) {
    String[] names = {"x", "y", "z"};
    Map<String, Node> keys = isEmpty(node) ? Map.of() : keys(node, names);
    return TorusGrid.perAxis(axis -> coordinate(keys.get(names[axis])));
  }

  private int coordinate(Node node) {
    String text = Objects.toString(text(node), "0");
    if (text.matches("[0-9]{1,5}") && Integer.parseInt(text) <= NoVal.INFINITE16) {
      return Integer.parseInt(text);
    }
    problems.error(line(node), "expected a number from 0 to 65535 instead of " + text);
    return 0;
  }

  /** A single item may stand for a list of one. */
  private static List<Node> items(Node node) {
    if (node instanceof SequenceNode list) {
      return list.getValue();
    }
    return isEmpty(node) ? List.of() : List.of(node);
  }

  private Map<String, Node> keys(Node node, String... known) {
    String expected = String.join(", ", known);
    Map<String, Node> values = new HashMap<>();
    if (!(node instanceof MappingNode mapping)) {
      problems.error(line(node), "expected a mapping with the keys " + expected);
      return values;
    }
    for (NodeTuple pair : mapping.getValue()) {
      String key = text(pair.getKeyNode());
      if (!Arrays.asList(known).contains(key)) {
        problems.warning(
            line(pair.getKeyNode()),
            "unknown key " + key + " is ignored; the keys here are " + expected);
      }
      values.put(key, pair.getValueNode());
    }
    return values;
  }

  private String text(Node node) {
    if (isEmpty(node)) {
      return null;
    }
    if (node instanceof ScalarNode scalar) {
      ConfText.lookalike(scalar.getValue())
          .ifPresent(what -> problems.warning(line(node), "the line has " + what + "; retype it"));
      return scalar.getValue();
    }
    problems.error(line(node), "expected a single value, such as n[1-4],n7");
    return null;
  }

  private boolean isTrue(Node node) {
    String text = Objects.toString(text(node), "false");
    boolean isTrue = text.matches("(?i)y|yes|t|true|on|1");
    if (!isTrue && !text.matches("(?i)n|no|f|false|off|0")) {
      problems.error(line(node), "expected true or false instead of " + text);
    }
    return isTrue;
  }

  private static boolean isEmpty(Node node) {
    return node == null
        || (node instanceof MappingNode mapping && mapping.getValue().isEmpty())
        || (node instanceof ScalarNode scalar && scalar.getValue().matches("|~|null"));
  }

  private ConfLine line(Node node) {
    return line(node.getStartMark());
  }

  private ConfLine line(Optional<Mark> mark) {
    int number = mark.map(at -> at.getLine() + 1).orElse(0);
    return new ConfLine(file, number, number, "");
  }
}
