package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of jobs, from submission to end. Those of updates are in {@link JobUpdateRule}. */
public enum JobRule implements FormatRule {
  /** Each job has an SLUID from its submission on, and another one each time it is requeued. */
  JOBS_HAVE_SLUIDS(Format.V2),

  /**
   * A job that its node cannot start is held, and counts as failed, also where slurmd of 23.02 and
   * later does not ask for that; before, it ran on the next node, and a failed prolog ended a job
   * before its node had said what is to become of it.
   */
  FAILED_LAUNCHES_HOLD_JOBS(Format.V2),

  /** A script that was not seen on its node yet may wait for a prolog, for longer than usual. */
  SCRIPTS_MAY_WAIT_FOR_PROLOGS(Format.V2),

  /** {@code --batch} chooses the node that runs the script; it was always refused. */
  SCRIPTS_RUN_BY_FEATURES(Format.V2),

  /** The controller's scripts and mail are told all that slurmctld tells of a job. */
  SCRIPTS_KNOW_ALL_OF_A_JOB(Format.V2),

  /** A job that goes back to the queue ages again from its new begin. */
  REQUEUED_JOBS_ACCRUE(Format.V2),

  /** Only what a node could not run counts as failed, not each script with an exit code. */
  SCRIPTS_COMPLETE_HOWEVER_THEY_END(Format.V2),

  /**
   * Mail follows from what became of a job, and is owed after what its rule owes; before, some ways
   * to end were not told of, and a cancelled task of an array passed for one that ended well.
   */
  MAIL_FOLLOWS_TRANSITIONS(Format.V2),

  /** Jobs and reservations may ask for licences, which were always refused. */
  LICENSES_ARE_COUNTED(Format.V2),

  /** A requeued job names each license once, with its count, where slurmctld does. */
  REQUEUES_REWRITE_LICENSES(Format.V5),

  /** Jobs may ask for GPUs and other generic resources, which were always refused. */
  GRES_ARE_COUNTED(Format.V2),

  /** With a short cred_expire, too, a requeued job waits until late messages cannot end it. */
  REQUEUED_JOBS_AWAIT_LATE_MESSAGES(Format.V5),

  /** A node that gives a launch up as it cannot answer it leaves nothing that may come late. */
  UNANSWERED_LAUNCHES_ARE_OVER(Format.V5),

  /** A launch is as young as the last command, and not as the plan that decided it. */
  LAUNCHES_ARE_YOUNGER_THAN_FENCES(Format.V5),

  /** StartTime=now does not start a job in the second of its requeue; its launch failed. */
  RESTARTS_OUTLAST_REVOCATIONS(Format.V5),

  /** A script that its node does not show is given up when the node is asked again later. */
  SCRIPTS_ARE_MISSED_TWICE(Format.V5),

  /** Components of a heterogeneous job are forgotten when all of them have ended. */
  COMPONENTS_ARE_FORGOTTEN_TOGETHER(Format.V5),

  /** --signal=R: is refused where nothing preempts, as by slurmctld. */
  YIELDING_JOBS_WANT_PREEMPTION(Format.V5),

  /** srun and salloc are told that PrologSlurmctld has failed. */
  CLIENTS_HEAR_OF_FAILED_PROLOGS(Format.V5),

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

  /** A new job is refused if it needs more nodes than a limit or MaxNodes lets it select. */
  NEW_JOBS_FIT_THEIR_MOST_NODES(Format.V5),

  /**
   * A job must fit its partition as its QOS widens it. From 26.05, PartitionMaxNodes also allows
   * the nodes that its tasks imply.
   */
  QOS_LIFTS_NODE_LIMITS_IN_EACH_CHECK(Format.V5),

  /** A refusal does not name what small nodes lack if a large one fails for another reason. */
  SIZE_IS_BLAMED_ONLY_IF_NO_NODE_HAS_IT(Format.V5),

  /** A refusal does not name a node's CPUs if --ntasks-per-core would make up for them. */
  TASKS_PER_CORE_EXCUSE_CPUS(Format.V5),

  /** The bound and the error of MaxJobCount are those of the emulated release. */
  MAX_JOB_COUNT_FOLLOWS_THE_RELEASE(Format.V5),

  /** --time-min and --deadline are checked against DefaultTime and --begin. */
  DEFAULT_TIMES_ARE_CHECKED(Format.V5),

  /** With --immediate, a job that is not next is refused for that, even if no nodes could fit. */
  PRIORITY_IS_CHECKED_BEFORE_NODES(Format.V5),

  /**
   * A heterogeneous job fails as a whole when a node of any component does; before, a component
   * ended alone.
   */
  COMPONENTS_FAIL_TOGETHER(Format.V5),

  /** A heterogeneous job's script starts when the nodes of all components are ready. */
  SCRIPTS_AWAIT_ALL_COMPONENTS(Format.V5),

  /** A job's time does not pass while its nodes boot or PrologSlurmctld runs. */
  TIME_WAITS_FOR_NODES(Format.V5),

