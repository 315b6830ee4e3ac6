package baton.controller.rules.preemption;

/** What happens to a job that is preempted. */
public enum PreemptMode {
  OFF(0),
  SUSPEND(1),
  REQUEUE(2),
  CANCEL(8);

  private final int bit;

  PreemptMode(int bit) {
    this.bit = bit;
  }

  /** Its value on the wire. */
  public int bit() {
    return bit;
  }

  /** The mode in the bits of a PreemptMode setting, whatever flags accompany it. */
  public static PreemptMode of(int bits) {
    for (PreemptMode mode : values()) {
      if ((bits & mode.bit) != 0) {
        return mode;
      }
    }
    return OFF;
  }

  /** True if the job gives up its allocation. */
  public boolean endsRun() {
    return this == REQUEUE || this == CANCEL;
  }
}
