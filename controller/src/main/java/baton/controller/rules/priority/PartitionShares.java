package baton.controller.rules.priority;

import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.tres.JobTres;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongToDoubleFunction;

/**
 * How much of what its partition has a job asks for or holds, of each trackable resource. Whole
 * numbers are compared, as slurmctld does. Counts a partition when it is first asked about. Not for
 * sharing.
 */
final class PartitionShares {
  private final ClusterState state;
  private final Map<PartitionName, JobTres> counted = new HashMap<>();

  PartitionShares(ClusterState state) {
    this.state = state;
  }

  /**
   * The shares by the resources' numbers.
   *
   * @param partition where it would run; null if that is gone
   * @param raw whether amounts count as they are
   */
  LongToDoubleFunction of(JobTres job, Partition partition, boolean raw) {
    if (raw) {
      return id -> whole(job, id);
    }
    if (partition == null) {
      return id -> 0;
    }
    JobTres there =
        counted.computeIfAbsent(partition.name(), name -> JobTres.ofPartition(state, partition));
    return id -> whole(there, id) == 0 ? 0 : (double) whole(job, id) / whole(there, id);
  }

  private static long whole(JobTres tres, long id) {
    return (long) tres.of(id);
  }
}
