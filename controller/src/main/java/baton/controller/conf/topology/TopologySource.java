package baton.controller.conf.topology;

import baton.controller.model.topology.BlockLayout;
import baton.controller.model.topology.NodeLookup;
import baton.controller.model.topology.RingLayout;
import baton.controller.model.topology.SwitchTree;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyUnit;
import baton.controller.model.topology.TorusRegion;
import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblems;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One topology while its file is read. It applies the checks that both file formats share.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/topology/tree, 23.11-26.05
 * src/plugins/topology/block.
 */
final class TopologySource {
  /** The wire format counts blocks and their aggregates in 16 bits. */
  private static final int MAX_UNITS = 0x7fff;

  private final ConfProblems problems;
  private final Release release;
  private final ConfLine start;
  private final boolean isTree;
  private final List<TopologyUnit> units = new ArrayList<>();
  private final Map<String, ConfLine> lines = new HashMap<>();
  private TopologyDefinition definition;

  TopologySource(
      TopologyDefinition header, ConfLine start, Release release, ConfProblems problems) {
    this.definition = header;
    this.start = start;
    this.release = release;
    this.problems = problems;
    this.isTree = Topology.TREE.equals(header.plugin());
  }

  TopologyDefinition definition() {
    return definition.toBuilder().units(units).build();
  }

  ConfLine start() {
    return start;
  }

  private boolean is(String plugin) {
    return plugin.equals(definition.plugin());
  }

  private String kind() {
    return switch (definition.plugin()) {
      case Topology.TREE -> "switch";
      case Topology.TORUS -> "torus";
      default -> definition.plugin();
    };
  }

  void add(ConfLine line, TopologyUnit unit) {
    String subject = kind() + " " + unit.name();
    try {
      HostList.parse(unit.nodes());
      HostList.parse(unit.children());
      for (TorusRegion region : unit.regions()) {
        HostList.parse(region.nodes());
      }
    } catch (HostListException e) {
      problems.error(line, subject + ": " + e.getMessage());
      return;
    }
    if (unit.name() == null) {
      String key = is(Topology.TORUS) ? "name" : kind();
      problems.error(line, "this " + kind() + " has no name; add \"" + key + ": NAME\"");
    } else if (lines.containsKey(unit.name())) {
      problems.error(
          line, subject + " is already defined in line " + lines.get(unit.name()).number());
    } else if (unit.nodes() == null
        && unit.children() == null
        && !Behaviour.TOPOLOGY_UNITS_MAY_BE_EMPTY.in(release)) {
      problems.error(line, subject + " is empty; add Nodes=" + (isTree ? " or Switches=" : ""));
    } else if (units.size() == MAX_UNITS) {
      problems.error(line, subject + " exceeds the limit of " + MAX_UNITS + " in one topology");
    } else {
      lines.put(unit.name(), line);
      units.add(unit);
    }
  }

  void blockSizes(ConfLine line, List<String> texts) {
    List<Long> sizes = new ArrayList<>();
    int levels = 0;
    for (String text : texts) {
      long size = text.strip().matches("[0-9]{1,9}") ? Long.parseLong(text.strip()) : 0;
      sizes.add(size);
      long span = size == 0 || size % sizes.get(0) != 0 ? 0 : size / sizes.get(0);
      if (Long.bitCount(span) != 1 || span >= 1 << BlockLayout.MAX_LEVELS) {
        problems.error(
            line,
            "invalid block size "
                + text
                + "; each size must be the first one times a power of two, as in 18,36,144");
        return;
      }
      levels |= (int) span;
    }
    if (!sizes.isEmpty()) {
      definition =
          definition.toBuilder().blockSizes(Longs.copyOf(sizes)).blockLevels(levels).build();
    }
  }

  void blockLevels(int levels) {
    definition = definition.toBuilder().blockLevels(levels).build();
  }

  /** Checks the switches or blocks against each other, after the last one. */
  void finish() {
    if (problems.refused()) {
      return; // a rejected line would only cause further errors here
    }
    if ((is(Topology.RING) || is(Topology.TORUS))
        && !Behaviour.TOPOLOGIES_INCLUDE_RINGS.in(release)) {
      problems.error(
          start, "topology/" + definition.plugin() + " needs Slurm 26.05; use a tree or blocks");
    }
    if (is(Topology.TORUS)) {
      TorusCheck check = new TorusCheck();
      units.forEach(unit ->
          check
              .faultOf(unit)
              .ifPresent(fault ->
                  problems.error(lines.get(unit.name()), "torus " + unit.name() + ": " + fault)));
    }
    if (units.isEmpty() && Behaviour.TOPOLOGIES_NEED_UNITS.in(release)) {
      problems.error(start, "no " + kind() + " is defined; add one, or use a flat topology");
    } else if (units.isEmpty()) {
      problems.warning(start, "no " + kind() + " is defined; jobs are placed without a topology");
    }
    for (TopologyUnit unit : units) {
      for (String child : NodeLookup.names(unit.children())) {
        if (!lines.containsKey(child)) {
          problems.error(
              lines.get(unit.name()),
              "switch " + unit.name() + " lists switch " + child + ", which is not defined");
        }
      }
    }
    List<String> cyclic = problems.refused() ? List.of() : SwitchTree.cyclic(units);
    if (!cyclic.isEmpty()) {
      problems.error(
          lines.get(cyclic.get(0)),
          "a switch is its own descendant; check the children of " + HostList.of(cyclic));
    }
  }

  /** Checks the units against the nodes of slurm.conf. */
  void check(NodeLookup nodes) {
    long base = definition.blockSizes().isEmpty() ? 0 : definition.blockSizes().get(0);
    for (TopologyUnit unit : units) {
      ConfLine line = lines.get(unit.name());
      List<String> unknown =
          Stream.concat(
                  Stream.ofNullable(unit.nodes()), unit.regions().stream().map(TorusRegion::nodes))
              .flatMap(list -> NodeLookup.names(list).stream())
              .filter(name -> nodes.indexOf(name) < 0)
              .toList();
      if (!unknown.isEmpty()) {
        problems.warning(
            line,
            kind()
                + " "
                + unit.name()
                + " lists nodes that slurm.conf does not define: "
                + HostList.of(unknown));
      }
      // Unknown names count, because dynamic nodes may have them.
      int size = nodes.bits(unit.nodes()).cardinality() + unknown.size();
      base = base == 0 ? size - unknown.size() : base;
      if (is(Topology.RING) && size - unknown.size() > RingLayout.MAX_SIZE) {
        problems.error(
            line,
            "ring " + unit.name() + " has more than " + RingLayout.MAX_SIZE + " nodes; split it");
      }
      if (is(Topology.BLOCK) && size < base && !Behaviour.TOPOLOGY_UNITS_MAY_BE_EMPTY.in(release)) {
        problems.error(
            line, "block " + unit.name() + " has fewer nodes than the base block size, " + base);
      }
    }
    if (is(Topology.BLOCK)
        && base == 0
        && !units.isEmpty()
        && units.stream().allMatch(unit -> unit.nodes() == null)) {
      problems.error(start, "no block has nodes; add some, or set the block sizes");
    }
  }
}
