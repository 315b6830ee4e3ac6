package baton.controller.apply.change;

import baton.controller.model.Format;

/**
 * What commands meant otherwise in an earlier format of the log (ADR 0051). Code that carries a
 * command out asks {@link Change#follows}; where the answer is no, it does what it always did. A
 * rule goes, and the old way with it, when no data of its format is opened any more.
 */
public enum Rule {
  /** Each job has an SLUID from its submission on, and another one each time it is requeued. */
  JOBS_HAVE_SLUIDS(Format.V2),

  /** A job that loses a node to a reconfiguration, but not its script's, is queued again. */
  REMOVED_NODES_REQUEUE(Format.V2),

  /** Memory limits the steps of those jobs alone that were given some. */
  UNCOUNTED_MEMORY_LIMITS_NO_STEPS(Format.V2),

  /**
   * A job that its node cannot start is held, and counts as failed, also where slurmd of 23.02 and
   * later does not ask for that; before, it ran on the next node, and a failed prolog ended a job
   * before its node had said what is to become of it.
   */
  FAILED_LAUNCHES_HOLD_JOBS(Format.V2),

  /** A script that was not seen on its node yet may wait for a prolog, for longer than usual. */
  SCRIPTS_MAY_WAIT_FOR_PROLOGS(Format.V2),

  /** From 23.11 on drained and maintained nodes may reboot without being taken down for it. */
  DRAINED_NODES_MAY_REBOOT(Format.V2),

  /** A node that nobody asked for long is not down with the first question it does not answer. */
  SILENCE_BEGINS_WITH_A_QUESTION(Format.V2),

  /** A reservation keeps the flag that lets its users delete it. */
  RESERVATIONS_CAN_BE_THEIR_USERS(Format.V2),

  /** {@code --batch} chooses the node that runs the script; it was always refused. */
  SCRIPTS_RUN_BY_FEATURES(Format.V2),

  /** The controller's scripts and mail are told all that slurmctld tells of a job. */
  SCRIPTS_KNOW_ALL_OF_A_JOB(Format.V2),

  /** A job that goes back to the queue ages again from its new begin. */
  REQUEUED_JOBS_ACCRUE(Format.V2),

  /** Only what a node could not run counts as failed, not each script with an exit code. */
  SCRIPTS_COMPLETE_HOWEVER_THEY_END(Format.V2),

  /** A comment or name that is set to nothing is empty, and no longer none. */
  EMPTY_TEXTS_STAY(Format.V2),

  /** TRESBillingWeights below nothing are taken. */
  WEIGHTS_MAY_BE_NEGATIVE(Format.V2),

  /**
   * Mail follows from what became of a job, and is owed after what its rule owes; before, some ways
   * to end were not told of, and a cancelled task of an array passed for one that ended well.
   */
  MAIL_FOLLOWS_TRANSITIONS(Format.V2),

  /** Steps of a job that goes back to the queue are heard of until its nodes have cleaned up. */
  STEPS_END_AFTER_A_REQUEUE(Format.V2),

  /** Jobs, steps, nodes and reservations are told to slurmdbd, where slurm.conf names one. */
  SLURMDBD_IS_TOLD(Format.V2),

  /** What an operator changes of a job holds whatever limits say. */
  OPERATORS_LIFT_LIMITS(Format.V2),

  /** Jobs and reservations may ask for licences, which were always refused. */
  LICENSES_ARE_COUNTED(Format.V2),

  /** Jobs may ask for GPUs and other generic resources, which were always refused. */
  GRES_ARE_COUNTED(Format.V2),

  /** Reservations may ask for cores and generic resources, which were always refused. */
  PARTS_ARE_RESERVED(Format.V2),

  /** A command that brings a record without a name of its own is refused before it is looked at. */
  RECORDS_HAVE_NAMES(Format.V5),

  /** Accounts that slurmdbd has moved never stand in a circle, not even between two commands. */
  NO_ACCOUNT_IS_ABOVE_ITSELF(Format.V5),

  /** What associations have used is the same before and after it was written to a snapshot. */
  USAGE_IS_AS_IT_IS_WRITTEN(Format.V5),

  /** A job that a bug keeps from what follows from a command is tried again as time passes. */
  UNFINISHED_JOBS_ARE_NOTED(Format.V5),

  /** A reservation gets the flag PART_NODES only with a partition, and all of its nodes. */
  PART_NODES_ARE_OF_A_PARTITION(Format.V5),

  /**
   * Features that no node has, or of which one is to be chosen, are no features of reservations.
   */
  RESERVED_FEATURES_ARE_CHECKED(Format.V5),

  /** With a short cred_expire, too, a requeued job waits until late messages cannot end it. */
  REQUEUED_JOBS_AWAIT_LATE_MESSAGES(Format.V5),

  /**
   * A start leaves partitions as scontrol has made them, and a reconfiguration those that
   * slurm.conf does not have while they are in use; before, both took them away from under their
   * jobs.
   */
  PARTITIONS_BY_HAND_OUTLIVE_STARTS(Format.V5),

