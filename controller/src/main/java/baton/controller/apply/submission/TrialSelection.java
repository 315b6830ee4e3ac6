package baton.controller.apply.submission;

import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.change.Change;
import baton.controller.apply.job.PartitionOrder;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.attempt.FirstAttempt;
import baton.controller.rules.attempt.NodeTrial;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.limit.SubmitLimits;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import java.util.List;

/** Tries a new job on idle nodes, to refuse it if it could never run. */
final class TrialSelection implements FirstAttempt.Selection {
  private final Change change;

  /** The answer of each partition that the job fits; null to leave it to the trial. */
  private final SlurmError whereItFits;

  private boolean checksLimits;
  private String text;
  private boolean hasFoundNodes;

  /**
   * What becomes of a new job.
   *
   * @param refusal why it is recorded as failed; null if it is queued
   * @param text the detail of the refusal; null for none
   * @param note what the client of a queued job is told; null for nothing
   * @param limit what keeps a queued job out of all its partitions; null for nothing
   * @param sorts whether the job's partitions are to be sorted once it is stored
   */
  record Verdict(SlurmError refusal, String text, SlurmError note, JobReason limit, boolean sorts) {
    static Verdict refused(SlurmError error, String text) {
      return new Verdict(error, text, null, null, false);
    }

    static Verdict queued(SlurmError note, PartitionAdmission.Denial denial) {
      return new Verdict(
          null, null, note, denial == null || denial.isForOthers() ? null : denial.reason(), false);
    }

    Verdict sorting() {
      return new Verdict(refusal, text, note, limit, true);
    }
  }

  private TrialSelection(Change change, SlurmError whereItFits) {
    this.change = change;
    this.whereItFits = whereItFits;
  }

  /**
   * Why no node suits the job in the last partition of a failed start; null if one does. Unlike a
   * trial, a start goes on after a partition whose cores are busy.
   */
  static String textAfter(Change change, Job job, SlurmError failure) {
    boolean isDenied = failure == SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;
    if (!isDenied && !FirstAttempt.letsJobWait(failure)) {
      // An error about the queue comes before any trial, and so has no detail.
      return null;
    }
    // A denial is the answer of a partition that was not searched, so it leaves the earlier text.
    TrialSelection trial = new TrialSelection(change, isDenied ? null : failure);
    trial.run(job, true);
    return trial.text;
  }

  /** Also stores in the job what the trial leaves behind, such as its current partition. */
  static Verdict of(Change change, Job.Builder job, boolean isList, boolean mayStart) {
    PartitionOrder.submitted(change, job, isList);
    TrialSelection trial = new TrialSelection(change, null);
    FirstAttempt.Result result = trial.run(job.build(), mayStart);
    job.partition(result.partition());
    if (!result.isBarred()) {
      job.request(
          PartitionMemory.withDefault(
              change.state(), change.partition(result.partition()), job.request()));
    }
    if (result.isFatal(change.config())) {
      return Verdict.refused(result.error(), trial.text);
    }
    if (trial.hasFoundNodes && !trial.hasSkippedLimit(job, result.partition())) {
      countNodes(change, job, result.isBarred());
      if (job.request().nodeSwitches() > 0) {
        job.switchWaitStart(change.now());
      }
    }
    boolean isSilent = job.request().batch() && result.error() == SlurmError.ESLURM_PARTITION_DOWN;
    Verdict queued =
        Verdict.queued(isSilent ? null : FirstAttempt.note(result.error()), result.denial());
    return result.error() == SlurmError.SLURM_SUCCESS && job.request().batch()
        ? queued.sorting()
        : queued;
  }

  /** Counts for the request that was tried, and leaves the stored one as it is. */
  private static void countNodes(Change change, Job.Builder job, boolean isBarred) {
    JobRequest stored = job.request();
    if (isBarred) {
      Partition partition =
          JobsPartition.of(change.state(), job.build(), change.partition(job.partition()));
      job.request(
          withMinNodes(PartitionMemory.whileBarred(change.state(), partition, stored), partition));
    }
    StoredCounts.tried(change, job);
    job.request(stored);
  }

  /** A job that another of its partitions takes with fewer nodes is still tried with MinNodes. */
  private static JobRequest withMinNodes(JobRequest request, Partition partition) {
    return request.minNodes() >= partition.minNodes()
            || NodeTrial.hasNoNodeCount(request, partition)
        ? request
        : request.toBuilder().minNodes(partition.minNodes()).build();
  }

  /** For most batch jobs, limits matter only if they avert a refusal. Checking them is costly. */
  private FirstAttempt.Result run(Job job, boolean mayStart) {
    FirstAttempt attempt = new FirstAttempt(change.state(), this);
    JobRequest request = job.request();
    long mostNodes = request.maxNodes() == 0 ? request.minCpus() : request.maxNodes();
    if (request.batch() && request.partitions().size() == 1 && mostNodes <= 1) {
      FirstAttempt.Result result = attempt.of(job, false);
      if (!result.isFatal(change.config())) {
        return result;
      }
    }
    checksLimits = true;
    // An allocation may start before it meets a partition that would refuse it.
    boolean isEligible =
        job.priority() != 0 && job.dependencySatisfied() && request.beginTime() == null;
    return attempt.of(job, mayStart && isEligible);
  }

  /** True if a limit that the shortcut left out prevents the trial, and clients could tell. */
  private boolean hasSkippedLimit(Job.Builder job, PartitionName partition) {
    return !checksLimits
        && AccountingSettings.enforcesLimits(change.config())
        && ShownSharing.revealsTrial(change.config(), change.partition(partition))
        && SubmitLimits.holdBeforeSelection(change.state(), job.build(), partition, change.now());
  }

  @Override
  public boolean isAtLimit(Job job, Partition partition) {
    return checksLimits
        && SubmitLimits.holdBeforeSelection(change.state(), job, partition.name(), change.now());
  }

  @Override
  public SlurmError select(Job job, Partition partition, boolean mayStart) {
    JobRequest request = job.request().toBuilder().partitions(List.of(partition.name())).build();
    Job there = job.toBuilder().request(request).partition(partition.name()).build();
    Feasibility.Infeasible unfit = RunnableCheck.verdict(change, request, there);
    if (unfit != null && unfit.nowhere()) {
      text = unfit.text() == null ? text : unfit.text();
      return unfit.error();
    }
    text = null;
    if (!Reservations.areUsable(change.reservations(), request, change.now())) {
      return unfit == null ? SlurmError.ESLURM_RESERVATION_NOT_USABLE : unfit.error();
    }
    Job judged = there.toBuilder().request(RunnableCheck.judgedFor(request)).build();
    if (unfit != null && NodeTrial.namesWrongNode(change.state(), judged.request(), partition)) {
      return unfit.error();
    }
    if (checksLimits
        && SubmitLimits.allowFewerNodes(change.state(), job, partition.name(), change.now())) {
      return SlurmError.ESLURM_ACCOUNTING_POLICY;
    }
    if (NodeTrial.hasNoNodeCount(request, partition)) {
      return SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;
    }
    if (unfit == null && whereItFits != null) {
      return whereItFits;
    }
    if (unfit == null) {
      hasFoundNodes = true;
      // With one partition, the job is queued in the same way whatever its nodes do now.
      return job.request().partitions().size() > 1 && NodeTrial.isAffordable(partition)
          ? new NodeTrial(change.state(), judged, partition, change.now()).result()
          : SlurmError.SLURM_SUCCESS;
    }
    return change.feasibility().awaitsNamedNode(judged, partition, change.now())
        ? SlurmError.ESLURM_NODE_NOT_AVAIL
        : unfit.error();
  }
}
