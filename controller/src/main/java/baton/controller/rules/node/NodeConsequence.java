package baton.controller.rules.node;

/** What follows when a node comes to another state; {@link NodeLifecycle#consequence} says when. */
public enum NodeConsequence {
  /** It is idle from now on: power saving counts from here. */
  IS_IDLE_ANEW,

  /** What runs there ends, or is queued again. */
  LOSES_JOBS,

  /** It is nobody's business until it registers, or is resumed: it has no flags. */
  IS_LEFT_ALONE
}
