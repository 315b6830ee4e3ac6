package baton.shadow.preflight;

import baton.controller.model.Ownership;
import java.util.Arrays;
import java.util.Optional;

/** The ending that a takeover gives the cluster's saved name, so that slurmctld cannot start. */
public enum TakeoverMark {
  MOVING(
      ".moves-to-baton",
      "a takeover is in progress or was interrupted",
      "If none is running, run baton takeover again, or abandon it with baton handback."),
  TAKEN(
      Ownership.MARK,
      "Baton has taken over this cluster, so these files are outdated",
      "Check the cluster with baton status. To return to slurmctld, run baton handback.");

  private final String ending;
  private final String meaning;
  private final String remedy;

  TakeoverMark(String ending, String meaning, String remedy) {
    this.ending = ending;
    this.meaning = meaning;
    this.remedy = remedy;
  }

  /** The mark that a saved name has behind the name in slurm.conf, if any. */
  public static Optional<TakeoverMark> of(String saved, String configured) {
    return Arrays.stream(values())
        .filter(mark -> saved.equalsIgnoreCase(configured + mark.ending))
        .findFirst();
  }

  public String ending() {
    return ending;
  }

  /** For administrators. */
  public String meaning() {
    return meaning;
  }

  /** What they should do instead of correcting the name. */
  public String remedy() {
    return remedy;
  }
}
