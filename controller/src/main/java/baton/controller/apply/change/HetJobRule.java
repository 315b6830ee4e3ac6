package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of heterogeneous jobs and their components. */
public enum HetJobRule implements FormatRule {
  /** Components of a heterogeneous job are forgotten when all of them have ended. */
  COMPONENTS_ARE_FORGOTTEN_TOGETHER(Format.V5),

  /**
   * A heterogeneous job fails as a whole when a node of any component does; before, a component
   * ended alone.
   */
  COMPONENTS_FAIL_TOGETHER(Format.V5),

  /** A heterogeneous job's script starts when the nodes of all components are ready. */
  SCRIPTS_AWAIT_ALL_COMPONENTS(Format.V5),

  /** Signals, requeues and cancellations of a heterogeneous job reach components in any state. */
  COMPONENTS_FOLLOW_IN_ANY_STATE(Format.V5),

  /** A heterogeneous job that is requeued and held has all its components held alike. */
  COMPONENTS_ARE_HELD_WITH_THEIR_LEADER(Format.V5),

  /** A pending component that is cancelled with its leader keeps the reason why it waited. */
  CANCELLED_COMPONENTS_KEEP_THEIR_REASON(Format.V5),

  /**
   * All components of a cancelled heterogeneous job get its script's status, not only the first.
   */
  COMPONENTS_SHARE_A_LATE_STATUS(Format.V5),

  /**
   * The components of a heterogeneous job get their licenses together, in the plan's order; before,
   * the start threw if one found too few beside the others.
   */
  COMPONENTS_GET_LICENSES_TOGETHER(Format.V5),

  /** Components of salloc or srun run on after their leader's time limit; they ended with it. */
  ALLOCATED_COMPONENTS_HAVE_THEIR_OWN_TIME(Format.V5),

  /** A component with --no-kill may lose its first node, and outlives another's node failure. */
  NO_KILL_SPARES_COMPONENTS(Format.V5),

  /** --no-requeue of any component holds for the whole job; before, only the leader's did. */
  ANY_COMPONENT_FORBIDS_REQUEUES(Format.V5),

  /** An exit code requeues no component if one is cancelled; that undid the cancellation. */
  CANCELLED_COMPONENTS_OUTRANK_EXIT_CODES(Format.V5),

  /** SchedulerParameters=whole_hetjob is honoured. */
  WHOLE_HETJOB_IS_HONOURED(Format.V5);

  private final Format since;

  HetJobRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
