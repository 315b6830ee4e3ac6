package baton.controller.apply.change;

import baton.controller.model.Format;

/** Rules of job arrays and their tasks. */
public enum ArrayRule implements FormatRule {
  /** An exit code requeues no task once the array's own record is cancelled. */
  CANCELLED_ARRAYS_ARE_NOT_REQUEUED(Format.V5),

  /** Imported tasks whose likes (aftercorr) have ended are judged one by one, not as an array. */
  IMPORTED_TASKS_FOLLOW_THEIR_LIKES(Format.V5),

  /** From 25.11, an array's record becomes its last task only when that task is taken. */
  LAST_TASKS_STAY_IN_ARRAYS(Format.V5),

  /** Under an accrue limit, the tasks of an array that have room get records and age at once. */
  ARRAYS_ACCRUE_BY_TASK(Format.V5),

  /** Ten pending tasks of an array with a burst buffer have records ({@code StagedTasks}). */
  BURST_BUFFERS_SPLIT_ARRAYS(Format.V5),

  /** So do ten pending tasks of an array that waits with aftercorr. */
  CORRESPONDING_TASKS_WAIT_IN_RECORDS(Format.V5),

  /** An array's record is not requeued once all of its tasks were cancelled by number. */
  EMPTIED_ARRAYS_ARE_NOT_REQUEUED(Format.V5);

  private final Format since;

  ArrayRule(Format since) {
    this.since = since;
  }

  @Override
  public Format since() {
    return since;
  }
}