  /**
   * A start leaves the configuration in force if the controller's slurm.conf is one that was
   * replaced before, or lacks nodes or partitions that jobs use.
   */
  STARTS_END_NO_JOBS(Format.V5),

  /**
   * Nodes that slurm.conf does not have, and addresses of nodes of the cloud, last through
   * reconfigurations.
   */
  DYNAMIC_NODES_STAY(Format.V5),

  /** {@code scontrol update OverSubscribe=no} does not make a job exclusive. */
  NOT_TO_SHARE_IS_NOT_EXCLUSIVE(Format.V5),

  /** A node that gives a launch up as it cannot answer it leaves nothing that may come late. */
  UNANSWERED_LAUNCHES_ARE_OVER(Format.V5),

  /** A launch is as young as the last command, and not as the plan that decided it. */
  LAUNCHES_ARE_YOUNGER_THAN_FENCES(Format.V5),

  /** A script that its node does not show is given up when the node is asked again later. */
  SCRIPTS_ARE_MISSED_TWICE(Format.V5),

  /** A job is not eligible, and does not age, before its reservation begins. */
  RESERVATIONS_MAKE_ELIGIBLE(Format.V5),

  /**
   * A job without a time limit takes the one that is set for its association or QOS later. Limits
   * on minutes of resources give it one too, or refuse it; before, it counted for no minutes.
   */
  OPEN_JOBS_FOLLOW_LIMITS(Format.V5),

  /**
   * A reservation that has ended keeps its record, and one that is changed while it is in force
   * begins another.
   */
  RESERVATIONS_KEEP_THEIR_RECORDS(Format.V5),

  /** --qos=one,other is taken where slurmctld takes it. */
  JOBS_MAY_CHOOSE_QOS(Format.V5),

  /** A job whose size changes has a record of its own from then on. */
  RESIZED_JOBS_HAVE_OTHER_RECORDS(Format.V5),

  /**
   * A job whose size changes has used what it had until then, and one whose nodes boot nothing yet.
   */
  USAGE_IS_OF_WHAT_JOBS_HAD(Format.V5),

  /** Components of a heterogeneous job are forgotten when all of them have ended. */
  COMPONENTS_ARE_FORGOTTEN_TOGETHER(Format.V5),

  /**
   * EpilogSlurmctld runs, once more if need be, for jobs that were imported while they ended; those
   * whose nodes had cleaned up stayed COMPLETING for ever.
   */
  IMPORTED_JOBS_COME_TO_THEIR_END(Format.V5),

  /** --signal=R: is refused where nothing preempts, as by slurmctld. */
  YIELDING_JOBS_WANT_PREEMPTION(Format.V5),

  /** Under priority/multifactor a held job stays held when its nice value changes. */
  NICE_ENDS_NO_HOLDS(Format.V5),

  /** A job's update is refused that says to which clusters of a federation it may go. */
  NO_JOB_IS_FEDERATED(Format.V5),

  /** A waiting job whose tasks change, in number or in size, gets the CPUs for them. */
  NEW_TASKS_GET_CPUS(Format.V5),

  /**
   * POWER_DOWN_FORCE also takes down what is coming up, a node keeps the reason for which its power
   * was changed, and idle_on_node_suspend is honoured.
   */
  POWER_GOES_AT_ONCE(Format.V5),

  /** srun and salloc are told that PrologSlurmctld has failed. */
  CLIENTS_HEAR_OF_FAILED_PROLOGS(Format.V5),

  /** A job is refused that could never run on the nodes of its reservation. */
  RESERVATIONS_LIMIT_PROSPECTS(Format.V5),

  /**
   * Each partition is asked once whether it takes a job, accounts, QOS and memory included, and
   * EnforcePartLimits=ANY wants one that does in every respect. All must give it one association.
   */
  PARTITIONS_ADMIT_ALIKE(Format.V5),

  /**
   * A heterogeneous job fails as a whole when a node of any component does; before, a component
   * ended alone.
   */
  COMPONENTS_FAIL_TOGETHER(Format.V5),

  /** A heterogeneous job's script starts when the nodes of all components are ready. */
  SCRIPTS_AWAIT_ALL_COMPONENTS(Format.V5),

  /** A job's time does not pass while its nodes boot or PrologSlurmctld runs. */
  TIME_WAITS_FOR_NODES(Format.V5),

  /** A node that is being powered up is not down for its silence. */
  WAKING_NODES_MAY_BE_SILENT(Format.V5),

  /**
   * After a takeover the client of an allocation has all of InactiveLimit to be heard, and a script
   * that slurmctld may not have sent yet (PrologFlags=DeferBatch) is looked for on its node.
   */
  IMPORTED_JOBS_ARE_ASKED_FOR(Format.V5),

  /** Steps of a heterogeneous job's components have numbers from one count. */
  HET_STEPS_ARE_COUNTED_ONCE(Format.V5),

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

  /**
   * What a job has consumed is what its external step has, or else all steps of srun together;
   * before, it was the sum of all, batch scripts included.
   */
  JOULES_ARE_COUNTED_ONCE(Format.V5),

