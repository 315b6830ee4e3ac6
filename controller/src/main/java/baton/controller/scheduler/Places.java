package baton.controller.scheduler;

import baton.controller.lifecycle.SchedulerParameters;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.type.Uid;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The timetable within the limits of SchedulerParameters on how many jobs are found a place. Lives
 * within one planning.
 */
final class Places {
  private final SchedulerParameters parameters;
  private final Timetable timetable;
  private final Map<Uid, Integer> ofUser = new HashMap<>();
  private final Map<PartitionName, Integer> ofPartition = new HashMap<>();
  private int placed;
  private int started;

  Places(SchedulerParameters parameters, Timetable timetable) {
    this.parameters = parameters;
    this.timetable = timetable;
  }

  /** Counts a job whose place is now. */
  void countStart() {
    started++;
  }

  /** How many jobs were started that passed one that waits. */
  int started() {
    return started;
  }

  /**
   * The earliest place of a job in a partition, not kept yet; null for none. Beyond as many jobs as
   * are found a place, one can but start at once.
   */
  Timetable.Place place(Job job, Partition partition) {
    Shape shape = Shape.of(job, partition);
    if (!allows(job, partition) || timetable.isHopeless(shape)) {
      return null;
    }
    boolean keepsLater = placed < parameters.backfillMaxJobs();
    Timetable.Place place = timetable.place(job, partition, shape, keepsLater);
    if (keepsLater || place != null) {
      count(job, partition);
    }
    return place;
  }

  /**
   * The earliest places of a heterogeneous job, which counts as one; null for none. They are not
   * kept yet.
   *
   * @param later whether places will do that begin later than now
   */
  Timetable.Together together(HetRun run, List<Job> components, boolean later) {
    Job leader = components.get(0);
    Partition partition = run.partitionsOf(leader).get(0);
    if (!allows(leader, partition)) {
      return null;
    }
    boolean keepsLater = later && placed < parameters.backfillMaxJobs();
    Timetable.Together found = timetable.together(run, components, keepsLater);
    if (keepsLater || found != null) {
      count(leader, partition);
    }
    return found;
  }

  private void count(Job job, Partition partition) {
    placed++;
    ofUser.merge(job.request().userId(), 1, Integer::sum);
    ofPartition.merge(partition.name(), 1, Integer::sum);
  }

  /** A place of a job that begins at once; null if there is none. */
  Timetable.Place placeNow(Job job, Partition partition) {
    return allows(job, partition)
        ? timetable.place(job, partition, Shape.of(job, partition), false)
        : null;
  }

  /** The same without some nodes, by their places in the cluster's order. */
  Timetable.Place placeNow(Job job, Partition partition, BitSet closed) {
    return allows(job, partition) ? timetable.placeNow(job, partition, closed) : null;
  }

  private boolean allows(Job job, Partition partition) {
    int users = ofUser.getOrDefault(job.request().userId(), 0);
    int partitions = ofPartition.getOrDefault(partition.name(), 0);
    return isWithin(users, parameters.backfillMaxJobsOfUser())
        && isWithin(partitions, parameters.backfillMaxJobsOfPartition())
        && isWithin(started, parameters.backfillMaxStarts());
  }

  private static boolean isWithin(int count, int limit) {
    return limit == 0 || count < limit;
  }
}
