package baton.controller.dispatch.node;

import baton.controller.model.EffectId;
import baton.controller.model.NodeName;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** One effect to nodes, as {@link NodeEffects} knows it. For the dispatcher's thread alone. */
final class NodeEffect {
  /** What several nodes may answer to the same effect, told in one entry. */
  record NodeResponse(EffectId id, long code) {}

  /** What one node owes of it. */
  static final class Share {
    boolean underWay;
    boolean heard;

    /** Whether something was sent that nobody waits for any more, or by another leader. */
    boolean mayComeLate;

    long dueNanos;
    int failures;

    /** Whether the node has obeyed, where the job is to be aborted. */
    final AbortConfirmation confirmation;

    Share(AbortConfirmation confirmation) {
      this.confirmation = confirmation;
    }

    void backOff(long now) {
      dueNanos = now + BackOff.nanos(failures);
      failures++;
    }

    /** True after a failed attempt, or if an earlier leader may have made one. */
    boolean wasTried() {
      return mayComeLate || failures > 0;
    }
  }

  final EffectId id;
  final Map<NodeName, Share> shares = new HashMap<>();
  long dueNanos;

  /** Whether it was last put off because its job's launch had no answer. */
  boolean awaitsLaunch;

  NodeEffect(EffectId id) {
    this.id = id;
  }

  boolean mayComeLate(Collection<NodeName> nodes) {
    return nodes.stream().anyMatch(node -> shares.get(node).mayComeLate);
  }

  /** Whether a node is to be told something again; then the effect is due when the first is. */
  boolean isDueAgain() {
    boolean any = false;
    for (Share share : shares.values()) {
      if (!share.underWay && (!any || share.dueNanos - dueNanos < 0)) {
        any = true;
        dueNanos = share.dueNanos;
      }
    }
    return any;
  }

  /** Makes those of these nodes due that could not be reached; false if there is none. */
  boolean retry(Set<NodeName> nodes, long now) {
    boolean any = false;
    for (NodeName node : nodes.size() < shares.size() ? nodes : shares.keySet()) {
      Share share = shares.get(node);
      if (share != null && !share.underWay && share.failures > 0 && nodes.contains(node)) {
        share.dueNanos = now;
        any = true;
      }
    }
    return any;
  }
}
