package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.command.Preemption;
import baton.controller.fault.Failures;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.attempt.FirstAttempt;
import baton.controller.rules.attempt.NewJobFit;
import baton.controller.rules.attempt.NodeTrial;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.NodeRanges;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.limit.SubmitLimits;
import baton.controller.rules.placement.Misfit;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.queue.ExtraFilter;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.error.SlurmError;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Selects free nodes for one new allocation. */
final class ImmediateSelection implements FirstAttempt.Selection {
  private final ClusterState snapshot;
  private final Instant now;
  private final StartLimits limits;
  private JobStart start;

  /** The partitions in which other jobs are in the way. */
  private final Set<PartitionName> busy = new HashSet<>();

  /** Reads every node and running job, so only a job that may start builds it. */
  private NodePool pool;

  ImmediateSelection(ClusterState snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
    this.limits = new StartLimits(snapshot, now, this::onIdleNodes, this::onFreeNodes);
  }

  private NodePool pool() {
    if (pool == null) {
      pool = new NodePool(snapshot, now);
    }
    return pool;
  }

  private Optional<Allocation> onIdleNodes(Job job, Partition partition) {
    Partition allowed = NodeRanges.capped(snapshot, job, partition);
    return Optional.ofNullable(NodeSelector.find(pool().idle(), job, allowed));
  }

  private Optional<Allocation> onFreeNodes(Job job, Partition partition) {
    Partition allowed = NodeRanges.capped(snapshot, job, partition);
    NodePool open = pool().during(now, now.plus(RequestShape.time(job, partition)));
    return Optional.ofNullable(NodeSelector.find(open, job, allowed));
  }

  /** What the job gets; null for nothing. */
  JobStart start() {
    return start;
  }

  /** What the job preempts in the first partition where that makes room; empty for nothing. */
  List<Preemption> preemptions(Job job) {
    if (busy.isEmpty()) {
      return List.of();
    }
    PlannedPreemptions planned = new CycleContext(snapshot, now, pool()).preemptions;
    boolean prefers = job.request().prefer() != null;
    for (JobQueue.Entry entry : JobQueue.of(snapshot, List.of(job), now, new Failures())) {
      if (busy.contains(entry.name())
          && entry.prefers() == prefers
          && planned.claim(entry, new BitSet())) {
        break;
      }
    }
    return planned.take();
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
    if (!Reservations.areUsable(snapshot.reservations(), job.request(), now)) {
      return SlurmError.ESLURM_RESERVATION_NOT_USABLE;
    }
    Job asked =
        new ExtraFilter(snapshot)
            .narrowed(job.request().prefer() != null ? JobQueue.preferring(job) : job);
    Feasibility.Infeasible unfit = NewJobFit.misfit(snapshot, asked, partition, now);
    if (unfit != null
        && (unfit.nowhere() || NodeTrial.namesWrongNode(snapshot, asked.request(), partition))) {
      return unfit.error();
    }
    if (mayStart
        ? limits.of(inFull(job), partition.name()) != null
        : SubmitLimits.allowFewerNodes(snapshot, job, partition.name(), now)) {
      return SlurmError.ESLURM_ACCOUNTING_POLICY;
    }
    if (NodeTrial.hasNoNodeCount(asked.request(), partition)) {
      return SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;
    }
    NodeTrial trial = new NodeTrial(snapshot, asked, partition, now);
    SlurmError error =
        mayStart
            ? allocate(job, asked, NodeRanges.capped(snapshot, asked, partition), trial)
            : trial.result();
    boolean neverFits = unfit != null && start == null && !trial.missesNamedNode();
    return neverFits && !hidesMisfit(error) ? unfit.error() : error;
  }

  /** The job as limits judge it here. Only a plan cuts it to its --time-min, as backfill does. */
  private static Job inFull(Job job) {
    return job.toBuilder().request(job.request().toBuilder().timeMinMinutes(0).build()).build();
  }

  /** slurmctld reports these even for a job that fits no nodes. */
  static boolean hidesMisfit(SlurmError error) {
    return error == SlurmError.ESLURM_ACCOUNTING_POLICY
        || error == SlurmError.ESLURM_LICENSES_UNAVAILABLE;
  }

  private SlurmError allocate(Job job, Job asked, Partition partition, NodeTrial trial) {
    if (!hasLicenses(snapshot, job, partition, now)) {
      return trial.missesNamedNode() ? trial.failure() : SlurmError.ESLURM_LICENSES_UNAVAILABLE;
    }
    NodePool open = pool().during(now, now.plus(RequestShape.time(job, partition)));
    NodeLimit reached = limits.onNodes(job, partition);
    NodeSelector.Selected answer =
        NodeSelector.choose(
            reached == null ? open : open.without(reached.others()), asked, partition);
    if (answer.allocation() == null) {
      boolean preempts = PreemptionPolicy.of(snapshot).isPreemptor(job, partition);
      // slurmctld knows a new job's nodes only from its list, or from a search for victims
      boolean awaitsCounted =
          reached != null
              && (preempts || RequiredNodes.namesAll(snapshot, asked.request()))
              && NodeSelector.awaitsCountedNodes(open, asked, partition, reached);
      boolean isLimited =
          (reached != null && !awaitsCounted)
              || limits.holdsWithoutNodes(job, partition)
              || (!trial.missesNamedNode() && exceedsLimitOnWholeNodes(job, asked, partition));
      if (!isLimited && (answer.reason() == JobReason.RESOURCES || answer.reserved()) && preempts) {
        busy.add(partition.name());
      }
      return isLimited
          ? SlurmError.ESLURM_ACCOUNTING_POLICY
          : Misfit.errorOf(answer.text()).orElseGet(trial::failure);
    }
    if (limits.of(inFull(job), partition, answer.allocation()) != null) {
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

  /** select/linear counts the CPUs that a job would get, even while their nodes are busy. */
  private boolean exceedsLimitOnWholeNodes(Job job, Job asked, Partition partition) {
    return SelectPlugin.isLinear(snapshot.config())
        && AccountingSettings.enforcesLimits(snapshot.config())
        && onIdleNodes(asked, partition).map(nodes -> limits.of(job, partition, nodes)).isPresent();
  }
}
