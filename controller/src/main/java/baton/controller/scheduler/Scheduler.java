package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.model.ClusterState;
import java.time.Instant;
import java.util.List;

/**
 * Decides which waiting jobs start now, where, and why the others wait. A pure function of a
 * snapshot and the time; any thread may call it.
 *
 * <p>Goals, in order: give out no core and no memory twice; start jobs in the order of partition
 * tier, priority and id; let a job pass those before it only where, by all time limits, that delays
 * none of them (SchedulerType=sched/backfill).
 */
public final class Scheduler {
  private Scheduler() {}

  /**
   * Looks at the whole queue, or begins to.
   *
   * @param budget asked before each job; when it is used up the plan is a first part, and its
   *     sequel goes on
   */
  public static Plan plan(ClusterState snapshot, Instant now, Budget budget) {
    return new SchedulingCycle(snapshot, now).goOn(budget);
  }

  /**
   * Starts jobs in priority order, as {@link #plan} does first and like slurmctld's main scheduler.
   * It does no backfill and gives no reasons, so jobs behind a blocked one cost little.
   */
  public static Plan quickPlan(ClusterState snapshot, Instant now, Budget budget) {
    return new SchedulingCycle(snapshot, now).inOrder(budget);
  }

  /**
   * The jobs that {@link #plan} starts, without why and how long the others wait. On a full cluster
   * that is much less work.
   *
   * @param budget when it is used up, only the first starts are returned
   */
  public static List<JobStart> starts(ClusterState snapshot, Instant now, Budget budget) {
    return new SchedulingCycle(snapshot, now).starts(budget);
  }

  /** All of {@link #starts} as a complete plan. It may lack preemptions that {@link #plan} has. */
  public static Plan planOfStarts(ClusterState snapshot, Instant now) {
    return new SchedulingCycle(snapshot, now).planOfStarts();
  }
}
