package baton.controller.rules.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.tres.OriginalRequest;
import baton.protocol.type.Behaviour;

/**
 * What a job's memory comes to in the partition that is tried. That need not be the one that it was
 * submitted to, and the settings may have changed since.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, job_limits_check().
 */
public final class PartitionMemory {
  /** No node has so much, and its product with a job's CPUs does not overflow. */
  private static final long TOO_MUCH_MIB = Integer.MAX_VALUE;

  private PartitionMemory() {}

  /** With the default memory there if it names none, and the CPUs that MaxMemPerCPU adds. */
  public static JobRequest in(ClusterState state, Partition partition, JobRequest request) {
    if (isSettled(state, request)) {
      return request;
    }
    JobRequest asked = withDefault(state, partition, request);
    return MemoryLimits.within(asked, partition, state).orElse(asked);
  }

  /**
   * For the trial of a job that the partition's limits or state keep waiting. MaxMemPerCPU adds no
   * CPUs to such a job, so {@link #in} leaves the result as it is. It must not be stored.
   */
  public static JobRequest whileBarred(
      ClusterState state, Partition partition, JobRequest request) {
    return isSettled(state, request)
        ? request
        : MemoryLimits.exempt(withDefault(state, partition, request), partition, state);
  }

  /** With the default memory there if it names none. */
  public static JobRequest withDefault(
      ClusterState state, Partition partition, JobRequest request) {
    boolean given = RequestFlag.MEMORY_GIVEN.isIn(request.bitFlags());
    if (given || isSettled(state, request)) {
      return request;
    }
    JobRequest original = OriginalRequest.of(request);
    JobRequest usual = defaultOf(state, partition, original);
    // nearly every job has the default already, and each plan asks for all of them
    boolean hasIt =
        usual.memoryMiB() == original.memoryMiB()
            && usual.memoryPerCpu() == original.memoryPerCpu();
    return hasIt ? request : usual;
  }

  /**
   * The request with DefMemPerCPU or DefMemPerNode of the partition, else of the cluster.
   * DefMemPerCPU=0 is a value, and means no memory (FitRule.DEFAULT_MEMORY_MAY_BE_NONE). UNLIMITED
   * is more than any node has (FitRule.MEMORY_IS_NEVER_NEGATIVE).
   */
  public static JobRequest defaultOf(ClusterState state, Partition partition, JobRequest request) {
    ClusterConfig config = state.config();
    boolean current = state.facts().format().atLeast(Format.V5);
    boolean own =
        partition.defaultMemoryMiB() != 0
            || (current
                && partition.defaultMemoryPerCpu()
                && !Behaviour.ZERO_MEMORY_PER_CPU_IS_NO_DEFAULT.in(EmulatedRelease.of(config)));
    long memoryMiB = own ? partition.defaultMemoryMiB() : config.defaultMemoryMiB();
    boolean perCpu =
        (current || memoryMiB != 0)
            && (own ? partition.defaultMemoryPerCpu() : config.defaultMemoryPerCpu());
    if (current && Long.compareUnsigned(memoryMiB, TOO_MUCH_MIB) > 0) {
      memoryMiB = TOO_MUCH_MIB;
    }
    return memoryMiB == request.memoryMiB() && perCpu == request.memoryPerCpu()
        ? request
        : request.toBuilder().memoryMiB(memoryMiB).memoryPerCpu(perCpu).build();
  }

  /** True if it names no memory, and MaxMemPerCPU has given it more CPUs for the default. */
  public static boolean isSpreadDefault(JobRequest request) {
    return !RequestFlag.MEMORY_GIVEN.isIn(request.bitFlags())
        && (request.addedCpus() > 0 || request.originalSize() != null);
  }

  /** Before format 5, the submission settled the memory, and kept no original request. */
  private static boolean isSettled(ClusterState state, JobRequest request) {
    return (request.addedCpus() > 0 && request.originalSize() == null)
        || !state.facts().format().atLeast(Format.V5);
  }
}
