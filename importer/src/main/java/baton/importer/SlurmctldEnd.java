package baton.importer;

/** What is known of how slurmctld ended, beside what its files show. */
public enum SlurmctldEnd {
  /** It was seen to save everything after its last message. */
  ORDERLY,

  /** It ended without saving everything, and may have done more than its files say. */
  DIED,

  /** Nobody saw it end: the times of its files decide. */
  UNKNOWN
}
