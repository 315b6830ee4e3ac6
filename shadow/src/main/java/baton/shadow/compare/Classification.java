package baton.shadow.compare;

/** What a difference means for a cluster that is to move to Baton. */
public enum Classification {
  /** It moves with time or load, or the node tells it anew: nothing to look at. */
  EXPECTED,
  /** Baton does it otherwise, and its reason is known. */
  EXPLAINED,
  /** Nobody knows yet: to be looked at before the cluster moves. */
  UNEXPLAINED
}
