package baton.controller.rules.topology;

import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.topology.SwitchTree;
import baton.controller.model.topology.Topology;
import baton.protocol.type.BitString;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The host list functions {@code switch{s1}}, {@code block{b1}}, {@code switchwith{n1}} and {@code
 * blockwith{n1}}. They use the default topology, and either spelling works with any plugin.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/common/node_conf.c.
 */
public final class TopologyFunctions {
  private static final Pattern CALL = Pattern.compile("(?:switch|block)(with)?\\{([^}]+)}");

  private final NodeOrder order;
  private final List<BitString> leaves;
  private final Map<String, BitString> units = new HashMap<>();
  private final Set<String> namedUnits = new HashSet<>();
  private final BitSet namedNodes = new BitSet();

  public TopologyFunctions(Topology topology, NodeOrder order) {
    this.order = order;
    this.leaves = topology.leaves();
    if (topology instanceof SwitchTree tree) {
      tree.switches().forEach(one -> units.put(one.name(), one.nodes()));
    } else {
      for (int i = 0; i < leaves.size(); i++) {
        units.put(topology.definition().units().get(i).name(), leaves.get(i));
      }
    }
  }

  /** Notes a term of a host list; false if it is no such function, or its argument is unknown. */
  public boolean add(String term) {
    Matcher call = CALL.matcher(term);
    if (!call.matches()) {
      return false;
    }
    String argument = call.group(2);
    if (call.group(1) == null && units.containsKey(argument)) {
      namedUnits.add(argument);
      return true;
    }
    int node = call.group(1) == null ? -1 : order.indexOf(NodeName.of(argument));
    if (node >= 0) {
      namedNodes.set(node);
    }
    return node >= 0;
  }

  /** The nodes of all noted terms. Repeating a term costs nothing here. */
  public List<String> nodes() {
    BitString named = BitString.of(order.size(), namedNodes);
    return Stream.concat(
            leaves.stream().filter(named::intersects), namedUnits.stream().map(units::get))
        .reduce(named, BitString::or)
        .indices()
        .mapToObj(i -> order.names().get(i).value())
        .toList();
  }
}
