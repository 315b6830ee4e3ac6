package baton.controller.model.flag;

/** Bits beside a job's base state, numbered as on the wire (slurm.h, all releases). */
public enum JobFlag implements LongWireFlag {
  LAUNCH_FAILED(1L << 8),

  /** With LAUNCH_FAILED: it was the user's environment that could not be had. */
  NO_ENVIRONMENT(1L << 9),
  REQUEUE(1L << 10),
  REQUEUE_HOLD(1L << 11),
  SPECIAL_EXIT(1L << 12),
  RESIZING(1L << 13),
  CONFIGURING(1L << 14),
  COMPLETING(1L << 15),
  STOPPED(1L << 16),
  RECONFIG_FAIL(1L << 17),
  POWER_UP_NODE(1L << 18),
  REVOKED(1L << 19),
  RESERVATION_DELETED(1L << 21),
  SIGNALING(1L << 22),
  EXPEDITING(1L << 24);

  /** The bits that are no flags: they hold the base state. */
  public static final long BASE_STATE = 0xff;

  private final long bit;

  JobFlag(long bit) {
    this.bit = bit;
  }

  @Override
  public long bit() {
    return bit;
  }
}
