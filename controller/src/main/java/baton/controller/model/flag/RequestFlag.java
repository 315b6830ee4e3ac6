package baton.controller.model.flag;

/**
 * Bits of a job's description that go back and forth with it, numbered as on the wire (slurm.h,
 * bitflags of jobs, all releases).
 */
public final class RequestFlag {
  /** --kill-on-invalid-dep=yes. */
  public static final long KILL_INVALID_DEPENDENCY = 1L;

  /** --kill-on-invalid-dep=no. */
  public static final long KEEP_INVALID_DEPENDENCY = 1L << 1;

  public static final long BACKFILL_TEST = 1L << 3;

  /** --gres-flags=enforce-binding: only cores near the job's devices. */
  public static final long GRES_ENFORCE_BINDING = 1L << 4;

  /** --spread-job: over as many nodes as it may have. */
  public static final long SPREAD = 1L << 8;

  /** --use-min-nodes: of a range of nodes as few as will do. */
  public static final long USE_MIN_NODES = 1L << 9;

  public static final long KILL_HURRY = 1L << 10;

  /** Shown of a job that has ended, once its last step's usage was added up. */
  public static final long USAGE_ADDED_UP = 1L << 11;

  /** The user said how many tasks. */
  public static final long TASKS_GIVEN = 1L << 14;

  public static final long SIBLING_FLUSH = 1L << 12;
  public static final long WHOLE_NODE_TEST = 1L << 16;
  public static final long ACCRUE_OVER = 1L << 18;

  /** Shown of a job from its start to its end. */
  public static final long WAS_RUNNING = 1L << 20;

  public static final long CRON_JOB = 1L << 22;

  /** The user said how much memory. */
  public static final long MEMORY_GIVEN = 1L << 23;

  /** Shown of a job that may not start yet because of others. */
  public static final long DEPENDENT = 1L << 29;

  /** The job runs in a magnetic reservation, which it has not named. */
  public static final long MAGNETIC = 1L << 30;

  /** Shown of a job that is in a partition because its owner named none. */
  public static final long PARTITION_ASSIGNED = 1L << 31;

  /**
   * --stepmgr, from 24.05: its steps are made on its first node; here the controller makes them.
   */
  public static final long STEPS_MADE_ON_NODE = 1L << 41;

  /**
   * From 26.05 a job may have as many nodes as it has tasks, and gets as few as will do. Only a job
   * from slurmctld has this bit, with that number as its most nodes; of others it is shown.
   */
  public static final long IMPLICIT_MAX_NODES = 1L << 47;

  /**
   * Bits that only the controller sets; from a client they are ignored. slurmctld ignores the last
   * too where steps cannot be made on nodes.
   */
  public static final long CONTROLLERS =
      BACKFILL_TEST
          | KILL_HURRY
          | USAGE_ADDED_UP
          | SIBLING_FLUSH
          | WHOLE_NODE_TEST
          | ACCRUE_OVER
          | WAS_RUNNING
          | MAGNETIC
          | STEPS_MADE_ON_NODE;

  private RequestFlag() {}
}
