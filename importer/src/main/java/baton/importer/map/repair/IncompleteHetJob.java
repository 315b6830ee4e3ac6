package baton.importer.map.repair;

import baton.controller.model.Job;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A heterogeneous job of which an import leaves out some components. It must never start without
 * them, but work that has begun is not killed for their sake.
 *
 * @param id its leader's, which may be among the missing
 * @param rest the components that could be imported
 */
public record IncompleteHetJob(JobId id, List<Job> rest) {

  /** Those of the given leaders that have a component among the jobs. */
  public static List<IncompleteHetJob> among(Collection<Job> jobs, Set<JobId> leaders) {
    Map<JobId, List<Job>> rests =
        jobs.stream()
            .filter(job -> HetGroups.isComponent(job) && leaders.contains(job.hetJobId()))
            .collect(Collectors.groupingBy(Job::hetJobId, TreeMap::new, Collectors.toList()));
    return rests.entrySet().stream()
        .map(entry -> new IncompleteHetJob(entry.getKey(), entry.getValue()))
        .toList();
  }

  /**
   * The components that must be left out too. A hold would not do, because it can be released.
   * Without its leader a job loses its script or its client, and nothing would end the others.
   */
  public List<Job> unusable() {
    boolean goesOn = rest.stream().anyMatch(job -> HetGroups.isLeader(job) && hasBegun(job));
    return rest.stream()
        .filter(job -> goesOn ? JobLifecycle.isPending(job) : !JobLifecycle.isFinished(job))
        .toList();
  }

  /** A script is launched, and a client is told, only when all components are ready. */
  private boolean hasBegun(Job leader) {
    if (!JobLifecycle.isActive(leader)) {
      return JobLifecycle.isFinished(leader);
    }
    return leader.request().batch()
        ? leader.launchState() != LaunchState.NONE
        : rest.stream().noneMatch(JobLifecycle::isConfiguring);
  }

  /**
   * The other components, as a job that is never requeued. They name only each other, because
   * slurmctld ends a job that lacks a named component when it starts after a handback.
   */
  public List<Job> kept() {
    List<Job> unusable = unusable();
    List<Job> kept = rest.stream().filter(job -> !unusable.contains(job)).toList();
    String ids = kept.stream().map(job -> job.id().toString()).collect(Collectors.joining(","));
    return kept.stream()
        .map(job ->
            job.toBuilder()
                .hetJobIds(ids)
                .request(job.request().toBuilder().requeue(false).build())
                .build())
        .toList();
  }
}
