package baton.protocol.type;

import static baton.protocol.type.Release.V22_05;
import static baton.protocol.type.Release.V23_02;
import static baton.protocol.type.Release.V23_11;
import static baton.protocol.type.Release.V24_05;
import static baton.protocol.type.Release.V24_11;
import static baton.protocol.type.Release.V25_05;
import static baton.protocol.type.Release.V25_11;
import static baton.protocol.type.Release.V26_05;

/**
 * In what releases of Slurm behave differently, each with the first release that does so, and the
 * last if later ones do not. Layouts are no matter of this table: the schemas have them.
 *
 * <p>No other code names a release: it asks whether a behaviour is {@link #in} the one that it
 * speaks, or stands in for. In parentheses stands where in Slurm's sources it was seen; where
 * nothing stands, it was seen in what the programs do.
 */
public enum Behaviour {
  // Between programs

  /** A message may come without a credential (slurm_protocol_common.h). */
  CREDENTIALS_MAY_BE_LEFT_OUT(V23_02),
  /** AuthType and CredType may be slurm (plugins/auth/slurm). */
  HAS_AUTH_SLURM(V23_11),
  /** A program speaks with the three releases before its own, not two (slurm_protocol_common.h). */
  THREE_OLDER_RELEASES_ARE_KNOWN(V24_11),
  /** The header tells how deep a forwarding tree is, which shares out its time (forward.c). */
  FORWARDING_TREES_TELL_THEIR_DEPTH(V24_11),
  /** slurmd waits for the answer to MESSAGE_EPILOG_COMPLETE (slurmd_common.c). */
  EPILOGS_AWAIT_AN_ANSWER(V24_05),
  /** slurmstepd stops reporting a script's end after an hour without a controller (mgr.c). */
  COMPLETIONS_ARE_GIVEN_UP(V22_05, V23_11),
  /** When slurmd has a job ended, a flag tells it from clients. In 23.02 it does from 23.02.6. */
  KILLS_BY_NODES_ARE_MARKED(V23_11),
  /** slurmd decides whether a failed launch holds its job, and marks only a requeue that does. */
  NODES_DECIDE_ON_HOLDS(V22_05, V22_05),
  /** slurmd, slurmstepd and srun give the SLUID of the run that they speak of. */
  MESSAGES_NAME_THEIR_RUN(V25_11),
  /** sbcast names a heterogeneous job's components one by one; before, the leader meant all. */
  SBCAST_ASKS_FOR_EACH_COMPONENT(V25_05),
  /** srun's lookup has the task of --jobid=12_1 as its step. 25.11 sends 0 there (allocate.c). */
  LOOKUPS_NAME_THEIR_TASK(V26_05),
  /** A client leaves a job's owner to its credential by naming nobody, user 99; before, NO_VAL. */
  UNNAMED_OWNERS_ARE_NOBODY(V23_02),
  /** sbatch names the number of tasks that --ntasks-per-node implies (sbatch/opt.c). */
  SBATCH_COUNTS_IMPLIED_TASKS(V22_05, V22_05),
  /** sbatch names the number of nodes that --ntasks and --ntasks-per-node imply (slurm_opt.c). */
  SBATCH_COUNTS_IMPLIED_NODES(V23_11),
  /** sbatch sets variables that make mpirun start its daemons with --external-launcher (env.c). */
  SBATCH_PREPARES_MPIRUN(V23_11),
  /** sbatch sets SLURM_OPEN_MODE for the job's steps; later, the controller does (sbatch/opt.c). */
  SBATCH_EXPORTS_THE_OPEN_MODE(V22_05, V24_05),
  /** sbatch cuts --nodelist down to --ntasks hosts; later, the controller picks (sbatch/opt.c). */
  SBATCH_DROPS_SURPLUS_HOSTS(V22_05, V22_05),
  /** scancel marks a request without --cron; later, one with it (scancel.c). */
  SCANCEL_MARKS_MISSING_CRON(V22_05, V23_11),
  /** sbatch adds up all --mail-type options; later, the last one counts (slurm_opt.c). */
  SBATCH_ADDS_UP_MAIL_TYPES(V22_05, V24_11),
  /** sbatch repeats --cpus-per-task among the TRES of each task (slurm_opt.c). */
  CPUS_PER_TASK_ARE_A_TRES(V23_11),
  /** sbatch writes that TRES as cpu=N; before, as cpu:N (slurm_opt.c). */
  CPUS_PER_TASK_FOLLOW_AN_EQUALS_SIGN(V24_05),
  /** User 99 and group 99 may not submit a batch job, nor ask when one would start (proc_req.c). */
  NOBODY_IS_REFUSED(V25_05),
  /** That refusal has an error of its own; before, it is an invalid user id (proc_req.c). */
  NOBODY_HAS_ITS_OWN_ERROR(V25_11),
  /** A host that calls itself loopback is known by its connection (interfaces/auth.c). */
  LOOPBACK_IS_NO_SUBMIT_HOST(V23_11),
  /** A host list may have functions, such as {@code feature{gpu}} (node_conf.c). */
  HOST_LISTS_HAVE_FUNCTIONS(V24_11),
  /** A slurmctld that ends drops its queue if slurmdbd is silent for 5 s (slurmdbd_agent.c). */
  QUEUES_FOR_SLURMDBD_ARE_GIVEN_UP(V22_05, V22_05),

  // How slurm.conf is read (read_config.c)

  /** Include is sought beside slurm.conf, not beside the file that has it (parse_config.c). */
  INCLUDES_ARE_BESIDE_SLURM_CONF(V23_02),
  /** Each line of Prolog and its like counts, not the last one alone. */
  SCRIPT_KEYS_ADD_UP(V24_05),
  /** PrologFlags=DeferBatch implies Alloc; before, it has no effect alone. */
  DEFER_BATCH_IMPLIES_ALLOC(V26_05),
  /** GANG in the PreemptMode of a PartitionName line is ignored (read_config.c). */
  PARTITION_LINES_IGNORE_GANG(V24_11),

  /** SelectTypeParameters of words that say nothing are as good as none. */
  EMPTY_SELECT_PARAMETERS_ARE_NONE(V22_05, V23_11),

  /** SelectTypeParameters has words about GRES, such as LL_SHARED_GRES. */
  SELECT_PARAMETERS_COVER_GRES(V23_11),

  /** SelectTypeParameters knows CR_NO_DIST_TOPO_BLOCK. */
  SELECT_PARAMETERS_COVER_RANKS(V26_05),

  /** A partition has one of four Exclusive values, and TOPO implies NODE. */
  PARTITIONS_HAVE_ONE_EXCLUSIVE_MODE(V26_05),

  /** Clients also get a partition's flags above bit 15, such as ExclusiveTopo. */
  PARTITION_FLAGS_HAVE_32_BITS(V24_05),

  /** The mark of select/linear in a job's resources is bit 5, not bit 15. */
  LINEAR_HAS_ITS_OWN_BIT(V25_11),

