package baton.controller.scheduler;

import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.SchedulerParameters;
import baton.protocol.type.Uid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The timetable within the limits of SchedulerParameters on how many jobs are found a place. Lives
 * within one planning.
 */
final class ReferencePlaces {
  private final SchedulerParameters parameters;
  private final ReferenceTimetable timetable;
  private final Map<Uid, Integer> ofUser = new HashMap<>();
  private final Map<PartitionName, Integer> ofPartition = new HashMap<>();
  private int placed;
  private int started;

  ReferencePlaces(SchedulerParameters parameters, ReferenceTimetable timetable) {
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

  /** The earliest place of a job in a partition, which is kept for it; null for none. */
  BackfillSchedule.PlannedStart place(Job job, Partition partition) {
    if (!allows(job, partition) || timetable.isHopeless(job, partition)) {
      return null;
    }
    count(job, partition);
    return timetable.place(job, partition);
  }

  /** The earliest places of a heterogeneous job, which counts as one; null for none. */
  BackfillSchedule.Together together(HetPlacement run, List<Job> components) {
    Job leader = components.get(0);
    Partition partition = run.partitionsOf(leader).get(0);
    if (!allows(leader, partition)) {
      return null;
    }
    count(leader, partition);
    return timetable.together(run, components);
  }

  private void count(Job job, Partition partition) {
    placed++;
    ofUser.merge(job.request().userId(), 1, Integer::sum);
    ofPartition.merge(partition.name(), 1, Integer::sum);
  }

  private boolean allows(Job job, Partition partition) {
    int users = ofUser.getOrDefault(job.request().userId(), 0);
    int partitions = ofPartition.getOrDefault(partition.name(), 0);
    return placed < parameters.backfillMaxJobs()
        && isWithin(users, parameters.backfillMaxJobsOfUser())
        && isWithin(partitions, parameters.backfillMaxJobsOfPartition())
        && isWithin(started, parameters.backfillMaxStarts());
  }

  private static boolean isWithin(int count, int limit) {
    return limit == 0 || count < limit;
  }
}
