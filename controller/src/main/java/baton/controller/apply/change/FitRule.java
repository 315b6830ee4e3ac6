package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of what a job needs of its nodes, and whether it fits them. */
public enum FitRule implements FormatRule {
  /** The node list of an arbitrary distribution keeps its repetitions, and fits the counts. */
  ARBITRARY_LISTS_ARE_KEPT(Format.V5),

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

  /** A job with --nodelist fits only the alternatives in brackets that a selection tries. */
  NAMED_NODES_LIMIT_ALTERNATIVES(Format.V5),

  /** A job whose counted features exceed its nodes is refused even if it names a drained node. */
  COUNTS_PRECEDE_NAMED_NODES(Format.V5),

  /** A job may list its numbers of nodes; any from the least to the most did. */
  NODE_COUNTS_ARE_LISTED(Format.V5),

  /** Jobs must fit a switch or block, wait for --switches, and keep out of exclusive blocks. */
  TOPOLOGIES_BIND_JOBS(Format.V5),

  /**
   * A new job's node count is raised to MinNodes, unless EnforcePartLimits refuses it; before, it
   * stayed as submitted.
   */
  REQUESTS_RISE_TO_MIN_NODES(Format.V5),

  /** DefMemPerCPU=0 gives a job no memory; it gave all of a node's, or the cluster's default. */
  DEFAULT_MEMORY_MAY_BE_NONE(Format.V5),

  /** A default memory of UNLIMITED fits no node, and no plan may give a negative amount. */
  MEMORY_IS_NEVER_NEGATIVE(Format.V5),

  /** Tasks count as asked for if a client names their number, not if it follows from others. */
  DERIVED_TASKS_ARE_NOT_GIVEN(Format.V5),

  /** --spread-job without a number of tasks sets no range of nodes; it took all nodes. */
  ONLY_TASKS_ARE_SPREAD(Format.V5),

  /** MaxMemPerCPU of the first of a job's partitions adds no CPUs to it in the others. */
  MEMORY_IS_SHAPED_WHERE_IT_RUNS(Format.V5),

  /** MaxMemPerCPU adds no CPUs to a new job while its partition is down. */
  DOWN_PARTITIONS_ADD_NO_CPUS(Format.V5),

  /** The CPUs that MaxMemPerCPU has added satisfy that limit for a job with whole nodes too. */
  ADDED_CPUS_COUNT_ON_WHOLE_NODES(Format.V5),

  /** A job that gets whole nodes may ask for more devices per node than its tasks use. */
  WHOLE_NODES_MAY_HAVE_SPARE_DEVICES(Format.V5),

  /** With OverSubscribe=FORCE, a job with --exclusive gets all cores of a node, but shares them. */
  FORCE_OVERRIDES_EXCLUSIVE(Format.V5),

  /** Under select/cons_tres, oversubscribing jobs of different partitions may hold one core. */
  PARTITIONS_SHARE_CORES(Format.V5);

  private final Format since;

  FitRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