  /** select/linear places jobs by topology/tree. */
  LINEAR_FOLLOWS_SWITCHES(V22_05, V23_11),
  /** With sharing or preemption, select/linear sees all nodes of a weight (node_scheduler.c). */
  LINEAR_JOINS_EQUAL_WEIGHTS(V22_05, V24_11),
  /**
   * Cores are reserved as a job would be given them, and generic resources with them
   * (reservation.c).
   */
  RESERVATIONS_CHOOSE_AS_JOBS(V23_11),
  /** With IGNORE_JOBS, NodeCnt takes the first nodes regardless of Weight (reservation.c). */
  IGNORE_JOBS_IGNORES_WEIGHTS(V25_11),
  /**
   * The default memory beside reserved cores must be free at the reservation's start. Before, any
   * later time will do (reservation.c).
   */
  RESERVED_CORES_NEED_FREE_MEMORY(V25_11),
  /** A reservation of only generic resources gets all cores of their nodes, not one of each. */
  RESERVED_GRES_BRING_ALL_CORES(V24_11),
  /**
   * Each user of a reservation must be in each of its accounts, enforced or not (reservation.c).
   */
  RESERVED_USERS_NEED_THE_ACCOUNTS(V22_05, V23_02),
  /** Any reservation may count nodes of those with MAINT or OVERLAP (reservation.c). */
  COUNTED_NODES_MAY_BE_SHARED(V24_05),
  /** That no longer holds for MAINT (reservation.c). */
  COUNTED_NODES_AVOID_MAINTENANCE(V25_11),
  /** Whenever it starts, a reservation gets what is free soonest (reservation.c). */
  RESERVATIONS_TAKE_THE_SOONEST_ROOM(V23_11, V25_05),
  /** scontrol may name only known QOS in AllowQos and DenyQos (partition_mgr.c). */
  QOS_LISTS_MUST_BE_KNOWN(V25_11),
  /** A partition's unknown QOS is an error also where its nodes are given (partition_mgr.c). */
  UNKNOWN_QOS_ARE_REPORTED_BESIDE_NODES(V23_11),
  /**
   * The node list of an arbitrary distribution says how many tasks each node gets; it and the
   * number of nodes agree, and cannot be changed (job_mgr.c).
   */
  ARBITRARY_LISTS_ARE_BINDING(V23_11),
  /** That list has as many entries as the job has tasks (job_record.c). */
  ARBITRARY_LISTS_NAME_EACH_TASK(V25_11),
  /**
   * ReqNodeNotAvail names nodes that are DOWN, and no drained or awaited ones (node_scheduler.c).
   */
  REASONS_NAME_ONLY_DOWN_NODES(V24_11),
  /** The reason for too few nodes says if some are rebooting (job_scheduler.c). */
  REASONS_MENTION_REBOOTS(V24_11),
  /** A partition's OverSubscribe replaces a job's own only when it starts. From 23.11.6. */
  WAITING_JOBS_KEEP_THEIR_SHARING(V23_11),
  /** Cores are reserved of as many nodes as there are, unless a number is given (reservation.c). */
  RESERVATIONS_SPREAD(V25_11),
  /** A FLEX reservation's job keeps off the cores of other reservations (reservation.c). */
  FLEX_JOBS_AVOID_RESERVED_CORES(V25_11),

  /** With FLEX, OVERLAP opens only the reservation's own nodes (reservation.c, from 26.05.5). */
  FLEX_JOBS_OVERLAP_ONLY_THEIR_NODES(V26_05),
  /**
   * A reservation's job waits for another reservation that takes all its nodes in the job's
   * partition, whatever is left elsewhere. In 24.11 it does from 24.11.2 (reservation.c).
   */
  RESERVED_JOBS_COUNT_THEIR_PARTITION(V24_11),
  /** A change of nodes is refused to reservations of cores in so many words (reservation.c). */
  CORE_RESERVATIONS_SAY_WHAT_STAYS(V24_11),
  /**
   * Nodes of reservations with STATIC_ALLOC or MAINT are never replaced: neither goes with REPLACE
   * or REPLACE_DOWN, which say what they want (reservation.c).
   */
  MAINTAINED_NODES_ARE_NOT_REPLACED(V23_02),
  /** slurmdbd is told of new nodes under REPLACE or REPLACE_DOWN (reservation.c, from 25.11.1). */
  REPLACING_RESERVATIONS_ARE_TOLD(V25_11),
  /** It is also told if a reservation without these flags got new nodes (reservation.c). */
  REPLACED_NODES_ARE_TOLD(V26_05),
  /** Groups of a reservation let root and SlurmUser in as well (reservation.c). */
  RESERVATION_GROUPS_HOLD_ROOT(V23_11),
  /**
   * The node table is in the order of slurm.conf under topology/block (slurmctld/read_config.c).
   */
  BLOCKS_KEEP_THE_ORDER_OF_NODES(V23_11, V24_11),
  /**
   * A start sorts dynamic nodes in among those of slurm.conf; otherwise they follow these, in the
   * order of node_state. So from 23.02.2 to 23.11.1 (slurmctld/read_config.c).
   */
  STARTS_SORT_DYNAMIC_NODES(V23_02, V23_02),
  /** A slurmd without configuration gets the nodes' prologs and epilogs (fetch_config.c). */
  NODES_ARE_SENT_SCRIPTS(V23_11),
  /** It gets those of tasks too (fetch_config.c). */
  NODES_ARE_SENT_TASK_SCRIPTS(V25_11),

  // How scontrol shows the configuration (read_config.c)

  /** Plugins that do nothing have no name; before, it ended in none. */
  IDLE_PLUGINS_HAVE_NO_NAME(V23_11),
  /** A topology without structure is one plugin, whatever slurm.conf calls it. */
  FLAT_TOPOLOGY_HAS_ONE_NAME(V23_11),
  /** That name is topology/flat; before, topology/default. */
  FLAT_TOPOLOGY_IS_CALLED_FLAT(V25_05),

  /** topology.conf has BlockSizes instead of BlockLevels. */
  BLOCKS_HAVE_SIZES(V24_05),

  /** A switch or block may be empty, and a block may be smaller than the base size. */
  TOPOLOGY_UNITS_MAY_BE_EMPTY(V25_05),

  /** A tree without switches, or a block topology without blocks, is an error. */
  TOPOLOGIES_NEED_UNITS(V25_11),

  /** topology.yaml defines named topologies, and takes precedence over topology.conf. */
  TOPOLOGIES_HAVE_NAMES(V25_05),

  /** A node stays in the topologies that its Topology= does not name (interfaces/topology.c). */
  NODES_STAY_IN_UNNAMED_TOPOLOGIES(V25_05, V25_05),

  /** There are ring and torus3d topologies, and a flat one has options. */
  TOPOLOGIES_INCLUDE_RINGS(V26_05),

  /** TopologyParam=SwitchAsNodeRank orders the node table. */
  SWITCHES_RANK_NODES(V23_02),

  /** TopologyParam=BlockAsNodeRank orders the node table. */
  BLOCKS_RANK_NODES(V25_11),

  /** Topology in the --conf of any slurmd moves its node after a boot. */
  REGISTRATIONS_SET_TOPOLOGY(V25_11),

  /** slurmd's --extra and instance count only after a boot, not at each start (node_mgr.c). */
  ONLY_BOOTS_DESCRIBE_NODES(V26_05),

  /** A step picks its nodes and numbers its tasks by leaf switch or block. */
  TOPOLOGIES_RANK_TASKS(V26_05),

  /** scontrol show topology lists a leaf's known nodes, sorted, instead of the file's text. */
  LEAF_SWITCHES_SHOW_KNOWN_NODES(V25_05),

  /** scontrol show topology also lists the blocks that consist of base blocks. */
  AGGREGATED_BLOCKS_ARE_SHOWN(V24_11),

