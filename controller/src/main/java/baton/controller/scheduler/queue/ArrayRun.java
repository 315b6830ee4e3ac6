package baton.controller.scheduler.queue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Which tasks of arrays one plan starts: the next of those without a record, and how many of an
 * array run. Lives within one planning.
 */
public final class ArrayRun {
  private final ClusterState snapshot;
  private final Map<JobId, BitSet> pending = new HashMap<>();
  private final Map<JobId, Integer> started = new HashMap<>();

  public ArrayRun(ClusterState snapshot) {
    this.snapshot = snapshot;
  }

  /** True if the array that the job belongs to runs as many tasks as it may. */
  public boolean isFull(Job job) {
    return allowedStarts(job) <= 0;
  }

  /** How many more tasks the throttle of the job's array allows; negative if it is exceeded. */
  public long allowedStarts(Job job) {
    if (!JobArrays.isPart(job) || job.arrayThrottle() == 0) {
      return Long.MAX_VALUE;
    }
    long more = started.getOrDefault(job.arrayJobId(), 0);
    return job.arrayThrottle() - more - snapshot.arrays().running(job.arrayJobId());
  }

  /** True if the record stands for another task to start. */
  public boolean hasNext(Job job) {
    return JobArrays.isUnsplit(job) && !pending(job).isEmpty();
  }

  /**
   * Notes a start, and tells its task: NO_VAL if the record is one job. So is a record without
   * tasks that slurmctld or an earlier format has requeued.
   */
  public long start(Job job) {
    if (JobArrays.isPart(job)) {
      started.merge(job.arrayJobId(), 1, Integer::sum);
    }
    if (!hasNext(job)) {
      return NoVal.NO_VAL;
    }
    BitSet left = pending(job);
    int task = left.nextSetBit(0);
    left.clear(task);
    return task;
  }

  /** How many more starts the record stands for. */
  public int remaining(Job job) {
    return JobArrays.isUnsplit(job) ? pending(job).cardinality() : 1;
  }

  /** Counts a task that waits for its victims against the array's throttle. */
  public void claim(Job job) {
    if (JobArrays.isPart(job)) {
      started.merge(job.arrayJobId(), 1, Integer::sum);
    }
  }

  private BitSet pending(Job job) {
    return pending.computeIfAbsent(job.id(), id -> job.arrayPendingTasks().toBitSet());
  }
}
