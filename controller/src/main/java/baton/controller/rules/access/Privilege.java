package baton.controller.rules.access;

/** How much a user may do, whatever is his own; least first. */
public enum Privilege {
  USER,
  /** AdminLevel=Operator in slurmdbd: may manage the jobs of all, and reservations. */
  OPERATOR,
  /** AdminLevel=Administrator in slurmdbd: may manage the cluster too. */
  ADMINISTRATOR,
  /** SlurmUser, whom controllers run as: may also be somebody else. */
  SLURM_USER,
  ROOT,
  /** More than anybody has. */
  NOBODY;

  boolean atLeast(Privilege other) {
    return compareTo(other) >= 0;
  }
}
