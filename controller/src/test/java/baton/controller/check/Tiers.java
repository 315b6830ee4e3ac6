package baton.controller.check;

import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import baton.controller.rules.preemption.PreemptMode;
import java.util.List;

/**
 * The preemption settings of a test cluster, whose partitions all have the same nodes.
 *
 * @param partitions one for each PriorityTier; empty for a cluster that never preempts or suspends
 * @param sliceSeconds SchedulerTimeSlice; 0 without gang scheduling
 */
public record Tiers(List<Tier> partitions, int sliceSeconds) {
  public static final Tiers NONE = new Tiers(List.of(), 0);

  /** One partition. {@code rows} is the count of OverSubscribe=FORCE, or 0 for NO. */
  public record Tier(int level, PreemptMode mode, int graceSeconds, int rows) {
    public PartitionName name() {
      return PartitionName.of("tier" + level);
    }
  }

  public boolean preempts() {
    return !partitions.isEmpty();
  }

  public boolean hasGang() {
    return sliceSeconds > 0;
  }

  Tier of(Job job) {
    return partitions.stream()
        .filter(tier -> tier.name().equals(job.partition()))
        .findFirst()
        .orElseThrow();
  }
}
