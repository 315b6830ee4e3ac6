package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of records for slurmdbd, of usage, limits and rights. */
public enum AccountingRule implements FormatRule {
  /** TRESBillingWeights below nothing are taken. */
  WEIGHTS_MAY_BE_NEGATIVE(Format.V2),

  /** Jobs, steps, nodes and reservations are told to slurmdbd, where slurm.conf names one. */
  SLURMDBD_IS_TOLD(Format.V2),

  /** An imported task keeps the reason that it last waited for; it got that of its array. */
  IMPORTED_TASKS_KEEP_THEIR_LAST_REASON(Format.V5),

  /** The default of MaxDBDMsgs counts the nodes that MaxNodeCount allows. */
  QUEUES_COUNT_FUTURE_NODES(Format.V5),

  /** What an operator changes of a job holds whatever limits say. */
  OPERATORS_LIFT_LIMITS(Format.V2),

  /** Accounts that slurmdbd has moved never stand in a circle, not even between two commands. */
  NO_ACCOUNT_IS_ABOVE_ITSELF(Format.V5),

  /** What associations have used is the same before and after it was written to a snapshot. */
  USAGE_IS_AS_IT_IS_WRITTEN(Format.V5),

  /**
   * A job without a time limit takes the one that is set for its association or QOS later. Limits
   * on minutes of resources give it one too, or refuse it; before, it counted for no minutes. Any
   * job whose time is too long for them, as asked or on the nodes that it gets, starts for its
   * --time-min.
   */
  OPEN_JOBS_FOLLOW_LIMITS(Format.V5),

  /** UsageThreshold is checked with a partition's limits, whether or not limits are enforced. */
  THRESHOLDS_BAR_JOBS(Format.V5),

  /** Where the release does so, components that limits never let run together are refused. */
  COMPONENTS_MUST_FIT_LIMITS(Format.V5),

  /**
   * A reservation that has ended keeps its record, and one that is changed while it is in force
   * begins another.
   */
  RESERVATIONS_KEEP_THEIR_RECORDS(Format.V5),

  /** --qos=one,other is taken where slurmctld takes it. */
  JOBS_MAY_CHOOSE_QOS(Format.V5),
  /** scontrol top groups jobs by association and QOS, not by the names in their requests. */
  TOP_COMPARES_ACTUAL_QOS(Format.V5),

  /** A job whose size changes has a record of its own from then on. */
  RESIZED_JOBS_HAVE_OTHER_RECORDS(Format.V5),

  /**
   * A job whose size changes has used what it had until then, and one whose nodes boot nothing yet.
   */
  USAGE_IS_OF_WHAT_JOBS_HAD(Format.V5),

  /**
   * Who may do what is as in slurmctld; before, administrators of slurmdbd might do all that
   * SlurmUser may, and coordinators and operators less than they may there.
   */
  RIGHTS_STAND_IN_ONE_TABLE(Format.V5),

  /**
   * Fair share counts from an import, a reset of usage and another setting of priorities on;
   * before, it was worth nothing until priorities were computed the next time.
   */
  FAIR_SHARE_IS_ALWAYS_KNOWN(Format.V5),
  /** A job keeps the factors of its priority. A restart or a resume computes them again. */
  PRIORITY_FACTORS_ARE_STORED(Format.V5),
  /** A job that waits with InvalidQOS or InvalidAccount loses its eligible time and its age. */
  INVALID_JOBS_ARE_NOT_ELIGIBLE(Format.V5),

  /**
   * What a job has consumed is what its external step has, or else all steps of srun together;
   * before, it was the sum of all, batch scripts included.
   */
  JOULES_ARE_COUNTED_ONCE(Format.V5),

  /** A job that is being ended notes that its script has told its end, whatever the status. */
  ENDS_OF_SCRIPTS_ARE_NOTED(Format.V5),
  /** The batch step ends with its run even if its node never started it; it stayed open. */
  UNSTARTED_SCRIPTS_ARE_CLOSED(Format.V5),
  /** A step names the first user who cancelled it, and a job that no user cancelled names none. */
  RECORDS_NAME_WHO_CANCELLED(Format.V5),

  /** slurmdbd is told of the script and external step of an imported job that awaits its launch. */
  IMPORTED_JOBS_GET_THEIR_STEPS(Format.V5),

  /** After a slurmctld that died, slurmdbd is told again of the jobs that have ended. */
  ENDS_ARE_TOLD_AFTER_A_DEATH(Format.V5),

  /** slurmdbd's number for a run that is over is not given to the job's next run. */
  RECORDS_ARE_OF_ONE_RUN(Format.V5),

  /** slurmdbd is told of each imported job that has no record; it heard only of the last part's. */
  IMPORTED_JOBS_GET_RECORDS(Format.V5),

