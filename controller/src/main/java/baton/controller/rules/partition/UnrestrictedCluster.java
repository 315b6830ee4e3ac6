package baton.controller.rules.partition;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.EnforceFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PartitionStateFlag;
import baton.protocol.type.NoVal;
import java.util.Map;
import java.util.TreeMap;

/**
 * The cluster as {@code --test-only} sees it: who may use a partition, for how long and with how
 * much memory, and whether it is up, does not count. Only its size and its nodes do.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_scheduler.c, job_start_data().
 */
public final class UnrestrictedCluster {
  private static final int UP = PartitionStateFlag.SUBMIT.bit() | PartitionStateFlag.SCHEDULE.bit();

  private UnrestrictedCluster() {}

  public static ClusterState of(ClusterState state) {
    Map<PartitionName, Partition> open = new TreeMap<>();
    for (Partition partition : state.partitions().values()) {
      open.put(partition.name(), opened(partition));
    }
    // Only with this flag is a reservation for an account also for the accounts below it.
    int associations = state.config().accountingStorageEnforce() & EnforceFlag.ASSOCIATIONS.bit();
    return state.toBuilder()
        .partitions(SortedTable.copyOf(open))
        .config(
            state.config().toBuilder()
                .maxMemoryMiB(0)
                .enforcePartLimits(0)
                .accountingStorageEnforce(associations)
                .build())
        .build();
  }

  private static Partition opened(Partition partition) {
    return partition.toBuilder()
        .stateUp(PartitionStateFlag.SUBMIT.isIn(partition.stateUp()) ? UP : partition.stateUp())
        .flags(
            partition.flags()
                & ~(PartitionFlag.NO_ROOT.bit()
                    | PartitionFlag.ROOT_ONLY.bit()
                    | PartitionFlag.REQUIRES_RESERVATION.bit()))
        .allowGroups(null)
        .allowAccounts(null)
        .denyAccounts(null)
        .allowQos(null)
        .denyQos(null)
        .allocNodes(null)
        .maxMemoryMiB(0)
        .build();
  }

  /** A job that waits for nothing but nodes and licenses. */
  public static JobRequest freed(JobRequest request) {
    return request.toBuilder()
        .priorityAsked(NoVal.NO_VAL)
        .dependency(null)
        .prefer(null)
        .deadline(null)
        .build();
  }
}
