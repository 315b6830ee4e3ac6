package baton.controller.scheduler.queue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.priority.Multifactor;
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
  private final boolean isMultifactor;
  private final Map<Turn, Long> known = new HashMap<>();

  // made when first needed, because most jobs have one turn
  private Multifactor factors;

  private record Turn(JobId job, QosId qos, PartitionName partition) {}

  public TurnPriorities(ClusterState snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
    this.isMultifactor = PriorityPlugin.isMultifactor(snapshot.config());
  }

  /** The stored priority holds for only one pair of partition and QOS. */
  long in(Job job, Partition partition, int qosChoices) {
    boolean differ = job.request().partitions().size() * qosChoices > 1 && isMultifactor;
    if (!differ || !Multifactor.weighs(job)) {
      return job.priority();
    }
    if (factors == null) {
      factors = Multifactor.of(snapshot);
    }
    return factors.priority(job, partition, now);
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
