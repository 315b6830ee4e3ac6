package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of the checks that accept or refuse a new job. */
public enum SubmissionRule implements FormatRule {
  /** --signal=R: is refused where nothing preempts, as by slurmctld. */
  YIELDING_JOBS_WANT_PREEMPTION(Format.V5),

  /**
   * Each partition is asked once whether it takes a job, accounts, QOS and memory included, and
   * EnforcePartLimits=ANY wants one that does in every respect. All must give it one association.
   */
  PARTITIONS_ADMIT_ALIKE(Format.V5),

  /**
   * A job with several faults gets slurmctld's error or reason. AllowGroups follows a partition's
   * limits. Accounting limits precede dependencies, reservations and the check of nodes. A named
   * node that is unavailable also precedes that check.
   */
  CHECKS_KEEP_SLURMS_ORDER(Format.V5),

  /** EnforcePartLimits checks default memory after the request, and not in a down partition. */
  DEFAULT_MEMORY_IS_ENFORCED_LAST(Format.V5),

  /** {@code --batch} must agree with {@code --prefer} too, and with an update of either list. */
  BATCH_FEATURES_MATCH_EACH_LIST(Format.V5),

  /** 23.11 and 24.05 also refuse a constraint that lacks an operator, as in {@code (a)b}. */
  CONSTRAINTS_NEED_THEIR_OPERATORS(Format.V5),

  /** A new job is refused if it needs more nodes than a limit or MaxNodes lets it select. */
  NEW_JOBS_FIT_THEIR_MOST_NODES(Format.V5),

  /**
   * A job must fit its partition as its QOS widens it. From 26.05, PartitionMaxNodes also allows
   * the nodes that its tasks imply.
   */
  QOS_LIFTS_NODE_LIMITS_IN_EACH_CHECK(Format.V5),

  /** A refusal does not name what small nodes lack if a large one fails for another reason. */
  SIZE_IS_BLAMED_ONLY_IF_NO_NODE_HAS_IT(Format.V5),

  /** If all nodes are too small, a refusal names what the last by weight lacks. */
  HEAVIEST_NODE_IS_BLAMED(Format.V5),

  /** A refusal does not name a node's CPUs if --ntasks-per-core would make up for them. */
  TASKS_PER_CORE_EXCUSE_CPUS(Format.V5),

  /** The bound and the error of MaxJobCount are those of the emulated release. */
  MAX_JOB_COUNT_FOLLOWS_THE_RELEASE(Format.V5),

  /** --time-min and --deadline are checked against DefaultTime and --begin. */
  DEFAULT_TIMES_ARE_CHECKED(Format.V5),

  /** With --immediate, a job that is not next is refused for that, even if no nodes could fit. */
  PRIORITY_IS_CHECKED_BEFORE_NODES(Format.V5),

  /** A QOS with PartitionTimeLimit allows any --time-min. */
  QOS_MAY_LIFT_TIME_MIN(Format.V5),

  /** EnforcePartLimits holds for time and nodes also while a partition is down. */
  DOWN_PARTITIONS_ENFORCE_LIMITS(Format.V5),

  /** A feature in a node's definition is a valid name even after an update has removed it. */
  DEFINED_FEATURES_STAY_KNOWN(Format.V5),

  /** allow_zero_lic and ignore_constraint_validation relax the checks of a job. */
  VALIDATION_MAY_BE_RELAXED(Format.V5),

  /** With extra_constraints, the Extra of a job must be an expression, and that of a node JSON. */
  EXTRA_IS_VALIDATED(Format.V5),

  /**
   * A new job is tried in each partition, with its default time and memory ({@code FirstAttempt}).
   */
  NEW_JOBS_TRY_EACH_PARTITION(Format.V5);

  private final Format since;

  SubmissionRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
