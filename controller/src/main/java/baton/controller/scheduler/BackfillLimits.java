package baton.controller.scheduler;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.RequestShape;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The timetable within the limits of SchedulerParameters on how many jobs are found a place. Lives
 * within one planning.
 */
final class BackfillLimits {
  private final ClusterState snapshot;
  private final Instant now;
  private final ClusterConfig config;
  private final BackfillSchedule schedule;
  private final Map<Uid, Integer> ofUser = new HashMap<>();
  private final Map<PartitionName, Integer> ofPartition = new HashMap<>();
  private final Map<AssociationId, Integer> ofAssociation = new HashMap<>();
  private final Map<UserInPartition, Integer> ofUserInPartition = new HashMap<>();
  private int placed;
  private int started;

  private record UserInPartition(Uid user, PartitionName partition) {}

  BackfillLimits(ClusterState snapshot, Instant now, BackfillSchedule schedule) {
    this.snapshot = snapshot;
    this.now = now;
    this.config = snapshot.config();
    this.schedule = schedule;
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
  BackfillSchedule.PlannedStart place(Job job, Partition partition) {
    return place(job, partition, schedule);
  }

  /** The same in a view of the schedule. */
  BackfillSchedule.PlannedStart place(Job job, Partition partition, BackfillSchedule view) {
    RequestShape shape = RequestShape.of(job, partition);
    if (!allows(job, partition) || view.isHopeless(shape)) {
      return null;
    }
    boolean keepsLater = hasSlotLeft(partition) && !isShutOut(job, partition);
    BackfillSchedule.PlannedStart place = view.place(job, partition, shape, keepsLater);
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
  BackfillSchedule.Together together(
      HetPlacement run, List<Job> components, boolean later, BackfillSchedule view) {
    Job leader = components.get(0);
    Partition partition = run.partitionsOf(leader).get(0);
    if (!allows(leader, partition)) {
      return null;
    }
    boolean keepsLater =
        later
            && hasSlotLeft(partition)
            && components.stream()
                .noneMatch(
                    job -> run.partitionsOf(job).stream().allMatch(where -> isShutOut(job, where)));
    BackfillSchedule.Together found = view.together(run, components, keepsLater);
    if (keepsLater || found != null) {
      count(leader, partition);
    }
    return found;
  }

  /** Whether a job may still be given a place that begins later. */
  boolean keepsLater(Job job, Partition partition) {
    return allows(job, partition) && hasSlotLeft(partition) && !isShutOut(job, partition);
  }

  /** True if a floating reservation would push any slot of the job ahead of itself. */
  private boolean isShutOut(Job job, Partition partition) {
    if (snapshot.reservations().isEmpty()) {
      return false;
    }
    long least = job.request().timeMinMinutes();
    Duration time = least == 0 ? RequestShape.time(job, partition) : Duration.ofMinutes(least);
    return ReservedNodes.floatsInTheWay(snapshot, job, partition, now, time);
  }

  private boolean hasSlotLeft(Partition partition) {
    return placed < SchedulerParameters.BF_MAX_JOB_TEST.in(config)
        && isWithin(
            schedule.slotsIn(partition), SchedulerParameters.BF_JOB_PART_COUNT_RESERVE.in(config));
  }

  private void count(Job job, Partition partition) {
    placed++;
    ofUser.merge(job.request().userId(), 1, Integer::sum);
    ofPartition.merge(partition.name(), 1, Integer::sum);
    ofUserInPartition.merge(
        new UserInPartition(job.request().userId(), partition.name()), 1, Integer::sum);
    if (!job.associationId().equals(AssociationId.NONE)) {
      ofAssociation.merge(job.associationId(), 1, Integer::sum);
    }
  }

  /** A place of a job that begins at once; null if there is none. */
  BackfillSchedule.PlannedStart placeNow(Job job, Partition partition) {
    return allows(job, partition)
        ? schedule.place(job, partition, RequestShape.of(job, partition), false)
        : null;
  }

  /** The same without some nodes, by their places in the cluster's order. */
  BackfillSchedule.PlannedStart placeNow(Job job, Partition partition, BitSet closed) {
    return allows(job, partition) ? schedule.placeNow(job, partition, closed) : null;
  }

  /** Whether backfill may still consider a job. */
  boolean allows(Job job, Partition partition) {
    int users = ofUser.getOrDefault(job.request().userId(), 0);
    int partitions = ofPartition.getOrDefault(partition.name(), 0);
    long perAssociation = SchedulerParameters.BF_MAX_JOB_ASSOC.in(config);
    long perUser = perAssociation == 0 ? SchedulerParameters.BF_MAX_JOB_USER.in(config) : 0;
    UserInPartition both = new UserInPartition(job.request().userId(), partition.name());
    return isWithin(users, perUser)
        && isWithin(ofAssociation.getOrDefault(job.associationId(), 0), perAssociation)
        && isWithin(
            ofUserInPartition.getOrDefault(both, 0),
            SchedulerParameters.BF_MAX_JOB_USER_PART.in(config))
        && isWithin(partitions, SchedulerParameters.BF_MAX_JOB_PART.in(config))
        && isWithin(started, SchedulerParameters.BF_MAX_JOB_START.in(config));
  }

  private static boolean isWithin(int count, long limit) {
    return limit == 0 || count < limit;
  }
}
