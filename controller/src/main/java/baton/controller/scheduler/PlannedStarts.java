package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The jobs that a plan starts, part by part. Lives within one planning. */
final class PlannedStarts {
  private final ArrayRun arrays;
  private final NodePool pool;
  private final long startedAtOnce;
  private final List<JobStart> untold = new ArrayList<>();
  private final Set<JobId> started = new HashSet<>();

  PlannedStarts(ClusterState snapshot, ArrayRun arrays, NodePool pool) {
    this.startedAtOnce = snapshot.facts().startedAtOnce();
    this.arrays = arrays;
    this.pool = pool;
  }

  /** True if nothing is left of the job that could start. */
  boolean has(Job job) {
    return started.contains(job.id());
  }

  /** Adds a job that the pool has given its place. */
  void add(Job job, Partition partition, Allocation allocation, boolean preferred) {
    add(job, partition, allocation, preferred, 0);
  }

  /** The same with a lower time limit; 0 for the job's own. */
  void add(Job job, Partition partition, Allocation allocation, boolean preferred, long minutes) {
    untold.add(
        JobStart.builder()
            .jobId(job.id())
            .version(job.version())
            .partition(partition.name())
            .allocation(allocation)
            .arrayTaskId(arrays.start(job))
            .preferred(preferred)
            .shortenedMinutes(minutes)
            .knownRivalStarts(startedAtOnce)
            .qos(JobQos.chosen(job))
            .reservation(MagneticReservations.of(job.request()))
            .replacements(pool.replaceNodes(job.request()))
            .build());
    if (!arrays.hasNext(job)) {
      started.add(job.id());
    }
  }

  /** How many are to be told. */
  int count() {
    return untold.size();
  }

  /** Takes back what was added since there were so many: it was for a job that is left out now. */
  void leaveOut(Job job, int before) {
    untold.subList(before, untold.size()).clear();
    started.add(job.id());
  }

  /** Those since it was last asked. */
  List<JobStart> take() {
    List<JobStart> taken = List.copyOf(untold);
    untold.clear();
    return taken;
  }
}
