package baton.controller.conf.topology;

import baton.controller.conf.text.ConfKey;
import baton.controller.conf.text.ConfNumber;
import baton.controller.model.flag.Words;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyUnit;
import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblems;
import baton.protocol.conf.ConfReader;
import baton.protocol.conf.ConfText;
import baton.protocol.conf.KeyValue;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The statements of topology.conf. TopologyPlugin decides which keys it may have. */
final class TopologyConf implements ConfReader.Sink {
  private static final int MAX_SWITCH_NAME = 64;
  private static final Pattern LEVEL_RANGE = Pattern.compile("(1[0-5]|[0-9])(?:-(1[0-5]|[0-9]))?");

  private final TopologySource source;
  private final ConfProblems problems;
  private final String plugin;
  private final boolean hasSizes;

  TopologyConf(TopologySource source, Release release, ConfProblems problems) {
    this.source = source;
    this.problems = problems;
    this.plugin = source.definition().plugin();
    this.hasSizes = Behaviour.BLOCKS_HAVE_SIZES.in(release);
  }

  @Override
  public String clusterName() {
    return null;
  }

  @Override
  public void take(ConfLine line) {
    String sizesKey = hasSizes ? "BlockSizes" : "BlockLevels";
    List<String> keys =
        switch (plugin) {
          case Topology.TREE -> List.of("SwitchName", "Nodes", "Switches", "LinkSpeed");
          case Topology.RING -> List.of("RingName", "Nodes");
          default -> List.of("BlockName", "Nodes", sizesKey);
        };
    Optional<String> lookalike = ConfText.lookalike(line.text());
    if (lookalike.isPresent()) {
      problems.error(line, "the line has " + lookalike.get() + "; retype it");
      return;
    }
    Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    String rest = line.text();
    while (!rest.isBlank()) {
      KeyValue pair = KeyValue.scan(rest, 0);
      if (pair == null) {
        problems.error(line, "not a Key=Value: \"" + rest.strip() + "\"");
        return;
      }
      if (keys.stream().noneMatch(pair.key()::equalsIgnoreCase)) {
        problems.error(
            line,
            "unknown key " + pair.key() + "; this TopologyPlugin takes " + String.join(", ", keys));
        return;
      }
      values.put(pair.key(), pair.value());
      if (!values.containsKey(keys.get(0)) && !pair.key().equalsIgnoreCase(sizesKey)) {
        problems.error(line, "the line must begin with " + keys.get(0) + "=");
        return;
      }
      rest = rest.substring(pair.end());
    }
    if (values.containsKey("SwitchName")) {
      addSwitch(line, values);
    } else if (values.containsKey(keys.get(0))) {
      source.add(
          line,
          TopologyUnit.builder().name(values.get(keys.get(0))).nodes(values.get("Nodes")).build());
    }
    if (values.containsKey("BlockSizes")) {
      source.blockSizes(line, Words.of(values.get("BlockSizes")));
    } else if (values.containsKey("BlockLevels")) {
      blockLevels(line, values.get("BlockLevels"));
    }
  }

  private void addSwitch(ConfLine line, Map<String, String> values) {
    String name = values.get("SwitchName");
    ConfNumber.Parsed speed =
        ConfNumber.parse(ConfKey.Type.U32, "LinkSpeed", values.getOrDefault("LinkSpeed", "1"));
    if (speed.fault() != null) {
      problems.error(line, speed.fault());
    } else if (name.length() > MAX_SWITCH_NAME) {
      problems.error(line, "SwitchName is longer than " + MAX_SWITCH_NAME + " characters");
    } else if (values.containsKey("Nodes") && values.containsKey("Switches")) {
      problems.error(
          line, "switch " + name + " has both Nodes= and Switches=; give the nodes a leaf switch");
    } else {
      source.add(
          line,
          TopologyUnit.builder()
              .name(name)
              .nodes(values.get("Nodes"))
              .children(values.get("Switches"))
              .linkSpeed(speed.value())
              .build());
    }
  }

  private void blockLevels(ConfLine line, String text) {
    int levels = 0;
    for (String item : Words.of(text)) {
      Matcher range = LEVEL_RANGE.matcher(item);
      if (!range.matches()) {
        problems.error(line, "BlockLevels=" + text + " must list levels from 0 to 15, as in 0,2-4");
        return;
      }
      int last = Integer.parseInt(range.group(range.group(2) == null ? 1 : 2));
      for (int level = Integer.parseInt(range.group(1)); level <= last; level++) {
        levels |= 1 << level;
      }
    }
    source.blockLevels(levels);
  }
}
