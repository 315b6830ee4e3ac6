package baton.controller.model;

/** A job's part in the current time slice. Between slices, earlier constants take precedence. */
public enum GangRole {
  /** It has run since the slice began, and goes to the back of the rotation when it ends. */
  ACTIVE(1),
  /** It found room during the slice, and keeps its place in the rotation. */
  FILLER(2),
  /** It takes no part, or has yet to join. */
  NONE(0),
  /** Gang scheduling has suspended it. It keeps its cores. */
  WAITING(3);

  private static final GangRole[] VALUES = values();

  private final long value;

  GangRole(long value) {
    this.value = value;
  }

  /** Its number in the log. */
  public long value() {
    return value;
  }

  /**
   * The constant of a number.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static GangRole of(long value) {
    for (GangRole candidate : VALUES) {
      if (candidate.value == value) {
        return candidate;
      }
    }
    throw new IllegalArgumentException("no GangRole has the number " + value);
  }

  /** True if gang scheduling, and not an operator, has suspended the job. False for null. */
  public static boolean isWaiting(Job job) {
    return job != null && job.state() == JobState.SUSPENDED && job.gangRole() == WAITING;
  }
}
