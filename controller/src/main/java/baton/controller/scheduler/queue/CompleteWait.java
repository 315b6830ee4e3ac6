package baton.controller.scheduler.queue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.SchedulerParameters;
import java.time.Instant;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * CompleteWait: no job starts while one that has just ended is still completing. Its nodes then
 * become free together, which keeps allocations compact.
 *
 * <p>Source of the behaviour: src/slurmctld/job_scheduler.c, job_is_completing().
 */
public final class CompleteWait {
  private CompleteWait() {}

  /** Whether a job ended within CompleteWait, and is still completing. */
  public static boolean isRunning(ClusterState state, Instant now) {
    return awaitedJobs(state, now).findAny().isPresent();
  }

  /** When the wait for one of these jobs next expires; null if there is none. */
  public static Instant nextExpiry(ClusterState state, Instant now) {
    return awaitedJobs(state, now)
        .map(job -> job.endTime().plusSeconds(state.config().completeWaitSeconds() + 1L))
        .min(Comparator.naturalOrder())
        .orElse(null);
  }

  /** With reduce_completing_frag: the partitions that share a node with such a job's partition. */
  public static Set<PartitionName> pausedPartitions(ClusterState state, Instant now) {
    if (!SchedulerParameters.REDUCE_COMPLETING_FRAG.in(state.config()) || !isRunning(state, now)) {
      return Set.of();
    }
    Set<NodeName> nodes =
        awaitedJobs(state, now)
            .map(Job::partition)
            .distinct()
            .flatMap(name -> state.partitions().get(name).stream())
            .flatMap(partition -> partition.members().stream())
            .collect(Collectors.toSet());
    return state.partitions().values().stream()
        .filter(partition -> partition.members().stream().anyMatch(nodes::contains))
        .map(Partition::name)
        .collect(Collectors.toSet());
  }

  private static Stream<Job> awaitedJobs(ClusterState state, Instant now) {
    int seconds = state.config().completeWaitSeconds();
    if (seconds == 0) {
      return Stream.empty();
    }
    long since = now.getEpochSecond() - seconds;
    // each completing job has a pending kill or epilog, and those are far fewer than jobs
    return state.effects().values().stream()
        .filter(effect -> effect.jobId() != null)
        .flatMap(effect -> state.jobs().get(effect.jobId()).stream())
        .filter(JobLifecycle::isCompleting)
        .filter(job -> job.endTime() != null && job.endTime().getEpochSecond() >= since);
  }

  /** With reduce_completing_frag, plans go on outside the {@link #pausedPartitions}. */
  public static boolean holdsScheduler(ClusterState state, Instant now) {
    return !SchedulerParameters.REDUCE_COMPLETING_FRAG.in(state.config()) && isRunning(state, now);
  }
}
