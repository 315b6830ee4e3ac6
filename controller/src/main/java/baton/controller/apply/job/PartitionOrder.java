package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.attempt.FirstAttempt;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.partition.TierOrder;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.List;

/** The order in which a job tries its partitions, and the one that clients see. */
public final class PartitionOrder {
  private PartitionOrder() {}

  /**
   * Shows a pending job's partitions by tier. From 24.05 the last becomes its current partition.
   * Before, the current one moves to the front.
   */
  public static void sort(Change change, Job.Builder job) {
    if (job.request().partitions().size() < 2) {
      return;
    }
    if (Behaviour.WAITING_JOBS_END_IN_THE_LAST_PARTITION.in(EmulatedRelease.of(change.config()))) {
      List<PartitionName> tried = TierOrder.tried(job.build());
      job.partition(tried.getLast()).request(job.request().toBuilder().partitions(tried).build());
    } else {
      showCurrentFirst(change, job);
    }
  }

  /**
   * As {@link #sort}, for a new allocation that has only had a trial. Under EnforcePartLimits=ALL
   * that ends in the last partition, whereas a start would have ended in the first that fits.
   */
  public static void sortAllocation(Change change, Job.Builder job) {
    if (!FirstAttempt.needsAllPartitions(change.config())
        || Behaviour.WAITING_JOBS_END_IN_THE_LAST_PARTITION.in(
            EmulatedRelease.of(change.config()))) {
      sort(change, job);
      return;
    }
    PartitionName current = job.partition();
    List<PartitionName> tried = TierOrder.tried(job.build());
    showCurrentFirst(change, job.partition(tried.getLast()));
    // The leader also comes here before it looks for a start, and judges the job by this one.
    job.partition(current);
  }

  /** Fixes the order in which a new job tries its partitions. */
  public static void submitted(Change change, Job.Builder job, boolean isList) {
    if (isList) {
      PartitionList.keep(job, byTier(change, job.request().partitions()));
    }
  }

  /** With slurm.conf, slurmctld reads each job's partitions again from the list that it shows. */
  public static void reconfigured(Change change) {
    if (change.follows(SubmissionRule.NEW_JOBS_TRY_EACH_PARTITION)) {
      change.each(
          "ordering the partitions of job",
          change.jobs().values().stream().filter(PartitionOrder::hasChoice).toList(),
          Job::id,
          job -> useShownOrder(change, job));
      change.each(
          "forgetting the list of partitions of job",
          change.jobs().values().stream().filter(PartitionList::hasOneLeft).toList(),
          Job::id,
          job -> forgetList(change, job));
    }
  }

  /** A plan reports only new reasons, and its report is what holds a job that fits no nodes. */
  private static void forgetList(Change change, Job job) {
    boolean wasSpared = BadConstraintsHold.showsReason(job) && job.priority() != 0;
    change.put(
        PartitionList.forget(job.toBuilder()).reason(wasSpared ? JobReason.NONE : job.reason()));
  }

  /** False once a job has run: its start has moved its partition to the front. */
  private static boolean hasChoice(Job job) {
    return job.request().partitions().size() > 1
        && (JobLifecycle.isPending(job) || job.allocation().isEmpty());
  }

  private static void useShownOrder(Change change, Job job) {
    List<PartitionName> shown = job.request().partitions();
    boolean differs = !(shown.get(0).equals(job.partition()) && shown.equals(TierOrder.tried(job)));
    if (differs && !JobLifecycle.isCompleting(job) && change.partition(shown.get(0)) != null) {
      change.put(PartitionList.forget(job.toBuilder()).partition(shown.get(0)));
    }
  }

  static void showCurrentFirst(Change change, Job.Builder job) {
    List<PartitionName> tried = TierOrder.tried(job.build());
    List<PartitionName> shown = new ArrayList<>(List.of(job.partition()));
    tried.stream().filter(name -> !name.equals(job.partition())).forEach(shown::add);
    job.request(job.request().toBuilder().partitions(shown).build());
    if (change.follows(SubmissionRule.NEW_JOBS_TRY_EACH_PARTITION)) {
      PartitionList.keep(job, tried);
    }
  }

  /** The order before format 5: by tier, but first the one whose nodes could run the job. */
  public static List<PartitionName> fittingFirst(Change change, JobRequest request) {
    if (request.partitions().size() < 2) {
      return request.partitions();
    }
    List<PartitionName> ordered = byTier(change, request.partitions());
    for (PartitionName name : ordered) {
      if (change.feasibility().check(request, change.partition(name)) == null) {
        ordered.remove(name);
        ordered.add(0, name);
        break;
      }
    }
    return ordered;
  }

  public static List<PartitionName> byTier(Change change, List<PartitionName> names) {
    List<PartitionName> ordered = new ArrayList<>(names);
    ordered.sort(TierOrder.names(change.state()));
    return ordered;
  }
}
