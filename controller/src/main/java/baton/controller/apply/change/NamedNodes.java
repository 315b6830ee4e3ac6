package baton.controller.apply.change;

import baton.controller.model.NodeName;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;

/** Lists of nodes as users write them. */
public final class NamedNodes {
  private NamedNodes() {}

  public static SlurmError known(Change change, String expression) {
    if (expression == null) {
      return null;
    }
    HostList list = hosts(expression);
    if (list == null) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    for (String host : list) {
      if (change.node(NodeName.of(host)) == null) {
        return SlurmError.ESLURM_INVALID_NODE_NAME;
      }
    }
    return null;
  }

  /** The hosts of an expression once each, in order; what is no expression is left as it is. */
  public static String normal(String expression) {
    HostList list = expression == null ? null : hosts(expression);
    return list == null ? expression : list.unique().ranged();
  }

  /** The hosts of an expression; null if it is none. */
  public static HostList hosts(String expression) {
    try {
      return HostList.parse(expression);
    } catch (HostListException notAHostList) {
      return null;
    }
  }
}
