package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of updates to a job, as by {@code scontrol update}. */
public enum JobUpdateRule implements FormatRule {
  /** A comment or name that is set to nothing is empty, and no longer none. */
  EMPTY_TEXTS_STAY(Format.V2),

  /** An update cannot give a running job more licenses than the cluster has. */
  RUNNING_JOBS_GET_ONLY_EXISTING_LICENSES(Format.V5),

  /** {@code scontrol update OverSubscribe=no} does not make a job exclusive. */
  NOT_TO_SHARE_IS_NOT_EXCLUSIVE(Format.V5),

  /** Under priority/multifactor a held job stays held when its nice value changes. */
  NICE_ENDS_NO_HOLDS(Format.V5),

  /** A job's update is refused that says to which clusters of a federation it may go. */
  NO_JOB_IS_FEDERATED(Format.V5),

  /** A waiting job whose tasks change, in number or in size, gets the CPUs for them. */
  NEW_TASKS_GET_CPUS(Format.V5),

  /** What AllowSpecResourcesUsage lets jobs ask for can be changed; it was always refused. */
  CORES_ARE_KEPT_FOR_THE_SYSTEM(Format.V5),

  /** The most nodes that slurmctld derived from a job's tasks do not limit a change of its size. */
  IMPLIED_NODE_LIMITS_GIVE_WAY(Format.V5),

  /** Other CPUs for a task are said in its TRES, too; srun failed where the two differed. */
  TRES_FOLLOW_CPUS_PER_TASK(Format.V5),

  /** An update is judged by its new values, and keeps QOS, wckey and hold unless it names them. */
  UPDATES_ARE_JUDGED_AS_A_WHOLE(Format.V5),

  /** EndTime gives an unlimited job a time limit. Without one, clients showed no end. */
  END_TIMES_LIMIT_UNLIMITED_JOBS(Format.V5),

  /** StdErr and StdIn, like StdOut, can change only while a job is pending. */
  STARTED_JOBS_KEEP_THEIR_FILES(Format.V5),

  /** A started job's Prefer, ExcNodeList, wckey and files cannot be cleared, even if unset. */
  EMPTY_TEXTS_ARE_CHANGES(Format.V5),

  /**
   * An update can change CpusPerTres, MemPerTres, TresBind, TresFreq, Network, MCSLabel, the tasks
   * per socket and the accrue time. The job's CPU count follows its CPUs per GPU.
   */
  UPDATES_COVER_ALL_FIELDS(Format.V5),

  /** Under mcs/account, a job's label changes with its account. */
  LABELS_FOLLOW_ACCOUNTS(Format.V5),

  /** An update that repeats a running job's --nodelist may leave it its other nodes. */
  SAME_NODE_LIST_IS_NO_RESIZE(Format.V5),

  /** An update that names all of a running job's nodes is recorded as a resize; it was ignored. */
  FULL_NODE_LISTS_ARE_RESIZES(Format.V5),

  /** ArrayTaskThrottle needs an array's id where slurmctld does; it was ignored for other jobs. */
  ONLY_ARRAYS_ARE_THROTTLED(Format.V5),

  /** An updated job has its partition's current default memory at once; before, from its start. */
  UPDATED_JOBS_TAKE_DEFAULT_MEMORY(Format.V5),

  /** scontrol top takes a task that has no record of its own for its array; it was refused. */
  WAITING_TASKS_GO_TO_THE_TOP(Format.V5),

  /** MaxMemPerCPU also holds for the new memory of a job that it has already given CPUs. */
  NEW_MEMORY_IS_SHAPED_AGAIN(Format.V5),

  /** An update ends a reason that a waiting job would otherwise keep behind other jobs. */
  UPDATES_END_KEPT_REASONS(Format.V5),

  /** Permission to suspend comes before tasks and components. Resuming keeps a given priority. */
  SUSPENSIONS_FOLLOW_SLURMS_ORDER(Format.V5),

  /** A started job may be given the tasks that it has, and no job tasks without CPUs. */
  SIZES_ARE_CHECKED_LIKE_SLURMS(Format.V5),

  /** A refusal undoes the update of that one task or component: all of it, and no other. */
  RECORDS_ARE_UPDATED_SEPARATELY(Format.V5),

  /** A job stores its requested TRES, those of its last run, and the size of its last trial. */
  JOBS_STORE_THEIR_COUNTS(Format.V5),

  /** An update that only gives a job its first maximum of nodes lifts no limit on nodes. */
  FIRST_MAX_NODES_LIFT_NO_LIMIT(Format.V5),

  /** An update to the QOS that a job has leaves its request alone; it stored the new text. */
  REPEATED_QOS_KEEPS_ITS_SPELLING(Format.V5),

  /** With 22.05 a job needs all nodes of an updated list; it got as many as it had asked for. */
  UPDATED_NODE_LISTS_ARE_NO_CHOICE(Format.V5),

  /** An owner's hold of a job with BadConstraints lasts, as an administrator's; it was ignored. */
  OWNERS_HOLD_UNFIT_JOBS(Format.V5),

  /** An update leaves the priority of a job that fits, but shows BadConstraints without a hold. */
  UNPLACEABLE_JOBS_KEEP_THEIR_PRIORITY(Format.V5),

  /** A job with specialized cores is not resumed while such a job runs on one of its nodes. */
  SPECIALIZED_JOBS_RESUME_ALONE(Format.V5),

  /** A job starts once it has given up the nodes that boot; it awaited a registration. */
  SHRUNK_JOBS_AWAIT_ONLY_THEIR_NODES(Format.V5),

  /** With 22.05, helpers.conf judges an update's features before the job's state and fields. */
  CHANGEABLE_FEATURES_ARE_CHECKED_FIRST(Format.V5),

  /** A running job holds its updated licenses in the spelling of a start, with every count. */
  UPDATED_LICENSES_ARE_SPELLED_OUT(Format.V5),

  /** A job knows whether its number of tasks only follows from updated resources per task. */
  IMPLIED_TASKS_ARE_MARKED(Format.V5),

  /**
   * A job survives a new time limit although slurmctld's EndTime had left it one of 8,000 years.
   */
  OVERFLOWED_LIMITS_END_NO_JOBS(Format.V5),

  /** A running job that is given alternative licenses holds the first free one, or none. */
  UPDATED_ALTERNATIVES_GIVE_ONE_LICENSE(Format.V5);

  private final Format since;

  JobUpdateRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
