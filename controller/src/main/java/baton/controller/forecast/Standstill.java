package baton.controller.forecast;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.PoweredNodes;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The end of a {@link Rehearsal} in which nothing is left to happen. The real cluster may still
 * move on, in ways that a rehearsal does not play.
 *
 * @param before the state that the rehearsal began with
 */
record Standstill(ClusterState before, ClusterState after, Instant time) {

  /** True if a job that waits in {@code after} would really wait until somebody acts. */
  boolean holds(Job job) {
    List<Job> parts = HetGroups.isComponent(job) ? HetGroups.withOthers(after, job) : List.of(job);
    boolean awaitsJobs =
        parts.stream().anyMatch(part -> Dependencies.standing(part) != Dependencies.Status.MET);
    // all jobs have succeeded, so those under afternotok are stuck in this future alone
    if (awaitsJobs && !stuckJobs(before).containsAll(stuckJobs(after))) {
      return false;
    }
    Collection<Job> concerned = awaitsJobs ? after.pendingJobs() : parts;
    return after.jobs().values().stream().noneMatch(JobLifecycle::isCompleting)
        // idle nodes that power down make room for others
        && !new PoweredNodes(after).isLimited()
        && concerned.stream().noneMatch(this::mayBeFreed);
  }

  private boolean mayBeFreed(Job job) {
    boolean awaitsOutsiders =
        job.request().licenses() != null
            && after.facts().remoteLicenses().stream().anyMatch(one -> one.deficit() > 0);
    return awaitsOutsiders || GradualLimits.awaitsDecay(after, job, time);
  }

  private static Set<JobId> stuckJobs(ClusterState state) {
    return state.pendingJobs().stream()
        .filter(Rehearsal::isStuck)
        .map(Job::id)
        .collect(Collectors.toSet());
  }
}
