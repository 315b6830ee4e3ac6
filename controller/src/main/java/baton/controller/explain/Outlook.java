package baton.controller.explain;

/** Whether waiting helps, from best to worst. */
public enum Outlook {
  /** Time passes and other jobs end. */
  YES,
  /** Only as recorded usage decays or is reset. */
  AS_USAGE_DECAYS,
  /** Only when a node returns, or an administrator lifts something that is usually temporary. */
  WHEN_OTHERS_ACT,
  /** The job does not start unless somebody releases or changes it, or changes the site's rules. */
  NEVER;

  boolean needsSomebody() {
    return this == WHEN_OTHERS_ACT || this == NEVER;
  }

  /** The outlook of a job that needs both. */
  Outlook and(Outlook other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /** The outlook of a job that needs either. */
  Outlook or(Outlook other) {
    return compareTo(other) <= 0 ? this : other;
  }
}
