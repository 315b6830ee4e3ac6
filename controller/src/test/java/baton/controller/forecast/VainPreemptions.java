package baton.controller.forecast;

import baton.controller.command.JobStart;
import baton.controller.command.Preemption;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.queue.JobQueue;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Fails if a job still waits when its victims have gone. As in slurmctld, a job in front of it may
 * take the room, for example because a victim has also freed a license.
 */
final class VainPreemptions implements TimedCluster.Observer {
  private final Set<JobId> preemptors = new HashSet<>();
  private Instant lastPlan;

  @Override
  public void planned(ClusterState before, Plan plan, ClusterState after, Instant now) {
    if (!plan.replacements().isEmpty()) {
      preemptors.clear();
    }
    if (!preemptors.isEmpty()) {
      List<JobId> started = plan.starts().stream().map(JobStart::jobId).toList();
      JobQueue.of(before, before.pendingJobs(), now, new Failures()).stream()
          .map(JobQueue.Entry::job)
          .dropWhile(job -> !started.contains(job.id()) && !arrives(job, now))
          .map(Job::id)
          .forEach(preemptors::remove);
    }
    for (Preemption preemption : plan.preemptions()) {
      if (!preemption.victims().isEmpty()) {
        preemption.starts().stream().map(JobStart::jobId).forEach(preemptors::add);
      }
    }
    lastPlan = now;
  }

  private boolean arrives(Job job, Instant now) {
    return now.equals(job.request().beginTime()) && !now.equals(lastPlan);
  }

  @Override
  public void rests(ClusterState state, Instant now) {
    if (state.jobs().values().stream()
            .noneMatch(job -> PreemptionPolicy.of(state).isLeaving(job, now))
        && !preemptors.isEmpty()) {
      throw new AssertionError("victims in vain for jobs " + preemptors);
    }
  }
}