  /** After 65,535 restarts of a job its count begins anew; no snapshot had room for more. */
  RESTARTS_ARE_COUNTED_ANEW(Format.V5),

  /** The node list of an arbitrary distribution keeps its repetitions, and fits the counts. */
  ARBITRARY_LISTS_ARE_KEPT(Format.V5),

  /** The controller's scripts are not told of threads that a job leaves out; they were. */
  SCRIPTS_ARE_TOLD_USABLE_CPUS(Format.V5),

  /** Under CR_ONE_TASK_PER_CORE a job fits if the CPUs of its GPUs fit a node's threads. */
  CPUS_OF_GPUS_MAY_BE_THREADS(Format.V5),

  /**
   * CPUs that whole tasks leave over on several nodes do not add up to another task. A node counts
   * only if it has the CPUs and memory for all tasks that it must run.
   */
  ONLY_WHOLE_TASKS_FIT(Format.V5),

  /** A job does not fit where its devices leave it fewer CPUs than --mincpus, mostly from 24.11. */
  DEVICES_LEAVE_MIN_CPUS(Format.V5),

  /**
   * With --contiguous, a new job's list of nodes has no gaps, and one run of nodes must hold it.
   */
  CONTIGUOUS_JOBS_HAVE_NO_GAPS(Format.V5),

  /**
   * A job does not fit where it needs more of a node than MaxCPUsPerNode, or where a whole node of
   * an exclusive partition lacks the memory for its CPUs; it was let in.
   */
  WHOLE_NODES_KEEP_TO_THE_PARTITION(Format.V5),

  /** A job does not fit where it needs more of a socket than MaxCPUsPerSocket. */
  SOCKETS_KEEP_TO_THE_PARTITION(Format.V5),

  /** A partition's SelectTypeParameters decide whether its jobs' memory must fit. */
  PARTITIONS_CHOOSE_TO_ALLOCATE_MEMORY(Format.V5),

  /**
   * select/linear offers all CPUs of a node, takes GRES only per node, and shares nodes across
   * partitions.
   */
  LINEAR_HAS_ITS_OWN_FIT(Format.V5),

  /** A task's shares lie on one GPU. One task per GPU needs MULTIPLE_SHARING_GRES_PJ. */
  SHARES_GO_BY_TASK(Format.V5),

  /**
   * RequeueExit and RequeueExitHold heed --no-requeue where slurmctld does; such a job ran again.
   */
  EXIT_CODES_HEED_NO_REQUEUE(Format.V5),

  /** A job may list its numbers of nodes; any from the least to the most did. */
  NODE_COUNTS_ARE_LISTED(Format.V5),

  /** Jobs must fit a switch or block, wait for --switches, and keep out of exclusive blocks. */
  TOPOLOGIES_BIND_JOBS(Format.V5),

  /**
   * A new job's node count is raised to MinNodes, unless EnforcePartLimits refuses it; before, it
   * stayed as submitted.
   */
  REQUESTS_RISE_TO_MIN_NODES(Format.V5),

  /** A job whose --time-min fits its partition runs for the partition's MaxTime; it never ran. */
  TIME_LIMITS_SHRINK_TO_THE_PARTITION(Format.V5),

  /** A QOS with PartitionTimeLimit allows any --time-min. */
  QOS_MAY_LIFT_TIME_MIN(Format.V5),

  /** DefMemPerCPU=0 gives a job no memory; it gave all of a node's, or the cluster's default. */
  DEFAULT_MEMORY_MAY_BE_NONE(Format.V5),

  /** Signals, requeues and cancellations of a heterogeneous job reach components in any state. */
  COMPONENTS_FOLLOW_IN_ANY_STATE(Format.V5),

  /** A heterogeneous job that is requeued and held has all its components held alike. */
  COMPONENTS_ARE_HELD_WITH_THEIR_LEADER(Format.V5),

  /** A pending component that is cancelled with its leader keeps the reason why it waited. */
  CANCELLED_COMPONENTS_KEEP_THEIR_REASON(Format.V5),

  /** A run begins without the last one's exit code; RequeueExit could requeue a job for ever. */
  RUNS_BEGIN_WITHOUT_A_RESULT(Format.V5),

  /** From 24.11, a job that a node's fault has requeued waits without an exit code. */
  NODE_FAULTS_LEAVE_NO_EXIT_CODE(Format.V5),

  /** A suspended job misses no result of a prolog, and ends by no inactivity or reservation. */
  SUSPENDED_JOBS_LOSE_NOTHING(Format.V5),

  /** Orders to suspend and resume are repeated; a late one could stop a running job for good. */
  SUSPEND_ORDERS_ARE_REPEATED(Format.V5),

  /** A failed prolog on any node gives a restarted job up; only the first node's did. */
  ALL_PROLOGS_COUNT_IN_LATER_RUNS(Format.V5),

  /** A requeued job misses its deadline when it has a new record; slurmdbd heard of no end. */
  DEADLINES_AWAIT_THE_CLEANUP(Format.V5),

  /** A job that is not eligible yet may fail once its time limit would pass its deadline. */
  DEADLINES_HOLD_BEFORE_ELIGIBILITY(Format.V5),

