package baton.importer.map.device;

import baton.controller.model.ClusterConfig;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.gres.ChangedGres;
import baton.controller.rules.gres.GresInUse;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.job.JobLifecycle;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Shares that a dynamic node declared without a type. slurmctld saves them with the types of their
 * GPUs, but its jobs hold them without one. Baton would start nothing beside such a job.
 */
public final class UntypedShares {
  /** The names of the shares that jobs hold of each node, without a type and with one. */
  private final Map<NodeName, Set<String>> untyped = new HashMap<>();

  private final Map<NodeName, Set<String>> typed = new HashMap<>();

  public UntypedShares(Collection<Job> jobs) {
    jobs.stream()
        .filter(job -> !JobLifecycle.isCompleted(job))
        .flatMap(job -> job.allocation().stream())
        .flatMap(held -> held.nodes().stream())
        .forEach(this::note);
  }

  private void note(NodeAllocation share) {
    for (HeldGres held : share.gres()) {
      if (GresKind.isShare(held.name())) {
        (held.type() == null ? untyped : typed)
            .computeIfAbsent(share.node(), _ -> new HashSet<>())
            .add(held.name());
      }
    }
  }

  /** The dynamic node with its shares as its jobs hold them. */
  public Node asHeld(Node node, ClusterConfig config) {
    String text = node.definition().gres();
    for (NodeGres gres : node.gres()) {
      String name = gres.name();
      if (!gres.types().isEmpty()
          && untyped.getOrDefault(node.name(), Set.of()).contains(name)
          && !typed.getOrDefault(node.name(), Set.of()).contains(name)) {
        String others = ChangedGres.of(text, new ChangedGres.Kept(name, 0, true, null));
        text = ChangedGres.of(others, new ChangedGres.Kept(name, gres.count(), true, null));
      }
    }
    if (Objects.equals(text, node.definition().gres())) {
      return node;
    }
    Node plain =
        node.toBuilder().definition(node.definition().toBuilder().gres(text).build()).build();
    return plain.toBuilder()
        .gres(GresInventory.expected(config, plain, GresInUse.NOTHING).gres())
        .build();
  }
}