  /** An import leaves the records of reservations as slurmctld made them; it rewrote them. */
  IMPORTS_KEEP_RESERVATION_RECORDS(Format.V5),

  /** Each time of a repeating reservation has a record; before, one was stretched to the next. */
  REPEATED_RESERVATIONS_GET_RECORDS(Format.V5),

  /** All associations of a user's default account count; only the one marked as default did. */
  DEFAULTS_ARE_ACCOUNTS(Format.V5),

  /** A default QOS that the association may not use is passed over, and the root's is tried. */
  DEFAULT_QOS_IS_AN_ALLOWED_ONE(Format.V5),

  /** Wckeys that are enforced are tracked, match in any case, and cannot be left out. */
  ENFORCED_WCKEYS_ARE_NEEDED(Format.V5),

  /** An account that goes together with its users leaves their usage to the one above it. */
  USAGE_OUTLIVES_WHOLE_BRANCHES(Format.V5),

  /** scontrol may give a billing weight to each resource that slurmdbd counts. */
  COUNTED_RESOURCES_HAVE_WEIGHTS(Format.V5),
  /** A change of the cluster's nodes begins new reservation records; it rewrote the old ones. */
  NODE_CHANGES_SPLIT_RESERVATION_RECORDS(Format.V5),
  /** Reserved cores that leave a lost node begin a record only where replaced nodes do. */
  MOVED_CORES_COUNT_AS_REPLACED_NODES(Format.V5),
  /** An allocation that starts at submission keeps the priority of its first partition and QOS. */
  IMMEDIATE_STARTS_KEEP_THEIR_PRIORITY(Format.V5),
  /** A node that is lost is billed by TRESBillingWeights; before, by its CPUs. */
  LOST_NODES_ARE_BILLED_BY_WEIGHTS(Format.V5),
  /** The deficit of a remote license is worked out only when slurmdbd changes that license. */
  DEFICITS_STAY_UNTIL_NEWS(Format.V5),

  /** The event of a node that is out says whether a maintenance covers it: that is planned time. */
  LOST_NODES_TELL_OF_MAINTENANCE(Format.V5),

  /** A node that is powered down begins an event of its own: that is planned time, too. */
  POWERED_DOWN_NODES_HAVE_EVENTS(Format.V5),

  /** A job's time, and its script and external step, are recorded from when its nodes are ready. */
  RECORDS_BEGIN_WITH_THE_LAUNCH(Format.V5),

  /** The pause of a job that ends while it is suspended is not taken off its elapsed time. */
  PAUSES_END_WITH_THEIR_JOBS(Format.V5),

  /** Limits on minutes count billing in whole units; only fair share counts its fraction. */
  BILLING_MINUTES_ARE_WHOLE(Format.V5),

  /** A task that waited for its array's limit is eligible from when that lets it go. */
  THROTTLED_TASKS_ARE_NOT_ELIGIBLE(Format.V5),

  /** A waiting job whose partition's association is removed counts for its user's general one. */
  JOBS_FALL_BACK_TO_OTHER_ASSOCIATIONS(Format.V5),

  /** A time limit that came from limits follows a move, a requeue and a partition's new QOS. */
  DERIVED_LIMITS_STAY_CURRENT(Format.V5),

  /** A run that is requeued after its end is recorded as REQUEUED; it kept its final state. */
  ENDED_RUNS_ARE_RECORDED_AS_REQUEUED(Format.V5),

  /** A job that loses all its nodes at once is booked with all of them; it was with the last. */
  JOBS_END_WITH_THE_SIZE_THEY_HAD(Format.V5),

  /** A job that runs when accounting is switched on gets its user's association; it had none. */
  JOBS_FROM_BEFORE_ACCOUNTING_ARE_BOOKED(Format.V5),

  /** A waiting job whose association is another user's or account's now looks for its own. */
  WAITING_JOBS_LEAVE_OTHERS_ASSOCIATIONS(Format.V5),

  /** From 24.11 a pending job's record has its partitions as written; they were sorted by tier. */
  RECORDS_KEEP_THE_ASKED_ORDER(Format.V5),

  /** Jobs get completion records (JobCompType); the key was ignored. */
  JOBS_GET_COMPLETION_RECORDS(Format.V5),

  /** A job that ends in the command that counts all usage is charged its last period too. */
  LAST_PERIODS_ARE_CHARGED(Format.V5),

  /** slurmdbd is not told of steps beyond max_step_records; the option was ignored. */
  STEP_RECORDS_MAY_BE_LIMITED(Format.V5),

  /** Allocations and plans that were judged by the same state count for each other. */
  CONCURRENT_ALLOCATIONS_KEEP_TO_LIMITS(Format.V5),

  /** An operator's node count passes no limit that the job exceeds alone; it passed all. */
  TOO_WIDE_JOBS_KEEP_TO_LIMITS(Format.V5);

  private final Format since;

  AccountingRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
