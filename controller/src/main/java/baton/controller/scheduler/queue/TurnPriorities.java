package baton.controller.scheduler.queue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.priority.ChoicePriorities;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The priority that a job has in each of its turns in the queue. Lives within one planning. */
public final class TurnPriorities {
  private final ClusterState snapshot;
  private final Instant now;
  private final ChoicePriorities choices;
  private final Map<Turn, Long> known = new HashMap<>();

  private record Turn(JobId job, QosId qos, PartitionName partition) {}

  public TurnPriorities(ClusterState snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
    this.choices = new ChoicePriorities(snapshot);
  }

  /** The stored priority holds for only one pair of partition and QOS. */
  long in(Job job, Partition partition, int qosChoices) {
    return job.request().partitions().size() * qosChoices > 1 && choices.areWeighed(job)
        ? choices.in(job, partition, now)
        : job.priority();
  }

  /** The priority in a partition, with the job's present QOS. Components ask for it many times. */
  long in(Job job, Partition partition) {
    return partition == null
        ? job.priority()
        : known.computeIfAbsent(
            new Turn(job.id(), job.qosId(), partition.name()), turn -> in(job, partition, 1));
  }

  /** A job's partitions by tier, and then by its priority there. Missing ones are left out. */
  public List<Partition> partitions(Job job) {
    List<Partition> partitions = JobQueue.byTier(snapshot, job);
    partitions.sort(
        TierOrder.PARTITIONS.thenComparing(Comparator.comparingLong(where -> -in(job, where))));
    return partitions;
  }

  /** The priority of a job's first turn. */
  public long first(Job job) {
    List<Partition> partitions = partitions(job);
    return partitions.isEmpty() ? job.priority() : in(job, partitions.get(0));
  }
}
