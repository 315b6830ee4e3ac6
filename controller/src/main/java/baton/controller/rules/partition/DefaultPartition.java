package baton.controller.rules.partition;

import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.SortedTable;

/** The partition of those who name none. */
public final class DefaultPartition {
  private static final long DEFAULT = 0x1;

  private DefaultPartition() {}

  /** The partition; null if there is none. */
  public static Partition among(SortedTable<PartitionName, Partition> partitions) {
    return partitions.values().stream()
        .filter(one -> (one.flags() & DEFAULT) != 0)
        .findFirst()
        .orElse(null);
  }
}