  /** A cloud node's Topology from scontrol survives a reconfigure, and a power-down resets it. */
  NODE_TOPOLOGY_LASTS_UNTIL_POWER_DOWN(V25_11),
  /** RoutePlugin is gone; what it said stands in TopologyParam. */
  ROUTES_ARE_PART_OF_TOPOLOGY(V23_11),
  /** JobContainerType is called NamespaceType. */
  JOB_CONTAINERS_ARE_NAMESPACES(V25_11),
  /** UnkillableStepTimeout is at least five times MessageTimeout. */
  UNKILLABLE_STEPS_OUTLAST_MESSAGES(V24_05),
  /** JobCompParams is told (proc_req.c). */
  JOB_COMP_PARAMS_ARE_TOLD(V23_02),
  /** JobCompLoc of jobcomp/mysql has a default (read_config.h). */
  JOB_COMP_LOC_HAS_A_DEFAULT(V22_05, V22_05),
  /** A completion record names one partition of a job, not all that it asked for. */
  JOB_COMP_NAMES_ONE_PARTITION(V25_05),
  /** The record of a resize begins at that resize, not at the one before (job_mgr.c). */
  JOB_COMP_RESIZES_TAKE_NO_TIME(V24_11),
  /** A completion document has the job's script only with JobCompParams=send_script. */
  JOB_COMP_SCRIPTS_ARE_OPTIONAL(V25_05),
  /** A completion document has an empty text where later ones have null (data.c). */
  JOB_COMP_HAS_NO_NULLS(V22_05, V22_05),
  /** A completion document has failed_node. */
  JOB_COMP_HAS_FAILED_NODES(V23_02),
  /** A completion document has the job's constraints. */
  JOB_COMP_HAS_FEATURES(V23_02),
  /** A completion document leaves out times that are unknown, and a negative wait. */
  JOB_COMP_OMITS_UNKNOWN_TIMES(V23_11),
  /** A completion document has the TRES by number too. */
  JOB_COMP_HAS_TRES_IDS(V23_11),
  /** A completion document has the job's priority. */
  JOB_COMP_HAS_PRIORITIES(V24_05),
  /** The program of jobcomp/script gets ELIGIBLE. */
  JOB_COMP_SCRIPTS_KNOW_ELIGIBILITY(V24_05),
  /** Completion records other than filetxt's have the job's SLUIDs. */
  JOB_COMP_HAS_SLUIDS(V26_05),
  /** A completion document has admin_comment, and with send_comment the user's. */
  JOB_COMP_HAS_COMMENTS(V26_05),
  /** With gres/gpu its memory and use are tracked too. */
  GPU_USE_IS_TRACKED(V23_02),
  /** A plugin's key without a value is told as (null), and mebibytes without a space. */
  PLUGIN_KEYS_SAY_NULL(V24_05),
  /** HealthCheckNodeState has room for START_ONLY and REBOOT_ONLY: other bits than before. */
  HEALTH_CHECKS_AT_START(V25_11),
  /** SlurmdParameters are among the flags. */
  SLURMD_PARAMETERS_ARE_FLAGS(V24_05),
  /** DebugFlags=WorkQueue is another word for Thread; before, for Conmgr. */
  WORK_QUEUES_ARE_THREADS(V26_05),
  /** The word cloud in PrivateData. */
  KNOWS_PRIVATE_CLOUD(V22_05, V22_05),
  /** KeepPowerSaveSettings in ReconfigFlags. */
  KNOWS_KEEP_POWER_SAVE_SETTINGS(V23_02),
  /** KeepNodeStateFuture in ReconfigFlags. */
  KNOWS_KEEP_NODE_STATE_FUTURE(V24_11, V24_11),
  /** job_extra in AccountingStoreFlags. */
  KNOWS_JOB_EXTRA(V23_02),
  /** no_stdio in AccountingStoreFlags. */
  KNOWS_NO_STDIO(V24_05),
  /** format_stderr in LogTimeFormat. */
  KNOWS_FORMAT_STDERR(V23_11, V24_11),
  /** MAX_TRES_GRES in PriorityFlags. */
  KNOWS_MAX_TRES_GRES(V25_05),
  /** disable_http in CommunicationParameters. */
  KNOWS_DISABLE_HTTP(V25_11),
  /** rl_enable in SlurmctldParameters. */
  KNOWS_RATE_LIMITS(V23_02),
  /** reconfig_on_restart in SlurmctldParameters. */
  KNOWS_RECONFIG_ON_RESTART(V25_11),
  /** health_check_report in SlurmctldParameters. */
  KNOWS_HEALTH_CHECK_REPORT(V26_05),

  // What is taken from users (job_mgr.c)

  /** A job that lost a node has the exit status 1, whatever its script did. */
  FAILED_NODES_ARE_EXIT_CODES(V24_11),
  /** A node that misses a job's script is its failed node (_purge_missing_jobs, from 23.11.5). */
  LOST_SCRIPTS_NAME_THEIR_NODE(V23_11),
  /** A job that is held at MaxBatchRequeue has a description (_handle_requeue_limit). */
  REQUEUE_LIMITS_ARE_DESCRIBED(V23_02),
  /** A job that makes way for reservations (--signal=R:) wants a PreemptMode (job_mgr.c). */
  YIELDING_JOBS_WANT_PREEMPTION(V24_11),
  /** Such a job has the mode CANCEL instead of OFF or SUSPEND (preempt.c). */
  YIELDING_JOBS_ARE_ALWAYS_ENDED(V24_11),
  /** A job that exits in its grace time is PREEMPTED, and requeued if its mode says so. */
  EXITS_IN_GRACE_TIME_ARE_PREEMPTIONS(V24_05),
  /** Killing a heterogeneous job's step cancels the job: a bug until 26.05.3 (job_mgr.c). */
  STEP_KILLS_END_HET_JOBS(V25_11, V26_05),
  /** AllowAccounts and DenyAccounts mean accounts below those that they name (partition_mgr.c). */
  ACCOUNT_LISTS_MEAN_ALL_BELOW(V23_02),
  /** AllowAccounts and DenyAccounts bind only where associations are enforced (partition_mgr.c). */
  ACCOUNT_LISTS_NEED_ENFORCEMENT(V23_02),
  /** Whose account a partition is not for reads the reason alone, and not which ones it is for. */
  ACCOUNTS_ARE_NOT_NAMED(V23_02),
  /** Who is not in the groups of a partition may queue there, and waits. */
  JOBS_OUTSIDE_ALLOW_GROUPS_MAY_QUEUE(V23_02),
  /** Nothing is judged in a change of a job that is not the caller's: it is refused. */
  STRANGERS_CHANGE_NOTHING(V23_02),
  /** The answer to an update carries the message of a job_submit plugin (job_mgr.c). */
  UPDATES_SHOW_PLUGIN_MESSAGES(V23_02),
  /** An update that repeats a running job's --nodelist is ignored; before, it shrank the job. */
  SAME_NODE_LIST_IS_NO_RESIZE(V23_02),
  /** An update can change a pending job's MCS label. */
  MCS_LABELS_CAN_CHANGE(V25_05),
  /** MCSParameters=privatedata has no effect with mcs/none (interfaces/mcs.c). */
  MCS_PRIVACY_NEEDS_A_PLUGIN(V23_11),
  /** A step is of the user who asks for it; before, root might name another. */
  STEPS_ARE_THE_CALLERS(V23_02),
  /** So is an allocation; before, root and SlurmUser might name another. */
  ALLOCATIONS_ARE_THE_CALLERS(V23_11),
  /** Operators and coordinators signal steps, as they do jobs; before, SlurmUser and root alone. */
  STEPS_ARE_SIGNALLED_LIKE_JOBS(V25_05),
  /**
   * A time limit that came from a MaxWall is worked out anew when its job is moved. From 25.05.6 to
   * 25.11.4, only a new QOS does that.
   */
  MOVED_JOBS_HAVE_NEW_TIME_LIMITS(V25_05),
  /** Coordinators suspend and resume jobs of their accounts; before, operators alone. */
  COORDINATORS_SUSPEND(V24_05),
  /** Owners suspend and resume their jobs too: a bug until 26.05.5, kept only for old logs. */
  OWNERS_SUSPEND(V26_05),
  /** A list of partitions that names none means the default one. */
  EMPTY_PARTITION_IS_THE_DEFAULT(V25_11),
  /** A waiting job shows its partitions in its stored order, and is in the last of them. */
  WAITING_JOBS_END_IN_THE_LAST_PARTITION(V24_05),
  /** The partitions of a changed job are put in the order of their tiers (partition_mgr.c). */
  CHANGED_PARTITIONS_ARE_ORDERED(V24_11),
  /** A job's partitions check it in the order of their tiers, not in the order of its list. */
  PARTITIONS_ADMIT_BY_TIER(V24_11),
  /** A job may name more nodes than it asks for, to choose among. */
  NAMED_NODES_ARE_A_CHOICE(V23_02),
  /** RequeueExit and RequeueExitHold pass over a job that may not be requeued (job_mgr.c). */
  NO_REQUEUE_OUTRANKS_EXIT_CODES(V23_11),
  /** A crontab's job may always be requeued (crontab.c). */
  CRON_JOBS_MAY_BE_REQUEUED(V23_02),
  /** A flag keeps whether the number of tasks was asked for. */
  GIVEN_TASKS_ARE_FLAGGED(V23_02),

