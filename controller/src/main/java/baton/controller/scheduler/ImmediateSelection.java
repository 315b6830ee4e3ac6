package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.attempt.FirstAttempt;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.limit.SubmitLimits;
import baton.controller.rules.placement.Misfit;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.scheduler.queue.ExtraFilter;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.error.SlurmError;
import java.time.Instant;

/** Selects free nodes for one new allocation. */
final class ImmediateSelection implements FirstAttempt.Selection {
  private final ClusterState snapshot;
  private final Instant now;
  private final PartitionFilter partitionFilter;
  private final NodePool pool;
  private final StartLimits limits;
  private JobStart start;

  ImmediateSelection(ClusterState snapshot, Instant now, PartitionFilter partitionFilter) {
    this.snapshot = snapshot;
    this.now = now;
    this.partitionFilter = partitionFilter;
    this.pool = new NodePool(snapshot, now);
    this.limits = new StartLimits(snapshot, now, new IdleClusterFit(pool));
  }

  /** What the job gets; null for nothing. */
  JobStart start() {
    return start;
  }

  static boolean hasLicenses(ClusterState snapshot, Job job, Partition partition, Instant now) {
    return FreeLicenses.grant(snapshot, job, now, now.plus(RequestShape.time(job, partition)))
        != null;
  }

  @Override
  public boolean isAtLimit(Job job, Partition partition) {
    return limits.holdsBeforeSelection(job, partition.name());
  }

  @Override
  public SlurmError select(Job job, Partition partition, boolean mayStart) {
    if (!Reservations.haveBegun(snapshot.reservations(), job.request(), now)) {
      return SlurmError.ESLURM_RESERVATION_NOT_USABLE;
    }
    Job asked =
        new ExtraFilter(snapshot)
            .narrowed(job.request().prefer() != null ? JobQueue.preferring(job) : job);
    if (hasOthers(job) && partitionFilter.suitsNoNode(asked, partition)) {
      return SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
    }
    NodePool open = pool.during(now, now.plus(RequestShape.time(job, partition)));
    if (mayStart) {
      return allocate(job, asked, partition, open);
    }
    if (SubmitLimits.allowFewerNodes(snapshot, job, partition.name(), now)) {
      return SlurmError.ESLURM_ACCOUNTING_POLICY;
    }
    SlurmError error = error(asked, partition, open, NodeSelector.choose(open, asked, partition));
    return error == SlurmError.ESLURM_NODES_BUSY ? SlurmError.SLURM_SUCCESS : error;
  }

  private SlurmError allocate(Job job, Job asked, Partition partition, NodePool open) {
    if (limits.of(job, partition.name()) != null) {
      return SlurmError.ESLURM_ACCOUNTING_POLICY;
    }
    if (!hasLicenses(snapshot, job, partition, now)) {
      return NodeSelector.misses(open, asked, partition)
          ? SlurmError.ESLURM_NODE_NOT_AVAIL
          : SlurmError.ESLURM_LICENSES_UNAVAILABLE;
    }
    NodeLimit reached = limits.onNodes(job, partition);
    NodeSelector.Selected answer =
        NodeSelector.choose(
            reached == null ? open : open.without(reached.others()), asked, partition);
    if (answer.allocation() == null) {
      boolean isLimited =
          (reached != null && !NodeSelector.awaitsCountedNodes(open, asked, partition, reached))
              || limits.holdsWithoutNodes(job, partition);
      return isLimited
          ? SlurmError.ESLURM_ACCOUNTING_POLICY
          : error(asked, partition, open, answer);
    }
    if (limits.of(job, partition, answer.allocation()) != null) {
      return SlurmError.ESLURM_ACCOUNTING_POLICY;
    }
    pool.promise(
        job, partition, answer.allocation(), now, now.plus(RequestShape.time(job, partition)));
    start =
        JobStart.builder()
            .jobId(job.id())
            .version(job.version())
            .partition(partition.name())
            .preferred(job.request().prefer() != null)
            .knownRivalStarts(snapshot.facts().started())
            .allocation(answer.allocation())
            .qos(JobQos.chosen(job))
            .replacements(pool.replaceNodes(job.request()))
            .build();
    return SlurmError.SLURM_SUCCESS;
  }

  private SlurmError error(
      Job asked, Partition partition, NodePool open, NodeSelector.Selected answer) {
    if (answer.allocation() != null) {
      return SlurmError.SLURM_SUCCESS;
    }
    if (answer.reason() == JobReason.PARTITION_NODE_LIMIT) {
      return SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;
    }
    if (ReservedNodes.MAINTENANCE.equals(answer.text()) && asked.request().reservation() == null) {
      return SlurmError.ESLURM_RESERVATION_BUSY;
    }
    if (hasOthers(asked) && partitionFilter.neverFits(asked, partition)) {
      return SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
    }
    if (answer.reason() == JobReason.RESOURCES) {
      return Misfit.errorOf(answer.text()).orElse(SlurmError.ESLURM_NODES_BUSY);
    }
    if ((answer.reserved() && NodeSelector.lacksOnlyReservedCores(open, asked, partition))
        || NodeSelector.explain(open, asked, partition).reason() == JobReason.RESOURCES) {
      return SlurmError.ESLURM_NODES_BUSY;
    }
    return answer.reason() == JobReason.NODE_NOT_AVAILABLE
        ? SlurmError.ESLURM_NODE_NOT_AVAIL
        : SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;
  }

  /** With one partition, the submission has already checked that the job fits it. */
  private static boolean hasOthers(Job job) {
    return job.request().partitions().size() > 1;
  }
}
