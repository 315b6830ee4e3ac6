package baton.controller.scheduler;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.PendingReport;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** The state that the passes of one {@link SchedulingCycle} share. */
final class CycleContext {
  final ClusterState snapshot;
  final ClusterConfig config;
  final Instant now;
  final NodePool pool;
  final BackfillSchedule schedule;
  final BackfillLimits places;
  final PartitionFilter partitionFilter;
  final UnplaceableJobs unplaceable;
  final LimitsAndLicenses limits;
  final ArrayRun arrays;
  final PlannedStarts starts;
  final PlannedPreemptions preemptions;
  final PendingReport pendingReport;
  final BlockedPartitions blocked;
  final PendingReasons reasons;
  final HetBackfill hetTurns;
  final Failures failures = new Failures();
  final Map<Held, JobReason> heldBack = new HashMap<>();

  /**
   * Equal for jobs that would get the same nodes, and that limits would judge alike there. A
   * refusal holds for them all: within a plan no more becomes free.
   */
  record Held(
      RequestShape shape,
      AssociationId association,
      QosId qos,
      String licenses,
      int liftedLimits,
      long timeMinMinutes,
      Instant deadline) {
    static Held of(JobQueue.Entry entry) {
      return of(entry.asked(), entry.partition());
    }

    static Held of(Job job, Partition partition) {
      return new Held(
          RequestShape.of(job, partition),
          job.associationId(),
          job.qosId(),
          job.request().licenses(),
          job.liftedLimits(),
          job.request().timeMinMinutes(),
          job.request().deadline());
    }
  }

  CycleContext(ClusterState snapshot, Instant now, NodePool pool) {
    this.snapshot = snapshot;
    this.config = snapshot.config();
    this.now = now;
    this.pool = pool;
    this.pendingReport = new PendingReport(snapshot, now);
    IdleClusterFit idle = new IdleClusterFit(pool);
    this.schedule =
        new BackfillSchedule(
            snapshot, pool, idle, now, SchedulerParameters.BF_WINDOW.in(snapshot.config()));
    this.places = new BackfillLimits(snapshot, now, schedule);
    this.partitionFilter = new PartitionFilter(snapshot, now, idle);
    this.unplaceable = new UnplaceableJobs(snapshot, now, pool, idle, partitionFilter);
    this.limits = new LimitsAndLicenses(snapshot, pool, idle, now);
    this.arrays = new ArrayRun(snapshot);
    this.starts = new PlannedStarts(snapshot, arrays, pool);
    this.preemptions = new PlannedPreemptions(snapshot, now, pool, schedule, limits, arrays);
    this.blocked = new BlockedPartitions(snapshot);
    this.reasons = new PendingReasons(snapshot, now, pool, partitionFilter, schedule, blocked);
    this.hetTurns = new HetBackfill(this);
  }
}