  /** Where the number of nodes is left open, tasks limit it (node_scheduler.c). */
  TASKS_LIMIT_NODES(V26_05),
  /**
   * A job with fewer tasks than its nodes or its partition's MinNodes is refused, and so is an
   * update to fewer tasks than the job has nodes (job_mgr.c).
   */
  TASKS_MUST_COVER_MIN_NODES(V26_05),
  /** EnforcePartLimits takes a job without --nodes for one of a single node (job_mgr.c). */
  MIN_NODES_MUST_BE_ASKED_FOR(V23_02),
  /** scontrol reboot says which nodes it passes over (proc_req.c). */
  SKIPPED_REBOOTS_ARE_TOLD(V24_05),
  /** scontrol reboot ASAP implies NextState=RESUME, even for a node that was drained before. */
  ASAP_REBOOTS_RESUME(V22_05, V23_11),
  /** A job that has started has --ntasks-per-node on each node, if fewer too (node_scheduler.c). */
  TASKS_FILL_NODES(V22_05, V22_05),
  /** SLURM_JOB_QOS_HET_GROUP_n has the QOS's description (job_scheduler.c). */
  HET_JOBS_HAVE_DESCRIBED_QOS(V22_05, V23_11),
  /** SchedulerParameters=defer_batch, which lets srun and salloc start at once. */
  KNOWS_DEFER_BATCH(V23_02),
  /** With bf_licenses, a job whose licenses are planned for another shows Licenses. */
  BACKFILL_BLAMES_LICENSES(V24_05),
  /** An array's backfill slots and running tasks stay within its throttle. From 23.02.4. */
  ARRAY_SLOTS_OBEY_THE_THROTTLE(V23_02),
  /** SchedulerParameters=extra_constraints. */
  KNOWS_EXTRA_CONSTRAINTS(V23_11),
  /** SchedulerParameters=time_min_as_soft_limit. */
  KNOWS_TIME_MIN_AS_SOFT_LIMIT(V23_11),
  /** SchedulerParameters=bf_allow_magnetic_slot. */
  KNOWS_BF_ALLOW_MAGNETIC_SLOT(V24_11),
  /** SchedulerParameters=bf_topopt_enable. */
  KNOWS_BF_TOPOPT(V24_11),
  /** SchedulerParameters=ignore_constraint_validation. */
  KNOWS_IGNORE_CONSTRAINT_VALIDATION(V24_11),
  /** SchedulerParameters=requeue_delay. */
  KNOWS_REQUEUE_DELAY(V25_11),
  /** A waiting job that is given another number of tasks has as many CPUs. */
  NEW_TASKS_GET_CPUS(V23_02),
  /** An update derives a job's tasks again only if it names its nodes or tasks (job_mgr.c). */
  NEW_CPUS_LEAVE_THE_TASKS(V25_05),
  /** An update to CPUsPerTask=0 is refused (job_mgr.c). */
  TASKS_NEED_CPUS(V23_11),
  /** MaxMemPerCPU gives the tasks the CPUs that their memory costs. */
  MEMORY_ENLARGES_TASKS(V24_11),
  /** For memory limits, a whole node has the CPUs of the partition's largest, not its first. */
  MEMORY_LIMITS_COUNT_THE_LARGEST_NODE(V24_11),
  /** A time limit that ends after the deadline is refused. */
  TIME_LIMITS_MEET_DEADLINES(V23_02),
  /** EnforcePartLimits checks AllowQos before AllowGroups and AllowAccounts, not after them. */
  QOS_LISTS_ARE_CHECKED_FIRST(V24_11),
  /** --constraint and --prefer are checked before a job's array, partition, account and limits. */
  FEATURES_ARE_CHECKED_FIRST(V23_02),
  /** Whether nodes could ever run a job is asked of those too that a partition's limits hold. */
  HELD_BACK_JOBS_ARE_JUDGED(V24_11),
  /** But not of one whose reason is PartitionConfig, as for too many CPUs. From 25.05.1. */
  MISCONFIGURED_JOBS_ARE_NOT_JUDGED(V25_05),
  /** Nor of one with more nodes than its partition has or allows. From 25.11.2. */
  TOO_LARGE_JOBS_ARE_NOT_JUDGED(V25_11),
  /** Under EnforcePartLimits=ALL too, busy nodes in one partition keep a job from being refused. */
  BUSY_PARTITIONS_ALWAYS_SUFFICE(V24_05),
  /** Under EnforcePartLimits=ANY, a partition that denies access always gives its own error. */
  DENYING_PARTITIONS_GIVE_THE_ERROR(V25_05),
  /** --test-only uses each partition's sharing and limits, not those of the job's first one. */
  ESTIMATES_FOLLOW_EACH_PARTITION(V25_11),
  /** --test-only has its own error for a partition without nodes. In 25.11 it has from 25.11.7. */
  ESTIMATES_NAME_EMPTY_PARTITIONS(V25_11),
  /** There may be MaxJobCount jobs, and not one fewer. */
  MAX_JOB_COUNT_IS_REACHED(V25_05),
  /** A job beyond MaxJobCount gets an error of its own instead of EAGAIN. */
  MAX_JOB_COUNT_IS_NAMED(V26_05),
  /** A running job's new size may be named as least and most. */
  NEW_SIZE_MAY_BE_NAMED_TWICE(V23_02),
  /** ArrayTaskThrottle is refused for tasks and for jobs that are not arrays (job_mgr.c). */
  ONLY_ARRAYS_ARE_THROTTLED(V23_11),
  /** An array's record stays one until its last task starts (slurmctld/job_mgr.c). */
  LAST_TASKS_STAY_IN_ARRAYS(V25_11),
  /** What is told of the tasks of an array stands in brackets. */
  ARRAY_OUTCOMES_HAVE_BRACKETS(V26_05),

  // What Lua scripts can use (slurm_lua.c, job_submit_lua.c)

  /** job_desc has power_flags. */
  LUA_HAS_POWER_FLAGS(V22_05, V23_11),
  /** The slurm table names every error, not only eight. */
  LUA_HAS_ALL_ERRORS(V23_02),
  /** assoc_comment, selinux_context, a job's extra and max_cpus_per_socket can be read. */
  LUA_HAS_COMMENTS_AND_CONTEXTS(V23_02),
  /** slurm.log_user also works in slurm_job_modify. */
  LUA_MESSAGES_REACH_UPDATES(V23_02),
  /** mcs_label and the flags for shared GRES exist. */
  LUA_HAS_MCS_AND_SHARING(V23_11),
  /** A job's dependencies and slurm.STEPMGR_ENABLED exist. */
  LUA_HAS_DEPENDENCIES(V24_05),
  /** assoc_qos and slurm.get_qos_priority exist. */
  LUA_HAS_QOS_DETAILS(V24_11),
  /** segment_size, the flags for segments and slurm.EXPEDITED_REQUEUE exist. */
  LUA_HAS_SEGMENTS(V25_11),
  /** core_spec, thread_spec and a job's SLUIDs exist. */
  LUA_HAS_CORE_SPEC_AND_SLUID(V26_05),
  /** The slurm table converts to and from JSON and YAML. */
  LUA_HAS_SERIALIZERS(V26_05),
  /** An error in job_submit.lua refuses the request; before, it is only logged. */
  LUA_ERRORS_REFUSE_JOBS(V26_05),

  // Constraints and dependencies (job_scheduler.c)

  /** What is wrong with --prefer is told of --prefer. */
  PREFERENCES_HAVE_THEIR_ERROR(V23_02),
  /** A new job is tried with a --prefer that fits, despite ignore_prefer_validation (job_mgr.c). */
  UNCHECKED_PREFERENCES_ARE_TRIED(V22_05, V24_05),
  /** Counts outside of brackets stand alone. */
  COUNTED_FEATURES_STAND_ALONE(V23_02),
  /** Brackets may stand in parentheses. */
  BRACKETS_IN_PARENTHESES(V22_05, V22_05),
  /** What is closed is followed by an operator. */
  OPERATORS_FOLLOW_BRACKETS(V23_11),
  /** The releases for which older logs already follow that rule. */
  OPERATORS_FOLLOW_BRACKETS_IN_OLD_LOGS(V24_11),
  /** afterok and afternotok need a job that is known; before, they were met without it. */
  ENDS_OF_JOBS_MUST_BE_KNOWN(V23_02),
  /** A dependency on a job's start also waits while that job is CONFIGURING. */
  CONFIGURING_JOBS_HAVE_NOT_BEGUN(V25_05),
  /** One expression may have commas and question marks. */
  DEPENDENCIES_MAY_MIX(V22_05, V25_05),
  /** Text after a delay or a state is ignored, with all that follows it. */
  DEPENDENCIES_MAY_TRAIL_OFF(V22_05, V25_05),
  /** A job expands one other. */
  JOBS_EXPAND_ONE(V25_11),

  // Reservations and nodes (reservation.c, node_mgr.c)

