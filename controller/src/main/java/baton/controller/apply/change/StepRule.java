package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of job steps. */
public enum StepRule implements FormatRule {
  /** A step may repeat the --nodelist that its job got only a part of. */
  STEPS_MAY_REPEAT_A_CHOICE_OF_NODES(Format.V5),

  /** Memory limits the steps of those jobs alone that were given some. */
  UNCOUNTED_MEMORY_LIMITS_NO_STEPS(Format.V2),

  /** Steps of a job that goes back to the queue are heard of until its nodes have cleaned up. */
  STEPS_END_AFTER_A_REQUEUE(Format.V2),

  /** A step's time limit does not cut its job's grace time short. */
  STEPS_GET_THE_WHOLE_GRACE_TIME(Format.V5),

  /** Steps of a heterogeneous job's components have numbers from one count. */
  HET_STEPS_ARE_COUNTED_ONCE(Format.V5),

  /** A step with CPUs per task and no number of tasks has as many as fit; it was refused. */
  OPEN_TASK_COUNTS_ARE_FILLED(Format.V5),

  /** A step's CPUs follow its --cpus-per-task, --ntasks-per-core and threads as in the release. */
  STEP_CPUS_FOLLOW_THE_RELEASE(Format.V5),

  /** The nodes of an external launcher count as idle for other steps; they counted as busy. */
  LAUNCHERS_LEAVE_NODES_IDLE(Format.V5),

  /** Steps run in a job that asks for none of a resource, as with gpu:0; they were refused. */
  STEPS_INHERIT_NO_UNKNOWN_GRES(Format.V5),

  /** A step's srun hears of a failed node, and the step ends if no node is left; both hung. */
  STEPS_GET_OVER_LOST_NODES(Format.V5),

  /** slurmdbd is told that no node reported a step's end; it was told exit code 0. */
  UNREPORTED_STEPS_DID_NOT_SUCCEED(Format.V5),

  /** No step is made while PrologSlurmctld runs. */
  STEPS_AWAIT_THE_CONTROLLERS_PROLOG(Format.V5),

  /** Waiting sruns are told apart by host and process id; one replaced another of the same id. */
  WAITERS_ARE_OF_THEIR_HOSTS(Format.V5),

  /** A step that PMIx aborts with status 0 has not failed by the signal that ends it. */
  ABORTS_MAY_SUCCEED(Format.V5),

  /** A job keeps --stepmgr where slurmctld would, for a handback; it was dropped. */
  STEP_MANAGERS_ARE_KEPT(Format.V5),

  /** A node's report of a step's end counts once; a repeated one added its usage again. */
  REPEATED_ENDS_COUNT_ONCE(Format.V5),

  /** A step with a node that has no task is refused, and any refused layout uses up a step id. */
  LAYOUTS_ARE_REFUSED_WITH_AN_ID(Format.V5),

  /** Under 22.05 such steps were held to what their job had asked for. */
  STEPS_MAY_USE_ALL_GRES_OF_WHOLE_NODES(Format.V5),

  /** A step is refused for --tres-per-task in a form that its release does not know. */
  TRES_OF_TASKS_NEED_THEIR_FORM(Format.V5),

  /** MpiParams without ports= reserves none by default; before, such steps were refused. */
  DEFAULT_PORTS_NEED_A_RANGE(Format.V5),

  /** From 24.11 a step is refused for a feature that no node has active; it waited for ever. */
  UNKNOWN_FEATURES_REFUSE_STEPS(Format.V5),
  /** A step that is on no node ends even after its time limit, or in a suspended job. */
  LOST_STEPS_ALWAYS_END(Format.V5);

  private final Format since;

  StepRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
