package baton.controller.web.cluster;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.query.Visibility;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts of the pending and running jobs in one state. They are grouped by all that decides who may
 * see a job, so a viewer costs one check for each group instead of one for each job. Immutable.
 */
final class JobCensus {
  private record Key(
      Uid user, String account, String mcsLabel, List<PartitionName> asked, PartitionName in) {}

  /**
   * Jobs that the same users may see.
   *
   * @param example any one of them
   * @param partitions where they run, or all in which they wait
   */
  record Group(Job example, List<PartitionName> partitions, QueueSummary counts) {
    private Group plus(Group other) {
      return new Group(example, partitions, counts.plus(other.counts));
    }
  }

  private final List<Group> groups = new ArrayList<>();

  JobCensus(ClusterState state, Instant now) {
    Map<Key, Group> pending = new HashMap<>();
    Map<Key, Group> running = new HashMap<>();
    for (Job job : state.jobs().values()) {
      if (JobLifecycle.isPending(job)) {
        QueueSummary counts = new QueueSummary(0, JobArrays.jobCount(job), waitingSince(job, now));
        pending.merge(key(job), new Group(job, askedFor(job), counts), Group::plus);
      } else if (JobLifecycle.isActive(job)) {
        Group one = new Group(job, List.of(job.partition()), new QueueSummary(1, 0, null));
        running.merge(key(job), one, Group::plus);
      }
    }
    groups.addAll(pending.values());
    groups.addAll(running.values());
  }

  List<Group> shownBy(Visibility visibility) {
    return groups.stream().filter(group -> visibility.shows(group.example())).toList();
  }

  private static Key key(Job job) {
    JobRequest request = job.request();
    return new Key(
        request.userId(),
        request.account(),
        request.mcsLabel(),
        request.partitions(),
        job.partition());
  }

  private static List<PartitionName> askedFor(Job job) {
    List<PartitionName> asked = job.request().partitions();
    return asked.size() > 1 ? asked : List.of(job.partition());
  }

  /** Held jobs and those before their begin time do not wait for the cluster. */
  private static Long waitingSince(Job job, Instant now) {
    Instant eligible = job.eligibleTime();
    boolean waits = job.priority() != 0 && eligible != null && !eligible.isAfter(now);
    return waits ? eligible.getEpochSecond() : null;
  }
}
