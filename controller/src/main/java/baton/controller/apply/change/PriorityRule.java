package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of a job's priority and age. */
public enum PriorityRule implements FormatRule {
  /** A job that goes back to the queue ages again from its new begin. */
  REQUEUED_JOBS_ACCRUE(Format.V2),

  /** A held job loses its age only where limits count, and then also if a requeue held it. */
  HOLDS_COST_AGE_UNDER_LIMITS(Format.V5),

  /**
   * A partition's limits do not stop a job's age. A new begin time or dependency resets it only if
   * limits are enforced. Under an accrue limit, deferred jobs do not count and moved ones start
   * over.
   */
  ACCRUAL_FOLLOWS_LIMITS(Format.V5),

  /** Free room under an accrue limit goes to the oldest job at once ({@code AccrueTurns}). */
  FREE_ACCRUE_ROOM_IS_REUSED(Format.V5),

  /** The CPUs that MaxMemPerCPU adds count in each priority of a job but its first. */
  ADDED_CPUS_RANK_AFTER_SUBMISSION(Format.V5),

  /** A priority adds its TRES factors as one sum. Added one by one, they rounded differently. */
  TRES_FACTORS_ARE_SUMMED_FIRST(Format.V5),

  /** In one of a job's several partitions or QOS, a priority adds the partition's factor last. */
  CHOICES_ADD_THE_PARTITION_LAST(Format.V5);

  private final Format since;

  PriorityRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
