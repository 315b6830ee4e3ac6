package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.partition.TierOrder;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.List;

/** In which order a job's partitions are named and tried where it does not matter otherwise. */
public final class PartitionOrder {
  private PartitionOrder() {}

  /** By PriorityTier, but before 24.05 first the one whose nodes could run the job. */
  public static List<PartitionName> of(Change change, JobRequest request) {
    if (request.partitions().size() < 2) {
      return request.partitions();
    }
    List<PartitionName> ordered = byTier(change, request.partitions());
    if (change.follows(JobRule.ONLY_TIERS_ORDER_PARTITIONS)
        && Behaviour.CHANGED_PARTITIONS_ARE_ORDERED.in(EmulatedRelease.of(change.config()))) {
      return ordered;
    }
    for (PartitionName name : ordered) {
      if (change.feasibility().check(request, change.partition(name)) == null) {
        ordered.remove(name);
        ordered.add(0, name);
        break;
      }
    }
    return ordered;
  }

  public static List<PartitionName> byTier(Change change, List<PartitionName> names) {
    List<PartitionName> ordered = new ArrayList<>(names);
    ordered.sort(TierOrder.names(change.state()));
    return ordered;
  }
}
