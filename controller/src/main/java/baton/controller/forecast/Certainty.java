package baton.controller.forecast;

/** How sure a {@link Forecast} is, and what it rests on. */
public enum Certainty {
  /** The scheduler starts the job on the state as it is. */
  NEXT_CYCLE,
  /** Holds if jobs end well at their time limits, and nothing with a higher priority arrives. */
  IF_LIMITS_ARE_USED,
  /**
   * One of several futures, even if jobs use their limits: a few seconds, or the moment at which a
   * node returns, may lead to another. Also if there was no work left to rule that out.
   */
  OPEN,
  /**
   * The future could not be played up to the start, so this is the time that backfill plans. That
   * plan knows less: it does not see limits lift or dependencies end.
   */
  BACKFILL_PLAN,
  /** It starts only after a job without a time limit has ended. There is no time. */
  DEPENDS_ON_UNLIMITED_JOB,
  /** It does not start in the part of the future that could be computed. There is no time. */
  BEYOND_BOUND,
  /** It starts in some futures and not in others that differ by seconds. There is no time. */
  MAY_NOT_START,
  /** It does not start even if every job ends as soon as it has started. There is no time. */
  NO_START,
  /** The passing of time alone does not start it, or nothing can be said. There is no time. */
  UNKNOWN
}
