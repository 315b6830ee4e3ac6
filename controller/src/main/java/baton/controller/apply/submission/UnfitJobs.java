package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.limit.SubmitLimits;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.Behaviour;
import java.util.List;

/** When a new job that fits no nodes is queued all the same. */
final class UnfitJobs {
  private UnfitJobs() {}

  /** True if its partitions are down. Before 24.11, that needs several partitions. */
  static boolean awaitsItsPartitions(Change change, JobRequest request, CountedFor whose) {
    boolean mayWait =
        request.partitions().size() > 1
            || Behaviour.HELD_BACK_JOBS_ARE_JUDGED.in(EmulatedRelease.of(change.config()));
    if (!mayWait || !change.follows(JobRule.PARTITIONS_ADMIT_ALIKE)) {
      return false;
    }
    return request.partitions().stream()
        .map(
            name ->
                RunnableCheck.denial(
                    change, request.toBuilder().partitions(List.of(name)).build(), whose))
        .allMatch(denial -> denial != null && denial.reason() == JobReason.PARTITION_DOWN);
  }

  /** True if something else holds it that slurmctld checks before it selects nodes. */
  static boolean isExcused(Change change, Job job, Feasibility.Infeasible verdict) {
    return change.follows(JobRule.CHECKS_KEEP_SLURMS_ORDER)
        && (awaitsALimit(change, job)
            || (!verdict.nowhere() && exceedsANodeLimit(change, job))
            || (!Reservations.PROBLEM.equals(verdict.text()) && awaitsANamedNode(change, job)));
  }

  private static boolean awaitsALimit(Change change, Job job) {
    return job.request().partitions().stream()
        .anyMatch(
            name -> SubmitLimits.holdBeforeSelection(change.state(), job, name, change.now()));
  }

  /** slurmctld checks this after it has found nodes of the right kind, and before their number. */
  private static boolean exceedsANodeLimit(Change change, Job job) {
    return job.request().partitions().stream()
        .anyMatch(name -> SubmitLimits.allowFewerNodes(change.state(), job, name, change.now()));
  }

  private static boolean awaitsANamedNode(Change change, Job job) {
    Job judged = job.toBuilder().request(RunnableCheck.judgedFor(job.request())).build();
    return job.request().partitions().stream()
        .map(change::partition)
        .anyMatch(one -> change.feasibility().awaitsNamedNode(judged, one, change.now()));
  }
}
