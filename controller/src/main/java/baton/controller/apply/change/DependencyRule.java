package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of dependencies between jobs. */
public enum DependencyRule implements FormatRule {
  /** When a job changes, only the conditions that name it are judged again. */
  LONG_DEPENDENCIES_ARE_JUDGED_IN_PART(Format.V5),

  /**
   * Dependencies are also judged when their job is requeued or becomes a task of its own, when a
   * namesake is renamed, and when a task without a record is cancelled.
   */
  DEPENDENCIES_ARE_NEVER_STALE(Format.V5),

  /** kill_invalid_depend counts only in DependencyParameters, not in SchedulerParameters. */
  ONLY_DEPENDENCY_PARAMETERS_KILL(Format.V5),

  /** A new allocation's singleton dependency is judged before the job may start at once. */
  SINGLETONS_ARE_JUDGED_AT_SUBMISSION(Format.V5),

  /** A held job is cancelled for an invalid dependency after a minute, or at its release. */
  HOLDS_DELAY_DEPENDENCY_KILLS(Format.V5),

  /** A job becomes eligible when its dependency ends, even if it showed another reason. */
  FREED_JOBS_ARE_ELIGIBLE(Format.V5),

  /** From 25.11 an expression with trailing text is refused; that text was ignored. */
  TRAILING_TEXT_IS_REFUSED(Format.V5),

  /** The end of a dependency makes no job eligible before its reservation begins. */
  FREED_JOBS_AWAIT_RESERVATIONS(Format.V5),

  /** A job whose dependency fails keeps a past begin time only if it was eligible until then. */
  FAILED_DEPENDENCIES_SETTLE_THE_BEGIN(Format.V5),

  /** A dependency on a task's own job id is stored as one on a job; it was {@code 13_*}. */
  TASK_IDS_NAME_NO_ARRAYS(Format.V5),

  /** An update of both name and dependency judges a singleton by the new name. */
  SINGLETONS_TAKE_THE_NEW_NAME(Format.V5),

  /** Only jobs with a dependency count against max_depend_depth. */
  PLAIN_JOBS_HIDE_NO_CIRCLES(Format.V5),

  /** Blanks or a plus may stand before a number, as in {@code afterok: 12}. */
  NUMBERS_MAY_BE_PADDED(Format.V5),

  /** A job may only expand one of the same QOS. */
  EXPANSIONS_STAY_IN_THEIR_QOS(Format.V5);

  private final Format since;

  DependencyRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
