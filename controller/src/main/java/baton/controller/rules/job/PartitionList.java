package baton.controller.rules.job;

import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import java.util.List;

/**
 * Whether a job counts as having several partitions. Closed or deleted ones may leave it with one,
 * but slurmctld keeps the list until it reads the job's partitions again.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c and read_config.c.
 */
public final class PartitionList {
  private PartitionList() {}

  public static boolean existsFor(Job job) {
    return job.request().partitions().size() > 1 || hasOneLeft(job);
  }

  public static boolean hasOneLeft(Job job) {
    return job.triedPartitions().size() == 1;
  }

  /**
   * Stores what is left of a job's list, in the order of trial. One name still counts as a list.
   */
  public static Job.Builder keep(Job.Builder job, List<PartitionName> left) {
    return job.triedPartitions(left);
  }

  /** From now on, only the request says whether the job has a list, and in which order. */
  public static Job.Builder forget(Job.Builder job) {
    return job.triedPartitions(List.of());
  }
}
