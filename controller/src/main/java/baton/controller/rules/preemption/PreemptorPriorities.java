package baton.controller.rules.preemption;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.priority.Multifactor;
import java.time.Instant;
import java.util.Objects;

/**
 * The priority that a pending job has in each of its partitions. The stored one holds for only one
 * pair of partition and QOS. For one state and one thread.
 */
final class PreemptorPriorities {
  private final ClusterState state;

  // made when first needed, because most jobs have one partition and QOS
  private Multifactor factors;

  // a search asks the same for each possible victim
  private Job lastJob;
  private Partition lastPartition;
  private long lastPriority;

  PreemptorPriorities(ClusterState state) {
    this.state = state;
  }

  /**
   * @param within whether jobs of the same QOS preempt each other
   */
  @SuppressWarnings("ReferenceEquality") // comparing two jobs' fields costs more than it saves
  long of(Job job, Partition partition, boolean within) {
    boolean chooses = job.request().partitions().size() > 1 || JobQos.isList(job.request().qos());
    if (!chooses || !Multifactor.weighs(job) || !PriorityPlugin.isMultifactor(state.config())) {
      return job.priority();
    }
    if (job != lastJob || partition != lastPartition) {
      lastPriority = within ? lowestOnItsNodes(job, partition) : in(job, partition);
      lastJob = job;
      lastPartition = partition;
    }
    return lastPriority;
  }

  /**
   * A job takes the room that it has cleared in its highest tier. If its priority there were below
   * the victim's, the two would preempt each other for ever.
   */
  private long lowestOnItsNodes(Job job, Partition partition) {
    long lowest = in(job, partition);
    for (PartitionName name : job.request().partitions()) {
      Partition other = state.partitions().get(name).orElse(null);
      if (other != null
          && other.priorityTier() > partition.priorityTier()
          && state.overlap(name, partition.name())
          && admits(other, job)) {
        lowest = Math.min(lowest, in(job, other));
      }
    }
    return lowest;
  }

  private boolean admits(Partition partition, Job job) {
    Partition its = JobsPartition.of(state, job, partition);
    PartitionAdmission.Candidate candidate =
        PartitionAdmission.Candidate.of(state, job)
            .withTimeLimit(JobsPartition.timeLimitMinutes(job, its));
    return new PartitionAdmission(state).denial(candidate, its) == null;
  }

  private long in(Job job, Partition partition) {
    if (factors == null) {
      factors = Multifactor.of(state);
    }
    Instant computed = Objects.requireNonNullElse(state.facts().prioritiesAt(), job.submitTime());
    return factors.priority(job, partition, computed);
  }
}
