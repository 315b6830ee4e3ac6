package baton.controller.rules.gang;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import java.time.Duration;
import java.time.Instant;

/** What PreemptMode=GANG means for a cluster, its partitions and its jobs. */
public final class Gang {
  private static final Duration UNLIMITED = Duration.ofDays(365);

  private Gang() {}

  /** Formats before 5 cannot store the rotation, so their clusters have no gang scheduling. */
  public static boolean isOn(ClusterState state) {
    return PreemptFlag.GANG.isIn(state.config().preemptMode())
        && state.facts().format().atLeast(Format.V5);
  }

  /** True for a job that gang scheduling may suspend and resume. */
  public static boolean manages(Job job) {
    return JobLifecycle.isRunningOrGangSuspended(job) && !HetGroups.isComponent(job);
  }

  /**
   * Marks a job from slurmctld, whose manual suspensions differ only by their priority of 0. A
   * completing job keeps its turn, because its processes may still run.
   */
  public static Job imported(ClusterConfig config, Job job) {
    if (!PreemptFlag.GANG.isIn(config.preemptMode()) || HetGroups.isComponent(job)) {
      return job;
    }
    if (JobLifecycle.isCompleting(job)) {
      return job.toBuilder().gangRole(GangRole.FILLER).build();
    }
    boolean waits = JobLifecycle.isSuspended(job) && job.priority() != 0;
    return waits ? job.toBuilder().gangRole(GangRole.WAITING).build() : job;
  }

  /** True if only an operator may resume the job, although it would otherwise take turns. */
  public static boolean isSuspendedManually(ClusterState state, Job job) {
    return isOn(state)
        && JobLifecycle.isSuspended(job)
        && !GangRole.isWaiting(job)
        && !HetGroups.isComponent(job);
  }

  /** How many of a partition's jobs may hold one core. */
  public static int rows(Partition partition) {
    return OverSubscribeFlag.jobCount(partition.maxShare());
  }

  /** When a job ends if it gets only its share of the time slices. */
  public static Instant latestEnd(
      ClusterState state, Partition partition, Instant start, Instant end) {
    if (!isOn(state)) {
      return end;
    }
    Duration limit = Duration.ofSeconds(end.getEpochSecond() - start.getEpochSecond());
    return limit.compareTo(UNLIMITED) < 0 ? end.plus(limit.multipliedBy(rows(partition) - 1)) : end;
  }

  /** When a job ends if it runs from now on; null if that is unknown. */
  public static Instant earliestEnd(Job job, Instant now) {
    return GangRole.isWaiting(job) && job.endTime() != null && job.suspendTime() != null
        ? job.endTime().plusSeconds(Duration.between(job.suspendTime(), now).toSeconds())
        : job.endTime();
  }
}
