package baton.shadow.compare;

import baton.controller.lifecycle.priority.Multifactor;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import java.time.Instant;

/**
 * Priorities of jobs that slurmctld has started and that still wait in a replay. slurmctld computes
 * theirs no more, so on a busy cluster every job that waits on both sides would overtake them.
 */
final class CurrentPriorities {
  private final ClusterState real;
  private final Instant now;
  private Multifactor factors;

  CurrentPriorities(ClusterState real, Instant now) {
    this.real = real;
    this.now = now;
  }

  /** The job with the priority that it would have if it still waited under slurmctld. */
  Job of(Job job) {
    if (!Multifactor.isConfigured(real.config()) || !Multifactor.weighs(job)) {
      return job;
    }
    if (factors == null) {
      factors = Multifactor.of(real);
    }
    // slurmctld may forget at the start since when a job has aged
    Job ageing =
        job.accrueTime() == null ? job.toBuilder().accrueTime(Track.eligible(job)).build() : job;
    Partition partition = real.partitions().get(job.partition()).orElse(null);
    return job.toBuilder().priority(factors.recalculated(ageing, partition, now)).build();
  }
}