  /** A priority or an end that was set by hand holds for later runs; a requeue undid it. */
  SETTINGS_BY_HAND_SURVIVE_REQUEUES(Format.V5),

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

  /** PrologSlurmctld and EpilogSlurmctld are told the QOS, and the reservation that a job got. */
  SCRIPTS_KNOW_QOS_AND_RESERVATION(Format.V5),

  /** Tasks count as asked for if a client names their number, not if it follows from others. */
  DERIVED_TASKS_ARE_NOT_GIVEN(Format.V5),

  /** --spread-job without a number of tasks sets no range of nodes; it took all nodes. */
  ONLY_TASKS_ARE_SPREAD(Format.V5),

  /** MaxMemPerCPU of the first of a job's partitions adds no CPUs to it in the others. */
  MEMORY_IS_SHAPED_WHERE_IT_RUNS(Format.V5),

  /** MaxMemPerCPU adds no CPUs to a new job while its partition is down. */
  DOWN_PARTITIONS_ADD_NO_CPUS(Format.V5),

  /** The CPUs that MaxMemPerCPU adds count in each priority of a job but its first. */
  ADDED_CPUS_RANK_AFTER_SUBMISSION(Format.V5),

  /** A priority adds its TRES factors as one sum. Added one by one, they rounded differently. */
  TRES_FACTORS_ARE_SUMMED_FIRST(Format.V5),

  /** A launch that slurmctld owed may have been sent; one that Baton owes was not. */
  IMPORTED_LAUNCHES_MAY_BE_SENT(Format.V5),

  /** EnforcePartLimits holds for time and nodes also while a partition is down. */
  DOWN_PARTITIONS_ENFORCE_LIMITS(Format.V5),

  /** A job whose launch waits for a silent node is queued again; it ran into its time limit. */
  UNMARKED_LAUNCHES_CAN_BE_GIVEN_UP(Format.V5),

  /** When a job changes, only the conditions that name it are judged again. */
  LONG_DEPENDENCIES_ARE_JUDGED_IN_PART(Format.V5),

  /**
   * Dependencies are also judged when their job is requeued or becomes a task of its own, when a
   * namesake is renamed, and when a task without a record is cancelled.
   */
  DEPENDENCIES_ARE_NEVER_STALE(Format.V5),

  /**
   * A held job that ends while it waits no longer shows as SPECIAL_EXIT, REQUEUE_HOLD or
   * RESV_DEL_HOLD.
   */
  ENDED_JOBS_ARE_NOT_HELD(Format.V5),

  /**
   * All components of a cancelled heterogeneous job get its script's status, not only the first.
   */
  COMPONENTS_SHARE_A_LATE_STATUS(Format.V5),

  /** The CPUs that MaxMemPerCPU has added satisfy that limit for a job with whole nodes too. */
  ADDED_CPUS_COUNT_ON_WHOLE_NODES(Format.V5),

  /** A feature in a node's definition is a valid name even after an update has removed it. */
  DEFINED_FEATURES_STAY_KNOWN(Format.V5),

  /** kill_invalid_depend counts only in DependencyParameters, not in SchedulerParameters. */
  ONLY_DEPENDENCY_PARAMETERS_KILL(Format.V5),

  /** allow_zero_lic and ignore_constraint_validation relax the checks of a job. */
  VALIDATION_MAY_BE_RELAXED(Format.V5),

  /** With extra_constraints, the Extra of a job must be an expression, and that of a node JSON. */
  EXTRA_IS_VALIDATED(Format.V5),

  /** SchedulerParameters=requeue_delay is honoured. */
  REQUEUE_DELAY_IS_HONOURED(Format.V5),

  /** --requeue=expedite is honoured or refused; it counted as --requeue. */
  REQUEUES_MAY_BE_EXPEDITED(Format.V5),

  /** SchedulerParameters=whole_hetjob is honoured. */
  WHOLE_HETJOB_IS_HONOURED(Format.V5),

  /** A job that gets whole nodes may ask for more devices per node than its tasks use. */
  WHOLE_NODES_MAY_HAVE_SPARE_DEVICES(Format.V5),

  /** With OverSubscribe=FORCE, a job with --exclusive gets all cores of a node, but shares them. */
  FORCE_OVERRIDES_EXCLUSIVE(Format.V5),

  /**
   * A new job is tried in each partition, with its default time and memory ({@code FirstAttempt}).
   */
  NEW_JOBS_TRY_EACH_PARTITION(Format.V5),

  /** A new allocation's singleton dependency is judged before the job may start at once. */
  SINGLETONS_ARE_JUDGED_AT_SUBMISSION(Format.V5),

  /** A held job is cancelled for an invalid dependency after a minute, or at its release. */
  HOLDS_DELAY_DEPENDENCY_KILLS(Format.V5),

  /** A start is dropped if its partition no longer admits the job, or has lost one of its nodes. */
  STARTS_ARE_ADMITTED_AGAIN(Format.V5);

  private final Format since;

  JobRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
