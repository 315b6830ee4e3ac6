package baton.controller.query;

import baton.controller.model.ClusterState;
import baton.controller.model.topology.BlockLayout;
import baton.controller.model.topology.RingLayout;
import baton.controller.model.topology.SwitchTree;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyUnit;
import baton.controller.model.topology.Torus;
import baton.controller.model.topology.TorusLayout;
import baton.controller.model.topology.TorusShape;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.message.TopologyBlock;
import baton.protocol.message.TopologyInfoResponse;
import baton.protocol.message.TopologyRing;
import baton.protocol.message.TopologySwitch;
import baton.protocol.message.TopologyTorus;
import baton.protocol.message.TopologyTorusPlacement;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The response to {@code scontrol show topology}. The client filters it by unit and node.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/topology.
 */
public final class TopologyAnswers {
  private static final int FLAT_ID = 100;
  private static final Map<String, Integer> PLUGIN_IDS =
      Map.of(
          "3d_torus",
          101,
          Topology.TORUS,
          101,
          Topology.TREE,
          102,
          Topology.BLOCK,
          103,
          Topology.RING,
          104);

  private TopologyAnswers() {}

  public static TopologyInfoResponse of(ClusterState state, Topology topology) {
    TopologyInfoResponse.Builder response =
        TopologyInfoResponse.builder()
            .pluginId(PLUGIN_IDS.getOrDefault(topology.definition().plugin(), FLAT_ID));
    if (topology instanceof SwitchTree tree) {
      response.switches(switches(state, tree));
    } else if (topology instanceof BlockLayout layout) {
      response.blocks(blocks(state, layout));
    } else if (topology instanceof RingLayout layout) {
      response.rings(
          IntStream.range(0, layout.rings().size()).mapToObj(i -> ring(state, layout, i)).toList());
    } else if (topology instanceof TorusLayout layout) {
      response.toruses(
          IntStream.range(0, layout.toruses().size())
              .mapToObj(i -> torus(state, layout, i))
              .toList());
    }
    return response.build();
  }

  private static List<TopologySwitch> switches(ClusterState state, SwitchTree tree) {
    boolean asWritten =
        !Behaviour.LEAF_SWITCHES_SHOW_KNOWN_NODES.in(EmulatedRelease.of(state.config()));
    List<TopologySwitch> shown = new ArrayList<>();
    for (SwitchTree.Switch one : tree.switches()) {
      TopologyUnit unit = tree.definition().units().get(shown.size());
      shown.add(
          TopologySwitch.builder()
              .name(one.name())
              .level(one.level())
              .linkSpeed(unit.linkSpeed())
              .switches(unit.children())
              .nodes(asWritten && unit.nodes() != null ? unit.nodes() : text(state, one.nodes()))
              .build());
    }
    return shown;
  }

  private static List<TopologyBlock> blocks(ClusterState state, BlockLayout layout) {
    List<TopologyBlock> shown = new ArrayList<>();
    for (TopologyUnit unit : layout.definition().units()) {
      shown.add(
          TopologyBlock.builder()
              .blockIndex(shown.size())
              .name(unit.name())
              .nodes(unit.nodes())
              .size(layout.baseSize())
              .build());
    }
    if (!Behaviour.AGGREGATED_BLOCKS_ARE_SHOWN.in(EmulatedRelease.of(state.config()))) {
      return shown;
    }
    // Aggregates are numbered by their first base block, but listed by size.
    List<Integer> spans = layout.spans();
    int count = layout.blocks().size();
    for (int first = 0; first < count; first++) {
      for (int level = 1; level < spans.size() && count - first > spans.get(level - 1); level++) {
        int span = spans.get(level);
        if (first % span == 0) {
          shown.add(
              aggregate(state, layout.blocks().subList(first, Math.min(count, first + span)))
                  .blockIndex(shown.size())
                  .size(Math.min(NoVal.INFINITE, (long) span * layout.baseSize()))
                  .build());
        }
      }
    }
    shown.sort(Comparator.comparingLong(TopologyBlock::size));
    return shown;
  }

  private static TopologyBlock.Builder aggregate(
      ClusterState state, List<BlockLayout.Block> parts) {
    BitString nodes =
        parts.stream().map(BlockLayout.Block::nodes).reduce(BitString::or).orElseThrow();
    return TopologyBlock.builder()
        .aggregated(true)
        .name(HostList.of(parts.stream().map(BlockLayout.Block::name).toList()).ranged())
        .nodes(text(state, nodes));
  }

  private static TopologyRing ring(ClusterState state, RingLayout layout, int index) {
    TopologyUnit unit = layout.definition().units().get(index);
    List<String> names =
        layout.rings().get(index).stream()
            .map(node -> state.order().names().get(node).value())
            .toList();
    return TopologyRing.builder()
        .name(unit.name())
        .nodes(unit.nodes() == null ? null : HostList.of(names).ranged())
        .ringIndex(index)
        .size(names.size())
        .build();
  }

  private static TopologyTorus torus(ClusterState state, TorusLayout layout, int index) {
    TopologyUnit unit = layout.definition().units().get(index);
    Torus torus = layout.toruses().get(index);
    return TopologyTorus.builder()
        .name(unit.name())
        .nodes(text(state, layout.leaves().get(index)))
        .xSize((int) unit.dims().get(0))
        .ySize((int) unit.dims().get(1))
        .zSize((int) unit.dims().get(2))
        .placements(
            torus.shapes().stream().map(shape -> placement(torus, shape.definition())).toList())
        .build();
  }

  private static TopologyTorusPlacement placement(Torus torus, TorusShape shape) {
    return TopologyTorusPlacement.builder()
        .xSize((int) shape.dims().get(0))
        .ySize((int) shape.dims().get(1))
        .zSize((int) shape.dims().get(2))
        .anchorCount(torus.grid().anchorCount(shape))
        .build();
  }

  private static String text(ClusterState state, BitString nodes) {
    return HostList.of(nodes.indices().mapToObj(i -> state.order().names().get(i).value()).toList())
        .sorted()
        .ranged();
  }
}
