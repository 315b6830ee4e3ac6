package baton.controller.model.flag;

/** Flags of a request to signal or cancel a job, and of its warning signal. */
public enum KillFlag implements WireFlag {
  BATCH_ONLY(0x1),
  ARRAY_TASK(0x2),
  STEPS_ONLY(0x4),
  FULL_JOB(0x8),
  OUT_OF_MEMORY(0x40),
  RESERVATION(0x100),
  NO_CRON(0x200),
  NO_SIGNAL_FAILURE(0x400),
  VERBOSE(0x800),
  CRON(0x1000),
  FAIL_JOB(0x2000),
  WARN_SENT(0x8000);

  private final int bit;

  KillFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }
}
