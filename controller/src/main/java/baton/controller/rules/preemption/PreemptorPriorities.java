package baton.controller.rules.preemption;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.priority.ChoicePriorities;
import baton.controller.rules.priority.Multifactor;
import java.time.Instant;
import java.util.Objects;

/**
 * The priority that a pending job has in each of its partitions. The stored one holds for only one
 * pair of partition and QOS. For one state and one thread.
 */
final class PreemptorPriorities {
  private final ClusterState state;
  private final ChoicePriorities choices;

  // a search asks the same for each possible victim
  private Job lastJob;
  private Partition lastPartition;
  private long lastPriority;

  PreemptorPriorities(ClusterState state) {
    this.state = state;
    this.choices = new ChoicePriorities(state);
  }

  /**
   * @param within whether jobs of the same QOS preempt each other
   */
  @SuppressWarnings("ReferenceEquality") // comparing two jobs' fields costs more than it saves
  long of(Job job, Partition partition, boolean within) {
    if (!Multifactor.hasChoices(job.request()) || !choices.areWeighed(job)) {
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
          && new PartitionAdmission(state).admits(job, other)) {
        lowest = Math.min(lowest, in(job, other));
      }
    }
    return lowest;
  }

  private long in(Job job, Partition partition) {
    Instant computed = Objects.requireNonNullElse(state.facts().prioritiesAt(), job.submitTime());
    return choices.in(job, partition, computed);
  }
}
