package baton.controller.model;

/** Who runs the cluster, as a committed fact: one side launches at any moment (invariant I9). */
public enum Ownership {
  /** These controllers do. */
  ACTIVE(0),
  /** Nobody yet: what slurmctld had saved is being taken over. */
  IMPORTING(1),
  /** slurmctld does; these controllers stand by to take over from it. */
  STANDBY(2),
  /** Nobody, while slurmctld is given the cluster back. */
  HANDED_BACK(3),
  /** These controllers do, but take nothing new: what is under way comes to its end. */
  CLOSING(4);

  /** Ends the name in StateSaveLocation's file clustername, so that slurmctld refuses to start. */
  public static final String MARK = ".runs-on-baton";

  private static final Ownership[] VALUES = values();

  private final long value;

  Ownership(long value) {
    this.value = value;
  }

  /** Whether these controllers run the cluster. */
  public boolean runs() {
    return this == ACTIVE || this == CLOSING;
  }

  /** The number that the log knows it by. */
  public long value() {
    return value;
  }

  /**
   * The constant of a number.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static Ownership of(long value) {
    for (Ownership candidate : VALUES) {
      if (candidate.value == value) {
        return candidate;
      }
    }
    throw new IllegalArgumentException("no Ownership has the number " + value);
  }
}