  /** A magnetic reservation attracts no job that would outlast it, unless it has FLEX. */
  ATTRACTED_JOBS_MUST_FIT(V25_11),
  /** A flag lets its users delete a reservation. */
  USERS_MAY_DELETE_RESERVATIONS(V24_05),
  /** With FORCE_START, a new reservation may have begun long ago (reservation.c). */
  RESERVATIONS_MAY_HAVE_BEGUN(V25_05),
  /** A change that would lock a job out of its reservation is refused. */
  RESERVATIONS_KEEP_THEIR_JOBS(V23_11),
  /** A job that does not fit its reservation is not held (job_scheduler.c). */
  UNFIT_JOBS_AWAIT_THEIR_RESERVATION(V24_11),
  /** Jobs of root and SlurmUser may use any reservation that does not float. */
  RESERVATIONS_ARE_OPEN_TO_ROOT(V23_11),
  /** A reservation has one of the flags that repeat it at most, and none if it floats. */
  RESERVATIONS_REPEAT_IN_ONE_WAY(V23_02),
  /** A change may name the flag by which a reservation repeats already. From 23.11.6. */
  REPEATING_MAY_BE_SAID_AGAIN(V23_11),
  /**
   * Reservations overlap whenever one comes again; before, only hourly and daily ones, within a
   * week.
   */
  RESERVATIONS_MEET_AT_ANY_TIME(V23_02),
  /** One that repeats does not meet maintenance that is more than a week ahead. */
  DISTANT_MAINTENANCE_IS_IGNORED(V25_11),
  /** Excluded users and accounts stay excluded in a change (reservation.c, from 24.05.4). */
  RESERVED_EXCEPTIONS_STAY(V24_05),
  /** A user must be in a reservation's list to be taken out, as an account must. */
  RESERVED_NAMES_CHANGE_ALIKE(V24_11),
  /** A reservation that grows from the default partition keeps its name (reservation.c). */
  GROWN_RESERVATIONS_NAME_A_PARTITION(V24_05),
  /** A reservation's partition cannot be taken away. */
  RESERVATIONS_KEEP_THEIR_PARTITION(V26_05),
  /** CoreCnt is refused in so many words under select/linear. */
  RESERVED_CORES_NEED_CONS_TRES(V23_11),
  /** A saved reservation counts each node's threads, and before that its cores (reservation.c). */
  RESERVED_CORES_ARE_SAVED_AS_THREADS(V23_11),
  /** A reservation may be for all but some users. */
  RESERVATIONS_MAY_EXCEPT_USERS(V26_05),
  /** A transition that a node cannot make has an error of its own. */
  NODE_TRANSITIONS_HAVE_THEIR_ERROR(V25_11),
  /** So has what cannot be done to its power. */
  POWER_ACTIONS_HAVE_THEIR_ERROR(V26_05),
  /** slurmd knows REQUEST_RUN_POWER_ACTION. */
  SLURMD_RUNS_POWER_ACTIONS(V26_05),
  /** SuspendProgram and the like may have arguments (common/power_action.c). */
  POWER_PROGRAMS_TAKE_ARGUMENTS(V26_05),
  /** max_powered_nodes in SlurmctldParameters. */
  KNOWS_MAX_POWERED_NODES(V24_05),
  /** A job that no scheduler looks at also fails once it cannot meet its deadline (job_mgr.c). */
  DEADLINES_ARE_CHECKED_PERIODICALLY(V23_11),
  /** A reservation replaces nodes that have left its partition (slurmctld/reservation.c). */
  RESERVED_NODES_FOLLOW_THEIR_PARTITION(V26_05),
  /** State=IDLE is refused for a node whose reboot was issued. */
  REBOOTING_NODES_REFUSE_IDLE(V25_11),
  /** A node's LastBusyTime survives a restart (node_mgr.c). */
  LAST_BUSY_TIME_IS_SAVED(V24_05),
  /** State=FAIL fires {@code strigger --fail}; before, it counts as a drain (node_mgr.c). */
  FAILING_NODES_HAVE_THEIR_TRIGGER(V25_11),
  /** InactiveLimit counts from the first ping that a client misses (slurmctld/job_mgr.c). */
  INACTIVITY_BEGINS_WITH_A_MISSED_PING(V26_05),
  /** A drained or maintained node is not down when it was rebooted. */
  DRAINED_NODES_MAY_REBOOT(V23_11),
  /** A node with INVALID_REG gets no periodic health check (slurmctld/ping_nodes.c). */
  HEALTH_CHECKS_SKIP_INVALID_NODES(V23_11),
  /**
   * A reconfiguration may remove nodes. Before, slurmctld exits and ends no job (read_config.c).
   */
  RECONFIGURATIONS_REMOVE_NODES(V23_11),
  /** scontrol powers nodes down and up without any SuspendTime (slurmctld/power_save.c). */
  POWER_BY_HAND_NEEDS_NO_SUSPEND_TIME(V26_05),
  /** An invalid registration requeues the jobs that woke the node (slurmctld/node_mgr.c). */
  INVALID_NODES_LOSE_WAITING_JOBS(V23_02),
  /** It also replaces the reason of a node that is out of service (slurmctld/node_mgr.c). */
  INVALID_NODES_SHOW_THEIR_FAULT(V23_02),
  /** An unexpected reboot cancels one that was asked for (slurmctld/node_mgr.c). */
  UNEXPECTED_REBOOTS_CANCEL_REQUESTS(V24_11),
  /** State=POWER_UP leaves the NextState of a node that is up (slurmctld/node_mgr.c). */
  NEEDLESS_POWER_UPS_KEEP_NEXT_STATE(V26_05),
  /** cloud_reg_addrs holds for dynamic nodes, too (slurmctld/node_mgr.c). */
  DYNAMIC_NODES_TELL_ADDRESSES(V23_02),
  /** A constraint with changeable features may use | and parentheses (node_features_helpers.c). */
  CHANGEABLE_FEATURES_ALLOW_OR(V23_02),
  /** A node that registers without an expected active feature is invalid (slurmctld/node_mgr.c). */
  ACTIVE_FEATURES_ARE_VALIDATED(V23_02),
  /** Only its fixed features are active on a powered-down node (slurmctld/power_save.c). */
  POWER_DOWN_RESETS_FEATURES(V23_02),
  /** A node that misses ResumeTimeout does not show as NOT_RESPONDING (slurmctld/power_save.c). */
  FAILED_RESUMES_END_SILENCE(V23_02),
  /** State=POWER_DOWN leaves POWERED_DOWN until SuspendProgram runs (slurmctld/node_mgr.c). */
  REPEATED_POWER_DOWNS_KEEP_NODES_OFF(V23_11),
  /** SchedulerParameters has requeue_on_resume_failure (slurmctld/job_mgr.c). */
  FAILED_RESUMES_MAY_REQUEUE(V25_05),
  /** That option also covers a node that is lost during its boot (25.11.7 slurmctld/job_mgr.c). */
  INTERRUPTED_RESUMES_MAY_REQUEUE(V25_11),
  /**
   * A reboot for a job shows as REBOOT_ISSUED, and does not use ResumeProgram
   * (slurmctld/job_scheduler.c).
   */
  JOB_REBOOTS_ARE_ISSUED(V26_05),
  /** A partition's ResumeTimeout applies to every reboot of its nodes (slurmctld/power_save.c). */
  PARTITIONS_TIME_REBOOTS(V26_05),
  /** Under ResumeTimeout=INFINITE, power saving waits for a node without end (power_save.c). */
  POWER_UPS_MAY_BE_ENDLESS(V25_05),
  /** Weight decides which powered-down node a job wakes (slurmctld/node_scheduler.c). */
  POWERED_DOWN_NODES_KEEP_WEIGHTS(V23_02),
  /** A job prefers a node that is up to one that is powering up (slurmctld/node_scheduler.c). */
  BOOTING_NODES_ARE_AVOIDED(V25_05),
  /** A slurmd -Z that starts down or drained sets its node's reason (slurmctld/node_mgr.c). */
  DYNAMIC_NODES_SET_REASONS(V23_02),
  /** scontrol create node fails for a duplicate or a full table (slurmctld/node_mgr.c). */
  NODE_CREATION_REPORTS_ERRORS(V23_11),
  /** A node may have State=EXTERNAL (slurmctld/node_mgr.c). */
  NODES_MAY_BE_EXTERNAL(V25_05),
  /**
   * Each registration of a cloud or dynamic node tells where it is; before, a valid one did with
   * cloud_reg_addrs (slurmctld/node_mgr.c, power_save.c).
   */
  REGISTRATIONS_ALWAYS_TELL_ADDRESSES(V23_11),
  /** Programs learn from a job's alias list where cloud and dynamic nodes are; later they ask. */
  JOBS_CARRY_NODE_ALIASES(V22_05, V23_02),
  /**
   * Dynamic nodes stay in a job's alias list with cloud_dns, and their boot does not make it "TBD"
   * (slurmctld/node_scheduler.c).
   */
  ALIASES_TELL_DYNAMIC_FROM_CLOUD(V23_11),
  /** Without accounting a node that is up again keeps the reason why it was not. */
  NODES_KEEP_REASONS(V23_11, V25_11),
  /** A node that fails gets the cause appended to its reason (slurmctld/node_mgr.c). */
  FAILURES_ADD_THEIR_REASON(V23_02),