  /** Reservations may have nodes replaced and draw jobs in, which was always refused. */
  RESERVATIONS_ADAPT(Format.V5),

  /** What AllowSpecResourcesUsage lets jobs ask for can be changed; it was always refused. */
  CORES_ARE_KEPT_FOR_THE_SYSTEM(Format.V5),

  /** After 65,535 restarts of a job its count begins anew; no snapshot had room for more. */
  RESTARTS_ARE_COUNTED_ANEW(Format.V5),

  /**
   * Nothing follows for jobs that are taken over ahead, while slurmctld runs on; before, a job
   * could be told that it waits for nobody as the others were to come with the next part.
   */
  IMPORTS_AHEAD_ARE_INCOMPLETE(Format.V5),

  /** A command that would fill the heap, or keep the replicas busy for minutes, is refused. */
  COMMANDS_ARE_BOUNDED(Format.V5),

  /** {@code Nodes+=} and {@code Nodes-=} change a reservation; they were refused as wrong names. */
  RESERVED_NODES_ARE_ADDED_AND_REMOVED(Format.V5),

  /** QOS and AllowedPartitions of a reservation are checked and hold; they were mere texts. */
  RESERVATIONS_ARE_FOR_QOS_AND_PARTITIONS(Format.V5),

  /**
   * What slurmctld refuses of a reservation is refused: several ways to repeat, an overlap at a
   * later time, more licences than others leave, no nodes, names that cannot be taken out.
   */
  RESERVATIONS_ARE_CHECKED_IN_FULL(Format.V5),

  /** A change of a reservation may be refused if it locks out a job that waits or runs there. */
  RESERVATIONS_STAY_OPEN_TO_THEIR_JOBS(Format.V5),

  /** scontrol may name a NodeSet among the nodes of a partition; it was refused as a wrong name. */
  PARTITIONS_ARE_GIVEN_SETS_OF_NODES(Format.V5),

  /** A step with CPUs per task and no number of tasks has as many as fit; it was refused. */
  OPEN_TASK_COUNTS_ARE_FILLED(Format.V5),

  /** A job that the state lacks is named in its node's reason, also if the node had one before. */
  UNKNOWN_WORK_IS_ALWAYS_NAMED(Format.V5),

  /** Tasks of a step may share a core where the release lets them; each had whole cores. */
  TASKS_OF_A_STEP_SHARE_CORES(Format.V5),

  /** SchedulerParameters=requeue_on_resume_failure is honoured; before, it had no effect. */
  FAILED_RESUMES_MAY_REQUEUE(Format.V5),

  /** The nodes of an external launcher count as idle for other steps; they counted as busy. */
  LAUNCHERS_LEAVE_NODES_IDLE(Format.V5),

  /** The node list of an arbitrary distribution keeps its repetitions, and fits the counts. */
  ARBITRARY_LISTS_ARE_KEPT(Format.V5),

  /** A job that names several reservations ends only with the one that it runs in. */
  JOBS_END_WITH_THEIR_OWN_RESERVATION(Format.V5),

  /** The most nodes that slurmctld derived from a job's tasks do not limit a change of its size. */
  IMPLIED_NODE_LIMITS_GIVE_WAY(Format.V5),

  /**
   * A cloud or dynamic node is where it registers from, and a node that is powered down forgets its
   * instance; before, only scontrol changed either.
   */
  NODES_ARE_WHERE_THEY_REGISTER(Format.V5),

  /** With priority/basic new jobs rank below those that were imported; they went ahead of them. */
  NEW_JOBS_FOLLOW_IMPORTED_ONES(Format.V5),

  /** A job may list its numbers of nodes; any from the least to the most did. */
  NODE_COUNTS_ARE_LISTED(Format.V5),

  /** A change of nodes sets GRES, then weight, last and only if nothing before was refused. */
  REFUSED_NODES_KEEP_WEIGHT_AND_GRES(Format.V5),

  /** Other CPUs for a task are said in its TRES, too; srun failed where the two differed. */
  TRES_FOLLOW_CPUS_PER_TASK(Format.V5),

  /** Neither an import nor a repetition leaves a reservation without start or end. */
  RESERVATIONS_HAVE_TIMES(Format.V5),

  /** A job whose --time-min fits its partition runs for the partition's MaxTime; it never ran. */
  TIME_LIMITS_SHRINK_TO_THE_PARTITION(Format.V5),

  /**
   * Steps run in a job that asks for none of a resource that the cluster lacks; they were refused.
   */
  STEPS_INHERIT_NO_UNKNOWN_GRES(Format.V5),

  /** A job that has ended does not keep its partition from being deleted while nodes clean up. */
  ENDED_JOBS_USE_NO_PARTITION(Format.V5),

  /** An update is judged by its new values, and keeps QOS, wckey and hold unless it names them. */
  UPDATES_ARE_JUDGED_AS_A_WHOLE(Format.V5);

  private final Format since;

  Rule(Format since) {
    this.since = since;
  }

  Format since() {
    return since;
  }
}
