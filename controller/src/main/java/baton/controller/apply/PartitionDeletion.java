package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.Reply;
import baton.controller.command.DeletePartition;
import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.partition.TierOrder;
import baton.protocol.error.SlurmError;
import java.util.List;

/**
 * Deletes a partition that no job or reservation needs. Jobs that have another one lose it from
 * their lists. Those that ended in it move to another, where a requeue can run them.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/partition_mgr.c and job_mgr.c.
 */
final class PartitionDeletion {
  private PartitionDeletion() {}

  static Reply delete(Change change, DeletePartition command) {
    if (!change.access(command.caller()).may(Permission.ADMINISTER_CLUSTER)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    PartitionName name = command.name();
    if (change.partition(name) == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_PARTITION_NAME);
    }
    List<Job> jobs = change.jobs().values().stream().filter(job -> names(job, name)).toList();
    if (jobs.stream().anyMatch(job -> !isOver(change, job) && !canLeave(change, job, name))
        || change.reservations().values().stream().anyMatch(one -> name.equals(one.partition()))) {
      return Reply.rejected(SlurmError.ESLURM_PARTITION_IN_USE);
    }
    change.each(
        "removing a partition from job",
        jobs.stream().filter(job -> canLeave(change, job, name)).toList(),
        Job::id,
        job -> change.put(without(change, job, name)));
    change.removePartition(name);
    return Reply.ACCEPTED;
  }

  private static boolean names(Job job, PartitionName name) {
    return job.partition().equals(name) || job.request().partitions().contains(name);
  }

  private static boolean isOver(Change change, Job job) {
    return change.follows(ClusterRule.ENDED_JOBS_USE_NO_PARTITION)
        ? JobLifecycle.isFinished(job)
        : JobLifecycle.isCompleted(job);
  }

  /** A reconfiguration may have removed the job's other partitions. */
  private static boolean canLeave(Change change, Job job, PartitionName name) {
    return change.follows(ClusterRule.DELETED_PARTITIONS_LEAVE_LISTS)
        && (!job.partition().equals(name) || isOver(change, job))
        && others(job.request().partitions(), name).stream()
            .anyMatch(other -> change.partition(other) != null);
  }

  private static Job.Builder without(Change change, Job job, PartitionName name) {
    List<PartitionName> left = others(job.request().partitions(), name);
    PartitionName current =
        job.partition().equals(name)
            ? others(TierOrder.tried(job), name).stream()
                .filter(other -> change.partition(other) != null)
                .findFirst()
                .orElseThrow()
            : job.partition();
    return PartitionList.keep(job.toBuilder(), others(TierOrder.tried(job), name))
        .partition(current)
        .request(job.request().toBuilder().partitions(left).build());
  }

  private static List<PartitionName> others(List<PartitionName> names, PartitionName name) {
    return names.stream().filter(other -> !other.equals(name)).toList();
  }
}
