package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What is owed to some nodes while a command is applied: one look at each effect, however many
 * nodes are asked for. Not for sharing.
 */
final class EffectsByNode {
  private final Change change;
  private final Set<NodeName> nodes;
  private final Map<NodeName, List<EffectId>> found = new HashMap<>();

  /** The first that was not looked at yet. */
  private EffectId next = EffectId.of(0);

  EffectsByNode(Change change, Collection<NodeName> nodes) {
    this.change = change;
    this.nodes = new HashSet<>(nodes);
  }

  /** What one of the nodes is owed now, oldest first. */
  List<Effect> to(NodeName name) {
    // to end a job on one node makes effects to others
    change.effects().from(next).values().forEach(this::add);
    next = change.facts().nextEffectId();
    List<Effect> owed = new ArrayList<>();
    for (EffectId id : found.getOrDefault(name, List.of())) {
      Effect effect = change.effect(id);
      if (effect != null && effect.nodes().contains(name)) {
        owed.add(effect);
      }
    }
    return owed;
  }

  private void add(Effect effect) {
    for (NodeName name : effect.nodes()) {
      if (nodes.contains(name)) {
        found.computeIfAbsent(name, key -> new ArrayList<>()).add(effect.id());
      }
    }
  }
}
