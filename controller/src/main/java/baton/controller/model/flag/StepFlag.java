package baton.controller.model.flag;

/** How a step shares its job with other steps: bits numbered as on the wire (slurm.h). */
public enum StepFlag implements LongWireFlag {
  /** --exact: CPUs that no other step uses. */
  EXCLUSIVE(1),

  /** -k: a failing node does not end the step. */
  NO_KILL(1 << 1),

  /** -O: more tasks than CPUs. */
  OVERCOMMIT(1 << 2),

  /** Whole nodes, as far as the job has them. */
  WHOLE(1 << 3),

  /** The shell of salloc that runs on the first node. */
  INTERACTIVE(1 << 4),

  /** All memory of the job was given to the step, and is not counted as used. */
  ALL_MEMORY(1 << 5),

  /** --overlap: what the step uses is not counted as used. */
  OVERLAP(1 << 6),

  /** The signal that ends it is no failure: PMIx has aborted it with status 0. */
  NO_SIGNAL_FAILURE(1 << 7),

  /** --external-launcher, as mpirun starts its daemons: slurmctld counts nothing as used. */
  EXTERNAL_LAUNCHER(1 << 8),

  /** --async of 26.05, unused before: srun leaves the launch to a step manager on a node. */
  ASYNC(1 << 12);

  private final long bit;

  StepFlag(long bit) {
    this.bit = bit;
  }

  @Override
  public long bit() {
    return bit;
  }
}
