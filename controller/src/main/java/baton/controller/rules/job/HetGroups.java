package baton.controller.rules.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Which jobs are the components of one heterogeneous job. */
public final class HetGroups {
  private HetGroups() {}

  /** True for a component, the leader included. */
  public static boolean isComponent(Job job) {
    return job.hetJobId() != null && job.hetJobId().value() != 0;
  }

  /** The leader's id; 0 for a job that is no component. */
  public static JobId leaderOf(Job job) {
    return isComponent(job) ? job.hetJobId() : JobId.of(0);
  }

  /** True for the leader of a heterogeneous job. */
  public static boolean isLeader(Job job) {
    return isComponent(job) && job.hetJobId().equals(job.id());
  }

  /** True for a component other than the leader. */
  public static boolean isFollower(Job job) {
    return isComponent(job) && !isLeader(job);
  }

  /** True if two jobs are components of one. */
  public static boolean areTogether(Job one, Job other) {
    return isComponent(one) && one.hetJobId().equals(other.hetJobId());
  }

  /** The job and, if it leads a heterogeneous one, its other components, in order. */
  public static List<Job> of(ClusterState state, Job leader) {
    if (!isLeader(leader)) {
      return List.of(leader);
    }
    List<Job> found = new ArrayList<>();
    // components were accepted together, right after their leader
    for (JobId id = leader.id(); id != null; id = next(state, leader, id)) {
      found.add(state.jobs().require(id));
    }
    if (found.size() < size(leader)) {
      found.clear();
      for (Job job : state.jobs().values()) {
        if (leader.id().equals(job.hetJobId())) {
          found.add(job);
        }
      }
    }
    found.sort(Comparator.comparingLong(Job::hetOffset));
    return Collections.unmodifiableList(found);
  }

  /** The job and, if it is a component, the leader and all others; itself if that has gone. */
  public static List<Job> withOthers(ClusterState state, Job job) {
    Job leader = isComponent(job) ? state.jobs().get(job.hetJobId()).orElse(null) : null;
    return leader == null ? List.of(job) : of(state, leader);
  }

  /**
   * True if neither the job nor another of its components has --no-requeue. slurmctld leaves such a
   * component out of a requeue, and the others cannot start without it.
   */
  public static boolean mayRequeue(ClusterState state, Job job) {
    return withOthers(state, job).stream().allMatch(one -> one.request().requeue());
  }

  /** True if the job or another of its components is cancelled. */
  public static boolean isAnyCancelled(ClusterState state, Job job) {
    return withOthers(state, job).stream().anyMatch(one -> one.state() == JobState.CANCELLED);
  }

  /** All components but the leader, in the order of their ids. */
  public static List<Job> components(ClusterState state, Job leader) {
    return of(state, leader).stream()
        .filter(job -> !job.id().equals(leader.id()))
        .sorted(Comparator.comparing(Job::id))
        .toList();
  }

  private static JobId next(ClusterState state, Job leader, JobId id) {
    JobId next = JobId.of(id.value() + 1);
    return state
        .jobs()
        .get(next)
        .filter(job -> leader.id().equals(job.hetJobId()))
        .map(Job::id)
        .orElse(null);
  }

  /** How many components the set of ids names. */
  private static int size(Job leader) {
    int size = 0;
    for (String part : leader.hetJobIds().split(",", -1)) {
      int dash = part.indexOf('-');
      size +=
          dash < 0
              ? 1
              : Integer.parseInt(part.substring(dash + 1))
                  - Integer.parseInt(part.substring(0, dash))
                  + 1;
    }
    return size;
  }

  /** True for a batch job that runs a script: of a heterogeneous one only the leader does. */
  public static boolean hasScript(Job job) {
    return job.request().batch() && (!isComponent(job) || isLeader(job));
  }
}
