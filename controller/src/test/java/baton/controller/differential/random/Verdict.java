package baton.controller.differential.random;

/** What a second run says about a finding. */
enum Verdict {
  /** It happened again. */
  DIFFERENCE,
  /** slurmctld repeated its output, but the other side did not differ again. */
  INTERMITTENT,
  /** slurmctld differs from itself. */
  CHANCE
}
