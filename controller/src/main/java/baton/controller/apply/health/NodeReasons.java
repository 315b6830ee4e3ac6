package baton.controller.apply.health;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.TemporaryDrain;
import baton.controller.rules.setting.StorageSettings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.List;

/**
 * What becomes of the reason that a node was given. In slurmctld it is the accounting storage that
 * takes it away when the node is up again; from 23.11 to 25.11 that does nothing where none is
 * configured.
 */
public final class NodeReasons {
  private NodeReasons() {}

  /** True if a node keeps its reason, and whose it is, until a job runs there. */
  public static boolean areKept(ClusterConfig config) {
    return StorageSettings.IS_NONE.in(config)
        && Behaviour.NODES_KEEP_REASONS.in(EmulatedRelease.of(config));
  }

  /** Of a node that is up again. */
  public static Node.Builder up(Change change, Node.Builder next) {
    return areKept(change.config()) && !isTemporary(change, next.build()) ? next : cleared(next);
  }

  /** Appends a reason to those that the node has. */
  public static Node.Builder added(Change change, Node.Builder next, String more) {
    String known = next.build().reason();
    if (known == null) {
      next.reason(more);
    } else if (!known.contains(" : " + more)
        || !change.follows(NodeRule.REBOOT_NOTES_ARE_NOT_REPEATED)) {
      next.reason(known + " : " + more);
    }
    return next.reasonTime(change.now()).reasonUid(change.config().slurmUserUid());
  }

  /** Of nodes that a job starts on. */
  public static void busy(Change change, List<NodeName> nodes) {
    for (NodeName name : nodes) {
      Node node = change.node(name);
      if (hasReasonOrAuthor(node)) {
        change.put(cleared(node.toBuilder()).build());
      }
    }
  }

  /** sinfo shows the author even if the reason is gone, as after a cancelled reboot. */
  public static boolean hasReasonOrAuthor(Node node) {
    return node.reason() != null || node.reasonUid().value() != NoVal.NO_VAL;
  }

  static boolean isTemporary(Change change, Node node) {
    return change.follows(NodeRule.TEMPORARY_DRAINS_HIDE_NO_FAULT)
        && TemporaryDrain.isAnyReasonOf(node);
  }

  private static Node.Builder cleared(Node.Builder next) {
    return next.reason(null).reasonTime(null).reasonUid(Uid.of(NoVal.NO_VAL));
  }
}
