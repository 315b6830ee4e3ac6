package baton.controller.model.flag;

/**
 * Bits of a job's description that go back and forth with it, numbered as on the wire (slurm.h,
 * bitflags of jobs, all releases).
 */
public enum RequestFlag implements LongWireFlag {
  /** --kill-on-invalid-dep=yes. */
  KILL_INVALID_DEPENDENCY(1L),

  /** --kill-on-invalid-dep=no. */
  KEEP_INVALID_DEPENDENCY(1L << 1),
  BACKFILL_TEST(1L << 3),

  /** --gres-flags=enforce-binding: only cores near the job's devices. */
  GRES_ENFORCE_BINDING(1L << 4),

  /** In slurmctld's state from 24.05: the job is in the grace time of a preemption. */
  GRACE_PREEMPT(1L << 7),
  /** --spread-job: over as many nodes as it may have. */
  SPREAD(1L << 8),

  /** --use-min-nodes: of a range of nodes as few as will do. */
  USE_MIN_NODES(1L << 9),
  KILL_HURRY(1L << 10),

  /** Shown of a job that has ended, once its last step's usage was added up. */
  USAGE_ADDED_UP(1L << 11),

  /** The user said how many tasks. */
  TASKS_GIVEN(1L << 14),
  SIBLING_FLUSH(1L << 12),
  WHOLE_NODE_TEST(1L << 16),
  ACCRUE_OVER(1L << 18),

  /** Shown of a job from its start to its end. */
  WAS_RUNNING(1L << 20),

  /** In an update: ResetAccrueTime. */
  RESET_ACCRUE_TIME(1L << 21),
  CRON_JOB(1L << 22),

  /** The user said how much memory. */
  MEMORY_GIVEN(1L << 23),

  /** Shown of a job that may not start yet because of others. */
  DEPENDENT(1L << 29),

  /** The job runs in a magnetic reservation, which it has not named. */
  MAGNETIC(1L << 30),

  /** Shown of a job that is in a partition because its owner named none. */
  PARTITION_ASSIGNED(1L << 31),

  /** {@code --gres-flags=one-task-per-sharing}. Clients set it for ONE_TASK_PER_SHARING_GRES. */
  ONE_TASK_PER_SHARING(1L << 38),

  /**
   * --stepmgr, from 24.05: its steps are made on its first node; here the controller makes them.
   */
  STEPS_MADE_ON_NODE(1L << 41),

  /** --spread-segments: no two segments share a base block. */
  SPREAD_SEGMENTS(1L << 43),

  /** --consolidate-segments: all segments lie in one larger block. */
  CONSOLIDATE_SEGMENTS(1L << 44),

  /**
   * From 26.05 a job may have as many nodes as it has tasks, and gets as few as will do. Only a job
   * from slurmctld has this bit, with that number as its most nodes; of others it is shown.
   */
  IMPLICIT_MAX_NODES(1L << 47),

  /** In slurmdbd's response: it lacks the job's environment. */
  SEND_ENVIRONMENT(1L << 6),

  /** The same for its script. */
  SEND_SCRIPT(1L << 35),

  /** {@code sbatch --requeue=expedite}. */
  EXPEDITED_REQUEUE(1L << 45);

  /**
   * Bits that only the controller sets; from a client they are ignored. slurmctld ignores the last
   * too where steps cannot be made on nodes.
   */
  public static final long CONTROLLERS =
      BACKFILL_TEST.bit()
          | KILL_HURRY.bit()
          | USAGE_ADDED_UP.bit()
          | SIBLING_FLUSH.bit()
          | WHOLE_NODE_TEST.bit()
          | ACCRUE_OVER.bit()
          | WAS_RUNNING.bit()
          | MAGNETIC.bit()
          | STEPS_MADE_ON_NODE.bit();

  private final long bit;

  RequestFlag(long bit) {
    this.bit = bit;
  }

  @Override
  public long bit() {
    return bit;
  }
}
