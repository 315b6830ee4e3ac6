package baton.controller.forecast;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.PoweredNodes;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The end of a {@link Rehearsal} in which nothing is left to happen. The real cluster may still
 * move on, in ways that a rehearsal does not play.
 *
 * @param before the state that the rehearsal began with
 * @param work when it is spent, nothing counts as final
 */
record Standstill(ClusterState before, ClusterState after, Instant time, Work work) {

  private record Namesakes(Uid user, String name) {}

  /** True if a job that waits in {@code after} would really wait until somebody acts. */
  boolean holds(Job job) {
    return after.jobs().values().stream().noneMatch(JobLifecycle::isCompleting)
        // idle nodes that power down make room for others
        && !new PoweredNodes(after).isLimited()
        && withAwaited(job).stream().noneMatch(one -> work.isSpent() || mayBeFreed(one));
  }

  /** The job, and the pending jobs that it waits for, directly or through others. */
  private List<Job> withAwaited(Job job) {
    Map<JobId, List<Job>> byWhole =
        after.pendingJobs().stream().collect(Collectors.groupingBy(Standstill::whole));
    Set<JobId> seen = new HashSet<>(Set.of(whole(job)));
    List<Job> found = new ArrayList<>(byWhole.get(whole(job)));
    Set<Namesakes> listed = new HashSet<>();
    for (int i = 0; i < found.size(); i++) {
      awaited(found.get(i), listed).stream()
          .flatMap(id -> after.jobs().get(id).stream())
          .map(Standstill::whole)
          .filter(seen::add)
          .forEach(id -> found.addAll(byWhole.getOrDefault(id, List.of())));
    }
    return found;
  }

  /** Singletons of one name all await each other, so they are listed once. */
  private List<JobId> awaited(Job job, Set<Namesakes> listed) {
    Namesakes namesakes = new Namesakes(job.request().userId(), job.request().name());
    List<JobId> ids = new ArrayList<>();
    for (DependencyTerm term : DependencyExpression.of(job.request().dependency()).terms()) {
      if (term.kind() != DependencyTerm.Kind.SINGLETON) {
        ids.add(JobId.of(term.jobId()));
      } else if (listed.add(namesakes)) {
        after.index().named().of(namesakes.user(), namesakes.name()).forEach(ids::add);
      }
    }
    work.lookedUp(ids.size());
    return ids;
  }

  /** Tasks and components are taken together. */
  private static JobId whole(Job job) {
    if (JobArrays.isPart(job)) {
      return job.arrayJobId();
    }
    return HetGroups.isComponent(job) ? HetGroups.leaderOf(job) : job.id();
  }

  private boolean mayBeFreed(Job job) {
    boolean awaitsOutsiders =
        job.request().licenses() != null
            && after.facts().remoteLicenses().stream().anyMatch(one -> one.deficit() > 0);
    // all jobs have succeeded, so one under afternotok is stuck in this future alone
    boolean gotStuck =
        Dependencies.isHeldOrHopeless(job)
            && before.jobs().get(job.id()).filter(Dependencies::isHeldOrHopeless).isEmpty();
    return awaitsOutsiders || gotStuck || GradualLimits.awaitsDecayOrReset(after, job, time);
  }
}
