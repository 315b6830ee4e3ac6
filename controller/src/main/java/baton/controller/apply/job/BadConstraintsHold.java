package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.fit.ReservationFit;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Waiting jobs that no nodes could run any more, were they all idle: held with BadConstraints,
 * until they are changed or released, or the nodes or the configuration change.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_scheduler.c, job_mgr.c.
 */
public final class BadConstraintsHold {
  /** A check may read all nodes. The scheduler checks only one of each kind of job. */
  static final int MOST_CHECKED = 100;

  private BadConstraintsHold() {}

  /** A job with a list of partitions is never held for one of them. */
  static boolean is(Change change, Job job) {
    Partition partition = partition(change, job, job.partition());
    if (PartitionList.existsFor(job) || partition == null) {
      return false;
    }
    if (Reservations.namesOf(job.request()).isEmpty()
        || !change.follows(ReservationRule.RESERVATIONS_LIMIT_PROSPECTS)) {
      return change.feasibility().check(job.request(), partition) != null;
    }
    return new ReservationFit(change.state(), change.now()).holds(job.request(), partition);
  }

  private static Partition partition(Change change, Job job, PartitionName name) {
    return change.follows(SubmissionRule.QOS_LIFTS_NODE_LIMITS_IN_EACH_CHECK)
        ? JobsPartition.of(change.state(), job, change.partition(name))
        : change.partition(name);
  }

  /** Releases the held jobs after nodes or their features have changed. */
  public static void releaseAll(Change change) {
    releaseEach(change, held(change), job -> true);
  }

  /**
   * Releases the held jobs that fit after a new configuration or node. slurmctld releases all, and
   * holds the others again when their turn comes.
   */
  public static void releaseFitting(Change change) {
    if (change.follows(NodeRule.NEW_NODES_AND_CONFIGURATIONS_RELEASE_JOBS)) {
      List<JobId> held = held(change);
      releaseEach(change, held, job -> held.size() > MOST_CHECKED || !is(change, job));
    }
  }

  private static List<JobId> held(Change change) {
    List<JobId> held = new ArrayList<>();
    for (Job job : change.state().index().subsets().unfit().values()) {
      if (job.priority() == 0) {
        held.add(job.id());
      }
    }
    return held;
  }

  private static void releaseEach(Change change, List<JobId> held, Predicate<Job> isDue) {
    change.each(
        "releasing job",
        held,
        id -> id,
        id -> {
          Job job = change.job(id);
          if (isDue.test(job)) {
            Job.Builder next = job.toBuilder();
            release(change, next);
            change.put(next);
          }
        });
  }

  /** Unplaceable jobs and jobs with a list of partitions show the reason without being held. */
  public static boolean showsReason(Job job) {
    return JobLifecycle.isPending(job) && job.reason() == JobReason.BAD_CONSTRAINTS;
  }

  /**
   * slurmctld gives any job with this reason a new priority, held or not. A job that fits, and for
   * which only the selection fails, shows Resources there and keeps its priority.
   */
  public static boolean isReleasedByUpdate(Change change, Job job) {
    return showsReason(job)
        && (job.priority() == 0
            || !change.follows(JobUpdateRule.UNPLACEABLE_JOBS_KEEP_THEIR_PRIORITY)
            || !job.request().partitions().stream()
                .allMatch(name -> fits(change, job, partition(change, job, name))));
  }

  private static boolean fits(Change change, Job job, Partition partition) {
    return partition != null
        && change.feasibility().check(job.request(), partition) == null
        && new ReservationFit(change.state(), change.now()).reason(job, partition) == null;
  }

  public static void release(Change change, Job.Builder next) {
    Priorities.renew(change, next).prioritySetByAdmin(false).reason(JobReason.NONE);
  }
}
