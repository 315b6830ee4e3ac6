package baton.shadow.compare.estimate;

import baton.controller.lifecycle.Settings;
import baton.controller.lifecycle.job.JobArrays;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.protocol.type.JobId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The waiting jobs that slurmctld's backfill scheduler certainly examines. It stops at a number of
 * jobs or after some time, and does not save where. Baton examines the whole queue.
 */
public final class BackfillReach {
  /** No cycle runs out of time before so many jobs. */
  private static final int CERTAIN_DEPTH = 100;

  /** The default of bf_max_job_array_resv: each of so many tasks counts as a job. */
  private static final int TASKS_OF_AN_ARRAY = 20;

  private static final List<String> DEPTHS =
      List.of(
          "bf_max_job_test",
          "bf_max_job_part",
          "bf_max_job_user",
          "bf_max_job_user_part",
          "bf_max_job_assoc");

  private BackfillReach() {}

  /** The ids of these jobs. */
  public static Set<JobId> of(ClusterState state) {
    double left = CERTAIN_DEPTH;
    for (String name : DEPTHS) {
      double depth = Settings.number(state.config(), "SchedulerParameters", name, 0);
      left = depth > 0 ? Math.min(left, depth) : left;
    }
    List<Job> queue =
        state.pendingJobs().stream()
            .sorted(
                Comparator.comparingLong((Job job) -> tier(state, job))
                    .thenComparingLong(Job::priority)
                    .reversed()
                    .thenComparing(Job::id))
            .toList();
    Set<JobId> reached = new HashSet<>();
    for (Job job : queue) {
      if (left <= 0) {
        break;
      }
      reached.add(job.id());
      left -=
          (JobArrays.isUnsplit(job) ? TASKS_OF_AN_ARRAY : 1)
              * Math.max(1, job.request().partitions().size());
    }
    return reached;
  }

  private static long tier(ClusterState state, Job job) {
    return job.request().partitions().stream()
        .flatMap(name -> state.partitions().get(name).stream())
        .mapToLong(Partition::priorityTier)
        .max()
        .orElse(0);
  }
}
