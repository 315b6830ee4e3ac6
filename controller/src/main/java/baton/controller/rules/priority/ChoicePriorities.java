package baton.controller.rules.priority;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.PriorityPlugin;
import java.time.Instant;

/** The priorities of jobs with several partitions or QOS. For one state and one thread. */
public final class ChoicePriorities {
  private final ClusterState state;
  private final boolean isMultifactor;

  // made when first needed, because most jobs have no choice
  private Multifactor factors;

  public ChoicePriorities(ClusterState state) {
    this.state = state;
    this.isMultifactor = PriorityPlugin.isMultifactor(state.config());
  }

  /** False if the job's stored priority holds for all its choices. */
  public boolean areWeighed(Job job) {
    return isMultifactor && Multifactor.weighs(job);
  }

  /** The priority in a partition, with the job's present QOS. Needs {@link #areWeighed}. */
  public long in(Job job, Partition partition, Instant now) {
    if (factors == null) {
      factors = Multifactor.of(state);
    }
    return factors.priority(job, partition, now);
  }
}
