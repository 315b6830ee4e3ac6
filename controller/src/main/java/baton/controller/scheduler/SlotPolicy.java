package baton.controller.scheduler;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.JobQueue;
import baton.protocol.type.Behaviour;

/**
 * The options of SchedulerParameters that decide which pending jobs get a backfill slot.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/sched/backfill/backfill.c.
 */
final class SlotPolicy {
  private SlotPolicy() {}

  static boolean plansLicenses(ClusterConfig config) {
    return SchedulerParameters.BF_LICENSES.in(config) && SchedulerParameters.hasBackfill(config);
  }

  /**
   * Whether one of a job's turns may end with a slot.
   *
   * @param earlier what its turns so far have found
   */
  static boolean allowsSlot(ClusterConfig config, JobQueue.Entry turn, PendingJob earlier) {
    if (turn.prefers()) {
      return false; // the next turn, without the preference, gets the slot
    }
    if (earlier.later() != null && SchedulerParameters.BF_ONE_RESV_PER_JOB.in(config)) {
      return false;
    }
    return MagneticReservations.of(turn.job().request()) == null
        || (SchedulerParameters.BF_ALLOW_MAGNETIC_SLOT.in(config)
            && Behaviour.KNOWS_BF_ALLOW_MAGNETIC_SLOT.in(EmulatedRelease.of(config)));
  }

  /** False if {@link #allowsSlotDespite} is false for every reason. */
  static boolean plansHeldJobs(ClusterConfig config) {
    return plansLicenses(config) || SchedulerParameters.ASSOC_LIMIT_STOP.in(config);
  }

  /** Whether a job that waits for this limit, or for licenses, still gets a slot. */
  static boolean allowsSlotDespite(ClusterConfig config, JobReason limit) {
    return limit == JobReason.LICENSES
        ? plansLicenses(config)
        : limit.limit() != null && SchedulerParameters.ASSOC_LIMIT_STOP.in(config);
  }

  /**
   * The maximum slots of an array. As with slurmctld, the first task always gets one.
   *
   * @param arrays knows the tasks that run, including those that this plan has started
   */
  static long arraySlots(ClusterConfig config, Job job, ArrayRun arrays) {
    long tasks =
        Math.min(
            Math.max(1, SchedulerParameters.BF_MAX_JOB_ARRAY_RESV.in(config)),
            JobArrays.jobCount(job));
    return Behaviour.ARRAY_SLOTS_OBEY_THE_THROTTLE.in(EmulatedRelease.of(config))
        ? Math.min(tasks, Math.max(1, arrays.allowedStarts(job)))
        : tasks;
  }
}