  // Scheduling, and the life of jobs and steps

  /** With sched/builtin, priority/basic and equal tiers, jobs start in the order of their ids. */
  BUILTIN_SCHEDULER_MAY_BE_FIFO(V22_05, V24_05),
  /** A job that waits in a FLEX or ANY_NODES reservation blocks its partition (job_scheduler.c). */
  FLEXIBLE_JOBS_BLOCK_PARTITIONS(V24_11),
  /** Backfill plans with free nodes before those that become free. */
  BACKFILL_PREFERS_FREE_NODES(V22_05, V24_05),
  /**
   * What a job prefers holds up nobody behind it: it is tried without at once (job_scheduler.c).
   */
  PREFERENCES_HOLD_NOBODY_UP(V25_11),
  /** A node offers no cores beyond those that whole tasks fill (select/cons_tres). */
  NODES_OFFER_WHOLE_TASKS(V23_02),
  /** MaxCPUsPerSocket caps each job; before 24.11.1, it only closes sockets (job_test.c). */
  SOCKET_LIMITS_CAP_EACH_JOB(V24_11),
  /** A job limited to one node gets the first of the lightest, not the tightest (job_test.c). */
  SINGLE_NODES_ARE_FIRST_FIT(V26_05),
  /** In a tree, a node range grows into heavier nodes, and shrinks for --switches (job_test.c). */
  TREES_FOLLOW_NODE_RANGES(V23_02),
  /** A switch fits by its CPUs too, and without the nodes already taken (eval_nodes_tree.c). */
  SWITCHES_FIT_BY_WHAT_IS_LEFT(V24_05),
  /** A job may be refused with ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE (node_scheduler.c). */
  TOPOLOGIES_HAVE_THEIR_OWN_ERROR(V24_11),
  /** TopologyParam=TopoMaxSizeUnroll exists (job_mgr.c). */
  BLOCKS_UNROLL_NODE_RANGES(V24_11),
  /** Segments may exceed a base block, and may consist of named nodes (eval_nodes_block.c). */
  SEGMENTS_ARE_FLEXIBLE(V25_11),
  /** Batch jobs get SLURM_JOB_SEGMENT_SIZE (job_scheduler.c). */
  SCRIPTS_KNOW_THEIR_SEGMENT_SIZE(V25_05),
  /** A failed placement is repeated without the smallest node that it took (common_topo.c). */
  PLACEMENTS_DROP_ONE_NODE_AT_A_TIME(V25_11),
  /** --segment is ignored if it exceeds the job (eval_nodes_block.c). */
  OVERSIZED_SEGMENTS_ARE_IGNORED(V26_05),
  /** In blocks and toruses, --gpus must be a multiple of the segments (gres.c of 26.05.5). */
  SEGMENTS_DIVIDE_GRES(V26_05),
  /** With --exclusive=topo, the other nodes of a job's leaf switches are marked (node_mgr.c). */
  EXCLUSIVE_LEAVES_SHOW_AS_BLOCKED(V24_11),
  /** A pending reason says why no switch or block holds the job (node_scheduler.c). */
  TOPOLOGIES_EXPLAIN_WAITS(V26_05),
  /**
   * With --distribution=arbitrary, a tree does not apply. Blocks, LLN and --spread-job refuse the
   * job (eval_nodes.c).
   */
  TOPOLOGIES_PLACE_NO_ARBITRARY_JOBS(V26_05),
  /** A job of an OverSubscribe=YES partition keeps other partitions off only beside sharing. */
  ONLY_SHARING_SEPARATES_PARTITIONS(V23_11),
  /** Jobs of a partition with PreemptMode=OFF may share cores with each other (job_test.c). */
  UNPREEMPTABLE_PARTITIONS_OVERSUBSCRIBE(V23_11),
  /** Gang scheduling compares cores under CR_CPU, even without a task plugin (gang.c). */
  GANG_NEVER_COUNTS_CPUS(V23_11),
  /** A QOS suspends jobs even for one that does not oversubscribe (job_test.c). */
  QOS_SUSPENDS_WITHOUT_OVERSUBSCRIBE(V24_11),
  /** PreemptExemptTime also protects a job from suspension (job_test.c). */
  EXEMPT_JOBS_KEEP_THEIR_CORES(V26_05),
  /** With --ntasks-per-node a job may get more nodes than it has tasks (common_topo.c). */
  TASKS_PER_NODE_LIMIT_NO_NODES(V23_02),
  /** With --ntasks-per-gpu and no fixed number of nodes, each has as many as its GPUs serve. */
  TASKS_PER_GPU_MAY_BE_UNEVEN(V23_02),
  /** Each node has CPUs for --ntasks-per-node tasks, though the job has fewer (dist_tasks.c). */
  TASKS_PER_NODE_OUTRANK_TASKS(V25_11),
  /** A job's first node can make its steps: --stepmgr (job_mgr.c). */
  NODES_MAY_MAKE_STEPS(V24_05),
  /** CPUs follow the tasks that were asked for, not the CPUs (cons_tres/dist_tasks.c). */
  GIVEN_TASKS_ARE_LAID_OUT(V24_11),
  /** --spread-job deals CPUs to its nodes task by task (eval_nodes.c). */
  SPREAD_JOBS_ARE_EVEN(V25_05),
  /** A job that is queued again gets a new priority (job_mgr.c). */
  REQUEUED_JOBS_HAVE_NEW_PRIORITIES(V24_05),
  /** The exit code of a failed prolog is that of its job. */
  FAILED_PROLOGS_HAVE_EXIT_CODES(V23_11),
  /** A step's CPUs on a node are rounded up to cores together, not task by task (step_mgr.c). */
  TASKS_SHARE_CORES(V23_02),
  /** Those cores must not exceed the job's CPUs, which are not rounded up (step_mgr.c). */
  STEPS_NEED_ALL_THREADS_OF_THEIR_CORES(V23_02, V24_05),
  /** A job's count of used CPUs rises and falls by a step's whole cores (stepmgr.c). */
  STEPS_FREE_WHOLE_CORES(V24_11),
  /** srun states a step's CPUs per task, so they need not fit every node (stepmgr.c). */
  STEPS_STATE_CPUS_PER_TASK(V24_05),
  /** An overcommitted step makes do with the idle cores (stepmgr.c). */
  OVERCOMMIT_TAKES_IDLE_CORES(V25_05),
  /** It waits if a node has none (stepmgr.c). */
  OVERCOMMIT_NEEDS_AN_IDLE_CORE(V25_11),
  /** Under CR_CPU, a step is not charged for the threads that it leaves out (step_mgr.c). */
  STEPS_TAKE_SINGLE_THREADS(V23_11),
  /** A step's own --ntasks-per-core spreads its tasks over cores (step_mgr.c). */
  STEPS_HAVE_TASKS_PER_CORE(V23_02),
  /** A step is refused if no node of the cluster has its feature; before, it waits (stepmgr.c). */
  UNKNOWN_FEATURES_REFUSE_STEPS(V24_11),
  /** Steps go round a job's nodes (step_mgr.c). */
  STEPS_GO_ROUND_NODES(V24_11),
  /**
   * They go on from the node that was chosen last; before, from the highest in use (step_mgr.c).
   */
  STEPS_GO_ON_FROM_THE_LAST(V26_05),

