package baton.importer;

import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.collection.SortedTable;
import baton.protocol.type.JobId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a cluster was given of an import while slurmctld ran on: the rest of it tells what is
 * otherwise since.
 *
 * @param importId of all parts
 * @param parts that were taken
 * @param contents that are there
 * @param jobs with the names of their scripts and environments
 * @param steps of these jobs
 * @param groupMembers the users in each list of groups of partitions and reservations
 */
public record ImportAhead(
    long importId,
    int parts,
    Set<BlobId> contents,
    SortedTable<JobId, Job> jobs,
    SortedTable<StepKey, Step> steps,
    Map<String, List<Long>> groupMembers) {

  /**
   * Nothing yet.
   *
   * @param importId a number that no other import has
   */
  public static ImportAhead none(long importId) {
    return new ImportAhead(
        importId, 0, Set.of(), SortedTable.empty(), SortedTable.empty(), Map.of());
  }

  /** What was asked of a job that came with its script and environment; empty if it did not. */
  Optional<JobRequest> contentOf(Job job) {
    return jobs.get(job.id())
        .filter(was -> was.submitTime().equals(job.submitTime()))
        .map(Job::request)
        .filter(was -> was.script() != null && was.environment() != null);
  }

  /** The steps of a job. */
  Collection<Step> stepsOf(JobId job) {
    return ClusterState.stepsOf(steps, job);
  }
}
