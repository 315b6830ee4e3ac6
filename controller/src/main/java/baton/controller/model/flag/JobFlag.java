package baton.controller.model.flag;

/** Bits beside a job's base state, numbered as on the wire (slurm.h, all releases). */
public final class JobFlag {
  /** The bits that are no flags: they hold the base state. */
  public static final long BASE_STATE = 0xff;

  public static final long LAUNCH_FAILED = 1L << 8;

  /** With LAUNCH_FAILED: it was the user's environment that could not be had. */
  public static final long NO_ENVIRONMENT = 1L << 9;

  public static final long REQUEUE = 1L << 10;
  public static final long REQUEUE_HOLD = 1L << 11;
  public static final long SPECIAL_EXIT = 1L << 12;
  public static final long RESIZING = 1L << 13;
  public static final long CONFIGURING = 1L << 14;
  public static final long COMPLETING = 1L << 15;
  public static final long STOPPED = 1L << 16;
  public static final long RECONFIG_FAIL = 1L << 17;
  public static final long POWER_UP_NODE = 1L << 18;
  public static final long REVOKED = 1L << 19;
  public static final long RESERVATION_DELETED = 1L << 21;
  public static final long SIGNALING = 1L << 22;
  public static final long EXPEDITING = 1L << 24;

  private JobFlag() {}
}
