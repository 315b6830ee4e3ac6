package baton.controller.rules.job;

/** What follows when a job comes to another state; {@link JobLifecycle#consequences} says when. */
public enum JobConsequence {
  /** Its start time is now, also if it ends without having run. */
  STARTS,

  /** Its end time is now. */
  ENDS,

  /** Its end time is when it was suspended. */
  ENDED_WHEN_SUSPENDED,

  /** Its processes stand, or go on, from now on: its nodes are owed the word. */
  STOPS_OR_GOES_ON,

  /**
   * It is COMPLETING: its nodes are owed the kill, and each is released when it has cleaned up.
   * Flags that only a run has are gone.
   */
  NODES_CLEAN_UP,

  /** The statistics count it, by the state that it comes to. */
  COUNTS
}
