package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of what nodes say about a launch, which may be that of an earlier run. */
public enum LaunchRule implements FormatRule {
  /** A node's late kill is refused as a whole, and spares the array of a last task. */
  LATE_KILLS_ARE_JUDGED_BY_THE_NAMED_JOB(Format.V5),

  /** A node's report that may be about an earlier run holds, fails or ends no starting run. */
  STARTING_RUNS_OUTLIVE_LATE_REPORTS(Format.V5),

  /** A --no-requeue job is held if its launch is unanswered and its node has restarted since. */
  INTERRUPTED_LAUNCHES_MAY_HAVE_RUN(Format.V5),

  /** The same if its node goes down. It ended as a node failure, though it may never have run. */
  UNANSWERED_LAUNCHES_OUTLIVE_THEIR_NODE(Format.V5),

  /**
   * A job is held if its script may have completed during an hour without contact. It ran again.
   */
  COMPLETIONS_MAY_BE_LOST(Format.V5),

  /** A slurmd's start never moves forward, so that a step of a clock does not make it new. */
  SLURMD_STARTS_ARE_DATED_ONCE(Format.V5),

  /** No job waits for good for a message about its prolog from a slurmd that has ended. */
  PROLOGS_END_WITH_THEIR_SLURMD(Format.V5),

  /** A restarted job's launch may fail on any of its nodes, and beside an extern step. */
  RESTARTS_FAIL_LIKE_FIRST_RUNS(Format.V5),
  /** A prolog that fails before the launch is answered holds the job like any other. */
  EARLY_PROLOG_FAILURES_HOLD_JOBS(Format.V5),
  /** A failed prolog or environment drains no node that is in the state FAIL. */
  FAILED_LAUNCHES_DRAIN_NO_FAILING_NODE(Format.V5),
  /** A job that lost runs have brought to MaxBatchRequeue is described as in slurmctld. */
  REQUEUE_LIMITS_ARE_DESCRIBED(Format.V5),
  /** A job that a SPANK plugin blames fails, and its node stays in service. */
  SPANK_PLUGINS_MAY_FAIL_JOBS(Format.V5),

  /** A run that fails on a cloud node does not count against MaxBatchRequeue. */
  CLOUD_FAULTS_HOLD_NO_JOBS(Format.V5),

  /** A signal does not wait for a node that boots; it could kill the script as that began. */
  SIGNALS_SKIP_BOOTING_NODES(Format.V5),

  /** SIGKILL for the script or the steps alone cancels a CONFIGURING job; it was passed on. */
  ANY_KILL_CANCELS_A_CONFIGURING_JOB(Format.V5),

  /** The node that misses a job's script is recorded as its failed node. */
  LOST_SCRIPTS_NAME_THEIR_NODE(Format.V5);

  private final Format since;

  LaunchRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
