package baton.controller.rules.node;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.rules.SelectPlugin;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/** Nodes as host lists and as bits of the node table. */
public final class NodeLists {
  private NodeLists() {}

  /** The nodes as Slurm writes them; null for none. */
  public static String text(NodeOrder order, Collection<NodeName> nodes) {
    return nodes.isEmpty() ? null : list(order, nodes).sorted().ranged();
  }

  /**
   * The nodes in table order, for a list that stands beside numbers of each; null for none. Slurm's
   * written order is another for a few names: {@code n1,n2-ib,n3} is written {@code n[1,3],n2-ib}.
   */
  public static String counted(NodeOrder order, Collection<NodeName> nodes) {
    return nodes.isEmpty() ? null : list(order, nodes).ranged();
  }

  /** A job's nodes; null for none. cons_tres lists them in table order, until a resize. */
  public static String ofJob(ClusterState state, Job job, Collection<NodeName> nodes) {
    boolean sorted =
        !state.facts().format().atLeast(Format.V5)
            || job.resizeTime() != null
            || SelectPlugin.isLinear(state.config());
    return sorted ? text(state.order(), nodes) : counted(state.order(), nodes);
  }

  private static HostList list(NodeOrder order, Collection<NodeName> nodes) {
    List<String> names = new ArrayList<>(nodes.size());
    bits(order, nodes).indices().forEach(index -> names.add(order.names().get(index).value()));
    return HostList.of(names);
  }

  /** The nodes as bits; those that the table does not have are left out. */
  public static BitString bits(NodeOrder order, Collection<NodeName> nodes) {
    BitSet set = new BitSet(order.size());
    for (NodeName node : nodes) {
      int index = order.indexOf(node);
      if (index >= 0) {
        set.set(index);
      }
    }
    return BitString.of(order.size(), set);
  }

  /** The bits of a host list; null for no list, or for one that cannot be read. */
  public static BitString bits(NodeOrder order, String list) {
    if (list == null) {
      return null;
    }
    try {
      List<NodeName> names = new ArrayList<>();
      HostList.parse(list).forEach(name -> names.add(NodeName.of(name)));
      return bits(order, names);
    } catch (HostListException | IllegalArgumentException notAList) {
      return null;
    }
  }
}