  // What programs are told of jobs (job_mgr.c)

  /** The controller's scripts get a job's times, extra text and sharing in their environment. */
  SCRIPTS_KNOW_TIMES(V23_02),
  /** They get its SLUID, SELinux context and output file. */
  SCRIPTS_KNOW_SLUIDS(V25_11),
  /** Whether a job shares its nodes, and whether it holds them alone, are told apart. */
  EXCLUSIVE_IS_NOT_SHARING(V26_05),
  /** A batch script's environment has its name, dependency and the like (job_scheduler.c). */
  BATCH_KNOWS_ITS_OPTIONS(V24_05),
  /** Those include SLURM_NETWORK, which was for Cray systems alone (job_scheduler.c). */
  SCRIPTS_KNOW_THEIR_NETWORK(V25_05),
  /** select/linear, too, tells a job only of the threads that it asked for (job_resources.c). */
  LINEAR_LEAVES_THREADS_OUT(V23_11),
  /** SLURM_TASKS_PER_NODE comes from the controller. */
  TASKS_PER_NODE_ARE_TOLD(V26_05),
  /** For X11, nodes get the controller's name in place of a loopback address (node_scheduler.c). */
  X11_AVOIDS_LOOPBACK(V23_02),
  /** Where no output file is named, the controller names the default. */
  DEFAULT_OUTPUT_IS_NAMED(V25_11),
  /** Who wants mail of a job's end, but not of its failure, is told of a failure as an end. */
  FAILURES_ARE_MAILED_AS_ENDS(V23_02),
  /** Nobody is told that a job which had ended is queued again. */
  ENDED_JOBS_ARE_REQUEUED_SILENTLY(V25_11),

  // What clients are shown

  /** A job that a signal ended failed for that reason; before, as a failed launch. */
  RAISED_SIGNALS_ARE_REASONS(V23_02),
  /** A batch job's command is shown with its arguments. */
  ARGUMENTS_ARE_SHOWN(V22_05, V22_05),
  /** --qos=one,other: a job may have several QOS, and starts with the first that lets it. */
  JOBS_MAY_CHOOSE_QOS(V24_11),
  /** A waiting job's QOS is what was asked for; before, that of the accounting database. */
  ASKED_QOS_IS_SHOWN(V24_11),
  /** A resized job counts as having asked for what it holds. */
  RESIZED_JOBS_ASKED_FOR_IT(V23_11),
  /** A requeued job shows its range of nodes again; before, a single count. */
  REQUEUED_JOBS_SHOW_THEIR_RANGE(V23_02),
  /** The most nodes of a job for which none were looked for is at least what it asks for. */
  UNTRIED_JOBS_HAVE_A_MOST(V23_11),
  /** With --cpus-per-task, such a job shows only the nodes that its tasks fill (job_mgr.c). */
  UNTRIED_JOBS_ROUND_NODES_DOWN(V23_02),
  /** {@code scontrol requeue} of an ended job leaves that run's accounting record (job_mgr.c). */
  MANUAL_REQUEUES_KEEP_ENDED_RECORDS(V25_11),
  /** How a job holds whole nodes is told in bits; before, as a number. */
  WHOLE_NODES_ARE_BITS(V24_05),
  /** Where nodes are hidden, the table has blanks. */
  NODE_TABLE_HAS_BLANKS(V22_05, V24_05),
  /** A node on which jobs run may be planned. */
  BUSY_NODES_MAY_BE_PLANNED(V24_11),
  /** Nodes=ALL is shown as typed. */
  ALL_NODES_ARE_A_SET(V23_11),
  /** sbatch --test-only is told how much of the cluster is in use (job_scheduler.c). */
  WILL_RUN_TELLS_USAGE(V22_05, V24_11),
  /** sprio gets no list without priority/multifactor. */
  PRIORITIES_NEED_MULTIFACTOR(V22_05, V22_05),
  /** scontrol token without auth/jwt gets an empty token, and no error. */
  TOKENS_MAY_BE_EMPTY(V22_05, V22_05),
  /** AuthAltParameters=userclaimfield names a claim that holds the user (auth_jwt.c). */
  TOKENS_HAVE_A_SITES_USER_CLAIM(V23_02),
  /** A key file of auth/jwt that is open to other users is refused (auth_jwt.c). */
  TOKEN_KEYS_MUST_BE_PROTECTED(V23_11),
  /** A key of a JWKS file that names no algorithm counts as RS256 (auth_jwt.c). */
  TOKEN_KEYS_NEED_NO_ALGORITHM(V25_05),
  /** AuthAltParameters=use_jwt_client_ids takes uid and gid from a token (auth_jwt.c). */
  TOKENS_MAY_CARRY_IDS(V26_05),

  // What slurmdbd is told (accounting_storage_slurmdbd.c)

  /** The controller numbers the records of jobs by their SLUIDs; before, slurmdbd did. */
  CONTROLLERS_NUMBER_RECORDS(V24_11),
  /** A new job's record is sent during its submission, not later by a thread (job_mgr.c). */
  NEW_JOBS_ARE_RECORDED_AT_ONCE(V24_11),
  /** AccountingStorageParameters=max_step_records (interfaces/accounting_storage.c). */
  KNOWS_MAX_STEP_RECORDS(V24_05),
  /** All steps of a resized job belong to the record from before its first resize. */
  STEPS_STAY_IN_THE_FIRST_RECORD(V26_05),

  // What slurmctld saves (job_mgr.c and job_record.c, node_mgr.c)

  /** A state file that is missing is read from its last generation. */
  OLD_STATE_IS_READ(V22_05, V24_11),
  /** KeepPartInfo in ReconfigFlags counts at each start too (slurmctld/read_config.c). */
  STARTS_HEED_RECONFIG_FLAGS(V24_05),
  /** A reconfigure restarts slurmctld, which then computes priorities (slurmctld/controller.c). */
  RECONFIGURES_COMPUTE_PRIORITIES(V23_11),
  /** Backfill selects no nodes if reservations delay a job beyond bf_window (backfill.c). */
  NO_TRIALS_BEHIND_LONG_RESERVATIONS(V23_11),
  /** Started with -R, it takes nodes out of service that have gres/shard (gres.c). */
  FULL_RECOVERY_REFUSES_SHARDS(V23_11, V25_11),
  /** The cluster has a number, which stands in the ids of its jobs (controller.c). */
  CLUSTERS_HAVE_A_NUMBER(V24_11),
  /** The mark before a job's details is a boolean. */
  DETAILS_ARE_MARKED_BY_ONE(V24_11),
  /** A job's nodes are saved as places in the node table. */
  JOBS_SAVE_THEIR_NODES(V24_05),
  /** A job's SLUID has its own place; before, it stood for the index of the database. */
  SLUIDS_ARE_SAVED_APART(V25_11),
  /** What a job asked for is saved apart from what is in force. */
  ASKED_COUNTS_ARE_SAVED_APART(V26_05),
  /** A step saves what its switch plugin knows, even if it does nothing. */
  STEPS_SAVE_A_SWITCH(V22_05, V23_02),
  /** How many CPUs a step has on each node is saved. */
  STEPS_SAVE_CPUS(V23_11),
  /** SuspendExcNodes, SuspendExcParts and SuspendExcStates are saved. */
  POWER_EXCEPTIONS_ARE_SAVED(V23_02),
  /** A node's port is saved. */
  NODES_SAVE_PORTS(V23_11),
  /** A node's threads per core in use are saved. */
  NODES_SAVE_THREADS(V24_05),
  /** The number of a node's cores is saved. */
  NODES_SAVE_CORES(V25_05),
  /** A node's SuspendTime is saved. */
  NODES_SAVE_SUSPEND_TIMES(V26_05),
  /** A node's place in the table is saved. */
  NODES_SAVE_THEIR_PLACES(V26_05),
  /** A heterogeneous job asks for licences in its first component only (proc_req.c). */
  LICENSES_ARE_THE_LEADERS(V23_02),
  /**
   * A heterogeneous job is refused if limits would stop it on an idle cluster, even without
   * DenyOnLimit. Before, the sum of its components counted as one submission (proc_req.c).
   */
  COMPONENTS_MUST_FIT_LIMITS(V26_05),
  /**
   * An allocation that must start at once is told that there are no licences, and only if its
   * priority is the highest; before, that it depends on others (job_mgr.c, node_scheduler.c).
   */
  LICENSES_ARE_NO_DEPENDENCY(V23_02),
  /**
   * A new allocation waits only behind jobs whose partitions share nodes with its own, and also at
   * equal priority. All partitions of both jobs count (job_mgr.c).
   */
  ALLOCATIONS_KEEP_QUEUE_ORDER(V24_11),
  /**
   * A new allocation overtakes a job that waits for any accounting limit. Before, only the limits
   * with the oldest reason numbers counted (acct_policy.c).
   */
  ALLOCATIONS_OVERTAKE_AT_ANY_LIMIT(V24_05),
  /** A licence's count may follow {@code =} as well as a colon (licenses.c). */
  LICENSES_MAY_HAVE_EQUALS(V23_11),
  /** A count of 0 asks for nothing, even of a license that is short (licenses.c of 25.11.6). */
  ZERO_LICENSES_ARE_NONE(V25_11),
  /** A requeue turns a job's licenses {@code a,b,a} into {@code a:2;b:1} (job_mgr.c of 25.11.7). */
  REQUEUES_REWRITE_LICENSES(V25_11),
  /** A requeue holds a job if the cluster no longer has its licenses (job_mgr.c of 25.11.7). */
  REQUEUES_CHECK_LICENSES(V25_11),
  /** The same for those of a reservation (reservation.c). */
  RESERVATIONS_REWRITE_LICENSES(V25_05),
  /** A pending job is held if slurm.conf loses its licenses (slurmctld/read_config.c). */
  REMOVED_LICENSES_HOLD_JOBS(V26_05),

