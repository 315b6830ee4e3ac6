package baton.controller.rules.partition;

import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.PartitionFlag;

/** The partition of those who name none. */
public final class DefaultPartition {

  private DefaultPartition() {}

  /** The partition; null if there is none. */
  public static Partition among(SortedTable<PartitionName, Partition> partitions) {
    return partitions.values().stream()
        .filter(one -> PartitionFlag.DEFAULT.isIn(one.flags()))
        .findFirst()
        .orElse(null);
  }
}
