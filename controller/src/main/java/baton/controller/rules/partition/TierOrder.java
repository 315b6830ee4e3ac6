package baton.controller.rules.partition;

import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import java.util.Comparator;

/** The order in which a job tries its partitions: the highest PriorityTier first. */
public final class TierOrder {
  /** Null stands for a partition that is gone, which counts as tier 0. */
  public static final Comparator<Partition> PARTITIONS =
      Comparator.comparingInt(partition -> partition == null ? 0 : -partition.priorityTier());

  private TierOrder() {}

  public static Comparator<PartitionName> names(ClusterState state) {
    return Comparator.comparing(name -> state.partitions().get(name).orElse(null), PARTITIONS);
  }
}