  /** One of several licences may do: {@code -L a|b} (licenses.c). */
  LICENSES_MAY_BE_ALTERNATIVES(V25_05),
  /** A partition has more than 16 flags. */
  PARTITIONS_SAVE_MORE_FLAGS(V24_05),

  // Generic resources (gres.c)

  /** Generic resources are asked for as gres/gpu:2, before as gres:gpu:2. */
  GRES_ARE_ASKED_WITH_SLASHES(V23_11),
  /** TresBind names any generic resource, as gres/nic:closest; before, only gpu:closest. */
  ANY_GRES_CAN_BE_BOUND(V23_11),
  /** A type is all between the name and the count. */
  GRES_TYPES_MAY_HAVE_COLONS(V23_11),
  /** Cores that gres.conf names beside a device are whole sockets. */
  GRES_CORES_ARE_WHOLE_SOCKETS(V24_11),
  /** A type that a node reports must stand in slurm.conf, if types do. */
  GRES_TYPES_MUST_BE_KNOWN(V23_11),
  /** A reconfiguration forgets what nodes reported, so a held GRES may get a new count (gres.c). */
  RECONFIGURATIONS_RECOUNT_GRES(V23_11),
  /** A start ends a job that holds devices of a type that its node's Gres lacks (gres.c). */
  STARTS_CHECK_HELD_GRES_TYPES(V23_11),
  /** A start ends the jobs on shards or MPS shares of a node that now has fewer (gres.c). */
  STARTS_CHECK_SHARE_COUNTS(V26_05),
  /** What any number of jobs may use at once is shown as no_consume. */
  UNCOUNTED_GRES_ARE_MARKED(V23_02),
  /** What a node has none of is shown as 0 in use. */
  MISSING_GRES_ARE_SHOWN(V22_05, V23_11),
  /** Of shared devices it is shown how much of each is in use. */
  GRES_SHARES_ARE_SHOWN(V23_11),
  /** The shares in use of a GPU that a job holds whole are shown as a dash (gres.c). */
  SHARES_OF_HELD_GPUS_ARE_DASHES(V26_05),
  /** For their devices, tasks count as spread over all the job's cores (gres_select_filter.c). */
  TASKS_SPREAD_OVER_SPARE_CORES(V24_11),
  /** Bound --gpus that seem to need few sockets get those with most GPUs (gres_sock_list.c). */
  BOUND_CPUS_TAKE_THE_RICHEST_SOCKET(V22_05, V25_05),
  /** --cpus-per-gpu counts in that estimate of the sockets (cons_tres/job_test.c). */
  CPUS_OF_GRES_NEED_SOCKETS(V23_11, V25_05),
  /** Those without a type are shown as of the type (null). */
  UNTYPED_GRES_ARE_NULL(V22_05, V25_11),
  /** Devices go to sockets by the cores that a job has there; before, one to each first. */
  GRES_FOLLOW_CORES(V24_05),
  /** Under CR_Socket, devices take no single cores from a job (gres_filter.c). */
  GRES_LEAVE_SOCKETS_WHOLE(V23_02),
  /** A node offers the cores and devices of no more tasks than the job has (eval_nodes.c). */
  TASKS_LIMIT_GRES_OFFERS(V25_11),
  /** A job gets the CPUs of its devices, however few its tasks use (dist_tasks.c). */
  GRES_KEEP_THEIR_CPUS(V24_11),
  /** With a total of devices, a node's tasks are settled as it is taken (eval_nodes.c). */
  GRES_TOTALS_SETTLE_TASKS(V24_05),
  /** The CPUs that devices leave on a node must meet --mincpus (eval_nodes.c, dist_tasks.c). */
  GRES_MUST_LEAVE_MIN_CPUS(V24_11),
  /** A prolog is told of the devices by the types that a job got, not that it asked for. */
  PROLOGS_KNOW_GRES_TYPES(V24_05),
  /** A new job without a working directory is refused, unless it runs in a container. */
  JOBS_NEED_A_WORK_DIR(V23_11),
  /** A batch job without an environment is told so, not that its files could not be written. */
  MISSING_ENVIRONMENTS_ARE_NAMED(V26_05),
  /** A new job whose wckey starts with a star is refused. */
  WCKEYS_HAVE_NO_STAR(V25_05),
  /** A job that names no number of CPUs asks for those of all its tasks. */
  UNSET_CPUS_FOLLOW_TASKS(V23_02),
  /** Licenses are listed in the order of slurm.conf, not in its reverse. */
  LICENSES_KEEP_THEIR_ORDER(V25_05),
  /** A node that has reported no load shows 0, not N/A. */
  UNKNOWN_LOADS_ARE_ZERO(V23_11),
  /** CPUs that come with GPUs raise the number asked for at once. */
  GPUS_RAISE_CPUS(V24_05),
  /** DefMemPerGPU counts in what a job asks for. */
  GPUS_RAISE_MEMORY_ASKED(V25_05),
  /** A partition's DefMemPerCPU=0 leaves the cluster's default in force (job_mgr.c). */
  ZERO_MEMORY_PER_CPU_IS_NO_DEFAULT(V25_05),
  /** CPUs for each GPU are not taken without a GPU. */
  CPUS_NEED_GPUS(V23_02),
  /** A step may not ask for devices that its job did not ask for by that name, nor for more. */
  STEPS_ASK_FOR_GRES_OF_THEIR_JOB(V22_05, V22_05),
  /** A step that counts its devices as a whole gets nodes that have enough of them. */
  STEPS_LOOK_FOR_GRES(V23_02),
  /** A job that finds no free nodes is held against limits with those that it would get later. */
  BUSY_NODES_COUNT_ONCE(V24_11),
  /** A program that powers nodes is killed after the longest ResumeTimeout or SuspendTimeout. */
  POWER_PROGRAMS_TIME_OUT(V23_02),
  /** In SuspendExcNodes=list:count, nodes that run jobs count among those that stay up. */
  BUSY_NODES_COUNT_AS_KEPT_UP(V24_05),
  /** slurmd drops what it knows of a job's earlier run only every two seconds. */
  SLURMD_FORGETS_RUNS_LATE(V22_05, V22_05),
  /** --cpus-per-gpu counts for steps, too. */
  GPUS_OF_STEPS_BRING_CPUS(V23_11);

  private final Release first;
  private final Release last;

  Behaviour(Release first) {
    this(first, Release.NEWEST);
  }

  Behaviour(Release first, Release last) {
    this.first = first;
    this.last = last;
  }

  /** Whether programs of that release do so. */
  public boolean in(Release release) {
    return release.compareTo(first) >= 0 && release.compareTo(last) <= 0;
  }
}
