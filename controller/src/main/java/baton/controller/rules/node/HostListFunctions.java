package baton.controller.rules.node;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeOrder;
import baton.controller.model.TopologyIndex;
import baton.controller.rules.topology.TopologyFunctions;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Functions among the names of a host list. {@code feature{gpu}} stands for the nodes that have
 * this feature. {@link TopologyFunctions} has the others.
 *
 * <p>Source: 24.11-26.05 src/common/node_conf.c.
 */
public final class HostListFunctions {
  private static final String FEATURE = "feature{";

  private HostListFunctions() {}

  /** True if the list, which may be null, has a function of any kind. */
  public static boolean areIn(String list) {
    return list != null && list.contains("{");
  }

  /**
   * The list with nodes in the place of each function. Unknown functions stay in it, and a text
   * that has no function or is no list is returned as it is.
   */
  public static String resolved(String list, ClusterState state) {
    return resolved(list, state.nodes().values(), state.groups().topologies(), state.order());
  }

  /** The same for a state that is still being put together. */
  public static String resolved(
      String list, Collection<Node> nodes, TopologyIndex topologies, NodeOrder order) {
    if (!areIn(list)) {
      return list;
    }
    TopologyFunctions units = new TopologyFunctions(topologies.all().get(0), order);
    List<String> names = new ArrayList<>();
    Set<String> features = new HashSet<>();
    try {
      for (String term : HostList.parse(list)) {
        if (term.startsWith(FEATURE) && term.endsWith("}")) {
          features.add(term.substring(FEATURE.length(), term.length() - 1));
        } else if (!units.add(term)) {
          names.add(term);
        }
      }
    } catch (HostListException notAList) {
      return list;
    }
    names.addAll(units.nodes());
    nodes.stream()
        .filter(node -> hasAny(node, features))
        .forEach(node -> names.add(node.name().value()));
    return HostList.of(names).unique().ranged();
  }

  private static boolean hasAny(Node node, Set<String> features) {
    return node.featuresAvailable() != null
        && Arrays.stream(node.featuresAvailable().split(",", -1)).anyMatch(features::contains);
  }
}
