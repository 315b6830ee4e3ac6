package baton.controller.rules.tres;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.node.NodeCapacity;

/** Counts the memory of a request that MaxMemPerCPU has divided among more CPUs. */
public final class DividedMemory {
  private DividedMemory() {}

  /**
   * The CPUs over which a job's --mem-per-cpu is spread. If a job has no task count, MaxMemPerCPU
   * divides its memory and enlarges the one task of each node, but leaves its CPU count alone.
   *
   * @param partition null if it is gone
   */
  static long cpus(JobRequest request, Partition partition, ClusterState state) {
    long cpus = NodeCapacity.cpusAsked(request);
    long ofNodes = request.minNodes() * NodeCapacity.cpusPerTask(request);
    if (ofNodes <= cpus || partition == null || !state.facts().format().atLeast(Format.V5)) {
      return cpus;
    }
    boolean own = hasOwnLimit(partition);
    long limitMiB = own ? partition.maxMemoryMiB() : state.config().maxMemoryMiB();
    boolean perCpu = own ? partition.maxMemoryPerCpu() : state.config().maxMemoryPerCpu();
    // The original request is not stored. A division always leaves more than half of the limit.
    boolean divided =
        perCpu
            && request.memoryMiB() <= limitMiB
            && request.memoryMiB() > limitMiB / 2
            && request.minCpusPerNode() == request.cpusPerTask()
            && !request.overcommit();
    return divided ? ofNodes : cpus;
  }

  /** A partition's MaxMemPerCPU=0 lifts the cluster's limit; its MaxMemPerNode=0 says nothing. */
  public static boolean hasOwnLimit(Partition partition) {
    return partition.maxMemoryMiB() != 0 || partition.maxMemoryPerCpu();
  }
}
